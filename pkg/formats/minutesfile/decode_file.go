package minutesfile

import (
	"slices"
	"time"
)

// This file has the object codecs (see keys.go) of the file itself and of its department, initiative, session,
// participants, items and contributions. JSON emits the keys in the order of the codecs.

var fileCodec = objectCodec[File]{
	name: "file",
	fields: []fieldCodec[File]{
		textField("format", func(f *File) *string { return &f.Format }).asRequired(),
		textField("version", func(f *File) *string { return &f.Version }),
		requiredObjectField("department", &departmentCodec, func(f *File) *Department { return &f.Department }),
		requiredObjectField("initiative", &initiativeCodec, func(f *File) *Initiative { return &f.Initiative }),
		requiredObjectField("session", &sessionCodec, func(f *File) *Session { return &f.Session }),
		listField("participants", &participantCodec, func(f *File) *[]Participant {
			return &f.Participants
		}).asRequired().withEmptyList(),
		listField("items", &itemCodec, func(f *File) *[]Item { return &f.Items }).asRequired().withEmptyList(),
		listField("refused_items", &refusedItemCodec, func(f *File) *[]Item { return &f.Refused }),
		textsField("opening_notes", func(f *File) *[]string { return &f.OpeningNotes }),
		textsField("closing_notes", func(f *File) *[]string { return &f.ClosingNotes }),
	},
}

var departmentCodec = objectCodec[Department]{
	name: "department", inline: true,
	fields: []fieldCodec[Department]{
		idField("id", func(d *Department) *string { return &d.ID }).asRequired(),
		textField("name", func(d *Department) *string { return &d.Name }),
		textField("region", func(d *Department) *string { return &d.Region }),
	},
}

var initiativeCodec = objectCodec[Initiative]{
	name: "initiative", inline: true,
	fields: []fieldCodec[Initiative]{
		idField("id", func(i *Initiative) *string { return &i.ID }).asRequired(),
		textField("title", func(i *Initiative) *string { return &i.Title }),
		enumField("scope", scopes, "", func(i *Initiative) *Scope { return &i.Scope }),
		enumField("area", areas, "", func(i *Initiative) *Area { return &i.Area }),
		enumField("stage", stages, "", func(i *Initiative) *Stage { return &i.Stage }),
		objectField("standing_rule", &standingRuleCodec, func(i *Initiative) **StandingRule { return &i.StandingRule }),
	},
}

var sessionCodec = objectCodec[Session]{
	name: "session", inline: true,
	fields: []fieldCodec[Session]{
		idField("id", func(s *Session) *string { return &s.ID }).asRequired(),
		textField("title", func(s *Session) *string { return &s.Title }),
		enumField("kind", sessionKinds, "", func(s *Session) *SessionKind { return &s.Kind }),
		dayOrTimeField("opened_at", func(s *Session) (*time.Time, *bool) { return &s.OpenedAt, &s.WholeDay }).asRequired(),
		dayOrTimeField("closed_at", func(s *Session) (*time.Time, *bool) { return &s.ClosedAt, &s.WholeDay }),
		textField("place", func(s *Session) *string { return &s.Place }),
		headCountField("present_count", func(s *Session) **HeadCount { return &s.PresentCount }),
	},
	afterRead: func(r *reader, n *node, s *Session) {
		// The opening and the closing must both have a time of day, or both lack it.
		openedAt, closedAt := n.get("opened_at"), n.get("closed_at")
		hasStartAndEnd := openedAt != nil && closedAt != nil
		if !s.WholeDay || !hasStartAndEnd || isDay(openedAt) == isDay(closedAt) {
			return
		}

		dateOnlyNode := openedAt
		if isDay(closedAt) {
			dateOnlyNode = closedAt
		}
		r.reportInvalid(dateOnlyNode, "minutes/time-of-day-missing", "key", dateOnlyNode.key)
	},
}

var participantCodec = objectCodec[Participant]{
	name: "participant", inline: true,
	fields: []fieldCodec[Participant]{
		idField("id", func(p *Participant) *string { return &p.ID }).asRequired(),
		constituencyField("constituency", func(p *Participant) *Constituency { return &p.Constituency }),
		textField("name", func(p *Participant) *string { return &p.Name }),
		{
			key: "employed_by_department",
			read: func(r *reader, n *node, into *Participant) {
				into.EmployedByDepartment = readBool(r, n)
				into.NotEmployed = !into.EmployedByDepartment
			},
			write: func(from *Participant) *node {
				if !from.EmployedByDepartment && !from.NotEmployed {
					return nil
				}
				return newBoolNode(from.EmployedByDepartment)
			},
		},
		codesField("appointed", offices, readOffice, func(p *Participant) *[]Office { return &p.Appointed }),
		enumField("body", organisationTypes, "", func(p *Participant) *Body { return &p.Body }),
		codesField("speaks_for", nil, readConstituency, func(p *Participant) *[]Constituency { return &p.SpeaksFor }),
		boolField("guest", false, func(p *Participant) *bool { return &p.Guest }),
		{
			key: "present",
			read: func(r *reader, n *node, into *Participant) {
				isPresent := readBool(r, n)
				into.Absent = !isPresent && n.kind == boolNode // an invalid value does not mean absent
			},
			write: func(from *Participant) *node {
				if !from.isAbsentUnexcused() {
					return nil
				}
				return newBoolNode(false)
			},
		},
		boolField("excused", false, func(p *Participant) *bool { return &p.Excused }),
		timeOfDayField("from", func(p *Participant) *time.Time { return &p.From }),
		timeOfDayField("until", func(p *Participant) *time.Time { return &p.Until }),
	},
	afterRead: func(r *reader, n *node, p *Participant) {
		if p.ID == Electorate {
			r.reportInvalid(n.get("id"), "minutes/reserved-id", "id", Electorate)
		}

		isMarkedPresent := n.get("present") != nil && !p.Absent
		if p.Excused && isMarkedPresent {
			r.reportInvalid(n.get("excused"), "minutes/absent-and-there", "id", shorten(p.ID), "key", "excused")
		} else if p.Excused {
			p.Absent = true
		}

		if p.Guest && p.Absent {
			r.reportInvalid(n.get("guest"), "minutes/absent-and-there", "id", shorten(p.ID), "key", "guest")
		}
		for _, key := range []string{"from", "until"} {
			if timeNode := n.get(key); timeNode != nil && p.Absent {
				r.reportInvalid(timeNode, "minutes/absent-and-there", "id", shorten(p.ID), "key", key)
			}
		}

		if len(p.SpeaksFor) > 0 && p.Body == "" {
			r.reportInvalid(n.get("speaks_for"), "minutes/speaks-for-without-body", "id", shorten(p.ID))
		}

		slices.Sort(p.SpeaksFor)
	},
}

var officeCodes = toStrings(offices)

func readOffice(r *reader, n *node) string { return r.readEnum(n, officeCodes) }

func constituencyField[T any](key string, fieldAddr func(*T) *Constituency) fieldCodec[T] {
	read := func(r *reader, n *node) Constituency { return Constituency(readConstituency(r, n)) }
	return valueField(key, "", fieldAddr, read, newTextNode)
}

var standardConstituencies = toStrings(constituencies)

func readConstituency(r *reader, n *node) string {
	if n.kind != textNode {
		r.reportBadType(n, "minutes/constituency")
		return ""
	}
	return r.checkConstituency(n, n.value)
}

// checkConstituency returns code if it is a valid constituency code. Otherwise it reports a problem and returns "".
// Departments may define their own codes, so an unknown code is valid unless it looks like a misspelt standard code.
func (r *reader) checkConstituency(n *node, code string) string {
	if slices.Contains(standardConstituencies, code) {
		return code
	}

	suggestion := r.suggestWord(code, standardConstituencies)
	switch {
	case suggestion != "":
		r.reportInvalid(n, "minutes/constituency", "near", suggestion)
	case !constituencyPattern.MatchString(code):
		r.reportInvalid(n, "minutes/constituency")
	default:
		return code
	}

	return ""
}

// commonItemFields are the keys shared by agenda items and by items that were rejected for the agenda.
var commonItemFields = []fieldCodec[Item]{
	idField("id", func(i *Item) *string { return &i.ID }).asRequired(),
	textField("title", func(i *Item) *string { return &i.Title }),
	idField("proposed_by", func(i *Item) *string { return &i.ProposedBy }),
	textsField("earlier_titles", func(i *Item) *[]string { return &i.EarlierTitles }),
	textField("refused_because", func(i *Item) *string { return &i.RefusedBecause }),
	textField("admitted_because", func(i *Item) *string { return &i.AdmittedBecause }),
	listField("documents", &documentCodec, func(i *Item) *[]Document { return &i.Documents }),
}

var refusedItemCodec = objectCodec[Item]{name: "refused_item", fields: refusedItemFields()}

func refusedItemFields() []fieldCodec[Item] {
	fields := slices.Clone(commonItemFields)
	for i := range fields {
		if fields[i].key == "refused_because" {
			fields[i].required = true
		}
	}
	return fields
}

var itemCodec = objectCodec[Item]{
	name: "item",
	fields: append(slices.Clone(commonItemFields), []fieldCodec[Item]{
		listField("sources", &sourceCodec, func(i *Item) *[]Source { return &i.Sources }),
		textsField("notes", func(i *Item) *[]string { return &i.Notes }),
		boolField("postponed", false, func(i *Item) *bool { return &i.Postponed }),
		listField("contributions", &contributionCodec, func(i *Item) *[]Contribution { return &i.Contributions }),
		{
			key: "decision", child: &decisionCodec,
			read: func(r *reader, n *node, into *Item) {
				into.Decisions = append(into.Decisions, decisionCodec.read(r, n))
			},
			write: func(from *Item) *node {
				if len(from.Decisions) != 1 {
					return nil
				}
				return decisionCodec.write(&from.Decisions[0])
			},
		},
		{
			key: "decisions", child: &decisionCodec,
			read: func(r *reader, n *node, into *Item) {
				into.Decisions = append(into.Decisions, readList(r, n, decisionCodec.read)...)
			},
			write: func(from *Item) *node {
				if len(from.Decisions) < 2 {
					return nil
				}
				return newListNode(from.Decisions, multiLine, decisionCodec.write)
			},
		},
	}...),
	afterRead: func(r *reader, n *node, _ *Item) {
		if n.get("decision") != nil && n.get("decisions") != nil {
			r.reportInvalid(n.get("decisions"), "minutes/decision-and-decisions")
		}
	},
}

var contributionCodec = objectCodec[Contribution]{
	name: "contribution", inline: true,
	fields: []fieldCodec[Contribution]{
		idField("by", func(c *Contribution) *string { return &c.By }).asRequired(),
		enumField("kind", contributionKinds, "", func(c *Contribution) *ContributionKind { return &c.Kind }).asRequired(),
		numberField("seconds", 0, 0, func(c *Contribution) *int64 { return &c.Seconds }),
		textField("text", func(c *Contribution) *string { return &c.Text }),
		numberField("answers", 1, 0, func(c *Contribution) *int64 { return &c.Answers }),
		enumField("reply", replyValues, "", func(c *Contribution) *Reply { return &c.Reply }),
	},
}

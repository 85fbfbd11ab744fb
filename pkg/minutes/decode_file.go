package minutes

import (
	"slices"
	"time"
)

// This file has the key tables (see keys.go) of the file itself and of its department, initiative, session,
// participants, items and contributions. Write emits the keys in the order of the tables.

var fileKeyTable = object[File]{
	name: "file",
	fields: []field[File]{
		textField("format", func(f *File) *string { return &f.Format }).asRequired(),
		requiredObjectField("department", &departmentKeyTable, func(f *File) *Department { return &f.Department }),
		requiredObjectField("initiative", &initiativeKeyTable, func(f *File) *Initiative { return &f.Initiative }),
		requiredObjectField("session", &sessionKeyTable, func(f *File) *Session { return &f.Session }),
		listField("participants", &participantKeyTable, func(f *File) *[]Participant {
			return &f.Participants
		}).asRequired().withEmptyList(),
		listField("items", &itemKeyTable, func(f *File) *[]Item { return &f.Items }).asRequired().withEmptyList(),
		listField("refused_items", &refusedItemKeyTable, func(f *File) *[]Item { return &f.Refused }),
	},
}

var departmentKeyTable = object[Department]{
	name: "department", inline: true,
	fields: []field[Department]{
		idField("id", func(d *Department) *string { return &d.ID }).asRequired(),
		textField("name", func(d *Department) *string { return &d.Name }),
		textField("region", func(d *Department) *string { return &d.Region }),
	},
}

var initiativeKeyTable = object[Initiative]{
	name: "initiative", inline: true,
	fields: []field[Initiative]{
		idField("id", func(i *Initiative) *string { return &i.ID }).asRequired(),
		textField("title", func(i *Initiative) *string { return &i.Title }),
		enumField("scope", scopes, "", func(i *Initiative) *Scope { return &i.Scope }),
		enumField("area", areas, "", func(i *Initiative) *Area { return &i.Area }),
		enumField("stage", stages, "", func(i *Initiative) *Stage { return &i.Stage }),
		objectField("standing_rule", &standingRuleKeyTable, func(i *Initiative) **StandingRule { return &i.StandingRule }),
	},
}

var sessionKeyTable = object[Session]{
	name: "session", inline: true,
	fields: []field[Session]{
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
		hasBothKeys := openedAt != nil && closedAt != nil
		if !s.WholeDay || !hasBothKeys || isDay(openedAt) == isDay(closedAt) {
			return
		}

		dayOnly := openedAt // the node that lacks a time of day
		if isDay(closedAt) {
			dayOnly = closedAt
		}
		r.reportInvalid(dayOnly, "minutes/time-of-day-missing", "key", dayOnly.key)
	},
}

var participantKeyTable = object[Participant]{
	name: "participant", inline: true,
	fields: []field[Participant]{
		idField("id", func(p *Participant) *string { return &p.ID }).asRequired(),
		constituencyField("constituency", func(p *Participant) *Constituency { return &p.Constituency }),
		textField("name", func(p *Participant) *string { return &p.Name }),
		boolField("employed_by_department", false, func(p *Participant) *bool { return &p.EmployedByDepartment }),
		codesField("appointed", offices, readOffice, func(p *Participant) *[]Office { return &p.Appointed }),
		enumField("body", bodyKinds, "", func(p *Participant) *Body { return &p.Body }),
		codesField("speaks_for", nil, readConstituency, func(p *Participant) *[]Constituency { return &p.SpeaksFor }),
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

// constituencyField returns a field for the code of a constituency (stakeholder group), such as "user".
func constituencyField[T any](key string, locate func(*T) *Constituency) field[T] {
	read := func(r *reader, n *node) Constituency { return Constituency(readConstituency(r, n)) }
	return valueField(key, "", locate, read, newTextNode)
}

var standardConstituencies = toStrings(constituencies)

// readConstituency reads the value of n as a constituency code, such as "user". It returns "" if the code is invalid.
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
var commonItemFields = []field[Item]{
	idField("id", func(i *Item) *string { return &i.ID }).asRequired(),
	textField("title", func(i *Item) *string { return &i.Title }),
	idField("proposed_by", func(i *Item) *string { return &i.ProposedBy }),
	textsField("earlier_titles", func(i *Item) *[]string { return &i.EarlierTitles }),
	textField("refused_because", func(i *Item) *string { return &i.RefusedBecause }),
	textField("admitted_because", func(i *Item) *string { return &i.AdmittedBecause }),
	listField("documents", &documentKeyTable, func(i *Item) *[]Document { return &i.Documents }),
}

var refusedItemKeyTable = object[Item]{name: "refused_item", fields: refusedItemFields()}

// refusedItemFields returns the keys of an item that was rejected for the agenda: commonItemFields, with
// `refused_because` required.
func refusedItemFields() []field[Item] {
	fields := slices.Clone(commonItemFields)
	for i := range fields {
		if fields[i].key == "refused_because" {
			fields[i].required = true
		}
	}
	return fields
}

var itemKeyTable = object[Item]{
	name: "item",
	fields: append(slices.Clone(commonItemFields), []field[Item]{
		listField("sources", &sourceKeyTable, func(i *Item) *[]Source { return &i.Sources }),
		listField("contributions", &contributionKeyTable, func(i *Item) *[]Contribution { return &i.Contributions }),
		{
			key: "decision", child: &decisionKeyTable,
			read: func(r *reader, n *node, into *Item) {
				into.Decisions = append(into.Decisions, decisionKeyTable.read(r, n))
			},
			write: func(from *Item) *node {
				if len(from.Decisions) != 1 {
					return nil
				}
				return decisionKeyTable.write(&from.Decisions[0])
			},
		},
		{
			key: "decisions", child: &decisionKeyTable,
			read: func(r *reader, n *node, into *Item) {
				into.Decisions = append(into.Decisions, readList(r, n, decisionKeyTable.read)...)
			},
			write: func(from *Item) *node {
				if len(from.Decisions) < 2 {
					return nil
				}
				return newListNode(from.Decisions, multiLine, decisionKeyTable.write)
			},
		},
	}...),
	afterRead: func(r *reader, n *node, _ *Item) {
		if n.get("decision") != nil && n.get("decisions") != nil {
			r.reportInvalid(n.get("decisions"), "minutes/decision-and-decisions")
		}
	},
}

var contributionKeyTable = object[Contribution]{
	name: "contribution", inline: true,
	fields: []field[Contribution]{
		idField("by", func(c *Contribution) *string { return &c.By }).asRequired(),
		enumField("kind", contributionKinds, "", func(c *Contribution) *ContributionKind { return &c.Kind }).asRequired(),
		numberField("seconds", 0, 0, func(c *Contribution) *int64 { return &c.Seconds }),
		textField("text", func(c *Contribution) *string { return &c.Text }),
		numberField("answers", 1, 0, func(c *Contribution) *int64 { return &c.Answers }),
		enumField("reply", replyValues, "", func(c *Contribution) *Reply { return &c.Reply }),
	},
}

package pages

import (
	"cmp"
	"encoding/csv"
	"maps"
	"slices"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/territory"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// The list of organisations that a research team pastes or uploads, and who of them has answered.

// mostProblems is the number of wrong rows that a page lists.
const mostProblems = 20

// listFaults are the texts for wrong rows.
var listFaults = map[questionnaire.ListFault]string{
	questionnaire.NameMissing: "page/list-name", questionnaire.NameTwice: "page/list-twice",
	questionnaire.WrongAddress: "page/list-address", questionnaire.WrongRegion: "page/list-region",
	questionnaire.WrongResidents: "page/list-residents", questionnaire.WrongTerritory: "page/list-territory",
	questionnaire.ResidentsMissing: "page/list-no-residents", questionnaire.UnknownCell: "page/list-unknown",
	questionnaire.NameHasAddress: "page/list-name-address",
}

// ReadOrganisations reads a pasted list, one organisation a line. It returns either all organisations or what is wrong with
// the list.
func ReadOrganisations(lang, text string) (all []questionnaire.Listed, says []string) {
	l := locale(lang)
	all, problems := questionnaire.ReadList(splitList(text))
	for _, p := range problems[:min(len(problems), mostProblems)] {
		says = append(says, l.say(listFaults[p.Fault], "row", n(p.Row+1), "name", p.Name, "found", p.Found))
	}

	if more := len(problems) - mostProblems; more > 0 {
		says = append(says, l.say("page/list-more", "n", n(more)))
	}
	if len(all) > questionnaire.MostRecipients {
		says = append(says, l.say("page/list-long", "n", n(len(all)), "most", n(questionnaire.MostRecipients)))
	}
	if len(says) > 0 {
		return nil, says
	}

	return all, nil
}

// SharedAddresses warns of organisations with the same address. One person can answer for two, but often a row was copied.
func SharedAddresses(lang string, list []questionnaire.Listed) (says []string) {
	names := map[string][]string{}
	for _, o := range list {
		address := strings.ToLower(o.Address)
		names[address] = append(names[address], o.Name)
	}

	for _, address := range slices.Sorted(maps.Keys(names)) {
		if address != "" && len(names[address]) > 1 {
			says = append(says, Say(lang, "page/list-same-address", "names", strings.Join(names[address], ", ")))
		}
	}

	return says
}

// splitList splits pasted lines at tabs or semicolons, and at commas only if they separate addresses or headings. A name can
// contain a comma.
func splitList(text string) (rows [][]string) {
	separator := ';'
	switch {
	case strings.Contains(text, "\t"):
		separator = '\t'
	case strings.Contains(text, ";"):
	case strings.Contains(text, "@"):
		separator = ','
	}

	for line := range strings.Lines(text) {
		r := csv.NewReader(strings.NewReader(strings.TrimRight(line, "\r\n")))
		r.Comma, r.LazyQuotes, r.FieldsPerRecord = separator, true, -1
		cells, _ := r.Read() // an empty line has no cells
		rows = append(rows, cells)
	}

	return rows
}

// WriteRows writes the rows of a table as lines that ReadOrganisations reads.
func WriteRows(rows [][]string) string {
	var b strings.Builder
	for _, row := range rows {
		b.WriteString(strings.TrimRight(strings.Join(row, "\t"), "\t") + "\n")
	}
	return b.String()
}

// SameName reports whether two names of organisations differ only in capitals and spaces.
func SameName(a, b string) bool {
	return strings.EqualFold(strings.Join(strings.Fields(a), " "), strings.Join(strings.Fields(b), " "))
}

// Progress is who has answered a survey of organisations.
type Progress struct {
	Areas, Regions []ProgressLine
	Waiting        []WaitingOrganisation
	// Open reports whether organisations can still answer.
	Open bool
	// Reminders says when Tavolo writes to the others again, or when a person should.
	Reminders string
	// Adds offers to add organisations and to correct addresses. List is the text of that form.
	Adds bool
	List string
}

// ProgressLine is the response rate and the coverage of an area.
type ProgressLine struct{ Area, Answered, Covered string }

// WaitingOrganisation is an organisation that has not answered. Mail says what became of its invitation, and Wrong that its
// address must be corrected.
type WaitingOrganisation struct {
	Name, Mail string
	Wrong      bool
}

// SurveyProgress returns the progress of a survey, or nil if people are asked. mail is what became of the invitations; nil
// for readers who may not see addresses.
func SurveyProgress(lang string, q *apiv1.QuestionnaireView, mail *peoplev1.InviteOrganisationsResponse) *Progress {
	if !OfOrganisations(q) {
		return nil
	}

	l, p := locale(lang), &Progress{}
	var units []questionnaire.Unit
	for _, r := range q.Recipients {
		units = append(units, questionnaire.Unit{
			Area: r.Region, Answered: r.Answered, WithoutTerritory: r.WithoutTerritory, Residents: uint64(r.Residents),
		})
		if !r.Answered {
			p.Waiting = append(p.Waiting, l.waiting(r, mail))
		}
	}

	line := func(lines *[]ProgressLine, title string, in func(questionnaire.Unit) bool) {
		c := questionnaire.CoverageOf(units, in)
		one := ProgressLine{Area: title, Answered: l.share(uint64(c.Answered), uint64(c.Listed))}
		if c.Residents > 0 {
			one.Covered = l.share(c.Covered, c.Residents)
		}
		if c.Listed > 0 {
			*lines = append(*lines, one)
		}
	}

	line(&p.Areas, l.say("page/ask-everywhere"), func(questionnaire.Unit) bool { return true })
	for _, area := range surveyAreas.Areas {
		line(&p.Areas, l.inLanguage(area.It, area.En), func(u questionnaire.Unit) bool {
			return areaOf(u.Area) == area.Code
		})
	}

	var regions []string
	for _, u := range units {
		if u.Area != "" && !slices.Contains(regions, u.Area) {
			regions = append(regions, u.Area)
		}
	}

	slices.Sort(regions)
	for _, region := range regions {
		line(&p.Regions, region, func(u questionnaire.Unit) bool { return u.Area == region })
	}

	if p.Open = q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN; p.Open {
		var days []string
		for _, at := range questionnaire.Reminders(q.OpenedAt.AsTime(), q.ClosesAt.AsTime()) {
			days = append(days, l.day(at))
		}
		if text := strings.Join(days, ", "); len(mail.GetOrganisations()) > 0 && text != "" {
			p.Reminders = l.say("page/ask-reminders-sent", "days", text)
		} else if text != "" {
			p.Reminders = l.say("page/ask-reminders", "days", text)
		}
	}

	return p
}

// waiting returns an organisation that has not answered.
func (l locale) waiting(r *apiv1.RecipientView, mail *peoplev1.InviteOrganisationsResponse) WaitingOrganisation {
	w := WaitingOrganisation{Name: r.Organisation}
	if mail == nil || !mail.Mail {
		return w
	}

	i := slices.IndexFunc(mail.Organisations, func(o *peoplev1.OrganisationMail) bool { return o.Respondent == r.Respondent })
	if i < 0 {
		w.Mail = l.say("page/mail-none")
		return w
	}

	switch o := mail.Organisations[i]; {
	case o.Wrong:
		w.Mail, w.Wrong = l.say("page/mail-wrong", "address", o.Address), true
	case o.Address == "":
		w.Mail = l.say("page/mail-stopped")
	case o.Sent == 0:
		w.Mail = l.say("page/mail-soon", "address", o.Address)
	default:
		w.Mail = l.say("page/mail-sent", "address", o.Address)
	}

	return w
}

// OfOrganisations reports whether a questionnaire asks only organisations.
func OfOrganisations(q *apiv1.QuestionnaireView) bool {
	return len(q.Recipients) > 0 && !slices.ContainsFunc(q.Recipients, func(r *apiv1.RecipientView) bool {
		return r.Organisation == ""
	})
}

// surveyAreas are the five areas in which the survey of 2025 reported its response rate.
var surveyAreas = func() *territory.Partition {
	built, err := territory.With()
	areas, ok := built.Named(territory.Macro5)
	if err != nil || !ok {
		panic("pages: no partition " + territory.Macro5) // it is built in
	}
	return areas
}()

// areaOf returns the code of a region's area, or "".
func areaOf(region string) string {
	area, _ := surveyAreas.Of(region)
	return area.Code
}

func (l locale) inLanguage(it, en string) string {
	if l == "en" {
		return en
	}
	return it
}

// share writes a part of a whole with its percentage.
func (l locale) share(part, whole uint64) string {
	return l.say("page/ask-people", "n", l.grouped(part), "all", l.grouped(whole)) + " (" +
		l.percentOf(int(part), int(whole)) + " %)"
}

// grouped writes a number with separators between thousands, from 10,000 on.
func (l locale) grouped(number uint64) string {
	const fewest, digits = 10_000, 3
	text, separator := n(number), l.inLanguage(".", ",")
	for at := len(text) - digits; number >= fewest && at > 0; at -= digits {
		text = text[:at] + separator + text[at:]
	}
	return text
}

// percentOf writes a percentage with one decimal, without its sign.
func (l locale) percentOf(part, whole int) string {
	return l.tenths(questionnaire.Percent(part, whole))
}

func (l locale) tenths(tenths int) string {
	percent := questionnaire.FormatPercent(tenths)
	if l != "en" {
		percent = strings.Replace(percent, ".", ",", 1)
	}
	return percent
}

// MatchWorkspace returns the department of this Tavolo with the name of an organisation, or "" if it is not clear.
func MatchWorkspace(name string, departments []*apiv1.WorkspaceView) (id string) {
	for _, d := range departments {
		if SameName(d.Name, name) {
			if id != "" {
				return ""
			}
			id = cmp.Or(d.MergedInto, d.Id)
		}
	}

	return id
}

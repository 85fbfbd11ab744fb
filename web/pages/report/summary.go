package report

import (
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file words the answer on a report's first page. A sentence without facts is "".

// tally is the decisions of some departments on the first matter that has any, or else on plans.
type tally struct {
	departments []overviewtext.Department
	matter      eventv1.Matter
	parts       []*apiv1.RowPart
}

func tallyOf(departments []overviewtext.Department) tally {
	for _, matter := range decision.Matters() {
		if parts := partsOn(matter, departments); len(parts) > 0 {
			return tally{departments, matter, parts}
		}
	}
	return tally{departments: departments, matter: eventv1.Matter_MATTER_PLANS}
}

func partsOn(matter eventv1.Matter, departments []overviewtext.Department) (parts []*apiv1.RowPart) {
	for _, d := range departments {
		parts = append(parts, overviewtext.PartsOn(matter, d.Page())...)
	}
	return parts
}

func (r report) on(t tally) string { return r.words().OnOf(t.matter, len(t.departments)) }

func (t tally) where(holds func(overviewtext.Department) bool) []overviewtext.Department {
	return slices.DeleteFunc(slices.Clone(t.departments), func(d overviewtext.Department) bool { return !holds(d) })
}

func (t tally) in(year *apiv1.YearCounts) yearTotal {
	var rows []yearRow
	for _, d := range t.departments {
		rows = append(rows, yearRow{department: d.ID, matter: t.matter})
	}
	return totalOf(rows, year)
}

func (t tally) inPeriod() yearTotal {
	deciding := t.where(func(d overviewtext.Department) bool { return len(overviewtext.PartsOn(t.matter, d.Page())) > 0 })
	withoutFigures := t.where(func(d overviewtext.Department) bool { return d.Gap != "" })
	return yearTotal{parts: t.parts, decidingDepartments: len(deciding), missingDepartments: uint32(len(withoutFigures))}
}

var subjectKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_PLANS: "page/report-on-plans", eventv1.Matter_MATTER_SERVICE: "page/report-on-service",
	eventv1.Matter_MATTER_GROUP: "page/report-on-group",
}

// lead has the caveat directly after the roles, which it qualifies.
func (r report) lead(t tally, countsDepartments bool, caveat string) []doc.Block {
	var filter, missing string
	if criteria := r.criteria(); len(criteria) > 0 {
		filter = r.Say("page/report-filter", "list", strings.Join(criteria, ", "))
	}
	withoutFigures := int(t.inPeriod().missingDepartments)
	if withoutFigures > 0 {
		missing = r.Say("page/report-without-figures", "n", withoutFigures)
	}

	var line doc.Line
	switch {
	case withoutFigures > 0 && withoutFigures == len(t.departments):
		line = doc.Plain(sentences(missing, filter))
	case len(t.parts) == 0:
		var covered string
		if countsDepartments {
			covered = r.Say("page/report-covers", "n", len(t.departments))
		}
		line = doc.Plain(sentences(r.Say("page/report-no-decision", "when", r.when()), covered, missing, filter))
	default:
		line = doc.Plain(r.decisionsCounted(t, countsDepartments)).Add(" ", doc.Strong(r.roles(t))...)
		if rest := sentences(caveat, r.yearBefore(t, countsDepartments), missing, filter); rest != "" {
			line = line.Add(" " + rest)
		}
	}
	return []doc.Block{{Para: &doc.Para{Line: line, Class: "lead"}}}
}

// when begins a sentence with the period.
func (r report) when() string {
	switch year := r.input.calendarYear(); {
	case year != "":
		return r.Say("page/report-in-year", "year", r.nameOfYear(year))
	case r.input.From == "" && r.input.To == "":
		return r.Say("page/report-in-record")
	}
	return r.period()
}

func (r report) decisionsCounted(t tally, countsDepartments bool) string {
	subject := r.Say(subjectKeys[t.matter])
	if countsDepartments {
		deciding := t.inPeriod().decidingDepartments
		where := r.Say("page/report-in-departments", "n", deciding)
		if deciding < len(t.departments) {
			where = r.Say("page/report-in-departments-of", "n", deciding, "all", len(t.departments))
		}
		subject += ", " + where
	}

	noPlans, when := "", r.when()
	if t.matter != eventv1.Matter_MATTER_PLANS {
		noPlans, when = r.Say("page/report-no-plans", "when", when), r.Say("page/report-in-same-period")
	}
	decisions := r.Say("page/report-n-counted", "n", decisionsIn(t.parts))
	return sentences(noPlans, r.Say("page/report-counted", "when", when, "decisions", decisions, "on", subject))
}

func (r report) roles(t tally) string {
	if r.input.Who == evidence.Broad {
		return r.Say("page/report-roles-broad", "list", r.words().Roles(t.parts))
	}
	return r.Say("page/report-roles", "list", r.words().Roles(t.parts))
}

// yearBefore compares only a calendar year, because no other period has a like one before it.
func (r report) yearBefore(t tally, countsDepartments bool) string {
	reported, _ := strconv.Atoi(r.input.calendarYear())
	for _, year := range r.input.counts().GetYears() {
		total := t.in(year)
		if int(year.Year) != reported-1 || len(total.parts) == 0 {
			continue
		}

		name, roles := doc.Itoa(year.Year), r.words().Roles(total.parts)
		if !countsDepartments {
			return sentences(r.Say("page/report-year-before", "year", name, "list", roles), r.missingIn(year, total))
		}

		departments := r.Say("page/report-in-departments", "n", total.decidingDepartments)
		return sentences(r.Say("page/report-year-before-in", "year", name, "departments", departments, "list", roles),
			r.missingIn(year, total))
	}
	return ""
}

func (r report) missingIn(year *apiv1.YearCounts, total yearTotal) string {
	if total.missingDepartments == 0 {
		return ""
	}
	return r.Say("page/report-year-lacks", "n", total.missingDepartments, "year", doc.Itoa(year.Year))
}

var signCountKeys = map[followup.Sign]string{
	followup.SignDone: "page/report-sign-done", followup.SignInPart: "page/report-sign-in-part",
	followup.SignWaiting: "page/report-sign-waiting", followup.SignOverdue: "page/report-sign-overdue",
	followup.SignStopped: "page/report-sign-stopped", followup.SignDropped: "page/report-sign-dropped",
}

// signCount uses the words of a result if no other has its sign.
func (r report) signCount(sign followup.Sign, counts map[followup.Result]uint32) string {
	var n uint32
	var results []followup.Result
	for result, count := range counts {
		if result.Sign() == sign {
			n, results = n+count, append(results, result)
		}
	}

	switch {
	case len(results) != 1:
		return r.counted(signCountKeys[sign], n)
	case results[0] == followup.ResultToDo: // the words of the lists would read as a failure of work that is not due
		return r.counted("page/report-sign-to-do", n)
	}
	return r.words().Result(results[0], n)
}

// results groups the outcomes by their signs.
func (r report) results(t tally) string {
	var withSay, known uint32
	counts := map[followup.Result]uint32{}
	for _, part := range t.parts {
		if kind := evidence.RowWord(part.Kind); kind == evidence.WordDecisive || kind == evidence.WordConsultative {
			withSay += part.Decisions
		}
		for _, result := range part.Results {
			counts[followup.Result(result.Code)] += result.Decisions
			known += result.Decisions
		}
	}

	var texts []string
	for _, sign := range followup.Signs {
		if text := r.signCount(sign, counts); text != "" {
			texts = append(texts, strings.Replace(text, " ", "\u00a0", 1))
		}
	}

	var listed, unknown string
	if known > 0 {
		listed = r.Say("page/report-results-of", "n", withSay, "on", r.on(t), "list", strings.Join(texts, "; "))
	}
	if known < withSay {
		unknown = r.Say("page/years-lacks-results", "n", withSay-known)
	}
	return sentences(listed, unknown)
}

// point is an entry of the summary's list.
type point struct{ labelKey, text string }

func (r report) points(points ...point) []doc.Block {
	var lines []doc.Line
	for _, p := range points {
		if p.text != "" {
			lines = append(lines, doc.Strong(r.Say(p.labelKey)+".").Add(" "+p.text))
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return []doc.Block{doc.Bullets(lines)}
}

func sentences(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), " ")
}

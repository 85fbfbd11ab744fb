package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// The report of a department on a period: the role of users, its trend and strength, the findings for auditors,
// and all decisions. The views compute the figures; this file arranges them. The report names no person.

// Input is the data for a report. All of it is read at the same instant.
type Input struct {
	Workspace *apiv1.WorkspaceView
	// From and To are the first and the last day as yyyy-mm-dd; "" if the period is open. Query is the query
	// string with all parameters, for links.
	From, To, Query string
	// Filter is the filter for decisions; nil for all decisions of the period.
	Filter *apiv1.ListRoleLedgerRequest
	// Department is the row of the role ledger for the selected definition of
	// users, Other the row for the other definition.
	Department, Other *apiv1.LedgerRow
	// Who is users:strict or users:broad.
	Who      string
	Rules    string
	AsOf     *timestamppb.Timestamp
	KnownAt  *timestamppb.Timestamp
	Quarters []*apiv1.LedgerRow
	Figures  *apiv1.GetFiguresResponse
	Findings []*apiv1.FindingView
	// Decisions are those of the period, with the role of the selected users only.
	Decisions []*apiv1.DecisionRoles
}

// departmentReport builds the report.
func departmentReport(l doc.Locale, in Input) doc.Document {
	r := report{l, in}
	document := doc.Document{Kind: r.kind("page/report"), Title: doc.OwnWords(export.DepartmentName(in.Workspace))}
	document.Blocks = append(document.Blocks, r.replacementNotices()...)

	document.Blocks = append(document.Blocks,
		r.Section("role", "page/report-role", r.role()...),
		r.actionsSection(countByKind(in.Findings), func(code string) string {
			return "/w/" + in.Workspace.GetId() + "/report" + in.Query + "#finding-" + code
		}),
		r.Section("trend", "page/report-trend", r.trend()...),
		r.Section("strength", "page/report-strength", r.strength()...),
		r.Section("findings", "page/report-findings", r.findings()...),
		r.Section("decisions", "page/report-decisions", r.decisions()...),
		r.Section("method", "page/report-method", r.method()...),
	)

	files := "/v1/workspaces/" + in.Workspace.GetId() + "/export/"
	document.Actions = doc.Line{
		r.Link("page/as-docx", "/v1/workspaces/"+in.Workspace.GetId()+"/report.docx"+in.Query),
		r.Link("page/report-as-xlsx", files+"tavolo.xlsx"+in.Query),
		r.Link("page/report-as-zip", files+"tavolo-data.zip"+in.Query),
	}
	doc.SetLevels(document.Blocks, 2)

	return document
}

// kind returns the line above the title: without period, group and filter the figures could be misread.
func (r report) kind(what string) string {
	parts := []string{r.Say(what), r.period(), r.Users(r.input.Who), r.filterText()}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " · ")
}

// replacementNotices lists on the first page which rules and votes were replaced after a vote.
func (r report) replacementNotices() (all []doc.Block) {
	for _, f := range r.input.Findings {
		x := f.Replacement
		if x == nil || len(f.Decisions) == 0 {
			continue
		}

		by := r.Say("page/report-replaced-operator")
		switch {
		case x.By > 0:
			by = r.Say("page/report-replaced-person", "n", doc.Itoa(x.By))
		case x.Capacity == eventv1.Capacity_CAPACITY_IMPORT:
			by = r.Say("page/report-replaced-import")
		}

		reason := r.Say("page/report-replaced-no-reason")
		switch {
		case x.Reason != "":
			reason = r.Say("page/report-replaced-why", "reason", x.Reason)
		case !x.WithoutReason:
			reason = r.Say("page/report-replaced-why", "reason", r.Say("page/inquiry-gone"))
		}

		for _, c := range x.Roles {
			if c.Who == r.input.Who {
				all = append(all, r.Notice("page/report-replaced", "question", r.question(f.Decisions[0]),
					"before", r.Say("role/"+c.Before), "after", r.Say("role/"+c.After),
					"when", r.Moment(x.RecordedAt), "by", by, "reason", reason))
			}
		}
	}

	return all
}

// filterText describes the filter; "" if there is none.
func (r report) filterText() string {
	c := r.input.Filter
	if c == nil {
		return ""
	}

	var parts []string
	if c.Initiative != "" {
		parts = append(parts, c.Initiative)
		for _, i := range r.input.Workspace.GetInitiatives() {
			if i.Id == c.Initiative && i.Title != "" {
				parts[0] = i.Title
			}
		}
	}

	for _, e := range []protoreflect.Enum{c.Scope, c.Area, c.Stage, c.Kind} {
		if e.Number() != 0 {
			parts = append(parts, r.Label(e))
		}
	}

	return strings.Join(parts, ", ")
}

// report is a report in a language.
type report struct {
	doc.Locale
	input Input
}

func (r report) period() string { return r.DayRange(r.input.From, r.input.To) }

func (r report) parts(row *apiv1.LedgerRow) (all []doc.Part) {
	for _, code := range doc.RoleOrder {
		all = append(all, doc.Part{Name: r.Say("role/" + code), Style: code, Value: int(row.GetDistribution()[code])})
	}
	return all
}

func (r report) chart(bars ...doc.Bar) doc.Block {
	return doc.Block{Chart: &doc.Chart{Bars: bars, Key: r.parts(nil)}}
}

// role begins the report: one sentence, the bar and its counts. Everything else about it is in roleDetails.
func (r report) role() []doc.Block {
	d := r.input.Department
	first := r.Notice("page/report-too-few")
	if !d.GetTooFew() {
		first = doc.Paragraph(doc.Line{{Text: r.Say(medianTexts[cmp.Or(d.GetRole(), "other")]), Strong: true}})
	}

	blocks := []doc.Block{first}
	if d.GetIncluded() > 0 {
		counted := r.chart(doc.NewBar("", r.parts(d)...))
		counted.Chart.Key = r.parts(d)
		for i, p := range counted.Chart.Key {
			counted.Chart.Key[i].Name = p.Name + ": " + doc.Itoa(p.Value)
		}
		blocks = append(blocks, counted)
	}

	if d.GetMissing() > 0 && d.GetLowest() != "" {
		blocks = append(
			blocks,
			r.Notice(
				"page/report-missing", "n", doc.Itoa(d.Missing), "lowest", r.Say("role/"+d.Lowest),
				"highest", r.Say("role/"+d.Highest),
			),
		)
	}

	return blocks
}

// roleDetails returns what the role is based on: the shares with their intervals, the best and the worst decision, the
// excluded decisions, and the other definition of users.
func (r report) roleDetails() []doc.Block {
	d := r.input.Department
	basis := r.Say("page/report-stands-on", "n", doc.Itoa(d.GetIncluded()))
	if !d.GetTooFew() {
		basis = strings.TrimSpace(r.frequentRolesText(d) + " " + basis)
	}

	blocks := []doc.Block{doc.Paragraph(doc.Plain(basis))}
	if d.GetIncluded() > 0 {
		t := r.Table("page/report-role-caption", "page/role", "page/report-n", "page/report-percent", "page/report-interval")
		if d.GetMissing() > 0 {
			t.Columns = append(t.Columns, r.Say("page/report-possible"))
		}

		for _, s := range d.GetShares() {
			row := []doc.Line{
				r.RoleName(s.Role), doc.Plain(doc.Itoa(s.GetShare().GetN())), doc.Plain(r.percent(s.GetShare())),
				doc.Plain(r.interval(s.GetInterval())),
			}
			if d.GetMissing() > 0 {
				row = append(row, doc.Plain(r.interval(s.GetPossible())))
			}
			t.Rows = append(t.Rows, row)
		}

		blocks = append(blocks, doc.Block{Table: t}, doc.Facts(
			r.FactLines("page/report-best", r.extremeRole(d.GetBest(), d.GetBestDecision())),
			r.FactLines("page/report-worst", r.extremeRole(d.GetWorst(), d.GetWorstDecision())),
		))
	}

	blocks = append(blocks, r.exclusions(d)...)
	return append(blocks, r.Note("page/report-other-view",
		"view", r.Users(otherUsers(r.input.Who)), "role", r.medianRole(r.input.Other),
		"n", doc.Itoa(r.input.Other.GetIncluded())))
}

// medianTexts maps a median role to the sentence that explains it.
var medianTexts = map[string]string{
	"decisive": "page/report-median-decisive", "consultative": "page/report-median-consultative",
	"none": "page/report-median-none", "other": "page/report-median-other",
}

// frequentRolesText names the most frequent roles, which can differ from the median.
func (r report) frequentRolesText(row *apiv1.LedgerRow) string {
	if len(row.GetFrequent()) == 0 {
		return ""
	}

	var roles []string
	for _, code := range row.Frequent {
		roles = append(roles, r.Say("role/"+code))
	}

	key := "page/report-frequent"
	if len(roles) > 1 {
		key = "page/report-frequent-tied"
	}

	return r.Say(
		key, "roles", strings.Join(roles, ", "), "n", doc.Itoa(row.Distribution[row.Frequent[0]]),
		"all", doc.Itoa(row.Included),
	)
}

func otherUsers(who string) string {
	if who == evidence.Broad {
		return evidence.Strict
	}
	return evidence.Broad
}

func (r report) medianRole(row *apiv1.LedgerRow) string {
	return r.Say("role/" + cmp.Or(row.GetRole(), "other"))
}

// extremeRole returns the best or the worst role, with a link to its decision.
func (r report) extremeRole(code, decision string) []doc.Line {
	if code == "" {
		return nil
	}
	_, id, _ := strings.Cut(decision, "/")
	return []doc.Line{{{Text: r.Say("role/"+code) + ": "}, {Text: r.question(id), Href: r.href(id)}}}
}

func (r report) href(decision string) string {
	return "/w/" + r.input.Workspace.GetId() + "/d/" + decision + "/page"
}

// question returns the question of a decision, or its id if it has none.
func (r report) question(id string) string {
	for _, d := range r.input.Decisions {
		if d.Initiative+":"+d.Session+":"+d.Id == id && d.Question != "" {
			return d.Question
		}
	}
	return id
}

func (r report) percent(s *apiv1.TableShare) string {
	if s.GetPercent() == "" {
		return "–"
	}
	return r.Decimals(s.Percent) + "%"
}

func (r report) interval(i *apiv1.TableInterval) string {
	if i == nil {
		return "–"
	}
	return r.Decimals(i.Low) + "–" + r.Decimals(i.High) + "%"
}

func (r report) exclusions(d *apiv1.LedgerRow) []doc.Block {
	var lines []doc.Line
	for _, reason := range slices.Sorted(maps.Keys(d.GetExcluded())) {
		lines = append(lines, doc.Plain(doc.Itoa(d.Excluded[reason])+": "+r.Say("reason/"+reason)))
	}

	if len(lines) == 0 {
		return []doc.Block{r.Note("page/report-nothing-excluded")}
	}

	return []doc.Block{r.Paragraph("page/report-excluded"), doc.Bullets(lines)}
}

func (r report) trend() []doc.Block {
	if len(r.input.Quarters) == 0 {
		return []doc.Block{r.Empty("page/report-no-decisions")}
	}

	t := r.Table("page/report-trend-caption", "page/report-quarter", "page/report-n")
	for _, code := range doc.RoleOrder {
		t.Columns = append(t.Columns, r.Say("role/"+code))
	}

	t.Columns = append(t.Columns, r.Say("page/report-median-short"))
	var bars []doc.Bar
	for _, q := range r.input.Quarters {
		name := r.quarter(q.Key)
		bars = append(bars, doc.NewBar(name, r.parts(q)...))
		row := []doc.Line{doc.Plain(name), doc.Plain(doc.Itoa(q.Included))}
		for _, code := range doc.RoleOrder {
			row = append(row, doc.Plain(doc.Itoa(q.Distribution[code])))
		}

		median := r.medianRole(q)
		if q.TooFew {
			median = "–"
		}

		t.Rows = append(t.Rows, append(row, doc.Plain(median)))
	}

	return []doc.Block{r.chart(bars...), {Table: t}, r.Note("page/report-trend-what")}
}

// quarter formats a key such as dsm/2026-Q1.
func (r report) quarter(key string) string {
	_, at, _ := strings.Cut(key, "/")
	year, number, _ := strings.Cut(at, "-Q")
	return r.Say("page/report-quarter-of", "n", number, "year", year)
}

func (r report) findings() []doc.Block {
	if len(r.input.Findings) == 0 {
		return []doc.Block{r.Empty("page/report-no-findings")}
	}

	blocks := []doc.Block{r.Paragraph("page/report-findings-what")}
	var codes []string
	by := map[string][]*apiv1.FindingView{}
	for _, f := range r.input.Findings {
		if by[f.Code] == nil {
			codes = append(codes, f.Code)
		}
		by[f.Code] = append(by[f.Code], f)
	}

	for _, code := range codes {
		var lines []doc.Line
		for _, f := range by[code] {
			lines = append(lines, r.findingLine(f))
		}
		blocks = append(
			blocks,
			doc.NewSection("finding-"+code, doc.Plain(r.Say("finding/"+code)+" ("+doc.Itoa(len(lines))+")"), doc.Bullets(lines)),
		)
	}

	return blocks
}

// findingLine returns the date of a finding and its decisions or initiative.
func (r report) findingLine(f *apiv1.FindingView) doc.Line {
	l := doc.Plain(r.Date(f.At))
	for _, d := range f.Decisions {
		l = append(l, doc.Piece{Text: " – "}, doc.Piece{Text: r.question(d), Href: r.href(d)})
	}

	if len(f.Decisions) == 0 {
		l = l.Add(" – " + r.Say("page/report-in-initiative", "initiative", f.Initiative))
	}

	return l
}

func (r report) decisions() []doc.Block {
	if len(r.input.Decisions) == 0 {
		return []doc.Block{r.Empty("page/report-no-decisions")}
	}

	t := r.Table(
		"page/report-decisions-caption", "page/decision", "page/report-closed", "page/outcome", "page/role", "page/why",
	)
	for _, d := range r.input.Decisions {
		id := d.Initiative + ":" + d.Session + ":" + d.Id
		row := []doc.Line{{{Text: r.question(id), Href: r.href(id)}}, doc.Plain(r.Date(d.ClosedAt)), r.ListedOutcome(d)}
		var j *apiv1.Judgement
		for _, x := range d.Roles {
			if x.Who == r.input.Who {
				j = x
			}
		}

		if j == nil {
			row = append(row, doc.Plain("–"), r.Plain("page/report-no-users"))
		} else {
			row = append(row, r.RoleName(j.Role), r.Plain("reason/"+j.Reason))
		}

		t.Rows = append(t.Rows, row)
	}

	return []doc.Block{{Table: t}}
}

func (r report) method() []doc.Block { return append(r.roleDetails(), r.methodNotes()...) }

// methodNotes says how the figures come about and which part of the record they cover.
func (r report) methodNotes() []doc.Block {
	in := r.input
	lines := r.Lines(
		"page/report-method-role", "page/report-method-median", "page/report-method-interval", "page/report-method-limits",
	)
	return []doc.Block{doc.Bullets(lines), doc.Facts(
		r.Fact("page/report-region", in.Workspace.GetRegion()), r.Fact("page/report-period", r.period()),
		r.Fact("page/report-only", r.filterText()), r.Fact("page/report-whose", r.Users(in.Who)),
		r.Fact("page/report-as-of", r.Moment(in.AsOf)), r.Fact("page/report-known-at", r.Moment(in.KnownAt)),
		r.Fact("page/report-rules", in.Rules),
	)}
}

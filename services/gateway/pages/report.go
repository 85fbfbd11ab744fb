package pages

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The report of a department on a period: the role of users, its trend and strength, the findings for auditors,
// and all decisions. The views compute the figures; this file arranges them. The report names no person.

// ReportInput is the data for a report. All of it is read at the same instant.
type ReportInput struct {
	Workspace *apiv1.WorkspaceView
	// From and To are the first and the last day as yyyy-mm-dd; "" if the period is open. Query is the query
	// string with all parameters, for links.
	From, To, Query string
	// Chosen is the filter for decisions; nil for all decisions of the period.
	Chosen *apiv1.ListRoleLedgerRequest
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

// Report builds the report.
func Report(lang string, in ReportInput) Doc {
	r := report{locale(lang), in}
	doc := Doc{Kind: r.kind("page/report"), Title: ownWords(DepartmentName(in.Workspace))}
	doc.Blocks = append(doc.Blocks, r.replacementNotices()...)

	doc.Blocks = append(doc.Blocks,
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
	doc.Actions = Line{r.Link("page/as-docx", "/v1/workspaces/"+in.Workspace.GetId()+"/report.docx"+in.Query), r.Link("page/report-as-xlsx", files+"tavolo.xlsx"+in.Query), r.Link("page/report-as-zip", files+"tavolo-data.zip"+in.Query)}
	setLevels(doc.Blocks, 2)

	return doc
}

// kind returns the line above the title: without period, group and filter the figures could be misread.
func (r report) kind(what string) string {
	parts := []string{r.say(what), r.period(), r.users(r.in.Who), r.filterText()}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " · ")
}

// replacementNotices lists on the first page which rules and votes were replaced after a vote.
func (r report) replacementNotices() (all []Block) {
	for _, f := range r.in.Findings {
		x := f.Replacement
		if x == nil || len(f.Decisions) == 0 {
			continue
		}

		by := r.say("page/report-replaced-operator")
		switch {
		case x.By > 0:
			by = r.say("page/report-replaced-person", "n", n(x.By))
		case x.Capacity == eventv1.Capacity_CAPACITY_IMPORT:
			by = r.say("page/report-replaced-import")
		}

		reason := r.say("page/report-replaced-no-reason")
		switch {
		case x.Reason != "":
			reason = r.say("page/report-replaced-why", "reason", x.Reason)
		case !x.WithoutReason:
			reason = r.say("page/report-replaced-why", "reason", r.say("page/inquiry-gone"))
		}

		for _, c := range x.Roles {
			if c.Who == r.in.Who {
				all = append(all, r.Notice("page/report-replaced", "question", r.question(f.Decisions[0]),
					"before", r.say("role/"+c.Before), "after", r.say("role/"+c.After),
					"when", r.moment(x.RecordedAt), "by", by, "reason", reason))
			}
		}
	}

	return all
}

// filterText describes the filter; "" if there is none.
func (r report) filterText() string {
	c := r.in.Chosen
	if c == nil {
		return ""
	}

	var parts []string
	if c.Initiative != "" {
		parts = append(parts, c.Initiative)
		for _, i := range r.in.Workspace.GetInitiatives() {
			if i.Id == c.Initiative && i.Title != "" {
				parts[0] = i.Title
			}
		}
	}

	for _, e := range []protoreflect.Enum{c.Scope, c.Area, c.Stage, c.Kind} {
		if e.Number() != 0 {
			parts = append(parts, r.label(e))
		}
	}

	return strings.Join(parts, ", ")
}

// report is a report in a language.
type report struct {
	locale
	in ReportInput
}

func (r report) period() string { return r.dayRange(r.in.From, r.in.To) }

func (r report) parts(row *apiv1.LedgerRow) (all []Part) {
	for _, code := range roleOrder {
		all = append(all, Part{Name: r.say("role/" + code), Look: code, Value: int(row.GetDistribution()[code])})
	}
	return all
}

func (r report) chart(bars ...Bar) Block {
	return Block{Chart: &Chart{Bars: bars, Key: r.parts(nil)}}
}

// role begins the report: one sentence, the bar and its counts. Everything else about it is in roleDetails.
func (r report) role() []Block {
	d := r.in.Department
	first := r.Notice("page/report-too-few")
	if !d.GetTooFew() {
		first = para(Line{{Text: r.say(medianTexts[cmp.Or(d.GetRole(), "other")]), Strong: true}})
	}

	blocks := []Block{first}
	if d.GetIncluded() > 0 {
		counted := r.chart(newBar("", r.parts(d)...))
		counted.Chart.Key = r.parts(d)
		for i, p := range counted.Chart.Key {
			counted.Chart.Key[i].Name = p.Name + ": " + n(p.Value)
		}
		blocks = append(blocks, counted)
	}

	if d.GetMissing() > 0 && d.GetLowest() != "" {
		blocks = append(blocks, r.Notice("page/report-missing", "n", n(d.Missing), "lowest", r.say("role/"+d.Lowest), "highest", r.say("role/"+d.Highest)))
	}

	return blocks
}

// roleDetails returns what the role is based on: the shares with their intervals, the best and the worst decision, the
// excluded decisions, and the other definition of users.
func (r report) roleDetails() []Block {
	d := r.in.Department
	basis := r.say("page/report-stands-on", "n", n(d.GetIncluded()))
	if !d.GetTooFew() {
		basis = strings.TrimSpace(r.frequentRolesText(d) + " " + basis)
	}

	blocks := []Block{para(plain(basis))}
	if d.GetIncluded() > 0 {
		t := r.Table("page/report-role-caption", "page/role", "page/report-n", "page/report-percent", "page/report-interval")
		if d.GetMissing() > 0 {
			t.Columns = append(t.Columns, r.say("page/report-possible"))
		}

		for _, s := range d.GetShares() {
			row := []Line{
				r.roleName(s.Role), plain(n(s.GetShare().GetN())), plain(r.percent(s.GetShare())),
				plain(r.interval(s.GetInterval())),
			}
			if d.GetMissing() > 0 {
				row = append(row, plain(r.interval(s.GetPossible())))
			}
			t.Rows = append(t.Rows, row)
		}

		blocks = append(blocks, Block{Table: t}, facts(
			r.FactLines("page/report-best", r.extremeRole(d.GetBest(), d.GetBestDecision())),
			r.FactLines("page/report-worst", r.extremeRole(d.GetWorst(), d.GetWorstDecision())),
		))
	}

	blocks = append(blocks, r.exclusions(d)...)
	return append(blocks, r.Note("page/report-other-view",
		"view", r.users(otherUsers(r.in.Who)), "role", r.medianRole(r.in.Other), "n", n(r.in.Other.GetIncluded())))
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
		roles = append(roles, r.say("role/"+code))
	}

	key := "page/report-frequent"
	if len(roles) > 1 {
		key = "page/report-frequent-tied"
	}

	return r.say(key, "roles", strings.Join(roles, ", "), "n", n(row.Distribution[row.Frequent[0]]), "all", n(row.Included))
}

func otherUsers(who string) string {
	if who == evidence.Broad {
		return evidence.Strict
	}
	return evidence.Broad
}

func (r report) medianRole(row *apiv1.LedgerRow) string {
	return r.say("role/" + cmp.Or(row.GetRole(), "other"))
}

// extremeRole returns the best or the worst role, with a link to its decision.
func (r report) extremeRole(code, decision string) []Line {
	if code == "" {
		return nil
	}
	_, id, _ := strings.Cut(decision, "/")
	return []Line{{{Text: r.say("role/"+code) + ": "}, {Text: r.question(id), Href: r.href(id)}}}
}

func (r report) href(decision string) string {
	return "/w/" + r.in.Workspace.GetId() + "/d/" + decision + "/page"
}

// question returns the question of a decision, or its id if it has none.
func (r report) question(id string) string {
	for _, d := range r.in.Decisions {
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
	return r.decimals(s.Percent) + "%"
}

func (r report) interval(i *apiv1.TableInterval) string {
	if i == nil {
		return "–"
	}
	return r.decimals(i.Low) + "–" + r.decimals(i.High) + "%"
}

func (r report) exclusions(d *apiv1.LedgerRow) []Block {
	var lines []Line
	for _, reason := range slices.Sorted(maps.Keys(d.GetExcluded())) {
		lines = append(lines, plain(n(d.Excluded[reason])+": "+r.say("reason/"+reason)))
	}

	if len(lines) == 0 {
		return []Block{r.Note("page/report-nothing-excluded")}
	}

	return []Block{r.Paragraph("page/report-excluded"), bullets(lines)}
}

func (r report) trend() []Block {
	if len(r.in.Quarters) == 0 {
		return []Block{r.Empty("page/report-no-decisions")}
	}

	t := r.Table("page/report-trend-caption", "page/report-quarter", "page/report-n")
	for _, code := range roleOrder {
		t.Columns = append(t.Columns, r.say("role/"+code))
	}

	t.Columns = append(t.Columns, r.say("page/report-median-short"))
	var bars []Bar
	for _, q := range r.in.Quarters {
		name := r.quarter(q.Key)
		bars = append(bars, newBar(name, r.parts(q)...))
		row := []Line{plain(name), plain(n(q.Included))}
		for _, code := range roleOrder {
			row = append(row, plain(n(q.Distribution[code])))
		}

		median := r.medianRole(q)
		if q.TooFew {
			median = "–"
		}

		t.Rows = append(t.Rows, append(row, plain(median)))
	}

	return []Block{r.chart(bars...), {Table: t}, r.Note("page/report-trend-what")}
}

// quarter formats a key such as dsm/2026-Q1.
func (r report) quarter(key string) string {
	_, at, _ := strings.Cut(key, "/")
	year, number, _ := strings.Cut(at, "-Q")
	return r.say("page/report-quarter-of", "n", number, "year", year)
}

func (r report) findings() []Block {
	if len(r.in.Findings) == 0 {
		return []Block{r.Empty("page/report-no-findings")}
	}

	blocks := []Block{r.Paragraph("page/report-findings-what")}
	var codes []string
	by := map[string][]*apiv1.FindingView{}
	for _, f := range r.in.Findings {
		if by[f.Code] == nil {
			codes = append(codes, f.Code)
		}
		by[f.Code] = append(by[f.Code], f)
	}

	for _, code := range codes {
		var lines []Line
		for _, f := range by[code] {
			lines = append(lines, r.findingLine(f))
		}
		blocks = append(blocks, section("finding-"+code, plain(r.say("finding/"+code)+" ("+n(len(lines))+")"), bullets(lines)))
	}

	return blocks
}

// findingLine returns the date of a finding and its decisions or initiative.
func (r report) findingLine(f *apiv1.FindingView) Line {
	l := plain(r.date(f.At))
	for _, d := range f.Decisions {
		l = append(l, Piece{Text: " – "}, Piece{Text: r.question(d), Href: r.href(d)})
	}

	if len(f.Decisions) == 0 {
		l = l.Add(" – " + r.say("page/report-in-initiative", "initiative", f.Initiative))
	}

	return l
}

func (r report) decisions() []Block {
	if len(r.in.Decisions) == 0 {
		return []Block{r.Empty("page/report-no-decisions")}
	}

	t := r.Table("page/report-decisions-caption", "page/decision", "page/report-closed", "page/outcome", "page/role", "page/why")
	for _, d := range r.in.Decisions {
		id := d.Initiative + ":" + d.Session + ":" + d.Id
		row := []Line{{{Text: r.question(id), Href: r.href(id)}}, plain(r.date(d.ClosedAt)), r.listedOutcome(d)}
		var j *apiv1.Judgement
		for _, x := range d.Roles {
			if x.Who == r.in.Who {
				j = x
			}
		}

		if j == nil {
			row = append(row, plain("–"), r.Plain("page/report-no-users"))
		} else {
			row = append(row, r.roleName(j.Role), r.Plain("reason/"+j.Reason))
		}

		t.Rows = append(t.Rows, row)
	}

	return []Block{{Table: t}}
}

func (r report) method() []Block { return append(r.roleDetails(), r.methodNotes()...) }

// methodNotes says how the figures come about and which part of the record they cover.
func (r report) methodNotes() []Block {
	in := r.in
	lines := r.Lines("page/report-method-role", "page/report-method-median", "page/report-method-interval", "page/report-method-limits")
	return []Block{bullets(lines), facts(
		r.Fact("page/report-region", in.Workspace.GetRegion()), r.Fact("page/report-period", r.period()),
		r.Fact("page/report-only", r.filterText()), r.Fact("page/report-whose", r.users(in.Who)),
		r.Fact("page/report-as-of", r.moment(in.AsOf)), r.Fact("page/report-known-at", r.moment(in.KnownAt)),
		r.Fact("page/report-rules", in.Rules),
	)}
}

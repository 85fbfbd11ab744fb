package pages

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/export"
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
	doc.Blocks = append(doc.Blocks, r.replaced()...)

	doc.Blocks = append(doc.Blocks,
		section("role", plain(r.say("page/report-role")), r.role()...),
		r.actOn(countsIn(in.Findings), func(code string) string {
			return "/w/" + in.Workspace.GetId() + "/report" + in.Query + "#finding-" + code
		}),
		section("trend", plain(r.say("page/report-trend")), r.trend()...),
		section("strength", plain(r.say("page/report-strength")), r.strength()...),
		section("findings", plain(r.say("page/report-findings")), r.findings()...),
		section("decisions", plain(r.say("page/report-decisions")), r.decisions()...),
		section("method", plain(r.say("page/report-method")), r.method()...),
	)

	files := "/v1/workspaces/" + in.Workspace.GetId() + "/export/"
	doc.Actions = Line{{Text: r.say("page/as-docx"), Href: "/v1/workspaces/" + in.Workspace.GetId() + "/report.docx" + in.Query}, {Text: r.say("page/report-as-xlsx"), Href: files + "tavolo.xlsx" + in.Query}, {Text: r.say("page/report-as-zip"), Href: files + "tavolo-data.zip" + in.Query}}
	level(doc.Blocks, 2)

	return doc
}

// DepartmentName returns the name of a department, with what tells it from others of the same name.
func DepartmentName(w *apiv1.WorkspaceView) string { return export.DepartmentName(w) }

// kind returns the line above the title: without period, group and filter the figures could be misread.
func (r report) kind(what string) string {
	parts := []string{r.say(what), r.period(), r.view(r.in.Who), r.chosen()}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " · ")
}

// replaced lists on the first page which rules and votes were replaced after a vote.
func (r report) replaced() (all []Block) {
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
				all = append(all, notice(r.say("page/report-replaced", "question", r.question(f.Decisions[0]),
					"before", r.say("role/"+c.Before), "after", r.say("role/"+c.After),
					"when", r.moment(x.RecordedAt), "by", by, "reason", reason)))
			}
		}
	}

	return all
}

// chosen describes the filter; "" if there is none.
func (r report) chosen() string {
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

func (r report) period() string {
	from, to := r.due(r.in.From), r.due(r.in.To)
	switch {
	case from == "" && to == "":
		return r.say("page/report-ever")
	case from == "":
		return r.say("page/report-until", "to", to)
	case to == "":
		return r.say("page/report-since", "from", from)
	}

	return r.say("page/report-from-to", "from", from, "to", to)
}

func (r report) view(who string) string {
	if who == usersBroad {
		return r.say("page/users-broad")
	}
	return r.say("page/users-strict")
}

// roleOrder lists the roles in the order of charts and tables.
var roleOrder = []string{"decisive", "consultative", "none", "other"}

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
	first := notice(r.say("page/report-too-few"))
	if !d.GetTooFew() {
		first = para(Line{{Text: r.say(medianTexts[cmp.Or(d.GetRole(), "other")]), Strong: true}})
	}

	blocks := []Block{first}
	if d.GetIncluded() > 0 {
		counted := r.chart(bar("", r.parts(d)...))
		counted.Chart.Key = r.parts(d)
		for i, p := range counted.Chart.Key {
			counted.Chart.Key[i].Name = p.Name + ": " + strconv.Itoa(p.Value)
		}
		blocks = append(blocks, counted)
	}

	if d.GetMissing() > 0 && d.GetLowest() != "" {
		blocks = append(blocks, notice(r.say("page/report-missing", "n", n(d.Missing), "lowest", r.say("role/"+d.Lowest), "highest", r.say("role/"+d.Highest))))
	}

	return blocks
}

// roleDetails returns what the role is based on: the shares with their intervals, the best and the worst decision, the
// excluded decisions, and the other definition of users.
func (r report) roleDetails() []Block {
	d := r.in.Department
	basis := r.say("page/report-stands-on", "n", n(d.GetIncluded()))
	if !d.GetTooFew() {
		basis = strings.TrimSpace(r.frequent(d) + " " + basis)
	}

	blocks := []Block{para(plain(basis))}
	if d.GetIncluded() > 0 {
		t := &Table{Caption: r.say("page/report-role-caption"), Columns: []string{r.say("page/role"), r.say("page/report-n"), r.say("page/report-percent"), r.say("page/report-interval")}}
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
			Fact{r.say("page/report-best"), r.extreme(d.GetBest(), d.GetBestDecision())},
			Fact{r.say("page/report-worst"), r.extreme(d.GetWorst(), d.GetWorstDecision())},
		))
	}

	blocks = append(blocks, r.excluded(d)...)
	return append(blocks, note(r.say("page/report-other-view", "view", r.view(otherUsers(r.in.Who)), "role", r.medianRole(r.in.Other), "n", n(r.in.Other.GetIncluded()))))
}

// medianTexts maps a median role to the sentence that explains it.
var medianTexts = map[string]string{
	"decisive": "page/report-median-decisive", "consultative": "page/report-median-consultative",
	"none": "page/report-median-none", "other": "page/report-median-other",
}

// frequent names the most frequent roles, which can differ from the median.
func (r report) frequent(row *apiv1.LedgerRow) string {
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
	if who == usersBroad {
		return usersStrict
	}
	return usersBroad
}

func (r report) medianRole(row *apiv1.LedgerRow) string {
	if row.GetRole() == "" {
		return r.say("role/other")
	}
	return r.say("role/" + row.GetRole())
}

func (r report) extreme(code, decision string) []Line {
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

// decimals formats a number with the decimal separator of the language.
func (l locale) decimals(number string) string {
	if l == "en" {
		return number
	}
	return strings.ReplaceAll(number, ".", ",")
}

func (r report) excluded(d *apiv1.LedgerRow) []Block {
	var lines []Line
	for _, reason := range sorted(d.GetExcluded()) {
		lines = append(lines, plain(n(d.Excluded[reason])+": "+r.say("reason/"+reason)))
	}

	if len(lines) == 0 {
		return []Block{note(r.say("page/report-nothing-excluded"))}
	}

	return []Block{para(plain(r.say("page/report-excluded"))), bullets(lines)}
}

func sorted(by map[string]uint32) (keys []string) {
	for k := range by {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

func (r report) trend() []Block {
	if len(r.in.Quarters) == 0 {
		return []Block{emptyNote(r.say("page/report-no-decisions"))}
	}

	t := &Table{Caption: r.say("page/report-trend-caption"), Columns: []string{r.say("page/report-quarter"), r.say("page/report-n")}}
	for _, code := range roleOrder {
		t.Columns = append(t.Columns, r.say("role/"+code))
	}

	t.Columns = append(t.Columns, r.say("page/report-median-short"))
	var bars []Bar
	for _, q := range r.in.Quarters {
		name := r.quarter(q.Key)
		bars = append(bars, bar(name, r.parts(q)...))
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

	return []Block{r.chart(bars...), {Table: t}, note(r.say("page/report-trend-what"))}
}

// quarter formats a key such as dsm/2026-Q1.
func (r report) quarter(key string) string {
	_, at, _ := strings.Cut(key, "/")
	year, number, _ := strings.Cut(at, "-Q")
	return r.say("page/report-quarter-of", "n", number, "year", year)
}

// measure returns a table row with a figure, its value and its explanation.
func (r report) measure(name, means, value string) []Line {
	return []Line{plain(r.say(name)), plain(value), plain(r.say(means))}
}

func (r report) shareText(s *apiv1.TableShare) string {
	if s.GetOf() == 0 {
		return r.say("page/strength-nothing")
	}
	return r.say("page/strength-of", "n", n(s.N), "all", n(s.Of), "percent", r.percent(s))
}

func (r report) number(v float64, digits int) string {
	return r.decimals(strconv.FormatFloat(v, 'f', digits, 64))
}

func (r report) strength() []Block {
	f := r.in.Figures

	over := func(value float64, digits int, decisions uint32) string {
		if decisions == 0 {
			return r.say("page/strength-nothing")
		}
		return r.say("page/strength-over", "value", r.number(value, digits), "n", n(decisions))
	}

	conditional := r.say("page/strength-needs-five", "n", n(f.GetConditionalSuccess().GetOf()))
	if f.GetEnough() {
		conditional = r.shareText(f.ConditionalSuccess) + ". " + r.say(
			"page/strength-between", "interval", r.interval(f.ConditionalInterval),
		)
	}

	voice := r.say("page/strength-nothing")
	if f.GetVoice() > 0 || f != nil && f.Voice != nil {
		voice = r.number(f.GetVoice(), 2)
	}

	middle := func(value float64, digits int, cases uint32) string {
		if cases == 0 {
			return r.say("page/strength-nothing")
		}
		return r.number(value, digits)
	}

	pivotal, margin := r.shareText(f.GetPivotal()), over(f.GetMedianMargin(), -1, f.GetWithMargin())
	if f.GetBallotsWithheld() {
		pivotal = r.say("page/strength-withheld")
		margin = pivotal
	}

	t := &Table{Caption: r.say("page/strength-caption"), Columns: []string{r.say("page/strength-measure"), r.say("page/strength-value"), r.say("page/strength-what")}, Rows: [][]Line{
		r.measure("page/strength-power", "page/strength-power-means", over(f.GetMedianPower()*100, 0, f.GetWithPower())),
		r.measure("page/strength-pivotal", "page/strength-pivotal-means", pivotal),
		r.measure("page/strength-margin", "page/strength-margin-means", margin),
		r.measure("page/strength-conditional", "page/strength-conditional-means", conditional),
		r.measure("page/strength-agenda", "page/strength-agenda-means", r.shareText(f.GetAgenda())),
		r.measure("page/strength-refused", "page/strength-refused-means", r.shareText(f.GetRefused())),
		r.measure("page/strength-voice", "page/strength-voice-means", voice),
		r.measure("page/strength-gini", "page/strength-gini-means", middle(f.GetGini(), 2, f.GetSeconds().GetOf())),
		r.measure("page/strength-answered", "page/strength-answered-means", r.shareText(f.GetAnswered())),
		r.measure("page/strength-days", "page/strength-days-means", middle(f.GetMedianDays(), 1, f.GetAnswered().GetN())),
		r.measure("page/strength-changed", "page/strength-changed-means", r.shareText(f.GetChanged())),
		r.measure("page/strength-implemented", "page/strength-implemented-means", r.shareText(f.GetImplemented())),
		r.measure("page/strength-delay", "page/strength-delay-means", middle(f.GetMedianDelay(), 1, f.GetWithDate())),
	}}

	return []Block{para(plain(r.say("page/strength-intro"))), {Table: t}}
}

func (r report) findings() []Block {
	if len(r.in.Findings) == 0 {
		return []Block{emptyNote(r.say("page/report-no-findings"))}
	}

	blocks := []Block{para(plain(r.say("page/report-findings-what")))}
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
		blocks = append(blocks, section("finding-"+code, plain(r.say("finding/"+code)+" ("+strconv.Itoa(len(lines))+")"), bullets(lines)))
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
		l = append(l, Piece{Text: " – " + r.say("page/report-in-initiative", "initiative", f.Initiative)})
	}

	return l
}

func (r report) decisions() []Block {
	if len(r.in.Decisions) == 0 {
		return []Block{emptyNote(r.say("page/report-no-decisions"))}
	}

	t := &Table{Caption: r.say("page/report-decisions-caption"), Columns: []string{r.say("page/decision"), r.say("page/report-closed"), r.say("page/outcome"), r.say("page/role"), r.say("page/why")}}
	for _, d := range r.in.Decisions {
		id := d.Initiative + ":" + d.Session + ":" + d.Id
		row := []Line{{{Text: r.question(id), Href: r.href(id)}}, plain(r.date(d.ClosedAt)), r.outcomeIn(d)}
		var j *apiv1.Judgement
		for _, x := range d.Roles {
			if x.Who == r.in.Who {
				j = x
			}
		}

		if j == nil {
			row = append(row, plain("–"), plain(r.say("page/report-no-users")))
		} else {
			row = append(row, r.roleName(j.Role), plain(r.say("reason/"+j.Reason)))
		}

		t.Rows = append(t.Rows, row)
	}

	return []Block{{Table: t}}
}

func (r report) method() []Block { return append(r.roleDetails(), r.basis()...) }

// basis says how the figures come about and which part of the record they cover.
func (r report) basis() []Block {
	var lines []Line
	for _, key := range []string{"page/report-method-role", "page/report-method-median", "page/report-method-interval", "page/report-method-limits"} {
		lines = append(lines, plain(r.say(key)))
	}

	in := r.in
	return []Block{bullets(lines), facts(
		fact(r.say("page/report-region"), in.Workspace.GetRegion()), fact(r.say("page/report-period"), r.period()),
		fact(r.say("page/report-only"), r.chosen()), fact(r.say("page/report-whose"), r.view(in.Who)),
		fact(r.say("page/report-as-of"), r.moment(in.AsOf)), fact(r.say("page/report-known-at"), r.moment(in.KnownAt)),
		fact(r.say("page/report-rules"), in.Rules),
	)}
}

package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// This file builds a department's report for a period: its first page (firstpage.go), and the annexes with the lists,
// the cautions, the trend and the method. The views compute the figures; this file only lays them out. The report
// names no member.

// Input is the data for a report. All of it is read from the event log as of the same instant.
type Input struct {
	Workspace *apiv1.WorkspaceView
	// From and To are the first and the last day of the period as yyyy-mm-dd, or "" if that end is open.
	From, To string
	// Query is the report's URL query string with its "?", for use in links.
	Query string
	// Filter selects the decisions to report on. It reuses the request type of the query for role counts. It is nil for
	// all decisions of the period.
	Filter *apiv1.ListRoleLedgerRequest
	// OverallRoles counts how often service users had each role, over everything that the report covers.
	OverallRoles *apiv1.LedgerRow
	// AlternativeRoles counts the roles under the definition of service users that the report does not use. For
	// example, if the report uses the strict definition, this row uses the broad one.
	AlternativeRoles *apiv1.LedgerRow
	// Who says who counts as a service user: "users:strict", or "users:broad" to include families and peer support
	// workers.
	Who string
	// Rules is the version of the rules that computed the roles, such as "roles/1".
	Rules string
	// AsOf is the cut-off time of the report. Decisions that were taken later are not included.
	AsOf *timestamppb.Timestamp
	// KnownAt is the time up to which the event log was read. Corrections that were recorded later are ignored.
	KnownAt *timestamppb.Timestamp
	// Quarters contains the summary of service users' roles for each quarter of the period.
	Quarters []*apiv1.LedgerRow
	// Indicators contains the indicators of service users' influence, such as their voting power and speaking time.
	Indicators *apiv1.GetFiguresResponse
	// Findings lists the problems that the audit rules found in the period's decisions.
	Findings []*apiv1.FindingView
	// WordingErasures is how often an administrator erased texts of the period.
	WordingErasures uint32
	// MainResults contains each department's main result (the median role of service users), with the data behind it and
	// any warnings about it.
	MainResults *apiv1.ListHeadlinesResponse
	// Spread says how many service users had a decisive role. It is nil for a territory, and for members.
	Spread *apiv1.Spread
	// ItemTitles contains the titles of the agenda items that the report's warnings refer to, by full item id.
	ItemTitles map[string]string
	// Decisions lists the decisions of the period, each with the role that service users had in it.
	Decisions []*apiv1.DecisionRoles
	// FullAnnexes lists every decision and finding, instead of the latest ones.
	FullAnnexes bool

	questionsByID map[string]string
}

func departmentReport(loc doc.Locale, input Input) printedReport {
	input.indexQuestions()
	builder := report{loc, input}
	first, points := builder.fittedFirstPage()
	annexes := doc.Block{Fold: &doc.Collapsible{
		Title: builder.Say("page/territory-annexes"), Open: true, Blocks: builder.annexes(),
	}}
	document := builder.document(append(first.blocks(), annexes))
	document.OpeningPoints = points

	exportPath := "/v1/workspaces/" + input.Workspace.GetId() + "/export/"
	docxQuery := input.Query
	if input.FullAnnexes {
		docxQuery = builder.fullQuery()
	}
	document.Actions = doc.Line{
		builder.Link("page/as-docx", "/v1/workspaces/"+input.Workspace.GetId()+"/report.docx"+docxQuery),
		builder.Link("page/report-as-xlsx", exportPath+"tavolo.xlsx"+input.Query),
		builder.Link("page/report-as-zip", exportPath+"tavolo-data.zip"+input.Query),
	}

	return printedReport{Document: document, First: first, Annexes: []doc.Block{annexes}}
}

func (r report) annexes() []doc.Block {
	blocks := []doc.Block{r.Section("decisions", "page/report-decisions", r.decisions()...)}
	if requests := requestsAmong(r.input.Decisions); len(requests) > 0 {
		shownCount, truncationNote := r.limitEntries(len(requests), maxListedDecisions, "requests")
		table := doc.Block{Table: r.requestsTable(requests[len(requests)-shownCount:])}
		blocks = append(blocks, r.Section("requests", "page/first-all-requests", append(truncationNote, table)...))
	}

	var visits []doc.Line
	for _, visit := range r.headline().GetFirstPage().GetVisits() {
		visits = append(visits, doc.Emphasized(r.firstPageWriter().Visit(visit)))
	}
	blocks = append(blocks, r.OptionalList("visits", "page/first-visits", visits)...)

	blocks = append(blocks,
		r.warningsSection(),
		r.pathSection(),
		r.Section("role", "page/first-all-together", r.roleSummary()...),
		r.Section("checks", "page/checks", r.robustnessChecks()),
		r.Section("trend", "page/report-trend", r.trendByQuarter()...),
		r.Section("strength", "page/report-strength", r.influenceIndicators()...),
	)
	if details := r.warningDetails(); len(details) > 0 {
		blocks = append(blocks, r.Section("behind", "page/cautions-behind", details...))
	}

	return append(blocks,
		r.Section("findings", "page/report-findings", append(r.findings(), r.erasuresNote()...)...),
		r.Section("method", "page/report-method", r.methodologyAnnex()...),
	)
}

// report builds the sections of a report from its input, in one language.
type report struct {
	doc.Locale
	input Input
}

// If row is nil, all sizes are 0, and the segments can serve as a legend.
func (r report) roleChartParts(row *apiv1.LedgerRow) (parts []doc.BarSegment) {
	for _, code := range doc.RoleOrder {
		parts = append(parts,
			doc.BarSegment{Name: r.Say("role/" + code), Style: code, Value: int(row.GetDistribution()[code])})
	}
	return parts
}

func (r report) chart(bars ...doc.Bar) doc.Block {
	return doc.Block{Chart: &doc.Chart{Bars: bars, Key: r.roleChartParts(nil)}}
}

func (r report) roleSummary() []doc.Block {
	summary := r.input.OverallRoles
	openingBlock := r.Notice("page/report-too-few")
	if !summary.GetTooFew() {
		sentence := r.Say(medianSentenceKeys[cmp.Or(summary.GetRole(), "other")])
		if warningCount := len(headlinetext.Shown(r.headline().GetCautions())); warningCount > 0 {
			sentence += " " + r.Say("page/cautions-read-with", "n", warningCount)
		}
		openingBlock = doc.Paragraph(doc.Strong(sentence))
	}

	blocks := []doc.Block{r.Note("page/first-all-together-what"), openingBlock}
	if summary.GetIncluded() > 0 {
		countChart := r.chart(doc.NewBar("", r.roleChartParts(summary)...))
		legend := r.roleChartParts(summary)
		for i, part := range legend {
			legend[i].Name = part.Name + ": " + doc.Itoa(part.Value)
		}
		countChart.Chart.Key = legend
		blocks = append(blocks, countChart)
	}

	// If it is unknown who took part in some decisions, show the range in which the median could lie.
	if summary.GetMissing() > 0 && summary.GetLowest() != "" {
		lowest, highest := r.Say("role/"+summary.Lowest), r.Say("role/"+summary.Highest)
		blocks = append(blocks, r.Notice("page/report-missing", "n", summary.Missing, "lowest", lowest, "highest", highest))
	}

	if spread := r.textWriter(nil).DescribeSpread(r.input.Spread); spread != "" {
		blocks = append(blocks, r.Paragraph("page/first-spread", "spread", spread))
	}
	return append(blocks, r.sampleSizeAndTrend()...)
}

func (r report) roleDetails() []doc.Block {
	summary := r.input.OverallRoles
	sampleSizeText := r.Say("page/report-stands-on", "n", summary.GetIncluded())
	if !summary.GetTooFew() {
		sampleSizeText = strings.TrimSpace(r.frequentRolesText(summary) + " " + sampleSizeText)
	}

	blocks := []doc.Block{doc.Paragraph(doc.Plain(sampleSizeText))}
	if summary.GetIncluded() > 0 {
		table := r.Table(
			"page/report-role-caption", "page/role", "page/report-n", "page/report-percent", "page/report-interval",
		)
		hasMissingData := summary.GetMissing() > 0
		if hasMissingData {
			table.Columns = append(table.Columns, r.Say("page/report-possible"))
		}

		for _, entry := range summary.GetShares() {
			row := []doc.Line{
				r.RoleName(entry.Role), doc.Number(entry.GetShare().GetN()), doc.Plain(r.percent(entry.GetShare())),
				doc.Plain(r.interval(entry.GetInterval())),
			}
			if hasMissingData {
				row = append(row, doc.Plain(r.interval(entry.GetPossible())))
			}
			table.Rows = append(table.Rows, row)
		}

		blocks = append(blocks, doc.Block{Table: table}, doc.Facts(
			r.FactLines("page/report-best", r.roleWithDecisionLink(summary.GetBest(), summary.GetBestDecision())),
			r.FactLines("page/report-worst", r.roleWithDecisionLink(summary.GetWorst(), summary.GetWorstDecision())),
		))
	}

	blocks = append(blocks, r.exclusions(summary)...)
	return append(blocks, r.Note("page/report-other-view",
		"view", r.Users(otherUserDefinition(r.input.Who)), "role", r.medianRole(r.input.AlternativeRoles),
		"n", r.input.AlternativeRoles.GetIncluded()))
}

// medianSentenceKeys maps the typical (median) role of service users in decisions to the translation key of the
// report's opening sentence.
var medianSentenceKeys = map[string]string{
	"decisive": "page/report-median-decisive", "consultative": "page/report-median-consultative",
	"none": "page/report-median-none", "other": "page/report-median-other",
}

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

	decisionCount := row.Distribution[row.Frequent[0]] // Frequent lists the most frequent roles, which tie
	return r.Say(key, "roles", strings.Join(roles, ", "), "n", decisionCount, "all", row.Included)
}

func otherUserDefinition(who string) string {
	if who == evidence.Broad {
		return evidence.Strict
	}
	return evidence.Broad
}

func (r report) medianRole(row *apiv1.LedgerRow) string {
	return r.Say("role/" + cmp.Or(row.GetRole(), "other"))
}

// roleWithDecisionLink returns nil if roleCode is empty.
func (r report) roleWithDecisionLink(roleCode, decision string) []doc.Line {
	if roleCode == "" {
		return nil
	}
	_, id, _ := strings.Cut(decision, "/")
	link := doc.Piece{Text: r.question(id), Href: r.decisionAddress(id)}
	return []doc.Line{{{Text: r.Say("role/"+roleCode) + ": "}, link}}
}

func (r report) exclusions(row *apiv1.LedgerRow) []doc.Block {
	var lines []doc.Line
	for _, reason := range slices.Sorted(maps.Keys(row.GetExcluded())) {
		lines = append(lines, doc.Plain(doc.Itoa(row.Excluded[reason])+": "+r.Say("reason/"+reason)))
	}

	if len(lines) == 0 {
		return []doc.Block{r.Note("page/report-nothing-excluded")}
	}

	return []doc.Block{r.Paragraph("page/report-excluded"), doc.Bullets(lines)}
}

func (r report) roleCountTable(captionKey string, columnKeys ...string) *doc.Table {
	for _, code := range doc.RoleOrder {
		columnKeys = append(columnKeys, "role/"+code)
	}
	return r.Table(captionKey, columnKeys...)
}

func (r report) trendByQuarter() []doc.Block {
	if len(r.input.Quarters) == 0 {
		return []doc.Block{r.Empty("page/report-no-decisions")}
	}

	table := r.roleCountTable("page/report-trend-caption", "page/report-quarter", "page/report-n")
	table.Columns = append(table.Columns, r.Say("page/report-median-short"))
	var bars []doc.Bar
	for _, quarter := range r.input.Quarters {
		name := r.quarterName(quarter.Key)
		bars = append(bars, doc.NewBar(name, r.roleChartParts(quarter)...))
		cells := []doc.Line{doc.Plain(name), doc.Number(quarter.Included)}
		for _, code := range doc.RoleOrder {
			cells = append(cells, doc.Number(quarter.Distribution[code]))
		}

		median := r.medianRole(quarter)
		if quarter.TooFew {
			median = "–"
		}

		table.Rows = append(table.Rows, append(cells, doc.Plain(median)))
	}

	return []doc.Block{r.chart(bars...), {Table: table}, r.Note("page/report-trend-what")}
}

func (r report) quarterName(key string) string {
	_, quarter, _ := strings.Cut(key, "/")
	year, number, _ := strings.Cut(quarter, "-Q")
	return r.Say("page/report-quarter-of", "n", number, "year", year)
}

func (r report) findings() []doc.Block {
	if len(r.input.Findings) == 0 {
		return []doc.Block{r.Empty("page/report-no-findings")}
	}

	blocks := []doc.Block{r.Paragraph("page/report-findings-what")}
	var codes []string
	byCode := map[string][]*apiv1.FindingView{}
	for _, finding := range r.input.Findings {
		if byCode[finding.Code] == nil {
			codes = append(codes, finding.Code)
		}
		byCode[finding.Code] = append(byCode[finding.Code], finding)
	}

	for _, code := range codes {
		findings, anchor := byCode[code], "finding-"+code
		shownCount, truncationNote := r.limitEntries(len(findings), maxListedCases, anchor)
		var lines []doc.Line
		for _, finding := range findings[len(findings)-shownCount:] {
			lines = append(lines, r.findingLine(finding))
		}

		title := doc.Plain(r.Say("finding/"+code) + " (" + doc.Itoa(len(findings)) + ")")
		blocks = append(blocks, doc.NewSection(anchor, title, append(truncationNote, doc.Bullets(lines))...))
	}

	return blocks
}

func (r report) findingLine(finding *apiv1.FindingView) doc.Line {
	line := doc.Plain(r.Date(finding.At))
	for _, decision := range finding.Decisions {
		line = line.Add(" – ", doc.Piece{Text: r.question(decision), Href: r.decisionAddress(decision)})
	}

	if len(finding.Decisions) == 0 {
		line = line.Add(" – " + r.Say("page/report-in-initiative", "initiative", r.groupTitle(finding.Initiative)))
	}
	if finding.ScopeBefore != finding.ScopeAfter {
		before, after := cmp.Or(r.Label(finding.ScopeBefore), "–"), cmp.Or(r.Label(finding.ScopeAfter), "–")
		line = line.Add(": " + before + " → " + after)
	}

	return line
}

func (r report) decisions() []doc.Block {
	if len(r.input.Decisions) == 0 {
		return []doc.Block{r.Empty("page/report-no-decisions")}
	}

	decisions := r.input.Decisions
	shownCount, truncationNote := r.limitEntries(len(decisions), maxListedDecisions, "decisions")
	return append(truncationNote, doc.Block{Table: r.decisionsTable(decisions[len(decisions)-shownCount:], true)})
}

func (r report) methodologyAnnex() []doc.Block {
	rows := r.Lines("page/first-method-rows", "page/first-method-confirmed", "page/first-method-unknowable")
	return slices.Concat([]doc.Block{doc.Bullets(rows)}, r.methodologyNotes(), r.roleDetails())
}

func (r report) methodologyNotes() []doc.Block {
	input := r.input
	lines := r.Lines(
		"page/report-method-role", "page/report-method-median", "page/report-method-interval", "page/report-method-limits",
	)
	return []doc.Block{doc.Bullets(lines), doc.Facts(
		r.Fact("page/report-region", input.Workspace.GetRegion()), r.Fact("page/report-period", r.period()),
		r.Fact("page/report-only", r.filterText()), r.Fact("page/report-whose", r.Users(input.Who)),
		r.Fact("page/report-as-of", r.Moment(input.AsOf)), r.Fact("page/report-known-at", r.Moment(input.KnownAt)),
		r.FactLines("page/report-rules", doc.OptionalLine(doc.Line{{Text: input.Rules, Code: true}})),
	)}
}

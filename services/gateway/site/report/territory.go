package report

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/internal/alphabet"
	"tavolo/internal/citation"
	"tavolo/internal/table3text"
	"tavolo/pkg/export"
	"tavolo/pkg/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// This file builds the report of a territory: a region, a macro area or the whole country. territoryfirst.go has its
// first page. Many annexes are shared with the department report.

// TerritoryInput is the data for the report of a region, a macro area or the country. All of it is read as of the same
// instant.
type TerritoryInput struct {
	// Input contains the period, the filter and the figures. For a territory, OverallRoles counts departments instead
	// of decisions.
	Input
	// Place is the territory's id in URLs, such as "region/03", or "macro5/centre" for one of Italy's five macro areas.
	// It is empty for the whole country. Name is the territory's display name.
	Place, Name string
	Departments []*apiv1.WorkspaceView
	// IsOneDepartment is true if the request names a single department.
	IsOneDepartment bool
	// Rows contains one role summary per department.
	Rows []*apiv1.LedgerRow
	// RoleShares says how often service users had each role in decisions, by region, subject area and quarter.
	RoleShares []*apiv1.ShareGroup
	// SurveyComparison compares Tavolo's figures on service users' role with Table 3 of the published national survey.
	SurveyComparison *apiv1.GetTable3Response
	// Counts contains the number of audit findings per department and kind.
	Counts []*apiv1.FindingCount
	// RemoteDepartments lists the included departments that run their own Tavolo server and sent their results to this
	// one.
	RemoteDepartments []*apiv1.ReceivedDepartment
	// OmittedRemoteCount is the number of departments on other Tavolo servers whose results are not included.
	OmittedRemoteCount uint32
}

// territoryReport builds the sections of a territory's report. It reuses the sections of a department's report.
type territoryReport struct {
	report
	input TerritoryInput
}

func newTerritoryReport(loc doc.Locale, input TerritoryInput) territoryReport {
	return territoryReport{report: report{loc, input.Input}, input: input}
}

// Territory builds the report on the role of service users in a region, a macro area or the country.
func Territory(loc doc.Locale, input TerritoryInput) doc.Document {
	builder := newTerritoryReport(loc, input)
	document := TerritoryFirstPage(loc, input)
	document.Add(doc.Block{Fold: &doc.Collapsible{
		Title: builder.Say("page/territory-annexes"), Open: true, Blocks: builder.territoryAnnexes(),
	}})

	query := "?" + strings.TrimPrefix(input.Query, "?")
	document.Actions = doc.Line{
		builder.Link("page/as-docx", "/v1/report.docx"+query),
		{Text: builder.Say("page/report-as-xlsx"), Href: "/v1/export/tavolo.xlsx" + query},
		{Text: builder.Say("page/report-as-zip"), Href: "/v1/export/tavolo-data.zip" + query},
	}
	doc.SetLevels(document.Blocks, 2)

	return document
}

// TerritoryFirstPage returns the report of a territory without its annexes.
func TerritoryFirstPage(loc doc.Locale, input TerritoryInput) doc.Document {
	builder := newTerritoryReport(loc, input)
	document := doc.Document{Kind: builder.subtitle("page/territory-report"), Title: doc.UserText(input.Name)}
	document.Add(builder.dateLines()...)
	document.Add(builder.reportFirstPage()...)
	doc.SetLevels(document.Blocks, 2)
	return document
}

func (r territoryReport) territoryAnnexes() []doc.Block {
	together := slices.Concat(
		[]doc.Block{r.Paragraph("page/first-all-together-what"), r.medianSentence()}, r.sampleSizeAndTrend(),
		r.remoteDepartmentsSection(),
	)
	blocks := []doc.Block{r.Section("role", "page/first-all-together", together...), r.warningsSection()}
	if len(r.input.MainResults.GetHeadlines()) > 0 || !r.lacksCautions() {
		blocks = append(blocks, r.pathSection())
	}

	return append(blocks,
		r.actionsSection(r.input.Counts, r.warningsAddress(), r.findingAddress, r.noFindings()), r.surveySection(),
		r.Section("shares", "page/territory-shares", r.roleSharesTable()...),
		r.Section("departments", "page/territory-departments", r.departmentsTable()...),
		r.Section("all-cautions", "page/cautions-by-department", r.warningsByDepartment()),
		r.Section("strength", "page/report-strength", r.influenceIndicators()...),
		r.Section("findings", "page/report-findings", append(r.findings(), r.erasuresNote()...)...),
		r.Section("method", "page/report-method", r.methodologyAnnex()...),
	)
}

func (r territoryReport) pageAddress(page string, parameters map[string]string) string {
	return r.addressIn(r.input.Place, page, parameters)
}

func (r territoryReport) findingAddress(code string) string {
	return r.pageAddress("findings", nil) + "#finding-" + code
}

func (r territoryReport) addressIn(territoryID, page string, parameters map[string]string) string {
	query, _ := url.ParseQuery(strings.TrimPrefix(r.input.Query, "?"))
	for _, droppedName := range []string{"place", "departments", "lang"} {
		query.Del(droppedName)
	}

	for name, value := range parameters {
		query.Set(name, value)
	}

	address := strings.TrimSuffix("/territory/"+territoryID, "/") + "/" + page
	if len(query) > 0 {
		address += "?" + query.Encode()
	}

	return address
}

// territoryMedianKeys maps the median role across departments to the translation key of the sentence that explains it.
var territoryMedianKeys = map[string]string{
	"decisive": "page/territory-median-decisive", "consultative": "page/territory-median-consultative",
	"none": "page/territory-median-none", "other": "page/territory-median-other",
}

func (r territoryReport) medianSentence() doc.Block {
	total := r.input.OverallRoles
	if total.GetIncluded() == 0 {
		return r.Notice("page/territory-too-few")
	}
	sentenceKey := territoryMedianKeys[cmp.Or(total.Role, "other")]
	boldSentence := doc.Strong(r.Say(sentenceKey, "n", total.Included))
	return doc.Paragraph(boldSentence.Add(" " + r.Say("page/territory-all-decisions")))
}

func (r territoryReport) surveySection() doc.Block {
	return r.Section("survey", "page/territory-survey", r.compareWithSurvey()...)
}

func (r territoryReport) compareWithSurvey() []doc.Block {
	tavoloLabel, surveyLabel := r.Say("page/territory-record"), r.Say("page/territory-published")
	table := r.Table("page/territory-survey-caption",
		"page/role", "page/territory-record", "page/territory-published", "page/territory-chance")

	var tavoloSegments, surveySegments []doc.BarSegment
	hasTavoloData, isCompared := false, false
	for _, code := range doc.RoleOrder {
		for _, row := range r.input.SurveyComparison.GetRows() {
			if row.Item != "role" || row.Option != code {
				continue
			}
			tavoloShare, surveyShare := row.Evidenced, row.Published
			hasTavoloData = hasTavoloData || tavoloShare.GetOf() > 0
			isCompared = isCompared || row.Difference != nil
			recorded := doc.Plain(r.shareText(tavoloShare))
			if apart := table3text.Apart(string(r.Locale), row); apart != "" {
				recorded = recorded.Add(". ", doc.Strong(apart)...)
			}
			table.AddRow(r.RoleName(code), recorded, doc.Plain(r.shareText(surveyShare)),
				doc.Plain(r.chanceText(row.Difference)))

			name := r.Say("role/" + code)
			tavoloSegments = append(tavoloSegments,
				doc.BarSegment{Name: name, Style: code, Value: int(tavoloShare.GetN())})
			surveySegments = append(surveySegments,
				doc.BarSegment{Name: name, Style: code, Value: int(surveyShare.GetN())})
		}
	}

	if !hasTavoloData && r.input.OmittedRemoteCount > 0 {
		return []doc.Block{r.Empty("page/territory-not-all-known")}
	}
	if !hasTavoloData { // like the survey, the comparison counts only decisions on service planning
		return []doc.Block{r.Empty("page/territory-no-planning")}
	}

	bars := r.chart(doc.NewBar(tavoloLabel, tavoloSegments...), doc.NewBar(surveyLabel, surveySegments...))
	introduction := r.Say("page/territory-planning-only")
	if citation.BeforeMatters(r.input.Filter.GetPeriod()) {
		introduction = r.Say("page/table3-before-matters")
	}
	if r.input.Workspace == nil {
		introduction += " " + r.Say("page/territory-both-roles")
	}

	method := r.Note("page/territory-chance-how")
	if !isCompared {
		method = r.Note("page/territory-no-sample")
	}
	return []doc.Block{doc.Paragraph(doc.Plain(introduction)), bars, {Table: table}, method}
}

func (r territoryReport) chanceText(difference *apiv1.ShareDifference) string {
	if difference == nil {
		return "–"
	}

	significanceKey := "page/territory-no-chance"
	if difference.CanBeChance {
		significanceKey = "page/territory-can-be-chance"
	}

	formatPercentPoints := r.textWriter(nil).FormatPoints
	return r.Say(significanceKey, "points", formatPercentPoints(difference.Points),
		"low", formatPercentPoints(difference.Interval.GetLow()), "high", formatPercentPoints(difference.Interval.GetHigh()))
}

func (r territoryReport) roleSharesTable() []doc.Block {
	table := r.roleCountTable("page/territory-shares-caption", "page/territory-group", "page/report-n")
	for _, tableRow := range r.input.RoleShares {
		if tableRow.By == "region" && strings.HasPrefix(r.input.Place, "region/") {
			continue // in a report on one region, this row would repeat the total
		}
		totalLink := r.countLink(tableRow.Included, r.decisionsAddress(tableRow, "counted"), "")
		row := []doc.Line{doc.Plain(r.groupName(tableRow)), totalLink}
		for _, share := range tableRow.Shares {
			percent := " (" + r.percent(share.Share) + ")"
			countCell := r.countLink(share.GetShare().GetN(), r.decisionsAddress(tableRow, share.Role), percent)
			row = append(row, countCell.Add(", "+r.interval(share.Interval)))
		}
		table.Rows = append(table.Rows, row)
	}

	return []doc.Block{{Table: table}, r.Note("page/territory-shares-how")}
}

func (r territoryReport) countLink(count uint32, href, suffix string) doc.Line {
	if count == 0 {
		href = ""
	}
	return doc.Line{{Text: doc.Itoa(count) + suffix, Href: href}}
}

func (r territoryReport) groupName(group *apiv1.ShareGroup) string {
	switch group.By {
	case "region":
		return r.regionName(group.Key)
	case "area":
		// The key is the name of either an Area or a Scope enum value.
		if name := r.Label(eventv1.Area(eventv1.Area_value[group.Key])); name != "" {
			return name
		}
		return cmp.Or(r.Label(eventv1.Scope(eventv1.Scope_value[group.Key])), r.Say("page/territory-no-area"))
	case "quarter":
		return r.quarterName("/" + group.Key) // quarterName expects "department/quarter"
	}

	return r.Say("page/territory-all")
}

func (r territoryReport) decisionsAddress(tableRow *apiv1.ShareGroup, role string) string {
	parameters := map[string]string{"role": role}
	switch {
	case tableRow.By == "region":
		return r.addressIn("region/"+tableRow.Key, "ledger", parameters)
	case tableRow.By == "area" && strings.HasPrefix(tableRow.Key, "SCOPE_"): // rows by area can also stand for a scope
		parameters["scope"] = tableRow.Key
	case tableRow.By == "area" && tableRow.Key != "unknown":
		parameters["area"] = tableRow.Key
	case tableRow.By == "quarter":
		parameters["from"], parameters["to"] = quarterDays(tableRow.Key)
		// Clip the quarter to the report's period. Dates in the form yyyy-mm-dd compare as strings.
		parameters["from"] = max(parameters["from"], r.input.From)
		if r.input.To != "" {
			parameters["to"] = min(parameters["to"], r.input.To)
		}
	}

	return r.pageAddress("ledger", parameters)
}

func quarterDays(key string) (from, to string) {
	yearText, quarterText, _ := strings.Cut(key, "-Q")
	year, _ := strconv.Atoi(yearText)
	quarter, _ := strconv.Atoi(quarterText)
	firstMonth := time.Month(3*quarter - 2) // January, April, July or October
	firstDay := time.Date(year, firstMonth, 1, 0, 0, 0, 0, time.UTC)
	return firstDay.Format(time.DateOnly), firstDay.AddDate(0, 3, -1).Format(time.DateOnly)
}

func (r territoryReport) departmentsByName() []*apiv1.WorkspaceView {
	return slices.SortedFunc(slices.Values(r.input.Departments), func(a, b *apiv1.WorkspaceView) int {
		return alphabet.Compare(export.DepartmentName(a), export.DepartmentName(b))
	})
}

func (r territoryReport) departmentAddress(id string) string {
	parameters, _ := url.ParseQuery(strings.TrimPrefix(r.input.Query, "?"))
	parameters.Del("place")
	parameters.Del("departments")
	if r.isRemote(id) || r.view(id).GetSignedAt() != nil {
		parameters.Set("departments", id)
		return "/report?" + parameters.Encode()
	}
	return strings.TrimSuffix("/w/"+url.PathEscape(id)+"/report?"+parameters.Encode(), "?")
}

func (r territoryReport) planningRole(departmentID string) doc.Line {
	for _, row := range r.input.SurveyComparison.GetRows() {
		if row.Item == "role" && slices.Contains(row.Departments, departmentID) {
			return r.RoleName(row.Option)
		}
	}
	return r.Plain("page/strength-nothing")
}

func (r territoryReport) departmentsTable() []doc.Block {
	table := r.roleCountTable("page/territory-departments-caption",
		"page/territory-department", "page/territory-role-planning", "page/territory-role-all", "page/report-n")

	for _, department := range r.departmentsByName() {
		i := slices.IndexFunc(r.input.Rows, func(row *apiv1.LedgerRow) bool { return row.Key == department.Id })
		if i < 0 {
			continue
		}

		roleSummary := r.input.Rows[i]
		overallRole := r.RoleName(cmp.Or(roleSummary.Role, "other"))
		if roleSummary.TooFew {
			overallRole = r.Plain("page/territory-few")
		}

		name := doc.Line{{Text: export.DepartmentName(department), Verbatim: true, Href: r.departmentAddress(department.Id)}}
		if department.Region != "" {
			name = name.Add(", " + department.Region)
		}
		cells := []doc.Line{name, r.planningRole(department.Id), overallRole, doc.Number(roleSummary.Included)}

		for _, code := range doc.RoleOrder {
			cells = append(cells, doc.Number(roleSummary.Distribution[code]))
		}

		table.Rows = append(table.Rows, cells)
	}

	return []doc.Block{{Table: table}}
}

func (r territoryReport) noFindings() doc.Block {
	if r.lacksCautions() {
		return r.Empty("page/territory-not-all-known")
	}
	return r.Empty("page/report-no-findings")
}

func (r territoryReport) findings() []doc.Block {
	if len(r.input.Counts) == 0 {
		return []doc.Block{r.noFindings()}
	}

	table := r.Table(
		"page/territory-findings-caption", "page/territory-finding", "page/territory-times", "page/territory-departments",
	)

	for _, kind := range findingKinds(r.input.Counts) {
		name := doc.Line{{Text: r.Say("finding/" + kind.code), Href: r.findingAddress(kind.code)}}
		table.AddRow(name, doc.Number(kind.count), doc.Number(kind.departments))
	}

	return []doc.Block{r.Paragraph("page/report-findings-what"), {Table: table}}
}

func (r territoryReport) methodologyAnnex() []doc.Block {
	excludedByReason := map[string]uint32{}
	for _, department := range r.input.Rows {
		for reason, count := range department.Excluded {
			excludedByReason[reason] += count
		}
	}

	total := r.input.OverallRoles
	var blocks []doc.Block
	if tooFewCount := total.GetExcluded()["too_few"]; tooFewCount > 0 {
		blocks = append(blocks, r.Paragraph("page/territory-left-out", "n", tooFewCount))
	}

	blocks = append(blocks, r.Paragraph("page/region-method"), r.Paragraph("page/first-method-confirmed"),
		r.Paragraph("page/first-method-unknowable"), r.Paragraph("page/territory-method"),
		r.Paragraph("page/territory-act-how"))
	blocks = append(blocks, r.exclusions(&apiv1.LedgerRow{Excluded: excludedByReason})...)
	return append(blocks, r.methodologyNotes()...)
}

// maxCautionKinds is the number of the most common kinds of cautions that a territory's report names.
const maxCautionKinds = 5

func (r territoryReport) warningsSection() doc.Block {
	var blocks []doc.Block
	if !r.lacksCautions() || len(r.warningTallies()) > 0 {
		blocks = r.commonWarnings()
	}
	if r.lacksCautions() {
		blocks = append(blocks, r.Notice("page/cautions-elsewhere"))
	}

	return r.Section("cautions", "page/cautions", blocks...)
}

func (r territoryReport) commonWarnings() []doc.Block {
	mainResults, warnedCount := r.input.MainResults.GetHeadlines(), 0
	for _, mainResult := range mainResults {
		if len(headlinetext.Shown(mainResult.Cautions)) > 0 {
			warnedCount++
		}
	}
	if warnedCount == 0 {
		return []doc.Block{doc.Paragraph(doc.Plain(r.textWriter(nil).NoCautions(mainResults...)))}
	}

	var lines []doc.Line
	tallies := r.warningTallies()
	for _, tally := range tallies[:min(len(tallies), maxCautionKinds)] {
		lines = append(lines, doc.Plain(tally.name+": "+doc.Itoa(tally.departmentCount)))
	}

	summary := r.Plain("page/cautions-departments", "n", warnedCount, "all", len(mainResults)).
		Add(" ", r.Link("page/cautions-all", r.warningsAddress()))
	return []doc.Block{doc.Paragraph(summary), doc.Bullets(lines)}
}

func (r territoryReport) warningsAddress() string { return "/report" + r.input.Query + "#all-cautions" }

func (r territoryReport) warningsByDepartment() doc.Block {
	var lines []doc.Line
	for _, department := range r.departmentsByName() {
		for _, mainResult := range r.input.MainResults.GetHeadlines() {
			if mainResult.Workspace != department.Id || len(mainResult.Cautions)+len(mainResult.BlindSpots) == 0 {
				continue
			}

			address := r.departmentAddress(department.Id) + "#cautions"
			line := doc.Line{{Text: export.DepartmentName(department), Verbatim: true, Href: address}, {Text: ":"}}
			writer := r.textWriter(department)
			for _, entry := range headlinetext.Shown(mainResult.Cautions) {
				line = line.Add(" " + writer.DescribeEntry(entry))
			}
			if unknown := writer.DescribeBlindSpots(mainResult); len(unknown) > 0 {
				line = line.Add(" ", doc.Piece{Text: r.Say("page/blind-spots") + ": " + strings.Join(unknown, " "), Quiet: true})
			}
			lines = append(lines, line)
		}
	}

	if r.lacksCautions() {
		lines = append(lines, r.Plain("page/cautions-elsewhere"))
	}

	if len(lines) == 0 {
		return doc.Paragraph(doc.Plain(r.textWriter(nil).NoCautions(r.input.MainResults.GetHeadlines()...)))
	}
	return doc.Bullets(lines)
}

package report

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// This file builds the report of a territory: a region, a macro area or the whole country. The first page has the main
// result, a comparison with a published national survey, and recommended actions. Lists and methods follow as annexes.
// Many sections are shared with the department report.

// TerritoryInput is the data for the report of a region, a macro area or the country. All of it is read as of the same
// instant.
type TerritoryInput struct {
	// Input contains the period, the filter and the figures. Here its field Department summarizes the whole territory,
	// and counts departments instead of decisions.
	Input
	// Place identifies the territory in URLs, for example "region/03" or "macro5/centre". It is empty for the whole
	// country. Name is the territory's display name.
	Place, Name string
	Departments []*apiv1.WorkspaceView
	// Rows contains one role summary per department.
	Rows []*apiv1.LedgerRow
	// Shares contains each role's share of decisions, by region, subject area and quarter.
	Shares []*apiv1.ShareGroup
	// Table3 compares the roles in Tavolo's data with the results of the published national survey (its Table 3).
	Table3 *apiv1.GetTable3Response
	// Counts contains the number of audit findings per department and kind.
	Counts []*apiv1.FindingCount
	// Received lists the included departments that run their own Tavolo server and sent their results to this one.
	Received []*apiv1.ReceivedDepartment
	// ReceivedLeftOut is the number of departments on other Tavolo servers whose results are not included.
	ReceivedLeftOut uint32
}

// territoryReport builds the sections of a territory's report. It reuses the sections of a department's report.
type territoryReport struct {
	report
	input TerritoryInput
}

// buildTerritoryReport builds the report on the role of service users in a region, a macro area or the country.
func buildTerritoryReport(loc doc.Locale, input TerritoryInput) doc.Document {
	builder := territoryReport{report: report{loc, input.Input}, input: input}
	document := doc.Document{Kind: builder.subtitle("page/territory-report"), Title: doc.Plain(input.Name)}
	document.Add(builder.dateLines()...)
	document.Add(builder.medianSentence())
	document.Add(builder.dataBasis()...)
	document.Add(builder.remoteDepartmentsSection()...)
	document.Add(
		builder.cautionsSection(),
		builder.surveySection(),
		builder.actionsSection(input.Counts, builder.cautionsAddress(), builder.findingAddress),
		doc.Block{Fold: &doc.Fold{Title: builder.Say("page/territory-annexes"), Open: true, Blocks: []doc.Block{
			builder.Section("shares", "page/territory-shares", builder.shares()...),
			builder.Section("departments", "page/territory-departments", builder.departments()...),
			builder.Section("all-cautions", "page/cautions-by-department", builder.cautionsByDepartment()),
			builder.Section("strength", "page/report-strength", builder.influenceIndicators()...),
			builder.Section("findings", "page/report-findings", builder.findings()...),
			builder.Section("method", "page/report-method", builder.method()...),
		}}},
	)

	query := "?" + strings.TrimPrefix(input.Query, "?")
	document.Actions = doc.Line{
		builder.Link("page/as-docx", "/v1/report.docx"+query),
		{Text: builder.Say("page/report-as-xlsx"), Href: "/v1/export/tavolo.xlsx" + query},
		{Text: builder.Say("page/report-as-zip"), Href: "/v1/export/tavolo-data.zip" + query},
	}
	doc.SetLevels(document.Blocks, 2)

	return document
}

// pageAddress returns the URL of one of this territory's pages. The URL keeps the report's filter, with the given
// parameters added or replaced.
func (r territoryReport) pageAddress(page string, parameters map[string]string) string {
	return r.addressIn(r.input.Place, page, parameters)
}

// findingAddress returns the URL of the territory's audit findings of one kind.
func (r territoryReport) findingAddress(code string) string {
	return r.pageAddress("findings", nil) + "#finding-" + code
}

// addressIn returns the URL of a page about the territory place, such as "region/03" or "" for the whole country. The
// URL keeps the report's filter, with the given parameters added or replaced.
func (r territoryReport) addressIn(place, page string, parameters map[string]string) string {
	query, _ := url.ParseQuery(strings.TrimPrefix(r.input.Query, "?"))
	for _, droppedName := range []string{"place", "departments", "lang"} {
		query.Del(droppedName)
	}

	for name, value := range parameters {
		query.Set(name, value)
	}

	address := strings.TrimSuffix("/territory/"+place, "/") + "/" + page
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

// medianSentence returns the first sentence of the report, which states the median role of service users across the
// departments.
func (r territoryReport) medianSentence() doc.Block {
	total := r.input.Department // in a territory's report, this row covers all departments
	if total.GetIncluded() == 0 {
		return r.Notice("page/territory-too-few")
	}
	sentenceKey := territoryMedianKeys[cmp.Or(total.Role, "other")]
	median := doc.Strong(r.Say(sentenceKey, "n", total.Included))
	return doc.Paragraph(median.Add(" " + r.Say("page/territory-all-decisions")))
}

func (r territoryReport) surveySection() doc.Block {
	return r.Section("survey", "page/territory-survey", r.survey()...)
}

// survey compares two sources on how many departments give service users each role: Tavolo's data and a published
// national survey. For each role it says whether the difference could be due to chance.
func (r territoryReport) survey() []doc.Block {
	tavoloLabel, surveyLabel := r.Say("page/territory-record"), r.Say("page/territory-published")
	table := r.Table("page/territory-survey-caption",
		"page/role", "page/territory-record", "page/territory-published", "page/territory-chance")

	var tavoloSegments, surveySegments []doc.Part
	hasTavoloData := false
	for _, code := range doc.RoleOrder {
		for _, row := range r.input.Table3.GetRows() { // one row per survey question (Item) and answer (Option)
			if row.Item != "role" || row.Option != code {
				continue
			}
			tavoloShare, surveyShare := row.Evidenced, row.Published
			hasTavoloData = hasTavoloData || tavoloShare.GetOf() > 0
			table.AddRow(r.RoleName(code), doc.Plain(r.shareText(tavoloShare)), doc.Plain(r.shareText(surveyShare)),
				doc.Plain(r.chanceText(row.Difference)))

			name := r.Say("role/" + code)
			tavoloSegments = append(tavoloSegments, doc.Part{Name: name, Style: code, Value: int(tavoloShare.GetN())})
			surveySegments = append(surveySegments, doc.Part{Name: name, Style: code, Value: int(surveyShare.GetN())})
		}
	}

	if !hasTavoloData {
		return []doc.Block{r.Empty("page/territory-no-planning")}
	}

	bars := r.chart(doc.NewBar(tavoloLabel, tavoloSegments...), doc.NewBar(surveyLabel, surveySegments...))
	introduction := r.Say("page/territory-planning-only")
	if r.input.Workspace == nil { // a territory's report: refer the reader to its table of departments
		introduction += " " + r.Say("page/territory-both-roles")
	}

	return []doc.Block{doc.Paragraph(doc.Plain(introduction)), bars, {Table: table}, r.Note("page/territory-chance-how")}
}

// remoteDepartmentsSection lists the included departments whose results came from other Tavolo servers, and says how
// many such departments were left out.
func (r territoryReport) remoteDepartmentsSection() (blocks []doc.Block) {
	if departments := r.input.Received; len(departments) > 0 {
		var lines []doc.Line
		for _, department := range departments {
			name := department.Name
			if department.Region != "" {
				name += " (" + department.Region + ")"
			}

			role := r.Say("page/territory-few") // too few decisions for a result
			if department.Role != "" {
				role = r.Say("role/" + department.Role)
			}

			line := r.Say("page/territory-received-one", "name", name, "role", role, "day", r.Date(department.AsOf))
			if department.Rules != r.input.Rules { // that server used another version of the rules
				line += " (" + department.Rules + ")"
			}

			lines = append(lines, doc.Plain(line))
		}

		title := r.Say("page/territory-received", "n", len(departments))
		blocks = append(blocks, doc.Block{Fold: &doc.Fold{
			Title: title, Unprinted: title, // while the section is collapsed, a printout shows only its title
			Blocks: []doc.Block{r.Paragraph("page/territory-received-what"), doc.Bullets(lines)},
		}})
	}

	if omittedCount := r.input.ReceivedLeftOut; omittedCount > 0 {
		blocks = append(blocks, r.Note("page/territory-received-left-out", "n", omittedCount))
	}

	return blocks
}

// chanceText formats a difference between two shares in percentage points, with its confidence interval and whether it
// could be due to chance.
func (r territoryReport) chanceText(difference *apiv1.ShareDifference) string {
	if difference == nil {
		return "–"
	}

	verdictKey := "page/territory-no-chance"
	if difference.CanBeChance {
		verdictKey = "page/territory-can-be-chance"
	}

	formatPoints := r.textWriter(nil).Points
	return r.Say(verdictKey, "points", formatPoints(difference.Points),
		"low", formatPoints(difference.Interval.GetLow()), "high", formatPoints(difference.Interval.GetHigh()))
}

// shares returns a table of how often service users had each role, by region, subject area and quarter. Each count
// links to the decisions behind it.
func (r territoryReport) shares() []doc.Block {
	table := r.roleCountTable("page/territory-shares-caption", "page/territory-group", "page/report-n")
	for _, group := range r.input.Shares {
		if group.By == "region" && strings.HasPrefix(r.input.Place, "region/") {
			continue // in a report on one region, this row would repeat the total
		}
		totalLink := r.countLink(group.Included, r.decisionsAddress(group, "counted"), "")
		row := []doc.Line{doc.Plain(r.groupName(group)), totalLink}
		for _, share := range group.Shares {
			percent := " (" + r.percent(share.Share) + ")"
			count := r.countLink(share.GetShare().GetN(), r.decisionsAddress(group, share.Role), percent)
			row = append(row, count.Add(", "+r.interval(share.Interval)))
		}
		table.Rows = append(table.Rows, row)
	}

	return []doc.Block{{Table: table}, r.Note("page/territory-shares-how")}
}

// countLink returns count and suffix as a link to the counted decisions, or as plain text if count is 0.
func (r territoryReport) countLink(count uint32, href, suffix string) doc.Line {
	if count == 0 {
		href = ""
	}
	return doc.Line{{Text: doc.Itoa(count) + suffix, Href: href}}
}

// groupName returns the label of a row in the table of shares: a region, a subject area, a quarter or the total.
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

func (r report) regionName(code string) string {
	region, ok := territory.Find(code)
	if !ok {
		return r.Say("page/territory-region-unknown")
	}
	return r.InLanguage(region.It, region.En)
}

// decisionsAddress returns the URL of the list of decisions in which service users had the given role. group is a row
// of the report's table, and restricts the list to a region, a subject area or a quarter.
func (r territoryReport) decisionsAddress(group *apiv1.ShareGroup, role string) string {
	parameters := map[string]string{"role": role}
	switch {
	case group.By == "region":
		return r.addressIn("region/"+group.Key, "ledger", parameters)
	case group.By == "area" && strings.HasPrefix(group.Key, "SCOPE_"): // the key is either a Scope or an Area enum name
		parameters["scope"] = group.Key
	case group.By == "area" && group.Key != "unknown":
		parameters["area"] = group.Key
	case group.By == "quarter":
		parameters["from"], parameters["to"] = quarterDays(group.Key)
		// Clip the quarter to the report's period. Dates in the form yyyy-mm-dd compare as strings.
		parameters["from"] = max(parameters["from"], r.input.From)
		if r.input.To != "" {
			parameters["to"] = min(parameters["to"], r.input.To)
		}
	}

	return r.pageAddress("ledger", parameters)
}

// quarterDays returns the first and the last day of a quarter such as 2026-Q1.
func quarterDays(key string) (from, to string) {
	yearText, quarterText, _ := strings.Cut(key, "-Q")
	year, _ := strconv.Atoi(yearText)
	quarter, _ := strconv.Atoi(quarterText)
	firstMonth := time.Month(3*quarter - 2) // January, April, July or October
	firstDay := time.Date(year, firstMonth, 1, 0, 0, 0, 0, time.UTC)
	lastDay := firstDay.AddDate(0, 3, -1)
	return firstDay.Format(time.DateOnly), lastDay.Format(time.DateOnly)
}

func (r territoryReport) departmentsByName() []*apiv1.WorkspaceView {
	return slices.SortedFunc(slices.Values(r.input.Departments), func(a, b *apiv1.WorkspaceView) int {
		return cmp.Compare(export.DepartmentName(a), export.DepartmentName(b))
	})
}

// departmentAddress returns the address of a department's own report, with the same filter.
func (r territoryReport) departmentAddress(id string) string {
	parameters, _ := url.ParseQuery(strings.TrimPrefix(r.input.Query, "?"))
	parameters.Del("place")
	parameters.Del("departments")
	return strings.TrimSuffix("/w/"+url.PathEscape(id)+"/report?"+parameters.Encode(), "?")
}

// planningRole returns the role of service users in a department's planning decisions. It reads the role from the
// comparison with the national survey (Table3), which has one row per survey question (Item) and answer (Option).
func (r territoryReport) planningRole(departmentID string) doc.Line {
	for _, row := range r.input.Table3.GetRows() {
		if row.Item == "role" && slices.Contains(row.Departments, departmentID) {
			return r.RoleName(row.Option)
		}
	}
	return r.Plain("page/strength-nothing")
}

// departments returns the table of the territory's departments, sorted by name. Each row links to the department's
// report. It shows the role of service users in planning decisions, their role in all decisions, and the number of
// decisions per role.
func (r territoryReport) departments() []doc.Block {
	table := r.roleCountTable("page/territory-departments-caption",
		"page/territory-department", "page/territory-role-planning", "page/territory-role-all", "page/report-n")

	for _, department := range r.departmentsByName() {
		i := slices.IndexFunc(r.input.Rows, func(cells *apiv1.LedgerRow) bool { return cells.Key == department.Id })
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

// findings returns a table with the count of each kind of audit finding, and the number of departments in which it
// occurred.
func (r territoryReport) findings() []doc.Block {
	if len(r.input.Counts) == 0 {
		return []doc.Block{r.Empty("page/report-no-findings")}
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

// method explains how the figures are computed, and which decisions and departments they exclude.
func (r territoryReport) method() []doc.Block {
	excludedByReason := map[string]uint32{}
	for _, department := range r.input.Rows {
		for reason, count := range department.Excluded {
			excludedByReason[reason] += count
		}
	}

	total := r.input.Department // in a territory's report, this row covers all departments
	var blocks []doc.Block
	if tooFewCount := total.GetExcluded()["too_few"]; tooFewCount > 0 { // departments with too few decisions
		blocks = append(blocks, r.Paragraph("page/territory-left-out", "n", tooFewCount))
	}

	blocks = append(blocks, doc.Paragraph(doc.Plain(r.Say("page/territory-method")+" "+r.Say("page/territory-act-how"))))
	blocks = append(blocks, r.exclusions(&apiv1.LedgerRow{Excluded: excludedByReason})...)
	return append(blocks, r.methodNotes()...)
}

// FirstPage returns a department's report without its annexes. It adds a section that compares the department with the
// published national survey, using table3.
func FirstPage(loc doc.Locale, input Input, table3 *apiv1.GetTable3Response) doc.Document {
	document := departmentReport(loc, input)
	isActions := func(b doc.Block) bool { return b.Section != nil && b.Section.ID == "act" } // recommended actions
	actionsIndex := slices.IndexFunc(document.Blocks, isActions)
	builder := territoryReport{report: report{loc, input}, input: TerritoryInput{Input: input, Table3: table3}}
	withoutAnnexes := document.Blocks[:actionsIndex+1]
	document.Blocks = slices.Insert(withoutAnnexes, actionsIndex, builder.surveySection())
	return document
}

// TerritoryFirstPage returns the report of a territory without its annexes.
func TerritoryFirstPage(loc doc.Locale, input TerritoryInput) doc.Document {
	document := buildTerritoryReport(loc, input)
	document.Blocks = document.Blocks[:len(document.Blocks)-1] // the last block contains all annexes
	return document
}

// maxKindsOnFirstPage is the maximum number of kinds of cautions (warnings) on the first page of a territory's report.
const maxKindsOnFirstPage = 5

// cautionsSection summarizes the warnings (cautions) about the main results of the territory's departments.
func (r territoryReport) cautionsSection() doc.Block {
	var blocks []doc.Block
	// Other Tavolo servers do not send their warnings, so the summary covers only local departments.
	hasRemote := len(r.input.Received) > 0
	isOnlyRemote := hasRemote && len(r.input.Headlines.GetHeadlines()) == 0
	if !isOnlyRemote {
		blocks = r.commonCautions()
	}
	if hasRemote {
		blocks = append(blocks, r.Notice("page/cautions-elsewhere"))
	}

	return r.Section("cautions", "page/cautions", blocks...)
}

// commonCautions renders how many of this server's departments have warnings (cautions) about their main result, and
// which kinds of warning are the most common.
func (r territoryReport) commonCautions() []doc.Block {
	headlines, departmentsWithCautions := r.input.Headlines.GetHeadlines(), 0
	for _, headline := range headlines {
		if len(headline.Cautions) > 0 {
			departmentsWithCautions++
		}
	}
	if departmentsWithCautions == 0 {
		return []doc.Block{r.Empty("page/cautions-none")}
	}

	var lines []doc.Line
	kinds := r.cautionKinds()
	for _, kind := range kinds[:min(len(kinds), maxKindsOnFirstPage)] {
		lines = append(lines, doc.Plain(r.textWriter(nil).CautionName(kind.code)+": "+doc.Itoa(kind.departmentCount)))
	}

	summary := r.Plain("page/cautions-departments", "n", departmentsWithCautions, "all", len(headlines)).
		Add(" ", r.Link("page/cautions-all", r.cautionsAddress()))
	return []doc.Block{doc.Paragraph(summary), doc.Bullets(lines)}
}

// cautionsAddress returns the URL of the report's section that lists the warnings (cautions) of all departments.
func (r territoryReport) cautionsAddress() string { return "/report" + r.input.Query + "#all-cautions" }

// cautionsByDepartment lists the warnings (cautions) about each department's main result (headline), with a link to
// that department's report.
func (r territoryReport) cautionsByDepartment() doc.Block {
	var lines []doc.Line
	for _, department := range r.departmentsByName() {
		for _, headline := range r.input.Headlines.GetHeadlines() {
			if headline.Workspace != department.Id || len(headline.Cautions) == 0 {
				continue
			}

			address := r.departmentAddress(department.Id) + "#cautions"
			line := doc.Line{{Text: export.DepartmentName(department), Verbatim: true, Href: address}, {Text: ":"}}
			for _, caution := range headline.Cautions {
				line = line.Add(" " + r.textWriter(department).Caution(caution))
			}
			lines = append(lines, line)
		}
	}

	if len(r.input.Received) > 0 { // departments on other Tavolo servers do not send their warnings
		lines = append(lines, r.Plain("page/cautions-elsewhere"))
	}

	return r.BulletsOr(lines, "page/cautions-none")
}

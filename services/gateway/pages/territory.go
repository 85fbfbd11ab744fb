package pages

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/territory"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The report of a region, a macro area or the country. Its first page has one sentence, the departments beside those of
// the survey, and what to act on. Lists and methods are annexes. It shares its parts with the report of a department.

// TerritoryInput is the data for the report of a territory. All of it is read at the same instant.
type TerritoryInput struct {
	// ReportInput has the period, the filter and the figures. Department and Other are the rows of the territory, which
	// count departments.
	ReportInput
	// Place is the territory as in addresses: "" for the country, region/03 or macro5/centre. Name is its name.
	Place, Name string
	Departments []*apiv1.WorkspaceView
	// Rows are those of the departments.
	Rows   []*apiv1.LedgerRow
	Shares []*apiv1.ShareGroup
	Table3 *apiv1.GetTable3Response
	Counts []*apiv1.FindingCount
	// Received are the departments of other machines that count. ReceivedLeftOut is the number of those that do not.
	Received        []*apiv1.ReceivedDepartment
	ReceivedLeftOut uint32
}

// territoryReport is the report of a territory in a language.
type territoryReport struct {
	report
	in TerritoryInput
}

// TerritoryReport builds the report of a territory.
func TerritoryReport(lang string, in TerritoryInput) Doc {
	r := territoryReport{report{locale(lang), in.ReportInput}, in}
	doc := Doc{Kind: r.kind("page/territory-report"), Title: plain(in.Name)}
	doc.Blocks = append([]Block{r.headline()}, r.receivedDepartments()...)
	doc.Blocks = append(doc.Blocks,
		r.surveySection(),
		r.actionsSection(in.Counts, func(code string) string { return r.pageAddress("findings", nil) + "#finding-" + code }),
		Block{Fold: &Fold{Title: r.say("page/territory-annexes"), Open: true, Blocks: []Block{
			r.Section("shares", "page/territory-shares", r.shares()...),
			r.Section("departments", "page/territory-departments", r.departments()...),
			r.Section("strength", "page/report-strength", r.strength()...),
			r.Section("findings", "page/report-findings", r.findings()...),
			r.Section("method", "page/report-method", r.method()...),
		}}},
	)

	query := "?" + strings.TrimPrefix(in.Query, "?")
	doc.Actions = Line{r.Link("page/as-docx", "/v1/report.docx"+query),
		{Text: r.say("page/report-as-xlsx"), Href: "/v1/export/tavolo.xlsx" + query},
		{Text: r.say("page/report-as-zip"), Href: "/v1/export/tavolo-data.zip" + query}}
	setLevels(doc.Blocks, 2)

	return doc
}

// pageAddress returns the address of a page of the territory with the same filter, changed by parameters.
func (r territoryReport) pageAddress(page string, more map[string]string) string {
	return r.addressIn(r.in.Place, page, more)
}

func (r territoryReport) addressIn(place, page string, more map[string]string) string {
	q, _ := url.ParseQuery(strings.TrimPrefix(r.in.Query, "?"))
	for _, other := range []string{"place", "departments", "lang"} {
		q.Del(other)
	}

	for name, value := range more {
		q.Set(name, value)
	}

	at := strings.TrimSuffix("/territory/"+place, "/") + "/" + page
	if len(q) > 0 {
		at += "?" + q.Encode()
	}

	return at
}

// territoryMedians maps the median role of departments to the sentence that explains it.
var territoryMedians = map[string]string{"decisive": "page/territory-median-decisive",
	"consultative": "page/territory-median-consultative",
	"none":         "page/territory-median-none", "other": "page/territory-median-other"}

// headline begins the report.
func (r territoryReport) headline() Block {
	d := r.in.Department
	if d.GetIncluded() == 0 {
		return r.Notice("page/territory-too-few")
	}
	return para(Line{{Text: r.say(territoryMedians[cmp.Or(d.Role, "other")], "n", n(d.Included)), Strong: true}})
}

func (r territoryReport) surveySection() Block {
	return r.Section("survey", "page/territory-survey", r.survey()...)
}

// survey shows the departments of the record beside those of the survey, and whether the difference can be chance.
func (r territoryReport) survey() []Block {
	in := func(of func(*apiv1.Table3Row) *apiv1.TableShare) (parts []Part) {
		for _, code := range roleOrder {
			for _, row := range r.in.Table3.GetRows() {
				if row.Item == "role" && row.Option == code {
					parts = append(parts, Part{Name: r.say("role/" + code), Look: code, Value: int(of(row).GetN())})
				}
			}
		}
		return parts
	}

	record, published := r.say("page/territory-record"), r.say("page/territory-published")
	t := &Table{Caption: r.say("page/territory-survey-caption"), Columns: []string{
		r.say("page/role"), record, published, r.say("page/territory-chance"),
	}}

	known := false
	for _, code := range roleOrder {
		for _, row := range r.in.Table3.GetRows() {
			if row.Item != "role" || row.Option != code {
				continue
			}
			known = known || row.GetEvidenced().GetOf() > 0
			t.Rows = append(t.Rows, []Line{
				r.roleName(code), plain(r.shareText(row.Evidenced)), plain(r.shareText(row.Published)),
				plain(r.chanceText(row.Difference)),
			})
		}
	}

	if !known {
		return []Block{r.Empty("page/territory-no-planning")}
	}

	bars := r.chart(newBar(record, in((*apiv1.Table3Row).GetEvidenced)...), newBar(published, in((*apiv1.Table3Row).GetPublished)...))
	return []Block{bars, {Table: t}, r.Note("page/territory-chance-how")}
}

// receivedDepartments lists the departments of other machines that count, and says how many do not.
func (r territoryReport) receivedDepartments() (blocks []Block) {
	if all := r.in.Received; len(all) > 0 {
		var lines []Line
		for _, d := range all {
			name := d.Name
			if d.Region != "" {
				name += " (" + d.Region + ")"
			}

			role := r.say("page/territory-few")
			if d.Role != "" {
				role = r.say("role/" + d.Role)
			}

			line := r.say("page/territory-received-one", "name", name, "role", role, "day", r.date(d.AsOf))
			if d.Rules != r.in.Rules {
				line += " (" + d.Rules + ")"
			}

			lines = append(lines, plain(line))
		}

		title := r.say("page/territory-received", "n", n(uint32(len(all))))
		blocks = append(blocks, Block{Fold: &Fold{
			Title: title, Unprinted: title,
			Blocks: []Block{r.Paragraph("page/territory-received-what"), bullets(lines)},
		}})
	}

	if left := r.in.ReceivedLeftOut; left > 0 {
		blocks = append(blocks, r.Note("page/territory-received-left-out", "n", n(left)))
	}

	return blocks
}

func (r territoryReport) chanceText(d *apiv1.ShareDifference) string {
	if d == nil {
		return "–"
	}

	verdict := "page/territory-no-chance"
	if d.CanBeChance {
		verdict = "page/territory-can-be-chance"
	}

	return r.say(
		verdict, "points", r.signedPoints(d.Points), "low", r.signedPoints(d.Interval.GetLow()), "high", r.signedPoints(d.Interval.GetHigh()),
	)
}

// signedPoints formats percentage points with their sign. The minus sign (U+2212) is as wide as a plus.
func (r report) signedPoints(points string) string {
	switch {
	case points == "0.0":
		return r.decimals(points)
	case strings.HasPrefix(points, "-"):
		return "−" + r.decimals(points[1:])
	}
	return "+" + r.decimals(points)
}

// shares is the table of shares by region, area and quarter; each number leads to its decisions.
func (r territoryReport) shares() []Block {
	t := r.Table("page/territory-shares-caption", "page/territory-group", "page/report-n")
	for _, code := range roleOrder {
		t.Columns = append(t.Columns, r.say("role/"+code))
	}

	for _, g := range r.in.Shares {
		if g.By == "region" && strings.HasPrefix(r.in.Place, "region/") {
			continue // the territory is this region
		}
		row := []Line{plain(r.groupName(g)), r.count(g.Included, r.decisionsAddress(g, "counted"), "")}
		for _, s := range g.Shares {
			count := r.count(s.GetShare().GetN(), r.decisionsAddress(g, s.Role), " ("+r.percent(s.Share)+")")
			row = append(row, count.Add(", "+r.interval(s.Interval)))
		}
		t.Rows = append(t.Rows, row)
	}

	return []Block{{Table: t}, r.Note("page/territory-shares-how")}
}

// count is a number that leads to what it counts.
func (r territoryReport) count(count uint32, href, more string) Line {
	if count == 0 {
		href = ""
	}
	return Line{{Text: n(count) + more, Href: href}}
}

func (r territoryReport) groupName(g *apiv1.ShareGroup) string {
	switch g.By {
	case "region":
		return r.region(g.Key)
	case "area":
		if name := r.label(eventv1.Area(eventv1.Area_value[g.Key])); name != "" {
			return name
		}
		return cmp.Or(r.label(eventv1.Scope(eventv1.Scope_value[g.Key])), r.say("page/territory-no-area"))
	case "quarter":
		return r.quarter("/" + g.Key)
	}

	return r.say("page/territory-all")
}

func (r report) region(code string) string {
	found, known := territory.Find(code)
	if !known {
		return r.say("page/territory-region-unknown")
	}
	return r.inLanguage(found.It, found.En)
}

// decisionsAddress returns the address of the decisions of a group with one role.
func (r territoryReport) decisionsAddress(g *apiv1.ShareGroup, role string) string {
	more := map[string]string{"role": role}
	switch {
	case g.By == "region":
		return r.addressIn("region/"+g.Key, "ledger", more)
	case g.By == "area" && strings.HasPrefix(g.Key, "SCOPE_"):
		more["scope"] = g.Key
	case g.By == "area" && g.Key != "unknown":
		more["area"] = g.Key
	case g.By == "quarter":
		more["from"], more["to"] = quarterDays(g.Key)
		more["from"] = max(more["from"], r.in.From)
		if r.in.To != "" {
			more["to"] = min(more["to"], r.in.To)
		}
	}

	return r.pageAddress("ledger", more)
}

// quarterDays returns the first and the last day of a quarter such as 2026-Q1.
func quarterDays(key string) (from, to string) {
	year, number, _ := strings.Cut(key, "-Q")
	y, _ := strconv.Atoi(year)
	q, _ := strconv.Atoi(number)
	first := time.Date(y, time.Month(3*q-2), 1, 0, 0, 0, 0, time.UTC)
	return first.Format(time.DateOnly), first.AddDate(0, 3, -1).Format(time.DateOnly)
}

// departments lists the departments by name, each with its role, its decisions and its own report.
func (r territoryReport) departments() []Block {
	t := r.Table("page/territory-departments-caption", "page/territory-department", "page/report-region", "page/report-median-short", "page/report-n")

	for _, code := range roleOrder {
		t.Columns = append(t.Columns, r.say("role/"+code))
	}

	q, _ := url.ParseQuery(strings.TrimPrefix(r.in.Query, "?"))
	q.Del("place")
	q.Del("departments")

	query := ""
	if len(q) > 0 {
		query = "?" + q.Encode()
	}

	byName := func(a, b *apiv1.WorkspaceView) int { return cmp.Compare(DepartmentName(a), DepartmentName(b)) }
	for _, w := range slices.SortedFunc(slices.Values(r.in.Departments), byName) {
		i := slices.IndexFunc(r.in.Rows, func(row *apiv1.LedgerRow) bool { return row.Key == w.Id })
		if i < 0 {
			continue
		}

		d := r.in.Rows[i]
		role := r.roleName(cmp.Or(d.Role, "other"))
		if d.TooFew {
			role = r.Plain("page/territory-few")
		}

		row := []Line{
			{{Text: DepartmentName(w), Said: true, Href: "/w/" + url.PathEscape(w.Id) + "/report" + query}}, plain(w.Region),
			role, plain(n(d.Included)),
		}

		for _, code := range roleOrder {
			row = append(row, plain(n(d.Distribution[code])))
		}

		t.Rows = append(t.Rows, row)
	}

	return []Block{{Table: t}}
}

// findings counts each kind of finding and the departments that have it.
func (r territoryReport) findings() []Block {
	if len(r.in.Counts) == 0 {
		return []Block{r.Empty("page/report-no-findings")}
	}

	t := r.Table("page/territory-findings-caption", "page/territory-finding", "page/territory-times", "page/territory-departments")

	times, where := map[string]uint32{}, map[string]uint32{}
	var codes []string
	for _, c := range r.in.Counts {
		if times[c.Code] == 0 {
			codes = append(codes, c.Code)
		}
		times[c.Code] += c.N
		where[c.Code]++
	}

	for _, code := range codes {
		t.Rows = append(t.Rows, []Line{
			{{Text: r.say("finding/" + code), Href: r.pageAddress("findings", nil) + "#finding-" + code}}, plain(n(times[code])),
			plain(n(where[code])),
		})
	}

	return []Block{r.Paragraph("page/report-findings-what"), {Table: t}}
}

// method says how the figures come about, and what they leave out.
func (r territoryReport) method() []Block {
	excluded := map[string]uint32{}
	for _, d := range r.in.Rows {
		for reason, count := range d.Excluded {
			excluded[reason] += count
		}
	}

	var blocks []Block
	if few := r.in.Department.GetExcluded()["too_few"]; few > 0 {
		blocks = append(blocks, r.Paragraph("page/territory-left-out", "n", n(few)))
	}

	blocks = append(blocks, para(plain(r.say("page/territory-method")+" "+r.say("page/territory-act-how"))))
	blocks = append(blocks, r.exclusions(&apiv1.LedgerRow{Excluded: maps.Clone(excluded)})...)
	return append(blocks, r.methodNotes()...)
}

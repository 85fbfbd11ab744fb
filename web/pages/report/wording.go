package report

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/headlinetext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/overview"
)

func (r report) textWriter() headlinetext.Writer {
	return headlinetext.Writer{Language: string(r.Locale)}
}

func (r report) words() overviewtext.Writer {
	writer := overview.NewWriter(r.Locale, r.input.counts(), r.input.From)
	writer.Groups, writer.Broad = overview.GroupTitles(r.input.Workspace), r.input.Who == evidence.Broad
	writer.Now, writer.SmallCells = r.input.asOf().AsTime(), r.input.smallCells
	return writer
}

func (r report) hasSeveralGroups() bool {
	return len(r.input.Workspace.GetInitiatives()) > 1 && r.input.Filter.GetInitiative() == ""
}

func (r report) groupTitle(id string) string {
	for _, group := range r.input.Workspace.GetInitiatives() {
		if group.Id == id {
			return cmp.Or(group.Title, id)
		}
	}
	return id
}

func (r report) document(blocks []doc.Block) doc.Document {
	return doc.Document{
		Kind: r.subtitle("page/report"), Title: doc.UserText(export.DepartmentName(r.input.Workspace)),
		Crumb: r.Say("page/report"), Blocks: blocks,
	}
}

// subtitle returns the text above the report's title: the kind of report, the period, the definition of service users
// and the filter. The figures would be misleading without them.
func (r report) subtitle(kindKey string) string {
	return r.Say(kindKey) + " · " + r.selection()
}

func (r report) selection() string {
	parts := []string{r.period(), r.Users(r.input.Who), r.filterText()}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " · ")
}

func (r report) period() string { return r.DayRange(r.input.From, r.input.To) }

// calendarYear returns the year that is the whole period, or "".
func (in *Input) calendarYear() string {
	if year, beginsYear := strings.CutSuffix(in.From, "-01-01"); beginsYear && in.To == year+"-12-31" {
		return year
	}
	return ""
}

func (in *Input) isWithinOneYear() bool {
	firstYear, _, _ := strings.Cut(in.From, "-")
	return firstYear != "" && strings.HasPrefix(in.To, firstYear)
}

func (r report) shortPeriod() string { return cmp.Or(r.input.calendarYear(), r.period()) }

func (r report) filterText() string {
	parts := r.criteria()
	if group := r.input.Filter.GetInitiative(); group != "" {
		parts = slices.Insert(parts, 0, r.groupTitle(group))
	}
	return strings.Join(parts, ", ")
}

// criteria names the filters other than the group.
func (r report) criteria() (parts []string) {
	filter := r.input.Filter
	if filter == nil {
		return nil
	}

	for _, criterion := range []protoreflect.Enum{filter.Scope, filter.Area, filter.Stage, filter.Kind} {
		if criterion.Number() != 0 { // 0 means no restriction
			parts = append(parts, r.Label(criterion))
		}
	}

	switch filter.Period.GetOrigin() {
	case apiv1.Origin_ORIGIN_HELD_HERE:
		parts = append(parts, r.Say("page/origin-held-here"))
	case apiv1.Origin_ORIGIN_WRITTEN_LATER:
		parts = append(parts, r.Say("page/origin-written-later"))
	}

	return parts
}

func (r report) regionName(code string) string {
	region, ok := territory.Find(code)
	if !ok {
		return r.Say("page/territory-region-unknown")
	}
	return r.InLanguage(region.It, region.En)
}

func (r report) headline() *apiv1.Headline {
	if headlines := r.input.counts().GetHeadlines(); len(headlines) == 1 {
		return headlines[0]
	}
	return nil
}

// dateLines renders the date of the report's data, so that two printouts of the same report can be told apart.
func (r report) dateLines() []doc.Block {
	// The report is dated by the time up to which the event log was read (KnownAt), or else by its cut-off.
	reportDay := r.Date(cmp.Or(r.input.counts().GetKnownAt(), r.input.asOf()))
	blocks := []doc.Block{r.Note("page/report-date", "day", reportDay)}
	if asOf := r.Date(r.input.asOf()); asOf != reportDay {
		blocks[0] = r.Note("page/report-date-as-of", "day", reportDay, "as_of", asOf)
	}

	return append(blocks, r.todaysRulesNote()...)
}

// todaysRulesNote tells the reader of an earlier state of the record that its figures can differ from those of that time.
func (r report) todaysRulesNote() []doc.Block {
	if r.input.Filter.GetPeriod().GetKnownAt() == nil {
		return nil
	}
	return []doc.Block{r.Note("page/todays-rules")}
}

func (r report) percent(share *apiv1.TableShare) string {
	if share.GetPercent() == "" {
		return "–"
	}
	return r.LocalizeDecimal(share.Percent) + "%"
}

func (r report) interval(interval *apiv1.TableInterval) string {
	if interval == nil {
		return "–"
	}
	return r.LocalizeDecimal(interval.Low) + "–" + r.LocalizeDecimal(interval.High) + "%"
}

func (r report) shareText(share *apiv1.TableShare) string {
	return r.Say("page/share-of", "n", share.GetN(), "all", share.GetOf(), "percent", r.percent(share))
}

// joinLinks continues a sentence with some links.
func joinLinks(links []doc.Piece) (line doc.Line) {
	separator := " "
	for _, link := range links {
		line, separator = line.Add(separator, link), " · "
	}
	return line
}

// counted returns "" for zero.
func (r report) counted(key string, n uint32) string {
	if n == 0 {
		return ""
	}
	return r.Say(key, "n", n)
}

func (r report) withheldRolesNote(listed []*apiv1.EvaluatedDecision) []doc.Block {
	if !slices.ContainsFunc(listed, (*apiv1.EvaluatedDecision).GetRoleWithheld) {
		return nil
	}
	return []doc.Block{r.Note("page/report-roles-withheld")}
}

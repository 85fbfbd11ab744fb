package report

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/export"
	"tavolo/pkg/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/doc"
)

func (r report) textWriter(department *apiv1.WorkspaceView) headlinetext.Writer {
	titlesByGroupID := map[string]string{}
	for _, group := range department.GetInitiatives() {
		titlesByGroupID[group.Id] = group.Title
	}
	return headlinetext.Writer{Language: string(r.Locale), Groups: titlesByGroupID}
}

func (r report) decisionAddress(id string) string {
	return doc.DecisionAddress(r.input.Workspace.GetId(), id)
}

func (in *Input) indexQuestions() {
	in.questionsByID = make(map[string]string, len(in.Decisions))
	for _, decision := range in.Decisions {
		in.questionsByID[doc.FullID(decision)] = feedv1.Wording(decision)
	}
}

func (r report) question(id string) string { return cmp.Or(r.input.questionsByID[id], id) }

func (r report) decisionLink(decision *apiv1.DecisionRoles) doc.Line {
	id := doc.FullID(decision)
	return doc.Line{{Text: cmp.Or(feedv1.Wording(decision), id), Href: r.decisionAddress(id)}}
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
	doc.SetLevels(blocks, 2)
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

func (r report) filterText() string {
	filter := r.input.Filter
	if filter == nil {
		return ""
	}

	var parts []string
	if filter.Initiative != "" {
		parts = append(parts, r.groupTitle(filter.Initiative))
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

	return strings.Join(parts, ", ")
}

func (r report) regionName(code string) string {
	region, ok := territory.Find(code)
	if !ok {
		return r.Say("page/territory-region-unknown")
	}
	return r.InLanguage(region.It, region.En)
}

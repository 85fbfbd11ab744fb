package report

import (
	"cmp"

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

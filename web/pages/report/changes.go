package report

import (
	"cmp"
	"net/http"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/web/pages/internal/tabs"
)

const changesPerPage = 50

// showChanges lists the decisions that the record shows otherwise today than at the selected knownAt.
func showChanges(s *tabs.Selection) error {
	today := proto.CloneOf(s.Filter.Period)
	if today.KnownAt == nil {
		return s.Redirect(s.Links.Page(tabs.Data))
	}

	request := &apiv1.ListRevisionsRequest{Workspace: s.Workspace(), Since: today.KnownAt, Period: today}
	today.KnownAt = nil
	list, err := rpc.ListRevisions.Call(s.Context(), s.API, request)
	if err != nil {
		return err
	}

	r := newReport(s)
	table := &doc.Table{
		Caption: r.Say("page/known-n", "n", len(list.Revisions)),
		Columns: []string{r.Say("page/decision"), r.Say("page/known-before"), r.Say("page/known-after"), r.Say("page/why")},
	}
	revisions, pager := doc.OnPage(s.URL, list.Revisions, changesPerPage)
	for _, revision := range revisions {
		titles, err := rpc.GetTitles.Call(s.Context(), s.API, &apiv1.GetTitlesRequest{
			Workspace: s.Workspace(), Initiative: s.InitiativeOf(revision.Decision).Initiative, Decision: revision.Decision,
		})
		if err != nil {
			return err
		}
		table.AddRow(doc.Line{r.decisionLink(revision.Decision, titles.Summary.GetWording())},
			r.asKnown(revision.Before, "page/known-not-yet"), r.asKnown(revision.After, "page/known-gone"), r.cause(revision))
	}

	changes := doc.Block{Table: table}
	if len(revisions) == 0 {
		changes = r.Empty("page/known-nothing")
	}
	content := newSheet(r.Section("changes", "page/known-since", r.Note("page/known-all-groups"), changes))
	content.Pager = pager
	page := s.WholeDepartmentsPage(tabs.Data, sheetTemplate, content)
	page.Name = r.Say("page/known-since")
	return s.ShowPage(http.StatusOK, page)
}

// asKnown names a request without what came of it, because a revision is about the outcome itself.
func (r report) asKnown(d *apiv1.KnownDecision, missingKey string) doc.Line {
	if d == nil {
		return r.Plain(missingKey)
	}

	outcome := r.Status(string(decision.LabelDecided)).Text
	switch {
	case d.Outcome != eventv1.Outcome_OUTCOME_ADOPTED:
		outcome = r.Label(d.Outcome)
	case decision.Kind(d.Kind) == decision.KindRequest:
		outcome = r.Say("page/known-request")
	case decision.Kind(d.Kind) == decision.KindOutside:
		outcome = r.Status(string(decision.LabelDecidedByOthers)).Text
	}
	return r.RoleOnPage(cmp.Or(d.Role, "other")).Add(" · "+outcome+" ", doc.Piece{Text: r.ShortDate(d.ClosedAt), Quiet: true})
}

// cause names the first event that changed a decision. One that was only recorded late has no such event.
func (r report) cause(revision *apiv1.RevisionView) doc.Line {
	line := r.Plain("page/known-late")
	if len(revision.Causes) == 0 {
		return line
	}

	first := revision.Causes[0]
	if revision.Before != nil && len(first.Events) > 0 {
		line = r.Plain("event/" + first.Events[0])
	}
	return line.Add(" ", doc.Piece{Text: r.Moment(first.RecordedAt), Quiet: true})
}

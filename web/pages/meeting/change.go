package meeting

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// The actions that change the date or the phase of a session.
var (
	actionReschedule = forms.DeclareAct("move", forms.TextKeys{
		Title: "page/do-move", Explanation: "page/do-move-what", TimeLabel: "page/do-move-when", Button: "page/do-move-yes",
	})
	actionCallOff = forms.DeclareAct("call-off", forms.TextKeys{
		Title: "page/do-call-off", TextLabel: "page/do-call-off-text", TextHint: "page/do-call-off-hint",
		Button: "page/do-call-off-yes",
	})
	actionReopenMeeting = forms.DeclareAct("reopen", forms.TextKeys{
		Title: "page/do-reopen", Explanation: "page/do-reopen-what", Button: "page/do-reopen-yes",
	})
	actionConfirmEnd = forms.DeclareAct("confirm-end", forms.TextKeys{
		Title: "page/do-confirm-end", Explanation: "page/do-confirm-end-what", Button: "page/do-confirm-end-yes",
	})
	actionStateEnd = forms.DeclareAct("state-end", forms.TextKeys{
		Title: "page/do-state-end", Explanation: "page/do-state-end-what", Button: "page/do-confirm-end-yes",
	})
	// actionUndoCallOff announces a meeting again after it was called off.
	actionUndoCallOff = forms.DeclareAct("announce",
		forms.TextKeys{Title: "page/do-announce", Button: "page/do-announce-yes"})
	actionUndoStart = forms.DeclareAct("not-begun", forms.TextKeys{
		Title: "page/do-not-begun", Explanation: "page/do-not-begun-what", Button: "page/do-not-begun-yes",
	})
)

// lacksEnd reports whether a past meeting comes from imported minutes that state no end.
func lacksEnd(session *apiv1.SessionSummary) bool {
	return session.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CLOSED && session.GetClosedAt() == nil
}

func changePage(loc doc.Locale, reader forms.Viewer, view *apiv1.SessionView) forms.Page {
	session := view.GetSession()
	page := newSessionPage(loc, "page/change-session", reader, session)
	addForm := func(action, value string) { page.AddForm(loc, reader, action, noSubject, noQuote, value) }

	anyVoteOpened := slices.ContainsFunc(view.GetItems(), func(item *apiv1.ItemView) bool {
		return slices.ContainsFunc(item.Decisions, func(vote *apiv1.DecisionView) bool { return vote.OpenedAt != nil })
	})

	phase := session.GetPhase()
	switch {
	case phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED && reader.Facilitates:
		currentStart := ""
		if session.StartsAt != nil {
			currentStart = session.StartsAt.AsTime().In(doc.Rome).Format(forms.MomentLayout)
		}
		addForm(actionReschedule, currentStart)
		addForm(actionCallOff, noInitialValue)
	case phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF && reader.Facilitates:
		addForm(actionUndoCallOff, noInitialValue)
	case lacksEnd(session) && reader.Facilitates:
		addForm(actionStateEnd, noInitialValue)
	case session.GetMayReopen() && reader.Facilitates:
		if session.EndUnconfirmed {
			addForm(actionConfirmEnd, noInitialValue)
		}
		addForm(actionReopenMeeting, noInitialValue)
	case phase == apiv1.SessionPhase_SESSION_PHASE_OPEN && reader.Leads && !anyVoteOpened:
		addForm(actionUndoStart, noInitialValue)
	}

	return page.NoteIfEmpty(loc)
}

func loadSessionFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	view, err := site.LoadSession(r)
	workspace, session := reader.Workspace, view.GetSession()

	var next string
	if session.GetEndUnconfirmed() || lacksEnd(session) { // the facilitator comes from the minutes
		next = "/w/" + workspace + "/s/" + session.Id + "/minutes"
	}

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page { return changePage(r.Locale(), reader, view) },
		Command: func(form forms.Submission) proto.Message {
			switch form.Act {
			case actionReschedule: // DescribeSession replaces all fields, so repeat the unchanged ones
				start, _ := form.Instant() // an invalid time is refused before the command is sent
				title := rpc.ClearText(session.GetTitle())
				if session.GetUntitled() {
					title = nil
				}
				return &commandv1.DescribeSession{
					Workspace: workspace, Session: session.GetId(), Title: title, Kind: session.GetKind(),
					StartsAt: start, Minutes: session.GetMinutes(), Place: rpc.ClearText(session.GetPlace()),
					TookPlace: session.GetForgotten() && start != nil && start.AsTime().Before(r.Now()),
				}
			case actionCallOff:
				return &commandv1.CallOffSession{Workspace: workspace, Session: session.GetId(), Reason: rpc.ClearText(form.Text)}
			case actionReopenMeeting, actionUndoCallOff:
				return &commandv1.ReopenSession{Workspace: workspace, Session: session.GetId()}
			case actionConfirmEnd:
				return &commandv1.CloseSession{Workspace: workspace, Session: session.GetId()}
			case actionStateEnd: // an unknown end is recorded as equal to the start
				return &commandv1.CloseSession{Workspace: workspace, Session: session.GetId(), EndedAt: session.GetOpenedAt()}
			case actionUndoStart:
				return &commandv1.TakeBackOpening{Workspace: workspace, Session: session.GetId()}
			}
			return nil
		},
		Next:      next,
		NextByAct: map[string]string{actionReopenMeeting: doc.SessionAddress(workspace, session.GetId())},
	}, err
}

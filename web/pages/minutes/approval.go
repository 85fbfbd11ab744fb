package minutes

import (
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file shows whether minutes are approved, and has the forms that approve them (docs/rules/ownership.md, 10). Each
// attendee can approve the minutes individually, or the group can adopt them at the start of its next meeting.

var (
	actionApproveMinutes = forms.DeclareAct("approve-minutes", forms.TextKeys{
		Title: "page/approve-title", Explanation: "page/approve-what", Button: "page/approve",
	})
	actionAdoptMinutes = forms.DeclareAct("adopt-minutes", forms.TextKeys{
		Title: "page/adopt-title", Explanation: "page/adopt-what", Button: "page/adopt",
	})
)

// State returns the text that says whether minutes are a draft, approved or contested. It returns "" while their
// session has not ended.
func State(loc doc.Locale, approval *apiv1.MinutesView) string {
	switch approval.GetState() {
	case apiv1.MinutesState_MINUTES_STATE_DRAFT:
		return loc.Say("page/minutes-draft")
	case apiv1.MinutesState_MINUTES_STATE_APPROVED:
		return loc.Say("page/minutes-approved-on", "day", loc.Date(approval.ApprovedAt))
	case apiv1.MinutesState_MINUTES_STATE_CONTESTED:
		return loc.Say("page/minutes-contested")
	}
	return ""
}

func (b builder) previousMinutesLine() doc.Line {
	view := b.input.Session
	previous := view.GetPreviousMinutes()
	if previous == nil {
		return nil
	}

	if hasEnded := view.GetSession().GetClosedAt() != nil; hasEnded && previous.Approval.GetApprovedIn() == "" {
		return nil
	}
	return b.approvalLine(previous)
}

// approvalLine says "approved" even if the minutes were disputed later.
func (b builder) approvalLine(earlier *apiv1.SessionSummary) doc.Line {
	title := b.Plain("page/previous-minutes", "day", b.Date(earlier.OpenedAt))
	switch approvedIn := earlier.Approval.GetApprovedIn(); {
	case approvedIn == "":
		return title.Add(" – " + State(b.Locale, earlier.Approval))
	case b.isFormal() && approvedIn == b.input.Session.GetSession().GetId():
		return b.Plain("page/earlier-approved", "day", b.Date(earlier.OpenedAt))
	}
	return title.Add(" – " + b.Say("page/minutes-approved-on", "day", b.Date(earlier.Approval.ApprovedAt)))
}

func (b builder) approvalExplanation() []doc.Block {
	approval := b.input.Session.GetSession().GetApproval()
	switch {
	case approval.GetApprovedAt() == nil:
		return []doc.Block{b.Paragraph("page/approval-how")}
	case approval.ApprovedIn != "":
		return []doc.Block{b.Paragraph("page/approved-in-meeting", "day", b.Date(approval.ApprovedAt))}
	}
	return []doc.Block{b.Paragraph("page/approved-by-most", "day", b.Date(approval.ApprovedAt))}
}

func isContested(session *apiv1.SessionSummary) bool {
	return session.GetApproval().GetState() == apiv1.MinutesState_MINUTES_STATE_CONTESTED
}

func mayApprove(reader forms.Viewer, view *apiv1.SessionView) bool {
	attended := slices.ContainsFunc(view.GetSeats(), func(seat *apiv1.ParticipantView) bool {
		return seat.Participant == reader.Me && !seat.Absent
	})
	isDraft := view.GetSession().GetApproval().GetState() == apiv1.MinutesState_MINUTES_STATE_DRAFT
	return attended && isDraft && !view.Session.EndUnconfirmed && !slices.Contains(view.ApprovedBy, reader.Me)
}

// mayAdoptPreviousMinutes reports whether the reader may record that this meeting adopted (jointly approved) the
// minutes of the previous meeting. The reader must chair this meeting, this meeting must have begun, and the previous
// minutes must still be a draft.
func mayAdoptPreviousMinutes(reader forms.Viewer, view *apiv1.SessionView) bool {
	isDraft := view.GetPreviousMinutes().GetApproval().GetState() == apiv1.MinutesState_MINUTES_STATE_DRAFT
	return reader.Leads && isDraft && view.GetSession().GetOpenedAt() != nil
}

func approvalPage(loc doc.Locale, reader forms.Viewer, view *apiv1.SessionView) forms.Page {
	session := view.GetSession()
	page := forms.Page{
		Kind: loc.Say("page/approval"), Title: session.GetTitle(), Problem: reader.Problem,
		Links:  doc.Line{loc.Link("page/minutes", sessionPath(reader.Workspace, session)+"/minutes")},
		Blocks: []doc.Block{doc.Facts(loc.Fact("page/minutes", State(loc, session.GetApproval())))},
	}

	if isContested(session) || isContested(view.PreviousMinutes) {
		page.Blocks = append(page.Blocks, loc.Notice("session/minutes-contested"))
	}
	const noSubject, noQuote, noInitialValue = "", "", ""
	if mayApprove(reader, view) {
		page.Blocks = append(page.Blocks, lateChangeList(loc, view.LateChanges, session)...)
		page.AddForm(loc, reader, actionApproveMinutes, noSubject, noQuote, noInitialValue)
	}
	if mayAdoptPreviousMinutes(reader, view) {
		previous := view.PreviousMinutes
		page.Blocks = append(page.Blocks, lateChangeList(loc, view.ChangesToApprove, previous)...)
		previousMinutesPath := sessionPath(reader.Workspace, previous) + "/minutes"
		page.Links = append(page.Links, loc.Link("page/previous-minutes-read", previousMinutesPath))

		form := page.AddForm(loc, reader, actionAdoptMinutes, previous.Id, previous.Title, noInitialValue,
			"day", loc.Date(previous.OpenedAt))
		form.Details = append(form.Details, forms.InitialField(strconv.FormatUint(view.Sequence, 10)))
	}

	return page.NoteIfEmpty(loc)
}

func loadApprovalFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	view, err := site.LoadSession(r)
	workspace, sessionID := reader.Workspace, view.GetSession().GetId()

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page { return approvalPage(r.Locale(), reader, view) },
		Command: func(form forms.Submission) proto.Message {
			switch form.Act {
			case actionApproveMinutes:
				return &commandv1.ApproveMinutes{Workspace: workspace, Session: sessionID, Participant: reader.Me}
			case actionAdoptMinutes:
				return adoption(workspace, sessionID, form)
			}
			return nil
		},
		Next: sessionPath(workspace, view.GetSession()) + "/minutes",
		// The earlier minutes say whether their approval counts. On a phone that stands below their text.
		NextByAct: map[string]string{
			actionAdoptMinutes: sessionPath(workspace, view.GetPreviousMinutes()) + "/minutes#state",
		},
	}, err
}

// adoption returns nil for a form that does not say which version of the minutes its page had.
func adoption(workspace, sessionID string, form forms.Submission) proto.Message {
	sequence, err := strconv.ParseUint(form.Initial, 10, 64)
	if err != nil {
		return nil
	}

	return &commandv1.AdoptMinutes{
		Workspace: workspace, Session: form.Subject, InSession: sessionID, Read: &commandv1.MinutesRead{Sequence: sequence},
	}
}

package decisions

import (
	"slices"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/forms"
)

// The form actions on the page that changes or disputes a decision.
var (
	actionReword = forms.DeclareAct("reword", forms.TextKeys{
		Title: "page/do-reword", TextLabel: "page/do-reword-text", Button: "page/do-reword-yes", IfEmpty: "page/lacks-text",
	})
	actionDiscardQuestion = forms.DeclareAct("throw-away", forms.TextKeys{
		Title: "page/do-throw-away", Explanation: "page/do-throw-away-what", Button: "page/do-throw-away-yes",
	})
	actionCancelVote = forms.DeclareAct("cancel", forms.TextKeys{
		Title: "page/do-cancel", Explanation: "page/do-cancel-what", TextLabel: "page/do-cancel-text",
		Button: "page/do-cancel-yes", IfEmpty: "page/lacks-reason",
	})
	actionDisputeMinutes = forms.DeclareAct("contest", forms.TextKeys{
		Title: "page/do-contest", Explanation: "page/do-contest-what", TextLabel: "page/do-contest-text",
		Button: "page/do-contest-yes", IfEmpty: "page/lacks-wrong", Readers: "page/who-reads-dispute",
	})
	actionProposeSettlement = forms.DeclareAct("settle", forms.TextKeys{
		Title: "page/do-settle", Explanation: "page/do-settle-what", TextLabel: "page/do-settle-text",
		Button: "page/do-settle-yes", IfEmpty: "page/lacks-text",
	})
	actionAcceptSettlement = forms.DeclareAct("agree", forms.TextKeys{
		Title: "page/do-agree", Button: "page/do-agree-yes",
	})
	actionDeclineSettlement = forms.DeclareAct("decline", forms.TextKeys{
		Title: "page/do-decline", TextLabel: "page/do-decline-text", Button: "page/do-decline-yes",
		IfEmpty: "page/lacks-wrong", Readers: "page/who-reads-dispute",
	})
	actionWithdrawDispute = forms.DeclareAct("take-back", forms.TextKeys{
		Title: "page/do-take-back", Explanation: "page/do-take-back-what", Button: "page/do-take-back-yes",
	})
	actionClaimMiscount = forms.DeclareAct("claim", forms.TextKeys{
		Title: "page/do-claim", Explanation: "page/do-claim-what", Button: "page/do-claim-yes",
		Readers: "page/who-reads-claim",
	})
	actionClaimOneBallot = forms.DeclareAct("claim-once", forms.TextKeys{
		Title: "page/do-claim-once", Explanation: "page/do-claim-what", Button: "page/do-claim-yes",
		Readers: "page/who-reads-claim",
	})
	actionAcceptMiscountClaim = forms.DeclareAct("claim-right", forms.TextKeys{
		Title: "page/do-confirm", Explanation: "page/do-confirm-what", Button: "page/do-confirm-yes",
	})
	// actionRejectMiscountClaim denies a voter's claim that their vote was counted wrongly.
	actionRejectMiscountClaim = forms.DeclareAct("claim-wrong", forms.TextKeys{
		Title: "page/do-deny", Button: "page/do-deny-yes",
	})
)

// changeForm describes one HTML form that changes or disputes a decision: what the form does, what it applies to, and
// a text to quote in it.
type changeForm struct {
	action, subject, quote string
	placeholders           []any // alternating names and values for the title and the button
}

func changePage(
	loc doc.Locale, reader forms.Viewer, decision *apiv1.DecisionView, group *apiv1.InitiativeView,
) forms.Page {
	builder := Builder{People: doc.NewGroupPeople(loc, group.GetParticipants()), Decision: decision}
	page := forms.Page{
		Kind: loc.Say("page/change-decision"), Title: feedv1.Wording(decision), Problem: reader.Problem,
		Links: doc.Line{loc.Link("page/to-decision", doc.DecisionAddress(reader.Workspace, decision.Id))},
	}
	addForm := func(form changeForm) {
		page.AddForm(loc, reader, form.action, form.subject, form.quote, "", form.placeholders...)
	}

	if reader.Leads {
		switch decision.Phase {
		case apiv1.DecisionPhase_DECISION_PHASE_POSED:
			reword := page.AddForm(loc, reader, actionReword, "", "", feedv1.Wording(decision))
			if group.GetPublic() {
				reword.Text.Hint = loc.Say("page/do-reword-public")
			}
			addForm(changeForm{action: actionDiscardQuestion})
		case apiv1.DecisionPhase_DECISION_PHASE_OPEN:
			addForm(changeForm{action: actionCancelVote})
		}
	}

	hasOwnDispute := false
	for _, dispute := range decision.OpenDisputes {
		hasOwnDispute = hasOwnDispute || dispute.By == reader.Me
		builder.addDisputeForms(addForm, reader, dispute)
	}

	if reader.Me != "" && !hasOwnDispute && decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		addForm(changeForm{action: actionDisputeMinutes})
		builder.addMiscountClaimForms(addForm, reader.Me)
		page.Blocks = insteadOfDispute(loc, reader, decision, group)
	}

	return page.NoteIfEmpty(loc)
}

// insteadOfDispute says how a mistake in the notes is corrected, because a dispute would suspend the roles.
func insteadOfDispute(
	loc doc.Locale, reader forms.Viewer, decision *apiv1.DecisionView, group *apiv1.InitiativeView,
) []doc.Block {
	if !reader.Facilitates {
		others := loc.Link("page/wrong-instead", doc.SessionAddress(reader.Workspace, doc.SessionOf(decision.Id))+"/minutes/wrong")
		return []doc.Block{{Link: &others}}
	}

	meeting := doc.SessionOf(decision.Id)
	address := doc.SessionAddress(reader.Workspace, meeting)
	for _, session := range group.GetSessions() {
		if session.Id == meeting && session.Approval.GetApprovedAt() == nil {
			return []doc.Block{{Link: &doc.Piece{Text: loc.Say("page/to-notebook"), Href: address + "?notes"}}}
		}
	}
	link := &doc.Piece{Text: loc.Say("page/correction-add"), Href: address + "/minutes/correction"}
	return []doc.Block{loc.Paragraph("page/correction-instead"), {Link: link}}
}

func (b Builder) addDisputeForms(addForm func(changeForm), reader forms.Viewer, dispute *apiv1.OpenDisputeView) {
	complaint := doc.PlainText(b.Quote(dispute.By, dispute.Text))
	placeholders := []any{"who", b.Name(dispute.By)}
	switch {
	case reader.Me != "" && dispute.By == reader.Me:
		if dispute.ProposedAt != nil && !dispute.Declined {
			// No one can agree to words that she cannot read, so their writer's refusal to be quoted does not apply here.
			addForm(changeForm{action: actionAcceptSettlement, quote: dispute.Proposal})
			addForm(changeForm{action: actionDeclineSettlement})
		}
		addForm(changeForm{action: actionWithdrawDispute, quote: complaint})
	case reader.Facilitates:
		addForm(changeForm{action: actionProposeSettlement, subject: dispute.By, quote: complaint,
			placeholders: placeholders})
	}

	if mayAnswerMiscountClaim(reader, dispute) {
		claim := b.miscountClaimText(dispute)
		placeholders = append(placeholders, "choice", b.ballotText(dispute.Ballot.Choice, dispute.Ballot.Selection))
		addForm(changeForm{action: actionAcceptMiscountClaim, subject: dispute.By, quote: claim,
			placeholders: placeholders})
		addForm(changeForm{action: actionRejectMiscountClaim, subject: dispute.By, placeholders: placeholders})
	}
}

func (b Builder) addMiscountClaimForms(addForm func(changeForm), voterID string) {
	action := actionClaimMiscount
	if slices.Contains(b.Decision.CountedTwice, voterID) {
		action = actionClaimOneBallot
	}

	for _, ballot := range b.Decision.Ballots {
		if ballot.Participant != voterID || ballot.Choice == eventv1.Choice_CHOICE_UNSPECIFIED {
			continue
		}
		for _, formValue := range choiceValues {
			if claimed := choiceByFormValue[formValue]; claimed != ballot.Choice || action == actionClaimOneBallot {
				addForm(changeForm{action: action, subject: formValue, placeholders: []any{
					"choice", choiceName(b.Locale, b.Decision, claimed),
					"counted", choiceName(b.Locale, b.Decision, ballot.Choice),
				}})
			}
		}
	}
}

// The reader must be one of the voters who were asked. If the correction would not change the outcome, a facilitator
// may also answer.
func mayAnswerMiscountClaim(reader forms.Viewer, dispute *apiv1.OpenDisputeView) bool {
	ballotClaim := dispute.Ballot
	if ballotClaim == nil || reader.Me == "" || dispute.By == reader.Me {
		return false
	}
	if slices.Contains(ballotClaim.Asked, reader.Me) {
		return true
	}
	return reader.Facilitates && !ballotClaim.ChangesOutcome
}

package decisions

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The form actions on the page that changes or disputes a decision.
var (
	actReword = forms.DeclareAct("reword", forms.TextKeys{
		Title: "page/do-reword", TextLabel: "page/do-reword-text", Button: "page/do-reword-yes", IfEmpty: "page/lacks-text",
	})
	actDiscardQuestion = forms.DeclareAct("throw-away", forms.TextKeys{
		Title: "page/do-throw-away", Explanation: "page/do-throw-away-what", Button: "page/do-throw-away-yes",
	})
	actCancelVote = forms.DeclareAct("cancel", forms.TextKeys{
		Title: "page/do-cancel", Explanation: "page/do-cancel-what", TextLabel: "page/do-cancel-text",
		Button: "page/do-cancel-yes", IfEmpty: "page/lacks-reason",
	})
	actDisputeMinutes = forms.DeclareAct("contest", forms.TextKeys{
		Title: "page/do-contest", Explanation: "page/do-contest-what", TextLabel: "page/do-contest-text",
		Button: "page/do-contest-yes", IfEmpty: "page/lacks-wrong",
	})
	actProposeSettlement = forms.DeclareAct("settle", forms.TextKeys{
		Title: "page/do-settle", Explanation: "page/do-settle-what", TextLabel: "page/do-settle-text",
		Button: "page/do-settle-yes", IfEmpty: "page/lacks-text",
	})
	actAcceptSettlement  = forms.DeclareAct("agree", forms.TextKeys{Title: "page/do-agree", Button: "page/do-agree-yes"})
	actDeclineSettlement = forms.DeclareAct("decline", forms.TextKeys{
		Title: "page/do-decline", TextLabel: "page/do-decline-text", Button: "page/do-decline-yes",
		IfEmpty: "page/lacks-wrong",
	})
	actWithdrawDispute = forms.DeclareAct("take-back", forms.TextKeys{
		Title: "page/do-take-back", Explanation: "page/do-take-back-what", Button: "page/do-take-back-yes",
	})
	actClaimMiscount = forms.DeclareAct("claim", forms.TextKeys{
		Title: "page/do-claim", Explanation: "page/do-claim-what", Button: "page/do-claim-yes",
	})
	actConfirmMiscount = forms.DeclareAct("claim-right", forms.TextKeys{
		Title: "page/do-confirm", Explanation: "page/do-confirm-what", Button: "page/do-confirm-yes",
	})
	actDenyMiscount = forms.DeclareAct("claim-wrong", forms.TextKeys{Title: "page/do-deny", Button: "page/do-deny-yes"})
)

// changeForm holds the arguments of forms.Viewer.Form for one form that changes or disputes a decision.
type changeForm struct {
	action, subject, quote, initialText string
	placeholders                        []any // alternating names and values for the title and the button
}

// changePage builds the page for changing or disputing a decision. It has a form for each action that the reader may
// take in the decision's current phase.
func changePage(
	loc doc.Locale, reader forms.Viewer, decision *apiv1.DecisionView, group *apiv1.InitiativeView,
) forms.Page {
	builder := Builder{People: doc.NewGroupPeople(loc, group.GetParticipants()), Decision: decision}
	page := forms.Page{
		Kind: loc.Say("page/change-decision"), Title: feedv1.Wording(decision), Problem: reader.Problem,
		Links: doc.Line{loc.Link("page/to-decision", doc.DecisionAddress(reader.Workspace, decision.Id))},
	}
	offer := func(form changeForm) {
		page.AddForm(loc, reader, form.action, form.subject, form.quote, form.initialText, form.placeholders...)
	}

	if reader.Leads { // the reader leads the meeting
		switch decision.Phase {
		case apiv1.DecisionPhase_DECISION_PHASE_POSED: // voting has not opened yet
			offer(changeForm{action: actReword, initialText: decision.Question})
			offer(changeForm{action: actDiscardQuestion})
		case apiv1.DecisionPhase_DECISION_PHASE_OPEN:
			offer(changeForm{action: actCancelVote})
		}
	}

	hasOwnDispute := false
	for _, dispute := range decision.OpenDisputes {
		hasOwnDispute = hasOwnDispute || dispute.By == reader.Me
		builder.offerDisputeForms(offer, reader, dispute)
	}

	isParticipant := reader.Me != ""
	if isParticipant && !hasOwnDispute && decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		builder.offerMiscountClaims(offer, reader.Me)
		offer(changeForm{action: actDisputeMinutes})
	}

	return page.NoteIfEmpty(loc)
}

// offerDisputeForms calls offer with each form that the reader may use to respond to an open dispute about the minutes.
func (b Builder) offerDisputeForms(offer func(changeForm), reader forms.Viewer, dispute *apiv1.OpenDisputeView) {
	complaint := doc.PlainText(b.Quote(dispute.By, dispute.Text))
	placeholders := []any{"who", b.Name(dispute.By)}
	switch {
	case reader.Me != "" && dispute.By == reader.Me: // the reader raised the dispute
		if dispute.ProposedAt != nil && !dispute.Declined { // a proposed settlement awaits an answer
			settlement := doc.PlainText(b.Quote(dispute.ProposedBy, dispute.Proposal))
			offer(changeForm{action: actAcceptSettlement, quote: settlement})
			offer(changeForm{action: actDeclineSettlement})
		}
		offer(changeForm{action: actWithdrawDispute, quote: complaint})
	case reader.Facilitates:
		offer(changeForm{action: actProposeSettlement, subject: dispute.By, quote: complaint, placeholders: placeholders})
	}

	if mayAnswerMiscountClaim(reader, dispute) {
		claim := b.miscountClaimText(dispute)
		placeholders = append(placeholders, "choice", b.ballotText(dispute.Ballot.Choice, dispute.Ballot.Selection))
		offer(changeForm{action: actConfirmMiscount, subject: dispute.By, quote: claim, placeholders: placeholders})
		offer(changeForm{action: actDenyMiscount, subject: dispute.By, placeholders: placeholders})
	}
}

// offerMiscountClaims calls offer with the forms in which a voter can claim that their yes/no ballot was miscounted.
// There is one form for each choice other than the counted choice.
func (b Builder) offerMiscountClaims(offer func(changeForm), voterID string) {
	for _, ballot := range b.Decision.Ballots {
		if ballot.Participant != voterID || ballot.Choice == eventv1.Choice_CHOICE_UNSPECIFIED {
			continue
		}
		for _, formValue := range choiceValues {
			if claimed := choiceByFormValue[formValue]; claimed != ballot.Choice {
				offer(changeForm{action: actClaimMiscount, subject: formValue, placeholders: []any{
					"choice", choiceName(b.Locale, b.Decision, claimed),
					"counted", choiceName(b.Locale, b.Decision, ballot.Choice),
				}})
			}
		}
	}
}

// mayAnswerMiscountClaim reports whether the reader may confirm or deny another voter's claim of a miscounted ballot.
// The reader must be one of the voters who were asked. If the correction would not change the outcome, a facilitator
// may also answer.
func mayAnswerMiscountClaim(reader forms.Viewer, dispute *apiv1.OpenDisputeView) bool {
	claim := dispute.Ballot
	if claim == nil || reader.Me == "" || dispute.By == reader.Me {
		return false
	}
	if slices.Contains(claim.Asked, reader.Me) {
		return true
	}
	return reader.Facilitates && !claim.ChangesOutcome
}

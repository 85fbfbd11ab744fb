package pages

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The acts on a decision.
var (
	DoReword    = DeclareAct("reword", ActTexts{Title: "page/do-reword", TextLabel: "page/do-reword-text", Button: "page/do-reword-yes", IfEmpty: "page/lacks-text"})
	DoThrowAway = DeclareAct("throw-away", ActTexts{Title: "page/do-throw-away", Explanation: "page/do-throw-away-what", Button: "page/do-throw-away-yes"})
	DoCancel    = DeclareAct("cancel", ActTexts{Title: "page/do-cancel", Explanation: "page/do-cancel-what", TextLabel: "page/do-cancel-text", Button: "page/do-cancel-yes", IfEmpty: "page/lacks-reason"})
	DoContest   = DeclareAct("contest", ActTexts{Title: "page/do-contest", Explanation: "page/do-contest-what", TextLabel: "page/do-contest-text", Button: "page/do-contest-yes", IfEmpty: "page/lacks-wrong"})
	DoSettle    = DeclareAct("settle", ActTexts{Title: "page/do-settle", Explanation: "page/do-settle-what", TextLabel: "page/do-settle-text", Button: "page/do-settle-yes", IfEmpty: "page/lacks-text"})
	DoAgree     = DeclareAct("agree", ActTexts{Title: "page/do-agree", Button: "page/do-agree-yes"})
	DoDecline   = DeclareAct("decline", ActTexts{Title: "page/do-decline", TextLabel: "page/do-decline-text", Button: "page/do-decline-yes", IfEmpty: "page/lacks-wrong"})
	DoTakeBack  = DeclareAct("take-back", ActTexts{Title: "page/do-take-back", Explanation: "page/do-take-back-what", Button: "page/do-take-back-yes"})
	DoClaim     = DeclareAct("claim", ActTexts{Title: "page/do-claim", Explanation: "page/do-claim-what", Button: "page/do-claim-yes"})
	DoConfirm   = DeclareAct("claim-right", ActTexts{Title: "page/do-confirm", Explanation: "page/do-confirm-what", Button: "page/do-confirm-yes"})
	DoDeny      = DeclareAct("claim-wrong", ActTexts{Title: "page/do-deny", Button: "page/do-deny-yes"})
)

// DecisionActs builds the page with the acts on a decision.
func DecisionActs(lang string, in FormReader, d *apiv1.DecisionView, home *apiv1.InitiativeView) FormPage {
	l := locale(lang)
	p := newGroupPeople(l, home.GetParticipants())
	page := FormPage{
		Kind: l.say("page/change-decision"), Title: d.Question, Problem: in.Problem,
		Links: Line{l.Link("page/to-decision", "/w/"+in.Workspace+"/d/"+d.Id+"/page")},
	}

	add := func(do, who, about, value string, pairs ...string) {
		page.Forms = append(page.Forms, in.form(l, do, who, about, value, pairs...))
	}

	switch d.Phase {
	case apiv1.DecisionPhase_DECISION_PHASE_POSED:
		if in.Leads {
			add(DoReword, "", "", d.Question)
			add(DoThrowAway, "", "", "")
		}
	case apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		if in.Leads {
			add(DoCancel, "", "", "")
		}
	}

	own := false
	for _, x := range d.OpenDisputes {
		says := plainText(p.quote(x.By, x.Text))
		switch {
		case in.Me != "" && x.By == in.Me:
			own = true
			if x.ProposedAt != nil && !x.Declined {
				add(DoAgree, "", plainText(p.quote(x.ProposedBy, x.Proposal)), "")
				add(DoDecline, "", "", "")
			}
			add(DoTakeBack, "", says, "")
		case in.Facilitates:
			add(DoSettle, x.By, says, "", "who", p.name(x.By))
		}

		if asksToConfirm(in, x) {
			c := decisionPage{people: p, d: d}
			pairs := []string{"who", p.name(x.By), "choice", c.ballotText(x.Ballot.Choice, x.Ballot.Selection)}
			add(DoConfirm, x.By, c.claimText(x), "", pairs...)
			add(DoDeny, x.By, "", "", pairs...)
		}
	}

	if in.Me != "" && !own && d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		for _, b := range d.Ballots {
			for _, value := range choiceValues {
				if b.Participant == in.Me && b.Choice != eventv1.Choice_CHOICE_UNSPECIFIED && b.Choice != choices[value] {
					add(DoClaim, value, "", "", "choice", choiceName(l, d, choices[value]), "counted", choiceName(l, d, b.Choice))
				}
			}
		}
		add(DoContest, "", "", "")
	}

	return page.noteIfEmpty(l)
}

// asksToConfirm reports whether the reader may confirm or deny another voter's claim that their ballot was miscounted.
func asksToConfirm(reader FormReader, dispute *apiv1.OpenDisputeView) bool {
	claim := dispute.Ballot
	if claim == nil || reader.Me == "" || dispute.By == reader.Me {
		return false
	}
	return slices.Contains(claim.Asked, reader.Me) || reader.Facilitates && !claim.ChangesOutcome
}

package decisions

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The acts on a decision.
var (
	actReword = forms.DeclareAct("reword", forms.ActTexts{
		Title: "page/do-reword", TextLabel: "page/do-reword-text", Button: "page/do-reword-yes", IfEmpty: "page/lacks-text",
	})
	actThrowAway = forms.DeclareAct("throw-away", forms.ActTexts{
		Title: "page/do-throw-away", Explanation: "page/do-throw-away-what", Button: "page/do-throw-away-yes",
	})
	actCancel = forms.DeclareAct("cancel", forms.ActTexts{
		Title: "page/do-cancel", Explanation: "page/do-cancel-what", TextLabel: "page/do-cancel-text",
		Button: "page/do-cancel-yes", IfEmpty: "page/lacks-reason",
	})
	actContest = forms.DeclareAct("contest", forms.ActTexts{
		Title: "page/do-contest", Explanation: "page/do-contest-what", TextLabel: "page/do-contest-text",
		Button: "page/do-contest-yes", IfEmpty: "page/lacks-wrong",
	})
	actSettle = forms.DeclareAct("settle", forms.ActTexts{
		Title: "page/do-settle", Explanation: "page/do-settle-what", TextLabel: "page/do-settle-text",
		Button: "page/do-settle-yes", IfEmpty: "page/lacks-text",
	})
	actAgree   = forms.DeclareAct("agree", forms.ActTexts{Title: "page/do-agree", Button: "page/do-agree-yes"})
	actDecline = forms.DeclareAct("decline", forms.ActTexts{
		Title: "page/do-decline", TextLabel: "page/do-decline-text", Button: "page/do-decline-yes",
		IfEmpty: "page/lacks-wrong",
	})
	actTakeBack = forms.DeclareAct("take-back", forms.ActTexts{
		Title: "page/do-take-back", Explanation: "page/do-take-back-what", Button: "page/do-take-back-yes",
	})
	actClaim = forms.DeclareAct("claim", forms.ActTexts{
		Title: "page/do-claim", Explanation: "page/do-claim-what", Button: "page/do-claim-yes",
	})
	actConfirm = forms.DeclareAct("claim-right", forms.ActTexts{
		Title: "page/do-confirm", Explanation: "page/do-confirm-what", Button: "page/do-confirm-yes",
	})
	actDeny = forms.DeclareAct("claim-wrong", forms.ActTexts{Title: "page/do-deny", Button: "page/do-deny-yes"})
)

// actsPage builds the page with the acts on a decision.
func actsPage(l doc.Locale, in forms.Reader, d *apiv1.DecisionView, home *apiv1.InitiativeView) forms.Page {
	p := doc.NewGroupPeople(l, home.GetParticipants())
	page := forms.Page{
		Kind: l.Say("page/change-decision"), Title: d.Question, Problem: in.Problem,
		Links: doc.Line{l.Link("page/to-decision", "/w/"+in.Workspace+"/d/"+d.Id+"/page")},
	}

	add := func(do, who, about, value string, pairs ...string) {
		page.Forms = append(page.Forms, in.Form(l, do, who, about, value, pairs...))
	}

	switch d.Phase {
	case apiv1.DecisionPhase_DECISION_PHASE_POSED:
		if in.Leads {
			add(actReword, "", "", d.Question)
			add(actThrowAway, "", "", "")
		}
	case apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		if in.Leads {
			add(actCancel, "", "", "")
		}
	}

	own := false
	for _, x := range d.OpenDisputes {
		says := doc.PlainText(p.Quote(x.By, x.Text))
		switch {
		case in.Me != "" && x.By == in.Me:
			own = true
			if x.ProposedAt != nil && !x.Declined {
				add(actAgree, "", doc.PlainText(p.Quote(x.ProposedBy, x.Proposal)), "")
				add(actDecline, "", "", "")
			}
			add(actTakeBack, "", says, "")
		case in.Facilitates:
			add(actSettle, x.By, says, "", "who", p.Name(x.By))
		}

		if asksToConfirm(in, x) {
			c := Builder{People: p, Decision: d}
			pairs := []string{"who", p.Name(x.By), "choice", c.ballotText(x.Ballot.Choice, x.Ballot.Selection)}
			add(actConfirm, x.By, c.claimText(x), "", pairs...)
			add(actDeny, x.By, "", "", pairs...)
		}
	}

	if in.Me != "" && !own && d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		for _, b := range d.Ballots {
			for _, value := range choiceValues {
				if b.Participant == in.Me && b.Choice != eventv1.Choice_CHOICE_UNSPECIFIED && b.Choice != choices[value] {
					add(actClaim, value, "", "", "choice", choiceName(l, d, choices[value]), "counted", choiceName(l, d, b.Choice))
				}
			}
		}
		add(actContest, "", "", "")
	}

	return page.NoteIfEmpty(l)
}

// asksToConfirm reports whether the reader may confirm or deny another voter's claim that their ballot was miscounted.
func asksToConfirm(reader forms.Reader, dispute *apiv1.OpenDisputeView) bool {
	claim := dispute.Ballot
	if claim == nil || reader.Me == "" || dispute.By == reader.Me {
		return false
	}
	return slices.Contains(claim.Asked, reader.Me) || reader.Facilitates && !claim.ChangesOutcome
}

package decisions

import (
	"strings"
	"testing"

	"tavolo/pkg/domain/edition"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestDecisionsWithoutVoteMentionNoBallots(t *testing.T) {
	t.Parallel()

	agreement := &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT}
	for want, outcome := range map[string]struct {
		charter *eventv1.Charter
		summary *feedv1.Summary
	}{
		"Someone who was present says that it was not so.": {
			&eventv1.Charter{Rule: agreement}, &feedv1.Summary{Kind: "decision", Label: "questioned"},
		},
		"This is for the management to decide.": {
			&eventv1.Charter{Rule: agreement, OnlyAdvises: true}, &feedv1.Summary{Kind: "request", Label: "unsent"},
		},
		"The group was heard first.": {
			&eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_ELSEWHERE, ByManagement: true}},
			&feedv1.Summary{Kind: "outside", Label: "decided_by_others", Outside: &feedv1.OutsideSummary{Heard: true}},
		},
	} {
		input := recordedDecision(t)
		view := input.Decision
		view.Charter, view.Summary, view.Electors, input.Roles = outcome.charter, outcome.summary, nil, nil

		text := pageText(t, Decision("en", input))
		if !strings.Contains(text, want) || strings.Contains(text, "Voting") || strings.Contains(text, "could vote") {
			t.Errorf("page = %s, want %q and no word of voting", text, want)
		}
	}
}

func TestStruckDecisionSpeaksOfNoVote(t *testing.T) {
	t.Parallel()

	pagesIn := func(phase apiv1.DecisionPhase, label string) string {
		input := recordedDecision(t)
		input.Decision = &apiv1.DecisionView{Id: input.Decision.Id, Phase: phase, Summary: &feedv1.Summary{Label: label}}
		input.Roles = nil
		return pageText(t, Decision("it", input)) + doctest.Markdown(t, roleExplanationsPage("it", input, nil))
	}
	posed := pagesIn(apiv1.DecisionPhase_DECISION_PHASE_POSED, "preparing")
	struck := pagesIn(apiv1.DecisionPhase_DECISION_PHASE_STRUCK, "struck")

	for _, ofVote := range []string{"Pronta per la votazione", "nessuno ha scritto la regola", "chi vota", "votazione è chiusa"} {
		if !strings.Contains(posed, ofVote) || strings.Contains(struck, ofVote) {
			t.Errorf("want %q only before a vote\nposed: %s\nstruck: %s", ofVote, posed, struck)
		}
	}
	if want := "è stata tolta dal verbale"; !strings.Contains(struck, want) {
		t.Errorf("page = %s, want %q", struck, want)
	}
}

func TestTotalsAloneLeaveEachBallotUnknown(t *testing.T) {
	t.Parallel()

	voter := &eventv1.Elector{Participant: "a", Standing: eventv1.Standing_STANDING_BINDING_VOTE}
	view := &apiv1.DecisionView{Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, Tally: &eventv1.Tally{For: 2, Against: 4}}
	for number, want := range map[uint32]string{edition.Current: "non si sa", edition.WithOwnDeadlines: "Nessun voto"} {
		b := Builder{People: doc.NewGroupPeople(doc.Locale("it").InEdition(number), nil), Decision: view}
		doctest.Want(t, "ballot", b.electorBallotText(voter), want)
	}
}

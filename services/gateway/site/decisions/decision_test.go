package decisions

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
)

func recordedDecision(t *testing.T) Input {
	return Input{
		Workspace: "dsm-esempio", Decision: doctest.Session(t).Items[0].Decisions[0], Initiative: doctest.Initiative(t),
		Roles: doctest.Roles(t)[0].Roles, Me: "pseudonym-of-u1",
	}
}

func TestDecisionMatchesTheGoldenFile(t *testing.T) {
	t.Parallel()
	doctest.Golden(t, "decision.it.html.golden", doctest.HTML(t, "it", Decision("it", recordedDecision(t))))
	in := recordedDecision(t)
	in.Public = true
	doctest.Golden(t, "public.it.html.golden", doctest.HTML(t, "it", Decision("it", in)))
}

// A public page contains nothing of a person: no name, no short id, no participant id, no words.
func TestPublicPageNamesNobody(t *testing.T) {
	t.Parallel()

	in := recordedDecision(t)
	in.Public = true
	in.Decision.Charter.Rule.Chair, in.Decision.Charter.Rule.Veto = "pseudonym-of-dir", []string{"pseudonym-of-u2"}
	in.Decision.Charter.Rule.Tie, in.Decision.Charter.Implementer = eventv1.Tie_TIE_CHAIR, "pseudonym-of-p1"
	in.Decision.Contested, in.Decision.ContestedBy, in.Decision.Contest = true, "pseudonym-of-u3", "Parole contestate"
	in.Decision.Disputes = []*apiv1.DisputeView{{
		By: "pseudonym-of-u2", Text: "Parole di prima", SettledBy: "pseudonym-of-p1", How: "Chiarito insieme",
	}}
	in.Decision.Acts[0].Reason = "Un motivo con parole"
	in.Decision.Charter.Ratification, in.Decision.Ratifier = eventv1.Ratification_RATIFICATION_MERIT, "La dottoressa Neri"
	within := doctest.HTML(
		t, "it", Decision("it", Input{Workspace: in.Workspace, Initiative: in.Initiative, Decision: in.Decision}),
	)

	for _, words := range []string{"La dottoressa Neri", "Parole di prima", "Chiarito insieme"} {
		if !strings.Contains(within, words) {
			t.Errorf("who belongs to the group does not read %q", words)
		}
	}

	for _, lang := range doctest.Locales() {
		page := doctest.HTML(t, lang, Decision(lang, in))
		for _, p := range in.Initiative.Participants {
			for _, who := range []string{p.Name, p.Ref, p.Participant} {
				if who != "" && strings.Contains(page, ">"+who) || p.Name != "" && strings.Contains(page, p.Name) ||
					strings.Contains(page, p.Participant) {
					t.Errorf("%s: %s is on the page", lang, who)
				}
			}
		}

		for _, words := range []string{
			"Parole contestate", "Parole di prima", "Chiarito insieme", "Un motivo", "Neri", "dalle 9 alle 12", "Terzo incontro",
		} {
			if strings.Contains(page, words) {
				t.Errorf("%s: %q is on the page", lang, words)
			}
		}

		if !strings.Contains(page, "Aprire il Centro diurno il sabato mattina") ||
			!strings.Contains(page, lang.Say("page/users-strict")) {
			t.Errorf("%s: the question or the role of the users is missing", lang)
		}
	}
}

// During a vote the page hides how others voted, even if the response contains it.
func TestBallotsAreHiddenBeforeTheClose(t *testing.T) {
	t.Parallel()
	in := recordedDecision(t)
	in.Decision.Phase = apiv1.DecisionPhase_DECISION_PHASE_OPEN
	page := doctest.HTML(t, "it", Decision("it", in))
	if strings.Contains(page, "A favore") || !strings.Contains(page, "Ha votato") ||
		!strings.Contains(page, `href="/w/dsm-esempio/d/csm-orari:2026-03-05:apertura/ballot"`) {
		t.Error("a choice shows, or who has voted does not, or the way to the ballot is missing")
	}
}

func TestRuleUsesThePresentTenseUntilTheClose(t *testing.T) {
	t.Parallel()
	const now, was = "Non serve un numero minimo", "Non serviva un numero minimo"
	for phase, want := range map[apiv1.DecisionPhase][2]bool{
		apiv1.DecisionPhase_DECISION_PHASE_POSED: {true, false}, apiv1.DecisionPhase_DECISION_PHASE_OPEN: {true, false},
		apiv1.DecisionPhase_DECISION_PHASE_CLOSED: {false, true},
	} {
		in := recordedDecision(t)
		in.Decision.Phase, in.Decision.Count = phase, nil
		in.Decision.Charter.Rule = &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}
		page := doctest.HTML(t, "it", Decision("it", in))
		if got := [2]bool{strings.Contains(page, now), strings.Contains(page, was)}; got != want {
			t.Errorf("%v: in the present, in the past: %v, want %v", phase, got, want)
		}
	}
}

// The minutes state for each ballot who entered it.
func TestMinutesSayHowEachBallotCameIn(t *testing.T) {
	t.Parallel()

	in := recordedDecision(t)
	in.Decision = proto.CloneOf(in.Decision)
	in.Decision.Phase, in.Decision.Charter, in.Decision.Advice = apiv1.DecisionPhase_DECISION_PHASE_CLOSED, nil, nil
	in.Decision.Electors, in.Decision.Ballots = nil, nil

	for i, b := range []*eventv1.BallotCast{
		{Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_OWN}, {Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED},
		{Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED, EnteredBy: in.Initiative.Participants[0].Participant},
	} {
		b.Participant, b.Choice = in.Initiative.Participants[i].Participant, eventv1.Choice_CHOICE_FOR
		in.Decision.Electors = append(in.Decision.Electors, &eventv1.Elector{
			Participant: b.Participant, Standing: eventv1.Standing_STANDING_BINDING_VOTE,
		})
		in.Decision.Ballots = append(in.Decision.Ballots, b)
	}

	page := doctest.HTML(t, "it", Decision("it", in))
	for _, want := range []string{
		catalogue.Pages.Say("it", "ballot_origin/own"), catalogue.Pages.Say("it", "ballot_origin/confirmed"),
		"Scritto da " + in.Initiative.Participants[0].Name,
	} {
		if want == "" || !strings.Contains(page, want) {
			t.Errorf("%q is not on the page", want)
		}
	}
}

func TestDecision_ExplainsAMissingResult(t *testing.T) {
	t.Parallel()
	in := recordedDecision(t)
	in.Decision.Outcome, in.Decision.Undecided = eventv1.Outcome_OUTCOME_NO_DECISION, "lot_awaited"
	in.Roles = []*apiv1.Judgement{{Who: "users:strict", Role: "other", Reason: "no_decision"}}

	said := doctest.Markdown(t, Decision("en", in))
	if n := strings.Count(said, "A tie: the lot has not been drawn yet."); n != 2 {
		t.Errorf("the reason stands %d times on the page, want it with the result and with the role", n)
	}
}

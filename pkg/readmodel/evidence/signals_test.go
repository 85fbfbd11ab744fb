package evidence_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/evidence/evidencetest"
	"tavolo/pkg/text/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func formatSignals(r *evidencetest.Record, who string) (lines []string) {
	for _, s := range r.Signals(who) {
		lines = append(lines, fmt.Sprintf("%s %v %v %d/%d", s.Code, s.Sessions, s.Items, s.Count, s.Against))
	}
	return lines
}

// discussion is an item on which u1 and p1 speak for the given numbers of seconds.
func discussion(u1, p1 int) string {
	return fmt.Sprintf("id: i\ncontributions:\n  - {by: p1, kind: report, seconds: %d}\n  - {by: u1, kind: statement, seconds: %d}", p1, u1)
}

func TestSignals_LittleVoiceNeedsThreeSessions(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "meeting", "u1 u2 p1 p2", discussion(10, 100)))
	w.importMinutes(meeting("2026-03-12", "meeting", "u1 u2 p1 p2", discussion(10, 100)))

	if got := formatSignals(w.record(), "u1"); len(got) != 0 {
		t.Errorf("after two sessions: signals = %q, want none", got)
	}

	w.importMinutes(meeting("2026-03-19", "meeting", "u1 u2 p1 p2", discussion(14, 100))) // an equal share is 28.5 seconds
	if got, want := formatSignals(w.record(), "u1"), []string{"little_voice [csm:s2026-03-05 csm:s2026-03-12 csm:s2026-03-19] [] 0/0"}; !slices.Equal(got, want) {
		t.Errorf("signals = %q, want %q", got, want)
	}
	if got := formatSignals(w.record(), "p1"); len(got) != 0 {
		t.Errorf("a person who spoke: signals = %q, want none", got)
	}

	w.importMinutes(meeting("2026-03-26", "meeting", "u1 u2 p1 p2", discussion(50, 100)))
	if got := formatSignals(w.record(), "u1"); len(got) != 0 {
		t.Errorf("after a session with an equal part: signals = %q, want none", got)
	}
}

func TestSignals_OnlyExpert(t *testing.T) {
	t.Parallel()
	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "meeting", "u1 f1 p1", discussion(50, 50)))
	w.importMinutes(meeting("2026-03-12", "meeting", "u1 p1 p2", discussion(50, 50)))

	if got, want := formatSignals(w.record(), "u1"), []string{"only_expert [csm:s2026-03-12] [] 0/0"}; !slices.Equal(got, want) {
		t.Errorf("signals = %q, want %q", got, want)
	}
	if got := formatSignals(w.record(), "p1"); len(got) != 0 {
		t.Errorf("a professional: signals = %q, want none", got)
	}
}

func TestSignals_UnansweredAdvice(t *testing.T) {
	t.Parallel()
	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "meeting", "u1 u2 p1", "id: i\ncontributions:\n  - {by: u1, kind: proposal, seconds: 60}\n  - {by: u2, kind: advice, seconds: 60}\n  - {by: p1, kind: statement, seconds: 60, answers: 2}"))

	if got, want := formatSignals(w.record(), "u1"), []string{"advice_unanswered [csm:s2026-03-05] [csm:i] 1/0"}; !slices.Equal(got, want) {
		t.Errorf("signals = %q, want %q", got, want)
	}
	if got := formatSignals(w.record(), "u2"); len(got) != 0 {
		t.Errorf("answered: signals = %q, want none", got)
	}

	soon, _ := w.asOf(day("2026-03-05").Add(29 * 24 * time.Hour))
	if got := formatSignals(soon, "u1"); len(got) != 0 {
		t.Errorf("before thirty days: signals = %q, want none", got)
	}
}

func TestSignals_InvitedLess(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "meeting", "u1 u2 u3 p1", discussion(50, 50)))
	w.importMinutes(meeting("2026-03-12", "meeting", "u1 u2 u3 p1", discussion(50, 50)))
	w.importMinutes(meeting("2026-03-19", "meeting", "u1 u2 p1", discussion(50, 50)))

	if got := formatSignals(w.record(), "u3"); len(got) != 0 {
		t.Errorf("once less: signals = %q, want none", got)
	}

	w.importMinutes(meeting("2026-03-26", "meeting", "u1 u2 p1", discussion(50, 50)))
	if got, want := formatSignals(w.record(), "u3"), []string{"invited_less [] [] 2/4"}; !slices.Equal(got, want) {
		t.Errorf("signals = %q, want %q", got, want)
	}
	if got := formatSignals(w.record(), "u1"); len(got) != 0 {
		t.Errorf("a person who always came: signals = %q, want none", got)
	}
}

func TestEverySignalCodeIsInTheCatalogue(t *testing.T) {
	t.Parallel()
	for _, code := range []evidence.SignalCode{
		evidence.LittleVoice, evidence.OnlyExpert, evidence.OwnAdviceUnanswered, evidence.InvitedLess, evidence.VotesMissed,
	} {
		for _, lang := range []string{catalogue.Italian, catalogue.English} {
			if catalogue.Sentence("signal/"+string(code), lang, nil) == "signal/"+string(code) {
				t.Errorf("%s has no sentence in %s", code, lang)
			}
		}
	}
}

func TestSignals_TellVotesMissedInARow(t *testing.T) {
	t.Parallel()

	var votes []*aggregate.Aggregate
	vote := func(ballots ...string) {
		n := len(votes) + 1
		d := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: fmt.Sprintf("csm:s%d:d1", n)})
		facts := []proto.Message{&eventv1.DecisionPosed{Item: "csm:i1"}, &eventv1.VotingOpened{Electors: []*eventv1.Elector{
			{Participant: "u1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true},
			{Participant: "p1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true},
		}}}

		for _, who := range ballots {
			facts = append(facts, &eventv1.BallotCast{Participant: who, Choice: eventv1.Choice_CHOICE_FOR})
		}

		facts = append(facts, &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED})
		for i, fact := range facts {
			d.Evolve(decider.Fact{Seq: uint64(10*n + i), Event: decidertest.At(decidertest.Now.AddDate(0, 0, n), fact)})
		}

		votes = append(votes, d)
	}

	missed := func(who string) []string {
		return formatSignals(evidencetest.NewRecord("dsm", decidertest.Now.AddDate(0, 1, 0), votes), who)
	}

	vote("u1", "p1")
	vote("p1")
	vote("p1")

	if got := missed("u1"); len(got) != 0 {
		t.Errorf("after two votes: signals = %q, want none", got)
	}

	vote("p1")
	if got, want := missed("u1"), []string{"votes_missed [csm:s2 csm:s3 csm:s4] [] 3/0"}; !slices.Equal(got, want) {
		t.Errorf("signals = %q, want %q", got, want)
	}
	if got := missed("p1"); len(got) != 0 {
		t.Errorf("a person who voted: signals = %q, want none", got)
	}

	vote("u1")
	if got := missed("u1"); len(got) != 0 {
		t.Errorf("after voting again: signals = %q, want none", got)
	}
}

func TestSignals_NewcomerMissedNoInvitation(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "meeting", "u1 u2 p1", discussion(50, 50)))
	w.importMinutes(meeting("2026-03-12", "meeting", "u1 u2 p1", discussion(50, 50)))
	w.importMinutes(meeting("2026-03-19", "meeting", "u1 u2 u3 p1", discussion(50, 50)))
	if got := formatSignals(w.record(), "u3"); len(got) != 0 {
		t.Errorf("signals = %q, want none", got)
	}
}

func TestSignals_OneInvitationOfFourIsTooFew(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.importMinutes(meeting("2026-03-05", "meeting", "u1 u2 u3 p1", discussion(50, 50)))
	for _, date := range []string{"2026-03-12", "2026-03-19", "2026-03-26"} {
		w.importMinutes(meeting(date, "meeting", "u1 u2 p1", discussion(50, 50)))
	}
	if got, want := formatSignals(w.record(), "u3"), []string{"invited_less [] [] 1/4"}; !slices.Equal(got, want) {
		t.Errorf("signals = %q, want %q", got, want)
	}
}

func TestSignals_SecretVotesAreNeverMissed(t *testing.T) {
	t.Parallel()

	for isSecret, want := range map[bool]int{false: 1, true: 0} {
		var votes []*aggregate.Aggregate
		for n := range 3 {
			d := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: fmt.Sprintf("csm:s%d:d1", n)})
			for i, fact := range []proto.Message{
				&eventv1.DecisionPosed{Item: "csm:i1"}, &eventv1.CharterWritten{Charter: &eventv1.Charter{Secret: isSecret}},
				&eventv1.VotingOpened{Electors: []*eventv1.Elector{{Participant: "u1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true}}},
				&eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED},
			} {
				d.Evolve(decider.Fact{Seq: uint64(10*n + i + 1), Event: decidertest.At(decidertest.Now, fact)})
			}
			votes = append(votes, d)
		}

		if got := formatSignals(evidencetest.NewRecord("dsm", decidertest.Now.AddDate(0, 1, 0), votes), "u1"); len(got) != want {
			t.Errorf("three votes without her ballot, secret: %t: signals = %q, want %d", isSecret, got, want)
		}
	}
}

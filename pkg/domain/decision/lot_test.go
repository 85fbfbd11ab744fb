package decision_test

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/multichoice"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const seed = "f3Zk0"

func lotOnDays() (*commandv1.WriteCharter, *eventv1.CharterWritten) {
	rule := &eventv1.Rule{Method: byOne, Tie: eventv1.Tie_TIE_LOT}
	command, written := writeDaysCharter(rule), daysCharter(rule)
	command.Lot, command.LotHash = words, multichoice.SeedHash(seed)
	written.Lot, written.LotHash = sealed, command.LotHash
	return command, written
}

func TestDrawLot_RequiresTheCommittedSeed(t *testing.T) {
	t.Parallel()

	command, written := lotOnDays()
	given(t).When(command).Then(written)
	opened := open(voters("u1", "u2")...)
	opened.LotHash = written.LotHash
	begun := given(t, written)
	if kept := begun.State().Lot.Seed.Sealed; !proto.Equal(kept, sealed) {
		t.Errorf("the seed for the draw is %v, want the sealed one of the rule", kept)
	}
	tied := begun.Given(opened, selects("u1", "sat"), selects("u2", "mon"))
	closedTied := &eventv1.VotingClosed{Outcome: undecided, Reason: tieDeferred, Tied: []string{"sat", "mon"}}
	tied.When(closeVoting).Then(closedTied)
	tied.When(&commandv1.DrawLot{Seed: seed}).Then() // no draw while voting is open

	first := multichoice.LotOrder(seed, []string{"sat", "mon"})[0]
	drawn := &eventv1.LotDrawn{Seed: seed, Winners: []string{first}}
	closed := tied.Given(closedTied)
	closed.When(&commandv1.DrawLot{Seed: seed}).Then(drawn)
	closed.When(&commandv1.DrawLot{Seed: "another"}).Refused("decision/lot-seed")

	// Only imported minutes may report a draw by hand.
	closed.When(&commandv1.DrawLot{Drawn: []string{"sat"}}).Refused("decision/lot-seed")
	closed.Given(drawn).When(&commandv1.DrawLot{Seed: seed}).Then()

	s := closed.Given(drawn).State()
	if s.Outcome != adopted || len(s.Winners) != 1 || s.Winners[0] != first || len(s.Tied) != 0 || len(s.Lot.Among) != 2 || s.Lot.Seq == 0 {
		t.Errorf("got %v, winners %v, tied %v and the lot %+v, want %s adopted by lot", s.Outcome, s.Winners, s.Tied, s.Lot, first)
	}

	// Without a tie.
	tied.Given(selects("u2", "sat"), &eventv1.VotingClosed{
		Outcome: adopted, Winners: []string{"sat"},
	}).When(&commandv1.DrawLot{Seed: seed}).Then()
}

func TestImportedMinutesStateLotsDrawnByHand(t *testing.T) {
	t.Parallel()
	_, written := lotOnDays()
	written.Lot, written.LotHash = nil, nil
	closed := given(t, written).Given(decidertest.By(importer, open(voters("u1", "u2")...)), selects("u1", "sat"), selects("u2", "mon"),
		&eventv1.VotingClosed{Outcome: undecided, Reason: tieDeferred, Tied: []string{"sat", "mon"}})
	closed.When(&commandv1.DrawLot{Drawn: []string{"mon"}}).Then(&eventv1.LotDrawn{Winners: []string{"mon"}})
	closed.When(&commandv1.DrawLot{Drawn: []string{"sun"}}).Refused("decision/lot-among-others")
	closed.When(&commandv1.DrawLot{Drawn: []string{"sat", "mon"}}).Refused("decision/lot-among-others")
}

func TestDrawLot_RefusesAnOptionDrawnTwice(t *testing.T) {
	t.Parallel()

	_, written := lotOnDays()
	written.Lot, written.LotHash, written.Charter.Rule.Places = nil, nil, 2
	closed := given(t, written).Given(decidertest.By(importer, open(voters("u1", "u2", "p1")...)),
		selects("u1", "sat"), selects("u2", "sun"), selects("p1", "mon"),
		&eventv1.VotingClosed{Outcome: undecided, Reason: tieDeferred, Tied: []string{"sat", "sun", "mon"}})

	closed.When(&commandv1.DrawLot{Drawn: []string{"mon", "sat"}}).Then(&eventv1.LotDrawn{Winners: []string{"mon", "sat"}})
	closed.When(&commandv1.DrawLot{Drawn: []string{"mon", "mon"}}).Refused("decision/lot-among-others")
}

// Of two places, one is won and two options are tied for the other. The lot only assigns that one, also in a secret
// vote, which cannot be counted again.
func TestDrawLot_KeepsOptionsAlreadyWon(t *testing.T) {
	t.Parallel()

	_, written := lotOnDays()
	written.Charter.Rule.Method, written.Charter.Rule.Places = approval, 2
	written.Charter.Secret, written.Charter.Boxed = true, true
	s := given(t, written, &eventv1.VotingOpened{Electors: voters(eleven...), Box: box, LotHash: written.LotHash})

	// With six ballots the figures are published, with two they are not.
	for _, people := range [][]string{eleven[:2], eleven[:6]} {
		var ballots []decision.SecretBallot
		for i, who := range people {
			chosen := selects(who, "sat", []string{"sun", "mon"}[i%2])
			if i > 3 { // otherwise the result would be nearly unanimous and its figures would not be published
				chosen.Selection.Marks = chosen.Selection.Marks[1:]
			}
			ballots = append(ballots, decision.SecretBallot{Participant: who, Selection: chosen.Selection, InPerson: true, Receipt: []byte("r-" + who)})
		}

		closed := &eventv1.VotingClosed{Outcome: undecided, Reason: tieDeferred, Winners: []string{"sat"}, Tied: []string{"sun", "mon"},
			Box: &eventv1.BoxOpened{Telling: outcomeOnly, Receipts: receipts(people)}}
		if len(people) >= decision.FewestInSecret {
			closed.Box.Telling, closed.Box.TookPart = allTotals, people
			closed.Box.Options = []*eventv1.OptionFigure{{Option: "sat", Votes: 4}, {Option: "sun", Votes: 3}, {Option: "mon", Votes: 3}, {Option: "none"}}
		}

		s.When(closeWithBallots(s, ballots...)).Then(closed)
		s.Given(closed).When(&commandv1.DrawLot{Seed: seed}).Then(&eventv1.LotDrawn{Seed: seed, Winners: []string{"sat", multichoice.LotOrder(seed, []string{"sun", "mon"})[0]}})
	}
}

// Corrected minutes cannot claim that no decision was made after a lot decided.
func TestCorrectionKeepsLotOfSecretVote(t *testing.T) {
	t.Parallel()

	_, written := lotOnDays()
	written.Charter.Secret, written.Charter.Boxed = true, true
	drawn := multichoice.LotOrder(seed, []string{"sat", "mon"})[0]
	done := given(t, written, &eventv1.VotingOpened{Electors: voters(eleven...), Box: box, LotHash: written.LotHash},
		&eventv1.VotingClosed{Outcome: undecided, Reason: tieDeferred, Tied: []string{"sat", "mon"}, Box: &eventv1.BoxOpened{Telling: outcomeOnly}},
		&eventv1.LotDrawn{Seed: seed, Winners: []string{drawn}})

	// As a corrected minutes file does.
	correct := func(stated eventv1.Outcome, winners ...string) *commandv1.Command {
		rule := writeDaysCharter(&eventv1.Rule{Method: byOne})
		rule.Charter.Secret = true
		return decidertest.Asked(importer, &commandv1.CorrectDecision{Reason: words, Steps: []*commandv1.Command{decidertest.Command(pose), decidertest.Asked(importer, rule), decidertest.Asked(importer, openWith(voters(eleven...)...)),
			decidertest.Asked(importer, &commandv1.ReportTally{Tally: &eventv1.TallyReported{TookPart: eleven}}), decidertest.Asked(importer, &commandv1.CloseVoting{Stated: stated, Winners: winners})}})
	}

	done.When(correct(undecided)).Refused("decision/secret-as-counted")
	done.When(correct(adopted, "sun")).Refused("decision/secret-as-counted")

	if _, err := decision.DecideIn(done.State(), correct(adopted, drawn), decision.Room{Roll: roll}, decidertest.Now); err != nil {
		t.Errorf("correction that states the drawn result = %v, want it accepted", err)
	}
}

func tiedByLot(t *testing.T, opener *eventv1.Actor) decidertest.Scenario[decision.State] {
	t.Helper()

	written := charter(&eventv1.Rule{Method: majority, Tie: eventv1.Tie_TIE_LOT})
	written.Lot, written.LotHash, written.Charter.Due = sealed, multichoice.SeedHash(seed), "2030-01-01"
	opened := open(voters("u1", "u2", "p1", "p2")...)
	opened.LotHash = written.LotHash
	voting := given(t, written).Given(
		decidertest.By(opener, opened), ballot("u1", yes), ballot("u2", yes), ballot("p1", no), ballot("p2", no),
	)
	closed := &eventv1.VotingClosed{
		Outcome: undecided, Reason: tieDeferred,
		Tally: &eventv1.Tally{For: 2, Against: 2},
	}
	voting.When(closeVoting).Then(closed)

	return voting.Given(closed)
}

// winnerByHash draws again as the pages explain it: of the SHA-256 of "seed option", the smallest wins.
func winnerByHash(seed string, people ...string) string {
	return slices.MinFunc(people, func(a, b string) int {
		hashA, hashB := sha256.Sum256([]byte(seed+" "+a)), sha256.Sum256([]byte(seed+" "+b))
		return bytes.Compare(hashA[:], hashB[:])
	})
}

func TestDrawLot_DecidesBetweenYesAndNo(t *testing.T) {
	t.Parallel()

	tied := tiedByLot(t, facilitatorActor)
	if s := tied.State(); !s.AwaitsLot() || s.NoDecisionReason() != "lot_awaited" {
		t.Errorf("Undecided = %s, want lot_awaited", s.NoDecisionReason())
	}

	tied.When(&commandv1.DrawLot{Seed: "another"}).Refused("decision/lot-seed")
	tied.When(&commandv1.DrawLot{Drawn: []string{"for"}}).Refused("decision/lot-seed")

	events, err := decision.DecideIn(
		tied.State(), decidertest.Command(&commandv1.DrawLot{Seed: seed}), decision.Room{Roll: roll}, decidertest.Now,
	)
	if err != nil {
		t.Fatal(err)
	}

	closed := events[0].GetVotingClosed()
	if closed.GetLot().GetSeed() != seed || !slices.Equal(closed.Lot.Winners, []string{winnerByHash(seed, "for", "against")}) {
		t.Fatalf("DrawLot = %v, want a close with the seed and the winner by hash", events)
	}

	tied.Given(closed).When(&commandv1.DrawLot{Seed: seed}).Then()
}

// Both results occur, and programs that do not know the field `lot` read the same outcome.
func TestDrawLot_ClosesTheVoteAgain(t *testing.T) {
	t.Parallel()

	tied := tiedByLot(t, importer)
	for drawn, want := range map[string]eventv1.Outcome{"for": adopted, "against": rejected} {
		events, err := decision.DecideIn(
			tied.State(), decidertest.Asked(importer, &commandv1.DrawLot{Drawn: []string{drawn}}), decision.Room{Roll: roll}, decidertest.Now,
		)
		if err != nil {
			t.Fatal(err)
		}

		// Only an adopted decision has a day by which it is due.
		if closed := events[0].GetVotingClosed(); closed.GetOutcome() != want || closed.Tally.GetFor() != 2 ||
			len(events) != map[string]int{"for": 2, "against": 1}[drawn] {
			t.Errorf("DrawLot for %s = %v, want %v with the same tally, and a due date if adopted", drawn, events, want)
		}

		withoutLot := proto.CloneOf(events[0])
		withoutLot.GetVotingClosed().Lot = nil
		for name, e := range map[string]*eventv1.Event{"knows lots": events[0], "does not": withoutLot} {
			s := tied.State().Clone()
			at := s.ClosedAt
			decision.Evolve(s, decider.Fact{Seq: 99, Event: e})
			if s.Outcome != want || s.Final() != want || s.OutcomeReason != eventv1.OutcomeReason_OUTCOME_REASON_TIE_LOT ||
				!s.ClosedAt.Equal(at) || s.AwaitsLot() {
				t.Errorf("%s, a program that %s: got %v, %v at %v, want %v by lot at %v", drawn, name, s.Outcome, s.OutcomeReason, s.ClosedAt, want, at)
			}
		}
	}

	for _, drawn := range [][]string{{"abstain"}, {"for", "against"}} {
		tied.When(decidertest.Asked(importer, &commandv1.DrawLot{Drawn: drawn})).Refused("decision/lot-among-others")
	}
}

func TestStandingRuleCannotHaveALot(t *testing.T) {
	t.Parallel()
	err := decision.CheckStandingRule(&eventv1.Rule{Method: majority, Tie: eventv1.Tie_TIE_LOT})
	decidertest.Answer{T: t, Err: err}.Refused("decision/lot-in-usual-rule")
}

// After a lot, a corrected ballot that would end the tie cannot change the result.
func TestLotStaysWhenABallotIsClaimed(t *testing.T) {
	t.Parallel()
	done := tiedByLot(t, facilitatorActor).Given(&eventv1.VotingClosed{Outcome: rejected,
		Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_LOT,
		Tally:  &eventv1.Tally{For: 2, Against: 2}, Lot: &eventv1.LotDrawn{Seed: seed, Winners: []string{"against"}}})
	done.When(asParticipant("p1", claimBallot("p1", yes))).Refused("decision/outcome-by-lot")
}

func TestLotStandsOnlyForTheSameTie(t *testing.T) {
	t.Parallel()

	_, written := lotOnDays()
	drawn := given(t, written, open(voters("u1", "u2")...), selects("u1", "sat"), selects("u2", "mon"),
		&eventv1.VotingClosed{Outcome: undecided, Reason: tieDeferred, Tied: []string{"sat", "mon"}}, &eventv1.LotDrawn{Winners: []string{"mon"}},
	).State()
	for claimed, want := range map[string]eventv1.Outcome{"sat": adopted, "sun": undecided} {
		if got := drawn.Recount("u1", &decision.Claim{Selection: selects("u1", claimed).Selection}).Result.Outcome; got != want {
			t.Errorf("if u1 had chosen %s: %v, want %v", claimed, got, want)
		}
	}
}

func TestOpenChoiceHasNoWinnerBeforeItsLot(t *testing.T) {
	t.Parallel()

	rule := &eventv1.Rule{Method: byOne, Places: 2, Tie: eventv1.Tie_TIE_LOT}
	vote := given(t, daysCharter(rule), open(voters("u1", "u2", "u3", "p1")...),
		selects("u1", "sat"), selects("u2", "sat"), selects("u3", "sun"), selects("p1", "mon"))
	events, err := rules.Decide(vote.State(), asFacilitator(closeVoting))
	if err != nil {
		t.Fatal(err)
	}
	if got := events[0].GetVotingClosed(); got.Outcome != undecided || len(got.Winners) > 0 || !slices.Equal(got.Tied, []string{"sun", "mon"}) {
		t.Errorf("the close says %v, want no decision and no winner, with sun and mon tied", got)
	}
}

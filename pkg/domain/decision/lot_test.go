package decision_test

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/options"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const seed = "f3Zk0"

// lotOnDays is a vote on three days in which a lot decides a tie.
func lotOnDays() (*commandv1.WriteCharter, *eventv1.CharterWritten) {
	rule := &eventv1.Rule{Method: byOne, Tie: eventv1.Tie_TIE_LOT}
	asked, written := days(rule), amongDays(rule)
	asked.Lot, asked.LotHash = words, options.SeedHash(seed)
	written.Lot, written.LotHash = sealed, asked.LotHash
	return asked, written
}

func TestDrawLot_RequiresTheCommittedSeed(t *testing.T) {
	t.Parallel()

	asked, written := lotOnDays()
	given(t).When(asked).Then(written)
	opened := open(all("u1", "u2")...)
	opened.LotHash = written.LotHash
	begun := given(t, written)
	level := begun.Given(opened, picks("u1", "sat"), picks("u2", "mon"))
	undecidedYet := &eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED, Tied: []string{"sat", "mon"}}
	level.When(end).Then(undecidedYet)
	level.When(&commandv1.DrawLot{Seed: seed}).Then() // no draw while voting is open

	first := options.Drawn(seed, []string{"sat", "mon"})[0]
	drawn := &eventv1.LotDrawn{Seed: seed, Winners: []string{first}}
	closed := level.Given(undecidedYet)
	closed.When(&commandv1.DrawLot{Seed: seed}).Then(drawn)
	closed.When(&commandv1.DrawLot{Seed: "another"}).Refused("decision/lot-seed")

	// Only imported minutes may report a draw by hand.
	closed.When(&commandv1.DrawLot{Drawn: []string{"sat"}}).Refused("decision/lot-seed")
	closed.Given(drawn).When(&commandv1.DrawLot{Seed: seed}).Then()

	s := closed.Given(drawn).State()
	if s.Outcome != adopted || len(s.Winners) != 1 || s.Winners[0] != first || len(s.Tied) != 0 || len(s.Lot.Among) != 2 || s.Lot.Seq == 0 {
		t.Errorf("%v, won %v, level %v, %+v", s.Outcome, s.Winners, s.Tied, s.Lot)
	}

	// Without a tie.
	level.Given(picks("u2", "sat"), &eventv1.VotingClosed{
		Outcome: adopted, Winners: []string{"sat"},
	}).When(&commandv1.DrawLot{Seed: seed}).Then()
}

func TestImportedMinutesStateLotsDrawnByHand(t *testing.T) {
	t.Parallel()
	_, written := lotOnDays()
	written.Lot, written.LotHash = nil, nil
	closed := given(t, written).Given(decidertest.By(importer, open(all("u1", "u2")...)), picks("u1", "sat"), picks("u2", "mon"),
		&eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED, Tied: []string{"sat", "mon"}})
	closed.When(&commandv1.DrawLot{Drawn: []string{"mon"}}).Then(&eventv1.LotDrawn{Winners: []string{"mon"}})
	closed.When(&commandv1.DrawLot{Drawn: []string{"sun"}}).Refused("decision/lot-among-others")
	closed.When(&commandv1.DrawLot{Drawn: []string{"sat", "mon"}}).Refused("decision/lot-among-others")
}

// Of two places, one is won and two options are tied for the other. The lot only assigns that one, also in a secret
// vote, which cannot be counted again.
func TestDrawLot_KeepsOptionsAlreadyWon(t *testing.T) {
	t.Parallel()

	_, written := lotOnDays()
	written.Charter.Rule.Method, written.Charter.Rule.Places = approval, 2
	written.Charter.Secret, written.Charter.Boxed = true, true
	s := given(t, written, &eventv1.VotingOpened{Electors: all(eleven...), Box: box, LotHash: written.LotHash})

	// With six ballots the figures are published, with two they are not.
	for _, among := range [][]string{eleven[:2], eleven[:6]} {
		var ballots []decision.SecretBallot
		for i, who := range among {
			chosen := picks(who, "sat", []string{"sun", "mon"}[i%2])
			if i > 3 { // otherwise the result would be nearly unanimous and its figures would not be published
				chosen.Selection.Marks = chosen.Selection.Marks[1:]
			}
			ballots = append(ballots, decision.SecretBallot{Participant: who, Selection: chosen.Selection, InPerson: true, Receipt: []byte("r-" + who)})
		}

		closed := &eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED, Winners: []string{"sat"}, Tied: []string{"sun", "mon"},
			Box: &eventv1.BoxOpened{Telling: outcome, Receipts: receipts(among)}}
		if len(among) >= decision.FewestInSecret {
			closed.Box.Telling, closed.Box.TookPart = allTotals, among
			closed.Box.Options = []*eventv1.OptionFigure{{Option: "sat", Votes: 4}, {Option: "sun", Votes: 3}, {Option: "mon", Votes: 3}, {Option: "none"}}
		}

		s.When(counting(s, ballots...)).Then(closed)
		s.Given(closed).When(&commandv1.DrawLot{Seed: seed}).Then(&eventv1.LotDrawn{Seed: seed, Winners: []string{"sat", options.Drawn(seed, []string{"sun", "mon"})[0]}})
	}
}

// Corrected minutes cannot claim that no decision was made after a lot decided.
func TestCorrectionKeepsLotOfSecretVote(t *testing.T) {
	t.Parallel()

	_, written := lotOnDays()
	written.Charter.Secret, written.Charter.Boxed = true, true
	drawn := options.Drawn(seed, []string{"sat", "mon"})[0]
	done := given(t, written, &eventv1.VotingOpened{Electors: all(eleven...), Box: box, LotHash: written.LotHash},
		&eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED, Tied: []string{"sat", "mon"}, Box: &eventv1.BoxOpened{Telling: outcome}},
		&eventv1.LotDrawn{Seed: seed, Winners: []string{drawn}})

	// As a corrected minutes file does.
	correct := func(stated eventv1.Outcome, winners ...string) *commandv1.Command {
		rule := days(&eventv1.Rule{Method: byOne})
		rule.Charter.Secret = true
		return decidertest.Asked(importer, &commandv1.CorrectDecision{Reason: words, Steps: []*commandv1.Command{decidertest.Command(pose), decidertest.Asked(importer, rule), decidertest.Asked(importer, openWith(all(eleven...)...)),
			decidertest.Asked(importer, &commandv1.ReportTally{Tally: &eventv1.TallyReported{TookPart: eleven}}), decidertest.Asked(importer, &commandv1.CloseVoting{Stated: stated, Winners: winners})}})
	}

	done.When(correct(undecided)).Refused("decision/secret-as-counted")
	done.When(correct(adopted, "sun")).Refused("decision/secret-as-counted")

	if _, err := decision.Decide(done.State(), correct(adopted, drawn), roll, decidertest.Now); err != nil {
		t.Errorf("what came out cannot be written down: %v", err)
	}
}

// tiedByLot is a closed vote, two for and two against, in which a lot decides.
func tiedByLot(t *testing.T, opener *eventv1.Actor) decidertest.Scenario[decision.State] {
	t.Helper()

	written := charter(&eventv1.Rule{Method: majority, Tie: eventv1.Tie_TIE_LOT})
	written.Lot, written.LotHash, written.Charter.Due = sealed, options.SeedHash(seed), "2030-01-01"
	opened := open(all("u1", "u2", "p1", "p2")...)
	opened.LotHash = written.LotHash
	voting := given(t, written).Given(
		decidertest.By(opener, opened), ballot("u1", yes), ballot("u2", yes), ballot("p1", no), ballot("p2", no),
	)
	closed := &eventv1.VotingClosed{
		Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED,
		Tally: &eventv1.Tally{For: 2, Against: 2},
	}
	voting.When(end).Then(closed)

	return voting.Given(closed)
}

// smallest draws again as the pages explain it: of the SHA-256 of "seed option", the smallest wins.
func smallest(seed string, among ...string) string {
	return slices.MinFunc(among, func(a, b string) int {
		x, y := sha256.Sum256([]byte(seed+" "+a)), sha256.Sum256([]byte(seed+" "+b))
		return bytes.Compare(x[:], y[:])
	})
}

func TestDrawLot_DecidesBetweenYesAndNo(t *testing.T) {
	t.Parallel()

	level := tiedByLot(t, lead)
	if s := level.State(); !s.AwaitsLot() || s.Undecided() != "lot_awaited" {
		t.Errorf("no lot is awaited: %s", s.Undecided())
	}

	level.When(&commandv1.DrawLot{Seed: "another"}).Refused("decision/lot-seed")
	level.When(&commandv1.DrawLot{Drawn: []string{"for"}}).Refused("decision/lot-seed")

	events, err := decision.Decide(
		level.State(), decidertest.Command(&commandv1.DrawLot{Seed: seed}), roll, decidertest.Now,
	)
	if err != nil {
		t.Fatal(err)
	}

	closed := events[0].GetVotingClosed()
	if closed.GetLot().GetSeed() != seed || !slices.Equal(closed.Lot.Winners, []string{smallest(seed, "for", "against")}) {
		t.Fatalf("%v", events)
	}

	level.Given(closed).When(&commandv1.DrawLot{Seed: seed}).Then()
}

// Both results occur, and programs that do not know the field `lot` read the same outcome.
func TestDrawLot_ClosesTheVoteAgain(t *testing.T) {
	t.Parallel()

	level := tiedByLot(t, importer)
	for drawn, want := range map[string]eventv1.Outcome{"for": adopted, "against": rejected} {
		events, err := decision.Decide(
			level.State(), decidertest.Asked(importer, &commandv1.DrawLot{Drawn: []string{drawn}}), roll, decidertest.Now,
		)
		if err != nil {
			t.Fatal(err)
		}

		// Only an adopted decision has a day by which it is due.
		if closed := events[0].GetVotingClosed(); closed.GetOutcome() != want || closed.Tally.GetFor() != 2 ||
			len(events) != map[string]int{"for": 2, "against": 1}[drawn] {
			t.Errorf("%s: %v", drawn, events)
		}

		without := proto.CloneOf(events[0])
		without.GetVotingClosed().Lot = nil
		for name, e := range map[string]*eventv1.Event{"knows lots": events[0], "does not": without} {
			s := level.State().Clone()
			at := s.ClosedAt
			decision.Evolve(s, decider.Fact{Seq: 99, Event: e})
			if s.Outcome != want || s.Final() != want || s.OutcomeReason != eventv1.OutcomeReason_OUTCOME_REASON_TIE_LOT ||
				!s.ClosedAt.Equal(at) || s.AwaitsLot() {
				t.Errorf("%s, a program that %s: %v %v, closed at %v", drawn, name, s.Outcome, s.OutcomeReason, s.ClosedAt)
			}
		}
	}

	for _, drawn := range [][]string{{"abstain"}, {"for", "against"}} {
		level.When(decidertest.Asked(importer, &commandv1.DrawLot{Drawn: drawn})).Refused("decision/lot-among-others")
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
	done := tiedByLot(t, lead).Given(&eventv1.VotingClosed{Outcome: rejected,
		Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_LOT,
		Tally:  &eventv1.Tally{For: 2, Against: 2}, Lot: &eventv1.LotDrawn{Seed: seed, Winners: []string{"against"}}})
	done.When(seated("p1", claims("p1", yes))).Refused("decision/outcome-by-lot")
}

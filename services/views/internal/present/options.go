package views

import (
	"context"
	"encoding/hex"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Options of a decision, and the result of each after the close.

// optionViews lists the options in order, with decision.NoneOfThese last. It adds figures only after the close.
func optionViews(d *decision.State, open opener) []*apiv1.OptionView {
	if len(d.Options) == 0 {
		return nil
	}

	var all []*apiv1.OptionView
	for _, o := range d.Options {
		all = append(all, &apiv1.OptionView{Id: o.ID, Title: open(o.Title)})
	}

	all = append(all, &apiv1.OptionView{Id: decision.NoneOfThese})
	if d.Phase != decision.Closed {
		return all
	}

	winners, tied := standingWinners(d)
	count, advised := d.Chosen(), d.Advised(func(string) bool { return true })
	for i, o := range all {
		o.Votes, o.Advised = count.Figure(i), advised.Figure(i)
		o.Place, o.Tied = uint32(slices.Index(winners, o.Id)+1), slices.Contains(tied, o.Id)
	}

	return all
}

// lotView returns the lot of a charter that has one: the hash before the vote, and the seed once it was used.
func lotView(d *decision.State) *apiv1.LotView {
	if d.Charter.GetRule().GetTie() != eventv1.Tie_TIE_LOT {
		return nil
	}
	return &apiv1.LotView{Hash: hex.EncodeToString(d.Lot.Hash), Seed: d.Lot.Shown, Among: d.Lot.Among, Awaited: d.AwaitsLot()}
}

// lot returns the seed of a lot to the clerk while the lot is awaited. Before the close it returns no seed.
func (v *Views) lot(ctx context.Context, q *apiv1.LotRequest) (*apiv1.LotResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	a, err := v.mustFold(ctx, q.Workspace, aggregate.Decision, q.Decision)
	if err != nil || !a.Decision.AwaitsLot() {
		return &apiv1.LotResponse{}, err
	}

	answer := &apiv1.LotResponse{}
	return answer, v.words(q.Workspace).twice(ctx, func(open func(decider.Words) string) { answer.Seed = open(a.Decision.Lot.Seed) })
}

// standingWinners returns the adopted options, unless a later act overrides the outcome, and the tied options.
func standingWinners(d *decision.State) (winners, tied []string) {
	if d.Phase == decision.Closed && d.Final() == eventv1.Outcome_OUTCOME_ADOPTED {
		winners = d.Winners
	}
	return winners, d.Tied
}

// optionTitles are the sealed titles of the winning options, followed by those of the tied ones.
type optionTitles []decider.Words

func sealedTitles(d *decision.State) (all optionTitles) {
	winners, tied := standingWinners(d)
	for _, id := range slices.Concat(winners, tied) {
		for _, o := range d.Options {
			if o.ID == id {
				all = append(all, o.Title)
			}
		}
	}

	return all
}

// decrypted returns the decrypted titles, split after the given number of winners.
func (t optionTitles) decrypted(winners int, open opener) (won, level []string) {
	for i, words := range t {
		if says := open(words); i < winners {
			won = append(won, says)
		} else {
			level = append(level, says)
		}
	}

	return won, level
}

// encode encodes the sealed titles for the table of decisions. It returns nil if there are none.
func (t optionTitles) encode() ([]byte, error) {
	if len(t) == 0 {
		return nil, nil
	}

	all := &peoplev1.OpenRequest{}
	for _, words := range t {
		all.Words = append(all.Words, &peoplev1.SealedWords{Commit: words.Commit, Field: words.Field, Sealed: words.Sealed})
	}

	return proto.MarshalOptions{Deterministic: true}.Marshal(all)
}

func decodeTitles(data []byte) (t optionTitles, err error) {
	all := &peoplev1.OpenRequest{}
	if err := proto.Unmarshal(data, all); err != nil {
		return nil, err
	}

	for _, words := range all.Words {
		t = append(t, decider.Words{Commit: words.Commit, Field: words.Field, Sealed: words.Sealed})
	}

	return t, nil
}

// visibleSelection returns a selection as others see it: nil while voting is open.
func visibleSelection(d *decision.State, b decision.Ballot) *eventv1.Selection {
	if d.Phase == decision.Open {
		return nil
	}
	return b.Selection
}

package minutes

import (
	"cmp"
	"maps"
	"slices"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file converts options, and ballots on options, between minutes files and the event log.

// selection converts the elector's choice among options to the Selection that events store. It returns nil if the
// elector made no choice.
func (e *Elector) selection() *eventv1.Selection {
	if !e.pickedOptions() {
		return nil
	}

	selection, marks := &eventv1.Selection{}, e.marksByOption()
	for _, id := range slices.Sorted(maps.Keys(marks)) {
		selection.Marks = append(selection.Marks, &eventv1.Mark{Option: id, Number: uint32(marks[id])})
	}

	return selection
}

// setPickedOptions copies the options that a voter picked into e. For a ranked vote it sets e.Ranking, and each mark's
// Number is a rank. Otherwise it sets e.Choices, and Number is the points given to the option.
func (e *Elector) setPickedOptions(selection *eventv1.Selection, method eventv1.Method) {
	switch {
	case selection == nil: // the elector chose nothing
	case method == eventv1.Method_METHOD_RANKED:
		var ranking Ranking // recorded ranks count from 1, without gaps
		for _, mark := range selection.Marks {
			for len(ranking) < int(mark.Number) {
				ranking = append(ranking, nil)
			}
			rankIndex := mark.Number - 1
			ranking[rankIndex] = append(ranking[rankIndex], mark.Option)
		}
		e.Ranking = &ranking
	default:
		choices := Choices{}
		for _, mark := range selection.Marks {
			choices[mark.Option] = int64(mark.Number) // the dots (points) for the option
		}
		e.Choices = &choices
	}
}

// exportLot returns how a tie in d was broken by drawing lots: the revealed random seed if there is one, and otherwise
// the winners of the draw. It returns nil if no lots were drawn.
func exportLot(d *decision.State) *Lot {
	revealedSeed, isYesNo := d.Lot.Shown, len(d.Options) == 0 // Lot.Shown: the random seed published at the tie-break
	switch {
	case d.Lot.Seq == 0: // no draw is in the event log
		return nil
	case revealedSeed != "":
		return &Lot{Seed: revealedSeed}
	case isYesNo && d.Outcome == eventv1.Outcome_OUTCOME_ADOPTED:
		return &Lot{Drawn: []string{string(ChoiceFor)}}
	case isYesNo:
		return &Lot{Drawn: []string{string(ChoiceAgainst)}}
	}

	lot := &Lot{}
	for _, id := range d.Winners {
		if slices.Contains(d.Lot.Among, id) { // the winner was one of the tied options
			lot.Drawn = append(lot.Drawn, id)
		}
	}

	return lot
}

// exportOptions converts the options of a decision. For a closed secret vote it adds each option's votes and rank,
// because the file has no ballots from which to compute them.
func exportOptions(d *decision.State, decrypt Open) (options []Option) {
	isClosedSecretVote := d.Charter.GetSecret() && d.Phase == decision.Closed
	for i, recorded := range d.Options {
		option := Option{ID: recorded.ID, Title: decrypt(recorded.Title)}
		if isClosedSecretVote {
			option.Votes = int64(d.OptionResult().Figure(i))  // the score of option i
			if d.Outcome == eventv1.Outcome_OUTCOME_ADOPTED { // otherwise no option has won yet
				option.Place = int64(slices.Index(d.Winners, recorded.ID) + 1) // 0 if it is not a winner
			}
		}
		options = append(options, option)
	}

	return options
}

// statedOptionResults returns the result of a secret vote as the file gives it: the votes for each option, and the ids
// of the winning options from first to last.
func statedOptionResults(options []Option) (votes []*eventv1.OptionFigure, winners []string) {
	for _, o := range options {
		if o.Votes > 0 {
			votes = append(votes, &eventv1.OptionFigure{Option: o.ID, Votes: uint64(o.Votes)})
		}
	}

	hasLost := func(o Option) bool { return o.Place == 0 } // Place is the 1-based rank among the winners
	winning := slices.DeleteFunc(slices.Clone(options), hasLost)
	slices.SortStableFunc(winning, func(a, b Option) int { return cmp.Compare(a.Place, b.Place) })

	return votes, mapSlice(winning, func(o Option) string { return o.ID })
}

// optionCommands converts the options of a decision to their form in a command. An option without a title gets its id
// as title.
func optionCommands(options []Option) (converted []*commandv1.Option) {
	for _, o := range options {
		converted = append(converted, &commandv1.Option{Id: o.ID, Title: plaintext(cmp.Or(o.Title, o.ID))})
	}

	return converted
}

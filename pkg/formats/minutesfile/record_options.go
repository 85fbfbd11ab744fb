package minutesfile

import (
	"cmp"
	"maps"
	"slices"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file converts options, and ballots on options, between minutes files and the event log.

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

func (e *Elector) setPickedOptions(selection *eventv1.Selection, method eventv1.Method) {
	switch {
	case selection == nil:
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
			choices[mark.Option] = int64(mark.Number)
		}
		e.Choices = &choices
	}
}

func exportLot(d *decision.State) *Lot {
	revealedSeed, isYesNo := d.Lot.Shown, len(d.Options) == 0
	switch {
	case d.Lot.Seq == 0:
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
		if slices.Contains(d.Lot.Among, id) {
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
			option.Votes = int64(d.OptionResult().Figure(i))
			if d.Outcome == eventv1.Outcome_OUTCOME_ADOPTED {
				option.Place = int64(slices.Index(d.Winners, recorded.ID) + 1) // 0 if it is not a winner
			}
		}
		options = append(options, option)
	}

	return options
}

func statedOptionResults(options []Option) (votes []*eventv1.OptionFigure, winners []string) {
	for _, o := range options {
		if o.Votes > 0 {
			votes = append(votes, &eventv1.OptionFigure{Option: o.ID, Votes: uint64(o.Votes)})
		}
	}

	hasLost := func(o Option) bool { return o.Place == 0 }
	winning := slices.DeleteFunc(slices.Clone(options), hasLost)
	slices.SortStableFunc(winning, func(a, b Option) int { return cmp.Compare(a.Place, b.Place) })

	return votes, mapSlice(winning, func(o Option) string { return o.ID })
}

func optionCommands(options []Option) (converted []*commandv1.Option) {
	for _, o := range options {
		converted = append(converted, &commandv1.Option{Id: o.ID, Title: plaintext(cmp.Or(o.Title, o.ID))})
	}

	return converted
}

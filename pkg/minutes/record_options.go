package minutes

import (
	"cmp"
	"maps"
	"slices"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Conversion of options and choices between files and the record.

// selection returns a person's choice as a recorded selection, or nil if the file has none.
func (e *Elector) selection() *eventv1.Selection {
	if !e.hasChoice() {
		return nil
	}

	x, marks := &eventv1.Selection{}, e.marks()
	for _, id := range slices.Sorted(maps.Keys(marks)) {
		x.Marks = append(x.Marks, &eventv1.Mark{Option: id, Number: uint32(marks[id])})
	}

	return x
}

// setChoice sets an elector's choices from a recorded selection.
func (e *Elector) setChoice(x *eventv1.Selection, method eventv1.Method) {
	switch {
	case x == nil:
	case method == eventv1.Method_METHOD_RANKED:
		order := Ranking{}
		for place := uint32(1); ; place++ {
			var ids []string
			for _, m := range x.Marks {
				if m.Number == place {
					ids = append(ids, m.Option)
				}
			}
			if len(ids) == 0 {
				break
			}
			order = append(order, ids)
		}

		e.Ranking = &order
	default:
		choices := Choices{}
		for _, m := range x.Marks {
			choices[m.Option] = int64(m.Number)
		}
		e.Choices = &choices
	}
}

// lotOf converts a drawn lot to the format. It returns nil if none was drawn.
func lotOf(d *decision.State) *Lot {
	switch {
	case d.Lot.Seq == 0:
		return nil
	case d.Lot.Shown != "":
		return &Lot{Seed: d.Lot.Shown}
	}

	if len(d.Options) == 0 {
		if d.Outcome == eventv1.Outcome_OUTCOME_ADOPTED {
			return &Lot{Drawn: []string{"for"}}
		}
		return &Lot{Drawn: []string{"against"}}
	}

	drawn := &Lot{}
	for _, id := range d.Winners {
		if slices.Contains(d.Lot.Among, id) {
			drawn.Drawn = append(drawn.Drawn, id)
		}
	}

	return drawn
}

func optionsOf(d *decision.State, open Open) (list []Option) {
	secret := d.Charter.GetSecret() && d.Phase == decision.Closed
	for i, o := range d.Options {
		x := Option{ID: o.ID, Title: open(o.Title)}
		if secret {
			x.Votes = int64(d.Chosen().Figure(i))
			if d.Outcome == eventv1.Outcome_OUTCOME_ADOPTED { // otherwise no option has won yet
				x.Place = int64(slices.Index(d.Winners, o.ID) + 1)
			}
		}
		list = append(list, x)
	}

	return list
}

// figures returns the votes for each option of a secret vote as stated in the file, and the winners in the order of
// their places.
func figures(all []Option) (got []*eventv1.OptionFigure, winners []string) {
	for _, o := range all {
		if o.Votes > 0 {
			got = append(got, &eventv1.OptionFigure{Option: o.ID, Votes: uint64(o.Votes)})
		}
	}

	won := slices.DeleteFunc(slices.Clone(all), func(o Option) bool { return o.Place == 0 })
	slices.SortStableFunc(won, func(a, b Option) int { return cmp.Compare(a.Place, b.Place) })

	for _, o := range won {
		winners = append(winners, o.ID)
	}

	return got, winners
}

// optionCommands returns the options for a charter command. An option without a title gets its id as title.
func optionCommands(all []Option) (list []*commandv1.Option) {
	for _, o := range all {
		title := o.Title
		if title == "" {
			title = o.ID
		}
		list = append(list, &commandv1.Option{Id: o.ID, Title: clearText(title)})
	}

	return list
}

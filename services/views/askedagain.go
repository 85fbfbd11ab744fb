package views

import (
	"strings"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// askedAgain explains the latest consent round. It returns nil if people were asked only once.
func askedAgain(d *decision.State, open opener) *apiv1.AskedAgainView {
	again := d.AskedAgain()
	if again == nil {
		return nil
	}

	view := &apiv1.AskedAgainView{}
	if again.Changed {
		view.Before = open(again.Before)
		view.Removed, view.Added = changed(view.Before, open(d.Proposal))
	}

	for _, a := range again.Objections {
		view.Objections = append(view.Objections, &apiv1.ObjectionView{By: a.Objector, Reason: open(a.Words)})
	}

	return view
}

// changed returns the different part of two texts, from the first to the last word that differs.
func changed(before, now string) (removed, added string) {
	was, is := strings.Fields(before), strings.Fields(now)
	for len(was) > 0 && len(is) > 0 && was[0] == is[0] {
		was, is = was[1:], is[1:]
	}

	for len(was) > 0 && len(is) > 0 && was[len(was)-1] == is[len(is)-1] {
		was, is = was[:len(was)-1], is[:len(is)-1]
	}

	return strings.Join(was, " "), strings.Join(is, " ")
}

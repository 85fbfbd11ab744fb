package personal

import (
	"cmp"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
)

// selectionIn returns the options that an open ballot, an advice or a claim marks. No event has those of a secret ballot.
func selectionIn(fact proto.Message) *eventv1.Selection {
	switch fact := fact.(type) {
	case *eventv1.MinutesContested:
		return fact.GetBallot().GetSelection()
	case interface{ GetSelection() *eventv1.Selection }:
		return fact.GetSelection()
	}
	return nil
}

// selectionTexts lists the marked options, each followed by its rank or its dots if the rule has them.
func selectionTexts(
	vote *decision.State, selection *eventv1.Selection, decrypt present.Decrypt,
) (texts []*apiv1.OfOneText) {
	if selection == nil {
		return nil
	}

	marks, numberField := slices.Clone(selection.Marks), ""
	switch vote.Charter.GetRule().GetMethod() {
	case eventv1.Method_METHOD_RANKED:
		numberField = "rank"
		slices.SortStableFunc(marks, func(a, b *eventv1.Mark) int { return cmp.Compare(a.Number, b.Number) })
	case eventv1.Method_METHOD_DOTS:
		numberField = "dots"
	}

	for _, mark := range marks {
		text := &apiv1.OfOneText{Field: "option"}
		if mark.Option == decision.NoneOfThese {
			text = &apiv1.OfOneText{Field: "none", Text: mark.Option}
		} else if i := slices.IndexFunc(vote.Options, func(o decision.Option) bool { return o.ID == mark.Option }); i >= 0 {
			text.Text = decrypt(vote.Options[i].Title)
		}

		texts = append(texts, text)
		if numberField != "" {
			texts = append(texts, &apiv1.OfOneText{Field: numberField, Text: strconv.Itoa(int(mark.Number))})
		}
	}
	return texts
}

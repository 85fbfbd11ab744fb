package present_test

import (
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/jointdocument"
	"tavolo/pkg/text/placeholder"
	"tavolo/services/views/internal/present"
)

func TestPassageSaysWhetherItIsErasedOrLost(t *testing.T) {
	t.Parallel()

	document := &jointdocument.State{Texts: []jointdocument.Text{{Passage: 1, By: "ada"}}}
	for _, note := range []string{placeholder.Erased, placeholder.Lost} {
		got := present.PassageWording(document, &initiative.State{}, 1, func(decider.Words) string { return note })
		if got.Text != note {
			t.Errorf("PassageWording = %q, want %q", got.Text, note)
		}
	}
}

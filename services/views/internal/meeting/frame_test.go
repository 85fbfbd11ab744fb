package meeting

import (
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestEarlierEditionsKeepTheDayOfATask(t *testing.T) {
	t.Parallel()

	approved, draft := &minutesFrame{edition: edition.WithRuleNotes}, &minutesFrame{edition: edition.Current}
	if !approved.printsDueOfTask(false) {
		t.Error("minutes that version 1.7.0 approved lose the day of a task")
	}
	if !draft.printsDueOfTask(true) {
		t.Error("a draft loses the day that a decision got from version 1.7.0")
	}
}

func TestEarlierEditionsKeepTheQuestion(t *testing.T) {
	t.Parallel()

	vote := &decision.State{
		Question: decider.Words{Field: "question", Sealed: &eventv1.Sealed{}},
		Proposal: decider.Words{Field: "text", Sealed: &eventv1.Sealed{}},
	}
	decrypt := func(text decider.Words) string { return text.Field }
	for number, want := range map[uint32]string{edition.WithOwnDeadlines: "question", edition.Current: "text"} {
		if got := (&minutesFrame{edition: number}).wording(vote, decrypt); got != want {
			t.Errorf("edition %d calls the decision by its %s, want its %s", number, got, want)
		}
	}
}

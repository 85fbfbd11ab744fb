package meeting

import (
	"testing"

	"tavolo/internal/wording/edition"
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

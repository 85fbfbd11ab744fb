package decision_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestStoredPaperCodesAreListed(t *testing.T) {
	t.Parallel()

	vote := secretVote(t, eleven,
		&eventv1.PaperCodeGiven{Participant: "u1"}, &eventv1.PaperCodeGiven{Participant: "u2"},
		&eventv1.PaperCodeGiven{Participant: "u1"}, &eventv1.PaperCodeTakenBack{Participant: "u2"},
	).State()

	want := []decision.PaperCode{{Participant: "u1", Ended: true}, {Participant: "u2", Ended: true}, {Participant: "u1"}}
	if diff := cmp.Diff(want, vote.PaperCodes, cmpopts.IgnoreFields(decision.PaperCode{}, "GivenBy", "At")); diff != "" {
		t.Errorf("PaperCodes (-want +got):\n%s", diff)
	}
}

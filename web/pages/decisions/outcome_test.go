package decisions

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestPastVoteGetsNoTimeThatItsMinutesLack(t *testing.T) {
	t.Parallel()

	state := func(hour int, number uint32) string {
		view := viewOfTerms(sampleTerms(t, `method: METHOD_MAJORITY`, ""))
		view.Phase, view.Tally = apiv1.DecisionPhase_DECISION_PHASE_CLOSED, &eventv1.Tally{For: 6, Against: 1}
		view.FromPastMinutes, view.ClosedAt = true, timestamppb.New(time.Date(2026, time.March, 5, hour, 0, 0, 0, italy.Zone))
		return Builder{People: doc.NewGroupPeople(doc.Locale("en").InEdition(number), nil), Decision: view}.State()
	}

	doctest.Want(t, "only a day", state(12, edition.Current), "Voting closed on 5 March 2026.")
	doctest.Want(t, "a stated time", state(18, edition.Current), "Voting closed on 5 March 2026, 18:00.")
	doctest.Want(t, "approved earlier", state(12, edition.WithOwnDeadlines), "Voting closed on 5 March 2026, 12:00.")
}

func TestProofGetsNoTimeThatItsMinutesLack(t *testing.T) {
	t.Parallel()

	view := viewOfTerms(sampleTerms(t, `method: METHOD_MAJORITY`, ""))
	view.FromPastMinutes = true
	noon := timestamppb.New(time.Date(2026, time.March, 5, 12, 0, 0, 0, italy.Zone))
	proof := []*apiv1.Proof{{Events: []string{"voting_closed"}, OccurredAt: noon, RecordedAt: noon}}

	lines := Builder{People: doc.NewGroupPeople("en", nil), Decision: view}.evidenceLines(proof)
	doctest.Want(t, "proof", doc.PlainText(lines[0]), "5 March 2026: Voting closed")
}

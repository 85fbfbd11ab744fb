package decision

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOnlyARepeatedActKeepsItsWriter(t *testing.T) {
	t.Parallel()

	const due = eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE
	before := agreed(&step{Kind: due, Due: "2026-06-01", Owner: "p1"})
	room := Room{Roll: func(string) (Capacity, bool) { return Capacity{}, true }}
	for stated, wantFirstRecorded := range map[*step]uint64{
		{Kind: due, Due: "2026-06-01", Owner: "p1"}: before.Acts[0].Seq,
		{Kind: due, Due: "2026-07-01", Owner: "p1"}: 0,
		{Kind: due, Due: "2026-06-01", Owner: "p2"}: 0,
	} {
		inFile := commandv1.NewCommand(&commandv1.RecordAct{Act: stated})
		inFile.OccurredAt = timestamppb.New(before.Acts[0].At)
		events, err := before.earlierActs().decideStep(agreed(), inFile, room, marchMeeting.AddDate(0, 1, 0))
		if err != nil || events[0].GetActRecorded().FirstRecorded != wantFirstRecorded {
			t.Errorf("%v gives %v and %v, want it first recorded in commit %d", stated, events, err, wantFirstRecorded)
		}
	}
}

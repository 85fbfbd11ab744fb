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
		{Kind: due, Due: "2026-06-01", Owner: "p1"}:                                  before.Acts[0].Seq,
		{Kind: due, Due: "2026-07-01", Owner: "p1"}:                                  0,
		{Kind: due, Due: "2026-06-01", Owner: "p2"}:                                  0,
		{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTED, Due: "2026-06-01", Owner: "p1"}: 0,
	} {
		inFile := commandv1.NewCommand(&commandv1.RecordAct{Act: stated})
		inFile.OccurredAt = timestamppb.New(before.Acts[0].At)
		events, err := before.earlierActs().decideStep(agreed(), inFile, room, marchMeeting.AddDate(0, 1, 0))
		if err != nil || events[0].GetActRecorded().FirstRecorded != wantFirstRecorded {
			t.Errorf("%v gives %v and %v, want it first recorded in commit %d", stated, events, err, wantFirstRecorded)
		}
	}
}

func TestFileChangesOnlyAnswersThatWereWrittenDown(t *testing.T) {
	t.Parallel()

	for by, want := range map[string]bool{"": false, "p1": true} {
		acts := agreed(&step{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, By: by}).Acts
		if got := isFixedAmong(acts, acts[0]); got != want {
			t.Errorf("p1 entered the answer of %q: it stays whatever a file says: %t, want %t", by, got, want)
		}
	}
}

func TestFileKeepsTermsThatItsStepsRepeat(t *testing.T) {
	t.Parallel()

	before := altered(agreed(), func(s *State) { s.Charter.Due, s.Charter.Implementer = "2026-06-01", "p1" })
	for stated, want := range map[*step]string{
		{Due: "2026-06-01", Owner: "p1"}: "p1", {Due: "2026-06-01", Owner: "p2"}: "", {Due: "2026-07-01", Owner: "p1"}: "",
	} {
		if got := before.withTermsBeyondFiles(&eventv1.Charter{}, agreed(stated).Acts).Implementer; got != want {
			t.Errorf("the file says %v: the terms name %q, want %q", stated, got, want)
		}
	}
}

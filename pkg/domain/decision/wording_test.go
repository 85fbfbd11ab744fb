package decision_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestUndoneStepLosesOnlyItsOwnReason(t *testing.T) {
	t.Parallel()

	const notYet = eventv1.ActKind_ACT_KIND_NOT_YET
	news := func(meeting string) *eventv1.ActRecorded {
		return &eventv1.ActRecorded{Kind: notYet, InSession: meeting, Reason: &eventv1.Sealed{KeyId: []byte(meeting)}}
	}
	s := outcomeOf(t, ownDecision, news("a:april"), news("a:may")).State()

	got := s.KeysTakenBack(later(0, &eventv1.ActTakenBack{Sequence: 3, Kind: notYet}))
	if d := cmp.Diff([][]byte{[]byte("a:may")}, got); d != "" {
		t.Errorf("destroyed keys (-want +got):\n%s", d)
	}
}

func TestAnUpgradePublishesNoTextThatOnlyTheGroupRead(t *testing.T) {
	t.Parallel()

	const typed, imported = eventv1.Capacity_CAPACITY_FACILITATOR, eventv1.Capacity_CAPACITY_IMPORT
	for name, test := range map[string]struct {
		feedRules uint32
		by        eventv1.Capacity
		want      string
	}{
		"typed today":                  {eventv1.LatestFeedRules, typed, "text"},
		"typed in version 1.8.0":       {1, typed, "question"},
		"an amendment in past minutes": {1, imported, "text"},
	} {
		commit := &eventv1.Commit{
			RecordedAt: timestamppb.New(time.Unix(0, 0)), FeedRules: test.feedRules, Actor: &eventv1.Actor{Capacity: test.by},
			Events: []*eventv1.Event{
				later(0, &eventv1.DecisionPosed{Question: &eventv1.Sealed{KeyId: []byte("question")}}),
				later(0, &eventv1.ProposalAmended{Text: &eventv1.Sealed{KeyId: []byte("text")}}),
			},
		}

		s := &decision.State{}
		for _, fact := range decider.FactsOf(1, commit) {
			decision.Evolve(s, fact)
		}
		if got := string(s.Wording().Sealed.KeyId); got != test.want {
			t.Errorf("%s: the wording is the %s, want the %s", name, got, test.want)
		}
	}
}

func TestACorrectionPublishesNoTextThatOnlyTheGroupRead(t *testing.T) {
	t.Parallel()

	vote := []*eventv1.Event{
		later(0, &eventv1.DecisionPosed{Question: &eventv1.Sealed{KeyId: []byte("question")}}),
		later(0, &eventv1.ProposalAmended{Text: &eventv1.Sealed{KeyId: []byte("text")}}),
		later(0, &eventv1.VotingOpened{}), later(0, &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED}),
	}
	correction := append([]*eventv1.Event{later(0, &eventv1.DecisionCorrected{})}, vote...)

	for _, rulesOfCorrection := range []uint32{1, eventv1.LatestFeedRules} {
		s := &decision.State{}
		for i, commit := range []*eventv1.Commit{
			{FeedRules: 1, Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, Events: vote},
			{FeedRules: rulesOfCorrection, Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}, Events: correction},
		} {
			commit.RecordedAt = timestamppb.New(time.Unix(0, 0))
			for _, fact := range decider.FactsOf(uint64(i+1), commit) {
				decision.Evolve(s, fact)
			}
		}
		if got := string(s.Wording().Sealed.KeyId); got != "question" {
			t.Errorf("after a correction under feed rules %d, the wording is the %s, want the question", rulesOfCorrection, got)
		}
	}
}

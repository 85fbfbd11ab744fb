package jointdocument

import (
	"slices"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Evolve folds one event into the state.
func Evolve(s *State, f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_JointDocumentCreated:
		s.Created, s.Title = true, f.SealedText("title", e.JointDocumentCreated.Title)
		s.Source = f.SealedText("source", e.JointDocumentCreated.Source)
	case *eventv1.Event_PassageWritten:
		s.applyPassageWritten(e.PassageWritten, f)
	case *eventv1.Event_PassageMoved:
		s.Change++
		oldIndex := s.passageIndex(e.PassageMoved.Passage)
		passage := s.Passages[oldIndex]
		s.Passages = slices.Delete(s.Passages, oldIndex, oldIndex+1)
		newIndex := s.passageIndex(e.PassageMoved.After) + 1 // 0 if the passage moves to the start
		s.Passages = slices.Insert(s.Passages, newIndex, passage)
	case *eventv1.Event_PassageRemoved:
		s.applyPassageRemoved(e.PassageRemoved, f)
	case *eventv1.Event_PassageTabled:
		request := e.PassageTabled
		passage := s.passage(request.Passage)
		passage.Tabled = append(slices.Clone(passage.Tabled), DiscussionRequest{
			Item: request.Item, By: request.By, Seq: f.Seq,
			Disputes: request.Objection != nil, Objection: f.SealedText("objection", request.Objection).By(request.By),
		})
		s.fixShownNumbers()
	case *eventv1.Event_VersionPublished:
		s.Versions = append(s.Versions, Version{At: at, Passages: e.VersionPublished.Passages})
	case *eventv1.Event_EndorsementStated:
		version := &s.Versions[e.EndorsementStated.Version-1]
		version.setEndorsement(Endorsement{EndorsementStated: e.EndorsementStated, At: at})
	}
}

func (s *State) applyPassageWritten(e *eventv1.PassageWritten, f decider.Fact) {
	s.Change++

	revision := Text{
		Passage: e.Passage, Words: f.SealedText("text", e.Text), Pieces: e.Pieces,
		By: e.By, Seq: f.Seq, WrittenAt: f.Event.OccurredAt.AsTime(),
		Item: e.Item, Stated: e.Stated, StatedIn: f.SealedText("stated_in", e.StatedIn),
	}
	if len(e.Replaces) > 0 {
		revision.Replaces = slices.Max(e.Replaces)
	}
	s.Texts = append(s.Texts, revision)

	if s.passage(e.Passage) == nil {
		position := len(s.Passages)
		if i := s.passageIndex(e.After); i >= 0 {
			position = i + 1
		}
		s.Passages = slices.Insert(s.Passages, position, Passage{Number: e.Passage})
	}

	passage := s.passage(e.Passage)
	passage.Texts = append(withoutRevisions(passage.CurrentRevisions(), e.Replaces), e.Number)
	s.retireRevisions(e.Replaces, f.Seq)

	if s.LastShownNumber > 0 {
		s.fixShownNumbers()
	}
}

func (s *State) applyPassageRemoved(e *eventv1.PassageRemoved, f decider.Fact) {
	s.Change++
	passage := s.passage(e.Passage)
	removedRevisions := e.Texts
	for _, number := range passage.CurrentRevisions() {
		if slices.Contains(removedRevisions, number) {
			s.Texts[number-1].RemovedAt = f.Event.OccurredAt.AsTime()
		}
	}
	passage.Texts = withoutRevisions(passage.Texts, removedRevisions)
	s.retireRevisions(removedRevisions, f.Seq)
}

// retireRevisions stores seq, the log sequence at which the revisions were replaced or removed, in their field Until,
// unless that is already set.
func (s *State) retireRevisions(numbers []uint32, seq uint64) {
	for _, number := range numbers {
		if revision := &s.Texts[number-1]; revision.Until == 0 {
			revision.Until = seq
		}
	}
}

func withoutRevisions(numbers, unwanted []uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(numbers), func(number uint32) bool { return slices.Contains(unwanted, number) })
}

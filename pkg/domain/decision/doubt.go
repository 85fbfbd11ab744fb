package decision

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/history"
	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// doubtOutcome records only the first doubt, so that no reader can count them.
func doubtOutcome(s *State) (proto.Message, error) {
	switch h := HistoryOf(s); {
	case !s.IsAdopted() || h.Stage != history.Done:
		return nil, decider.Refuse("decision/seen-before-done")
	case h.IsDoubted:
		return nil, nil
	}
	return &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_DOUBTED}, nil
}

// FewCanDoubt reports whether a doubt would point at its author. Readers rule out those who called the outcome done or
// have seen it. signedIn lists each member with an identity of their own once.
func FewCanDoubt(s *State, signedIn []string, canonicalID func(string) string) bool {
	others := slices.Clone(signedIn)
	for _, act := range s.Acts {
		if act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTED || act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN {
			others = slices.DeleteFunc(others, func(member string) bool {
				return member == canonicalID(act.By) || member == canonicalID(act.Actor.GetParticipant())
			})
		}
	}
	return s.areFewAnswers(int64(len(others)))
}

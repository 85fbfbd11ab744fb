package decision

import (
	"crypto/sha256"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// doubtOutcome records at most two doubts, so that no reader can count them. The second cannot be taken back, because
// it stands for all later ones.
func doubtOutcome(s *State, c *commandv1.DoubtOutcome) (proto.Message, error) {
	h := HistoryOf(s)
	own := slices.IndexFunc(h.Doubts, func(a *followup.Act) bool { return IsLinkSecret(c.Secret, a.UndoHash) })
	switch {
	case c.Undo && own >= 0:
		return &eventv1.ActTakenBack{Sequence: h.Doubts[own].Seq, Kind: eventv1.ActKind_ACT_KIND_DOUBTED}, nil
	case c.Undo:
		return nil, nil
	case !s.IsAdopted() || h.Stage != followup.Done:
		return nil, decider.Refuse("decision/seen-before-done")
	case own >= 0, slices.ContainsFunc(h.Doubts, func(a *followup.Act) bool { return len(a.UndoHash) == 0 }):
		return nil, nil
	}

	doubt := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_DOUBTED}
	if c.Secret != "" && !h.IsDoubted {
		hash := sha256.Sum256([]byte(c.Secret))
		doubt.UndoHash = hash[:]
	}
	return doubt, nil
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

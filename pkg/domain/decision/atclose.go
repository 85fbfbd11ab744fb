package decision

import (
	"cmp"
	"slices"
	"time"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// AtClose returns the state without what became of the outcome after a session closed. What imported minutes state
// stays, whatever its day.
func (s *State) AtClose(sessionID string, closedAt time.Time) *State {
	isLater := func(a Act) bool { return a.InSession != sessionID && !isImport(a.Actor) && a.Written().After(closedAt) }
	isAnswer := func(a Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT && !a.Corrected && !a.Mistaken }

	then := *s
	then.Acts = slices.DeleteFunc(slices.Clone(s.Acts), isLater)
	then.CorrectedActs = slices.DeleteFunc(slices.Clone(s.CorrectedActs), isLater)

	restoreLast := func(matches func(Act) bool) (restored Act) {
		for i, act := range slices.Backward(then.CorrectedActs) {
			if matches(act) {
				then.Acts, then.CorrectedActs = append(then.Acts, act), slices.Delete(then.CorrectedActs, i, i+1)
				return act
			}
		}
		return Act{}
	}

	// An answer that was corrected later still stood, and so did the "done" that went with the correction.
	if slices.ContainsFunc(s.Acts, isAnswer) && !slices.ContainsFunc(then.Acts, isAnswer) {
		answer := restoreLast(isAnswer)
		restoreLast(func(a Act) bool {
			// A meeting's "done" stays when it then rewords its yes.
			stood := a.Seq > answer.Seq || a.InSession == sessionID && !a.Mistaken
			return a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTED && answer.SameAsOutcome && stood
		})
	}
	slices.SortStableFunc(then.Acts, func(a, b Act) int { return cmp.Compare(a.Seq, b.Seq) })
	for i := range then.Acts {
		then.Acts[i].Number = i
	}

	if s.confirmationEdits.SentAt.After(closedAt) {
		then.confirmationEdits = ConfirmationRequest{}
	}
	if s.firstSending().GetAt().AsTime().After(closedAt) {
		then.firstSendings = nil
	}
	if s.AnswersCountedAt.After(closedAt) {
		then.AnswersCounted = nil
	}
	return &then
}

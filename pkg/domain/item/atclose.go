package item

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/latechange"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// AtClose returns a read-only copy with the description that the item had when a session closed, or that the session's
// own notebook has given it since. It returns s if that is today's. closedSeq is the log sequence of the close.
func (s *State) AtClose(sessionID string, closedAt time.Time, closedSeq uint64) *State {
	kept, isCorrected := 0, false
	for i, replaced := range s.Wordings {
		switch {
		case replaced.onlyIn != "" && replaced.onlyIn == sessionID:
			kept, isCorrected = i, true
		case isCorrected: // only another correction in that notebook replaces it
		case replaced.onlyIn != "":
			if kept == i {
				kept++
			}
		// The sequence covers an end that was stated afterwards. The time covers a file, and an entry that arrives late.
		case replaced.untilSeq <= closedSeq || !replaced.Until.After(closedAt) || replaced.correctedIn == sessionID:
			kept = i + 1
		}
	}
	if kept == len(s.Wordings) {
		return s
	}

	then, was := *s, s.Wordings[kept]
	then.Title, then.Minutes, then.Purpose = was.Title, was.minutes, was.purpose
	then.Wordings = slices.Clip(s.Wordings[:kept])
	if isCorrected { // the wordings before it include those of later meetings
		first := slices.IndexFunc(then.Wordings, func(w Wording) bool { return w.untilSeq > closedSeq })
		then.Wordings = slices.Clip(then.Wordings[:max(first, 0)])
	}
	if s.ProposedBy != "" { // a proposer may have asked not to be named
		then.ProposedBy = was.ProposedBy
	}
	return &then
}

func (s *State) evolveDescribed(edit *eventv1.ItemDescribed, f decider.Fact) {
	title := f.SealedText("title", edit.Title)
	s.LateChanges = s.LateChanges.With(f, latechange.ItemChanged, "")
	replaced := Wording{
		Title: s.Title, ProposedBy: s.ProposedBy, Until: f.Event.OccurredAt.AsTime(), minutes: s.Minutes, purpose: s.Purpose,
		untilSeq: f.Seq,
	}

	if edit.KeepsWording && len(s.Wordings) > 0 {
		// As an earlier wording, the corrected title is kept from outsiders like the one that it corrects.
		s.Wordings = append(s.Wordings, Wording{
			Title: title, ProposedBy: edit.ProposedBy, Until: s.Wordings[len(s.Wordings)-1].Until, minutes: edit.Minutes,
			purpose: edit.Purpose, untilSeq: f.Seq, onlyIn: edit.InSession,
		})
	} else {
		replaced.correctedIn = cmp.Or(edit.InSession, f.Event.GetAfterClose().GetSession())
		s.Title, s.Minutes, s.Purpose = title, edit.Minutes, edit.Purpose
	}

	if !edit.KeepsProposer {
		s.Wordings = append(s.Wordings, replaced)
		s.ProposedSeq, s.ProposedBy = f.Seq, edit.ProposedBy
	}
}

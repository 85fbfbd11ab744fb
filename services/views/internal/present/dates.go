package present

import (
	"slices"

	"tavolo/pkg/domain/session"
)

// AnswersDay reports whether an answer to a date poll says anything about a day. A yes also holds for a day that was
// removed and then proposed again.
func AnswersDay(answer session.DatesAnswer, day session.Day) bool {
	return answer.Seq > day.Seq || slices.ContainsFunc(answer.Can, day.StartsAt.Equal)
}

package draft

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// joinPieces marks the suggested decisions that continue the one before, and those that are likely. It also puts the
// suggestions into the order of the document.
func (b *draftBuilder) joinPieces(doc outline, meeting meetingGroup) {
	position := map[sentence]int{}
	for _, next := range doc.allBlocks {
		for _, s := range next.sentences() {
			position[s] = cmp.Or(position[s], len(position)+1)
		}
	}
	positionOf := func(u *apiv1.UnusedText) int { return position[sentence{line: int(u.Line), text: u.Words}] }
	slices.SortStableFunc(b.draft.Unused, func(x, y *apiv1.UnusedText) int {
		return cmp.Or(cmp.Compare(x.Line, y.Line), cmp.Compare(positionOf(x), positionOf(y)))
	})

	var decisions [][]*apiv1.UnusedText
	for _, piece := range b.draft.Unused {
		if piece.Suggestion != decisionSuggestion {
			continue
		}

		if last := len(decisions) - 1; last >= 0 {
			before := decisions[last]
			isNext := positionOf(piece) == positionOf(before[len(before)-1])+1
			if piece.Continues = isNext && continuesDecision(before, piece.Words); piece.Continues {
				decisions[last] = append(before, piece)
				continue
			}
		}
		decisions = append(decisions, []*apiv1.UnusedText{piece})
	}

	for _, pieces := range decisions {
		isLikely := slices.ContainsFunc(pieces, func(piece *apiv1.UnusedText) bool {
			return reportsDecision(withMeetingAsSubject(piece.Words), meeting) || reportsRequestOrOutsideDecision(piece.Words)
		})
		for _, piece := range pieces {
			piece.Likely = isLikely
		}
	}
}

func continuesDecision(before []*apiv1.UnusedText, text string) bool {
	length, hasResult := utf8.RuneCountInString(text), false
	for _, piece := range before {
		length += 1 + utf8.RuneCountInString(piece.Words)
		hasResult = hasResult || statesResult(piece.Words)
	}
	last := before[len(before)-1].Words

	switch {
	case length > maxDecisionText:
		return false
	case strings.HasSuffix(last, ":"), strings.HasSuffix(last, ","), startsLower(text) && !strings.HasSuffix(last, "."):
		return true
	case strings.HasSuffix(before[0].Words, ":") && listMarkPattern().MatchString(text):
		return true
	case !mentionsTopic(newPhrase(text)): // its votes or its result, unless that repeats an earlier one
		return !hasResult || !statesResult(text) || !parseTotals(newPhrase(last)).isEmpty() || parseTotals(newPhrase(text)).isVote()
	case procedurePattern().MatchString(text) && !proposalPattern().MatchString(text), secondsProposal(text, last):
		return !hasResult && proposalPattern().MatchString(before[0].Words)
	}
	return lastWordIn(text) != eventv1.LastWord_LAST_WORD_UNSPECIFIED && !statesResult(text)
}

// membersPattern matches a name for people who may be the whole meeting, or only some of it.
var membersPattern = lazy(`(?i)\b(?:(?:tutti )?i (?:consiglieri|membri|componenti|familiari)(?: presenti)?|tutti i presenti)` +
	`(?: del(?: |la |l')(?:comitato|gruppo|tavolo|consulta|assemblea|commissione|consiglio(?: direttivo)?|direttivo))?\b`)

// participationBodyPattern matches the name of a committee of users, which is usually the group that meets.
var participationBodyPattern = lazy(`(?i)\bcomitato (?:di partecipazione|(?:degli )?utenti(?: e (?:dei )?familiari)?)\b`)

// withMeetingAsSubject reads such a name as the meeting. That is good enough for a suggestion, which a person checks.
func withMeetingAsSubject(text string) string {
	text = participationBodyPattern().ReplaceAllString(text, "gruppo")
	return membersPattern().ReplaceAllString(text, "i presenti")
}

// reportsDecision reports whether a sentence has votes, or a deciding verb that is not clearly another body's.
func reportsDecision(text string, meeting meetingGroup) bool {
	p := newPhrase(text)
	totals := parseTotals(p)
	statement := parseStatement(p, meeting, !totals.isEmpty())

	switch {
	case strings.HasSuffix(text, "?"), statement.certainty == notDecidedInMeeting:
		return totals.isVote()
	case statement.certainty == noDecisionVerb:
		return len(totals.counts) > 0 || statement.unanimous
	}
	return true
}

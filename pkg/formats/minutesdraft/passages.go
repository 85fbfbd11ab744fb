package minutesdraft

import (
	"slices"
	"strings"
	"unicode/utf8"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// maxDecisionText is the longest text of a decision that the client's form accepts, in characters.
const maxDecisionText = 2_000

// passage is a run of parts that may be one outcome: its proposal, its votes and its result.
type passage struct {
	parts  []textPart
	length int // in characters

	decides   bool // a part has a deciding verb
	hasResult bool // a part says that a proposal was adopted, rejected or postponed
	hasVotes  bool
	totals    votes
}

// offerPassages suggests each passage that may be a decision or a request.
func (b *draftBuilder) offerPassages(doc outline, parts []textPart) {
	markParts(doc, parts, b.isEnglish)

	for _, found := range joinParts(doc, parts) {
		isLikely := slices.ContainsFunc(found.parts, func(part textPart) bool { return part.strength == clearSign })

		for i, part := range found.parts {
			offer := &apiv1.UnusedText{
				Line: uint32(part.line), Words: part.text, Suggestion: decisionSuggestion,
				Continues: i > 0, Likely: isLikely, OnlyVotes: part.hasOnlyVotes(),
			}
			if i+1 < len(found.parts) && !startsLower(found.parts[i+1].text) {
				offer.Words = part.withFullStop(doc)
			}
			if i == 0 {
				offer.Item = doc.titleAbove(part.line)
			}

			b.draft.Unused = append(b.draft.Unused, offer)
			b.isInPassage[part.line] = true
		}
	}
}

func joinParts(doc outline, parts []textPart) (passages []*passage) {
	var current *passage
	for i, part := range parts {
		if part.strength == unmarked {
			current = nil
			continue
		}

		isOtherItem := i > 0 && doc.itemAt(part.line) != doc.itemAt(parts[i-1].line)
		if current == nil || isOtherItem || !current.isContinuedBy(part) {
			current = &passage{totals: newVotes()}
			passages = append(passages, current)
		}
		current.add(part)
	}
	return passages
}

func (p *passage) add(part textPart) {
	words := newPhrase(part.text)
	stated, _ := statedOutcomes(words)

	p.parts = append(p.parts, part)
	p.length += utf8.RuneCountInString(part.text) + len(". ")
	p.decides = p.decides || findVerbs(words) != nil
	p.hasVotes = p.hasVotes || part.isBallots || mentionsVotes(words)
	p.hasResult = p.hasResult || len(stated) > 0
	p.totals.merge(parseTotals(words))
}

func (p *passage) isContinuedBy(next textPart) bool {
	first, last := p.parts[0], p.parts[len(p.parts)-1]
	words := newPhrase(next.text)
	totals := parseTotals(words)
	stated, _ := statedOutcomes(words)

	switch {
	case !next.isBallots && p.length+utf8.RuneCountInString(next.text) > maxDecisionText:
		return false
	case next.continues:
		return true
	case p.totals.overlaps(totals), next.isBallots && p.hasVotes: // a second vote
		return false
	case next.hasOnlyVotes():
		return true
	case next.isBareResult(): // "Carried." twice in a row reports two motions
		return !p.hasResult || len(stated) == 0
	case p.decides && totals.isEmpty() && findVerbs(words) == nil && len(findChoices(words)) > 0: // "Longo è contrario."
		return true
	case p.isPutToVote() && next.line == last.line && !ballotPattern().MatchString(next.text) && totals.isEmpty():
		return true
	case next.block.kind == blockRow && last.block.kind == blockRow && next.line != last.line:
		return false
	case resolutionIntroPattern().MatchString(next.text): // "Con 8 voti favorevoli" above "DELIBERA"
		return !p.decides
	case resolutionStartPattern().MatchString(next.text): // one vote adopts a whole list of resolutions
		return p.hasVotes || resolutionIntroPattern().MatchString(last.text)
	case strings.HasSuffix(last.text, ":"), strings.HasSuffix(last.text, ","):
		return true
	case startsLower(next.text) && !strings.HasSuffix(last.text, "."):
		return true
	case strings.HasSuffix(first.text, ":") && next.block.kind == blockBullet:
		return true
	case procedurePattern().MatchString(next.text) && !proposalPattern().MatchString(next.text):
		return !p.hasResult && proposalPattern().MatchString(first.text)
	case everyoneAgrees(words):
		isProposal := proposalPattern().MatchString(first.text) && len(p.parts) == 1 && !statesResult(first.text)
		return isProposal || (p.decides && limitsUnanimity(words) && findVerbs(words) == nil)
	case len(stated) > 0: // the result of the vote before it, or of the proposal that it points back to
		refersBack := proposalNouns.anyIn(words.words) && proposalPattern().MatchString(first.text)
		return !p.hasResult && (refersBack || (p.isPutToVote() && !totals.isVote()))
	}
	return lastWordIn(next.text) != eventv1.LastWord_LAST_WORD_UNSPECIFIED && !statesResult(next.text)
}

// isPutToVote reports whether the passage so far tells of a vote, and decides nothing by its words.
func (p *passage) isPutToVote() bool {
	tellsOfVote := func(part textPart) bool { return ballotPattern().MatchString(part.text) }
	return (p.hasVotes || slices.ContainsFunc(p.parts, tellsOfVote)) && !p.decides
}

package questionnaire

import (
	"slices"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file protects follow-up questions, which are asked only after certain answers to an earlier question. The number
// of answers to a follow-up reveals how many people gave those earlier answers. It must therefore be withheld if the
// earlier question's counts are hidden (docs/rules/asking.md, "What totals reveal").

// Results returns the publishable results of a closed anonymous questionnaire. It applies protectFollowUps again,
// because earlier versions of Tavolo stored results of follow-up questions that must be withheld.
func (s *State) Results() []*eventv1.QuestionResult {
	return s.protectFollowUps(s.Closing.GetResults(), s.Closing.GetAnswered())
}

// protectFollowUps returns the results without the counts of follow-up questions that would reveal a hidden count. A
// follow-up is asked only after certain answers to an earlier question, so its number of answers shows how many people
// gave those. The choice of what to withhold depends only on published data, so it reveals nothing itself.
func (s *State) protectFollowUps(results []*eventv1.QuestionResult, respondents uint32) []*eventv1.QuestionResult {
	if s.OfOrganisations() { // the answers of organisations are not personal data
		return results
	}

	results = slices.Clone(results)
	for _, q := range s.Questions { // in order, so that an earlier question is protected before its follow-ups
		followUpIndex := indexOfResult(results, q.Code)
		earlierIndex := indexOfResult(results, q.AskedIf) // -1 if q is not a follow-up
		if followUpIndex >= 0 && earlierIndex >= 0 {
			results[followUpIndex] = q.protectFollowUp(results[followUpIndex], results[earlierIndex], respondents)
		}
	}

	return results
}

func indexOfResult(results []*eventv1.QuestionResult, question string) int {
	return slices.IndexFunc(results, func(r *eventv1.QuestionResult) bool { return r.Question == question })
}

// protectFollowUp returns the publishable part of the result of the follow-up question q. Only people who gave certain
// answers to an earlier question are asked q, so the counts of q reveal how many gave those answers. The counts are
// kept only where earlier, the published result of the earlier question, already shows that.
func (q *Question) protectFollowUp(result, earlier *eventv1.QuestionResult, respondents uint32) *eventv1.QuestionResult {
	isPublishedInEarlier := map[string]bool{} // by constituency
	for _, subtotal := range earlier.Constituencies {
		isPublishedInEarlier[subtotal.Constituency] = true
	}
	result = proto.CloneOf(result)
	result.Constituencies = slices.DeleteFunc(result.Constituencies, func(subtotal *eventv1.ConstituencyResult) bool {
		return !isPublishedInEarlier[subtotal.Constituency]
	})

	revealsHiddenCount := result.Answered > 0 && !q.triggerCountsArePublic(earlier, respondents)
	isEmpty := result.Answered == 0 && len(result.Constituencies) == 0
	if revealsHiddenCount || isEmpty {
		return q.withheldResult()
	}

	return result
}

// triggerCountsArePublic reports whether readers already know exactly how many people chose each option that triggers
// the follow-up question q. earlier is the published result of the question that has those options.
func (q *Question) triggerCountsArePublic(earlier *eventv1.QuestionResult, respondents uint32) bool {
	if earlier.Answered == 0 { // no overall counts were published, so the counts per constituency must cover everyone
		var coveredRespondents uint32
		for _, c := range earlier.Constituencies {
			coveredRespondents += c.Answered
		}
		return coveredRespondents > 0 && coveredRespondents == respondents
	}

	triggers := q.AnyOf
	isInexactTrigger := func(c *eventv1.OptionCount) bool { return isInexact(c) && slices.Contains(triggers, c.Option) }
	return hasCounts(earlier) && !slices.ContainsFunc(earlier.Counts, isInexactTrigger)
}

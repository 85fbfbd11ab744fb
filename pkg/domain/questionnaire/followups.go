package questionnaire

import (
	"slices"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file protects follow-up questions, which are asked only after certain answers to an earlier question. The number
// of answers to a follow-up reveals how many people gave those earlier answers. It must therefore be withheld if the
// earlier question's counts are hidden (docs/rules/asking.md, "What totals reveal").

// Results returns the publishable results of a closed anonymous questionnaire, from its closing event (s.Closing).
//
// The number of answers to a follow-up question can reveal a hidden count of the question before it. Older versions of
// Tavolo stored such numbers, so Results removes them on every read.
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
		earlierIndex := indexOfResult(results, q.AskedIf)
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
// answers to a parent question are asked q, so the counts of q reveal how many gave those answers. A count is therefore
// kept only if the parent question's published result already has that information.
func (q *Question) protectFollowUp(result, parent *eventv1.QuestionResult, respondents uint32) *eventv1.QuestionResult {
	isPublishedInParent := map[string]bool{}
	for _, subtotal := range parent.Constituencies {
		isPublishedInParent[subtotal.Constituency] = true
	}
	result = proto.CloneOf(result)
	result.Constituencies = slices.DeleteFunc(result.Constituencies, func(subtotal *eventv1.ConstituencyResult) bool {
		return !isPublishedInParent[subtotal.Constituency]
	})

	// The number of answers to a follow-up shows how many people chose the options that lead to it.
	revealsHiddenCount := result.Answered > 0 && !q.audienceSizeIsPublic(parent, respondents)
	if revealsHiddenCount || (result.Answered == 0 && len(result.Constituencies) == 0) {
		return q.withheldResult()
	}

	return result
}

// audienceSizeIsPublic reports whether readers already know exactly how many people were shown the follow-up question
// q. People are shown q after choosing certain options in a parent question. parent is that question's published
// result.
func (q *Question) audienceSizeIsPublic(parent *eventv1.QuestionResult, respondents uint32) bool {
	if parent.Answered == 0 { // the overall counts were withheld, so the counts per constituency must include everyone
		var publishedRespondents uint32
		for _, c := range parent.Constituencies {
			publishedRespondents += c.Answered
		}
		return publishedRespondents > 0 && publishedRespondents == respondents
	}

	leadingOptions := q.AnyOf
	// A count is inexact if it was replaced by "almost all" or "few or none".
	hidesCount := func(c *eventv1.OptionCount) bool { return isInexact(c) && slices.Contains(leadingOptions, c.Option) }
	return hasCounts(parent) && !slices.ContainsFunc(parent.Counts, hidesCount)
}

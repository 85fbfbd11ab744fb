package questionnaire

import (
	"slices"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file protects follow-up questions, which are asked only after certain answers to an earlier question. The number
// of answers to a follow-up reveals how many people gave those earlier answers. It must therefore be withheld if the
// earlier question's counts are hidden (docs/rules/asking.md, "What totals reveal").

// protectFollowUp returns the publishable part of the result of the follow-up question q. Only people who gave certain
// answers to a parent question are asked q, so the counts of q reveal how many gave those answers. A count is therefore
// kept only if the parent question's published result already has that information.
func (q *Question) protectFollowUp(result, parent *eventv1.QuestionResult, respondents uint32) *eventv1.QuestionResult {
	isPublishedInParent := map[string]bool{}
	for _, subtotal := range parent.Constituencies {
		isPublishedInParent[subtotal.Constituency] = q.hasExactLeadingCounts(subtotal.Counts)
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
			if q.hasExactLeadingCounts(c.Counts) {
				publishedRespondents += c.Answered
			}
		}
		return publishedRespondents > 0 && publishedRespondents == respondents
	}

	return hasCounts(parent) && q.hasExactLeadingCounts(parent.Counts)
}

// hasExactLeadingCounts reports whether no option that leads to the follow-up question q has a masked count.
func (q *Question) hasExactLeadingCounts(parentCounts []*eventv1.OptionCount) bool {
	return !slices.ContainsFunc(parentCounts, func(c *eventv1.OptionCount) bool {
		return isInexact(c) && slices.Contains(q.AnyOf, c.Option)
	})
}

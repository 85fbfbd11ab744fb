package questionnaire

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/disclosure"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file replaces the counts that would tell what each person answered (docs/rules/asking.md, "What totals reveal").
// The close does so before it records a result. Every read does so again, because earlier versions recorded more.

// Results returns the publishable results of a closed anonymous questionnaire.
func (s *State) Results() []*eventv1.QuestionResult {
	return s.protect(s.Closing.GetResults(), s.Closing.GetAnswered())
}

// protect returns results that are already protected as they are.
func (s *State) protect(results []*eventv1.QuestionResult, respondents uint32) []*eventv1.QuestionResult {
	if s.OfOrganisations() { // the answers of organisations are not personal data
		return results
	}

	results = slices.Clone(results)
	for _, q := range s.Questions { // in order, so that an earlier question is protected before its follow-ups
		i := indexOfResult(results, q.Code)
		if i < 0 {
			continue
		}

		results[i] = q.masked(results[i])
		if parent := indexOfResult(results, q.AskedIf); parent >= 0 {
			results[i] = q.protectFollowUp(results[i], results[parent], respondents)
		}
	}

	return results
}

func indexOfResult(results []*eventv1.QuestionResult, question string) int {
	return slices.IndexFunc(results, func(r *eventv1.QuestionResult) bool { return r.Question == question })
}

// masked returns a copy of a result in which "all" and "all but one" read alike.
func (q *Question) masked(exact *eventv1.QuestionResult) *eventv1.QuestionResult {
	result := proto.CloneOf(exact)
	if option := q.maskCounts(result.Counts, result.Answered); option != "" {
		result.Telling, result.AlmostAll, result.Counts = eventv1.AnswerTelling_ANSWER_TELLING_ALMOST_ALL, option, nil
	}

	result.Constituencies = slices.DeleteFunc(result.Constituencies, func(side *eventv1.ConstituencyResult) bool {
		return q.maskCounts(side.Counts, side.Answered) != ""
	})

	lacksSide := len(result.Constituencies) < len(exact.Constituencies)
	switch hasTotal := result.Answered > 0; {
	case hasTotal && (lacksSide || !masksSameOptions(result)): // a reader could subtract
		result.Constituencies = nil
	case lacksSide && len(result.Constituencies) == 0:
		return q.withheldResult()
	}

	return result
}

// maskCounts masks each count by itself if several options can be chosen. Otherwise it changes nothing, and returns the
// option that almost all chose, if any.
func (q *Question) maskCounts(counts []*eventv1.OptionCount, answered uint32) (almostAll string) {
	allowsSeveral := q.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL
	for _, count := range counts {
		switch isAlmostAll := disclosure.AlmostAll(count.People, answered); {
		case isInexact(count):
		case isAlmostAll && !allowsSeveral:
			return count.Option
		case isAlmostAll:
			count.People, count.Bound = 0, eventv1.CountBound_COUNT_BOUND_ALMOST_ALL
		case allowsSeveral && disclosure.AlmostNone(count.People):
			count.People, count.Bound = 0, eventv1.CountBound_COUNT_BOUND_FEW_OR_NONE
		}
	}
	return ""
}

// masksSameOptions reports whether each side has exact counts for just the options for which the total has them.
func masksSameOptions(result *eventv1.QuestionResult) bool {
	hasSameBound := func(a, b *eventv1.OptionCount) bool { return a.Bound == b.Bound }
	return !slices.ContainsFunc(result.Constituencies, func(side *eventv1.ConstituencyResult) bool {
		return !slices.EqualFunc(side.Counts, result.Counts, hasSameBound)
	})
}

package minutesfile

import (
	"maps"
	"slices"
	"strconv"
)

// This file validates the sources of an agenda item, which are the questionnaires and focus groups that prepared it.
// Their numbers must add up, and it must be clear which votes each source informed.

// These limits must equal those that the ledger service enforces. TestSourcesAtTheLimitsAreRecorded verifies that.
const (
	maxSources, maxQuestions, maxAnswerOptions = 100, 500, 300
	// ratingLevels is the number of points on the agreement scale.
	ratingLevels = 5
	// To protect respondents, no counts are recorded for a question with fewer than minAnswersForCounts answers.
	minAnswersForCounts = 5
)

func (c *checker) checkSources(item *Item, n *node) {
	sourcesNode, sourceIDs := n.get("sources"), idSet{}
	if sourcesNode != nil && !decodedOK(sourcesNode) {
		return
	}

	c.checkLength(sourcesNode, len(item.Sources), maxSources)

	hasSessionDates := decodedOK(c.root().get("session"))
	for i := range item.Sources {
		source, sourceNode := &item.Sources[i], sourcesNode.entry(i)
		sourceIDs.addUnique(c, source.ID, sourceNode.get("id"), "minutes/duplicate-source")
		if hasSessionDates && source.ClosedOn > toDay(c.file.sessionEnd()) {
			c.report(sourceNode.get("closed_on"), "minutes/source-after-session")
		}
		c.checkRespondents(source, sourceNode)
		c.checkLength(sourceNode.get("questions"), len(source.Questions), maxQuestions)
		for j := range source.Questions {
			c.checkQuestion(source, &source.Questions[j], sourceNode.get("questions").entry(j))
		}
	}

	c.checkDecisionSources(item, n, sourceIDs, hasSessionDates)
}

func (c *checker) checkDecisionSources(item *Item, n *node, sourceIDs idSet, hasSessionDates bool) {
	for j, decisionNode := range decisionNodes(n) {
		if j >= len(item.Decisions) || !decodedOK(decisionNode) || item.Decisions[j].MemberRequest {
			continue
		}

		if listedIDs := item.Decisions[j].Sources; listedIDs != nil {
			for k, id := range *listedIDs {
				if sourceIDs[id] == nil {
					c.report(decisionNode.get("sources").entry(k), "minutes/unknown-source", "id", shorten(id))
				}
			}
			continue
		}

		// The key is omitted. It is required if a source closed during the session, because the dates then do not show
		// whether the source preceded the vote.
		for _, source := range item.Sources {
			closedDuringSession := c.file.closedOnOrAfterSessionDay(source) && source.ClosedOn <= toDay(c.file.sessionEnd())
			if hasSessionDates && closedDuringSession {
				c.report(decisionNode, "minutes/source-same-day", "id", shorten(source.ID))
			}
		}
	}
}

func (c *checker) checkLength(list *node, length, limit int) {
	if length > limit {
		c.report(list, "minutes/list-too-long", "found", strconv.Itoa(length), "most", strconv.Itoa(limit))
	}
}

// checkAtMost reports whether people <= limit. If not, it adds a problem at n. limitKey is the YAML key that holds the
// limit, such as "asked"; the error message quotes it.
func (c *checker) checkAtMost(n *node, people, limit int64, limitKey string) bool {
	if people > limit {
		c.report(n, "minutes/more-than-all",
			"found", formatInt(people), "most", formatInt(limit), "whole", limitKey)
	}
	return people <= limit
}

func (c *checker) checkRespondents(source *Source, n *node) {
	// The counts by constituency are either exact (`answered`) or lower bounds (`answered_at_least`), but not both.
	answeredByGroup, countsNode := source.Answered.By, n.get("answered")
	if source.AnsweredAtLeast != nil {
		if answeredByGroup != nil {
			c.report(n.get("answered_at_least"), "minutes/at-least-without-total")
			return
		}
		answeredByGroup, countsNode = *source.AnsweredAtLeast, n.get("answered_at_least")
		c.checkAtMost(countsNode, answeredByGroup.sum(), source.Answered.Total, "answered")
	}

	// No more people can answer than were asked, overall or in any constituency.
	askedWithoutGroup := source.Asked.count(unknownConstituency)
	if source.Asked != nil && c.checkAtMost(n.get("answered"), source.Answered.Total, source.Asked.sum(), "asked") {
		for _, code := range slices.Sorted(maps.Keys(answeredByGroup)) {
			if code == unknownConstituency {
				continue
			}
			// An invitee whose group was unknown may turn out to belong to this group.
			maxRespondents := source.Asked.count(code) + askedWithoutGroup
			c.checkAtMost(countsNode.get(string(code)), answeredByGroup[code], maxRespondents, "asked."+string(code))
		}
	}

	allGroupsUnknown := source.Asked.sum() == askedWithoutGroup &&
		answeredByGroup.sum() == answeredByGroup[unknownConstituency]
	if allGroupsUnknown && len(source.Respondents) == 0 {
		c.remark(n, "minutes/source-without-constituencies", "id", shorten(source.ID))
	}

	// Respondents who are listed by name require exact counts by constituency, and cannot outnumber the total.
	c.checkParticipantList(source.Respondents, n.get("respondents"))
	if len(source.Respondents) > 0 && !source.hasFullBreakdown() {
		c.report(n.get("respondents"), "minutes/needs-constituencies", "key", "respondents")
	} else {
		c.checkAtMost(n.get("respondents"), int64(len(source.Respondents)), source.Answered.Total, "answered")
	}

	if source.EmployedUsers != nil {
		c.checkEmployedUsers(source, n.get("employed_users"))
	}
}

// checkEmployedUsers validates a questionnaire's counts of service users who are also employees of the department.
// These people are a subset of all service users, so their counts cannot be higher.
func (c *checker) checkEmployedUsers(source *Source, n *node) {
	employeeCounts := source.EmployedUsers
	askedUsers, answeredUsers := source.Asked.count(ConstituencyUser), source.Answered.By[ConstituencyUser]
	if ok := c.checkAtMost(n.get("asked"), employeeCounts.Asked, askedUsers, "asked.user"); !ok {
		return
	}

	switch {
	case employeeCounts.Answered == nil: // the file may omit this count only if it must be 0 or cannot be known
		employeeMayHaveAnswered := employeeCounts.Asked > 0 && answeredUsers > 0
		if employeeMayHaveAnswered && source.hasFullBreakdown() {
			c.report(n, "minutes/employed-answered-missing")
		}
	case source.Answered.By == nil:
		c.report(n.get("answered"), "minutes/needs-constituencies", "key", "employed_users.answered")
	default:
		ok := c.checkAtMost(n.get("answered"), *employeeCounts.Answered, answeredUsers, "answered.user")
		if ok && source.Asked != nil {
			c.checkAtMost(n.get("answered"), *employeeCounts.Answered, employeeCounts.Asked, "employed_users.asked")
		}
	}
}

func (c *checker) checkQuestion(source *Source, question *SourceQuestion, n *node) {
	if !question.hasValidForm(n) {
		c.report(n, "minutes/question-form", "most", strconv.Itoa(maxAnswerOptions))
		return
	}

	if ok := c.checkAtMost(n.get("answered"), question.Answered, source.Answered.Total, "answered"); !ok {
		return
	}

	respondents := question.respondentCount(source)
	counts := question.counts()
	countsSum, isExact := question.sumCounts()
	isMultipleChoice := question.Several
	sumIsConsistent := countsSum == respondents
	if isMultipleChoice {
		sumIsConsistent = countsSum >= respondents
	}

	switch {
	case respondents > source.Answered.Total:
		c.report(n, "minutes/counts-over-total", "found", formatInt(respondents), "most", formatInt(source.Answered.Total))
	case !isExact && !question.isValidlyMasked(respondents):
		c.report(n, "minutes/words-among-counts")
	case isMultipleChoice && int64(slices.Max(counts)) > respondents:
		c.checkAtMost(n.get("options"), int64(slices.Max(counts)), respondents, "answered")
	case isExact && len(counts) > 0 && !sumIsConsistent:
		c.report(n, "minutes/counts-differ", "found", formatInt(countsSum), "answered", formatInt(respondents))
	case respondents > 0 && respondents < minAnswersForCounts: // the import drops such small counts for privacy
		c.remark(n, "minutes/counts-not-recorded")
	}
}

func (q *SourceQuestion) hasValidForm(n *node) bool {
	optionCount, isMultipleChoice := len(q.Options), q.Several
	isScale := n.get("ratings") != nil
	switch {
	case isScale && (len(q.Ratings) != ratingLevels || optionCount > 0):
		return false
	case optionCount == 1, optionCount > maxAnswerOptions:
		return false
	case isMultipleChoice:
		return optionCount > 0
	}
	return q.NoneOfThese == 0 // only multiple choice has the answer "none of these"
}

// isValidlyMasked reports whether the question makes valid use of the privacy placeholders FewOrNone and AlmostAll,
// which replace exact counts.
func (q *SourceQuestion) isValidlyMasked(respondents int64) bool {
	if respondents < minAnswersForCounts {
		return false
	}
	if q.Several {
		return true
	}

	// Drop the counts that are 0 or masked as "few or none". A single count masked as "almost all" must remain.
	remainingCounts := slices.DeleteFunc(q.counts(), func(c Count) bool { return c == FewOrNone || c == 0 })
	return slices.Equal(remainingCounts, []Count{AlmostAll})
}

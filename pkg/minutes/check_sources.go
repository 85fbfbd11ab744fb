package minutes

import (
	"maps"
	"slices"
	"strconv"
)

// Checks of the sources of an item: their numbers must agree, and it must be clear for which votes they count.

// The limits are those of the record (TestSourcesAtTheLimitsAreRecorded).
const (
	maxSources, maxQuestions, maxAnswerOptions = 100, 60, 30
	// degrees is the number of ratings of a statement.
	degrees = 5
	// Counts are recorded from fewAnswers on, and are all exact from manyAnswers on.
	fewAnswers, manyAnswers = 5, 10
)

func (c *checker) checkSources(item *Item, n *node) {
	list, ids := n.get("sources"), idSet{}
	if list != nil && !isDecoded(list) {
		return
	}

	c.checkLength(list, len(item.Sources), maxSources)

	sessionDecoded := isDecoded(c.root().get("session"))
	for i := range item.Sources {
		source, sourceNode := &item.Sources[i], list.entry(i)
		ids.check(c, source.ID, sourceNode.get("id"), "minutes/duplicate-source")
		if sessionDecoded && source.ClosedOn > toDay(c.file.end()) {
			c.refuse(sourceNode.get("closed_on"), "minutes/source-after-session")
		}
		c.checkPeople(source, sourceNode)
		c.checkLength(sourceNode.get("questions"), len(source.Questions), maxQuestions)
		for j := range source.Questions {
			c.checkQuestion(source, &source.Questions[j], sourceNode.get("questions").entry(j))
		}
	}

	c.checkCountedSources(item, n, ids, sessionDecoded)
}

// checkCountedSources checks which sources count for each decision. A file must list them if their days do not tell.
func (c *checker) checkCountedSources(item *Item, n *node, ids idSet, sessionDecoded bool) {
	for j, decisionNode := range decisionNodes(n) {
		if j >= len(item.Decisions) || !isDecoded(decisionNode) {
			continue
		}

		counted := item.Decisions[j].Sources
		if counted != nil {
			for k, id := range *counted {
				if ids[id] == nil {
					c.refuse(decisionNode.get("sources").entry(k), "minutes/unknown-source", "id", shorten(id))
				}
			}
			continue
		}

		for _, s := range item.Sources {
			if sessionDecoded && c.file.closedWithin(s) && s.ClosedOn <= toDay(c.file.end()) {
				c.refuse(decisionNode, "minutes/source-same-day", "id", shorten(s.ID))
			}
		}
	}
}

func (c *checker) checkLength(list *node, found, most int) {
	if found > most {
		c.refuse(list, "minutes/list-too-long", "found", strconv.Itoa(found), "most", strconv.Itoa(most))
	}
}

// checkWithin refuses a number of people that is larger than the one of which they are a part, and reports whether it
// is not. whole names that number.
func (c *checker) checkWithin(n *node, found, most int64, whole string) bool {
	if found > most {
		c.refuse(n, "minutes/more-than-all", "found", formatInt(found), "most", formatInt(most), "whole", whole)
	}
	return found <= most
}

// checkPeople checks who was asked and who answered.
func (c *checker) checkPeople(source *Source, n *node) {
	respondents, respondentsNode := source.Answered.By, n.get("answered")
	if source.AnsweredAtLeast != nil {
		if respondents != nil {
			c.refuse(n.get("answered_at_least"), "minutes/at-least-without-total")
			return
		}
		respondents, respondentsNode = *source.AnsweredAtLeast, n.get("answered_at_least")
		c.checkWithin(respondentsNode, respondents.sum(), source.Answered.Total, "answered")
	}

	if source.Asked != nil && c.checkWithin(n.get("answered"), source.Answered.Total, source.Asked.sum(), "asked") {
		for _, code := range slices.Sorted(maps.Keys(respondents)) {
			if code != "" { // people who were asked without a constituency may have stated one
				asked := source.Asked.count(code) + source.Asked.count("")
				c.checkWithin(respondentsNode.get(string(code)), respondents[code], asked, "asked."+string(code))
			}
		}
	}

	allUndeclared := source.Asked.sum() == source.Asked.count("") && respondents.sum() == respondents[""]
	if allUndeclared && len(source.Respondents) == 0 {
		c.remarkAt(n.line, n.column, n.path(), "minutes/source-without-constituencies", "id", shorten(source.ID))
	}

	c.checkParticipantList(source.Respondents, n.get("respondents"))
	if len(source.Respondents) > 0 && !source.isComplete() {
		c.refuse(n.get("respondents"), "minutes/needs-constituencies", "key", "respondents")
	} else {
		c.checkWithin(n.get("respondents"), int64(len(source.Respondents)), source.Answered.Total, "answered")
	}

	if source.EmployedUsers != nil {
		c.checkEmployed(source, n.get("employed_users"))
	}
}

func (c *checker) checkEmployed(source *Source, n *node) {
	employed, users := source.EmployedUsers, source.Answered.By[ConstituencyUser]
	switch {
	case !c.checkWithin(n.get("asked"), employed.Asked, source.Asked.count(ConstituencyUser), "asked.user"):
	case employed.Answered == nil:
		if employed.Asked > 0 && users > 0 && source.isComplete() {
			c.refuse(n, "minutes/employed-answered-missing")
		}
	case source.Answered.By == nil:
		c.refuse(n.get("answered"), "minutes/needs-constituencies", "key", "employed_users.answered")
	case c.checkWithin(n.get("answered"), *employed.Answered, users, "answered.user") && source.Asked != nil:
		c.checkWithin(n.get("answered"), *employed.Answered, employed.Asked, "employed_users.asked")
	}
}

func (c *checker) checkQuestion(source *Source, question *SourceQuestion, n *node) {
	hasRatings, options := n.get("ratings") != nil, len(question.Options)
	if hasRatings && (len(question.Ratings) != degrees || options > 0) || options == 1 || options > maxAnswerOptions ||
		question.Several && options == 0 || !question.Several && question.NoneOfThese != 0 {
		c.refuse(n, "minutes/question-form", "most", strconv.Itoa(maxAnswerOptions))
		return
	}

	base, counts := question.base(source), question.counts()
	people, exact := question.sum()
	switch {
	case !c.checkWithin(n.get("answered"), question.Answered, source.Answered.Total, "answered"):
	case base > source.Answered.Total:
		c.refuse(n, "minutes/counts-over-total", "found", formatInt(base), "most", formatInt(source.Answered.Total))
	case !exact && !question.hasProtectedForm(base):
		c.refuse(n, "minutes/words-among-counts")
	case question.Several && !c.checkWithin(n.get("options"), int64(slices.Max(counts)), base, "answered"):
	case exact && len(counts) > 0 && (people < base || !question.Several && people > base):
		c.refuse(n, "minutes/counts-differ", "found", formatInt(people), "answered", formatInt(base))
	case base > 0 && base < fewAnswers:
		c.remarkAt(n.line, n.column, n.path(), "minutes/counts-not-recorded")
	}
}

// hasProtectedForm reports whether Tavolo itself would write these words for so many answers.
func (q *SourceQuestion) hasProtectedForm(base int64) bool {
	others := slices.DeleteFunc(q.counts(), func(c Count) bool { return c == FewOrNone || c == 0 })
	return base >= fewAnswers && base < manyAnswers && (q.Several || slices.Equal(others, []Count{AlmostAll}))
}

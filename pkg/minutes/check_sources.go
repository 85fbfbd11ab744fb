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
	timed := isDecoded(c.root().get("session"))
	for i := range item.Sources {
		s, at := &item.Sources[i], list.at(i)
		ids.check(c, s.ID, at.get("id"), "minutes/duplicate-source")
		if timed && s.ClosedOn > dayOf(c.file.end()) {
			c.refuse(at.get("closed_on"), "minutes/source-after-session")
		}
		c.checkPeople(s, at)
		c.checkLength(at.get("questions"), len(s.Questions), maxQuestions)
		for j := range s.Questions {
			c.checkQuestion(s, &s.Questions[j], at.get("questions").at(j))
		}
	}

	for j, at := range decisionNodes(n) {
		if j >= len(item.Decisions) || !isDecoded(at) {
			continue
		}

		counted := item.Decisions[j].Sources
		if counted != nil {
			for k, id := range *counted {
				if ids[id] == nil {
					c.refuse(at.get("sources").at(k), "minutes/unknown-source", "id", shorten(id))
				}
			}
			continue
		}

		for _, s := range item.Sources {
			if timed && c.file.closedWithin(s) && s.ClosedOn <= dayOf(c.file.end()) {
				c.refuse(at, "minutes/source-same-day", "id", shorten(s.ID))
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
		c.refuse(n, "minutes/more-than-all", "found", numberOf(found).value, "most", numberOf(most).value, "whole", whole)
	}
	return found <= most
}

// checkPeople checks who was asked and who answered.
func (c *checker) checkPeople(s *Source, n *node) {
	known, at := s.Answered.By, n.get("answered")
	if s.AnsweredAtLeast != nil {
		if known != nil {
			c.refuse(n.get("answered_at_least"), "minutes/at-least-without-total")
			return
		}
		known, at = *s.AnsweredAtLeast, n.get("answered_at_least")
		c.checkWithin(at, known.sum(), s.Answered.Total, "answered")
	}

	if s.Asked != nil && c.checkWithin(n.get("answered"), s.Answered.Total, s.Asked.sum(), "asked") {
		for _, code := range slices.Sorted(maps.Keys(known)) {
			if code != "" { // people who were asked without a constituency may have stated one
				c.checkWithin(at.get(string(code)), known[code], s.Asked.of(code)+s.Asked.of(""), "asked."+string(code))
			}
		}
	}

	if s.Asked.sum() == s.Asked.of("") && known.sum() == known[""] && len(s.Respondents) == 0 {
		c.remarkAt(n.line, n.column, n.path(), "minutes/source-without-constituencies", "id", shorten(s.ID))
	}

	c.everyone(s.Respondents, n.get("respondents"))
	if len(s.Respondents) > 0 && !s.isComplete() {
		c.refuse(n.get("respondents"), "minutes/needs-constituencies", "key", "respondents")
	} else {
		c.checkWithin(n.get("respondents"), int64(len(s.Respondents)), s.Answered.Total, "answered")
	}

	if s.EmployedUsers != nil {
		c.checkEmployed(s, n.get("employed_users"))
	}
}

func (c *checker) checkEmployed(s *Source, n *node) {
	e, users := s.EmployedUsers, s.Answered.By[ConstituencyUser]
	switch {
	case !c.checkWithin(n.get("asked"), e.Asked, s.Asked.of(ConstituencyUser), "asked.user"):
	case e.Answered == nil:
		if e.Asked > 0 && users > 0 && s.isComplete() {
			c.refuse(n, "minutes/employed-answered-missing")
		}
	case s.Answered.By == nil:
		c.refuse(n.get("answered"), "minutes/needs-constituencies", "key", "employed_users.answered")
	case c.checkWithin(n.get("answered"), *e.Answered, users, "answered.user") && s.Asked != nil:
		c.checkWithin(n.get("answered"), *e.Answered, e.Asked, "employed_users.asked")
	}
}

func (c *checker) checkQuestion(s *Source, q *SourceQuestion, n *node) {
	rated, options := n.get("ratings") != nil, len(q.Options)
	if rated && (len(q.Ratings) != degrees || options > 0) || options == 1 || options > maxAnswerOptions ||
		q.Several && options == 0 || !q.Several && q.NoneOfThese != 0 {
		c.refuse(n, "minutes/question-form", "most", strconv.Itoa(maxAnswerOptions))
		return
	}

	base, counts := q.base(s), q.counts()
	people, exact := q.sum()
	switch {
	case !c.checkWithin(n.get("answered"), q.Answered, s.Answered.Total, "answered"):
	case base > s.Answered.Total:
		c.refuse(n, "minutes/counts-over-total", "found", numberOf(base).value, "most", numberOf(s.Answered.Total).value)
	case !exact && !q.hasProtectedForm(base):
		c.refuse(n, "minutes/words-among-counts")
	case q.Several && !c.checkWithin(n.get("options"), int64(slices.Max(counts)), base, "answered"):
	case exact && len(counts) > 0 && (people < base || !q.Several && people > base):
		c.refuse(n, "minutes/counts-differ", "found", numberOf(people).value, "answered", numberOf(base).value)
	case base > 0 && base < fewAnswers:
		c.remarkAt(n.line, n.column, n.path(), "minutes/counts-not-recorded")
	}
}

// hasProtectedForm reports whether Tavolo itself would write these words for so many answers.
func (q *SourceQuestion) hasProtectedForm(base int64) bool {
	others := slices.DeleteFunc(q.counts(), func(c Count) bool { return c == FewOrNone || c == 0 })
	return base >= fewAnswers && base < manyAnswers && (q.Several || slices.Equal(others, []Count{AlmostAll}))
}

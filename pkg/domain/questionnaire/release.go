package questionnaire

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// fewestToRelease is the smallest number of answers of which readers learn more than that there are few.
	fewestToRelease = 5
	// manyAnswers is the number of answers from which exact counts expose no respondent.
	manyAnswers = 10
)

// SealedAnswers are the answers of one respondent, as read from the box.
type SealedAnswers struct {
	Respondent string
	// Constituency is the one for which the respondent sits now, or "".
	Constituency string
	// WithCode reports that they were sent with a code on paper.
	WithCode bool
	Answers  []*commandv1.SecretAnswer
	// Evidenced is the role that the record of the department proves, or "". AddRoles sets it.
	Evidenced string
}

// Draw separates answers from their respondents. It sorts each list, so that entries of different lists cannot be
// matched, and omits texts that Release would not release. counts reports whether a respondent still counts: those of
// an erased person do not.
func (s *State) Draw(sealed []SealedAnswers, counts func(respondent string) bool) *commandv1.DrawnAnswers {
	d := &commandv1.DrawnAnswers{Box: s.Terms.GetBox().GetId()}
	var rows []Row
	by := map[string]*commandv1.ConstituencyAnswers{}
	for _, x := range sealed {
		if len(x.Answers) == 0 || !counts(x.Respondent) {
			continue
		}

		d.Answered++
		if x.WithCode {
			d.WithCode++
		}

		row := Row{Constituency: x.Constituency, Answers: map[string]Given{}, evidenced: x.Evidenced}
		for _, a := range x.Answers {
			if a.Words != "" {
				text := &commandv1.Text{Form: &commandv1.Text_Clear{Clear: a.Words}}
				d.Texts = append(d.Texts, &commandv1.DrawnText{Question: a.Question, Text: text})
				continue
			}

			answer := &commandv1.SecretAnswer{
				Question: a.Question, Options: slices.Sorted(slices.Values(a.Options)), Number: a.Number,
			}
			row.Answers[a.Question] = Given{answer.Options, answer.Number}
			d.Answers = append(d.Answers, answer)

			if by[x.Constituency] == nil {
				by[x.Constituency] = &commandv1.ConstituencyAnswers{Constituency: x.Constituency}
			}

			by[x.Constituency].Answers = append(by[x.Constituency].Answers, answer)
		}

		rows = append(rows, row)
	}

	d.Roles = s.countRoles(rows)
	fewest := s.fewest()
	texts := map[string]int{}
	for _, t := range d.Texts {
		texts[t.Question]++
	}

	d.Texts = slices.DeleteFunc(d.Texts, func(t *commandv1.DrawnText) bool { return texts[t.Question] < fewest })
	slices.SortFunc(d.Answers, compareMessages)
	slices.SortFunc(d.Texts, compareMessages)

	if s.Terms.GetBreakdown() != eventv1.Breakdown_BREAKDOWN_UNSPECIFIED {
		for _, code := range slices.Sorted(maps.Keys(by)) {
			slices.SortFunc(by[code].Answers, compareMessages)
			d.Constituencies = append(d.Constituencies, by[code])
		}
	}

	if s.Terms.GetAnonymity() == eventv1.Anonymity_ANONYMITY_ANONYMOUS && len(rows) >= fewest {
		d.Rows = &commandv1.Text{Form: &commandv1.Text_Clear{Clear: s.rowsFile(rows)}}
	}

	return d
}

// fewest returns how many answers a question needs so that readers see a result.
func (s *State) fewest() int {
	if s.OfOrganisations() {
		return 1
	}
	return fewestToRelease
}

func compareMessages[M proto.Message](a, b M) int {
	encode := func(m M) []byte {
		data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m) // cannot fail: no message has required fields
		return data
	}
	return bytes.Compare(encode(a), encode(b))
}

// tally counts the answers to one question.
type tally struct {
	people  uint32
	chose   map[string]uint32
	numbers []uint32
}

func (q *Question) tally(answers []*commandv1.SecretAnswer) tally {
	t := tally{chose: map[string]uint32{}}
	for _, a := range answers {
		if a.Question != q.Code {
			continue
		}
		t.people++
		for _, code := range a.Options {
			t.chose[code]++
		}
		if a.Number != nil {
			t.numbers = append(t.numbers, *a.Number)
		}
	}

	return t
}

// Release returns everything that readers learn about answers without names (docs/rules/asking.md).
func (s *State) Release(drawn *commandv1.DrawnAnswers) (all []*eventv1.QuestionResult) {
	for _, q := range s.Questions {
		if q.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE {
			continue
		}

		t := q.tally(drawn.Answers)
		var texts []*eventv1.ReleasedText
		for _, text := range drawn.Texts {
			if text.Question == q.Code {
				texts = append(texts, &eventv1.ReleasedText{Text: text.Text.GetSealed()})
			}
		}

		t.people += uint32(len(texts))
		r := q.release(t, s.fewest())
		r.Texts = texts
		constituencies := s.releaseConstituencies(&q, drawn)

		switch s.Terms.GetBreakdown() {
		case eventv1.Breakdown_BREAKDOWN_TOTAL_FIRST:
			// One constituency would be the total. A bound in the total must not follow from the parts.
			exact := !slices.ContainsFunc(r.Counts, func(c *eventv1.OptionCount) bool { return c.Bound != 0 })
			all := len(constituencies) == q.constituencies(drawn)
			if all && exact && len(constituencies) > 1 && r.Telling == eventv1.AnswerTelling_ANSWER_TELLING_COUNTS {
				r.Constituencies = constituencies
			}
		case eventv1.Breakdown_BREAKDOWN_CONSTITUENCIES_ONLY:
			if len(r.Texts) > 0 {
				break
			}
			r = &eventv1.QuestionResult{Question: q.Code, Telling: eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW}
			if len(constituencies) > 0 {
				r.Telling, r.Constituencies = eventv1.AnswerTelling_ANSWER_TELLING_COUNTS, constituencies
			}
		}

		all = append(all, r)
	}

	return all
}

// release returns the total of a question.
func (q *Question) release(t tally, fewest int) *eventv1.QuestionResult {
	if int(t.people) < fewest || t.people == 0 {
		return &eventv1.QuestionResult{Question: q.Code, Telling: eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW}
	}

	r := &eventv1.QuestionResult{
		Question: q.Code, Telling: eventv1.AnswerTelling_ANSWER_TELLING_COUNTS, Answered: t.people,
	}
	protected := t.people < manyAnswers && fewest > 1

	if q.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
		r.Median = Quantile(t.numbers, 1, 2)
		if !protected {
			r.LowerQuartile, r.UpperQuartile = Quantile(t.numbers, 1, 4), Quantile(t.numbers, 3, 4)
		}
		return r
	}

	for _, o := range q.Options {
		c := &eventv1.OptionCount{Option: o.Code, People: t.chose[o.Code]}
		if protected {
			switch several := q.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL; {
			case several && c.People <= 1:
				c.People, c.Bound = 0, eventv1.CountBound_COUNT_BOUND_FEW_OR_NONE
			case several && c.People >= t.people-1:
				c.People, c.Bound = 0, eventv1.CountBound_COUNT_BOUND_ALMOST_ALL
			case c.People >= t.people-1:
				r.Telling, r.AlmostAll = eventv1.AnswerTelling_ANSWER_TELLING_ALMOST_ALL, o.Code
			}
		}

		r.Counts = append(r.Counts, c)
	}

	if r.AlmostAll != "" {
		r.Counts = nil
	}

	return r
}

// constituencies returns the number of constituencies of which people answered the question.
func (q *Question) constituencies(drawn *commandv1.DrawnAnswers) (n int) {
	for _, c := range drawn.Constituencies {
		if q.tally(c.Answers).people > 0 {
			n++
		}
	}
	return n
}

// releaseConstituencies returns the constituencies that can be released: at least five people answered, and they do not
// all, or all but one, agree.
func (s *State) releaseConstituencies(q *Question, drawn *commandv1.DrawnAnswers) (all []*eventv1.ConstituencyResult) {
	for _, c := range drawn.Constituencies {
		t := q.tally(c.Answers)
		if t.people < fewestToRelease {
			continue
		}

		r, exposes := &eventv1.ConstituencyResult{Constituency: c.Constituency, Answered: t.people}, false
		if q.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
			r.Median = Quantile(t.numbers, 1, 2)
		}

		for _, o := range q.Options {
			people := t.chose[o.Code]
			few := q.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL && people <= 1 && t.people < manyAnswers
			exposes = exposes || people >= t.people-1 || few
			r.Counts = append(r.Counts, &eventv1.OptionCount{Option: o.Code, People: people})
		}

		if !exposes {
			all = append(all, r)
		}
	}

	slices.SortFunc(all, func(a, b *eventv1.ConstituencyResult) int { return cmp.Compare(a.Constituency, b.Constituency) })
	return all
}

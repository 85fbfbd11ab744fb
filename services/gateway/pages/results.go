package pages

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// QuestionResult is the result of a question.
type QuestionResult struct {
	Text, Says string
	// Status says whether the group agrees with a statement, and Constituencies what each constituency answered.
	Status         string
	Constituencies []string
	Options        []OptionCount
	Texts          []string
	// Deletable are the texts that the reader may delete. Value has the question and the number of the text.
	Deletable []FormOption
	// Table replaces the options in a survey of organisations.
	Table *SurveyTable
}

// OptionCount is an option with its count. All is 0 if the number is not released.
type OptionCount struct {
	Text, Count, Who string
	People, All      uint32
}

// StatementsToKeep returns the rated statements, with those chosen on which the group agrees.
func StatementsToKeep(q *apiv1.QuestionnaireView) (all []FormOption) {
	for _, x := range q.Questions {
		if x.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
			all = append(all, FormOption{Value: x.Code, Text: x.Text, Chosen: isAgreed(x)})
		}
	}
	return all
}

// isAgreed reports whether the released result shows that the group agrees with a statement.
func isAgreed(x *apiv1.QuestionView) bool {
	var counts []int
	for i, o := range x.Options {
		if o.AlmostAll { // the two highest degrees
			return i >= len(x.Options)-2
		}
		counts = append(counts, int(o.People))
	}

	return questionnaire.StatusOf(counts) == questionnaire.Agreed
}

// ResultPage builds the page of a questionnaire: its state, and after the close the result and the reply.
func ResultPage(lang string, q *apiv1.QuestionnaireView, people []*apiv1.ParticipantView) QuestionnairePage {
	l := locale(lang)
	page := QuestionnairePage{Kind: l.say("page/ask"), Title: q.Title, Says: l.questionnaireState(q)}
	open := q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	named := q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	organisations := OfOrganisations(q)

	if q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED || open && (!named || organisations) {
		return page
	}
	if q.ForEvaluators {
		page.Says = append(page.Says, l.say("page/ask-for-evaluators"))
	}

	group := newGroupPeople(l, people)
	for _, x := range q.Questions {
		page.Results = append(page.Results, questionResult(group, q, x))
	}

	if organisations && !(q.ForEvaluators && named) {
		l.addTables(q, page.Results)
		if named {
			complete := l.shareWithPercent(uint64(completeRespondents(q)), uint64(len(q.Recipients)))
			page.Says = append(page.Says, l.say("page/ask-complete", "share", complete))
		}
	}

	if r := q.Reply; r != nil {
		page.Reply = []string{l.label(r.Reply), r.Text}
		if r.Due != "" {
			page.Reply = append(page.Reply, l.say("page/ask-reply-by", "day", l.formatDay(r.Due)))
		}
	}

	return page
}

// questionResult returns what was released of the answers to one question.
func questionResult(group people, q *apiv1.QuestionnaireView, x *apiv1.QuestionView) QuestionResult {
	result := QuestionResult{Text: x.Text, Constituencies: group.constituencyResults(x)}
	if x.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
		result.Status = group.statementStatus(x)
	}

	switch {
	case x.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE:
	case q.ForEvaluators && q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED:
	case x.Answered == 0 && len(x.Constituencies) > 0: // constituencies instead of the total
	case x.Telling == eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW:
		result.Says = group.say("page/ask-too-few")
	case x.Answered == 0:
		result.Says = group.say("page/ask-no-answers")
	case x.Telling == eventv1.AnswerTelling_ANSWER_TELLING_ALMOST_ALL:
		for _, o := range x.Options {
			if o.AlmostAll {
				result.Says = group.say("page/ask-almost", "what", group.optionText(x.Kind, o))
			}
		}
	default:
		result.addAnswers(group, q, x)
	}

	return result
}

// addAnswers adds the counts, numbers and texts of a question whose answers were released in full.
func (r *QuestionResult) addAnswers(group people, q *apiv1.QuestionnaireView, x *apiv1.QuestionView) {
	if x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
		r.Says = group.numberResult(x)
	} else if len(x.Options) == 0 && len(x.Texts) == 0 { // the texts are deleted, or not for this reader
		r.Says = group.say("page/ask-answered", "n", n(x.Answered))
	}

	for _, o := range x.Options {
		count := OptionCount{
			Text: group.optionText(x.Kind, o), People: o.People, All: x.Answered, Who: respondentNames(group, q, o.ChosenBy...),
			Count: group.say("page/ask-people", "n", n(o.People), "all", n(x.Answered)),
		}
		if o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
			count.Count, count.All = group.label(o.Bound), 0
		}
		r.Options = append(r.Options, count)
	}

	r.Texts = slices.Clone(x.Texts)
	for _, number := range x.Numbers {
		r.Texts = append(r.Texts, n(number))
	}
	for i, author := range x.Authors {
		r.Texts[i] = respondentNames(group, q, author) + ": " + r.Texts[i]
	}
}

// respondentNames joins the names of participants and organisations.
func respondentNames(group people, q *apiv1.QuestionnaireView, respondents ...string) string {
	var names []string
	for _, respondent := range respondents {
		name := group.name(respondent)
		for _, r := range q.Recipients {
			if r.Respondent == respondent && r.Organisation != "" {
				name = r.Organisation
			}
		}
		names = append(names, name)
	}

	return strings.Join(names, ", ")
}

// OfferToFacilitator adds to the result of a closed questionnaire the forms with which a facilitator deletes a text
// without a name, and proposes an agenda item.
func (p *QuestionnairePage) OfferToFacilitator(q *apiv1.QuestionnaireView) {
	p.Topics = []FormOption{{Text: q.Title}}
	for i, x := range q.Questions {
		if x.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE && x.Text != q.Title {
			p.Topics = append(p.Topics, FormOption{Value: x.Code, Text: x.Text})
		}
		for j, number := range x.TextNumbers {
			text := FormOption{Value: x.Code + "-" + n(number), Text: x.Texts[j]}
			p.Results[i].Deletable = append(p.Results[i].Deletable, text)
		}
	}
}

// ReplyOptions returns the choices for the group's reply.
func ReplyOptions(lang string) (all []FormOption) {
	for _, reply := range []eventv1.AnswerReply{
		eventv1.AnswerReply_ANSWER_REPLY_YES, eventv1.AnswerReply_ANSWER_REPLY_PARTLY, eventv1.AnswerReply_ANSWER_REPLY_NO,
	} {
		all = append(all, FormOption{Value: n(int(reply)), Text: locale(lang).label(reply)})
	}
	return all
}

// numberResult says what the middle answer was and, of many answers, where the middle half lies.
func (l locale) numberResult(x *apiv1.QuestionView) string {
	says := l.say("page/ask-median", "n", l.decimal(x.Median))
	if x.LowerQuartile != x.UpperQuartile {
		says += " " + l.say("page/ask-quartiles", "low", l.decimal(x.LowerQuartile), "high", l.decimal(x.UpperQuartile))
	}
	return says
}

// constituencyResults returns a line for each constituency that can be released.
func (l locale) constituencyResults(x *apiv1.QuestionView) (lines []string) {
	for _, c := range x.Constituencies {
		var parts []string
		for i, o := range c.Counts {
			switch {
			case i >= len(x.Options):
			case o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED:
				parts = append(parts, l.optionText(x.Kind, x.Options[i])+" ("+l.label(o.Bound)+")")
			case o.People > 0:
				parts = append(parts, l.optionText(x.Kind, x.Options[i])+" "+n(o.People))
			}
		}

		if x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
			parts = append(parts, l.say("page/ask-median", "n", l.decimal(c.Median)))
		}

		lines = append(lines, l.constituency(c.Constituency)+" ("+n(c.Answered)+"): "+strings.Join(parts, ", "))
	}

	return lines
}

// statementStatus says whether a group agrees with a statement, and whether constituencies see it differently.
func (l locale) statementStatus(x *apiv1.QuestionView) string {
	var counts []int
	for _, o := range x.Options {
		if o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED || o.AlmostAll {
			return ""

		}
		counts = append(counts, int(o.People))
	}

	var byConstituency [][]int
	for _, c := range x.Constituencies {
		var degrees []int
		for _, o := range c.Counts {
			if o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
				return ""
			}
			degrees = append(degrees, int(o.People))
		}
		byConstituency = append(byConstituency, degrees)
	}

	says := ""
	switch questionnaire.StatusOf(counts) {
	case questionnaire.Agreed:
		says = l.say("page/ask-agreed")
	case questionnaire.Refused:
		says = l.say("page/ask-refused")
	case questionnaire.Undecided:
		says = l.say("page/ask-undecided")
	}

	if questionnaire.ConstituenciesDiffer(byConstituency) {
		says = strings.TrimSpace(says + " " + l.say("page/ask-differ"))
	}

	return says
}

// WithoutNames removes from a result who answered what, for readers outside the group.
func WithoutNames(q *apiv1.QuestionnaireView) *apiv1.QuestionnaireView {
	if q.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
		return q
	}

	q.Recipients = nil
	for _, x := range q.Questions {
		x.Texts, x.Authors, x.Numbers = nil, nil, nil
		for _, o := range x.Options {
			o.ChosenBy = nil
		}
	}

	return q
}

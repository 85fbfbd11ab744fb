package questionnaires

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// QuestionResult is the result of a question.
type QuestionResult struct {
	Text, Summary string
	// Status says whether the group agrees with a statement, and Constituencies what each constituency answered.
	Status         string
	Constituencies []string
	Options        []OptionCount
	Texts          []string
	// Deletable are the texts that the reader may delete. Value has the question and the number of the text.
	Deletable []forms.Option
	// Table replaces the options in a survey of organisations.
	Table *SurveyTable
}

// OptionCount is an option with its count. All is 0 if the number is not released.
type OptionCount struct {
	Text, Count, Names string
	People, Total      uint32
}

// statementsToKeep returns the rated statements, with those chosen on which the group agrees.
func statementsToKeep(q *apiv1.QuestionnaireView) (all []forms.Option) {
	for _, x := range q.Questions {
		if x.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
			all = append(all, forms.Option{Value: x.Code, Text: x.Text, Chosen: isAgreed(x)})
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

// resultPage builds the page of a questionnaire: its state, and after the close the result and the reply.
func resultPage(l doc.Locale, q *apiv1.QuestionnaireView, people []*apiv1.ParticipantView) Page {
	page := Page{Kind: l.Say("page/ask"), Title: q.Title, Notes: StateNotes(l, q)}
	open := q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	named := q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	organisations := asksOrganisations(q)

	if q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED || open && (!named || organisations) {
		return page
	}
	if q.ForEvaluators {
		page.Notes = append(page.Notes, l.Say("page/ask-for-evaluators"))
	}

	group := doc.NewGroupPeople(l, people)
	for _, x := range q.Questions {
		page.Results = append(page.Results, questionResult(group, q, x))
	}

	if organisations && !(q.ForEvaluators && named) {
		addTables(l, q, page.Results)
		if named {
			complete := shareWithPercent(l, uint64(completeRespondents(q)), uint64(len(q.Recipients)))
			page.Notes = append(page.Notes, l.Say("page/ask-complete", "share", complete))
		}
	}

	if r := q.Reply; r != nil {
		page.Reply = []string{l.Label(r.Reply), r.Text}
		if r.Due != "" {
			page.Reply = append(page.Reply, l.Say("page/ask-reply-by", "day", l.FormatDay(r.Due)))
		}
	}

	return page
}

// questionResult returns what was released of the answers to one question.
func questionResult(group doc.People, q *apiv1.QuestionnaireView, x *apiv1.QuestionView) QuestionResult {
	result := QuestionResult{Text: x.Text, Constituencies: constituencyResults(group.Locale, x)}
	if x.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
		result.Status = statementStatus(group.Locale, x)
	}

	switch {
	case x.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE:
	case q.ForEvaluators && q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED:
	case x.Answered == 0 && len(x.Constituencies) > 0: // constituencies instead of the total
	case x.Telling == eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW:
		result.Summary = group.Say("page/ask-too-few")
	case x.Answered == 0:
		result.Summary = group.Say("page/ask-no-answers")
	case x.Telling == eventv1.AnswerTelling_ANSWER_TELLING_ALMOST_ALL:
		for _, o := range x.Options {
			if o.AlmostAll {
				result.Summary = group.Say("page/ask-almost", "what", OptionText(group.Locale, x.Kind, o))
			}
		}
	default:
		result.addAnswers(group, q, x)
	}

	return result
}

// addAnswers adds the counts, numbers and texts of a question whose answers were released in full.
func (r *QuestionResult) addAnswers(group doc.People, q *apiv1.QuestionnaireView, x *apiv1.QuestionView) {
	if x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
		r.Summary = numberResult(group.Locale, x)
	} else if len(x.Options) == 0 && len(x.Texts) == 0 { // the texts are deleted, or not for this reader
		r.Summary = group.Say("page/ask-answered", "n", doc.Itoa(x.Answered))
	}

	for _, o := range x.Options {
		count := OptionCount{
			Text: OptionText(group.Locale, x.Kind, o), People: o.People, Total: x.Answered,
			Names: respondentNames(group, q, o.ChosenBy...),
			Count: group.Say("page/ask-people", "n", doc.Itoa(o.People), "all", doc.Itoa(x.Answered)),
		}
		if o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
			count.Count, count.Total = group.Label(o.Bound), 0
		}
		r.Options = append(r.Options, count)
	}

	r.Texts = slices.Clone(x.Texts)
	for _, number := range x.Numbers {
		r.Texts = append(r.Texts, doc.Itoa(number))
	}
	for i, author := range x.Authors {
		r.Texts[i] = respondentNames(group, q, author) + ": " + r.Texts[i]
	}
}

// respondentNames joins the names of participants and organisations.
func respondentNames(group doc.People, q *apiv1.QuestionnaireView, respondents ...string) string {
	var names []string
	for _, respondent := range respondents {
		name := group.Name(respondent)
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
func (p *Page) OfferToFacilitator(q *apiv1.QuestionnaireView) {
	p.Topics = []forms.Option{{Text: q.Title}}
	for i, x := range q.Questions {
		if x.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE && x.Text != q.Title {
			p.Topics = append(p.Topics, forms.Option{Value: x.Code, Text: x.Text})
		}
		for j, number := range x.TextNumbers {
			text := forms.Option{Value: x.Code + "-" + doc.Itoa(number), Text: x.Texts[j]}
			p.Results[i].Deletable = append(p.Results[i].Deletable, text)
		}
	}
}

// replyOptions returns the choices for the group's reply.
func replyOptions(l doc.Locale) (all []forms.Option) {
	for _, reply := range []eventv1.AnswerReply{
		eventv1.AnswerReply_ANSWER_REPLY_YES, eventv1.AnswerReply_ANSWER_REPLY_PARTLY, eventv1.AnswerReply_ANSWER_REPLY_NO,
	} {
		all = append(all, forms.Option{Value: doc.Itoa(int(reply)), Text: l.Label(reply)})
	}
	return all
}

// numberResult says what the middle answer was and, of many answers, where the middle half lies.
func numberResult(l doc.Locale, x *apiv1.QuestionView) string {
	says := l.Say("page/ask-median", "n", l.Decimal(x.Median))
	if x.LowerQuartile != x.UpperQuartile {
		says += " " + l.Say("page/ask-quartiles", "low", l.Decimal(x.LowerQuartile), "high", l.Decimal(x.UpperQuartile))
	}
	return says
}

// constituencyResults returns a line for each constituency that can be released.
func constituencyResults(l doc.Locale, x *apiv1.QuestionView) (lines []string) {
	for _, c := range x.Constituencies {
		var parts []string
		for i, o := range c.Counts {
			switch {
			case i >= len(x.Options):
			case o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED:
				parts = append(parts, OptionText(l, x.Kind, x.Options[i])+" ("+l.Label(o.Bound)+")")
			case o.People > 0:
				parts = append(parts, OptionText(l, x.Kind, x.Options[i])+" "+doc.Itoa(o.People))
			}
		}

		if x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
			parts = append(parts, l.Say("page/ask-median", "n", l.Decimal(c.Median)))
		}

		lines = append(lines, l.Constituency(c.Constituency)+" ("+doc.Itoa(c.Answered)+"): "+strings.Join(parts, ", "))
	}

	return lines
}

// statementStatus says whether a group agrees with a statement, and whether constituencies see it differently.
func statementStatus(l doc.Locale, x *apiv1.QuestionView) string {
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
		says = l.Say("page/ask-agreed")
	case questionnaire.Refused:
		says = l.Say("page/ask-refused")
	case questionnaire.Undecided:
		says = l.Say("page/ask-undecided")
	}

	if questionnaire.ConstituenciesDiffer(byConstituency) {
		says = strings.TrimSpace(says + " " + l.Say("page/ask-differ"))
	}

	return says
}

// withoutNames removes from a result who answered what, for readers outside the group.
func withoutNames(q *apiv1.QuestionnaireView) *apiv1.QuestionnaireView {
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

// OptionText returns the text of an option. Degrees of a scale and "none of these" have words of their own.
func OptionText(l doc.Locale, kind eventv1.QuestionKind, o *apiv1.OptionResult) string {
	switch {
	case kind == eventv1.QuestionKind_QUESTION_KIND_SCALE:
		return l.ScaleDegree(o.Code)
	case o.Code == questionnaire.NoneOfThese:
		return l.Say("page/ask-none")
	}
	return o.Title
}

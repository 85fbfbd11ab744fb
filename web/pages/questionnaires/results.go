package questionnaires

import (
	"io"
	"slices"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// ResultPage shows a questionnaire's state, its results, the group's reply, and the facilitator's forms.
type ResultPage struct {
	Layout
	Results []QuestionResult
	// Progress has the response rates of a survey of organisations.
	Progress *ResponseRates
	// Roles compares the role of service users as declared in the survey and as computed from decisions.
	Roles *RoleComparisonTable
	Files []FileLinks

	// Reply is the group's published response, as paragraphs. ReplyOptions and EnteredReply fill its form.
	Reply        []string
	ReplyOptions []forms.Option
	EnteredReply string
	// StatementsToVote lists the rated statements that a facilitator can put to a vote in the current meeting.
	StatementsToVote []forms.Option
	// AgendaTopics lists what can become an agenda item: the whole questionnaire, or one of its questions.
	AgendaTopics []forms.Option

	CanRemind        bool
	LastReminderNote string
	// CanClose shows the forms that close or cancel the questionnaire, or move its close by one of DurationsInDays.
	CanClose        bool
	DurationsInDays []int
	// EnoughNote says whether closing now would give a result.
	EnoughNote string
}

var resultTemplate = newTemplate("result.html")

func (p ResultPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, resultTemplate, p.head(), p)
}

// QuestionResult is the result of a question.
type QuestionResult struct {
	Text, Summary string
	// Status says whether the group agrees with a rated statement.
	Status string
	// Constituencies has one line per constituency with its answers.
	Constituencies []string
	Options        []OptionCount
	// Texts lists the free-text or numeric answers.
	Texts []string
	// Corrections describes the changes that were made to the question's text while the questionnaire was open.
	Corrections []string
	// Deletable lists the free-text answers that the viewer may delete. Each Value is a question code and an answer
	// number, such as "q2-5".
	Deletable []forms.Option
	// Table shows the counts as a frequency table instead of Options. It is set only for a survey of organisations.
	Table *SurveyTable
}

// OptionCount is an answer option with the number of people who chose it. Total is 0 if the exact number is suppressed.
type OptionCount struct {
	// Text is the option's label, Count is its formatted count, and Names lists who chose it in a named questionnaire.
	Text, Count, Names string
	People, Total      uint32
}

func statementsToVoteOn(view *apiv1.QuestionnaireView) (options []forms.Option) {
	for _, question := range view.Questions {
		if question.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
			options = append(options, forms.Option{Value: question.Code, Text: question.Text, Chosen: isAgreed(question)})
		}
	}
	return options
}

func isAgreed(question *apiv1.QuestionView) bool {
	var counts []int
	for i, option := range question.Options {
		if option.AlmostAll { // nearly everyone chose this point; the last two points of the scale mean agreement
			return i >= len(question.Options)-2
		}
		counts = append(counts, int(option.People))
	}

	return questionnaire.StatusOf(counts) == questionnaire.Agreed
}

func resultPage(loc doc.Locale, view *apiv1.QuestionnaireView, people []*apiv1.ParticipantView) ResultPage {
	page := ResultPage{Kind: loc.Say("page/ask-rate"), Title: view.Title, Notes: StateNotes(loc, view)}
	if isAskedCountFromOpening(view) {
		page.Notes = append(page.Notes, loc.Say("page/ask-asked-at-opening", "n", view.Asked))
	}

	isOpen := view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	isNamed := view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	isOrganisationSurvey := asksOrganisations(view)

	showsLiveResults := isNamed && !isOrganisationSurvey
	if view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED || (isOpen && !showsLiveResults) {
		for _, question := range view.Questions {
			page.Notes = append(page.Notes, correctionNotes(loc, question)...)
		}
		return page
	}
	if view.ForEvaluators {
		page.Notes = append(page.Notes, loc.Say("page/ask-for-evaluators"))
	}

	names := newRespondentNames(doc.NewHandoutPeople(loc, people), view)
	for _, question := range view.Questions {
		page.Results = append(page.Results, questionResult(names, view, question))
	}

	// Evaluators do not get the named answers that the tables are computed from.
	answersAreWithheld := view.ForEvaluators && isNamed
	if isOrganisationSurvey && !answersAreWithheld {
		addTables(loc, view, page.Results)
		if isNamed {
			completeShare := shareWithPercent(loc, countCompleteResponses(view), len(view.Recipients))
			page.Notes = append(page.Notes, loc.Say("page/ask-complete", "share", completeShare))
		}
	}

	if reply := view.Reply; reply != nil {
		page.Reply = []string{loc.Label(reply.Reply), reply.Text}
		if reply.Due != "" {
			page.Reply = append(page.Reply, loc.Say("page/ask-reply-by", "day", loc.FormatDay(reply.Due)))
		}
	}

	return page
}

// questionResult formats the published result of one question. If the counts are withheld to protect respondents, it
// gives a summary sentence instead.
func questionResult(
	names respondentNames, view *apiv1.QuestionnaireView, question *apiv1.QuestionView,
) QuestionResult {
	result := QuestionResult{
		Text: question.Text, Constituencies: constituencyResults(names.Locale, view, question),
		Corrections: correctionNotes(names.Locale, question),
	}
	if question.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
		result.Status = statementStatus(names.Locale, question)
	}

	takesNoAnswer := question.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE
	// Evaluators are outsiders, and only the group itself may see answers that carry names.
	isHiddenFromEvaluator := view.ForEvaluators && view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	hasOnlyGroupResults := question.Answered == 0 && len(question.Constituencies) > 0
	if takesNoAnswer || isHiddenFromEvaluator || hasOnlyGroupResults {
		return result
	}

	disclosureLevel := question.Disclosure()
	switch {
	case disclosureLevel == eventv1.AnswerTelling_ANSWER_TELLING_UNSPECIFIED &&
		view.Breakdown == eventv1.Breakdown_BREAKDOWN_CONSTITUENCIES_ONLY:
		result.Summary = names.Say("page/ask-sides-hidden")
	case disclosureLevel == eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW && question.AskedIf != "":
		result.Summary = names.Say("page/ask-too-few-follow-up")
	case disclosureLevel == eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW:
		result.Summary = names.Say("page/ask-too-few")
	case question.Answered == 0:
		result.Summary = names.Say("page/ask-no-answers")
	case disclosureLevel == eventv1.AnswerTelling_ANSWER_TELLING_ALMOST_ALL:
		for _, option := range question.Options {
			if option.AlmostAll {
				result.Summary = names.Say("page/ask-almost", "what", OptionText(names.Locale, question.Kind, option))
			}
		}
	default:
		result.addAnswers(names, question)
	}

	return result
}

func (r *QuestionResult) addAnswers(names respondentNames, question *apiv1.QuestionView) {
	if question.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
		r.Summary = numberResult(names.Locale, question)
	} else if len(question.Options) == 0 && len(question.Texts) == 0 { // the texts are deleted, or not for this reader
		r.Summary = names.Say("page/ask-answered", "n", question.Answered)
	}

	for _, option := range question.Options {
		row := OptionCount{
			Text: OptionText(names.Locale, question.Kind, option), People: option.People, Total: question.Answered,
			Names: names.join(option.ChosenBy...),
			Count: names.Say("page/ask-people", "n", option.People, "all", question.Answered),
		}
		if option.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
			row.Count, row.Total = names.Label(option.Bound), 0
		}
		r.Options = append(r.Options, row)
	}

	r.Texts = slices.Clone(question.Texts)
	for _, number := range question.Numbers {
		r.Texts = append(r.Texts, doc.Itoa(number))
	}
	for i, author := range question.Authors { // in the order of the texts or numbers; empty if anonymous
		r.Texts[i] = names.join(author) + ": " + r.Texts[i]
	}
}

// AddFacilitatorOptions adds two lists to the result page of a closed questionnaire: the topics that can become an
// agenda item, and the anonymous free-text answers that can be deleted. The questionnaire's title is the first topic,
// so a question with the same text is skipped.
func (p *ResultPage) AddFacilitatorOptions(view *apiv1.QuestionnaireView) {
	p.AgendaTopics = []forms.Option{{Text: view.Title}}
	for i, question := range view.Questions {
		if question.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE && question.Text != view.Title {
			p.AgendaTopics = append(p.AgendaTopics, forms.Option{Value: question.Code, Text: question.Text})
		}
		for j, number := range question.TextNumbers { // the ids of the anonymous texts
			deleteOption := forms.Option{Value: question.Code + "-" + doc.Itoa(number), Text: question.Texts[j]}
			p.Results[i].Deletable = append(p.Results[i].Deletable, deleteOption)
		}
	}
}

func replyOptions(loc doc.Locale) (options []forms.Option) {
	for _, reply := range []eventv1.AnswerReply{
		eventv1.AnswerReply_ANSWER_REPLY_YES, eventv1.AnswerReply_ANSWER_REPLY_PARTLY, eventv1.AnswerReply_ANSWER_REPLY_NO,
	} {
		options = append(options, forms.Option{Value: doc.Itoa(int(reply)), Text: loc.Label(reply)})
	}
	return options
}

func numberResult(loc doc.Locale, question *apiv1.QuestionView) string {
	text := loc.Say("page/ask-median", "n", loc.Decimal(question.Median))
	if hasQuartiles(question) {
		text += " " + loc.Say(
			"page/ask-quartiles", "low", loc.Decimal(question.LowerQuartile), "high", loc.Decimal(question.UpperQuartile),
		)
	}
	return text
}

func constituencyResults(loc doc.Locale, view *apiv1.QuestionnaireView, question *apiv1.QuestionView) (lines []string) {
	for _, result := range question.Constituencies {
		var parts []string
		for i, count := range result.Counts {
			if i >= len(question.Options) {
				break
			}
			label := OptionText(loc, question.Kind, question.Options[i])
			if count.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
				parts = append(parts, label+" ("+loc.Label(count.Bound)+")")
			} else if count.People > 0 {
				parts = append(parts, label+" "+doc.Itoa(count.People))
			}
		}

		if question.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
			parts = append(parts, loc.Say("page/ask-median", "n", loc.Decimal(result.Median)))
		}

		side := loc.Constituency(result.Constituency)
		if view.ClosedByRestore && result.Constituency == "" { // backups omit the sides if one of them is small
			side = loc.Say("page/ask-restore-side")
		}
		lines = append(lines, side+" ("+doc.Itoa(result.Answered)+"): "+strings.Join(parts, ", "))
	}

	return lines
}

// statementStatus returns a sentence that says whether the group agrees with a statement that it rated on a scale. The
// sentence also says if the constituencies (stakeholder groups) disagree with each other. It returns "" if any count is
// suppressed.
func statementStatus(loc doc.Locale, question *apiv1.QuestionView) string {
	var counts []int
	for _, o := range question.Options {
		if o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED || o.AlmostAll {
			return ""
		}
		counts = append(counts, int(o.People))
	}

	var countsByConstituency [][]int
	for _, constituency := range question.Constituencies {
		var constituencyCounts []int
		for _, o := range constituency.Counts {
			if o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
				return ""
			}
			constituencyCounts = append(constituencyCounts, int(o.People))
		}
		countsByConstituency = append(countsByConstituency, constituencyCounts)
	}

	text := ""
	switch questionnaire.StatusOf(counts) {
	case questionnaire.Agreed:
		text = loc.Say("page/ask-agreed")
	case questionnaire.Refused:
		text = loc.Say("page/ask-refused")
	case questionnaire.Undecided:
		text = loc.Say("page/ask-undecided")
	}

	if questionnaire.ConstituenciesDiffer(countsByConstituency) {
		text = strings.TrimSpace(text + " " + loc.Say("page/ask-differ"))
	}

	return text
}

// withoutNames modifies view in place and returns it.
func withoutNames(view *apiv1.QuestionnaireView) *apiv1.QuestionnaireView {
	if view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
		return view
	}

	view.Recipients = nil
	for _, question := range view.Questions {
		question.Texts, question.Authors, question.Numbers = nil, nil, nil
		for _, o := range question.Options {
			o.ChosenBy = nil
		}
	}

	return view
}

// isAskedCountFromOpening reports whether view.Asked, the number of people asked, is the group's size when the
// questionnaire opened. Anonymous questionnaires count the members again when they close. It returns false for a
// cancelled questionnaire, whose page does not show the number.
func isAskedCountFromOpening(view *apiv1.QuestionnaireView) bool {
	isNamed := view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	asksWholeGroup := view.Respondents == eventv1.Respondents_RESPONDENTS_GROUP
	return isNamed && asksWholeGroup && view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED
}

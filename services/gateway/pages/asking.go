package pages

import (
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Questionnaires (docs/rules/asking.md): the list of a group, a new one, the answers one question at a time, and the
// result with the group's reply. Respondents may have no seat, no account and no JavaScript.

// QuestionnairePage is a page about questionnaires. Each part appears only if it is set.
type QuestionnairePage struct {
	Kind, Title, Problem, Command string
	// Problems are the wrong rows of a list.
	Problems []string
	Says     []string
	Links    []PageLink
	List     []QuestionnaireLine
	// Question is the question to answer; Carried are the answers to the other ones.
	Question *QuestionForm
	Carried  []FormOption
	// Thanks offers to change or withdraw answers; Others, to answer as another person on the same device.
	Thanks, Others bool
	Results        []QuestionResult
	Reply          []string
	// Replies are the choices of the facilitator's form for the group's reply, and Typed its text.
	Replies []FormOption
	Typed   string
	// Runs offers to close or cancel the questionnaire, and Days to move its closing time.
	Runs bool
	Days []int
	New  *NewQuestionnaire
	// Code is the code on paper with which the respondent answers, or "". The forms carry it along.
	Code string
	// AsksCode shows the field for the code.
	AsksCode bool
	// Earlier is the result of the question in the first round.
	Earlier []QuestionResult
	// Sheet prints codes.
	Sheet *CodeSheet
	// Link makes a focus group a source of an item, or is nil.
	Link *SourceForm
	// Progress is who has answered a survey of organisations, and Roles the declared roles beside the evidenced ones.
	Progress *Progress
	Roles    *RolesCompared
	Files    []FileLinks
	// Missing is the number of questions that the respondent can still answer.
	Missing int
	// Keep are the rated statements of which the group can decide in the open meeting which ones stay.
	Keep []FormOption
	// Topics offers to propose an agenda item about the whole result or one question.
	Topics []FormOption
}

// SourceForm is the form that links a focus group to an agenda item.
type SourceForm struct{ Items, Sessions []FormOption }

// FocusGroups returns that form, or nil without a focus group that is over or without an item.
func FocusGroups(group *apiv1.InitiativeView) *SourceForm {
	f := &SourceForm{}
	for _, s := range group.GetSessions() {
		if s.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP && s.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED {
			f.Sessions = append(f.Sessions, FormOption{Value: s.Id, Text: s.Title})
		}
	}

	for _, i := range group.GetItems() {
		if i.Phase == apiv1.ItemPhase_ITEM_PHASE_PROPOSED || i.Phase == apiv1.ItemPhase_ITEM_PHASE_ADMITTED {
			f.Items = append(f.Items, FormOption{Value: i.Id, Text: i.Title})
		}
	}

	if len(f.Items) == 0 || len(f.Sessions) == 0 {
		return nil
	}

	return f
}

// PageLink is a link to another page.
type PageLink struct{ Text, Href string }

// QuestionnaireLine is a questionnaire in the list.
type QuestionnaireLine struct {
	Title, Href string
	Says        []string
	// Answer is the address of the questions while they are open, or "".
	Answer string
}

// FormOption is an option of a form, or a hidden field.
type FormOption struct {
	Name, Value, Text, Means string
	Chosen                   bool
}

// QuestionForm is the question to answer.
type QuestionForm struct {
	// At is its index, from 0; Last reports that the answers are sent after it.
	At                       int
	Last                     bool
	Code, Text, Place, Typed string
	Words, Several           bool
	// Number asks for a whole number, and Note only shows the text.
	Number, Note bool
	Most         int
	// Limits says when a group agrees with a statement.
	Limits  string
	Options []FormOption
	// Stops offers to send the answers so far and to continue later.
	Stops bool
}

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

// NewQuestionnaire is the form for a new questionnaire.
type NewQuestionnaire struct {
	Title     string
	Items     []FormOption
	Questions []NewQuestion
	Terms     []NewTerm
	// Repeats is the questionnaire whose questions are put again, or "".
	Repeats string
	// Session is the full id of the meeting from which the form was opened, or "".
	Session string
	// People are the participants to choose from, and Outside the number of other people.
	People                 []FormOption
	Outside, Organisations string
	// More has the terms that few groups need. MoreOpen shows them.
	More               []NewTerm
	ListOpen, MoreOpen bool
	// Warnings appear once, before the questionnaire opens.
	Warnings []string
}

// NewQuestion is a question in that form.
type NewQuestion struct {
	N                    int
	Place, Text, Options string
	// Condition says on which options of another question it depends, for the form, and OnlyIf for people.
	Condition, OnlyIf string
	Kinds             []FormOption
	// Same are the questions of 2025 to choose from, if the questions were imported.
	Same []FormOption
}

// NewTerm is a choice among terms.
type NewTerm struct {
	Name, Text string
	Options    []FormOption
}

// QuestionnaireList builds the list of a group's questionnaires.
func QuestionnaireList(
	lang, workspace, initiative, title string, all []*apiv1.QuestionnaireView, runs bool,
) QuestionnairePage {
	l := locale(lang)
	here := (&url.URL{Path: "/w/" + workspace + "/i/" + initiative}).EscapedPath()
	page := QuestionnairePage{Kind: l.say("page/ask"), Title: title, Says: []string{l.say("page/ask-or-vote")}}
	page.Links = append(page.Links, PageLink{l.say("page/ask-to-group"), here})

	if runs {
		page.Links = append(page.Links, PageLink{l.say("page/ask-new"), here + "/questions/new"})
	}
	if len(all) == 0 {
		page.Says = append(page.Says, l.say("page/ask-nothing"))
	}

	for _, q := range all {
		line := QuestionnaireLine{Title: q.Title, Href: QuestionnaireAddress(workspace, q.Id), Says: l.questionnaireState(q)}
		if q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN && !q.ForEvaluators {
			line.Answer = AnswerAddress(workspace, q)
		}
		page.List = append(page.List, line)
	}

	return page
}

// QuestionnaireAddress returns the address of a questionnaire for its group.
func QuestionnaireAddress(workspace, id string) string {
	return (&url.URL{Path: "/w/" + workspace + "/q/" + id}).EscapedPath()
}

// AnswerAddress returns the address at which people answer a questionnaire, with its link if it has one.
func AnswerAddress(workspace string, q *apiv1.QuestionnaireView) string {
	address := (&url.URL{Path: "/ask/" + workspace + "/" + q.Id}).EscapedPath()
	if q.Link != "" {
		address += "/" + q.Link
	}
	return address
}

// SessionAddress returns the address of a meeting.
func SessionAddress(workspace, id string) string {
	return (&url.URL{Path: "/w/" + workspace + "/s/" + id}).EscapedPath()
}

// LinkToSession adds a link back to the meeting whose participants are asked.
func (p *QuestionnairePage) LinkToSession(lang, workspace string, q *apiv1.QuestionnaireView) {
	if q.Session != "" {
		p.Links = append(p.Links, PageLink{locale(lang).say("page/to-session"), SessionAddress(workspace, q.Session)})
	}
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

// questionnaireState says until when a questionnaire is open, how many people answered, and whether the group owes a reply.
func (l locale) questionnaireState(q *apiv1.QuestionnaireView) (says []string) {
	switch q.Phase {
	case apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED:
		if q.KeyLost {
			return []string{l.say("page/ask-key-lost")}
		}
		return []string{l.say("page/ask-cancelled"), q.CancelledBecause}
	case apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN:
		says = append(says, l.say("page/ask-until", "when", l.moment(q.ClosesAt)))
		if q.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
			return says
		}
	default:
		says = append(says, l.say("page/ask-closed", "when", l.moment(q.ClosesAt)))
	}

	if q.WithCode > 0 {
		defer func() { says = append(says, l.say("page/ask-with-code", "n", n(q.WithCode))) }()
	}

	if q.Asked > 0 {
		says = append(says, l.say("page/ask-answered-of", "n", n(q.Answered), "asked", n(q.Asked)))
	} else {
		says = append(says, l.say("page/ask-answered", "n", n(q.Answered)))
	}

	if q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED && q.Reply == nil {
		says = append(says, l.say("page/ask-reply-due"))
	}

	return says
}

// ResultPage builds the page of a questionnaire: its state, and after the close the result and the reply.
func ResultPage(lang string, q *apiv1.QuestionnaireView, people []*apiv1.ParticipantView) QuestionnairePage {
	l := locale(lang)
	page := QuestionnairePage{Kind: l.say("page/ask"), Title: q.Title, Says: l.questionnaireState(q)}
	open, named := apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN, q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED

	organisations := OfOrganisations(q)
	if q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED || q.Phase == open && (!named || organisations) {
		return page
	}
	if q.ForEvaluators {
		page.Says = append(page.Says, l.say("page/ask-for-evaluators"))
	}

	names := func(all []string) string {
		group := newGroupPeople(l, people)
		var who []string
		for _, respondent := range all {
			name := group.name(respondent)
			for _, r := range q.Recipients {
				if r.Respondent == respondent && r.Organisation != "" {
					name = r.Organisation
				}
			}
			who = append(who, name)
		}

		return strings.Join(who, ", ")
	}

	for _, x := range q.Questions {
		one := QuestionResult{Text: x.Text, Constituencies: l.constituencyResults(x)}
		if x.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
			one.Status = l.statementStatus(x)
		}

		switch {
		case x.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE, q.ForEvaluators && named:
		case x.Answered == 0 && len(x.Constituencies) > 0: // constituencies instead of the total
		case x.Telling == eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW:
			one.Says = l.say("page/ask-too-few")
		case x.Answered == 0:
			one.Says = l.say("page/ask-no-answers")
		case x.Telling == eventv1.AnswerTelling_ANSWER_TELLING_ALMOST_ALL:
			for _, o := range x.Options {
				if o.AlmostAll {
					one.Says = l.say("page/ask-almost", "what", l.optionText(x.Kind, o))
				}
			}
		default:
			if x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
				one.Says = l.numberResult(x)
			} else if len(x.Options) == 0 && len(x.Texts) == 0 { // the texts are deleted, or not for this reader
				one.Says = l.say("page/ask-answered", "n", n(x.Answered))
			}

			for _, o := range x.Options {
				c := OptionCount{Text: l.optionText(x.Kind, o), People: o.People, All: x.Answered, Who: names(o.ChosenBy)}
				c.Count = l.say("page/ask-people", "n", n(o.People), "all", n(x.Answered))
				if o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
					c.Count, c.All = l.label(o.Bound), 0
				}
				one.Options = append(one.Options, c)
			}

			one.Texts = slices.Clone(x.Texts)
			for _, number := range x.Numbers {
				one.Texts = append(one.Texts, n(number))
			}

			for i, who := range x.Authors {
				one.Texts[i] = names([]string{who}) + ": " + one.Texts[i]
			}
		}

		page.Results = append(page.Results, one)
	}

	if organisations && !(q.ForEvaluators && named) {
		l.addTables(q, page.Results)
		if named {
			complete := l.share(uint64(completeRespondents(q)), uint64(len(q.Recipients)))
			page.Says = append(page.Says, l.say("page/ask-complete", "share", complete))
		}
	}

	if r := q.Reply; r != nil {
		page.Reply = []string{l.label(r.Reply), r.Text}
		if r.Due != "" {
			page.Reply = append(page.Reply, l.say("page/ask-reply-by", "day", l.due(r.Due)))
		}
	}

	return page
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
	counts, by := []int{}, [][]int{}
	for _, o := range x.Options {
		if o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED || o.AlmostAll {
			return ""
		}
		counts = append(counts, int(o.People))
	}

	for _, c := range x.Constituencies {
		var degrees []int
		for _, o := range c.Counts {
			if o.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
				return ""
			}
			degrees = append(degrees, int(o.People))
		}
		by = append(by, degrees)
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

	if questionnaire.ConstituenciesDiffer(by) {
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

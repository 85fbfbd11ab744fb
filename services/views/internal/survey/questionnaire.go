package survey

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
)

// questionnaireView omits all other external recipients if respondent is set, which saves decrypting up to a thousand
// names for each page.
func questionnaireView(
	id string, state *questionnaire.State, respondent string, decrypt present.Decrypt, now time.Time,
) *apiv1.QuestionnaireView {
	view := &apiv1.QuestionnaireView{
		Id: id, Title: decrypt(state.Title), Item: state.Item, Session: state.Session, Repeats: state.Repeats,
		// Settings.
		Anonymity: state.Terms.Anonymity, Respondents: state.Terms.Respondents, Breakdown: state.Terms.Breakdown,
		EvidencedRoles: state.Terms.EvidencedRoles, Way: state.Terms.Way,
		// Life cycle.
		Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN, RemindedAt: remindedAt(state),
		OpenedAt: present.Time(state.OpenedAt), ClosesAt: present.Time(state.ClosesAt),
		CancelledBecause: decrypt(state.CancelledBecause),
		// The encrypted store of anonymous answers, and whether a table with one row per respondent exists.
		KeyLost: state.KeyLost, BoxReplacedAt: present.Time(state.BoxReplacedAt), HasRows: state.Rows.Sealed != nil,
		AnswersInBackups: state.AnswersInBackups(), ClosedByRestore: state.Closing.GetAfterRestore(),
		MayHaveResult: state.MayHaveResult,
		// Numbers of people who were asked and who answered. WithCode counts those who used a printed access code.
		Asked: state.Asked(), LeftOut: state.Closing.GetLeftOut(),
		Answered: state.Closing.GetAnswered(), WithCode: state.Closing.GetWithCode(), Areas: state.Closing.GetAreas(),
		// The invitation.
		Recipients: recipientViews(state, respondent, decrypt, now), Link: decrypt(state.Link),
		Sender: decrypt(state.Sender), Purpose: decrypt(state.Purpose), ReplyTo: decrypt(state.ReplyTo),
	}
	// In a survey of departments, Roles says in how many of them service users had each role, such as consultative. The
	// gateway needs the full list of recipients to decide who may read these counts.
	if hasAllRecipients := respondent == ""; hasAllRecipients {
		view.Roles = state.Closing.GetRoles()
	}
	if state.RecordsNames() {
		view.Answered, view.Begun = state.Turnout(now)
	}

	switch {
	case state.HasEnded(now):
		view.Phase = apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED
	case state.Phase == questionnaire.Cancelled:
		view.Phase = apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED
	}

	results := state.Results()
	for _, question := range state.Questions {
		view.Questions = append(view.Questions, questionView(question, state, results, decrypt, now))
	}

	if reply := state.Reply; reply != nil {
		view.Reply = &apiv1.ReplyView{
			Reply: reply.Reply, Text: decrypt(state.ReplyText), Due: reply.Due, At: present.Time(state.RepliedAt),
		}
	}

	return view
}

func remindedAt(state *questionnaire.State) (times []*timestamppb.Timestamp) {
	for _, at := range state.RemindedAt {
		times = append(times, present.Time(at))
	}
	return times
}

// recipientViews omits all other organisations if respondent is set.
func recipientViews(
	state *questionnaire.State, respondent string, decrypt present.Decrypt, now time.Time,
) (views []*apiv1.RecipientView) {
	for _, participant := range state.Participants {
		views = append(views, &apiv1.RecipientView{Respondent: participant, HasCode: state.Codes[participant] > 0})
	}

	for i, recipient := range state.Outside {
		if id := questionnaire.OutsideID(i); respondent == "" || respondent == id {
			views = append(views, &apiv1.RecipientView{
				Respondent: id, Organisation: decrypt(recipient.Organisation), Department: recipient.Department,
				Region: recipient.Region, Residents: recipient.Residents, WithoutTerritory: recipient.WithoutTerritory,
				HasCode: state.Codes[id] > 0, Answered: state.HasAnswered(id, now), Begun: state.HasDraft(id),
			})
		}
	}

	return views
}

func questionView(
	question questionnaire.Question, state *questionnaire.State, results []*eventv1.QuestionResult,
	decrypt present.Decrypt, now time.Time,
) *apiv1.QuestionView {
	view := &apiv1.QuestionView{
		Code: question.Code, Kind: question.Kind, Text: decrypt(question.Text),
		AskedIf: question.AskedIf, AnyOf: question.AnyOf, SameAs: question.SameAs,
	}
	for _, option := range question.Options {
		view.Options = append(view.Options, &apiv1.OptionResult{
			Code: option.Code, Title: decrypt(option.Title), SameAs: option.SameAs,
		})
	}
	for _, correction := range question.Corrections {
		view.Corrections = append(view.Corrections, &apiv1.WordingCorrection{
			At: present.Time(correction.At), Before: decrypt(correction.Before), After: decrypt(correction.After),
		})
	}

	switch {
	case state.Phase == questionnaire.Cancelled:
	case state.OfOrganisations() && !state.HasEnded(now): // a survey of organisations shows no results while it is open
	case state.RecordsNames():
		addNamedAnswers(view, state, decrypt)
	default:
		addReleasedResults(view, state, results, decrypt)
	}

	view.Themes = Themes(state.Themes[question.Code], decrypt)
	return view
}

func addNamedAnswers(view *apiv1.QuestionView, state *questionnaire.State, decrypt present.Decrypt) {
	// The field Telling says how much detail the results disclose. These answers are not anonymous, so it is exact
	// counts.
	view.Telling = eventv1.AnswerTelling_ANSWER_TELLING_COUNTS
	for _, respondent := range state.Respondents {
		for _, answer := range state.Answers[respondent] {
			if answer.Question != view.Code {
				continue
			}

			view.Answered++
			if text := decrypt(answer.Text); text != "" {
				view.Texts = append(view.Texts, text)
				view.Authors = append(view.Authors, respondent)
			}
			if answer.Number != nil {
				view.Numbers = append(view.Numbers, *answer.Number)
				view.Authors = append(view.Authors, respondent)
			}
			for _, option := range view.Options {
				if slices.Contains(answer.Options, option.Code) {
					option.People++
					option.ChosenBy = append(option.ChosenBy, respondent)
				}
			}
		}
	}

	view.Median = questionnaire.Quantile(view.Numbers, 1, 2)
}

// addReleasedResults uses only the results that were cleared for disclosure when the questionnaire closed. Free texts
// are read from state, but only if the cleared result includes free texts.
func addReleasedResults(
	view *apiv1.QuestionView, state *questionnaire.State, results []*eventv1.QuestionResult, decrypt present.Decrypt,
) {
	for _, result := range results {
		if result.Question != view.Code {
			continue
		}

		view.Telling = result.Disclosure()
		view.Answered, view.Constituencies = result.Answered, result.Constituencies
		view.Median, view.LowerQuartile, view.UpperQuartile = result.Median, result.LowerQuartile, result.UpperQuartile
		freeTextsReleased := len(result.Texts) > 0
		for i, sealed := range state.Texts[view.Code] {
			if text := decrypt(sealed); text != "" && freeTextsReleased {
				view.Texts = append(view.Texts, text)
				view.TextNumbers = append(view.TextNumbers, uint32(i+1)) // stays the same if another text is removed
			}
		}

		for _, option := range view.Options {
			option.AlmostAll = option.Code == result.AlmostAll
			for _, count := range result.Counts {
				if count.Option == option.Code {
					option.People, option.Bound = count.People, count.Bound
				}
			}
		}
	}
}

// Themes returns the view of the themes that evaluators found in free-text answers, or nil if themes is nil. A theme's
// Text is its name, and Texts is the number of answers that have the theme.
func Themes(themes *questionnaire.Themes, decrypt present.Decrypt) *apiv1.ThemesView {
	if themes == nil {
		return nil
	}

	view := &apiv1.ThemesView{Agreement: themes.Agreement}
	for _, theme := range themes.List {
		view.Themes = append(view.Themes, &apiv1.ThemeView{Text: decrypt(theme.Text), Texts: theme.Texts})
	}

	return view
}

package minutes

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/decisions"
	"tavolo/web/pages/questionnaires"
)

func (b builder) sources(item *apiv1.ItemView) []doc.Block {
	return append(b.questionnaireSources(item), b.externalSources(item)...)
}

// questionnaireSources omits results and replies that came after the session ended. It shows only each question's most
// frequent answer, because people outside the group may read the minutes.
func (b builder) questionnaireSources(item *apiv1.ItemView) (blocks []doc.Block) {
	sessionEnd := b.input.Session.GetSession().GetClosedAt()
	isAfterSession := func(instant *timestamppb.Timestamp) bool {
		return sessionEnd != nil && instant.AsTime().After(sessionEnd.AsTime())
	}

	for _, questionnaire := range b.input.Sources {
		isThisQuestionnaire := func(source *apiv1.ItemSource) bool { return source.Questionnaire == questionnaire.Id }
		isAboutItem := questionnaire.Item == item.Id || slices.ContainsFunc(item.Sources, isThisQuestionnaire)
		isCancelled := questionnaire.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED
		if !isAboutItem || isCancelled || isAfterSession(questionnaire.ClosesAt) {
			continue
		}

		statusText := b.Say("page/ask-answered", "n", questionnaire.Answered)
		if sessionEnd == nil {
			statusText = strings.Join(questionnaires.StateNotes(b.Locale, questionnaire), " ")
		}

		href := doc.QuestionnaireAddress(b.input.Workspace, questionnaire.Id)
		title := doc.Piece{Text: questionnaire.Title, Verbatim: true, Href: href}
		blocks = append(blocks, doc.Paragraph(b.Labelled("page/ask-source", title).Add(" – "+statusText)))
		if questionnaire.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
			withReply := !isAfterSession(questionnaire.Reply.GetAt())
			blocks = append(blocks, questionnaireResults(b.Locale, questionnaire, withReply)...)
		}
	}

	return blocks
}

func (b builder) externalSources(item *apiv1.ItemView) (blocks []doc.Block) {
	for _, source := range item.Sources {
		if imported := source.Stated; imported != nil {
			const noLink = ""
			name := decisions.SourceName(b.Locale, source, noLink)
			respondents := decisions.RespondentCount(b.Locale, source, imported.Answered, imported.Asked)
			blocks = append(blocks, doc.Paragraph(b.Labelled("page/ask-source", name...).Add(" – "+respondents)))
			// Omit a reply that came after the meeting. Compare days, because imported minutes give no time.
			isReplyInTime := b.isByLastDayOfSession(imported.Reply.GetAt())
			blocks = append(blocks, questionnaireResults(b.Locale, imported, isReplyInTime)...)
		} else if source.FocusGroup {
			name := decisions.SourceName(b.Locale, source, decisions.SourceAddress(b.input.Workspace, source))
			blocks = append(blocks, doc.Paragraph(b.Labelled("page/ask-source", name...)))
		}
	}

	return blocks
}

// isByLastDayOfSession returns true if instant is nil or the session has not ended.
func (b builder) isByLastDayOfSession(instant *timestamppb.Timestamp) bool {
	end := b.input.Session.GetSession().GetClosedAt()
	if end == nil || instant == nil {
		return true
	}
	return instant.AsTime().Before(end.AsTime()) || b.Date(instant) == b.Date(end)
}

func questionnaireResults(loc doc.Locale, view *apiv1.QuestionnaireView, withReply bool) (blocks []doc.Block) {
	var results []doc.Line
	for _, question := range view.Questions {
		if question.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE {
			results = append(results, append(doc.UserText(question.Text), mostChosen(loc, question)...))
		}
	}

	if len(results) > 0 {
		blocks = append(blocks, doc.Bullets(results))
	}

	if reply := view.Reply; reply != nil && withReply {
		prefix := doc.Plain(loc.Say("page/ask-reply") + ": " + loc.Label(reply.Reply) + " ")
		blocks = append(blocks, doc.Paragraph(append(prefix, doc.UserText(reply.Text)...)))
	}

	return blocks
}

// mostChosen includes the count only if that exposes no respondent.
func mostChosen(loc doc.Locale, question *apiv1.QuestionView) doc.Line {
	const minPeople = disclosure.People // a smaller group of respondents could be identified
	// Telling says how much of the result may be disclosed. Answered is 0 if there is no total that may be shown.
	hasDisclosureLevel := question.Disclosure() != eventv1.AnswerTelling_ANSWER_TELLING_UNSPECIFIED
	switch {
	case question.Answered == 0 && !hasDisclosureLevel: // the result comes from imported minutes that give no counts
		return nil
	case question.Answered == 0 && len(question.Constituencies) > 0: // there are results only by stakeholder group
		return doc.Plain(" – " + loc.Say("page/ask-only-constituencies"))
	case question.Answered < minPeople:
		return doc.Plain(" – " + loc.Say("page/ask-too-few"))
	}

	topOptions, topCount := mostChosenOptions(loc, question)
	if len(topOptions) == 0 {
		return doc.Plain(" – " + loc.Say("page/ask-answered", "n", question.Answered))
	}

	line := append(doc.Plain(" – "+loc.Say("page/ask-most-chosen")+" "), topOptions...)
	isRemainderLargeEnough := question.Answered >= minPeople+topCount // those who did not choose the top option
	if topCount >= minPeople && isRemainderLargeEnough {
		line = line.Add(" (" + loc.Say("page/ask-people", "n", topCount, "all", question.Answered) + ")")
	}

	return line
}

func mostChosenOptions(loc doc.Locale, question *apiv1.QuestionView) (topOptions doc.Line, topCount uint32) {
	for _, option := range question.Options {
		people := option.People
		// To protect a small minority, a result may say only "almost all". Count that as all respondents.
		if option.AlmostAll || option.Bound == eventv1.CountBound_COUNT_BOUND_ALMOST_ALL {
			people = question.Answered
		}

		switch {
		case people == 0 || people < topCount:
			continue
		case people > topCount:
			topCount, topOptions = people, nil
		default:
			topOptions = topOptions.Add(", ")
		}

		text := questionnaires.OptionText(loc, question.Kind, option)
		topOptions = append(topOptions, doc.Piece{Text: text, Verbatim: true})
	}

	return topOptions, topCount
}

package minutes

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/questionnaires"
)

// The sources of an agenda item in minutes, and those of a decision on its page.

// sources returns the questionnaires and focus groups that prepared an agenda item, with their results and replies.
// Minutes are passed on, so they contain fewer numbers than the page of the questionnaire. What came after the end of
// the session is not in its minutes.
func (m builder) sources(item *apiv1.ItemView) (all []doc.Block) {
	end := m.input.Session.GetSession().GetClosedAt()
	later := func(at *timestamppb.Timestamp) bool { return end != nil && at.AsTime().After(end.AsTime()) }

	for _, q := range m.input.Sources {
		linked := q.Item == item.Id ||
			slices.ContainsFunc(item.Sources, func(s *apiv1.ItemSource) bool { return s.Questionnaire == q.Id })
		if !linked || q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED || later(q.ClosesAt) {
			continue
		}

		state := m.Say("page/ask-answered", "n", doc.Itoa(q.Answered))
		if end == nil {
			state = strings.Join(questionnaires.StateNotes(m.Locale, q), " ")
		}

		title := doc.Piece{Text: q.Title, Verbatim: true, Href: doc.QuestionnaireAddress(m.input.Workspace, q.Id)}
		all = append(
			all, doc.Paragraph(append(doc.Plain(m.Say("page/ask-source")+" "), title, doc.Piece{Text: " – " + state})),
		)
		if q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
			all = append(all, sourceResult(m.Locale, q, !later(q.Reply.GetAt()))...)
		}
	}

	for _, s := range item.Sources {
		line := doc.Plain(m.Say("page/ask-source") + " ")
		switch q := s.Stated; {
		case q != nil:
			line = append(line, decisions.SourceName(m.Locale, s, "")...).Add(
				" – " + decisions.RespondentCount(m.Locale, s, q.Answered, q.Asked),
			)
			// Minutes state only the day of a reply.
			at := q.Reply.GetAt()
			inTime := end == nil || at == nil || at.AsTime().Before(end.AsTime()) || m.Date(at) == m.Date(end)
			all = append(all, doc.Paragraph(line))
			all = append(all, sourceResult(m.Locale, q, inTime)...)
		case s.FocusGroup:
			all = append(
				all,
				doc.Paragraph(append(line, decisions.SourceName(m.Locale, s, decisions.SourceAddress(m.input.Workspace, s))...)),
			)
		}
	}

	return all
}

// sourceResult returns a line for each question, and with withReply the group's reply.
func sourceResult(l doc.Locale, q *apiv1.QuestionnaireView, withReply bool) (all []doc.Block) {
	var results []doc.Line
	for _, x := range q.Questions {
		if x.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE {
			results = append(results, append(doc.OwnWords(x.Text), mostChosen(l, x)...))
		}
	}

	if len(results) > 0 {
		all = append(all, doc.Bullets(results))
	}

	if r := q.Reply; r != nil && withReply {
		reply := doc.Plain(l.Say("page/ask-reply") + ": " + l.Label(r.Reply) + " ")
		all = append(all, doc.Paragraph(append(reply, doc.Piece{Text: r.Text, Verbatim: true})))
	}

	return all
}

// mostChosen says in one sentence what most people answered. It has a number only if that exposes no respondent
// outside the group either.
func mostChosen(l doc.Locale, x *apiv1.QuestionView) doc.Line {
	switch {
	case x.Telling == eventv1.AnswerTelling_ANSWER_TELLING_UNSPECIFIED && x.Answered == 0:
		return nil // the minutes state no counts
	case x.Answered == 0 && len(x.Constituencies) > 0:
		return doc.Plain(" – " + l.Say("page/ask-only-constituencies"))
	}

	if x.Answered < disclosure.People { // 0 if the result is not released
		return doc.Plain(" – " + l.Say("page/ask-too-few"))
	}

	most, chosen := uint32(0), doc.Line(nil)
	for _, o := range x.Options {
		people := o.People
		if o.AlmostAll || o.Bound == eventv1.CountBound_COUNT_BOUND_ALMOST_ALL {
			people = x.Answered
		}

		switch {
		case people == 0 || people < most:
			continue
		case people > most:
			most, chosen = people, nil
		default:
			chosen = chosen.Add(", ")
		}

		chosen = append(chosen, doc.Piece{Text: questionnaires.OptionText(l, x.Kind, o), Verbatim: true})
	}

	if len(chosen) == 0 { // texts, or no option that several people chose
		return doc.Plain(" – " + l.Say("page/ask-answered", "n", doc.Itoa(x.Answered)))
	}

	says := append(doc.Plain(" – "+l.Say("page/ask-most-chosen")+" "), chosen...)
	if most >= disclosure.People && x.Answered >= disclosure.People+most {
		says = says.Add(" (" + l.Say("page/ask-people", "n", doc.Itoa(most), "all", doc.Itoa(x.Answered)) + ")")
	}

	return says
}

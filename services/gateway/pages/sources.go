package pages

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The sources of an agenda item in minutes, and those of a decision on its page.

// sources returns the questionnaires and focus groups that prepared an agenda item, with their results and replies.
// Minutes are passed on, so they contain fewer numbers than the page of the questionnaire. What came after the end of
// the session is not in its minutes.
func (m sessionPage) sources(item *apiv1.ItemView) (all []Block) {
	end := m.in.Session.GetSession().GetClosedAt()
	later := func(at *timestamppb.Timestamp) bool { return end != nil && at.AsTime().After(end.AsTime()) }

	for _, q := range m.in.Sources {
		linked := q.Item == item.Id ||
			slices.ContainsFunc(item.Sources, func(s *apiv1.ItemSource) bool { return s.Questionnaire == q.Id })
		if !linked || q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED || later(q.ClosesAt) {
			continue
		}

		state := m.say("page/ask-answered", "n", n(q.Answered))
		if end == nil {
			state = strings.Join(m.questionnaireState(q), " ")
		}

		title := Piece{Text: q.Title, Said: true, Href: QuestionnaireAddress(m.in.Workspace, q.Id)}
		all = append(all, para(append(plain(m.say("page/ask-source")+" "), title, Piece{Text: " – " + state})))
		if q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
			all = append(all, m.sourceResult(q, !later(q.Reply.GetAt()))...)
		}
	}

	for _, s := range item.Sources {
		line := plain(m.say("page/ask-source") + " ")
		switch q := s.Stated; {
		case q != nil:
			line = append(line, m.sourceName(s, "")...).Add(" – " + m.respondents(s, q.Answered, q.Asked))
			// Minutes state only the day of a reply.
			at := q.Reply.GetAt()
			inTime := end == nil || at == nil || at.AsTime().Before(end.AsTime()) || m.date(at) == m.date(end)
			all = append(all, para(line))
			all = append(all, m.sourceResult(q, inTime)...)
		case s.FocusGroup:
			all = append(all, para(append(line, m.sourceName(s, sourceAddress(m.in.Workspace, s))...)))
		}
	}

	return all
}

// sourceResult returns a line for each question, and with withReply the group's reply.
func (l locale) sourceResult(q *apiv1.QuestionnaireView, withReply bool) (all []Block) {
	var results []Line
	for _, x := range q.Questions {
		if x.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE {
			results = append(results, append(ownWords(x.Text), l.mostChosen(x)...))
		}
	}

	if len(results) > 0 {
		all = append(all, bullets(results))
	}

	if r := q.Reply; r != nil && withReply {
		reply := plain(l.say("page/ask-reply") + ": " + l.label(r.Reply) + " ")
		all = append(all, para(append(reply, Piece{Text: r.Text, Said: true})))
	}

	return all
}

// mostChosen says in one sentence what most people answered. It has a number only if that exposes no respondent
// outside the group either.
func (l locale) mostChosen(x *apiv1.QuestionView) Line {
	switch {
	case x.Telling == eventv1.AnswerTelling_ANSWER_TELLING_UNSPECIFIED && x.Answered == 0:
		return nil // the minutes state no counts
	case x.Answered == 0 && len(x.Constituencies) > 0:
		return plain(" – " + l.say("page/ask-only-constituencies"))
	}

	if x.Answered < disclosure.People { // 0 if the result is not released
		return plain(" – " + l.say("page/ask-too-few"))
	}

	most, chosen := uint32(0), Line(nil)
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

		chosen = append(chosen, Piece{Text: l.optionText(x.Kind, o), Said: true})
	}

	if len(chosen) == 0 { // texts, or no option that several people chose
		return plain(" – " + l.say("page/ask-answered", "n", n(x.Answered)))
	}

	says := append(plain(" – "+l.say("page/ask-most-chosen")+" "), chosen...)
	if most >= disclosure.People && x.Answered >= disclosure.People+most {
		says = says.Add(" (" + l.say("page/ask-people", "n", n(most), "all", n(x.Answered)) + ")")
	}

	return says
}

package views

import (
	"context"
	"slices"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// listQuestionnaires answers ListQuestionnaires.
func (v *Views) listQuestionnaires(
	ctx context.Context, q *apiv1.ListQuestionnairesRequest,
) (*apiv1.ListQuestionnairesResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	key := aggregate.Key{Kind: aggregate.Questionnaire, ID: q.Questionnaire}
	if home, _ := key.InitiativeKey(); q.Initiative == "" {
		q.Initiative = home.ID
	}

	home, err := v.mustFold(ctx, q.Workspace, aggregate.Initiative, q.Initiative)
	if err != nil {
		return nil, err
	}

	var all []*aggregate.Aggregate
	if q.Questionnaire == "" {
		all, err = v.folds(ctx, q.Workspace, aggregate.Questionnaire, q.Initiative+":")
	} else {
		var one *aggregate.Aggregate
		one, err = v.mustFold(ctx, q.Workspace, aggregate.Questionnaire, q.Questionnaire)
		all = append(all, one)
	}

	if err != nil {
		return nil, err
	}

	slices.Reverse(all)
	out, now := &apiv1.ListQuestionnairesResponse{}, v.clock()

	err = v.words(q.Workspace).withConsents(home.Initiative).forGroup().twice(ctx, func(open func(decider.Words) string) {
		out.Questionnaires = nil
		for _, a := range all {
			out.Questionnaires = append(out.Questionnaires, questionnaireOf(a, q.Respondent, open, now))
		}
	})
	if err != nil {
		return nil, err
	}

	smallCells, err := v.smallCells(ctx, q.Workspace, q.Initiative)
	if err != nil {
		return nil, err
	}

	for i, view := range out.Questionnaires {
		view.SmallCells = smallCells
		v.addProgress(ctx, q.Workspace, view, all[i].Questionnaire)
		if q.Participant != "" {
			v.addOwnAnswer(ctx, q.Workspace, view, all[i].Questionnaire, home, q.Participant)
		}
	}

	return out, nil
}

// addOwnAnswer adds whether a participant is asked and has answered. The box knows it until the close, to replace earlier
// answers, so nothing more is stored. If the ballots service does not respond, the participant counts as not having
// answered: the page of the questions then says whether they have.
func (v *Views) addOwnAnswer(
	ctx context.Context, ws string, view *apiv1.QuestionnaireView, s *questionnaire.State, home *aggregate.Aggregate,
	participant string,
) {
	switch s.Terms.Respondents {
	case eventv1.Respondents_RESPONDENTS_GROUP, eventv1.Respondents_RESPONDENTS_LISTED:
		view.AsksYou = s.MayAnswer(participant, aggregate.GroupOf(home.Initiative, nil, s.OpenedAt))
	}

	if !view.AsksYou || view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
		return
	}

	if s.Named() {
		view.YouAnswered = len(s.Answers[participant]) > 0
		return
	}

	receipts := v.boxTurnout(ctx, ws, view.Id, participant).GetReceipts()
	view.YouAnswered = len(receipts) > 0 && receipts[0] != ""
}

// addProgress adds to an open questionnaire which organisations have answered. Who of the people answered stays unknown.
func (v *Views) addProgress(ctx context.Context, ws string, view *apiv1.QuestionnaireView, s *questionnaire.State) {
	if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN || s.Named() {
		return
	}

	var organisations []*apiv1.RecipientView
	var ids []string
	for _, r := range view.Recipients {
		if r.Organisation != "" {
			organisations, ids = append(organisations, r), append(ids, r.Respondent)
		}
	}

	if len(ids) > 0 {
		for i, receipt := range v.boxTurnout(ctx, ws, view.Id, ids...).GetReceipts() {
			organisations[i].Answered = receipt != ""
		}
	}
}

// awaitedAnswers returns the open questionnaires that a participant can answer, for reminders. If the ballots service does
// not respond, they count as answered, and after a restore too, because it is unknown who has answered.
func (v *Views) awaitedAnswers(
	ctx context.Context, q *apiv1.AwaitedAnswersRequest,
) (*apiv1.AwaitedAnswersResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, 0, false); err != nil {
		return nil, err
	}

	home, err := v.mustFold(ctx, q.Workspace, aggregate.Initiative, q.Initiative)
	if err != nil {
		return nil, err
	}

	all, err := v.folds(ctx, q.Workspace, aggregate.Questionnaire, q.Initiative+":")
	if err != nil {
		return nil, err
	}

	out := &apiv1.AwaitedAnswersResponse{}
	for _, a := range all {
		s := a.Questionnaire
		if s.Phase != questionnaire.Open || s.Over(v.clock()) || s.Terms.Respondents == eventv1.Respondents_RESPONDENTS_LINK {
			continue
		}

		group, err := v.groupOf(ctx, q.Workspace, s, home)
		if err != nil {
			return nil, err
		}

		if !s.MayAnswer(q.Participant, group) {
			continue
		}

		one := &apiv1.AwaitedAnswers{
			Questionnaire: a.ID, OpenedAt: timestamp(s.OpenedAt), ClosesAt: timestamp(s.ClosesAt),
			Answered: len(s.Answers[q.Participant]) > 0 || !s.BoxReplacedAt.IsZero(),
		}
		if !s.Named() && !one.Answered {
			receipts := v.boxTurnout(ctx, q.Workspace, a.ID, q.Participant).GetReceipts()
			one.Answered = len(receipts) == 0 || receipts[0] != ""
		}

		out.Questionnaires = append(out.Questionnaires, one)
	}

	return out, nil
}

// ownAnswers returns the answers that a respondent gave with their name, so that they can continue on another device. The
// gateway checks who the respondent is.
func (v *Views) ownAnswers(ctx context.Context, q *apiv1.OwnAnswersRequest) (*apiv1.OwnAnswersResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	a, err := v.mustFold(ctx, q.Workspace, aggregate.Questionnaire, q.Questionnaire)
	if err != nil {
		return nil, err
	}

	out := &apiv1.OwnAnswersResponse{}
	return out, v.words(q.Workspace).forGroup().twice(ctx, func(open func(decider.Words) string) {
		out.Answers = nil
		for _, x := range a.Questionnaire.Answers[q.Respondent] {
			out.Answers = append(out.Answers, &commandv1.SecretAnswer{
				Question: x.Question, Options: x.Options, Words: open(x.Text), Number: x.Number,
			})
		}
	})
}

// groupOf returns what the rules of a questionnaire need to know about its initiative and its meeting.
func (v *Views) groupOf(
	ctx context.Context, ws string, s *questionnaire.State, home *aggregate.Aggregate,
) (questionnaire.Group, error) {
	if s.Session == "" {
		return aggregate.GroupOf(home.Initiative, nil, s.OpenedAt), nil
	}

	in, err := v.mustFold(ctx, ws, aggregate.Session, s.Session)
	if err != nil {
		return questionnaire.Group{}, err
	}

	return aggregate.GroupOf(home.Initiative, in.Session, s.OpenedAt), nil
}

// questionnaireRows returns the whole answers without names. The gateway checks who reads them.
func (v *Views) questionnaireRows(
	ctx context.Context, q *apiv1.ListQuestionnairesRequest,
) (*apiv1.QuestionnaireRows, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	a, err := v.mustFold(ctx, q.Workspace, aggregate.Questionnaire, q.Questionnaire)
	if err != nil {
		return nil, err
	}

	if a.Questionnaire.Rows.Sealed == nil {
		return nil, decider.Refuse("questionnaire/no-rows")
	}

	out := &apiv1.QuestionnaireRows{}
	return out, v.words(q.Workspace).forGroup().twice(ctx, func(open func(decider.Words) string) {
		out.Rows = open(a.Questionnaire.Rows)
	})
}

// askedInSession returns the questionnaires for the people at a meeting, with the number of answers so far. Closed ones
// lead to the result.
func (v *Views) askedInSession(
	ctx context.Context, ws, session string, all []*aggregate.Aggregate, open map[string]string, now time.Time,
) (lines []*apiv1.ItemSource) {
	for _, a := range all {
		s := a.Questionnaire
		if s.Session != session || s.Phase == questionnaire.Cancelled {
			continue
		}

		line := &apiv1.ItemSource{
			Questionnaire: a.ID, Title: open[a.ID], Open: !s.Over(now), Answered: uint32(len(s.Answers)),
		}
		switch {
		case s.Named():
		case !line.Open:
			line.Answered = s.Closing.GetAnswered()
		default:
			line.Answered = v.boxTurnout(ctx, ws, a.ID).GetBallots()
		}

		lines = append(lines, line)
	}

	return lines
}

// questionnaireOf returns a questionnaire. With only, it lists no other recipient outside the group, because each page of a
// respondent would otherwise decrypt a thousand names.
func questionnaireOf(a *aggregate.Aggregate, only string, open opener, now time.Time) *apiv1.QuestionnaireView {
	s := a.Questionnaire
	view := &apiv1.QuestionnaireView{
		Id: a.ID, Title: open(s.Title), Item: s.Item, Anonymity: s.Terms.Anonymity, Respondents: s.Terms.Respondents,
		OpenedAt: timestamp(s.OpenedAt), ClosesAt: timestamp(s.ClosesAt), Asked: s.Asked(),
		Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN, KeyLost: s.KeyLost, CancelledBecause: open(
			s.CancelledBecause,
		),
		Breakdown: s.Terms.Breakdown, Session: s.Session, Repeats: s.Repeats, WithCode: s.Closing.GetWithCode(),
		HasRows: s.Rows.Sealed != nil, AskedBy: s.AskedBy(), BoxReplacedAt: timestamp(s.BoxReplacedAt),
		EvidencedRoles: s.Terms.EvidencedRoles,
	}

	if only == "" { // the gateway needs all recipients to decide who may read them
		view.Roles = s.Closing.GetRoles()
	}

	for _, participant := range s.Participants {
		view.Recipients = append(view.Recipients, &apiv1.RecipientView{
			Respondent: participant, HasCode: s.Codes[participant] > 0,
		})
	}

	for i, r := range s.Outside {
		id := questionnaire.OutsideID(i)
		if only != "" && only != id {
			continue
		}
		view.Recipients = append(view.Recipients, &apiv1.RecipientView{
			Respondent: id, Organisation: open(r.Organisation), Region: r.Region, Residents: r.Residents,
			WithoutTerritory: r.WithoutTerritory, HasCode: s.Codes[id] > 0, Answered: len(s.Answers[id]) > 0,
			Department: r.Department,
		})
	}

	switch {
	case s.Over(now):
		view.Phase = apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED
	case s.Phase == questionnaire.Cancelled:
		view.Phase = apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED
	}

	view.Link = open(s.Link) // the same link leads to the result
	view.Answered = s.Closing.GetAnswered()
	if s.Named() {
		view.Answered = uint32(len(s.Answers))
	}

	for _, q := range s.Questions {
		one := &apiv1.QuestionView{
			Code: q.Code, Kind: q.Kind, Text: open(q.Text), AskedIf: q.AskedIf, AnyOf: q.AnyOf, SameAs: q.SameAs,
		}
		for _, o := range q.Options {
			one.Options = append(one.Options, &apiv1.OptionResult{Code: o.Code, Title: open(o.Title), SameAs: o.SameAs})
		}

		switch {
		case s.Phase == questionnaire.Cancelled:
		case s.OfOrganisations() && !s.Over(now): // the research team reads who has answered, not what
		case s.Named():
			addNamedAnswers(one, s, open)
		default:
			addReleased(one, s, open)
		}

		one.Themes = themesOf(s.Themes[q.Code], open)
		view.Questions = append(view.Questions, one)
	}

	if r := s.Reply; r != nil {
		view.Reply = &apiv1.ReplyView{Reply: r.Reply, Text: open(s.ReplyText), Due: r.Due, At: timestamp(s.RepliedAt)}
	}

	return view
}

// addNamedAnswers adds who answered what.
func addNamedAnswers(q *apiv1.QuestionView, s *questionnaire.State, open opener) {
	q.Telling = eventv1.AnswerTelling_ANSWER_TELLING_COUNTS
	for _, who := range s.Respondents {
		for _, a := range s.Answers[who] {
			if a.Question != q.Code {
				continue
			}

			q.Answered++
			if text := open(a.Text); text != "" {
				q.Texts, q.Authors = append(q.Texts, text), append(q.Authors, who)
			}
			if a.Number != nil {
				q.Numbers, q.Authors = append(q.Numbers, *a.Number), append(q.Authors, who)
			}

			for _, o := range q.Options {
				if slices.Contains(a.Options, o.Code) {
					o.People, o.ChosenBy = o.People+1, append(o.ChosenBy, who)
				}
			}
		}
	}

	q.Median = questionnaire.Quantile(q.Numbers, 1, 2)
}

// addReleased adds what the close released of answers without names.
func addReleased(q *apiv1.QuestionView, s *questionnaire.State, open opener) {
	for _, r := range s.Closing.GetResults() {
		if r.Question != q.Code {
			continue
		}

		q.Telling, q.Answered, q.Constituencies = r.Telling, r.Answered, r.Constituencies
		q.Median, q.LowerQuartile, q.UpperQuartile = r.Median, r.LowerQuartile, r.UpperQuartile
		for i, text := range s.Texts[q.Code] {
			if words := open(text); words != "" {
				q.Texts, q.TextNumbers = append(q.Texts, words), append(q.TextNumbers, uint32(i+1))
			}
		}

		for _, o := range q.Options {
			o.AlmostAll = o.Code == r.AlmostAll
			for _, c := range r.Counts {
				if c.Option == o.Code {
					o.People, o.Bound = c.People, c.Bound
				}
			}
		}
	}
}

// themesOf returns the themes of texts, or nil if none are recorded.
func themesOf(t *questionnaire.Themes, open opener) *apiv1.ThemesView {
	if t == nil {
		return nil
	}

	view := &apiv1.ThemesView{Agreement: t.Agreement}
	for _, theme := range t.List {
		view.Themes = append(view.Themes, &apiv1.ThemeView{Text: open(theme.Text), Texts: theme.Texts})
	}

	return view
}

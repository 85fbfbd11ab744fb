package meeting

import (
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func datesView(meeting *session.State, group *initiative.State, decrypt present.Decrypt) *apiv1.DatesView {
	datePoll := meeting.Dates
	if datePoll == nil || datePoll.Ended {
		return nil
	}

	countedAnswers := datePoll.LatestAnswers(group.CanonicalID)
	view := &apiv1.DatesView{
		Answered: uint32(len(countedAnswers)), Open: meeting.DatesOpen(), Chosen: present.Time(datePoll.Chosen),
		Link: decrypt(datePoll.Link),
	}

	for _, day := range datePoll.Days {
		date := &apiv1.DateView{StartsAt: present.Time(day.StartsAt)}
		for _, answer := range countedAnswers {
			if present.AnswersDay(answer, day) {
				date.Asked++
			}
			if slices.ContainsFunc(answer.Can, day.StartsAt.Equal) {
				date.Can++
			}
		}
		view.Dates = append(view.Dates, date)
	}

	view.Answers = dateAnswerViews(datePoll, group, decrypt)
	return view
}

func dateAnswerViews(
	poll *session.Dates, group *initiative.State, decrypt present.Decrypt,
) (views []*apiv1.DatesAnswerView) {
	names := make([]string, len(poll.Answers))
	for i, answer := range poll.Answers {
		names[i] = decrypt(answer.Name)
	}
	similarNameIndexes := initiative.AlikeAmong(names)

	for i, answer := range poll.Answers {
		answerID := answer.Answer
		view := &apiv1.DatesAnswerView{Answer: answerID, Name: names[i], MergedInto: answer.MergedInto}
		if mergeTarget := mergedInto(group, answerID); mergeTarget != "" {
			view.MergedInto = mergeTarget
			view.BySeat = true
		}
		for _, j := range similarNameIndexes[i] {
			view.Alike = append(view.Alike, poll.Answers[j].Answer)
		}
		for _, date := range answer.Can {
			if slices.ContainsFunc(poll.Days, func(day session.Day) bool { return day.StartsAt.Equal(date) }) {
				view.Can = append(view.Can, timestamppb.New(date))
			}
		}
		for _, day := range poll.Days {
			if !present.AnswersDay(answer, day) {
				view.Unanswered = append(view.Unanswered, timestamppb.New(day.StartsAt))
			}
		}
		views = append(views, view)
	}

	return views
}

// getDates serves the page behind the poll's secret link. If the poll has ended, the response has the link but no
// dates, so that the page can say that the poll is over.
func getDates(ctx context.Context, ws *store.Workspace, req *apiv1.DatesRequest) (*apiv1.DatesResponse, error) {
	meeting, group, _, err := readWithInitiative(ctx, ws, req.Session)
	if err != nil {
		return nil, err
	}

	resp, now := &apiv1.DatesResponse{}, ws.Now()
	return resp, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		resp.Session = sessionSummary(req.Session, meeting, decrypt, now)
		resp.Dates = datesView(meeting, group, decrypt)
		if poll := meeting.Dates; poll != nil && poll.Ended {
			resp.Dates = &apiv1.DatesView{Link: decrypt(poll.Link)}
		}
	})
}

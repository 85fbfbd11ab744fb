package views

import (
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Date polls: the answers of people who were asked when a meeting can take place.

func datesView(s *session.State, home *initiative.State, open opener) *apiv1.DatesView {
	d := s.Dates
	if d == nil || d.Ended {
		return nil
	}

	counted := d.Counted(home.Person)
	view := &apiv1.DatesView{
		Answered: uint32(len(counted)), Open: s.DatesOpen(), Chosen: timestamp(d.Chosen), Link: open(d.Link),
	}

	for _, day := range d.Days {
		one := &apiv1.DateView{StartsAt: timestamp(day.StartsAt)}
		for _, a := range counted {
			if a.Seq > day.Seq {
				one.Asked++
			}
			if slices.ContainsFunc(a.Can, day.StartsAt.Equal) {
				one.Can++
			}
		}
		view.Dates = append(view.Dates, one)
	}

	names := make([]string, len(d.Answers))
	for i, a := range d.Answers {
		names[i] = open(a.Name)
	}

	alike := initiative.AlikeAmong(names)
	for i, a := range d.Answers {
		answer := &apiv1.DatesAnswerView{Answer: a.Answer, Name: names[i], MergedInto: a.MergedInto}
		if first := home.Person(a.Answer); first != a.Answer {
			answer.MergedInto, answer.BySeat = first, true
		}

		for _, j := range alike[i] {
			answer.Alike = append(answer.Alike, d.Answers[j].Answer)
		}

		for _, at := range a.Can {
			// Other dates are no longer part of the poll.
			if slices.ContainsFunc(d.Days, func(day session.Day) bool { return day.StartsAt.Equal(at) }) {
				answer.Can = append(answer.Can, timestamppb.New(at))
			}
		}

		view.Answers = append(view.Answers, answer)
	}

	return view
}

// dates returns the data for the page behind a poll's link. An ended poll keeps its link, so that the page can say
// that it is over.
func (v *Views) dates(ctx context.Context, q *apiv1.DatesRequest) (*apiv1.DatesResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	ctx, _, end, err := v.beginRead(ctx, q.Workspace)
	if err != nil {
		return nil, err
	}
	defer end()

	a, err := v.mustFold(ctx, q.Workspace, aggregate.Session, q.Session)
	if err != nil {
		return nil, err
	}

	home, err := v.homeOf(ctx, q.Workspace, a.Key)
	if err != nil {
		return nil, err
	}

	answer, now := &apiv1.DatesResponse{}, v.clock()
	return answer, v.words(q.Workspace).twice(ctx, func(open func(decider.Words) string) {
		answer.Session, answer.Dates = sessionOf(a, open, now), datesView(a.Session, home, open)
		if d := a.Session.Dates; d != nil && d.Ended {
			answer.Dates = &apiv1.DatesView{Link: open(d.Link)}
		}
	})
}

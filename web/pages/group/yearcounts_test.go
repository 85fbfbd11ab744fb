package group

import (
	"testing"

	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestYearCountsPeopleOnlyOfAllMeetings(t *testing.T) {
	t.Parallel()

	attendance := &apiv1.MeetingAttendance{Meetings: 9, FewestPeople: 8, MostPeople: 11}
	doctest.Want(t, "with all lists", meetingsLine("en", 9, attendance), "We met 9 times, with 8 to 11 people.")
	doctest.Want(t, "with a list missing", meetingsLine("en", 10, attendance), "We met 10 times.")
	doctest.Want(t, "without a meeting", meetingsLine("en", 0, nil), "")
}

func TestYearDoesNotCountEarlierRequestsAsAsked(t *testing.T) {
	t.Parallel()

	waiting := []*apiv1.ListedOutcome{listed("A bench", "request", "waiting", &feedv1.RequestSummary{SentAt: inMarch})}
	doctest.Want(t, "in its year", inDecember.newAnswersPage(2027, waiting).Outcomes, "We made 1 request.")
	doctest.Want(t, "in the next", inDecember.newAnswersPage(2028, waiting).Outcomes,
		"The sheet also has 1 request from an earlier year.")
}

package group

import (
	"strings"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file words the counts with which the year's sheet begins.

func (req groupRequest) loadMeetingsLine(year uint32) (string, error) {
	held, err := req.countHeldMeetings(year)
	if err != nil {
		return "", err
	}
	list, err := figureQueries{req.http.API}.headlines(req.http.Context(), &apiv1.ListHeadlinesRequest{
		Workspace: req.Workspace, Initiative: req.groupID, Period: calendarYear(int(year)), FirstPageOnly: true, WithAttendance: true,
	})
	if err != nil {
		return "", err
	}

	var attendance *apiv1.MeetingAttendance
	for _, headline := range list.Headlines {
		attendance = headline.Attendance
	}
	return meetingsLine(req.Locale, held, attendance), nil
}

// countHeldMeetings leaves out the working groups into which a meeting split.
func (req groupRequest) countHeldMeetings(year uint32) (count uint32, err error) {
	const largestPage = 200
	for number, pages := uint32(1), uint32(1); number <= pages; number++ {
		page := &apiv1.ListPage{Year: year, Size: largestPage, Number: number}
		held, err := req.loadMeetings(apiv1.MeetingSelection_MEETING_SELECTION_HELD, page)
		if err != nil {
			return 0, err
		}

		pages = held.Extent.GetPages()
		for _, meeting := range held.Meetings {
			if meeting.Session.GetPartOf() == "" {
				count++
			}
		}
	}
	return count, nil
}

// meetingsLine counts the people only if the attendance lists are those of the meetings that were held.
func meetingsLine(loc doc.Locale, held uint32, attendance *apiv1.MeetingAttendance) string {
	if held == 0 {
		return ""
	}

	met, fewest, most := loc.Say("page/board-met", "n", held), attendance.GetFewestPeople(), attendance.GetMostPeople()
	switch {
	case attendance.GetMeetings() != held || fewest < 2:
		return met + "."
	case fewest == most:
		return loc.Say("page/board-met-with", "met", met, "count", most)
	}
	return loc.Say("page/board-met-with", "met", met, "count", loc.Say("page/board-range", "fewest", fewest, "most", most))
}

// outcomesLine counts what the group decided itself, and the requests that left it in this year and in earlier ones.
func outcomesLine(loc doc.Locale, decided, asked, askedEarlier int) string {
	var sentences []string
	add := func(key string, n int) {
		if n > 0 {
			sentences = append(sentences, loc.Say(key, "n", n))
		}
	}

	add("page/board-we-decided", decided)
	add("page/board-we-asked", asked)
	add("page/board-asked-earlier", askedEarlier)
	return strings.Join(sentences, " ")
}

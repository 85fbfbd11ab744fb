package evaluation

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/tables"
)

// attendance leaves out a working group that is part of another of the selected meetings.
func attendance(ctx context.Context, d department, data evidence.PeriodData) (*apiv1.MeetingAttendance, error) {
	meetings := maps.Clone(data.AttendanceBySession)
	maps.DeleteFunc(meetings, func(_ string, meeting evidence.Attendance) bool { return !meeting.InPeriod })

	parts, err := d.Linked(ctx, tables.BreakoutToPlenary, slices.Collect(maps.Keys(meetings))...)
	if err != nil {
		return nil, err
	}
	for _, part := range parts {
		delete(meetings, part.ID)
	}
	return countAttendance(meetings), nil
}

func countAttendance(meetings map[string]evidence.Attendance) *apiv1.MeetingAttendance {
	if len(meetings) == 0 {
		return nil
	}

	all := peopleAt(meetings)
	users := &apiv1.UsersAttendance{People: uint32(all.Users)}
	count := &apiv1.MeetingAttendance{
		Meetings: uint32(len(meetings)), Groups: uint32(all.Groups), Users: users,
		People: uint32(all.People), FewestPeople: uint32(all.People),
	}

	for id, meeting := range meetings {
		there := peopleAt(map[string]evidence.Attendance{id: meeting})
		count.FewestPeople = min(count.FewestPeople, uint32(there.People))
		count.MostPeople = max(count.MostPeople, uint32(there.People))

		switch n := uint32(there.Users); {
		case meeting.Incomplete:
			users.UncertainMeetings++
		case n == 0:
			users.MeetingsWithout++
		default:
			users.Fewest, users.Most = min(cmp.Or(users.Fewest, n), n), max(users.Most, n)
		}
	}
	return count
}

// peopleAt counts as a basis does. That looks only at meetings with a decision, so each meeting gets an empty one.
func peopleAt(meetings map[string]evidence.Attendance) evidence.Basis {
	data := evidence.PeriodData{AttendanceBySession: meetings}
	for id := range meetings {
		data.Votes = append(data.Votes, evidence.Vote{Session: id})
	}
	return data.Basis()
}

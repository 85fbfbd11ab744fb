package evaluation

import (
	"cmp"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// attendance leaves out working groups, which are part of another meeting, unless the request selects them.
func (s *selection) attendance(facts *evidence.Reading, data evidence.PeriodData) *apiv1.MeetingAttendance {
	const workingGroup = eventv1.SessionKind_SESSION_KIND_WORKING_GROUP

	var parts map[string]evidence.Attendance
	if s.Kind != workingGroup {
		parts = facts.FilterBySessionKind(workingGroup).PeriodData(s.stakeholders, s.from, s.to, s.asOf).AttendanceBySession
	}

	meetings := map[string]evidence.Attendance{}
	for id, meeting := range data.AttendanceBySession {
		if _, isPart := parts[id]; meeting.InPeriod && !isPart {
			meetings[id] = meeting
		}
	}
	return countAttendance(meetings)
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

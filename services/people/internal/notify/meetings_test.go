package notify

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Ada has the reminder of tonight's meeting at the centre. Each step changes it, and she gets the notice.
func TestChangeAfterReminder_IsToldInTime(t *testing.T) {
	t.Parallel()

	const prepared, calledOff = apiv1.SessionPhase_SESSION_PHASE_PREPARED, apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
	type meeting = apiv1.SessionSummary
	type step struct {
		meeting      *meeting
		notice, text string
	}
	tonight := timestamppb.New(now.Add(8 * time.Hour))
	atCentre := &meeting{Phase: prepared, StartsAt: tonight, Place: "Centro"}

	for name, steps := range map[string][]step{
		"place": {
			{&meeting{Phase: prepared, StartsAt: tonight, Place: "Parco"}, "place s1!", "1° marzo, alle 18:00, cambia posto"},
			{atCentre, "place s1!", "cambia posto"},
		},
		"to next week": {
			{&meeting{Phase: prepared, StartsAt: inDays(8), Place: "Centro"}, "moved s1!", "ora è lunedì 9 marzo"},
			{&meeting{Phase: prepared, StartsAt: inDays(9), Place: "Parco"}, "moved-place s1", "ora è martedì 10 marzo"},
			{atCentre, "moved-place s1!", "ora è domenica 1° marzo, alle 18:00"},
		},
		"called off and announced again": {
			{&meeting{Phase: calledOff, StartsAt: inDays(8)}, "off s1!", "domenica 1° marzo, alle 18:00, è annullato"},
			{atCentre, "on-again s1!", "si fa: è domenica 1° marzo, alle 18:00"},
			{&meeting{Phase: calledOff, StartsAt: tonight}, "off s1!", "è annullato"},
		},
		"without a day": {
			{&meeting{Phase: prepared, Place: "Centro"}, "undated s1!", "domenica 1° marzo si farà un altro giorno"},
			{&meeting{Phase: prepared, StartsAt: inDays(20), Place: "Centro"}, "found s1!", "sabato 21 marzo"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			told := toldNothing()
			derive := func(m *meeting) []notice {
				m = proto.CloneOf(m)
				m.Id = group + ":s1"
				return sortAndDeduplicate(meetingNotices(&apiv1.InitiativeView{Sessions: []*meeting{m}}, told, now))
			}

			for _, s := range append([]step{{atCentre, "comes s1!", "L'incontro è domenica 1° marzo"}}, steps...) {
				notices := derive(s.meeting)
				wantNotices(t, notices, s.notice)
				wantMessage(t, notices, "s/"+group+":s1", s.text)

				told.facts[factKey("", notices[0].subjectID)] = notices[0].fact
				if again := derive(s.meeting); len(again) > 0 && again[0].isChange {
					t.Errorf("after %q was sent: got %q, want no further change", s.notice, again[0].kind)
				}
			}
		})
	}
}

func TestMinutesNoticeNamesTheDayOfTheMeeting(t *testing.T) {
	t.Parallel()

	closedNextDay := &apiv1.SessionSummary{
		Id: group + ":s1", Phase: apiv1.SessionPhase_SESSION_PHASE_CLOSED, OpenedAt: inDays(-1), ClosedAt: timestamppb.New(now),
	}
	notices := meetingNotices(&apiv1.InitiativeView{Sessions: []*apiv1.SessionSummary{closedNextDay}}, toldNothing(), now)
	wantMessage(t, notices, "s/"+group+":s1/minutes", "incontro di sabato 28 febbraio")
}

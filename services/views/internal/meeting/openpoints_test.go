package meeting

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

const (
	stepSent   = eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT
	stepYes    = eventv1.FollowUpStep_FOLLOW_UP_STEP_YES
	stepNo     = eventv1.FollowUpStep_FOLLOW_UP_STEP_NO
	stepNotYet = eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET
	stepDone   = eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE
)

// sessionID returns "" for 0, which stands for the time between meetings.
func sessionID(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprint("csm:s", n)
}

func closeMeeting(n int) *commandv1.CloseSession {
	return &commandv1.CloseSession{Workspace: "dsm", Session: sessionID(n)}
}

// beginMeeting closes the meeting before, and opens meeting n a month later.
func beginMeeting(server *viewstest.Server, n int) {
	server.Do(closeMeeting(n - 1))
	openMeeting(server, n)
}

func openMeeting(server *viewstest.Server, n int) {
	server.Now = server.Now.AddDate(0, 1, 0)
	server.UseLastCommitTime()
	server.Do(&commandv1.PrepareSession{Workspace: "dsm", Session: sessionID(n)},
		&commandv1.SetAgenda{Workspace: "dsm", Session: sessionID(n), Items: []string{"csm:i1"}},
		&commandv1.OpenSession{Workspace: "dsm", Session: sessionID(n)},
		&commandv1.SeatParticipants{Workspace: "dsm", Session: sessionID(n), Seats: []*eventv1.ParticipantSeated{
			{Participant: "u1"}, {Participant: "p1"},
		}})
}

func ask(id string) *commandv1.RecordAgreement {
	return &commandv1.RecordAgreement{
		Workspace: "dsm", Decision: id, Item: "csm:i1", Wording: viewstest.Sealed("w"),
		LastWord: eventv1.LastWord_LAST_WORD_ADVICE,
	}
}

func takeTask(meeting int, decision string) *commandv1.TakeTask {
	return &commandv1.TakeTask{
		Workspace: "dsm", Initiative: "csm", Session: sessionID(meeting), Decision: decision, Participant: "u1",
		Text: viewstest.Sealed("t"),
	}
}

func report(id string, meeting int, step eventv1.FollowUpStep) *commandv1.RecordFollowUp {
	return &commandv1.RecordFollowUp{Workspace: "dsm", Decision: id, InSession: sessionID(meeting), Step: step}
}

func byNoteTaker(body proto.Message) *commandv1.Command {
	return decidertest.Asked(&eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, body)
}

func meetingView(server *viewstest.Server, n int, forMinutes bool) *apiv1.SessionView {
	return viewstest.Call(server, query.GetSession, &apiv1.GetSessionRequest{
		Workspace: "dsm", Session: sessionID(n), AtLeastSequence: server.Seq, ForMinutes: forMinutes,
	})
}

// describe returns the id, the kind, the label and the steps of each point.
func describe(points []*apiv1.OpenPoint) (lines []string) {
	for _, point := range points {
		line := fmt.Sprint(point.Decision, " ", point.Kind, " ", point.Summary.GetLabel())
		if point.Task != nil {
			line = fmt.Sprint("task ", point.Task.Number)
		}
		for _, step := range point.Steps {
			line += " " + step.Step.String()
		}
		if point.Late {
			line += " late"
		}
		lines = append(lines, strings.NewReplacer("OPEN_POINT_KIND_", "", "FOLLOW_UP_STEP_", "", "csm:s1:", "").Replace(line))
	}
	return lines
}

func meetingWithWords(t *testing.T) *viewstest.Server {
	server := viewstest.Meeting(t, features...)
	server.ServePeople("words")
	return server
}

func TestOpenPointsKeepTheirPlacesWhileAnswered(t *testing.T) {
	t.Parallel()
	server := meetingWithWords(t)
	decided, late := ask("csm:s1:decided"), takeTask(1, "")
	decided.LastWord, late.Due = eventv1.LastWord_LAST_WORD_GROUP, server.Now.AddDate(0, 0, 3).Format("2006-01-02")
	waiting := ask("csm:s1:waiting")
	waiting.ConfirmWithinDays = 90
	server.Do(decided, takeTask(1, ""), late, ask("csm:s1:unsent"), waiting, report(waiting.Decision, 1, stepSent),
		ask("csm:s1:refused"), ask("csm:s1:on-the-spot"), report("csm:s1:on-the-spot", 1, stepNo),
		closeMeeting(1), report("csm:s1:refused", 0, stepNo))
	openMeeting(server, 2)

	viewstest.Equal(t, "at the start", describe(meetingView(server, 2, false).OpenPoints), []string{
		"task 2 late", "unsent UNSENT unsent", "waiting WAITING waiting", "refused ANSWERED refused", "task 1",
	})

	server.Do(byNoteTaker(report(waiting.Decision, 2, stepYes)), ask("csm:s2:new"), takeTask(2, ""),
		&commandv1.ReviewTask{Workspace: "dsm", Initiative: "csm", Number: 2, InSession: "csm:s2", Step: stepDone})
	viewstest.Equal(t, "after two taps", describe(meetingView(server, 2, false).OpenPoints), []string{
		"task 2 DONE late", "unsent UNSENT unsent", "waiting WAITING accepted YES", "refused ANSWERED refused", "task 1",
	})

	beginMeeting(server, 3)
	viewstest.Equal(t, "after the close", describe(meetingView(server, 2, false).OpenPoints), []string{
		"task 2 DONE late", "waiting WAITING accepted YES", "refused ANSWERED refused",
	})
	viewstest.Equal(t, "at the next meeting", describe(meetingView(server, 3, false).OpenPoints), []string{
		"unsent UNSENT unsent", "csm:s2:new UNSENT unsent", "task 1", "waiting TO_DO accepted", "task 3",
	})
}

func TestMinutesKeepWhatTheirMeetingKnew(t *testing.T) {
	t.Parallel()
	server := meetingWithWords(t)
	server.Do(ask("csm:s1:a"), ask("csm:s1:b"), closeMeeting(1), report("csm:s1:b", 0, stepNo))
	openMeeting(server, 2)
	server.Do(report("csm:s1:a", 2, stepNotYet), report("csm:s1:a", 2, stepYes))
	beginMeeting(server, 3)

	check := func(when string) {
		t.Helper()
		viewstest.Equal(t, "the first minutes "+when, describe(meetingView(server, 1, true).MinutesFrame.OutcomesAtClose),
			[]string{"a UNSPECIFIED unsent", "b UNSPECIFIED unsent"})
		viewstest.Equal(t, "the second minutes "+when, describe(meetingView(server, 2, true).OpenPoints),
			[]string{"a UNSENT accepted YES", "b ANSWERED refused"})
	}
	check("as drafts")

	server.Do(report("csm:s1:a", 3, stepNo))
	check("after a corrected answer")

	server.Do(&commandv1.AdoptMinutes{
		Workspace: "dsm", Session: "csm:s2", InSession: "csm:s3", Read: decidertest.LatestMinutes(),
	},
		report("csm:s1:b", 3, stepYes))
	check("after the approval")
}

func TestApprovedMinutesLoseASlipOfTheApprovingMeeting(t *testing.T) {
	t.Parallel()
	server := meetingWithWords(t)
	server.Do(ask("csm:s1:a"))
	beginMeeting(server, 2)
	server.Do(report("csm:s1:a", 2, stepNo), &commandv1.AdoptMinutes{
		Workspace: "dsm", Session: "csm:s1", InSession: "csm:s2", Read: decidertest.LatestMinutes(),
	},
		report("csm:s1:a", 2, stepYes))

	approved := meetingView(server, 1, true).Items[0].Decisions[0]
	viewstest.Equal(t, "label in the approved minutes", approved.Summary.Label, "unsent")
	viewstest.Equal(t, "steps in them", len(approved.Acts), 0)
}

func TestEveryDraftComesUpForApproval(t *testing.T) {
	t.Parallel()
	server := meetingWithWords(t)
	adopt := func(n, in int) {
		server.Do(&commandv1.AdoptMinutes{
			Workspace: "dsm", Session: sessionID(n), InSession: sessionID(in), Read: decidertest.LatestMinutes(),
		})
	}
	listed := func(n int) (ids []string) {
		view := meetingView(server, n, false)
		for _, minutes := range append(view.EarlierMinutes, view.PreviousMinutes) {
			ids = append(ids, minutes.Id)
		}
		return ids
	}
	for n := 2; n <= 4; n++ {
		beginMeeting(server, n)
	}

	adopt(1, 4)
	adopt(3, 4)
	viewstest.Equal(t, "during the meeting", listed(4), []string{"csm:s1", "csm:s2", "csm:s3"})

	beginMeeting(server, 5)
	viewstest.Equal(t, "after its close", listed(4), []string{"csm:s1", "csm:s3"})
	viewstest.Equal(t, "at the next meeting", listed(5), []string{"csm:s2", "csm:s4"})
}

func TestSilenceCountsOnlyIfSomeoneCouldAnswer(t *testing.T) {
	t.Parallel()
	for _, hasSignedIn := range []bool{false, true} {
		server := meetingWithWords(t)
		if hasSignedIn {
			server.Do(viewstest.As("u1", &commandv1.StateConsents{
				Workspace: "dsm", Initiative: "csm", Participant: "u1",
				Consents: []*eventv1.ConsentStated{{Participant: "u1", Consent: "name_in_minutes", Version: 1, Given: true}},
			}))
		}
		server.Do(byNoteTaker(ask("csm:s1:a")))
		beginMeeting(server, 2)
		server.Do(&commandv1.CountAgreementAnswers{Workspace: "dsm", Decision: "csm:s1:a"})

		viewstest.Equal(t, "could be denied", meetingView(server, 2, false).PreviousAgreements[0].CouldBeDenied, hasSignedIn)
	}
}

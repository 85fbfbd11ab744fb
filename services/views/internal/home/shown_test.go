package home

import (
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

var closeMeeting = &commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"}

// shownTo lets p1 facilitate.
func shownTo(server *viewstest.Server, participant string) (lines []string) {
	request := member(participant, apiv1.Grant_GRANT_TAKE_PART)
	if participant == "p1" {
		request = member(participant, apiv1.Grant_GRANT_FACILITATE)
	}
	request.AsShown = true

	server.CatchUp("dsm")
	view := viewstest.Call(server, query.GetHome, request)
	for _, entry := range slices.Concat(view.Waiting, view.Requests, view.News) {
		lines = append(lines, strings.TrimPrefix(entry.Kind.String(), "HOME_ENTRY_KIND_")+" "+entry.Id)
	}
	return lines
}

func TestProposalsAndMinutesWaitForTheFacilitator(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	server.Do(closeMeeting, &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:lake", ProposedBy: "u1"},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:own", ProposedBy: "p1"})
	server.Now = server.Now.AddDate(0, 0, 13)
	viewstest.Equal(t, "for the facilitator", shownTo(server, "p1"), []string{"UNSENT_MINUTES csm:s1", "PROPOSAL csm:lake"})
	viewstest.Equal(t, "for the proposer", shownTo(server, "u1"), nil)

	server.Do(&commandv1.MarkMinutesSent{Workspace: "dsm", Session: "csm:s1"})
	for _, item := range []string{"csm:lake", "csm:own"} {
		server.Now = server.Now.Add(time.Minute)
		server.Do(viewstest.As("p1", &commandv1.AdmitItem{Workspace: "dsm", Item: item, Reason: viewstest.Sealed("yes")}))
	}
	viewstest.Equal(t, "after her own answers", shownTo(server, "p1"), nil)
	viewstest.Equal(t, "after the answer", shownTo(server, "u1"), []string{"PROPOSAL_ACCEPTED csm:lake"})
}

func TestAnAnsweredRequestOutlastsFourMonths(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	server.Do(
		&commandv1.RecordMemberRequest{Workspace: "dsm", Decision: "csm:s1:a", Item: "csm:i1", Wording: viewstest.Sealed("a")},
		&commandv1.RecordFollowUp{Workspace: "dsm", Decision: "csm:s1:a", Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO},
		closeMeeting)
	for _, want := range [][]string{{"DECIDED csm:s1:a"}, {"DECIDED csm:s1:a"}, nil} {
		viewstest.Equal(t, "on "+server.Now.Format(time.DateOnly), shownTo(server, "u1"), want)
		server.Now = server.Now.AddDate(0, 4, 0)
	}
}

func TestReminderSparesImportedPeople(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	viewstest.Equal(t, "without consents", shownTo(server, "p1"), nil)

	server.Do(&commandv1.StateConsents{
		Workspace: "dsm", Initiative: "csm", Participant: "u1",
		Consents: []*eventv1.ConsentStated{{Participant: "u1", Consent: initiative.Research, Version: 1, Unasked: true}},
	})
	viewstest.Equal(t, "with a listed member", shownTo(server, "p1"), []string{"UNASKED_MEMBERS csm"})
}

func TestMissedMinutesWaitUntilTheNextMeeting(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	server.Do(&commandv1.EnrolParticipants{
		Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{{Participant: "away"}},
	}, closeMeeting)
	server.Now = server.Now.AddDate(0, 3, 0)
	server.Do(&commandv1.EnrolParticipants{
		Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{{Participant: "new"}},
	}, &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s2"})
	viewstest.Equal(t, "for the absent member", shownTo(server, "away"), []string{"MISSED_MEETING csm:s1"})
	viewstest.Equal(t, "for an attendee", shownTo(server, "u1"), nil)
	viewstest.Equal(t, "for a newcomer", shownTo(server, "new"), nil)

	server.Do(&commandv1.OpenSession{Workspace: "dsm", Session: "csm:s2"})
	viewstest.Equal(t, "in the next meeting", shownTo(server, "away"), nil)
}

func TestFacilitatorIsToldOfAnUnmetUsualRule(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	server.Do(&commandv1.SetStandingRule{Workspace: "dsm", Initiative: "csm", Source: viewstest.Sealed("statute"), Rule: &eventv1.Rule{
		Method: eventv1.Method_METHOD_AGREEMENT, Quorum: &eventv1.Quorum{Constituencies: map[string]uint32{"user": 1}},
	}})
	isTold := func() bool { return slices.Contains(shownTo(server, "p1"), "RULE_LACKS_SIDES csm") }

	viewstest.Equal(t, "told while all hide their side", isTold(), true)
	server.ShowSides("u2")
	viewstest.Equal(t, "told once a service user shows hers", isTold(), false)
}

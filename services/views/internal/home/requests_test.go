package home

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func entriesOf(server *viewstest.Server, participant string, grant apiv1.Grant) (lines []string) {
	server.CatchUp("dsm")
	view := viewstest.Call(server, query.GetHome, member(participant, grant))
	for _, entry := range slices.Concat(view.Waiting, view.News) {
		kind := strings.TrimPrefix(entry.Kind.String(), "HOME_ENTRY_KIND_")
		lines = append(lines, fmt.Sprint(kind, " ", strings.TrimPrefix(entry.Id, "csm:s1:"), " ", entry.Number))
	}
	return lines
}

func TestRequestsReachThoseWhoSendAndAnswer(t *testing.T) {
	t.Parallel()

	const takesPart, facilitates = apiv1.Grant_GRANT_TAKE_PART, apiv1.Grant_GRANT_FACILITATE
	ask := func(id string) *commandv1.RecordMemberRequest {
		return &commandv1.RecordMemberRequest{
			Workspace: "dsm", Decision: "csm:s1:" + id, Item: "csm:i1", Wording: viewstest.Sealed(id),
		}
	}
	server := newServer(t)
	server.Do(ask("early"), &commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", Participant: new("p1")},
		ask("a"), ask("b"), ask("c"),
		&commandv1.RecordFollowUp{Workspace: "dsm", Decision: "csm:s1:a", Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO})

	viewstest.Equal(t, "for the management", entriesOf(server, "p1", takesPart),
		[]string{"CONFIRMATION b 2", "WRITTEN_FOR_MANAGEMENT a 0", "DECIDED early 0"})
	viewstest.Equal(t, "for a facilitator", entriesOf(server, "f1", facilitates),
		[]string{"REQUEST early 0", "DECIDED a 0", "DECIDED c 0", "DECIDED b 0"})
}

func TestEachUnsentRequestHasAnEntry(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	for _, id := range []string{"csm:s1:a", "csm:s1:b"} {
		server.Do(&commandv1.RecordMemberRequest{Workspace: "dsm", Decision: id, Item: "csm:i1", Wording: viewstest.Sealed(id)})
	}
	server.CatchUp("dsm")

	var counts []uint32
	for _, entry := range viewstest.Call(server, query.GetHome, member("f1", apiv1.Grant_GRANT_FACILITATE)).Waiting {
		if entry.Kind == apiv1.HomeEntryKind_HOME_ENTRY_KIND_REQUEST {
			counts = append(counts, entry.LetterRequests)
		}
	}
	slices.Sort(counts)
	viewstest.Equal(t, "requests of each entry's letter", counts, []uint32{0, 2})
}

func TestOlderOpinionHasNoEntry(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	id, charter := viewstest.FirstDecisionID, &eventv1.Charter{Rule: viewstest.Majority(), OnlyAdvises: true}
	server.Do(&commandv1.PoseDecision{Workspace: "dsm", Decision: id, Item: "csm:i1"},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: id, Charter: charter},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: id, Electors: []*eventv1.Elector{viewstest.Voter("u1", "user")}},
		viewstest.Cast(id, viewstest.Ballot("u1", viewstest.Yes)), &commandv1.CloseVoting{Workspace: "dsm", Decision: id},
		&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})

	viewstest.Equal(t, "entries", entriesOf(server, "f1", apiv1.Grant_GRANT_FACILITATE), nil)
}

func TestSharedTaskStandsForItsDecision(t *testing.T) {
	t.Parallel()

	server := newServer(t)
	server.Decide("d1", viewstest.Majority(), []*eventv1.Elector{viewstest.Voter("u1", "user")}, nil)
	server.Do(&commandv1.TakeTask{
		Workspace: "dsm", Initiative: "csm", Decision: viewstest.FirstDecisionID, Text: viewstest.Sealed("task"),
		Participant: "u2", Others: []string{"p1"}, Due: "2099-01-01",
	}, &commandv1.RecordAct{
		Workspace: "dsm", Decision: viewstest.FirstDecisionID,
		Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: "2099-01-01", Owner: "u2"},
	})

	for participant, want := range map[string]string{"u2": "TASK csm 1", "p1": "TASK csm 1", "f1": "DECIDED d1 0"} {
		viewstest.Equal(t, "for "+participant, entriesOf(server, participant, apiv1.Grant_GRANT_TAKE_PART), []string{want})
	}
}

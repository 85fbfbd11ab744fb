package aggregate_test

import (
	"testing"

	"tavolo/pkg/domain/aggregate"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A plenary deals people out to its working group, and the speaker of the group reports back.
func TestSpeakersReportToThePlenary(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	group := &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:g1", PartOf: s1}
	ledger.when(t, &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:g1", PartOf: "csm:s9"}).Refused("session/unknown")
	ledger.when(t, group).Accepted()
	ledger.when(t, &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s2"}).Accepted()
	ledger.when(t, &commandv1.SeatParticipants{Workspace: "dsm", Session: s1, Seats: []*eventv1.ParticipantSeated{
		{Participant: "u2"}, {Participant: "p1"}, {Participant: "u1"},
	}}).Accepted()
	choose := &commandv1.ChooseWorkingGroup{Workspace: "dsm", Session: s1, Participant: "u1", Group: "csm:s2"}
	ledger.when(t, choose).Refused("session/not-working-group")
	ledger.when(t, &commandv1.AssignWorkingGroups{Workspace: "dsm", Session: s1, Groups: []string{"csm:g1"}}).Accepted()

	if groups := ledger.aggregates[aggregate.Key{Kind: aggregate.Session, ID: s1}].Session.Groups; len(groups) != 3 {
		t.Errorf("working groups = %v, want one for each of the 3 people", groups)
	}

	report := func(by string) *commandv1.RecordContributions {
		return &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: s1, Contributions: []*commandv1.Contribution{
			{By: by, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_REPORT, Text: reason, ReportsOn: "csm:g1"},
		}}
	}

	ledger.when(t, report("u1")).Refused("session/not-speaker")
	ledger.when(t, &commandv1.HandOverLead{Workspace: "dsm", Session: "csm:g1", Participant: "u1"}).Accepted()
	ledger.when(t, report("u2")).Refused("session/not-speaker")
	ledger.when(t, report("u1")).Accepted()
}

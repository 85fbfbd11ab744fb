package gatewaytest

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/privacy/publishedcounts"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Short names for the grants.
const (
	Read       = apiv1.Grant_GRANT_READ
	TakePart   = apiv1.Grant_GRANT_TAKE_PART
	Facilitate = apiv1.Grant_GRANT_FACILITATE
	Administer = apiv1.Grant_GRANT_ADMINISTER
)

// Member returns a membership in the test workspace "dsm". The initiative is "orari" unless another id is given.
func Member(grant apiv1.Grant, participant string, initiative ...string) *apiv1.Membership {
	id := "orari"
	if len(initiative) > 0 {
		id = initiative[0]
	}
	return &apiv1.Membership{Workspace: "dsm", Initiative: id, Participant: participant, Grant: grant}
}

// Request headers of the users in the fixtures, as alternating names and values.
var (
	// Ada is the Cookie header of the test user Ada, who takes part in the initiative "orari" in the workspace "dsm".
	Ada = []string{"Cookie", "tavolo-device=of-ada"}
	// Evaluator is the Cookie header of a user with read-only access to the workspace "dsm". OtherEvaluator is the same
	// for a different workspace. StartForReports signs both users in.
	Evaluator, OtherEvaluator = []string{"Cookie", "tavolo-device=of-rita"}, []string{"Cookie", "tavolo-device=of-otto"}
)

// SessionTopic is the WebSocket topic of the session that SetSession creates.
const SessionTopic = "session:orari:s"

// SetSession makes the fake views service answer GetSession with a session that has the given title and event log
// sequence.
func (s *Server) SetSession(title string, sequence uint64) {
	Return(s, query.GetSession, &apiv1.SessionView{
		Session: &apiv1.SessionSummary{Id: "orari:s", Title: title}, Sequence: sequence,
		Seats: make([]*apiv1.ParticipantView, s.BlankParticipants),
	})
}

// SessionJSON returns the JSON that the gateway is expected to send after a test has called Server.SetSession. Apart
// from the id, the title and the sequence, every field has its zero value.
func SessionJSON(title string, sequence int) string {
	return fmt.Sprintf(`{"session":{"id":"orari:s","title":%q,"untitled":false,"kind":"SESSION_KIND_UNSPECIFIED",`+
		`"phase":"SESSION_PHASE_UNSPECIFIED","minutes":0,"place":"","movedFrom":[],"calledOffBecause":"",`+
		`"forgotten":false,"wholeDay":false,"dateFound":false,"datesOpen":false,"endUnconfirmed":false,`+
		`"mayReopen":false,"writtenLater":false,"imported":false},`+
		`"seats":[],"items":[],"sequence":"%d",`+
		`"currentItem":"","paused":false,"approvedBy":[],"talk":[],"minutesSequence":"0","sides":[],"waiting":[],`+
		`"unnamed":{},"tasks":[],"unclear":0,"calls":0,"forms":[],"documents":[],"previousAgreements":[],`+
		`"questionnaires":[],"smallCells":0,"seatsOmitted":false,"attendanceCorrections":[],`+
		`"openPoints":[],"earlierMinutes":[],"lateChanges":[],"changesToApprove":[],"missingSides":0,"guests":[],`+
		`"laterNotes":[],"noSeats":false,"peopleNeeded":0}`,
		title, sequence)
}

// SessionPatch returns the JSON Merge Patch that sets a session's title and sequence.
func SessionPatch(title string, sequence int) string {
	return fmt.Sprintf(`{"session":{"title":%q},"sequence":"%d"}`, title, sequence)
}

// SetInitiative makes the fake views return the initiative "orari" with two participants, Ada and Bruno. Bruno has
// refused consent to show his name and his contributions in the minutes.
func (s *Server) SetInitiative(isPublic bool) {
	refusedConsents := []*eventv1.ConsentStated{
		{Participant: "p-bruno", Consent: "name_in_minutes"}, {Participant: "p-bruno", Consent: "words_in_minutes"},
	}
	group := &apiv1.InitiativeView{
		Public: isPublic, Initiative: &apiv1.InitiativeSummary{Id: "orari", Title: "Orari"},
		Participants: []*apiv1.ParticipantView{
			{Participant: "p-ada", Ref: "u1", Name: "Ada"},
			{Participant: "p-bruno", Ref: "u2", Name: "Bruno", Consents: refusedConsents},
		},
	}
	Return(s, query.GetInitiative, group)
	Return(s, query.GetGroup, &apiv1.GroupView{Group: group})
}

// StartVoting starts a server with an open decision, in which Ada may vote for herself and for Bruno.
func StartVoting(t testing.TB) *Server {
	t.Helper()

	s := Start(t)
	s.Devices["of-ada"] = &peoplev1.IdentifyResponse{
		Device: "d1", Account: "a1", Memberships: []*apiv1.Membership{Member(TakePart, "p-ada")},
	}
	s.SetInitiative(false)

	const bindingVote = eventv1.Standing_STANDING_BINDING_VOTE
	Return(s, query.GetDecision, &apiv1.DecisionView{
		Id: "orari:s:d", Question: "Aprire il sabato?", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN,
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Implementer: "p-bruno"},
		Electors: []*eventv1.Elector{
			{Participant: "p-ada", Constituency: "user", Standing: bindingVote},
			{Participant: "p-bruno", Constituency: "user", Standing: bindingVote, Proxy: &eventv1.Proxy{To: "p-ada"}},
		},
	})
	Return(s, query.GetOwnBallots, &apiv1.GetOwnBallotsResponse{Ballots: []*apiv1.OwnBallot{
		{Decision: "orari:s:d", Participant: "p-ada", Open: true},
		{Decision: "orari:s:d", Participant: "p-bruno", Open: true},
	}})

	return s
}

// Canary is a marker string that the fixtures put in every field with a name or free text. Tests check that it never
// appears in an export.
const Canary = "CANARIO"

// FixtureTime is the timestamp of all test data that SetReportFixtures installs.
var FixtureTime = timestamppb.New(time.Date(2026, 3, 5, 17, 0, 0, 0, time.UTC))

// StartForReports starts a server for tests of reports and exports, with the test data of SetReportFixtures.
func StartForReports(t testing.TB) *Server {
	t.Helper()

	store, err := publishedcounts.Open(filepath.Join(t.TempDir(), "releases.db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })

	s := Start(t)
	Respond(s, peoplecall.Release, func(req *peoplev1.ReleaseRequest) (*peoplev1.ReleaseResponse, error) {
		return store.Release(t.Context(), req)
	})
	s.SetReportFixtures()

	return s
}

// SetReportFixtures installs the test data for reports and exports. It signs in a participant (Ada) and two evaluators
// (Rita and Otto), and makes the fake views service return the statistics of one closed decision. Personal texts
// contain the marker Canary, so that tests can detect leaks.
func (s *Server) SetReportFixtures() {
	// The first argument is the user's device token. An evaluator is a user with read-only access to a workspace.
	s.SignIn("of-rita", &apiv1.Membership{Workspace: "dsm", Grant: Read})
	s.SignIn("of-otto", &apiv1.Membership{Workspace: "elsewhere", Grant: Read})
	s.SignIn("of-ada", Member(TakePart, "p-ada"))

	centre := &apiv1.MacroAreaView{Code: "centre", It: "Centro", En: "Centre", Regions: []string{"10"}}
	Return(s, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{
		Partitions: []*apiv1.PartitionView{{List: "macro5", Version: 1, Areas: []*apiv1.MacroAreaView{centre}}},
		Workspaces: []*apiv1.WorkspaceView{
			{
				Id: "dsm", Name: "DSM di prova", Region: "Umbria", RegionCode: "10",
				Initiatives: []*apiv1.InitiativeSummary{{Id: "orari", Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING}},
			},
			{Id: "elsewhere", Name: "Altro"},
		},
	})
	Return(s, query.ListRoleLedger, &apiv1.ListRoleLedgerResponse{
		Rules: "roles/1", AsOf: FixtureTime,
		Rows: []*apiv1.LedgerRow{{Key: "dsm", Included: 1, Distribution: map[string]uint32{"decisive": 1}}},
	})
	// "Table 3" is the report that repeats a table of a published survey.
	Return(s, query.GetTable3, &apiv1.GetTable3Response{AsOf: FixtureTime, Rows: []*apiv1.Table3Row{
		{Item: "role", Option: "none", Evidenced: &apiv1.TableShare{N: 1, Of: 3, Percent: "33.3"}},
	}})
	Return(s, query.ListFindings, &apiv1.ListFindingsResponse{AsOf: FixtureTime, Findings: []*apiv1.FindingView{
		{Workspace: "dsm", Code: "entitled_absent", Decisions: []string{"orari:s:d"}, People: 2, At: FixtureTime},
	}})
	roles := &apiv1.ListRolesResponse{
		Rules: "roles/1", AsOf: FixtureTime,
		Decisions: []*apiv1.DecisionRoles{{
			Workspace: "dsm", Initiative: "orari", Session: "s", Id: "d", Question: Canary + " question?",
			Outcome: eventv1.Outcome_OUTCOME_ADOPTED, ClosedAt: FixtureTime,
			Roles: []*apiv1.Judgement{
				{
					Who: "users:strict", Role: "decisive", RoleAtDecision: "decisive", Rule: 13, Reason: "binding_vote",
					Power: "5/8", Flags: []string{"outvoted"},
				},
				{Who: "standing:voters", Role: "decisive", RoleAtDecision: "decisive", Rule: 13, Reason: "binding_vote"},
				{Who: Canary, Participant: Canary, Role: "none", RoleAtDecision: "none", Reason: "absent"},
			},
		}},
	}
	Return(s, query.ListRoles, roles)
	Return(s, query.ListEvaluatedDecisions, &apiv1.ListEvaluatedDecisionsResponse{
		Decisions: []*apiv1.EvaluatedDecision{{Kind: "decisive", Decision: &apiv1.DecisionRoles{
			Workspace: "dsm", Initiative: "orari", Session: "s", Id: "d", Roles: []*apiv1.Judgement{{Reason: "binding_vote"}},
		}}},
	})
	Return(s, query.GetDecision, DividedDecision())
}

// DividedDecision returns a closed decision with 13 voters: 7 service users and 6 professionals. Two voters of each
// group voted against.
func DividedDecision() *apiv1.DecisionView {
	decision := &apiv1.DecisionView{
		Id: "orari:s:d", Question: "Aprire il sabato?", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED,
		OpenedAt: FixtureTime, ClosedAt: FixtureTime, Tally: &eventv1.Tally{For: 9, Against: 4},
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}},
	}

	const serviceUsers, professionals = 7, 6
	for i := range serviceUsers + professionals {
		voterID := Canary + string(rune('a'+i)) // Canary is a marker that must never appear in an export
		constituency, indexInGroup := "user", i
		if i >= serviceUsers {
			constituency, indexInGroup = "professional", i-serviceUsers
		}
		choice := eventv1.Choice_CHOICE_FOR
		if indexInGroup < 2 {
			choice = eventv1.Choice_CHOICE_AGAINST
		}

		decision.Electors = append(decision.Electors, &eventv1.Elector{
			Participant: voterID, Constituency: constituency, Standing: eventv1.Standing_STANDING_BINDING_VOTE,
		})
		decision.Ballots = append(decision.Ballots, &eventv1.BallotCast{Participant: voterID, Choice: choice})
	}

	return decision
}

package access

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Readers of the tests. The participant id of a member is "me".
var (
	member      = Reader{participant: "me"}
	facilitator = Reader{Audience: Audience{Facilitates: true}, participant: "me"}
	evaluator   = Reader{Audience: Audience{IsEvaluator: true}}
)

// Participants must not infer another person's side from figures or ids. Facilitators see everything.
func TestRedact_FiguresAndIDsRevealNoSide(t *testing.T) {
	t.Parallel()

	session := func() *apiv1.SessionView {
		return &apiv1.SessionView{Seats: []*apiv1.ParticipantView{
			{Participant: "a", Name: "Ada", Ref: "u4"}, {Participant: "b", Ref: "u5"},
			{Participant: "me", Name: "Io", Ref: "p1"},
		}}
	}

	redacted, unredacted := session(), session()
	member.RedactSession(redacted)
	facilitator.RedactSession(unredacted)

	if !proto.Equal(unredacted, session()) {
		t.Errorf("facilitator reads %v, want the whole session", unredacted)
	}
	if s := redacted.Seats; s[0].Ref != "" || s[1].Ref != "u5" || s[2].Ref != "p1" {
		t.Errorf("seats = %v, want an id only for the reader and for people without a name", s)
	}

	group := &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{
		{Participant: "a", Name: "Ada", Consents: []*eventv1.ConsentStated{{Consent: "name_in_minutes", Unasked: true}}},
		{Participant: "b", Name: "Bea", Consents: []*eventv1.ConsentStated{{Consent: "name_in_minutes"}}}}}
	member.RedactInitiative(group)

	if p := group.Participants; p[0].Name != "Ada" || p[1].Name != "" {
		t.Errorf("participants = %v, want names except where refused", p)
	}

	roles := &apiv1.ListRolesResponse{Decisions: []*apiv1.DecisionRoles{{Roles: []*apiv1.Judgement{
		{Who: "u4", Participant: "a", Role: "decisive", Power: "1/2"}, {Who: "p1", Participant: "me", Power: "1/4"},
		{Who: "users:strict", Power: "1/2"},
	}}}}
	member.RedactRoles(roles)

	if r := roles.Decisions[0].Roles; r[0].Who != "a" || r[0].Power != "" || r[0].Role != "decisive" ||
		r[1].Power != "1/4" || r[2].Power != "1/2" {
		t.Errorf("roles = %v, want no id and no power of another person", r)
	}
}

// A facilitator lists departments and answers for them. Their evidenced roles are only for readers of each of them.
func TestEvidencedRoles_AreForEvaluatorsOfAllDepartments(t *testing.T) {
	t.Parallel()

	for departments, want := range map[string]int{"a b": 1, "a": 0, "": 0} {
		reader := facilitator
		for _, workspace := range strings.Fields(departments) {
			grant := &apiv1.Membership{Workspace: workspace, Grant: apiv1.Grant_GRANT_READ}
			reader.caller.Memberships = append(reader.caller.Memberships, grant)
		}

		survey := &apiv1.QuestionnaireView{
			Recipients: []*apiv1.RecipientView{
				{Organisation: "DSM A", Department: "a"}, {Organisation: "DSM B", Department: "b"}, {Organisation: "Ospedale"},
			},
			Roles: []*eventv1.RoleCount{{Option: "1", Evidenced: "none", Departments: 3}},
		}
		reader.RedactQuestionnaires(&apiv1.ListQuestionnairesResponse{Questionnaires: []*apiv1.QuestionnaireView{survey}})
		if got := len(survey.Roles); got != want {
			t.Errorf("evaluator of %q reads %d counts, want %d", departments, got, want)
		}
	}
}

// The commits, flags and figures of a group must not point to the ballots and words of its members.
func TestRedactWhy_GroupPointsToNoMember(t *testing.T) {
	t.Parallel()

	explain := func(who, participant string) *apiv1.WhyResponse {
		why := &apiv1.WhyResponse{
			Judgement: &apiv1.Judgement{
				Who: who, Participant: participant, Flags: []string{"agenda_others", "outvoted", "overridden"},
			},
			Strength: &apiv1.Strength{Prevent: "1/2", Seconds: 40, SecondsAll: 90, Margin: 1},
		}
		for i, event := range []string{"voting_opened", "ballot_cast", "act_recorded", "voting_closed", "act_recorded"} {
			why.Proof = append(why.Proof, &apiv1.Proof{Sequence: uint64(i + 1), Events: []string{event}})
			why.Judgement.Evidence = append(why.Judgement.Evidence, uint64(i+1))
		}
		return why
	}

	group, want := explain("users:strict", ""), explain("users:strict", "")
	want.Judgement.Flags, want.Judgement.PivotalWithheld = []string{"overridden"}, true
	want.Judgement.Evidence, want.Proof = []uint64{1, 4, 5}, slices.Delete(want.Proof, 1, 3)
	want.Strength = &apiv1.Strength{Prevent: "1/2"}
	if member.RedactRoleExplanation(group); !proto.Equal(group, want) {
		t.Errorf("a member reads about a group %v, want %v", group, want)
	}

	own, whole := explain("u1", "me"), explain("users:strict", "")
	if member.RedactRoleExplanation(own); !proto.Equal(own, explain("u1", "me")) {
		t.Errorf("a member reads about their own role %v, want everything", own)
	}
	if facilitator.RedactRoleExplanation(whole); !proto.Equal(whole, explain("users:strict", "")) {
		t.Errorf("a facilitator reads about a group %v, want everything", whole)
	}
}

// Live documents have only an audience, so the audience must carry the restriction.
func TestRestrictRoles_ReadersGetOnlyRolesForResearch(t *testing.T) {
	t.Parallel()

	group := InitiativeRef{Workspace: "dsm", Initiative: "orari"}
	for grant, want := range map[apiv1.Grant]bool{apiv1.Grant_GRANT_READ: true, apiv1.Grant_GRANT_TAKE_PART: false} {
		caller := Caller{Memberships: []*apiv1.Membership{{Workspace: "dsm", Initiative: "orari", Grant: grant}}}
		request := &apiv1.ListRolesRequest{}
		if RestrictRoles(&Reader{Audience: caller.Audience(group)}, request); request.ForResearch != want {
			t.Errorf("with %v: ForResearch = %v, want %v", grant, request.ForResearch, want)
		}
	}
}

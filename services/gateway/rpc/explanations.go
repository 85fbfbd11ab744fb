package rpc

import (
	"context"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// explainRoles fills Judgement.explanation in a response that has been redacted.
func (api *API) explainRoles(ctx context.Context, lang string, request, response proto.Message) {
	explain := func(workspace, decisionID string, c roletext.Case, loadsAttendance bool) {
		group, _, _ := decision.Split(decisionID)
		person := c.Judgement.Participant
		c.IsOwn = person != "" &&
			person == access.FromContext(ctx).Caller.ParticipantIn(access.InitiativeRef{Workspace: workspace, Initiative: group})
		if c.IsOwn && loadsAttendance {
			_ = api.AddOwnAbsence(ctx, workspace, decisionID, &c) // the explanation is true without it
		}
		c.Judgement.Explanation = roletext.Explain(lang, c).String()
	}
	explainAll := func(d *apiv1.DecisionRoles, loadsAttendance bool) {
		id := d.GetInitiative() + ":" + d.GetSession() + ":" + d.GetId()
		for _, judgement := range d.GetRoles() {
			explain(d.Workspace, id, roletext.Case{Judgement: judgement, Summary: d.Summary}, loadsAttendance)
		}
	}

	switch response := response.(type) {
	case *apiv1.WhyResponse:
		if why := request.(*apiv1.WhyRequest); response.Judgement != nil {
			explain(why.Workspace, why.Decision, roletext.OfWhy(response), why.AsOf == nil && why.KnownAt == nil)
		}
	case *apiv1.ListRolesResponse:
		list := request.(*apiv1.ListRolesRequest)
		for _, d := range response.Decisions { // attendance costs two queries, and is today's
			explainAll(d, len(response.Decisions) == 1 && list.AsOf == nil && list.KnownAt == nil)
		}
	case *apiv1.ListEvaluatedDecisionsResponse:
		explainEvaluated(lang, response.Decisions)
	case *apiv1.Facts:
		for _, department := range response.Departments {
			explainEvaluated(lang, department.Decisions)
		}
	}
}

func explainEvaluated(lang string, decisions []*apiv1.EvaluatedDecision) {
	for _, evaluated := range decisions {
		for _, judgement := range evaluated.Decision.GetRoles() {
			judgement.Explanation = roletext.Explain(lang, CaseOfEvaluated(evaluated)).String()
		}
	}
}

// CaseOfEvaluated returns the role of service users in a listed decision, which has no other role.
func CaseOfEvaluated(evaluated *apiv1.EvaluatedDecision) roletext.Case {
	judgement := proto.CloneOf(evaluated.Decision.Roles[0])
	judgement.Rule = evaluated.Rule
	return roletext.Case{
		Judgement: judgement, Summary: evaluated.Decision.Summary,
		IsQuestioned: evidence.RowWord(evaluated.Kind) == evidence.WordQuestioned,
	}
}

// AddOwnAbsence completes the case of a caller who had no say and missed the meeting. The rules have one reason for that
// and for being left out.
func (api *API) AddOwnAbsence(ctx context.Context, workspace, decisionID string, c *roletext.Case) error {
	if role.Role(c.Judgement.Role) != role.None {
		return nil
	}

	_, session, _ := decision.Split(decisionID)
	meeting, err := GetSession.Call(ctx, api, &apiv1.GetSessionRequest{Workspace: workspace, Session: session, WithoutLists: true})
	if err != nil || len(meeting.Seats) == 0 {
		return err
	}

	person, absence := c.Judgement.Participant, roletext.NotAtMeeting
	for _, seat := range meeting.Seats {
		switch {
		case seat.Participant != person && seat.MergedInto != person:
		case !seat.Absent:
			return nil
		case seat.Excused:
			absence = roletext.Excused
		}
	}

	origin, err := GetDecisionOrigin.Call(ctx, api, &apiv1.GetDecisionOriginRequest{Workspace: workspace, Decision: decisionID})
	c.Absence, c.HasProposed = absence, origin.GetProposedBy() == person
	return err
}

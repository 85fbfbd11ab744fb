package decisions

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/requeststage"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
	"tavolo/web/pages/people"
)

// If the caller may not read the decision, or asks for ?public, showDecision serves the public version without names,
// provided that the decision is public.
func showDecision(r *site.Request) (err error) {
	input, memberErr := loadForMember(r)
	if memberErr == nil && !r.URL.Query().Has("public") {
		if input.ServiceUsers, err = people.InDecision(r, input.Decision.Id, nil); err != nil {
			return err
		}
		if input.ForEvaluators, err = loadEvaluatorsNotices(r, input, nil); err != nil {
			return err
		}
		return r.Show(http.StatusOK, Decision(r.Locale(), input))
	}

	return r.ShowPublic(func() (page doc.Page, err error) {
		if input, err = loadForPublic(r); err != nil {
			return page, cmp.Or(memberErr, err)
		}
		return Decision(r.Locale(), input), nil
	})
}

// If the parameter ?why= identifies a person or group, showDecisionByShortURL redirects to the explanation of their
// role. Signed-out visitors are redirected to sign in, unless the decision is public.
func showDecisionByShortURL(r *site.Request) error {
	if subject := r.URL.Query().Get("why"); subject != "" && r.Caller().Authenticated() {
		query := url.Values{"who": {subject}}
		return r.Redirect(r.URL.EscapedPath() + "/why?" + query.Encode())
	}

	err := showDecision(r)
	if decider.CodeOf(err) == "account/signed-out" {
		return r.Redirect(doc.Frame{Here: r.URL}.SignInAddress())
	}

	return err
}

// pageQueries contains the API requests that a decision's page needs.
type pageQueries struct {
	getGroup    *apiv1.GetGroupRequest
	getDecision *apiv1.GetDecisionRequest
	getOrigin   *apiv1.GetDecisionOriginRequest
	listRoles   *apiv1.ListRolesRequest
}

func newPageQueries(r *site.Request) pageQueries {
	workspace, decisionID := r.Workspace(), r.PathValue("decision")
	return pageQueries{
		getGroup: &apiv1.GetGroupRequest{Workspace: workspace, Initiative: r.InitiativeOf(decisionID).Initiative},
		getDecision: &apiv1.GetDecisionRequest{
			Workspace: workspace, Decision: decisionID, AtLeastSequence: r.MinSequence(),
		},
		getOrigin: &apiv1.GetDecisionOriginRequest{Workspace: workspace, Decision: decisionID},
		listRoles: &apiv1.ListRolesRequest{Workspace: workspace, Session: doc.SessionOf(decisionID), Decision: decisionID},
	}
}

func loadForMember(r *site.Request) (input Input, err error) {
	ctx, queries := r.Context(), newPageQueries(r)
	if input.Decision, err = rpc.GetDecision.Call(ctx, r.API, queries.getDecision); err != nil {
		return input, err
	}

	reader, readerErr := site.LoadViewer(r)
	group, groupErr := rpc.GetGroup.Call(ctx, r.API, queries.getGroup)
	origin, originErr := rpc.GetDecisionOrigin.Call(ctx, r.API, queries.getOrigin)
	roles, rolesErr := rpc.ListRoles.Call(ctx, r.API, queries.listRoles)
	if err := cmp.Or(readerErr, groupErr, originErr, rolesErr); err != nil {
		return input, err
	}

	groupRef := r.InitiativeOf(queries.getGroup.Initiative)
	input.Workspace, input.Initiative, input.Origin = r.Workspace(), group.Group, origin
	input.Roles, input.RoleRulesVersion = firstDecision(roles).GetRoles(), roles.Rules
	input.Matter = firstDecision(roles).GetMatter()
	input.Me, input.Leads = r.Caller().ParticipantIn(groupRef), reader.Leads
	input.Facilitates, input.FormID, input.Readership = reader.Facilitates, site.NewFormID(), reader.Readership
	input.MayTakePart = r.Caller().GrantIn(groupRef) >= apiv1.Grant_GRANT_TAKE_PART
	input.MayErase = r.Caller().GrantIn(groupRef) >= apiv1.Grant_GRANT_ADMINISTER
	input.GroupHasEnded = group.Group.GetInitiative().GetEndedAt() != nil

	if input.OwnRole, err = loadOwnRole(r, input); err != nil {
		return input, err
	}
	if input.IsAddressee, err = isAddressee(r, input); err != nil {
		return input, err
	}
	if input.HasLaterNote, err = hasLaterNote(r, input); err != nil {
		return input, err
	}

	if reader.Me == "" || input.Decision.Phase != apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		return input, nil
	}

	// The vote was cancelled, so look for a replacement in which this participant can vote.
	ownBallots, err := rpc.GetOwnBallots.Call(ctx, r.API, &apiv1.GetOwnBallotsRequest{
		Workspace: r.Workspace(), Session: queries.listRoles.Session, Participant: input.Me,
	})
	if err != nil {
		return input, err
	}

	input.ReplacementID, err = findReplacementVote(r, input.Decision, ownBallots.Ballots)
	return input, err
}

func loadOwnRole(r *site.Request, input Input) (c roletext.Case, err error) {
	i := slices.IndexFunc(input.Roles, func(j *apiv1.Judgement) bool { return j.Participant == input.Me })
	if input.Me != "" && i >= 0 {
		c.Judgement = input.Roles[i]
		err = r.API.AddOwnAbsence(r.Context(), input.Workspace, input.Decision.Id, &c)
	}
	return c, err
}

// hasLaterNote shows no words, so it does not count as a read of the meeting. Evaluators get no notes.
func hasLaterNote(r *site.Request, input Input) (bool, error) {
	if input.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN { // spares every voter the query
		return false, nil
	}

	notes, err := rpc.GetNotes.Unredacted(access.AsCaller(r.Context()), r.API,
		&apiv1.GetNotesRequest{Workspace: input.Workspace, Session: doc.SessionOf(input.Decision.Id), ForMinutes: true})
	return audience.ReadableLaterNotes(notes) != nil, err
}

func isAddressee(r *site.Request, input Input) (bool, error) {
	view := input.Decision
	if input.Me == "" || !requeststage.TakesAnswer(view.Summary) {
		return false, nil
	}

	// Only who answers for the management is read from this list.
	list, err := rpc.ListOutcomes.Unredacted(r.Context(), r.API,
		&apiv1.ListOutcomesRequest{Workspace: input.Workspace, Initiative: r.InitiativeOf(view.Id).Initiative})
	request := &apiv1.ListedOutcome{Summary: view.Summary, Request: view.Request}
	return requeststage.IsAddressedTo(input.Me, request, list.GetManagement()), err
}

// loadForPublic loads the data for a decision's public page, without checking the caller's permissions. It returns a
// not-found error unless the decision is public.
func loadForPublic(r *site.Request) (Input, error) {
	ctx, queries := access.Reader{}.HideSides(r.Context()), newPageQueries(r)
	group, err := rpc.GetGroup.Unredacted(ctx, r.API, queries.getGroup)
	if err != nil {
		return Input{}, err
	}
	if !group.Group.GetPublic() {
		return Input{}, decider.Refuse("gateway/not-found")
	}

	// The data is unredacted. Input.Public makes the page hide names and small counts.
	roles, rolesErr := rpc.ListRoles.Unredacted(ctx, r.API, queries.listRoles)
	origin, originErr := rpc.GetDecisionOrigin.Unredacted(ctx, r.API, queries.getOrigin)
	decision, decisionErr := rpc.GetDecision.Unredacted(ctx, r.API, queries.getDecision)
	if access.IsUnpublished(decision, origin.GetSession()) {
		return Input{}, decider.Refuse("gateway/not-found")
	}

	return Input{
		Workspace: r.Workspace(), Public: true, Initiative: group.Group, Decision: decision, Origin: origin,
		Roles: firstDecision(roles).GetRoles(), RoleRulesVersion: roles.GetRules(), Matter: firstDecision(roles).GetMatter(),
	}, cmp.Or(decisionErr, originErr, rolesErr)
}

func firstDecision(list *apiv1.ListRolesResponse) *apiv1.DecisionRoles {
	if len(list.GetDecisions()) == 0 {
		return nil
	}
	return list.Decisions[0]
}

func findReplacementVote(r *site.Request, decision *apiv1.DecisionView, ownBallots []*apiv1.OwnBallot) (string, error) {
	if decision.Phase != apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		return "", nil
	}

	request := &apiv1.GetSessionRequest{Workspace: r.Workspace(), Session: doc.SessionOf(decision.Id)}
	session, err := rpc.GetSession.Call(r.Context(), r.API, request)
	if err != nil {
		return "", err
	}

	for _, item := range session.Items {
		for _, candidate := range item.Decisions {
			isOpenBallot := func(ballot *apiv1.OwnBallot) bool { return ballot.Decision == candidate.Id && ballot.Open }
			if candidate.Repeats == decision.Id && slices.ContainsFunc(ownBallots, isOpenBallot) {
				return candidate.Id, nil
			}
		}
	}

	return "", nil
}

func loadDecision(r *site.Request) (*apiv1.DecisionView, *apiv1.InitiativeView, error) {
	decisionID := r.PathValue("decision")
	decision, err := rpc.GetDecision.Call(r.Context(), r.API, &apiv1.GetDecisionRequest{
		Workspace: r.Workspace(), Decision: decisionID, AtLeastSequence: r.MinSequence(),
	})
	if err != nil {
		return nil, nil, err
	}

	initiative, err := site.LoadInitiative(r, decisionID)
	return decision, initiative, err
}

func loadChangeFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	decision, group, err := loadDecision(r)
	return site.FormPage{
		Page:    func(viewer forms.Viewer) forms.Page { return changePage(r.Locale(), viewer, decision, group) },
		Command: func(form forms.Submission) proto.Message { return changeCommand(reader, decision, form) },
	}, err
}

func changeCommand(reader forms.Viewer, decision *apiv1.DecisionView, form forms.Submission) proto.Message {
	workspace, id, text := reader.Workspace, decision.Id, rpc.ClearText(form.Text)

	switch form.Act {
	case actionReword:
		if decision.Summary.GetAmended() {
			return &commandv1.AmendProposal{Workspace: workspace, Decision: id, Text: text}
		}
		return &commandv1.PoseDecision{Workspace: workspace, Decision: id, Item: decision.Item, Question: text, Reword: true}
	case actionDiscardQuestion:
		return &commandv1.StrikeDecision{Workspace: workspace, Decision: id}
	case actionCancelVote:
		return &commandv1.CancelVoting{Workspace: workspace, Decision: id, Reason: text}
	case actionDisputeMinutes:
		return &commandv1.ContestMinutes{Workspace: workspace, Decision: id, By: reader.Me, Text: text}
	case actionClaimMiscount, actionClaimOneBallot:
		claimedVote := &eventv1.BallotClaim{Choice: choiceByFormValue[form.Subject]}
		return &commandv1.ContestMinutes{Workspace: workspace, Decision: id, By: reader.Me, Ballot: claimedVote}
	case actionAcceptMiscountClaim, actionRejectMiscountClaim:
		return &commandv1.AnswerBallotClaim{
			Workspace: workspace, Decision: id, By: reader.Me, ClaimedBy: form.Subject,
			Agreed: form.Act == actionAcceptMiscountClaim,
		}
	case actionProposeSettlement:
		return &commandv1.SettleDispute{
			Workspace: workspace, Decision: id, By: reader.Me, ContestedBy: form.Subject, Text: text,
		}
	case actionAcceptSettlement, actionDeclineSettlement:
		return &commandv1.AnswerSettlement{
			Workspace: workspace, Decision: id, By: reader.Me, Agreed: form.Act == actionAcceptSettlement, Text: text,
		}
	case actionWithdrawDispute:
		return &commandv1.WithdrawDispute{Workspace: workspace, Decision: id, By: reader.Me}
	}

	return nil
}

func seenCommand(workspace, decisionID, witness string) proto.Message {
	seen := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN, By: witness}
	return &commandv1.RecordAct{Workspace: workspace, Decision: decisionID, Act: seen}
}

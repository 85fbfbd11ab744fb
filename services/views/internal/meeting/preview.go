package meeting

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"uuid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func previewMinutes(
	ctx context.Context, ws *store.Workspace, req *apiv1.PreviewMinutesRequest,
) (*apiv1.PreviewMinutesResponse, error) {
	file, err := parsePreviewedFile(req)
	if err != nil {
		return nil, err
	}
	steps, err := importSteps(ctx, ws, file)
	if err != nil {
		return nil, err
	}

	run := newDryRun(ws.Loader(ctx), ws.Now())
	for _, step := range steps {
		if err := cmp.Or(ctx.Err(), run.execute(step.Command)); err != nil {
			return nil, err
		}
	}

	resp := &apiv1.PreviewMinutesResponse{}
	sessionID := req.Initiative + ":" + file.Session.ID
	meeting := run.changed[aggregate.Key{Kind: aggregate.Session, ID: sessionID}].Session
	group, err := run.load(aggregate.Key{Kind: aggregate.Initiative, ID: req.Initiative})
	if err != nil {
		return nil, err
	}
	hasUsualRule := usualRule(group.Initiative, meeting.OpenedAt) != nil

	for _, item := range file.Items {
		for _, d := range item.Decisions {
			vote := run.changed[aggregate.Key{Kind: aggregate.Decision, ID: sessionID + ":" + d.ID}].Decision
			if d.MemberRequest { // it has no outcome and gives no role
				resp.Decisions = append(resp.Decisions, &apiv1.PreviewedDecision{Id: d.ID})
				continue
			}

			topic, err := run.load(aggregate.Key{Kind: aggregate.Item, ID: vote.Item})
			if err != nil {
				return nil, err
			}

			roleCase := role.NewCase(vote, topic.Item, meeting, ws.Now())
			roleCase.OnlyRoles = true
			resp.Decisions = append(resp.Decisions, &apiv1.PreviewedDecision{
				Id: d.ID, Outcome: vote.Final(), ContraryOutcome: contraryOutcome(vote),
				Roles: previewRoles(roleCase, hasUsualRule, slices.Contains(req.WithoutLastWord, d.ID)),
			})
		}
	}

	return resp, nil
}

// parsePreviewedFile ties the file to the group that the gateway authorized, as a session that does not exist yet.
func parsePreviewedFile(req *apiv1.PreviewMinutesRequest) (*minutesfile.File, error) {
	file, err := minutesfile.Parse("minutes", req.File)
	if problems, ok := errors.AsType[minutesfile.Problems](err); ok {
		refusal := decider.Refuse("minutes/refused", "problems", problems.Text(catalogue.English))
		return nil, refusal.WithPrivateArgs("problems@it", problems.Text(catalogue.Italian))
	}
	if err != nil {
		return nil, err
	}

	file.Department = minutesfile.Department{ID: req.Workspace}
	file.Initiative.ID, file.Session.ID = req.Initiative, uuid.NewV4().String()
	return file, nil
}

func importSteps(ctx context.Context, ws *store.Workspace, file *minutesfile.File) ([]minutesfile.Step, error) {
	var itemIDs []string
	for _, item := range slices.Concat(file.Items, file.Refused) {
		itemIDs = append(itemIDs, item.ID)
	}
	record, err := readMinutes(ctx, ws, file.Initiative.ID, file.Session.ID, itemIDs)
	if err != nil {
		return nil, err
	}
	if record.Initiative == nil {
		return nil, decider.Refuse("initiative/unknown", "initiative", file.Initiative.ID)
	}

	var recorded *minutesfile.Recorded
	err = ws.Decrypter().Build(audience.ForProgram(ctx), func(decrypt present.Decrypt) {
		recorded = record.Recorded(decrypt)
	})
	if err != nil {
		return nil, err
	}

	pseudonyms := map[string]string{}
	for i, participant := range file.Participants {
		pseudonyms[participant.ID] = "new" + strconv.Itoa(i)
		if member, found := recorded.Members[participant.ID]; found {
			pseudonyms[participant.ID] = member.Participant
		}
	}

	return minutesfile.Steps(file, recorded, pseudonyms), nil
}

func contraryOutcome(vote *decision.State) eventv1.Outcome {
	const adopted, rejected = eventv1.Outcome_OUTCOME_ADOPTED, eventv1.Outcome_OUTCOME_REJECTED

	counted := vote.Final()
	tally := cmp.Or(vote.Tally, vote.ReportedTotals().GetTotal()) // the importer has the totals of a secret vote in the file
	if vote.Charter.GetRule() == nil && tally.GetFor()+tally.GetAgainst() > 0 {
		counted = rejected
		if tally.For > tally.Against {
			counted = adopted
		}
	}

	if stated := vote.StatedOutcome; stated == adopted && counted == rejected || stated == rejected && counted == adopted {
		return counted
	}
	return eventv1.Outcome_OUTCOME_UNSPECIFIED
}

func previewRoles(roleCase *role.Case, hasUsualRule, lacksLastWord bool) (roles []*apiv1.PreviewedRole) {
	for _, party := range roleCase.Parties() {
		if !party.Group {
			continue
		}

		judgement, _ := role.JudgeOf(roleCase, party.Who)
		previewed := &apiv1.PreviewedRole{Who: party.Who, Role: string(judgement.Role), Reason: string(judgement.Reason)}
		switch {
		case judgement.Role == role.Other:
			previewed.Missing = missingAnswer(roleCase.Decision, judgement.Reason, hasUsualRule)
		case judgement.Role == role.Decisive && lacksLastWord:
			previewed.Role, previewed.Reason = string(role.Other), ""
			previewed.Missing = apiv1.MissingAnswer_MISSING_ANSWER_LAST_WORD
		}
		roles = append(roles, previewed)
	}

	return roles
}

// missingAnswer asks for people where a usual rule was not applied, because too few voters are known to meet it.
func missingAnswer(vote *decision.State, reason role.Reason, hasUsualRule bool) apiv1.MissingAnswer {
	isDeferral := func(act decision.Act) bool { return act.Kind == eventv1.ActKind_ACT_KIND_DEFERRED }
	hasResult := len(vote.Ballots) > 0 || vote.ReportedTotals() != nil || decision.WithoutVote(vote.Charter.GetRule()) ||
		vote.StatedOutcome != eventv1.Outcome_OUTCOME_UNSPECIFIED ||
		vote.DeclaredConsensus() != eventv1.Outcome_OUTCOME_UNSPECIFIED

	switch {
	case slices.ContainsFunc(vote.Acts, isDeferral):
		return apiv1.MissingAnswer_MISSING_ANSWER_UNSPECIFIED
	case reason == role.CapacityUndeclared:
		return apiv1.MissingAnswer_MISSING_ANSWER_SIDES
	case reason == role.NoRule && (hasUsualRule || len(vote.Poll().Voters) == 0):
		return apiv1.MissingAnswer_MISSING_ANSWER_PEOPLE
	case !hasResult:
		return apiv1.MissingAnswer_MISSING_ANSWER_OUTCOME
	case reason == role.NoRule:
		return apiv1.MissingAnswer_MISSING_ANSWER_RULE
	case reason == role.ParticipationUnknown && vote.OnlyTotals():
		return apiv1.MissingAnswer_MISSING_ANSWER_VOTES
	}
	return apiv1.MissingAnswer_MISSING_ANSWER_UNSPECIFIED
}

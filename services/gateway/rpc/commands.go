package rpc

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file contains the pipeline hooks of individual commands. The table in methods.go attaches them to their methods.

// removesDraft reports whether cmd only deletes a decision that is still a draft. That is the case if cmd gives no
// reason. With a reason, or as miscounted, the same command annuls a recorded decision.
func removesDraft(cmd *commandv1.StrikeDecision) bool { return cmd.Reason == nil && !cmd.Miscounted }

// requireWebAddress returns the error command/url unless the attached link is an http or https URL, because other
// schemes could run code. The gateway must check this, because the other services receive the URL encrypted.
func (*API) requireWebAddress(_ context.Context, _ *access.Request, cmd *commandv1.LinkAttachment) error {
	if !isWebAddress(cmd.GetUrl().GetClear()) {
		return decider.Refuse("command/url")
	}
	return nil
}

// setQuestionnaireLink sets cmd.Link to a random secret if anyone with the link may answer the questionnaire. The
// client may not choose the secret, because nothing else protects the questionnaire's page.
func (*API) setQuestionnaireLink(_ context.Context, _ *access.Request, cmd *commandv1.OpenQuestionnaire) error {
	cmd.Link = nil
	if cmd.Respondents == eventv1.Respondents_RESPONDENTS_LINK {
		cmd.Link = ClearText(access.NewSecret(access.SecretBytes))
	}
	return nil
}

// setDatesLink sets cmd.Link to a random secret, for the link to a poll on a meeting's date. The client may not choose
// the secret, because nothing else protects the poll's page.
func (*API) setDatesLink(_ context.Context, _ *access.Request, cmd *commandv1.AskDates) error {
	cmd.Link = ClearText(access.NewSecret(access.SecretBytes))
	return nil
}

func (api *API) completeCharter(ctx context.Context, req *access.Request, cmd *commandv1.WriteCharter) error {
	decision.CompleteLastWord(cmd.Charter)

	// If a tie is broken by drawing lots, generate the random seed (Lot) for the draw. The seed's hash is published
	// before the vote. The seed is stored encrypted until it is needed.
	cmd.Lot, cmd.LotHash = nil, nil
	if cmd.Charter.GetRule().GetTie() == eventv1.Tie_TIE_LOT {
		seed := access.NewSecret(access.SecretBytes)
		cmd.Lot, cmd.LotHash = ClearText(seed), access.HashSecret(seed)
	}
	return nil
}

// addPassageDecisions sets cmd.Decisions to the ids of all votes on the passages of a jointly written document. Those
// votes determine which passages are adopted. The gateway looks the list up itself, so that a client cannot leave a
// vote out.
func (api *API) addPassageDecisions(ctx context.Context, _ *access.Request, cmd *commandv1.PublishVersion) error {
	list, err := bus.Call(ctx, api.Conn, query.ListJointDocuments, &apiv1.ListJointDocumentsRequest{
		Workspace: cmd.Workspace, Jointdocument: cmd.Jointdocument,
	})
	if err != nil {
		return err
	}

	cmd.Decisions = nil
	for _, document := range list.Documents {
		cmd.Decisions = document.Decisions
	}

	return nil
}

// addClosedDecisions sets cmd.Decisions to all closed decisions of the group. The ledger applies the new rule to those
// that were imported from old minutes without a rule.
func (api *API) addClosedDecisions(ctx context.Context, _ *access.Request, cmd *commandv1.SetStandingRule) error {
	group, err := bus.Call(ctx, api.Conn, query.GetInitiative,
		&apiv1.GetInitiativeRequest{Workspace: cmd.Workspace, Initiative: cmd.Initiative})
	if err != nil {
		return err
	}

	cmd.Decisions = nil
	for _, decision := range group.Decisions {
		if decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
			cmd.Decisions = append(cmd.Decisions, decision.Id)
		}
	}

	return nil
}

// addDecisionsOnItem lets the ledger see whether corrected contributions raise a role in a later meeting.
func (api *API) addDecisionsOnItem(ctx context.Context, req *access.Request, cmd *commandv1.CorrectContributions) error {
	group, err := bus.Call(ctx, api.Conn, query.GetInitiative,
		&apiv1.GetInitiativeRequest{Workspace: cmd.Workspace, Initiative: req.Target().Initiative, WithoutLists: true})
	if code := decider.CodeOf(err); code == "workspace/unknown" || code == "initiative/unknown" {
		err = nil // the views may lag behind a program that has just founded the group
	}

	cmd.Decisions = nil
	for _, decision := range group.GetDecisions() {
		if decision.Item == cmd.Item {
			cmd.Decisions = append(cmd.Decisions, decision.Id)
		}
	}
	return err
}

// assignParticipantIDs accepts only the people service's pseudonyms as ids, because a real name used as an id would
// stay in the event log forever.
func (api *API) assignParticipantIDs(ctx context.Context, _ *access.Request, cmd *commandv1.EnrolParticipants) error {
	request := &peoplev1.EnrolRequest{Workspace: cmd.Workspace, Initiative: cmd.Initiative, Drawn: map[string]string{}}
	var withRef, withoutRef []*commandv1.Enrolment
	for _, enrolment := range cmd.Enrolments {
		if cmd.ByName {
			name, err := CheckName(enrolment.GetName().GetClear())
			if err != nil {
				return err
			}
			enrolment.Name = ClearText(name)
		}

		switch ref := enrolment.GetRef(); {
		case ref.GetSealed() != nil:
			return decider.Refuse("command/sealed-by-client")
		case ref.GetClear() != "":
			withRef, request.Refs = append(withRef, enrolment), append(request.Refs, ref.GetClear())
			if enrolment.DrawnParticipant != "" {
				request.Drawn[ref.GetClear()] = enrolment.DrawnParticipant
			}
		case cmd.ByName && enrolment.DrawnParticipant == "":
			withoutRef = append(withoutRef, enrolment)
			request.Unnamed++
		default:
			return decider.Refuse("command/without-ref")
		}
	}
	if len(cmd.Enrolments) == 0 {
		return nil
	}

	enrolled, err := bus.Call(ctx, api.Conn, peoplecall.Enrol, request)
	if err != nil {
		return err
	}
	if len(enrolled.Participants) != len(cmd.Enrolments) || len(enrolled.ChosenRefs) != len(withoutRef) {
		return decider.Refuse(bus.CodeInternal, "service", bus.People)
	}

	for i, enrolment := range withoutRef {
		enrolment.Ref = ClearText(enrolled.ChosenRefs[i])
	}
	for i, enrolment := range slices.Concat(withRef, withoutRef) {
		if own := cmp.Or(enrolment.DrawnParticipant, enrolment.Participant); own != "" && own != enrolled.Participants[i] {
			return decider.Refuse("command/pseudonym-by-client")
		}
		enrolment.Participant = enrolled.Participants[i]
	}

	return nil
}

// maxNameCharacters is the limit that the people service sets for an account's name.
const maxNameCharacters = 80

// CheckName returns a member's name as one line, or refuses an empty or overlong one.
func CheckName(typedName string) (string, error) {
	name := usertext.Line(typedName)
	if name == "" {
		return "", decider.Refuse("account/name-missing")
	}
	if over := usertext.Excess(name, maxNameCharacters); over > 0 {
		return "", decider.Refuse("account/name-too-long", "over", strconv.Itoa(over))
	}
	return name, nil
}

// grantToFounder makes the caller an administrator of a workspace, after they created that workspace or an initiative
// in it. The command is already recorded at this point, so a failure is only logged.
func (api *API) grantToFounder(ctx context.Context, req *access.Request) {
	caller, workspace := req.Caller, req.Target().Workspace
	// A server administrator can manage every workspace anyway, but is still added to this one's administrators.
	alreadyHasRight := !caller.Administers && caller.AdministersWorkspace(workspace)
	if caller.Account == "" || alreadyHasRight {
		return
	}

	grantReq := &peoplev1.BelongRequest{Account: caller.Account, Workspace: workspace}
	if _, err := api.CallPeople(ctx, peoplecall.MakeAdmin, grantReq); err != nil {
		api.warn(ctx, "gateway: failed to grant the administrator right to the workspace's founder", workspace, err)
	}
}

// removeFiles deletes the stored files of the session's withdrawn documents right after the command is recorded.
func (api *API) removeFiles(ctx context.Context, req *access.Request) {
	cmd := req.Message.(interface{ GetSession() string })
	api.RemoveWithdrawnFiles(ctx, req.Target().Workspace, cmd.GetSession())
}

package rpc

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file applies access/secrets.go in the pipeline.

// sendNotingSecrets sends a command, and notes that its secrets now come from the caller's device. The earlier notes go
// first, so that no other device reads the new values as its own.
func (api *API) sendNotingSecrets(
	ctx context.Context, req *access.Request, commandID string, send func(id string) (*commandv1.Receipt, error),
) (*commandv1.Receipt, error) {
	note := &peoplev1.NoteSecretsRequest{Secrets: req.EnteredSecrets()}
	if !req.Caller.NotesSecrets || len(note.Secrets) == 0 {
		return send(commandID)
	}

	if _, err := api.CallPeople(ctx, peoplecall.NoteSecrets, note); err != nil {
		return nil, err
	}
	receipt, err := send(commandID)
	if err != nil || !req.Caller.MissesSecrets(req.Target()) || req.GainsNoSecrets {
		return receipt, err
	}

	// Without a commit, either the value was stored already, or the id is an old one and the member may have changed the
	// value since. A new id settles that, but must not cast an old ballot again.
	if receipt.Commits == 0 {
		if !isSetting(req.Message) {
			return receipt, nil
		}
		if receipt, err = send(newCommandID()); err != nil {
			return nil, err
		}
	}

	note.Device = req.Caller.Device
	if _, err := api.CallPeople(ctx, peoplecall.NoteSecrets, note); err != nil {
		api.warn(ctx, "gateway: failed to note which device entered a secret", req.Target().Workspace, err)
	}
	return receipt, nil
}

func isSetting(command proto.Message) bool {
	switch command.(type) {
	case *commandv1.DeclareCapacity, *commandv1.StateConsents, *commandv1.ChooseTutor:
		return true
	}
	return false
}

func (api *API) withholdSecrets(ctx context.Context, req *access.Request, response proto.Message) error {
	missesAny := slices.ContainsFunc(req.Caller.Memberships, func(m *apiv1.Membership) bool {
		return m.SecretsWithheld || m.SecondWithheld
	})
	if !missesAny {
		return nil
	}

	var ownRow *apiv1.ParticipantView
	if req.NeedsOwnRow(response) {
		group, err := bus.Call(ctx, api.Conn, query.GetInitiative, &apiv1.GetInitiativeRequest{
			Workspace: req.Target().Workspace, Initiative: req.Target().Initiative, People: []string{req.Participant()},
			WithoutLists: true, Recent: true, AtLeastSequence: response.(*apiv1.InitiativeView).Sequence,
		})
		if err != nil {
			return err
		}
		ownRow = findParticipant(group, req.Participant())
	}

	// A first pass over a copy collects the names, so that one request to the people service is enough.
	var names []string
	err := req.WithholdSecrets(proto.Clone(response), ownRow, func(name string) bool {
		names = append(names, name)
		return true
	})
	if err != nil {
		return err
	}

	entered, err := api.enteredSecrets(ctx, req.Caller, names...)
	if err != nil {
		return err
	}
	return req.WithholdSecrets(response, ownRow, func(name string) bool { return slices.Contains(entered, name) })
}

func (api *API) enteredSecrets(ctx context.Context, caller access.Caller, names ...string) ([]string, error) {
	if len(names) == 0 {
		return nil, nil
	}
	entered, err := api.CallPeople(ctx, peoplecall.EnteredSecrets,
		&peoplev1.EnteredSecretsRequest{Secrets: names, Device: caller.Device})
	return entered.GetSecrets(), err
}

// LimitOwnAnswers narrows a member's query to the answers that her device may read back: those that it entered, or that
// her account gave before a merge.
func (api *API) LimitOwnAnswers(
	ctx context.Context, group access.InitiativeRef, req *apiv1.OwnAnswersRequest,
) (mayRead bool, err error) {
	caller := access.CallerFrom(ctx)
	if !caller.MissesSecrets(group) {
		return true, nil
	}

	req.OnlyThisSeat = true
	joinedAs := cmp.Or(caller.FormerParticipantIn(group), req.Respondent)
	for _, req.Respondent = range slices.Compact([]string{req.Respondent, joinedAs}) {
		entered, err := api.enteredSecrets(ctx, caller, access.AnswersSecret(req.Workspace, req.Respondent, req.Questionnaire))
		if err != nil || len(entered) > 0 {
			return err == nil, err
		}
	}

	req.Respondent, req.BeforeMerge = joinedAs, true
	own, err := api.CallPeople(ctx, peoplecall.Me, &peoplev1.MeRequest{Device: caller.Device})
	return err == nil && own.Me.GetAdmitted() == nil, err
}

// answersKeptByMerge names the secrets that a merge leaves with their devices. Unlike a ballot or a consent, answers to a
// questionnaire stay under the id that gave them.
func (api *API) answersKeptByMerge(ctx context.Context, merge *commandv1.MergeSeats) (names []string, err error) {
	if merge == nil {
		return nil, nil
	}

	list, err := bus.Call(ctx, api.Conn, query.ListQuestionnaires,
		&apiv1.ListQuestionnairesRequest{Workspace: merge.Workspace, Initiative: merge.Initiative})
	for _, questionnaire := range list.GetQuestionnaires() {
		for _, participant := range []string{merge.Participant, merge.With} {
			names = append(names, access.AnswersSecret(merge.Workspace, participant, questionnaire.Id))
		}
	}
	return names, err
}

package rpc

import (
	"context"
	"crypto/sha256"
	"regexp"
	"slices"
	"uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/privacy/sealing"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/reply"
)

// This file records pending changes: enrolments and name changes that the people service has accepted but that are not
// yet in the ledger. The gateway sends them as commands of the person concerned. The command ids are derived from the
// id of the pending entry, so a retry after a crash does not record them twice.

func (api *API) recordPending(ctx context.Context, pending *peoplev1.Owed) error {
	pendingID, err := uuid.Parse(pending.Id)
	if err != nil {
		return decider.Refuse(reply.CodeInternal)
	}

	commands := pendingCommands(pendingID, pending)
	for _, cmd := range commands {
		cmd.Actor, cmd.Correlation = participantActor(pending.Participant), bus.Correlation(ctx)
	}

	if err := sealing.Seal(ctx, api.Conn, pending.Workspace, commands...); err != nil {
		return err
	}
	if err := api.sendBatch(ctx, pending.Workspace, commands...); err != nil {
		return err
	}

	_, err = api.CallPeople(ctx, peoplecall.ConfirmRecorded, &peoplev1.PaidRequest{Owed: pending})

	return err
}

func pendingCommands(pendingID uuid.UUID, pending *peoplev1.Owed) []*commandv1.Command {
	// The command ids are hashes of pendingID and a fixed label, so that a retry is idempotent. Never change the
	// labels.
	enrolOrRename := &commandv1.Command{Id: derivedID(pendingID, "seat or name")}
	name := &commandv1.Text{Form: &commandv1.Text_Clear{Clear: pending.Name}}
	if pending.Ref == "" { // only an enrolment has a short id (Ref), so this is a name change
		enrolOrRename.Of = &commandv1.Command_NameParticipant{NameParticipant: &commandv1.NameParticipant{
			Workspace: pending.Workspace, Initiative: pending.Initiative, Participant: pending.Participant, Name: name,
		}}
		return []*commandv1.Command{enrolOrRename}
	}

	enrolOrRename.Of = &commandv1.Command_EnrolParticipants{EnrolParticipants: &commandv1.EnrolParticipants{
		Workspace: pending.Workspace, Initiative: pending.Initiative, Enrolments: []*commandv1.Enrolment{{
			Participant: pending.Participant, Ref: ClearText(pending.Ref), Name: name, Constituency: pending.Constituency,
			EmployedByDepartment: pending.EmployedByDepartment,
		}},
	}}

	var consents []*eventv1.ConsentStated
	for _, code := range slices.Concat(pending.ConsentsGiven, pending.ConsentsRefused, pending.ConsentsUnasked) {
		consents = append(consents, &eventv1.ConsentStated{
			Participant: pending.Participant, Consent: code, Version: pending.ConsentsVersion,
			Given: slices.Contains(pending.ConsentsGiven, code), Unasked: slices.Contains(pending.ConsentsUnasked, code),
		})
	}
	if len(consents) == 0 {
		return []*commandv1.Command{enrolOrRename}
	}

	// A member without an entry is named and quoted, which an answer to another question does not allow.
	for _, code := range []string{initiative.NameInMinutes, initiative.WordsInMinutes} {
		if !slices.ContainsFunc(consents, func(c *eventv1.ConsentStated) bool { return c.Consent == code }) {
			consents = append(consents, &eventv1.ConsentStated{
				Participant: pending.Participant, Consent: code, Version: pending.ConsentsVersion, Unasked: true,
			})
		}
	}

	consentsCommand := &commandv1.Command{Id: derivedID(pendingID, "consents")}
	consentsCommand.Of = &commandv1.Command_StateConsents{StateConsents: &commandv1.StateConsents{
		Workspace: pending.Workspace, Initiative: pending.Initiative, Participant: pending.Participant, Consents: consents,
	}}

	return []*commandv1.Command{enrolOrRename, consentsCommand}
}

// derivedID returns a deterministic UUIDv7. It keeps the timestamp of id, and replaces the random bits with a hash of
// id and label.
func derivedID(id uuid.UUID, label string) string {
	hash := sha256.Sum256(append(id[:], label...))
	copy(id[6:], hash[:10])   // the first six bytes are the time
	id[6] = id[6]&0x0f | 0x70 // version 7
	id[8] = id[8]&0x3f | 0x80 // variant of RFC 9562

	return id.String()
}

// codePattern matches a valid code of a stakeholder group (such as "family") or of a consent.
var codePattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,63}$`)

// checkEnrolment must run before the people service stores the enrolment, because the ledger would reject malformed
// codes afterwards. No consent may appear twice.
func checkEnrolment(constituency string, consentLists ...[]string) error {
	if constituency != "" && !codePattern.MatchString(constituency) {
		return decider.Refuse("initiative/constituency-malformed")
	}

	seen := map[string]bool{}
	for _, code := range slices.Concat(consentLists...) {
		if seen[code] || !codePattern.MatchString(code) {
			return decider.Refuse("account/consent-malformed")
		}
		seen[code] = true
	}

	return nil
}

func newCommand(ctx context.Context, actor *eventv1.Actor) *commandv1.Command {
	return &commandv1.Command{Id: newCommandID(), Actor: actor, Correlation: bus.Correlation(ctx)}
}

// sendBatch records commands atomically. Their texts must be encrypted already.
func (api *API) sendBatch(ctx context.Context, workspace string, commands ...*commandv1.Command) error {
	_, err := bus.Call(ctx, api.Conn, ledgercall.Commands(workspace), &commandv1.CommandBatch{Commands: commands})
	return err
}

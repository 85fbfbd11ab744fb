package clerk

import (
	"context"
	"fmt"
	"slices"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// The clerk erases the people whose scheduled erasure is due. The people service lists them. For each group of a
// person, the clerk records a command that names the encryption keys of the person's texts. It then asks the people
// service to delete the rest. An interrupted erasure starts again from the beginning, because erasing twice changes
// nothing.

// erasureSchedule says how often the clerk checks for people whose erasure is due.
var erasureSchedule = schedule{
	interval:       5 * time.Second,
	timeout:        2 * time.Minute, // reading a group with many years of records takes seconds
	failureMessage: "clerk: failed to erase a person, retrying",
}

func (c *Clerk) eraseDuePeople(ctx context.Context) error {
	dueErasures, err := bus.Call(ctx, c.conn, peoplecall.BeginErasures, &peoplev1.LeavingRequest{})
	if decider.CodeOf(err) == bus.CodeUnavailable { // the people service is not running; the next run tries again
		return nil
	}
	if err != nil {
		return fmt.Errorf("list due erasures: %w", err)
	}

	for _, person := range dueErasures.People {
		if err := c.erasePerson(ctx, person); err != nil {
			return err
		}
	}

	return nil
}

// erasePerson erases a person's texts in each of their groups, and then asks the people service to delete their
// account. erasure describes the scheduled erasure; its Seats are the person's group memberships.
func (c *Clerk) erasePerson(ctx context.Context, erasure *peoplev1.Leaving) error {
	for i, membership := range erasure.Seats {
		// A name is no longer recognized once it is erased, so the reason goes only with her first seat in a group.
		reason := erasure.Reason
		if slices.ContainsFunc(erasure.Seats[:i], func(earlier *peoplev1.Seat) bool {
			return earlier.Workspace == membership.Workspace && earlier.Initiative == membership.Initiative
		}) {
			reason = ""
		}

		err := c.eraseParticipantTexts(ctx, erasure, membership, reason)
		if err != nil && !notInLogCodes[decider.CodeOf(err)] {
			return fmt.Errorf("erase a person's texts in workspace %s: %w", membership.Workspace, err)
		}
	}

	if _, err := bus.Call(ctx, c.conn, peoplecall.CompleteErasure, &peoplev1.ForgetRequest{Id: erasure.Id}); err != nil {
		return fmt.Errorf("complete a person's erasure in the people service: %w", err)
	}
	if erasure.Again {
		return nil
	}

	if erasure.Unused && len(erasure.Seats) > 0 { // count one person in the retention report
		err := c.recordRetention(ctx, erasure.Seats[0].Workspace, eventv1.PersonalData_PERSONAL_DATA_PEOPLE, 1)
		if err != nil {
			return err
		}
	}
	c.logger.Info("clerk: erased a person's account and their texts in all their groups", "groups", len(erasure.Seats))

	return nil
}

// notInLogCodes is the set of error codes for a participant, group or workspace that is not in the event log. Either it
// was never recorded, or the log was restored from an older backup.
var notInLogCodes = map[string]bool{
	"initiative/not-enrolled": true, "initiative/unknown": true, "workspace/unknown": true,
}

// eraseParticipantTexts repeats until no text is left, because other people may enter new texts on the person's behalf
// in the meantime.
func (c *Clerk) eraseParticipantTexts(ctx context.Context, erasure *peoplev1.Leaving, membership *peoplev1.Seat, reason string) error {
	keysRequest := &apiv1.WordsOfRequest{
		Workspace: membership.Workspace, Initiative: membership.Initiative, Participant: membership.Participant,
	}

	// Again means that the person was erased before. The erasure is repeated because restoring a backup may have undone
	// it. If the event log still has the erasure, there is nothing to do.
	if erasure.Again {
		keysRequest.OnlyKnown = true
		texts, err := bus.Call(ctx, c.conn, query.PersonalTexts, keysRequest)
		if err != nil || texts.Forgotten {
			return err
		}
		keysRequest.OnlyKnown = false
	}

	if err := c.cutNameFromNotes(ctx, keysRequest); err != nil {
		return err
	}

	for {
		texts, err := bus.Call(ctx, c.conn, query.PersonalTexts, keysRequest)
		if err != nil {
			return err
		}

		command := &commandv1.ForgetParticipant{
			Workspace: membership.Workspace, Initiative: membership.Initiative, Participant: membership.Participant,
			Keys: texts.Keys,
		}
		if reason != "" {
			command.Reason = clearText(reason)
		}

		receipt, err := c.sendAs(ctx, membership.Workspace, erasure.Actor, command)
		if err != nil || receipt.Commits == 0 { // no commit means that nothing was left to erase
			return err
		}
	}
}

// cutNameFromNotes seals a person's name as their own wherever notes still contain it, so that the erasure covers it.
func (c *Clerk) cutNameFromNotes(ctx context.Context, person *apiv1.WordsOfRequest) error {
	for {
		uncut, err := bus.Call(audience.ForProgram(ctx), c.conn, query.UncutNotes, person)
		if err != nil || len(uncut.Commands) == 0 {
			return err
		}

		for _, command := range uncut.Commands {
			if _, err := c.sendAs(ctx, person.Workspace, nil, command); err != nil {
				return fmt.Errorf("cut a name out of the notes: %w", err)
			}
		}
	}
}

// clearText leaves the encryption to Clerk.sendAs.
func clearText(text string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}

package main

import (
	"context"
	"strconv"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/tavolo/internal/terminal"
)

// forgetCmd erases a person's name and words as the operator: for people who asked on paper, who have no device, or
// who administer everything.
type forgetCmd struct {
	Workspace  string `arg:"" help:"help/shared/workspace"`
	Initiative string `arg:""`
	Person     string `arg:""`
	Reason     string `required:""`
	AtOnce     bool   `name:"at-once"`
	operatorFlags
}

// erasureTimeout is how long the command waits for the erasure to finish.
const erasureTimeout = 2 * time.Minute

func (c *forgetCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	pseudonym, _, err := c.findParticipant(ctx, c.Person)
	if err != nil {
		return err
	}

	erasure := &apiv1.ForgetPersonResponse{}
	err = c.server().Call(ctx, apiv1connect.AccountServiceForgetPersonProcedure, &apiv1.ForgetPersonRequest{
		Workspace: c.Workspace, Initiative: c.Initiative, Participant: pseudonym, Reason: c.Reason, AtOnce: c.AtOnce,
	}, erasure)
	if err != nil {
		return err
	}

	if !c.AtOnce {
		return t.Say("cli/forget-scheduled", "time", terminal.Minute(erasure.DueAt.AsTime()))
	}
	if err := c.awaitErasure(ctx, pseudonym); err != nil {
		return err
	}

	return t.Say("cli/forget-done")
}

func (c *forgetCmd) awaitErasure(ctx context.Context, pseudonym string) error {
	ctx, cancel := context.WithTimeout(ctx, erasureTimeout)
	defer cancel()

	for {
		if _, forgotten, err := c.findParticipant(ctx, pseudonym); err != nil || forgotten {
			return err
		}

		select {
		case <-ctx.Done():
			return terminal.Fail("cli/forget-unfinished")
		case <-time.After(time.Second):
		}
	}
}

// findParticipant finds a participant by short id or pseudonym.
func (c *forgetCmd) findParticipant(ctx context.Context, id string) (pseudonym string, forgotten bool, err error) {
	request := &apiv1.GetInitiativeRequest{Workspace: c.Workspace, Initiative: c.Initiative}
	initiative := &apiv1.InitiativeView{}
	if err := c.server().Call(ctx, apiv1connect.InitiativeServiceGetInitiativeProcedure, request, initiative); err != nil {
		return "", false, err
	}

	for _, member := range initiative.Participants {
		if member.Participant == id || member.Ref != "" && member.Ref == id {
			return member.Participant, member.Forgotten, nil
		}
	}

	return "", false, terminal.Refuse("cli/forget-person-unknown", "id", strconv.Quote(id), "initiative", c.Initiative)
}

package main

import (
	"context"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// forgetCmd erases a person's name and words as the operator: for people who asked on paper, who have no device, or
// who administer everything.
type forgetCmd struct {
	Workspace  string `arg:"" help:"The department's id."`
	Initiative string `arg:"" help:"An initiative's id in which they have a seat."`
	Person     string `arg:"" help:"Their short id there, such as u4, or their pseudonym."`
	Reason     string `help:"Why, without names: it stands on record." required:""`
	AtOnce     bool   `name:"at-once" help:"Without the week in which they can stop it on their own devices. Be sure who asked."`
	operatorClient
}

// forgetTimeout is how long the command waits for the erasure to finish.
const forgetTimeout = 2 * time.Minute

func (c *forgetCmd) Run(ctx context.Context, t *terminal) error {
	who, _, err := c.find(ctx)
	if err != nil {
		return err
	}

	asked := &apiv1.ForgetPersonResponse{}
	if err := c.callMessage(
		ctx, "AccountService/ForgetPerson",
		&apiv1.ForgetPersonRequest{
			Workspace: c.Workspace, Initiative: c.Initiative, Participant: who, Reason: c.Reason, AtOnce: c.AtOnce,
		},
		asked,
	); err != nil {
		return err
	}

	if !c.AtOnce {
		_, err = say(
			t.out, "They will be forgotten on %s. Until then they can stop it on their own devices.\n",
			formatMinute(asked.DueAt.AsTime()),
		)
		return err
	}

	c.Person = who
	ctx, cancel := context.WithTimeout(ctx, forgetTimeout)
	defer cancel()

	for {
		if _, forgotten, err := c.find(ctx); err != nil || forgotten {
			if err == nil {
				_, err = say(t.out, "They are forgotten. Backups of the keys made before today still open what they said: remove those that you need no more.\n")
			}
			return err
		}

		select {
		case <-ctx.Done():
			return failure("it was asked for and is not done yet. The log of the server says why")
		case <-time.After(time.Second):
		}
	}
}

// find returns the pseudonym of the person, and whether they are already forgotten.
func (c *forgetCmd) find(ctx context.Context) (participant string, forgotten bool, err error) {
	view := &apiv1.InitiativeView{}
	if err := c.callMessage(
		ctx, "InitiativeService/GetInitiative", &apiv1.GetInitiativeRequest{Workspace: c.Workspace, Initiative: c.Initiative},
		view,
	); err != nil {
		return "", false, err
	}

	for _, p := range view.Participants {
		if p.Participant == c.Person || p.Ref != "" && p.Ref == c.Person {
			return p.Participant, p.Forgotten, nil
		}
	}

	return "", false, refuse("tavolo: nobody has the short id %q in %s. `tavolo roles` shows the short ids.", c.Person, c.Initiative)
}

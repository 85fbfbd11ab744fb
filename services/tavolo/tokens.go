package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// tokenCmd lists, creates and withdraws the tokens of programs, whose rights are limited.
type tokenCmd struct {
	Workspace string    `arg:"" help:"The department's id."`
	Name      string    `arg:"" optional:"" help:"Create a token with this name, such as that of the program."`
	May       string    `help:"What the new token allows: figures, feeds, or minutes (with --group)." enum:"figures,feeds,minutes" default:"figures"`
	Group     string    `help:"Id of the initiative whose minutes it may record." placeholder:"ID"`
	Until     time.Time `help:"Last day of the new token. Default: in a year." format:"2006-01-02" placeholder:"DAY"`
	Withdraw  string    `help:"Withdraw a token at once, by its id in the list." placeholder:"ID"`
	operatorClient
}

func (c *tokenCmd) Run(ctx context.Context, t *terminal) error {
	all := &apiv1.ListTokensResponse{}
	switch {
	case c.Withdraw != "":
		if err := c.callMessage(
			ctx, "AccountService/WithdrawToken", &apiv1.WithdrawTokenRequest{Workspace: c.Workspace, Token: c.Withdraw}, all,
		); err != nil {
			return err
		}
	case c.Name != "":
		right := apiv1.TokenRight(apiv1.TokenRight_value["TOKEN_RIGHT_"+strings.ToUpper(c.May)])
		until := time.Now().AddDate(1, 0, 0)
		if !c.Until.IsZero() {
			until = time.Date(c.Until.Year(), c.Until.Month(), c.Until.Day(), 23, 59, 59, 0, time.Local)
		}

		made := &apiv1.CreateTokenResponse{}
		if err := c.callMessage(ctx, "AccountService/CreateToken", &apiv1.CreateTokenRequest{
			Workspace: c.Workspace, Initiative: c.Group, Name: c.Name, Right: right, ExpiresAt: timestamppb.New(until),
		}, made); err != nil {
			return err
		}

		_, err := say(
			t.out, "This token is shown only now. It holds until %s:\n  %s\n", formatMinute(made.Token.ExpiresAt.AsTime()),
			made.Secret,
		)

		return err
	default:
		if err := c.callMessage(
			ctx, "AccountService/ListTokens", &apiv1.ListTokensRequest{Workspace: c.Workspace}, all,
		); err != nil {
			return err
		}
	}

	for _, x := range all.Tokens {
		_, code := catalogue.Coded(x.Right)
		_, _ = say(
			t.out, "%s  %s: %s. Until %s.", x.Id, x.Name, label("token_right", code, language()),
			formatMinute(x.ExpiresAt.AsTime()),
		)

		if x.UsedAt != nil {
			_, _ = say(t.out, " Last used on %s.", formatMinute(x.UsedAt.AsTime()))
		}
		if x.WithdrawnAt != nil {
			_, _ = say(t.out, " Withdrawn on %s.", formatMinute(x.WithdrawnAt.AsTime()))
		}
		if _, err := fmt.Fprintln(t.out); err != nil {
			return err
		}
	}

	if len(all.Tokens) == 0 {
		_, err := say(t.out, "No program has a token here.\n")
		return err
	}

	return nil
}

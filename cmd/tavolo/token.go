package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// tokenCmd implements `tavolo token`, which lists, creates and revokes API tokens with limited permissions.
type tokenCmd struct {
	Workspace string `arg:"" help:"help/shared/workspace"`
	Name      string `arg:"" optional:""`
	// May is the name of a TokenRight, in lower case and without its prefix.
	May      string    `enum:"figures,feeds,minutes,facilitate,evaluate" default:"figures"`
	Group    string    `placeholder:"ID"`
	Until    time.Time `format:"2006-01-02" placeholder:"DAY"`
	Withdraw string    `placeholder:"ID"`
	serverAccessFlags
}

// Run creates an API token if a name is given. Otherwise it lists the tokens, after revoking the one in --withdraw.
func (c *tokenCmd) Run(ctx context.Context, t *terminal.Terminal) (err error) {
	list := &apiv1.ListTokensResponse{}
	switch {
	case c.Withdraw != "":
		request := &apiv1.WithdrawTokenRequest{Workspace: c.Workspace, Token: c.Withdraw}
		err = c.server().Call(ctx, apipath.AccountServiceWithdrawToken, request, list)
	case c.Name != "":
		return c.create(ctx, t)
	default:
		request := &apiv1.ListTokensRequest{Workspace: c.Workspace}
		err = c.server().Call(ctx, apipath.AccountServiceListTokens, request, list)
	}
	if err != nil {
		return err
	}

	if len(list.Tokens) == 0 {
		return t.Say("cli/token-none")
	}
	for _, token := range list.Tokens {
		if _, err := fmt.Fprintln(t.Out, describeToken(token)); err != nil {
			return err
		}
	}

	return nil
}

func (c *tokenCmd) create(ctx context.Context, t *terminal.Terminal) error {
	expiry := t.Now().AddDate(1, 0, 0)
	if !c.Until.IsZero() {
		expiry = time.Date(c.Until.Year(), c.Until.Month(), c.Until.Day(), 23, 59, 59, 0, italy.Zone)
	}

	permission := apiv1.TokenRight(apiv1.TokenRight_value["TOKEN_RIGHT_"+strings.ToUpper(c.May)])
	request := &apiv1.CreateTokenRequest{
		Workspace: c.Workspace, Initiative: c.Group, Name: c.Name, ExpiresAt: timestamppb.New(expiry), Right: permission,
	}
	response := &apiv1.CreateTokenResponse{}
	if err := c.server().Call(ctx, apipath.AccountServiceCreateToken, request, response); err != nil {
		return err
	}

	return t.Say("cli/token-created", "time", terminal.Minute(response.Token.ExpiresAt.AsTime()), "token", response.Secret)
}

func describeToken(token *apiv1.TokenView) string {
	_, permissionCode := catalogue.EnumCode(token.Right)
	line := terminal.Text("cli/token-line", "id", token.Id, "name", token.Name,
		"right", terminal.Sentence("token_right/"+permissionCode), "time", terminal.Minute(token.ExpiresAt.AsTime()))

	if token.UsedAt != nil {
		line += " " + terminal.Text("cli/token-last-used", "time", italy.Day(token.UsedAt.AsTime()))
	}
	if token.WithdrawnAt != nil {
		line += " " + terminal.Text("cli/token-withdrawn", "time", terminal.Minute(token.WithdrawnAt.AsTime()))
	}

	return line
}

package main

import (
	"bufio"
	"cmp"
	"context"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/printer"
	"tavolo/cmd/tavolo/terminal"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

type rolesFormatFlag struct {
	Format string `help:"help/shared/roles-format" enum:"table,json,csv,words,auto" default:"auto"`
}

// chooseFormat gives a pipe the table, because scripts read its lines.
func (f *rolesFormatFlag) chooseFormat(t *terminal.Terminal) {
	if f.Format != "auto" {
		return
	}

	f.Format = "table"
	if terminal.IsScreen(t.Out) {
		f.Format = "words"
	}
}

func (f *rolesFormatFlag) isText() bool { return f.Format == "words" || f.Format == "table" }

// rolesOutput is printed only after the data folder is closed, because a broken pipe ends the program at once.
type rolesOutput struct {
	roles *apiv1.ListRolesResponse
	sides map[string]string
}

func (f *rolesFormatFlag) newOutput(
	ctx context.Context, client apiclient.Client, roles *apiv1.ListRolesResponse,
) (output rolesOutput, err error) {
	output.roles = roles
	if f.Format == "words" {
		output.sides, err = client.Sides(ctx, roles.Decisions)
	}
	return output, err
}

func (f *rolesFormatFlag) print(t *terminal.Terminal, output rolesOutput, hint string) error {
	if f.Format == "words" {
		return printer.RolesInWords(t.Out, output.roles.Decisions, output.sides, hint)
	}

	out := bufio.NewWriter(t.Out) // a table writes each cell and each padding by itself
	return cmp.Or(printer.Roles(out, f.Format, output.roles), out.Flush())
}

package main

import (
	"context"
	"encoding/json"
	"fmt"

	"tavolo/services/tavolo/internal/terminal"
)

// maxStatusBytes limits the list of problems that doctorCmd reads.
const maxStatusBytes = 1 << 20

// doctorCmd prints the problems of a running Tavolo, as its status page lists them.
type doctorCmd struct {
	operatorFlags
}

func (c *doctorCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	body, err := c.server().Download(ctx, "/v1/status", maxStatusBytes)
	if err != nil {
		t.Warn("cli/doctor-no-status")
		return err
	}

	var status struct{ Todo []string }
	if err := json.Unmarshal(body, &status); err != nil {
		return terminal.Fail("cli/server-error", "response", err)
	}
	if len(status.Todo) == 0 {
		return t.Say("cli/doctor-fine")
	}

	for _, problem := range status.Todo {
		_, _ = fmt.Fprintln(t.Out, "*", problem)
	}

	return terminal.Fail("cli/doctor-problems", "n", len(status.Todo))
}

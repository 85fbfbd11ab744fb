package main

import (
	"context"

	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/terminal"
)

// healthyCmd is the health check of the container, which has no other HTTP client.
type healthyCmd struct {
	Server string `help:"help/operator/server" default:"http://127.0.0.1:8420"`
}

func (c *healthyCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	warning, err := apiclient.Server{URL: c.Server}.CheckReady(ctx)
	if err != nil {
		return err
	}

	if warning != "" {
		return t.Say("cli/healthy-warning", "warning", warning)
	}
	return t.Say("cli/healthy-ready")
}

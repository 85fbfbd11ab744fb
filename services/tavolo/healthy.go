package main

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"
)

// healthyCmd is the health check of the container, which has no other HTTP client.
type healthyCmd struct {
	Server string `help:"Address of the running Tavolo." default:"http://127.0.0.1:8420"`
}

// healthTimeout is longer than the gateway's own limit for /readyz.
const healthTimeout = 8 * time.Second

func (c *healthyCmd) Run(ctx context.Context, t *terminal) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimRight(c.Server, "/")+"/readyz", nil)
	if err != nil {
		return refuse("tavolo: %s is no address of a server. Write one such as http://127.0.0.1:8420.", c.Server)
	}

	response, err := (&http.Client{Timeout: healthTimeout}).Do(r)
	if err != nil {
		return failure(
			"the server does not answer (%s). Check the address and that it is running", connectErrorReason(err),
		)
	}

	defer func() { _ = response.Body.Close() }()

	said, err := io.ReadAll(io.LimitReader(response.Body, 1<<16))
	if err != nil {
		return err
	}

	if response.StatusCode != http.StatusOK {
		return failure("the server answers %s", response.Status+" "+string(said))
	}

	var state struct{ Warning string }
	if json.Unmarshal(said, &state) == nil && state.Warning != "" {
		_, err = say(t.out, "Ready, with a warning: %s\n", state.Warning)
		return err
	}

	_, err = say(t.out, "Ready.\n")
	return err
}

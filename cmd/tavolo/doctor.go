package main

import (
	"context"
	"fmt"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/doctor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
)

// doctorCmd implements `tavolo doctor`, which checks a running or stopped installation and prints advice for each
// problem.
type doctorCmd struct {
	serverAccessFlags
	serviceDirsFlag
}

// levelLabelKeys maps the severity of a finding to the catalogue key of its label.
var levelLabelKeys = map[doctor.Severity]string{
	doctor.Fine:    "cli/doctor-mark-fine",
	doctor.Advice:  "cli/doctor-mark-advice",
	doctor.Problem: "cli/doctor-mark-problem",
}

func (c *doctorCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	layout, err := c.layout(c.Data)
	if err != nil {
		return err
	}

	server := c.server()
	server.DataDir = layout.DirOf(bus.Gateway) // has the server's address and the operator's token

	checker := doctor.Doctor{
		Layout: layout, Server: server, SMTPUser: serviceVariable(c.Data, "TAVOLO_SMTP_USER"),
		SMTPPassword: serviceVariable(c.Data, "TAVOLO_SMTP_PASSWORD"),
	}
	findings := checker.Examine(ctx)

	problemCount, table := 0, terminal.NewTable(t.Out)
	for _, finding := range findings {
		_, _ = fmt.Fprintf(table, "%s\t%s\n", terminal.Text(levelLabelKeys[finding.Severity]), finding.Text)
		if finding.Severity == doctor.Problem {
			problemCount++
		}
	}
	if err := table.Flush(); err != nil {
		return err
	}

	if problemCount > 0 {
		return terminal.Fail("cli/doctor-problems", "n", problemCount)
	}
	return t.Say("cli/doctor-fine")
}

// healthyCmd implements `tavolo healthy`. It is the container's health check, because the image has no other HTTP
// client. It needs no access to the data folder.
type healthyCmd struct {
	Server string `help:"help/operator/running-server" placeholder:"URL"`
	Data   string `help:"help/operator/data" default:"./tavolo-data" type:"path"`
}

func (c *healthyCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	server := apiclient.Server{URL: c.Server, DataDir: c.Data, Listen: serviceVariable(c.Data, "TAVOLO_LISTEN")}
	warning, err := server.CheckReady(ctx)
	if err != nil {
		return err
	}

	if warning != "" {
		return t.Say("cli/healthy-warning", "warning", warning)
	}
	return t.Say("cli/healthy-ready")
}

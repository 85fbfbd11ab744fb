package main

import (
	"context"
	"errors"
	"os"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Flags that several commands share.

// serverAccessFlags select a running server, and the token of its operator (the person who administers the machine).
type serverAccessFlags struct {
	Server string `help:"help/operator/running-server" placeholder:"URL"`
	Data   string `help:"help/operator/data" default:"./tavolo-data" type:"path"`
	Token  string `help:"help/operator/token"`
}

func (f serverAccessFlags) server() apiclient.Server {
	return apiclient.Server{URL: f.Server, Token: f.Token, DataDir: f.Data}
}

// sourceFlags select where a command reads its data: from the data folder of a stopped server, or from a running
// server.
type sourceFlags struct {
	Data   string `help:"help/backup/data" default:"./tavolo-data" type:"path"`
	Server string `help:"help/source/server"`
	Token  string `help:"help/source/token"`
}

// localGCPercent is the GOGC value for a CLI command that opens a data folder itself. Its heap is large, because the
// embedded NATS server caches up to 4 MiB of each event log. With this value, an export of 61 departments peaks at 330
// MB instead of 540 MB, for a tenth more CPU time.
const localGCPercent = 50

func (f sourceFlags) usesServer() bool {
	if f.Server != "" {
		return true
	}

	serviceSettings := readServiceEnvironment()
	isServiceFolder := isInstalledDir(f.Data)
	hasExternalNATS := serviceSettings["TAVOLO_NATS"] != ""
	hasServed := isServiceFolder || monitor.ReadSettings(f.Data).Listen != ""
	// A folder cannot be opened while its server runs, or if its event log is stored elsewhere.
	return hasServed && apiclient.IsRunning(f.Data) || isServiceFolder && hasExternalNATS
}

// withClient connects to a running server, or starts the services on the data folder and stops them afterwards. It
// fails if the data folder is missing.
func (f sourceFlags) withClient(ctx context.Context, t *terminal.Terminal, use func(apiclient.Client) error) error {
	if !f.usesServer() && !localfile.Exists(f.Data) {
		return terminal.Refuse("cli/no-data-folder-or-server", "folder", f.Data)
	}
	return f.withClientCreatingFolder(ctx, t, use)
}

// withClientCreatingFolder calls use with an API client. The client talks to a running server, or else to services that
// run on the data folder for the duration of the call. A missing data folder is created.
func (f sourceFlags) withClientCreatingFolder(
	ctx context.Context, t *terminal.Terminal, use func(apiclient.Client) error,
) error {
	if f.usesServer() {
		server := apiclient.Server{URL: f.Server, Token: f.Token, DataDir: f.Data}
		client, err := server.Client()
		if err != nil {
			return err
		}
		return use(client)
	}
	if node.HasOutsideLog(f.Data) {
		return terminal.Refuse("cli/log-outside-use-server", "folder", f.Data)
	}

	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(localGCPercent)
	}

	options := localOptions(f.Data, t, node.QueryServices...)
	err := node.With(ctx, options, func(nc *nats.Conn) error { return use(apiclient.OverNATS(nc)) })
	if errors.Is(err, node.FolderInUse(f.Data)) {
		return terminal.Refuse("cli/folder-in-use-or-server", "folder", f.Data)
	}
	return err
}

// The node logs only errors.
func localOptions(dir string, t *terminal.Terminal, services ...string) node.Options {
	return node.Options{Dir: dir, Services: services, Version: version, Logger: terminal.ErrorLogger(t.Err), Clock: t.Clock}
}

// scopeFlags select the period and the departments of a report or an export.
type scopeFlags struct {
	sourceFlags
	Workspace string   `help:"help/scope/workspace"`
	Region    []string `help:"help/scope/region"`
	// Who selects the definition of "service users" that the report uses: the strict or the broad one.
	Who     string      `help:"help/scope/who" enum:"users:strict,users:broad" default:"users:strict"`
	From    *dateOrTime `help:"help/scope/from"`
	To      *dateOrTime `help:"help/scope/to"`
	AsOf    *dateOrTime `help:"help/shared/as-of"`
	KnownAt *dateOrTime `help:"help/shared/known-at"`
	// Origin selects votes that were held in Tavolo ("held-here"), or decisions entered afterwards ("written-later").
	Origin string `help:"help/scope/origin" enum:"all,held-here,written-later" default:"all"`
}

// originsByName maps the values of --origin to the API's filter. The filter selects either the meetings held in Tavolo
// or the meetings recorded afterwards.
var originsByName = map[string]apiv1.Origin{
	"held-here": apiv1.Origin_ORIGIN_HELD_HERE, "written-later": apiv1.Origin_ORIGIN_WRITTEN_LATER,
}

func (f *scopeFlags) reportFilter() *apiv1.EvidencePeriod {
	return &apiv1.EvidencePeriod{
		Regions: f.Region, Who: f.Who, From: f.From.start(), To: f.To.end(),
		AsOf: f.AsOf.timestamp(), KnownAt: f.KnownAt.timestamp(), Origin: originsByName[f.Origin],
		CaughtUp:      true,
		OtherMachines: true,
	}
}

// queryReportData gathers one table, or all if table is "". The "role ledger" request only supplies the filter.
func (f *scopeFlags) queryReportData(
	ctx context.Context, client apiclient.Client, table string,
) (*export.Evaluation, error) {
	return export.GatherFor(ctx, client.Queries,
		&apiv1.ListRoleLedgerRequest{Workspace: f.Workspace, Period: f.reportFilter()}, table)
}

// dateOrTime is a date or a date-time on the command line. A date means the end of that day, so that --as-of 2026-03-19
// includes the events of 19 March. A nil *dateOrTime means that the flag was not given.
type dateOrTime struct {
	time.Time
	isDateOnly bool
}

// UnmarshalText parses an RFC 3339 time, or a date as the last second of that day in Italy.
func (m *dateOrTime) UnmarshalText(text []byte) error {
	if instant, err := time.Parse(time.RFC3339, string(text)); err == nil {
		m.Time = instant
		return nil
	}

	day, err := italy.ParseDay(string(text))
	if err != nil {
		return terminal.Refuse("cli/date-invalid", "value", strconv.Quote(string(text)))
	}

	*m = dateOrTime{Time: italy.AsOf.On(day), isDateOnly: true}
	return nil
}

func (m *dateOrTime) timestamp() *timestamppb.Timestamp {
	if m == nil || m.IsZero() {
		return nil
	}
	return timestamppb.New(m.Time)
}

func (m *dateOrTime) start() *timestamppb.Timestamp {
	switch {
	case m == nil:
		return nil
	case m.isDateOnly:
		return timestamppb.New(italy.From.On(m.Time))
	}
	return timestamppb.New(m.Time)
}

// end returns the exclusive end of a period that includes m.
func (m *dateOrTime) end() *timestamppb.Timestamp {
	switch {
	case m == nil:
		return nil
	case m.isDateOnly:
		return timestamppb.New(italy.To.On(m.Time))
	}
	return timestamppb.New(m.Add(time.Second))
}

func (m *dateOrTime) urlValue() string {
	switch {
	case m == nil || m.IsZero():
		return ""
	case m.isDateOnly:
		return italy.Day(m.Time)
	}
	return m.UTC().Format(time.RFC3339)
}

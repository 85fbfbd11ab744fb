// Command tavolo is the project's only binary. It runs the server, imports and audits minutes files, and reports who
// had which role in each decision and why.
//
// This package defines the subcommands and their flags, with one file per topic; help.go explains where their help
// texts are. The packages below this one do the work, and package node wires the services together.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/alecthomas/kong"
	mangokong "github.com/alecthomas/mango-kong"
	kongcompletion "github.com/jotaen/kong-completion"

	"tavolo/cmd/tavolo/sandbox"
	"tavolo/cmd/tavolo/terminal"
)

// commands defines the command line. The help shows the groups in this order.
type commands struct {
	Serve    serveCmd          `cmd:"" group:"help/group/everyday"`
	Doctor   doctorCmd         `cmd:"" group:"help/group/everyday"`
	Invite   inviteCmd         `cmd:"" group:"help/group/everyday"`
	User     userCmd           `cmd:"" group:"help/group/everyday"`
	Reset    recoverAccountCmd `cmd:"" group:"help/group/everyday"`
	HandOver handOverCmd       `cmd:"" name:"hand-over" group:"help/group/everyday"`
	Backup   backupCmd         `cmd:"" group:"help/group/everyday"`
	Restore  restoreCmd        `cmd:"" group:"help/group/everyday"`

	Import importCmd      `cmd:"" group:"help/group/minutes"`
	Audit  auditCmd       `cmd:"" group:"help/group/minutes"`
	Act    sendCommandCmd `cmd:"" group:"help/group/minutes"`

	Roles   rolesCmd   `cmd:"" group:"help/group/evaluate"`
	Why     whyCmd     `cmd:"" group:"help/group/evaluate"`
	Report  reportCmd  `cmd:"" group:"help/group/evaluate"`
	Export  exportCmd  `cmd:"" group:"help/group/evaluate"`
	Power   powerCmd   `cmd:"" group:"help/group/evaluate"`
	Rules   rulesCmd   `cmd:"" group:"help/group/evaluate"`
	Figures figuresCmd `cmd:"" group:"help/group/evaluate"`

	Forget    forgetCmd    `cmd:"" group:"help/group/personal-data"`
	Retention retentionCmd `cmd:"" group:"help/group/personal-data"`
	IDs       idsCmd       `cmd:"" name:"ids" group:"help/group/personal-data"`

	EraseDepartment eraseDepartmentCmd `cmd:"" name:"erase-department" group:"help/group/personal-data"`

	Log     logCmd     `cmd:"" group:"help/group/evidence"`
	Verify  verifyCmd  `cmd:"" group:"help/group/evidence"`
	Witness witnessCmd `cmd:"" group:"help/group/evidence"`
	// ExplainRestore records why the event log was restored from a backup copy.
	ExplainRestore explainRestoreCmd `cmd:"" name:"explain-copy" group:"help/group/evidence"`
	Replay         replayCmd         `cmd:"" group:"help/group/evidence"`

	Token      tokenCmd      `cmd:"" group:"help/group/setup"`
	NatsServer natsServerCmd `cmd:"" name:"nats-server" group:"help/group/setup"`
	NatsConfig natsConfigCmd `cmd:"" name:"nats-config" group:"help/group/setup"`
	AcceptLoss acceptLossCmd `cmd:"" name:"accept-loss" group:"help/group/setup"`
	Healthy    healthyCmd    `cmd:"" group:"help/group/setup"`
	Generate   generateCmd   `cmd:"" group:"help/group/setup"`
	Bench      benchCmd      `cmd:"" group:"help/group/setup"`
	Version    versionCmd    `cmd:"" group:"help/group/setup"`

	Man          mangokong.ManFlag `hidden:""`
	ReadDocument readDocumentCmd   `cmd:"" name:"read-document" hidden:""`
	// ClockBehind sets the clock of the record back, for tests. Backups and their checks keep the system clock.
	ClockBehind time.Duration `name:"clock-behind" help:"help/shared/clock-behind" hidden:""`
}

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

func run(args []string, stdout, stderr io.Writer) (status int) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	adoptServiceLanguage()
	t := &terminal.Terminal{Out: stdout, Err: stderr, In: terminal.Keyboard()}
	exited := false
	recordExit := func(code int) { exited, status = true, code }
	parser, err := newParser(t, recordExit)
	if err != nil {
		_, _ = fmt.Fprintln(stderr, "tavolo:", err)
		return terminal.ExitFailed
	}

	kongcompletion.Register(parser)
	if exited {
		return status
	}

	if len(args) == 0 {
		args = []string{"--help"}
	}
	if args[0] == "help" {
		args = slices.Concat(args[1:], []string{"--help"})
	}
	if args[0] == "--version" { // not a kong flag, because the variable TAVOLO_VERSION would then set it
		args = []string{"version"}
	}

	command, err := parser.Parse(args)
	if exited {
		return status
	}
	if err != nil {
		t.Warn("cli/usage-error", "problem", usageErrorText(err))
		return terminal.ExitRefused
	}

	if behind := parser.Model.Target.Interface().(commands).ClockBehind; behind != 0 {
		t.Clock = func() time.Time { return time.Now().Add(-behind) }
	}

	command.BindTo(ctx, (*context.Context)(nil))
	if err := command.Run(t); err != nil {
		return t.ReportError(err)
	}

	return 0
}

func newParser(t *terminal.Terminal, exit func(int)) (*kong.Kong, error) {
	parser, err := kong.New(&commands{},
		kong.Name("tavolo"),
		kong.DefaultEnvars("TAVOLO"),
		kong.Resolvers(kong.ResolverFunc(readServiceEnvironment().resolve)),
		kong.Writers(t.Out, t.Err),
		kong.Exit(exit),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, WrapUpperBound: 100}),
		kong.Help(printHelp),
	)
	if err == nil {
		fillHelp(parser.Model.Node, terminal.Text)
	}

	return parser, err
}

// readDocumentCmd is a hidden command that reads one upload from standard input. The server runs it as a child process.
type readDocumentCmd struct{}

func (readDocumentCmd) Run(t *terminal.Terminal) error { return sandbox.RunChild(os.Stdin, t.Out) }

// Command tavolo is the whole program: it serves, audits and imports minutes files, and reports who had which role
// and why.
//
// This package has the commands and their flags, a file for each topic; help.go says where their help
// texts are. The packages below internal do the work, and internal/node connects the services to each other.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/alecthomas/kong"
	mangokong "github.com/alecthomas/mango-kong"
	kongcompletion "github.com/jotaen/kong-completion"

	"tavolo/services/tavolo/internal/docreader"
	"tavolo/services/tavolo/internal/terminal"
)

// commands defines the command line.
type commands struct {
	Serve      serveCmd      `cmd:""`
	Audit      auditCmd      `cmd:""`
	Import     importCmd     `cmd:""`
	Act        actCmd        `cmd:""`
	Invite     inviteCmd     `cmd:""`
	Forget     forgetCmd     `cmd:""`
	Retention  retentionCmd  `cmd:""`
	Token      tokenCmd      `cmd:""`
	User       userCmd       `cmd:""`
	Reset      resetCmd      `cmd:""`
	Roles      rolesCmd      `cmd:""`
	Why        whyCmd        `cmd:""`
	Report     reportCmd     `cmd:""`
	Export     exportCmd     `cmd:""`
	Generate   generateCmd   `cmd:""`
	Power      powerCmd      `cmd:""`
	Rules      rulesCmd      `cmd:""`
	Replay     replayCmd     `cmd:""`
	Backup     backupCmd     `cmd:""`
	Restore    restoreCmd    `cmd:""`
	Verify     verifyCmd     `cmd:""`
	Explain    explainCmd    `cmd:"" name:"explain-copy"`
	Witness    witnessCmd    `cmd:""`
	Figures    figuresCmd    `cmd:""`
	IDs        idsCmd        `cmd:"" name:"ids"`
	Bench      benchCmd      `cmd:""`
	NatsConfig natsConfigCmd `cmd:"" name:"nats-config"`
	Healthy    healthyCmd    `cmd:""`
	Version    versionCmd    `cmd:""`

	Man          mangokong.ManFlag `hidden:""`
	ReadDocument readDocumentCmd   `cmd:"" name:"read-document" hidden:""`
}

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run executes one command line and returns its exit status. Tests call it as main does.
func run(args []string, stdout, stderr io.Writer) (status int) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	t := &terminal.Terminal{Out: stdout, Err: stderr}
	exited := false
	parser, err := newParser(t, func(code int) { exited, status = true, code })
	if err != nil {
		_, _ = fmt.Fprintln(stderr, "tavolo:", err)
		return terminal.ExitFailed
	}

	kongcompletion.Register(parser)
	if exited { // the shell requested completions and has them
		return status
	}

	if len(args) == 0 {
		args = []string{"--help"}
	}
	command, err := parser.Parse(args)
	if exited { // the help was printed
		return status
	}
	if err != nil {
		t.Warn("cli/usage-error", "problem", usageErrorText(err))
		return terminal.ExitRefused
	}

	command.BindTo(ctx, (*context.Context)(nil))
	if err := command.Run(t); err != nil {
		message, status := terminal.DescribeError(err)
		_, _ = fmt.Fprintln(stderr, message)
		return status
	}

	return 0
}

// newParser creates the parser of the command line, with help in the language of the terminal.
func newParser(t *terminal.Terminal, exit func(int)) (*kong.Kong, error) {
	parser, err := kong.New(&commands{},
		kong.Name("tavolo"),
		kong.DefaultEnvars("TAVOLO"),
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

// readDocumentCmd reads one document from standard input. The program calls it itself.
type readDocumentCmd struct{}

func (readDocumentCmd) Run(t *terminal.Terminal) error { return docreader.RunChild(os.Stdin, t.Out) }

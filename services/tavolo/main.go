// Command tavolo is the whole program: it serves, audits and imports minutes files, and reports who had which role
// and why.
//
// Only node.go connects the services to each other. Every command has a file of its own.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/alecthomas/kong"
	mangokong "github.com/alecthomas/mango-kong"
	kongcompletion "github.com/jotaen/kong-completion"
)

// grammar defines the command line.
type grammar struct {
	Serve      serveCmd      `cmd:"" help:"Run Tavolo. The first start prints the address to open."`
	Audit      auditCmd      `cmd:"" help:"Judge minutes files: who had which role, why, and what proves it. Nothing is installed, kept or sent."`
	Import     importCmd     `cmd:"" help:"Record minutes files for good. The same file twice changes nothing; a corrected one is recorded as a correction."`
	Act        actCmd        `cmd:"" help:"Do something in a running Tavolo as its operator: cancel a vote, move a meeting, propose how to settle a dispute. Nobody votes, agrees or speaks for somebody else."`
	Invite     inviteCmd     `cmd:"" help:"Invite somebody to a department as its operator: the first facilitator, or whoever is locked out."`
	Forget     forgetCmd     `cmd:"" help:"Have somebody forgotten as the operator: their name and their words, for ever. What the group decided stays."`
	Retention  retentionCmd  `cmd:"" help:"Say how long a department keeps people's data, what another period would delete, and decide one."`
	Token      tokenCmd      `cmd:"" help:"List, create and withdraw the tokens of a department's programs. Each allows one thing only."`
	User       userCmd       `cmd:"" help:"List who belongs to a department, what they may do, and their short id there."`
	Reset      resetCmd      `cmd:"" help:"Give somebody who lost their phone their seat back, as its operator."`
	Roles      rolesCmd      `cmd:"" help:"Say who had which role in everything recorded."`
	Why        whyCmd        `cmd:"" help:"Explain one answer: the rule, the events, and what would have made it decisive."`
	Report     reportCmd     `cmd:"" help:"Say what evaluators ask of a period: Table 3 beside the published one, departments, what an auditor would circle, figures."`
	Export     exportCmd     `cmd:"" help:"Write roles, departments, Table 3 and findings for other programs: SPSS, Excel, CSV, a data package, Popolo."`
	Generate   generateCmd   `cmd:"" help:"Record an invented year of many departments, to try things out and to measure. The same seed invents the same year."`
	Power      powerCmd      `cmd:"" help:"Say what each vote can do under a rule, before anyone votes, and propose rules under which the users could matter."`
	Rules      rulesCmd      `cmd:"" help:"Print the role rules."`
	Replay     replayCmd     `cmd:"" help:"Fold the whole log again and compare with the views that are in use."`
	Backup     backupCmd     `cmd:"" help:"Copy everything that must not be lost, while Tavolo runs: the record to one folder, its keys to another."`
	Restore    restoreCmd    `cmd:"" help:"Put a backup into an empty folder, or prove that it can be done (--drill)."`
	Verify     verifyCmd     `cmd:"" help:"Check that a record was not changed, with files alone: nothing is asked of anybody."`
	Explain    explainCmd    `cmd:"" name:"explain-copy" help:"Explain why a department's record went on from a copy. The entry that says so stays."`
	Witness    witnessCmd    `cmd:"" help:"Have another department keep what your record was, or keep it for another one."`
	Figures    figuresCmd    `cmd:"" help:"Pass the figures of departments to another machine, or read those of another one."`
	IDs        idsCmd        `cmd:"" name:"ids" help:"List the ids in the log that may say what a title or a name says: older versions made ids of titles."`
	Bench      benchCmd      `cmd:"" help:"Measure this machine: each figure beside its floor, from the same run."`
	NatsConfig natsConfigCmd `cmd:"" name:"nats-config" help:"Write the configuration of an outside NATS server: one user per service, the same grants as inside."`
	Healthy    healthyCmd    `cmd:"" help:"Say whether a running Tavolo is ready, for health checks."`
	Version    versionCmd    `cmd:"" help:"Print the version."`

	Man mangokong.ManFlag `hidden:"" help:"Write the manual page."`

	ReadDocument readDocumentCmd `cmd:"" name:"read-document" hidden:"" help:"Read a document for the program itself."`
}

// Exit statuses.
const (
	exitRefused = 2 // the input was refused; nothing was done
	exitFailed  = 1 // something else went wrong
)

// refused is an error whose text is a complete sentence for the user of the command line.
type refused struct{ sentence string }

func (r refused) Error() string { return r.sentence }

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run executes one command line and returns its exit status. Tests call it as main does.
func run(args []string, stdout, stderr io.Writer) (status int) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	g := &grammar{}
	exited := -1
	parser, err := newParser(g, stdout, stderr, func(code int) { exited = code })
	if err != nil {
		_, _ = fmt.Fprintln(stderr, "tavolo:", err)
		return exitFailed
	}

	if kongcompletion.Register(parser); exited >= 0 { // the shell requested completions and has them
		return exited
	}
	if len(args) == 0 {
		args = []string{"--help"}
	}

	k, err := parser.Parse(args)
	if exited >= 0 { // the help was printed
		return exited
	}

	if err != nil {
		_, _ = say(stderr, "tavolo: %v. Write `tavolo --help` to see what there is.\n", usageErrorText(err))
		return exitRefused
	}

	k.BindTo(ctx, (*context.Context)(nil))
	err = k.Run(&terminal{stdout, stderr})
	var r refused
	switch {
	case err == nil:
		return 0
	case errors.As(err, &r):
		_, _ = fmt.Fprintln(stderr, r.sentence)
		return exitRefused
	default:
		return report(stderr, err)
	}
}

// newParser creates the parser of the command line, with help in the language of the terminal.
func newParser(g *grammar, stdout, stderr io.Writer, exit func(int)) (*kong.Kong, error) {
	parser, err := kong.New(g,
		kong.Name("tavolo"),
		kong.Description("Tavolo records co-production meetings and shows, from the record, which role each person really had."),
		kong.DefaultEnvars("TAVOLO"),
		kong.Writers(stdout, stderr),
		kong.Exit(exit),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, WrapUpperBound: 100}),
		kong.Help(printHelp),
	)
	if err == nil {
		translateHelp(parser.Model.Node)
	}

	return parser, err
}

// terminal is where a command writes.
type terminal struct{ out, err io.Writer }

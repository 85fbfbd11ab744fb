package bus

import (
	"context"
	"slices"

	"github.com/nats-io/nats.go"

	"tavolo/internal/call/ballotcall"
	"tavolo/internal/call/ledgercall"
	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// route is the path that a command takes to the log.
type route int

const (
	// toLedger is the route of most commands.
	toLedger route = iota
	// toBallotBox is the route of secret ballots and answers without names. The ledger never sees them.
	toBallotBox
	// toLedgerUnlessSecret is the route of commands that open or close a vote or a questionnaire. Only the log knows
	// whether it is secret. If it is, the ledger refuses the command for lack of a ballot box, and the ballots service
	// adds the box. So clients need not know which votes are secret, and open votes work without that service.
	toLedgerUnlessSecret
)

// boxRequiredCodes lists the codes with which the ledger says that a command lacks its ballot box.
var boxRequiredCodes = []string{"decision/box-missing", "decision/box-closed"}

func commandRoute(cmd *commandv1.Command) route {
	switch cmd.GetOf().(type) {
	case *commandv1.Command_CastSecretBallot, *commandv1.Command_TakeBallotPaper,
		*commandv1.Command_SubmitSecretAnswers, *commandv1.Command_SubmitInfluence:
		return toBallotBox
	case *commandv1.Command_OpenVoting, *commandv1.Command_CloseVoting,
		*commandv1.Command_OpenQuestionnaire, *commandv1.Command_CloseQuestionnaire,
		*commandv1.Command_OpenInfluencePeriod:
		return toLedgerUnlessSecret
	default:
		return toLedger
	}
}

// Record sends a command to the ledger. Commands that need the sealed ballots of a secret vote, or the sealed answers
// of a questionnaire, go through the ballots service instead.
func Record(ctx context.Context, nc *nats.Conn, workspace string, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	route := commandRoute(cmd)
	if route == toBallotBox {
		return Call(ctx, nc, ballotcall.Execute, cmd)
	}

	batch := &commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}}
	receipt, err := Call(ctx, nc, ledgercall.Commands(workspace), batch)
	if route == toLedgerUnlessSecret && slices.Contains(boxRequiredCodes, decider.CodeOf(err)) {
		return Call(ctx, nc, ballotcall.Execute, cmd)
	}

	return receipt, err
}

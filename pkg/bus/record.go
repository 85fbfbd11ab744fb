package bus

import (
	"context"
	"slices"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// route says which service a command is sent to first.
type route int

const (
	// toLedger sends a command only to the ledger, the service that writes the event log. Most commands take this
	// route.
	toLedger route = iota
	// toBallotBox sends secret ballots and anonymous answers to the ballots service. The ledger never sees them.
	toBallotBox
	// toLedgerUnlessSecret sends a command to the ledger first. If the ledger answers that the vote or questionnaire is
	// secret, the command goes to the ballots service. So clients need not know which votes are secret, and open votes
	// work without the ballots service.
	toLedgerUnlessSecret
)

// boxRequiredCodes are the ledger's error codes for a command that needs the ballot box of a secret vote. Such a
// command must be sent to the ballots service instead.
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

// Record sends a command to the service that executes and records it, and returns the receipt. Most commands go to the
// ledger, the service that writes the event log. Commands that involve secret ballots or anonymous answers go to the
// ballots service, which keeps that data out of the log.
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

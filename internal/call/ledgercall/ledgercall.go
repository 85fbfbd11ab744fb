// Package ledgercall declares the requests to the ledger. Their subject contains the workspace.
package ledgercall

import (
	"tavolo/internal/call"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// Service is the ledger. A command has an id and is recorded once, so every request may arrive twice.
var Service = &call.Service{Prefix: "cmd", Traits: call.Repeatable}

// Trial asks whether the ledger can write. The batch has Trial set and no commands, and nothing is recorded.
var Trial = Commands("trial")

// Commands returns the method that records the commands of a batch in a workspace.
func Commands(workspace string) call.Method[*commandv1.CommandBatch, *commandv1.Receipt] {
	return call.Describe[*commandv1.CommandBatch, *commandv1.Receipt](Service, workspace)
}

// Ballots returns the method that records the ballots of a batch in a workspace, each with its own result.
func Ballots(workspace string) call.Method[*commandv1.CommandBatch, *commandv1.BallotResults] {
	return call.Describe[*commandv1.CommandBatch, *commandv1.BallotResults](Service, workspace)
}

// Package ledgercall declares the requests to the ledger service. Their NATS subject is cmd.<workspace>.
package ledgercall

import (
	"tavolo/internal/call"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// Service describes the NATS API of the ledger, the service that executes commands. All its methods are idempotent,
// because each command has an id and is recorded only once.
var Service = &call.Service{Prefix: "cmd", Traits: call.Repeatable}

// Trial is the health check that tests whether the ledger can write to disk. The caller sends an empty CommandBatch
// with the field Trial set, so no command is recorded.
var Trial = Commands("trial")

// Commands returns the method that executes a batch of commands in the given workspace.
func Commands(workspace string) call.Method[*commandv1.CommandBatch, *commandv1.Receipt] {
	return call.Describe[*commandv1.CommandBatch, *commandv1.Receipt](Service, workspace)
}

// Ballots returns the method that records a batch of ballots in the given workspace. Each ballot gets its own result.
func Ballots(workspace string) call.Method[*commandv1.CommandBatch, *commandv1.BallotResults] {
	return call.Describe[*commandv1.CommandBatch, *commandv1.BallotResults](Service, workspace)
}

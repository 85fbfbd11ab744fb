// Package ledgercall declares the requests to the ledger service. Their NATS subject is cmd.<workspace>.
package ledgercall

import (
	"tavolo/pkg/bus/call"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// Service describes the NATS API of the ledger, the service that executes commands. All its methods are idempotent,
// because each command has an id and is recorded only once.
var Service = &call.Service{Prefix: "cmd", Flags: call.Repeatable}

// Trial is the RPC method that makes the ledger try a test write, to check its disk. Its subject has "trial" in place
// of a workspace id. The caller sends an empty CommandBatch with the field Trial set, so nothing is recorded.
var Trial = Commands("trial")

// Commands returns the RPC method for sending a batch of commands to the ledger. Each workspace has its own method,
// because the NATS subject is cmd.<workspace>.
func Commands(workspace string) call.Method[*commandv1.CommandBatch, *commandv1.Receipt] {
	return call.Describe[*commandv1.CommandBatch, *commandv1.Receipt](Service, workspace)
}

// Ballots returns the method that records a batch of ballots in the given workspace. Each ballot gets its own result.
func Ballots(workspace string) call.Method[*commandv1.CommandBatch, *commandv1.BallotResults] {
	return call.Describe[*commandv1.CommandBatch, *commandv1.BallotResults](Service, workspace)
}

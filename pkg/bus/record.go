package bus

import (
	"context"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// Record sends a command to the ledger. Commands that need the sealed ballots of a secret vote, or the sealed answers
// of a questionnaire, go through the service ballots instead.
func Record(ctx context.Context, nc *nats.Conn, workspace string, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	receipt := &commandv1.Receipt{}
	if cmd.GetCastSecretBallot() == nil && cmd.GetSubmitSecretAnswers() == nil && cmd.GetSubmitInfluence() == nil &&
		cmd.GetTakeBallotPaper() == nil {
		err := Request(ctx, nc, "cmd."+workspace, &commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}}, receipt)
		if code := decider.CodeOf(err); code != codeBoxMissing && code != codeBoxClosed {
			return receipt, err
		}
	}

	return receipt, Request(ctx, nc, "ballots.do", cmd, receipt)
}

// Refusals with which the ledger sends a command to the service ballots (pkg/domain/decision/secret.go,
// pkg/domain/questionnaire).
const (
	codeBoxMissing = "decision/box-missing"
	codeBoxClosed  = "decision/box-closed"
)

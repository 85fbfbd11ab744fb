package ledger

import (
	"context"
	"errors"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// handleBallots decides ballots that the gateway has sent in one request. Each gets the result that it would get in a
// request of its own. An error means that the results are unknown; sending the ballots again is safe.
func (l *Ledger) handleBallots(ctx context.Context, batch *commandv1.CommandBatch) (*commandv1.BallotResults, error) {
	if len(batch.Commands) > 0 || len(batch.Ballots) > batchMax {
		return nil, errNotACommand
	}

	all := make([]*queuedCommand, len(batch.Ballots))
	var accepted []*queuedCommand
	var vote aggregateRef
	for i, cmd := range batch.Ballots {
		all[i] = newQueuedCommand(ctx, cmd)
		ws, keys, err := check(&commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}})
		if err != nil {
			all[i].finish(nil, err)
			continue
		}

		at := aggregateRef{ws, keys[0]}
		if cmd.GetCastBallots() == nil || accepted != nil && at != vote {
			return nil, errNotACommand
		}

		vote, accepted = at, append(accepted, all[i])
	}

	if accepted != nil {
		if err := l.checkDiskSpace(); err != nil {
			return nil, err
		}
		l.enqueue(vote, accepted...)
	}

	response := &commandv1.BallotResults{}
	for _, queued := range all {
		receipt, err := queued.result()
		result := &commandv1.BallotResult{Receipt: receipt}
		if refusal, ok := errors.AsType[*decider.Refusal](err); ok {
			result = &commandv1.BallotResult{Code: refusal.Code, Args: refusal.Args}
		} else if err != nil {
			return nil, err
		}
		response.Results = append(response.Results, result)
	}

	return response, nil
}

package ledger

import (
	"context"
	"errors"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// handleBallots handles several non-secret ballots for the same vote, which the gateway has combined into one request.
// Each ballot is accepted or refused on its own. If handleBallots returns an error, it is unknown which ballots were
// stored; sending them again is safe.
func (l *Ledger) handleBallots(ctx context.Context, batch *commandv1.CommandBatch) (*commandv1.BallotResults, error) {
	if len(batch.Commands) > 0 || len(batch.Ballots) > maxBatch {
		return nil, errUnreadableRequest
	}

	// A malformed ballot is answered at once. The others are queued together.
	allBallots := make([]*queuedCommand, len(batch.Ballots))
	var wellFormed []*queuedCommand
	var vote aggregateRef
	for i, cmd := range batch.Ballots {
		allBallots[i] = newQueuedCommand(ctx, cmd)
		batchOfOne := &commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}}
		workspace, keys, err := checkBatch(batchOfOne)
		if err != nil {
			allBallots[i].finish(nil, err)
			continue
		}

		target := aggregateRef{workspace: workspace, Key: keys[0]}
		isAnotherVote := len(wellFormed) > 0 && target != vote
		if cmd.GetCastBallots() == nil || isAnotherVote {
			return nil, errUnreadableRequest
		}

		vote = target
		wellFormed = append(wellFormed, allBallots[i])
	}

	if len(wellFormed) > 0 {
		if err := l.checkDiskSpace(); err != nil {
			return nil, err
		}
		l.enqueue(vote, wellFormed...)
	}

	return awaitBallotResults(allBallots)
}

func awaitBallotResults(ballots []*queuedCommand) (*commandv1.BallotResults, error) {
	response := &commandv1.BallotResults{}
	for _, ballot := range ballots {
		receipt, err := ballot.result()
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

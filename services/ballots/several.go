package ballots

import (
	"cmp"
	"context"
	"errors"

	"google.golang.org/protobuf/encoding/protowire"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// commandEndpoint serves the subject that single commands share with SecretBallots. The number of a request's first
// field tells them apart.
func (s *Service) commandEndpoint() bus.Endpoint {
	single, several := bus.Handle(ballotcall.Execute, s.execute), bus.Handle(ballotcall.CastSeveral, s.castSeveral)
	ballotsField := ballotcall.CastSeveral.Request.Descriptor().Fields().ByName("ballots").Number()

	return bus.Endpoint{Method: single.Method, Handler: func(ctx context.Context, data []byte) ([]byte, error) {
		if firstField, _, _ := protowire.ConsumeTag(data); firstField == ballotsField {
			return several.Handler(ctx, data)
		}
		return single.Handler(ctx, data)
	}}
}

// castSeveral gives each ballot the result that it would get in a request of its own. If it returns an error, some
// ballots may be stored, and sending them again is safe.
func (s *Service) castSeveral(ctx context.Context, req *ballotsv1.SecretBallots) (*commandv1.BallotResults, error) {
	vote, err := commonVote(req.Ballots)
	if err != nil {
		return nil, err
	}

	resp := &commandv1.BallotResults{}
	var failure error
	for _, entry := range s.identifiedBatcher.enqueue(ctx, vote, req.Ballots...) {
		cast, err := entry.wait()
		err = cmp.Or(err, cast.err)

		result := &commandv1.BallotResult{}
		switch refusal, isRefusal := errors.AsType[*decider.Refusal](err); {
		case err == nil:
			result.Receipt = withBallotReceipt(cast.receipt)
		case isRefusal:
			result.Code, result.Args = refusal.Code, refusal.Args
		case ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded):
			return nil, err
		default:
			failure = cmp.Or(failure, err)
			result.Code, result.Args = bus.CodeInternal, map[string]string{"service": bus.Ballots}
		}
		resp.Results = append(resp.Results, result)
	}

	if failure != nil { // without a position or a correlation id, which could lead to the voter
		s.logger.Error("ballots: failed to cast a secret ballot", "error", failure)
	}

	return resp, nil
}

// commonVote fails unless all commands are secret ballots of one vote. The error reaches every sender, so it names none.
func commonVote(cmds []*commandv1.Command) (aggregateRef, error) {
	errUnreadable := decider.Refuse(ballotcall.Service.Unreadable)
	if len(cmds) == 0 || len(cmds) > maxBatch {
		return aggregateRef{}, errUnreadable
	}

	first := cmds[0].GetCastSecretBallot()
	for _, cmd := range cmds {
		ballot := cmd.GetCastSecretBallot()
		if ballot == nil || ballot.Workspace != first.Workspace || ballot.Decision != first.Decision {
			return aggregateRef{}, errUnreadable
		}
	}

	workspace, key, err := aggregate.TargetOf(cmds[0])
	return aggregateRef{workspace, key}, err
}

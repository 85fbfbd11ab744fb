package store

import (
	"context"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Adapters from the handlers of features, which get a Reader or a Workspace, to those of bus.Handle.

type handler[Req, Resp any] = func(context.Context, Req) (Resp, error)

type workspaceRequest interface {
	proto.Message
	GetWorkspace() string
}

type sequenceRequest interface {
	workspaceRequest
	GetAtLeastSequence() uint64
}

// WithReader gives a handler a Reader of the record as it was known at the request's known_at, or else as it is now.
func WithReader[Req proto.Message, Resp any](
	s *Store, handle func(context.Context, *Reader, Req) (Resp, error),
) handler[Req, Resp] {
	return func(ctx context.Context, req Req) (zero Resp, err error) {
		workspaceID, knownAt := requestedKnowledge(req)
		reader, release, err := s.AsKnownAt(ctx, workspaceID, knownAt)
		if err != nil {
			return zero, err
		}
		defer release()

		return handle(ctx, reader, req)
	}
}

// AtSequence gives a handler the workspace of its request, once the tables have reached at_least_sequence.
func AtSequence[Req sequenceRequest, Resp any](
	s *Store, handle func(context.Context, *Workspace, Req) (Resp, error),
) handler[Req, Resp] {
	return WithWorkspace(s, func(req Req) Freshness { return Freshness{AtLeast: req.GetAtLeastSequence()} }, handle)
}

// CaughtUp gives a handler the workspace of its request, once the tables have read the log to its end.
func CaughtUp[Req workspaceRequest, Resp any](
	s *Store, handle func(context.Context, *Workspace, Req) (Resp, error),
) handler[Req, Resp] {
	return WithWorkspace(s, func(Req) Freshness { return Freshness{CaughtUp: true} }, handle)
}

// WithWorkspace gives a handler the workspace of its request, once the tables are as fresh as freshness says. With nil
// it does not wait for a commit.
func WithWorkspace[Req workspaceRequest, Resp any](
	s *Store, freshness func(Req) Freshness, handle func(context.Context, *Workspace, Req) (Resp, error),
) handler[Req, Resp] {
	return WithReader(s, func(ctx context.Context, reader *Reader, req Req) (zero Resp, err error) {
		var requiredFreshness Freshness
		if freshness != nil {
			requiredFreshness = freshness(req)
		}

		ws, err := reader.Workspace(ctx, req.GetWorkspace(), requiredFreshness)
		if err != nil {
			return zero, err
		}

		return handle(ctx, ws, req)
	})
}

// requestedKnowledge returns the workspace of a request ("" for all) and its known_at, which may be nil.
func requestedKnowledge(req proto.Message) (workspaceID string, knownAt *timestamppb.Timestamp) {
	if named, ok := req.(workspaceRequest); ok {
		workspaceID = named.GetWorkspace()
	}

	switch req := req.(type) {
	case *apiv1.SummariseRolesRequest:
		return req.Decisions.GetWorkspace(), req.Decisions.GetKnownAt()
	case *apiv1.CompareRolesRequest:
		if req.First.GetWorkspace() == req.Second.GetWorkspace() {
			workspaceID = req.First.GetWorkspace()
		}
		return workspaceID, req.First.GetPeriod().GetKnownAt()
	case interface{ GetKnownAt() *timestamppb.Timestamp }:
		return workspaceID, req.GetKnownAt()
	case interface{ GetPeriod() *apiv1.EvidencePeriod }:
		return workspaceID, req.GetPeriod().GetKnownAt()
	}

	return workspaceID, nil
}

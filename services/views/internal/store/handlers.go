package store

import (
	"context"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

type handler[Req, Resp any] = func(context.Context, Req) (Resp, error)

type workspaceRequest interface {
	proto.Message
	GetWorkspace() string
}

type sequenceRequest interface {
	workspaceRequest
	GetAtLeastSequence() uint64
}

// WithReader turns a query function that takes a Reader into a bus handler. If the request has a known_at time, the
// Reader sees only the commits recorded by then. Otherwise it reads the current tables.
func WithReader[Req proto.Message, Resp any](
	s *Store, handle func(context.Context, *Reader, Req) (Resp, error),
) handler[Req, Resp] {
	return func(ctx context.Context, req Req) (zero Resp, err error) {
		workspaceID, knownAt := workspaceAndKnownAt(req)
		reader, release, err := s.AsKnownAt(ctx, workspaceID, knownAt)
		if err != nil {
			return zero, err
		}
		defer release()

		return handle(ctx, reader, req)
	}
}

// AtSequence turns a query function that takes a Workspace into a bus handler. The handler first waits until the tables
// have reached the request's at_least_sequence.
func AtSequence[Req sequenceRequest, Resp any](
	s *Store, handle func(context.Context, *Workspace, Req) (Resp, error),
) handler[Req, Resp] {
	freshnessFor := func(req Req) Freshness { return Freshness{AtLeast: req.GetAtLeastSequence()} }
	return WithWorkspace(s, freshnessFor, handle)
}

// CaughtUp turns a query function that takes a Workspace into a bus handler. The handler first waits until the tables
// contain the whole log.
func CaughtUp[Req workspaceRequest, Resp any](
	s *Store, handle func(context.Context, *Workspace, Req) (Resp, error),
) handler[Req, Resp] {
	return WithWorkspace(s, func(Req) Freshness { return Freshness{WaitForLogEnd: true} }, handle)
}

// WithWorkspace turns a query function that takes a Workspace into a bus handler. The handler first waits until the
// tables have reached the log position that freshnessFor returns for the request. If freshnessFor is nil, the handler
// does not wait.
func WithWorkspace[Req workspaceRequest, Resp any](
	s *Store, freshnessFor func(Req) Freshness, handle func(context.Context, *Workspace, Req) (Resp, error),
) handler[Req, Resp] {
	return WithReader(s, func(ctx context.Context, reader *Reader, req Req) (zero Resp, err error) {
		var requiredFreshness Freshness
		if freshnessFor != nil {
			requiredFreshness = freshnessFor(req)
		}

		ws, err := reader.Workspace(ctx, req.GetWorkspace(), requiredFreshness)
		if err != nil {
			return zero, err
		}

		return handle(ctx, ws, req)
	})
}

// workspaceAndKnownAt returns the workspace that a request is about, and the earlier time (known_at) at which the
// request wants to see it. workspaceID is empty for a request about several workspaces. knownAt is nil for a request
// about the present.
func workspaceAndKnownAt(req proto.Message) (workspaceID string, knownAt *timestamppb.Timestamp) {
	if withWorkspace, ok := req.(workspaceRequest); ok {
		workspaceID = withWorkspace.GetWorkspace()
	}

	switch req := req.(type) {
	case *apiv1.SummariseRolesRequest:
		return req.Decisions.GetWorkspace(), req.Decisions.GetKnownAt()
	case interface{ GetKnownAt() *timestamppb.Timestamp }:
		return workspaceID, req.GetKnownAt()
	case interface{ GetPeriod() *apiv1.EvidencePeriod }:
		return workspaceID, req.GetPeriod().GetKnownAt()
	}

	return workspaceID, nil
}

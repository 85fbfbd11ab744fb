package tables

import (
	"context"
	"database/sql"
	"errors"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// errUndecodable marks the failures that protobuf's own error does not cover.
var errUndecodable = errors.New("a stored message cannot be decoded")

// IsUndecodable reports whether err comes from a stored message that cannot be decoded.
func IsUndecodable(err error) bool {
	return errors.Is(err, proto.Error) || errors.Is(err, errUndecodable) || decider.CodeOf(err) == "evidence/part-unreadable"
}

// DecodeAll decodes every stored message, and returns the first error.
func DecodeAll(ctx context.Context, db sqlq.Querier) error {
	as := func(message proto.Message) func([]byte) error {
		return func(encoded []byte) error { return proto.Unmarshal(encoded, message) }
	}

	for statement, decode := range map[string]func([]byte) error{
		`SELECT body FROM record`:       func(body []byte) error { _, err := decodeCommit(body); return err },
		`SELECT body FROM part`:         func(body []byte) error { _, err := evidence.ReadPart(body); return err },
		`SELECT question FROM decision`: as(&eventv1.Sealed{}),
		`SELECT titles FROM decision`:   as(&peoplev1.OpenRequest{}),
		`SELECT summary FROM decision`:  as(&apiv1.DecisionSummary{}),
		`SELECT roles FROM judged`:      as(&apiv1.DecisionRoles{}),
		`SELECT name FROM former_name`:  as(&peoplev1.SealedWords{}),
	} {
		var encoded sql.RawBytes
		err := sqlq.On(ctx, db).Query(statement).EachInto([]any{&encoded}, func() error { return decode(encoded) })
		if err != nil {
			return err
		}
	}
	return nil
}

// decodeCommit also fails on an unknown event, because the projection stops before it would store one.
func decodeCommit(body []byte) (*eventv1.Commit, error) {
	commit := &eventv1.Commit{}
	if err := proto.Unmarshal(body, commit); err != nil {
		return nil, err
	}

	for _, event := range commit.Events {
		if event.Fact == nil {
			return nil, errUndecodable
		}
	}
	return commit, nil
}

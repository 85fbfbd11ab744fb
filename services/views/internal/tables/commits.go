package tables

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// NoSeqLimit is higher than the log sequence of any commit. As an upper limit, it selects all commits.
const NoSeqLimit = math.MaxInt64

// EventFilter selects the events to apply when an aggregate is replayed. It is called for each event in log order, with
// the sequence of the event's commit. A nil filter selects all events.
type EventFilter func(seq uint64, event *eventv1.Event) bool

// Until returns a filter that selects the events that occurred at or before asOf.
func Until(asOf time.Time) EventFilter {
	return func(_ uint64, event *eventv1.Event) bool {
		// An outcome or a step that was taken back was a wrong tap, and never stood.
		return !event.OccurredAt.AsTime().After(asOf) || event.GetDecisionStruck().GetTakenBack() ||
			event.GetActTakenBack().GetMistaken()
	}
}

// ReplayedAggregate is the state of an aggregate after replaying its events.
type ReplayedAggregate struct {
	*aggregate.Aggregate
	RuleHistory *evidence.Charters
}

// NewReplayedAggregate returns an empty, read-only aggregate with an empty history of voting rules, ready for replaying
// commits.
func NewReplayedAggregate(key aggregate.Key) ReplayedAggregate {
	return ReplayedAggregate{Aggregate: aggregate.NewReadOnly(key), RuleHistory: &evidence.Charters{}}
}

// RowID returns the id of an aggregate's row, by which other tables refer to it. It returns sql.ErrNoRows for an
// unknown aggregate.
func RowID(ctx context.Context, db sqlq.Querier, key aggregate.Key) (id int64, err error) {
	const query = `SELECT id FROM aggregate WHERE kind = ? AND key = ?`
	err = sqlq.On(ctx, db).Query(query, string(key.Kind), key.ID).Scan(&id)
	return id, err
}

// Fold brings the aggregate target up to date. It applies the stored commits after target.Seq, up to and including the
// log sequence upTo. It skips the events that filter rejects.
func Fold(
	ctx context.Context, db sqlq.Querier, rowID int64, target *aggregate.Aggregate, upTo int64, filter EventFilter,
) error {
	return EachCommit(ctx, db, rowID, int64(target.Seq), upTo, func(seq uint64, body []byte) error {
		_, err := Apply(target, seq, body, filter)
		return err
	})
}

// EachCommit calls visit for each stored commit of an aggregate whose log sequence lies in the range (after, upTo], in
// log order. body is the encoded commit.
func EachCommit(
	ctx context.Context, db sqlq.Querier, rowID, after, upTo int64, visit func(seq uint64, body []byte) error,
) error {
	const query = `SELECT seq, body FROM record WHERE aggregate = ? AND seq > ? AND seq <= ? ORDER BY seq`
	var seq int64
	var body []byte

	return sqlq.On(ctx, db).Query(query, rowID, after, upTo).EachInto([]any{&seq, &body}, func() error {
		return visit(uint64(seq), body)
	})
}

// Apply decodes a stored commit, and applies the events that filter selects to target. It returns the filtered commit.
func Apply(target *aggregate.Aggregate, seq uint64, body []byte, filter EventFilter) (*eventv1.Commit, error) {
	commit, err := decodeCommit(body)
	if err != nil {
		return nil, fmt.Errorf("decode commit %d: %w", seq, err)
	}

	if filter != nil {
		commit.Events = slices.DeleteFunc(commit.Events, func(e *eventv1.Event) bool { return !filter(seq, e) })
	}

	return commit, target.Apply(seq, commit)
}

// InitiativeID returns the id of the initiative (group) that an aggregate belongs to, for example "csm" for
// "csm:s1:d1".
func InitiativeID(aggregateID string) string {
	initiativeID, _, _ := strings.Cut(aggregateID, ":")
	return initiativeID
}

// EachField calls read for each field of an encoded protobuf message, without decoding the message. content holds the
// bytes of a length-delimited field, and is nil for other fields.
func EachField(message []byte, read func(number protowire.Number, content []byte) error) error {
	for len(message) > 0 {
		number, wireType, tagSize := protowire.ConsumeTag(message)
		if tagSize < 0 {
			return fmt.Errorf("%w: %w", errUndecodable, protowire.ParseError(tagSize))
		}

		value := message[tagSize:]
		valueSize := protowire.ConsumeFieldValue(number, wireType, value)
		if valueSize < 0 {
			return fmt.Errorf("%w: %w", errUndecodable, protowire.ParseError(valueSize))
		}

		var content []byte
		if wireType == protowire.BytesType {
			content, _ = protowire.ConsumeBytes(value)
		}
		if err := read(number, content); err != nil {
			return err
		}
		message = value[valueSize:]
	}

	return nil
}

// FieldNumber returns the number of a message's field.
func FieldNumber(message proto.Message, name protoreflect.Name) protowire.Number {
	return message.ProtoReflect().Descriptor().Fields().ByName(name).Number()
}

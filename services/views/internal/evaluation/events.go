package views

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The event log for research: the history of items and decisions. It leaves out all actions of individuals, not only
// their names: in a group of eight, the minute at which a person votes or speaks identifies them.

// maxEvents is the maximum number of events in one response, of about 150 bytes each.
const maxEvents = 20_000

const sessionOpened, sessionClosed, actRecorded = "session_opened", "session_closed", "act_recorded"

// groupEvents are the events that researchers can read.
var groupEvents = []string{
	"item_proposed", "item_admitted", "item_refused", "item_withdrawn",
	"session_prepared", sessionOpened, sessionClosed, "session_called_off", "session_reopened",
	"decision_posed", "charter_written", "standing_rule_applied", "voting_opened", "round_begun", "proposal_amended", "voting_stopped", "voting_resumed", "voting_cancelled",
	"consensus_claimed", "tally_reported", "voting_closed", actRecorded, "minutes_contested", "dispute_settled",
}

// Events that replace earlier ones of the same decision or session.
const (
	decisionCorrected, decisionStruck = "decision_corrected", "decision_struck"
	sessionCorrected                  = "session_corrected"
)

// listEvents answers ListEvents.
func (v *Views) listEvents(ctx context.Context, q *apiv1.ListEventsRequest) (*apiv1.ListEventsResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, 0, q.Period.GetCaughtUp()); err != nil {
		return nil, err
	}

	asOf := v.clock().UTC()
	if at := q.Period.GetAsOf(); at != nil {
		asOf = at.AsTime()
	}

	within := func(at time.Time) bool {
		return !at.After(asOf) && (q.Period.GetFrom() == nil || !at.Before(q.Period.From.AsTime())) && (q.Period.GetTo() == nil || at.Before(q.Period.To.AsTime()))
	}

	subjects, err := v.eventSubjects(ctx, q.Workspace, q.Initiative)
	if err != nil {
		return nil, err
	}

	rows, err := v.read(q.Workspace).QueryContext(ctx, `SELECT aggregate, seq, body FROM record
		WHERE ?1 = '' OR aggregate IN (SELECT id FROM aggregate WHERE key > ?1 || ':' AND key < ?1 || ';')
		ORDER BY aggregate, seq`, q.Initiative)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	var all, own []*apiv1.EventView // own are those of one aggregate
	var last int64
	for rows.Next() {
		var id int64
		var seq uint64

		var body sql.RawBytes
		if err := rows.Scan(&id, &seq, &body); err != nil {
			return nil, err
		}
		if id != last {
			all, own, last = append(all, own...), nil, id
		}

		of := subjects[id]
		if of == nil {
			continue
		}

		recordedAt, events, err := outline(body)
		if err != nil {
			return nil, err
		}

		add := func(name string, at *timestamppb.Timestamp, act eventv1.ActKind) {
			if at != nil && within(at.AsTime()) {
				own = append(own, &apiv1.EventView{Name: name, Act: act, Initiative: of.Initiative, Item: of.Item,
					Decision: of.Decision, Session: of.Session, OccurredAt: at, RecordedAt: recordedAt, Sequence: seq})
			}
		}

		for _, e := range events {
			switch e.name {
			case decisionCorrected, decisionStruck:
				own = nil // the correction replaces the earlier events
			case sessionCorrected:
				x := &eventv1.SessionCorrected{}
				if err := proto.Unmarshal(e.content, x); err != nil {
					return nil, err
				}
				own = slices.DeleteFunc(own, func(s *apiv1.EventView) bool {
					return s.Name == sessionOpened || s.Name == sessionClosed
				})
				add(sessionOpened, x.OpenedAt, 0)
				add(sessionClosed, x.ClosedAt, 0)
			case actRecorded:
				x := &eventv1.ActRecorded{}
				if err := proto.Unmarshal(e.content, x); err != nil {
					return nil, err
				}
				add(e.name, e.occurredAt, x.Kind)
			default:
				add(e.name, e.occurredAt, 0)
			}
		}
	}

	if err := rows.Err(); err != nil {
		return nil, err
	}

	all = slices.DeleteFunc(append(all, own...), func(s *apiv1.EventView) bool { return s.Sequence <= q.After })
	slices.SortStableFunc(all, func(a, b *apiv1.EventView) int { return cmp.Compare(a.Sequence, b.Sequence) })
	out := &apiv1.ListEventsResponse{AsOf: timestamppb.New(asOf), KnownAt: v.knownAt(), Events: all}
	if len(all) > maxEvents {
		end := maxEvents
		for end > 1 && all[end-1].Sequence == all[end].Sequence { // keep the events of one commit together
			end--
		}
		out.Events, out.More = all[:end], true
	}

	return out, nil
}

// eventSubjects returns what the events of each item, session and decision belong to, by the number of the aggregate.
func (v *Views) eventSubjects(ctx context.Context, ws, initiative string) (map[int64]*apiv1.EventView, error) {
	rows, err := v.read(ws).QueryContext(ctx, `SELECT a.id, a.kind, a.key, coalesce(i.key, '') FROM aggregate a
		LEFT JOIN decision d ON d.aggregate = a.id LEFT JOIN aggregate i ON i.id = d.item
		WHERE a.kind IN ('item', 'session', 'decision') AND (?1 = '' OR a.key > ?1 || ':' AND a.key < ?1 || ';')`, initiative)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	all := map[int64]*apiv1.EventView{}
	for rows.Next() {
		var id int64
		var key aggregate.Key

		of := &apiv1.EventView{}
		if err := rows.Scan(&id, &key.Kind, &key.ID, &of.Item); err != nil {
			return nil, err
		}

		home, _ := key.InitiativeKey()
		switch of.Initiative = home.ID; key.Kind {
		case aggregate.Item:
			of.Item = key.ID
		case aggregate.Session:
			of.Session = key.ID
		case aggregate.Decision:
			of.Decision = key.ID
			_, of.Session, _ = decision.Split(key.ID)
		}

		all[id] = of
	}

	return all, rows.Err()
}

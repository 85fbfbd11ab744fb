package evaluation

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file exports the history of agenda items, meetings and decisions for researchers. It omits the actions of
// individuals entirely, not only their names, because in a group of eight the minute at which someone votes or speaks
// identifies them.

// maxEvents is the maximum number of events in one response, of about 150 bytes each.
const maxEvents = 20_000

// Names of the event types that need special handling.
const sessionOpened, sessionClosed, actRecorded = "session_opened", "session_closed", "act_recorded"

// exportableEvents lists the event types that researchers may read. They describe the group as a whole, not
// individuals.
var exportableEvents = []string{
	"item_proposed", "item_admitted", "item_refused", "item_withdrawn",
	"session_prepared", sessionOpened, sessionClosed, "session_called_off", "session_reopened",
	"decision_posed", "charter_written", "standing_rule_applied", "voting_opened", "round_begun", "proposal_amended",
	"voting_stopped", "voting_resumed", "voting_cancelled", "consensus_claimed", "tally_reported", "voting_closed",
	actRecorded, "minutes_contested", "dispute_settled",
}

// These event types replace or void earlier events of the same decision or session.
const decisionCorrected, decisionStruck, sessionCorrected = "decision_corrected", "decision_struck", "session_corrected"

func eventsFreshness(req *apiv1.ListEventsRequest) store.Freshness {
	return store.Freshness{WaitForLogEnd: req.Period.GetCaughtUp()}
}

// listEvents includes only events about a group as a whole, never the actions of individuals.
func listEvents(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListEventsRequest,
) (*apiv1.ListEventsResponse, error) {
	asOf := ws.Reader.AsOf(req.Period.GetAsOf())
	from, to := req.Period.GetFrom(), req.Period.GetTo()
	events, err := readEvents(ctx, ws, req.Initiative)
	if err != nil {
		return nil, err
	}

	events = slices.DeleteFunc(events, func(event *apiv1.EventView) bool {
		t := event.OccurredAt.AsTime()
		isTooEarly := from != nil && t.Before(from.AsTime())
		isTooLate := t.After(asOf) || (to != nil && !t.Before(to.AsTime()))
		return isTooEarly || isTooLate || event.Sequence <= req.After
	})
	slices.SortStableFunc(events, func(a, b *apiv1.EventView) int { return cmp.Compare(a.Sequence, b.Sequence) })

	resp := &apiv1.ListEventsResponse{AsOf: timestamppb.New(asOf), KnownAt: ws.Reader.KnownAt(), Events: events}
	if len(events) > maxEvents {
		pageEnd := maxEvents
		for pageEnd > 1 && events[pageEnd-1].Sequence == events[pageEnd].Sequence { // keep the events of one commit together
			pageEnd--
		}
		resp.Events, resp.More = events[:pageEnd], true
	}

	return resp, nil
}

func readEvents(ctx context.Context, ws *store.Workspace, initiativeID string) (events []*apiv1.EventView, err error) {
	collectorsByRowID, err := newEventCollectors(ctx, ws, initiativeID)
	if err != nil {
		return nil, err
	}

	// The key range selects the keys with the prefix "<initiativeID>:", because ';' follows ':' in ASCII.
	query := sqlq.On(ctx, ws.DB).Query(`SELECT aggregate, seq, body FROM record
		WHERE ?1 = '' OR aggregate IN (SELECT id FROM aggregate WHERE key > ?1 || ':' AND key < ?1 || ';')
		ORDER BY aggregate, seq`, initiativeID)
	var rowID int64
	var seq uint64
	var body sql.RawBytes
	err = query.EachInto([]any{&rowID, &seq, &body}, func() error {
		if collector := collectorsByRowID[rowID]; collector != nil {
			return collector.addCommit(seq, body)
		}
		return nil
	})

	for _, rowID := range slices.Sorted(maps.Keys(collectorsByRowID)) {
		events = append(events, collectorsByRowID[rowID].events...)
	}

	return events, err
}

// eventCollector collects the events of one agenda item, session or decision. Its ids are empty where they do not
// apply.
type eventCollector struct {
	initiativeID, itemID, sessionID, decisionID string
	events                                      []*apiv1.EventView
}

// If the commit is a correction, the events that it replaces are removed from c.events.
func (c *eventCollector) addCommit(seq uint64, commit []byte) error {
	recordedAt, eventHeaders, err := decodeEventHeaders(commit)
	if err != nil {
		return err
	}

	const noAct = eventv1.ActKind_ACT_KIND_UNSPECIFIED
	addEvent := func(name string, occurredAt *timestamppb.Timestamp, act eventv1.ActKind) {
		if occurredAt != nil {
			c.events = append(c.events, &apiv1.EventView{
				Name: name, Act: act, OccurredAt: occurredAt, RecordedAt: recordedAt, Sequence: seq,
				Initiative: c.initiativeID, Item: c.itemID, Session: c.sessionID, Decision: c.decisionID,
			})
		}
	}

	for _, event := range eventHeaders {
		switch event.name {
		case decisionCorrected, decisionStruck: // these void all earlier events of the decision
			c.events = nil
		case sessionCorrected:
			correction := &eventv1.SessionCorrected{}
			if err := proto.Unmarshal(event.content, correction); err != nil {
				return err
			}
			c.events = slices.DeleteFunc(c.events, func(e *apiv1.EventView) bool {
				return e.Name == sessionOpened || e.Name == sessionClosed
			})
			addEvent(sessionOpened, correction.OpenedAt, noAct)
			addEvent(sessionClosed, correction.ClosedAt, noAct)
		case actRecorded:
			act := &eventv1.ActRecorded{}
			if err := proto.Unmarshal(event.content, act); err != nil {
				return err
			}
			if act.Kind != eventv1.ActKind_ACT_KIND_DOUBTED {
				addEvent(event.name, event.occurredAt, act.Kind)
			}
		default:
			addEvent(event.name, event.occurredAt, noAct)
		}
	}

	return nil
}

func newEventCollectors(
	ctx context.Context, ws *store.Workspace, initiativeID string,
) (map[int64]*eventCollector, error) {
	// The key range selects the keys with the prefix "<initiativeID>:", because ';' follows ':' in ASCII.
	query := sqlq.On(ctx, ws.DB).Query(`SELECT a.id, a.kind, a.key, coalesce(i.key, '') FROM aggregate a
		LEFT JOIN decision d ON d.aggregate = a.id LEFT JOIN aggregate i ON i.id = d.item
		WHERE a.kind IN ('item', 'session', 'decision') AND (?1 = '' OR a.key > ?1 || ':' AND a.key < ?1 || ';')`,
		initiativeID)

	collectors := map[int64]*eventCollector{}
	var rowID int64
	var key aggregate.Key
	var itemID string
	err := query.EachInto([]any{&rowID, &key.Kind, &key.ID, &itemID}, func() error {
		collector := &eventCollector{initiativeID: tables.InitiativeID(key.ID), itemID: itemID}
		switch key.Kind {
		case aggregate.Item:
			collector.itemID = key.ID
		case aggregate.Session:
			collector.sessionID = key.ID
		case aggregate.Decision:
			collector.decisionID = key.ID
			_, collector.sessionID, _ = decision.Split(key.ID)
		}
		collectors[rowID] = collector
		return nil
	})

	return collectors, err
}

// The functions below decode only the outline of a commit: its time, and the names and times of its events. Most
// commits record an individual's action and are not needed, so decoding every commit fully would take three times as
// long.

// eventHeader is a partly decoded event: its name and time are decoded, but its content is not.
type eventHeader struct {
	name       string
	occurredAt *timestamppb.Timestamp
	content    []byte // a slice of the commit's buffer, not a copy
}

// eventNamesByField maps protobuf field numbers of Event to event names. It contains only exportableEvents and the
// events that correct them.
var eventNamesByField = func() map[protowire.Number]string {
	names := map[protowire.Number]string{}
	for _, name := range append([]string{decisionCorrected, decisionStruck, sessionCorrected}, exportableEvents...) {
		names[tables.FieldNumber(&eventv1.Event{}, protoreflect.Name(name))] = name
	}
	return names
}()

var (
	recordedAtField = tables.FieldNumber(&eventv1.Commit{}, "recorded_at")
	eventsField     = tables.FieldNumber(&eventv1.Commit{}, "events")
	occurredAtField = tables.FieldNumber(&eventv1.Event{}, "occurred_at")
)

func decodeEventHeaders(commit []byte) (recordedAt *timestamppb.Timestamp, events []eventHeader, err error) {
	var encodedTime []byte
	err = tables.EachField(commit, func(number protowire.Number, content []byte) error {
		switch number {
		case recordedAtField:
			encodedTime = content
		case eventsField:
			event, err := decodeEventHeader(content)
			if event.name != "" {
				events = append(events, event)
			}
			return err
		}
		return nil
	})
	if err != nil || len(events) == 0 {
		return nil, nil, err
	}

	recordedAt = &timestamppb.Timestamp{}
	return recordedAt, events, proto.Unmarshal(encodedTime, recordedAt)
}

func decodeEventHeader(encoded []byte) (event eventHeader, err error) {
	var encodedTime []byte
	err = tables.EachField(encoded, func(number protowire.Number, content []byte) error {
		if number == occurredAtField {
			encodedTime = content
		} else if name := eventNamesByField[number]; name != "" {
			event.name, event.content = name, content
		}
		return nil
	})
	if err != nil || event.name == "" {
		return event, err
	}

	event.occurredAt = &timestamppb.Timestamp{}
	return event, proto.Unmarshal(encodedTime, event.occurredAt)
}

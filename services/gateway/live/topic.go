package live

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
	"uuid"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// A topic is a query that WebSocket clients subscribe to. When the data may have changed, the topic reruns the query,
// compares the result with the previous version, and sends the difference as one frame to all subscribers.
// Notifications that arrive during a read cause only one further read.
//
// A reconnecting client reports the last event log sequence that it saw. To find out which version that client has,
// the topic stores a range of sequences with each version:
//
//	version 1 [from, until] ──frame──► version 2 [from, until] ──frame──► current version [from, until]
//
// A client with a past version gets the frames that it missed. A client with the current version gets only a "current"
// message. Any other client gets the whole result.
//
// A response may be newer than the sequence that it reports, so that sequence cannot start a range. The topic therefore
// runs the query again. If the result is the same, the range starts at the sequence of this second response (see
// DESIGN.md). Topics with hasExactSequence need only one read.
type topic struct {
	hub                   *Hub
	key                   topicKey
	initiative            access.InitiativeRef
	hasExactSequence      bool // each response shows the state at exactly the sequence that it reports
	runQuery              queryFunc
	changed               chan struct{} // signals that the query's result may have changed
	mustFetchParticipants atomic.Bool   // the next query must not use the participantCache

	mu                sync.Mutex
	announcedSequence uint64 // the highest sequence that a change notification has reported
	result            *queryResult
	sequence          uint64        // the event log position sent to clients; it decreases only in reset
	validRange        sequenceRange // the sequences at which result is known to be current
	pastVersions      []version
	snapshotFrame     *frame // result as a frame, created when first needed
	stale             bool   // a read was skipped for lack of subscribers, so result may be out of date
	reportedFailure   bool   // the last read failed, and subscribers were notified
	sawOlderSequence  bool   // the last read returned an older state than result, and was discarded
	subscribers       map[*socket]struct{}
	waitingSockets    map[*socket]uint64 // sockets that wait for a read, with the last sequence that each has seen
	unusedSince       time.Time          // when the last subscriber left
	lastPushAt        time.Time
	hasDelayedRead    bool // scheduleThrottledRead has started a timer for the next read
}

// queryFunc runs a query against views that have reached the event log sequence minSequence. If mayOmitParticipants is
// true, the views service may omit a meeting's unchanged participant list (see participantCache).
type queryFunc func(ctx context.Context, minSequence uint64, mayOmitParticipants bool) (proto.Message, error)

// version is a past version of the query result, with the frame that leads to the next version.
type version struct {
	// validRange is the range of event log sequences at which this version is known to have been current.
	validRange sequenceRange
	// patchToNext is the patch that turns this version into the following one.
	patchToNext *frame
}

// sequenceRange is an inclusive range of event log sequences.
type sequenceRange struct{ from, until uint64 }

// emptyRange is a sequenceRange that contains no sequence.
var emptyRange = sequenceRange{from: 1, until: 0}

func (r sequenceRange) isEmpty() bool { return r.from > r.until }
func (r sequenceRange) contains(sequence uint64) bool {
	return r.from <= sequence && sequence <= r.until
}

func (t *topic) scheduleFullRead() {
	t.mustFetchParticipants.Store(true)
	signal(t.changed)
}

// The query is delayed until a minimum interval has passed since the last push to subscribers.
func (t *topic) scheduleThrottledRead() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.readAfterThrottleInterval()
}

// The caller must hold t.mu.
func (t *topic) readAfterThrottleInterval() {
	responseBytes := 0
	if t.result != nil {
		responseBytes = len(t.result.content)
	}

	wait := time.Until(t.lastPushAt.Add(t.hub.Limits.throttleInterval(len(t.subscribers), responseBytes)))
	switch {
	case t.hasDelayedRead:
	case wait <= 0:
		signal(t.changed)
	default:
		t.hasDelayedRead = true
		time.AfterFunc(wait, func() {
			t.mu.Lock()
			defer t.mu.Unlock()
			t.hasDelayedRead = false
			// Skip the query if another query has picked up the change meanwhile. Some result types have no event log
			// sequence to compare, so always rerun those.
			isChangePending := t.announcedSequence > t.sequence
			lacksSequence := t.result != nil && !t.result.hasSequence
			if isChangePending || lacksSequence || t.validRange.isEmpty() {
				signal(t.changed)
			}
		})
	}
}

// The next read must reach that sequence.
func (t *topic) recordAnnouncement(sequence uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.announcedSequence = max(t.announcedSequence, sequence)
}

// If the cached query result can be used, join brings the client up to date at once. Otherwise the socket waits until
// the query has run again.
func (t *topic) join(s *socket, since uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()

	isCurrent := t.result != nil && !t.stale && !t.reportedFailure
	if !isCurrent || t.mustAwaitValidRange(since) {
		t.waitingSockets[s] = since
		t.scheduleFullRead()
		return
	}

	t.deliver(s, since)
}

// mustAwaitValidRange reports whether a reconnecting client should wait until t.validRange is known. The range tells
// whether the client is already up to date. It is known only after the query has run twice, because a response may be
// newer than the event log sequence that it reports. since is the last sequence that the client has seen, or 0 for a
// new client. The caller must hold t.mu.
func (t *topic) mustAwaitValidRange(since uint64) bool {
	return since > 0 && t.result.hasSequence && t.validRange.isEmpty()
}

func (t *topic) leave(s *socket) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.subscribers, s)
	delete(t.waitingSockets, s)
	if t.isUnused() {
		t.unusedSince = time.Now()
	}
}

// The caller must hold t.mu.
func (t *topic) isUnused() bool { return len(t.subscribers) == 0 && len(t.waitingSockets) == 0 }

// isIdle reports whether the topic may be removed, because it has had no subscribers for IdleLifetime. If immediately
// is true, it is enough that the topic has no subscribers now.
func (t *topic) isIdle(immediately bool) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.isUnused() && (immediately || time.Since(t.unusedSince) >= t.hub.Limits.IdleLifetime)
}

func (t *topic) run() {
	const withoutDelay, afterIdleLifetime = true, false // values for removeIdle's parameter "immediately"
	limits := t.hub.Limits
	rereadTicks := time.Tick(limits.RereadInterval)
	for {
		select {
		case <-t.hub.ctx.Done():
			return
		case <-rereadTicks:
			if t.hub.removeIdle(t, afterIdleLifetime) {
				return
			}
			t.mustFetchParticipants.Store(true)
		case <-t.changed:
		}

		hasNeverLoaded := true
		panicked := !t.hub.runRecovered("rerunning a query", func() { hasNeverLoaded = t.refresh() })
		if panicked {
			t.mu.Lock()
			t.handleReadFailure(decider.Refuse(reply.CodeInternal))
			t.mu.Unlock()
		}
		// A topic that was never read successfully has nothing worth caching, so remove it at once.
		if hasNeverLoaded && t.hub.removeIdle(t, withoutDelay) {
			return
		}

		select { // combines a burst of changes into one push
		case <-t.hub.ctx.Done():
			return
		case <-time.After(limits.Pause):
		}
	}
}

// Without subscribers it only marks the topic as stale. It returns true if no read of the topic has succeeded yet.
func (t *topic) refresh() (hasNeverLoaded bool) {
	t.mu.Lock()
	if t.isUnused() {
		defer t.mu.Unlock()
		t.stale = true
		return t.result == nil
	}
	announcedSequence, previous := t.announcedSequence, t.result
	t.mu.Unlock()

	result, err := t.fetch(announcedSequence, previous)

	t.mu.Lock()
	defer t.mu.Unlock()

	if err == nil {
		err = t.applyRead(result, announcedSequence)
	}
	if err != nil {
		t.handleReadFailure(err)
	}

	return t.result == nil
}

// The result reflects the event log at least up to minSequence. previous is the query's previous result, or nil.
func (t *topic) fetch(minSequence uint64, previous *queryResult) (*queryResult, error) {
	select {
	case t.hub.readSlots <- struct{}{}:
		defer func() { <-t.hub.readSlots }()
	case <-t.hub.ctx.Done():
		return nil, decider.Refuse("gateway/stopping")
	}

	ctx := bus.WithCorrelation(t.hub.ctx, uuid.NewV7().String())
	mayOmitParticipants := !t.mustFetchParticipants.Swap(false) // an omitted list is restored from a cache
	response, err := t.runQuery(ctx, minSequence, mayOmitParticipants)
	if err != nil {
		t.mustFetchParticipants.Store(true)
		return nil, err
	}

	return newQueryResult(response, previous)
}

// applyRead processes a new result of the topic's query. It pushes a patch to the subscribers if the result changed,
// and then subscribes the waiting sockets. requestedSequence is the event log sequence that the query had to reach. The
// caller must hold t.mu.
func (t *topic) applyRead(result *queryResult, requestedSequence uint64) error {
	sequence := result.sequence
	if !result.hasSequence {
		sequence = max(requestedSequence, t.sequence)
	}

	didPush := false
	isFirstRead := t.result == nil
	switch {
	case isFirstRead:
		t.reset(result, sequence)
	case sequence < t.sequence && !t.sawOlderSequence:
		// A lower sequence usually comes from a views instance that lags, so try again. If it happens twice in a row
		// (the next case), the event log was restored from a backup and all clients need a new snapshot.
		t.sawOlderSequence = true
		t.retryLater()
		return nil
	case sequence < t.sequence:
		t.reset(result, sequence)
		didPush = true
		for s := range t.subscribers {
			t.deliver(s, 0) // the sequence 0 forces a snapshot
		}
	default:
		patch, err := t.result.patchTo(result, t.key.elementwise)
		if err != nil {
			return err
		}
		if patch != nil {
			didPush = true
			t.pushChange(result, sequence, patch)
		} else {
			t.confirmUnchanged(sequence)
		}
	}

	t.sawOlderSequence, t.stale = false, false
	// If subscribers were warned about a failed read, tell them that their query result is current again.
	if t.reportedFailure && !didPush {
		t.broadcast(t.newMessage("current", t.sequence, nil))
	}

	t.reportedFailure = false
	t.deliverToWaiting(isFirstRead)

	if result.hasSequence && sequence < t.announcedSequence {
		t.retryLater() // the response does not yet include the latest announced change
	}

	return nil
}

// The caller must hold t.mu.
func (t *topic) deliverToWaiting(isFirstRead bool) {
	for s, lastSeenSequence := range t.waitingSockets {
		// Keep a reconnecting client waiting and run the query again. The client may turn out to be up to date already,
		// which saves sending the whole result.
		if isFirstRead && t.mustAwaitValidRange(lastSeenSequence) {
			t.scheduleFullRead()
			continue
		}
		delete(t.waitingSockets, s)
		t.deliver(s, lastSeenSequence)
	}
}

func (t *topic) reset(result *queryResult, sequence uint64) {
	t.pastVersions, t.sequence = nil, 0
	t.setCurrent(result, sequence)
}

// pushChange makes result the current version and broadcasts the patch that leads to it. The patch is also kept for
// clients that reconnect later.
func (t *topic) pushChange(result *queryResult, sequence uint64, patch json.RawMessage) {
	kind := "patch"
	if t.key.elementwise {
		kind = "change"
	}

	message := t.newMessage(kind, sequence, patch)
	if result.erasureCount != t.result.erasureCount {
		t.pastVersions = nil // older patches may contain erased texts, so they must not be replayed
	} else {
		t.pastVersions = append(t.pastVersions, version{validRange: t.validRange, patchToNext: message})
	}

	t.lastPushAt = time.Now()
	t.setCurrent(result, sequence)
	t.trimPastVersions()
	t.broadcast(message)
}

func (t *topic) setCurrent(result *queryResult, sequence uint64) {
	// The result may already include commits after sequence, unless the query reads from one database snapshot.
	isSequenceInexact := !t.hasExactSequence && result.hasSequence
	// Run the query again to learn a sequence at which this result is certainly valid (see confirmUnchanged). Do so
	// only if the sequence has advanced, or a result that changes without commits would loop forever. While people
	// arrive, each such read finds a change, so it must not overtake the throttle.
	switch {
	case !isSequenceInexact || sequence <= t.sequence:
	case t.key.elementwise:
		t.readAfterThrottleInterval()
	default:
		t.scheduleFullRead()
	}

	result.identicalPrevious = nil // lets the previous version be collected
	t.result, t.sequence = result, max(t.sequence, sequence)
	t.snapshotFrame = nil

	t.validRange = emptyRange
	if t.hasExactSequence {
		t.validRange = sequenceRange{from: sequence, until: sequence}
	}
}

// confirmUnchanged extends the range of sequences at which the query result is known to be valid.
func (t *topic) confirmUnchanged(sequence uint64) {
	if t.validRange.isEmpty() {
		t.validRange.from = sequence
	}
	t.validRange.until = sequence
	if sequence > t.sequence {
		t.sequence = sequence
		t.snapshotFrame = nil // the cached frame carries the old sequence
	}
}

// trimPastVersions drops the oldest versions when there are too many, or when their patches together are larger than
// the whole result, which is then cheaper to send.
func (t *topic) trimPastVersions() {
	patchBytes := 0
	for i, past := range slices.Backward(t.pastVersions) {
		patchBytes += past.patchToNext.size
		versionCount := len(t.pastVersions) - i
		if versionCount > t.hub.Limits.maxPastVersions || patchBytes > t.result.jsonSize {
			t.pastVersions = append([]version(nil), t.pastVersions[i+1:]...) // copy, to free the dropped versions
			return
		}
	}
}

// The caller must hold t.mu.
func (t *topic) deliver(s *socket, since uint64) {
	for _, f := range t.framesSince(since) {
		s.push(f)
	}
	t.subscribers[s] = struct{}{}
}

// framesSince returns the frames that bring a client up to date. since is the last event log sequence that the client
// has seen, or 0. The frames are the missed patches, a "current" message if the client missed nothing, or else a
// snapshot of the whole result.
func (t *topic) framesSince(since uint64) []*frame {
	if since > 0 && t.result.hasSequence {
		// Two versions can be valid at the same sequence, because erasing a text changes a query result without a
		// commit. Start from the older version, because applying a patch twice is harmless.
		for i, past := range t.pastVersions {
			if past.validRange.contains(since) {
				var frames []*frame
				for _, later := range t.pastVersions[i:] {
					frames = append(frames, later.patchToNext)
				}
				return frames
			}
		}

		if t.validRange.contains(since) {
			return []*frame{t.newMessage("current", t.sequence, nil)}
		}
	}

	if t.snapshotFrame == nil {
		t.snapshotFrame = t.newMessage("snapshot", t.sequence, t.result.json())
	}

	return []*frame{t.snapshotFrame}
}

// Sockets that were waiting to subscribe get the error and are dropped. Existing subscribers are told once that the
// query result may be out of date, and the read is retried. The caller must hold t.mu.
func (t *topic) handleReadFailure(err error) {
	if t.hub.ctx.Err() != nil {
		return
	}

	refusal := t.hub.Replies.RefusalFor(t.hub.ctx, err)
	for s := range t.waitingSockets {
		s.sendError(refusal, t.key)
		s.removeTopic(t.key)
		delete(t.waitingSockets, s)
		delete(t.subscribers, s) // a socket that subscribed a second time is in both maps
	}

	if len(t.subscribers) == 0 {
		t.unusedSince = time.Now()
		return
	}

	if !t.reportedFailure {
		t.reportedFailure = true
		for s := range t.subscribers {
			s.sendError(decider.Refuse("gateway/behind", "cause", refusal.Code), t.key)
		}
	}

	t.retryLater()
}

func (t *topic) retryLater() { time.AfterFunc(t.hub.Limits.RetryDelay, t.scheduleFullRead) }

func (t *topic) broadcast(f *frame) {
	for s := range t.subscribers {
		s.push(f)
	}
}

func (t *topic) newMessage(kind string, sequence uint64, data json.RawMessage) *frame {
	type body struct {
		Workspace string          `json:"workspace"`
		Topic     string          `json:"topic"`
		Sequence  string          `json:"sequence"`
		Data      json.RawMessage `json:"data,omitempty"`
	}

	content := body{Workspace: t.key.workspace, Topic: t.key.name, Sequence: strconv.FormatUint(sequence, 10), Data: data}
	message := newFrame(map[string]body{kind: content})
	message.topic, message.sequence = t.key.name, sequence
	// Never compress for facilitators, to prevent an attack like CRIME. A facilitator's query result contains both
	// confidential data (each person's stakeholder group) and text that participants type. A participant could type
	// guesses and learn from the compressed size which guess is right.
	message.shouldCompress = message.size >= reply.MinBytesToCompress && !t.key.audience.Facilitates
	return message
}

func (h *Hub) removeIdle(t *topic, immediately bool) bool {
	h.mu.Lock()
	defer h.mu.Unlock()

	if !t.isIdle(immediately) {
		return false
	}

	delete(h.topics, t.key)
	delete(h.topicsByInitiative[t.initiative], t)
	if len(h.topicsByInitiative[t.initiative]) == 0 {
		delete(h.topicsByInitiative, t.initiative)
	}

	return true
}

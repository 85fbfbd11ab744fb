package live

import (
	"context"
	"encoding/json"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// A topic is a query result (a document) together with its subscribers. When the document may have changed, the topic
// reruns the query, compares the result with the previous version, and sends the difference as one frame to all
// subscribers. Notifications that arrive during a read cause only one further read.
//
// To decide what a reconnecting client needs, each version records the range of event log sequences at which it is
// known to have been current:
//
//	version 1 [from, until] ──frame──► version 2 [from, until] ──frame──► current version [from, until]
//
// If the client's last sequence is in the range of a past version, the client gets the frames after that version. If it
// is in the range of the current version, the client gets only a "current" message. Otherwise the client gets the whole
// document.
//
// A response from the views may include commits after the sequence that it reports, so one read does not establish a
// range. The topic therefore reads each version twice, and the range starts at the sequence of the second read (see
// DESIGN.md). Topics with isSnapshotRead need only one read.
type topic struct {
	hub            *Hub
	key            topicKey
	initiative     access.InitiativeRef
	isSnapshotRead bool // a response never includes commits after the sequence that it reports
	read           reader
	changed        chan struct{} // signals that the document may have changed
	needsFullRead  atomic.Bool   // the next read must fetch the participant list too (see seatCache)

	mu                sync.Mutex
	announcedSequence uint64 // the highest sequence that a change notification has reported
	doc               *document
	sequence          uint64        // the event log sequence that clients get with doc; only reset lowers it
	validRange        sequenceRange // the sequences at which doc is known to be current
	pastVersions      []version
	snapshotFrame     *frame // doc as a frame, created when first needed
	stale             bool   // a read was skipped for lack of subscribers, so doc may be out of date
	reportedFailure   bool   // the last read failed, and subscribers were notified
	sawOlderSequence  bool   // the last read returned an older state than doc, and was discarded
	subscribers       map[*socket]struct{}
	waitingSockets    map[*socket]uint64 // sockets that wait for a read, with the last sequence that each has seen
	unusedSince       time.Time          // when the last subscriber left
	lastPushAt        time.Time
	hasDelayedRead    bool // wakeThrottled has started a timer for the next read
}

// reader runs a topic's query at minSequence or later. If mayOmitSeats is true, the views service may omit a meeting's
// participant list when it is unchanged (see seatCache).
type reader func(ctx context.Context, minSequence uint64, mayOmitSeats bool) (proto.Message, error)

// version is a past version of the document, with the frame that leads to the next version.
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

// wake schedules a read of the whole document.
func (t *topic) wake() {
	t.needsFullRead.Store(true)
	signal(t.changed)
}

// wakeThrottled schedules a reread of the document after a non-urgent change. The reread is delayed until a minimum
// interval has passed since the last push to subscribers.
func (t *topic) wakeThrottled() {
	t.mu.Lock()
	defer t.mu.Unlock()

	minInterval := t.hub.Limits.throttleInterval(len(t.subscribers))
	wait := time.Until(t.lastPushAt.Add(minInterval))
	switch {
	case t.hasDelayedRead: // a timer is already running
	case wait <= 0:
		signal(t.changed)
	default:
		t.hasDelayedRead = true
		time.AfterFunc(wait, func() {
			t.mu.Lock()
			defer t.mu.Unlock()
			t.hasDelayedRead = false
			// Another read may have picked up the change meanwhile. Only a document with a sequence can show that.
			isChangePending := t.announcedSequence > t.sequence
			lacksSequence := t.doc != nil && !t.doc.hasSequence
			if isChangePending || lacksSequence {
				signal(t.changed)
			}
		})
	}
}

// recordAnnouncement stores the event log sequence of a change notification. The next read must reach that sequence.
func (t *topic) recordAnnouncement(sequence uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.announcedSequence = max(t.announcedSequence, sequence)
}

// join subscribes a socket whose client has seen the event log up to the sequence since. It delivers the document at
// once if it is known to be current, and otherwise after the next read.
func (t *topic) join(s *socket, since uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()

	isCurrent := t.doc != nil && !t.stale && !t.reportedFailure
	if !isCurrent || t.needsSecondRead(since) {
		t.waitingSockets[s] = since
		t.wake()
		return
	}

	t.deliver(s, since)
}

// needsSecondRead reports whether a reconnecting client should wait until the document has been read once more. Only a
// second read shows at which event log sequences the document is valid (validRange), and so whether the client is
// already up to date. since is the last sequence that the client has seen, or 0 for a new client. The caller must hold
// t.mu.
func (t *topic) needsSecondRead(since uint64) bool {
	return since > 0 && t.doc.hasSequence && t.validRange.isEmpty()
}

// leave removes a socket from the topic's subscribers.
func (t *topic) leave(s *socket) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.subscribers, s)
	delete(t.waitingSockets, s)
	if t.isUnused() {
		t.unusedSince = time.Now()
	}
}

// isUnused reports whether the topic has neither subscribers nor sockets that wait to subscribe. The caller must hold
// t.mu.
func (t *topic) isUnused() bool { return len(t.subscribers) == 0 && len(t.waitingSockets) == 0 }

// isIdle reports whether the topic may be removed, because it has had no subscribers for IdleLifetime. If immediately
// is true, it is enough that the topic has no subscribers now.
func (t *topic) isIdle(immediately bool) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	expired := time.Since(t.unusedSince) >= t.hub.Limits.IdleLifetime
	return t.isUnused() && (immediately || expired)
}

// run reads the document whenever it may have changed, until the topic is removed.
func (t *topic) run() {
	const withoutDelay, afterIdleLifetime = true, false // when to remove a topic that has no subscribers
	limits := t.hub.Limits
	rereadTicker := time.NewTicker(limits.RereadInterval)
	defer rereadTicker.Stop()

	for {
		select {
		case <-t.hub.ctx.Done():
			return
		case <-rereadTicker.C:
			if t.hub.removeIdle(t, afterIdleLifetime) {
				return
			}
			t.needsFullRead.Store(true)
		case <-t.changed:
		}

		hasNoDocument := true
		panicked := !t.hub.runRecovered("reading a document", func() { hasNoDocument = t.refresh() })
		if panicked {
			t.mu.Lock()
			t.handleReadFailure(decider.Refuse(reply.CodeInternal))
			t.mu.Unlock()
		}
		// A topic that was never read successfully has nothing worth caching, so remove it at once.
		if hasNoDocument && t.hub.removeIdle(t, withoutDelay) {
			return
		}

		select { // combines a burst of changes into one push
		case <-t.hub.ctx.Done():
			return
		case <-time.After(limits.Pause):
		}
	}
}

// refresh rereads the document and pushes any changes to the subscribers. Without subscribers it only marks the topic
// as stale. It returns true if no read of the topic has succeeded yet.
func (t *topic) refresh() (hasNoDocument bool) {
	t.mu.Lock()
	if t.isUnused() {
		defer t.mu.Unlock()
		t.stale = true
		return t.doc == nil
	}
	announcedSequence, previous := t.announcedSequence, t.doc
	t.mu.Unlock()

	doc, err := t.fetch(announcedSequence, previous)

	t.mu.Lock()
	defer t.mu.Unlock()

	if err == nil {
		err = t.applyRead(doc, announcedSequence)
	}
	if err != nil {
		t.handleReadFailure(err)
	}

	return t.doc == nil
}

// fetch waits for a free read slot, and reads the document at the event log sequence minSequence or later. previous is
// the version that the topic has now, or nil.
func (t *topic) fetch(minSequence uint64, previous *document) (*document, error) {
	select {
	case t.hub.readSlots <- struct{}{}:
		defer func() { <-t.hub.readSlots }()
	case <-t.hub.ctx.Done():
		return nil, decider.Refuse("gateway/stopping")
	}

	ctx := bus.WithCorrelation(t.hub.ctx, uuid.Must(uuid.NewV7()).String())
	// Unless a full read is due, the response may omit an unchanged participant list ("seats").
	mayOmitSeats := !t.needsFullRead.Swap(false)
	response, err := t.read(ctx, minSequence, mayOmitSeats)
	if err != nil {
		t.needsFullRead.Store(true)
		return nil, err
	}

	return newDocument(response, previous)
}

// applyRead processes a freshly read document. It pushes a patch if the document changed, and then subscribes the waiting
// sockets. announcedBeforeRead is the highest event log sequence that change notifications had reported before the
// read. The caller must hold t.mu.
func (t *topic) applyRead(doc *document, announcedBeforeRead uint64) error {
	sequence := doc.sequence
	if !doc.hasSequence {
		sequence = max(announcedBeforeRead, t.sequence)
	}

	didPush := false // this read sent a message to the subscribers
	isFirstRead := t.doc == nil
	switch {
	case isFirstRead:
		t.reset(doc, sequence)
	case sequence < t.sequence && !t.sawOlderSequence:
		// A lower sequence usually comes from a views instance that lags, so try again. If it happens twice in a row
		// (the next case), the event log was restored from a backup and all clients need a new snapshot.
		t.sawOlderSequence = true
		t.retryLater()
		return nil
	case sequence < t.sequence:
		t.reset(doc, sequence)
		didPush = true
		for s := range t.subscribers {
			t.deliver(s, 0) // the sequence 0 forces a snapshot
		}
	default:
		patch, err := t.doc.patchTo(doc, t.key.elementwise)
		if err != nil {
			return err
		}
		if patch != nil {
			didPush = true
			t.pushChange(doc, sequence, patch)
		} else {
			t.confirmUnchanged(sequence)
		}
	}

	t.sawOlderSequence, t.stale = false, false
	// If subscribers were warned about a failed read, tell them that their document is current again.
	if t.reportedFailure && !didPush {
		t.broadcast(t.newMessage("current", t.sequence, nil))
	}

	t.reportedFailure = false
	t.deliverToWaiting(isFirstRead)

	if doc.hasSequence && sequence < t.announcedSequence {
		t.retryLater() // the response does not yet include the latest announced change
	}

	return nil
}

// deliverToWaiting sends the document to the sockets that were waiting for a read, and subscribes them. The caller must
// hold t.mu.
func (t *topic) deliverToWaiting(isFirstRead bool) {
	for s, lastSeenSequence := range t.waitingSockets {
		// A reconnecting client waits for a second read, which may show that it does not need the whole document.
		if isFirstRead && t.needsSecondRead(lastSeenSequence) {
			t.wake()
			continue
		}
		delete(t.waitingSockets, s)
		t.deliver(s, lastSeenSequence)
	}
}

// reset makes doc the current version and discards all earlier versions.
func (t *topic) reset(doc *document, sequence uint64) {
	t.pastVersions, t.sequence = nil, 0
	t.setCurrent(doc, sequence)
}

// pushChange makes doc the current version and broadcasts the patch that leads to it. The patch is also kept for
// clients that reconnect later.
func (t *topic) pushChange(doc *document, sequence uint64, patch json.RawMessage) {
	kind := "patch" // the protocol has one message kind for each patch format
	if t.key.elementwise {
		kind = "change"
	}

	message := t.newMessage(kind, sequence, patch)
	if doc.redactionCount != t.doc.redactionCount {
		t.pastVersions = nil // older patches may contain erased texts, so they must not be replayed
	} else {
		t.pastVersions = append(t.pastVersions, version{validRange: t.validRange, patchToNext: message})
	}

	t.setCurrent(doc, sequence)
	t.trimPastVersions()
	t.broadcast(message)
	t.lastPushAt = time.Now()
}

// setCurrent makes doc the current version of the document, as of the given event log sequence.
func (t *topic) setCurrent(doc *document, sequence uint64) {
	// A read outside a database snapshot may include commits after sequence. A second read must then confirm at which
	// sequences the document is valid.
	needsConfirmation := !t.isSnapshotRead && doc.hasSequence
	// Reread only if the sequence has advanced. Otherwise a document that changes without commits would loop forever.
	if needsConfirmation && sequence > t.sequence {
		t.wake()
	}

	doc.unchangedFrom = nil // lets the previous version be collected
	t.doc, t.sequence = doc, max(t.sequence, sequence)
	t.snapshotFrame = nil

	t.validRange = emptyRange
	if t.isSnapshotRead {
		t.validRange = sequenceRange{from: sequence, until: sequence}
	}
}

// confirmUnchanged records that a read at the given event log sequence found the document unchanged. It extends the
// range of sequences at which the document is known to be valid.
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
// the whole document, which is then cheaper to send.
func (t *topic) trimPastVersions() {
	patchBytes := 0
	for i := len(t.pastVersions) - 1; i >= 0; i-- { // from the newest to the oldest
		patchBytes += t.pastVersions[i].patchToNext.size
		versionCount := len(t.pastVersions) - i
		if versionCount > t.hub.Limits.maxPastVersions || patchBytes > t.doc.jsonSize {
			t.pastVersions = append([]version(nil), t.pastVersions[i+1:]...) // copy, to free the dropped versions
			return
		}
	}
}

// deliver sends a socket the frames that bring it up to date from the sequence since, and adds it to the subscribers.
// The caller must hold t.mu.
func (t *topic) deliver(s *socket, since uint64) {
	for _, f := range t.framesSince(since) {
		s.push(f)
	}
	t.subscribers[s] = struct{}{}
}

// framesSince returns the frames that bring a client up to date. since is the last event log sequence that the client
// has seen, or 0. The frames are the missed patches, a "current" message if the client missed nothing, or else a
// snapshot of the whole document.
func (t *topic) framesSince(since uint64) []*frame {
	if since > 0 && t.doc.hasSequence {
		// Two versions can be valid at the same sequence, because erasing a text changes a document without a commit.
		// Start from the older version, because applying a patch twice is harmless.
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
		t.snapshotFrame = t.newMessage("snapshot", t.sequence, t.doc.json())
	}

	return []*frame{t.snapshotFrame}
}

// handleReadFailure handles a failed read. Sockets that were waiting to subscribe get the error and are dropped. Existing
// subscribers are told once that the document may be out of date, and the read is retried. The caller must hold t.mu.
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

func (t *topic) retryLater() { time.AfterFunc(t.hub.Limits.RetryDelay, t.wake) }

func (t *topic) broadcast(f *frame) {
	for s := range t.subscribers {
		s.push(f)
	}
}

// newMessage builds a frame of the given kind, such as "patch" or "snapshot". Long frames are compressed.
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
	// Never compress for facilitators, to prevent an attack like CRIME. A facilitator's document contains both
	// confidential data (each person's stakeholder group) and text that participants type. A participant could type
	// guesses and learn from the compressed size which guess is right.
	message.shouldCompress = message.size >= reply.CompressFrom && !t.key.audience.Facilitates
	return message
}

// removeIdle removes the topic from the hub if the topic is idle (see topic.isIdle), and reports whether it did.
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

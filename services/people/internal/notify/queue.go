package notify

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/ops/health"
	"tavolo/pkg/ops/outgoing"
)

const (
	// defaultFirstPause applies where no people service sets its own interval, as for the alerts of a lone gateway.
	defaultFirstPause = 5 * time.Minute
	// maxPauseFactor limits a pause as a multiple of the first. By default the limit is an hour.
	maxPauseFactor = 12
	// maxUnknownReplies is the number of consecutive "unknown recipient" replies after which the queue gives up.
	maxUnknownReplies = 5
	// abandonedAfter is how long after its pause a message must be offered again. Otherwise it is no longer wanted,
	// for example because its recipient has unsubscribed.
	abandonedAfter = 30 * time.Minute
)

// Deliveries summarizes the delivery of e-mails, or of browser notifications, since the service started. It contains no
// addresses.
type Deliveries struct {
	// Sent is when a server last accepted a message. Zero means never.
	Sent time.Time
	// Failed is when a server was last out of reach, refused the sender or did not confirm a message. Zero means never,
	// or that this has passed.
	Failed time.Time
	// RejectionCodes is the status of a rejection that only the operator can end, such as "550 5.7.1". Even such a
	// message is retried. The field is empty if no such message is waiting.
	RejectionCodes string
	// RefusedRecipients counts the refused addresses for which a message waits, and RecipientCodes lists their statuses.
	RefusedRecipients int
	RecipientCodes    string
	// UnknownRecipients counts those of them that were first refused after the server last accepted a message.
	UnknownRecipients int
}

func (d Deliveries) isDown() bool {
	return health.Mail{Sent: d.Sent, Failed: d.Failed, UnknownRecipients: d.UnknownRecipients}.IsDown()
}

// outcome is the result of sending a message.
type outcome int

const (
	sentOrUnknown    outcome = iota // the message was sent, or may have been
	retryLater                      // not sent; can be tried again
	recipientUnknown                // not sent; the mail server does not know the address
	channelGone                     // not sent; the browser's subscription has ended
)

// rejectionError is the error for a message that a mail or push server rejected. It contains only status codes, because
// the server's response text may contain the recipient's address.
type rejectionError struct {
	server, codes string
	// ofRecipient is set if messages to other addresses may still pass.
	ofRecipient bool
	// needsOperator is set if the rejection will last until a setting is changed.
	needsOperator bool
}

func (r rejectionError) Error() string { return "people: " + r.server + " answered " + r.codes }

var errPausing = errors.New("people: the message failed before, and waits for its next attempt")

// queue decides when a failed message is tried again and when its address is given up, and keeps the status. All e-mail
// passes through one queue, and all browser notifications through another.
//
// It holds keys, not texts: a sender writes its message anew for each attempt, so that nothing erased or unsubscribed
// leaves later. It is in memory only, so after a restart every message is tried at once. The zero value is ready to
// use, and safe for concurrent use.
type queue struct {
	mu           sync.Mutex
	firstPause   time.Duration
	sent, failed time.Time
	waiting      map[string]waitingMessage // by key
	accepted     int                       // number of messages
	// unconfirmed is when a server last took a message without a reply. Unlike failed, it outlasts the refusal of a
	// recipient, which comes before the text.
	unconfirmed time.Time
}

type waitingMessage struct {
	address                  string
	attempts, unknownReplies int
	nextAttempt              time.Time
	rejection                rejectionError
	// acceptedBefore is queue.accepted at the first failure.
	acceptedBefore int
}

func (q *queue) reset(firstPause time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.firstPause, q.waiting = firstPause, nil
	q.sent, q.failed, q.unconfirmed = time.Time{}, time.Time{}, time.Time{}
}

// attempt calls send unless the message is pausing. It returns recipientUnknown only when it gives the address up, and
// retryLater for the replies before that.
func (q *queue) attempt(key, address string, send func() (outcome, error)) (outcome, error) {
	if q.remainingPause(key) > 0 {
		return retryLater, errPausing
	}

	result, err := send()
	return q.record(key, address, result, err), err
}

// record doubles the pause with each consecutive failure. Even a permanent rejection is retried, because the operator
// can fix its cause.
func (q *queue) record(key, address string, result outcome, err error) outcome {
	q.mu.Lock()
	defer q.mu.Unlock()

	now := time.Now()
	if result == sentOrUnknown || result == channelGone {
		if err == nil {
			q.sent, q.accepted = now, q.accepted+1
		} else {
			q.unconfirmed = now
		}
		delete(q.waiting, key)
		return result
	}

	earlier := cmp.Or(q.waiting[key], waitingMessage{acceptedBefore: q.accepted})
	factor := min(1<<min(earlier.attempts, maxPauseFactor), maxPauseFactor) // the inner limit prevents an overflow
	pause := cmp.Or(q.firstPause, defaultFirstPause) * time.Duration(factor)
	next := waitingMessage{
		address: strings.ToLower(address), attempts: earlier.attempts + 1, nextAttempt: now.Add(pause),
		acceptedBefore: earlier.acceptedBefore,
	}
	next.rejection, _ = errors.AsType[rejectionError](err)

	if result == retryLater && !next.rejection.ofRecipient && !errors.Is(err, outgoing.ErrHeld) {
		q.failed = now
	}
	q.waiting = withEntry(q.waiting, key, next)

	if next.rejection.ofRecipient && !q.isSenderRefused() { // the server is back, although it has accepted nothing yet
		q.failed = time.Time{}
	}
	if result == recipientUnknown {
		return q.countUnknownReply(key, earlier.unknownReplies)
	}
	return retryLater
}

func (q *queue) isSenderRefused() bool {
	for _, m := range q.waiting {
		if m.rejection.needsOperator && !m.rejection.ofRecipient {
			return true
		}
	}
	return false
}

// countUnknownReply begins the count anew while no e-mail leaves, because a broken server may call every address unknown.
func (q *queue) countUnknownReply(key string, earlierReplies int) outcome {
	if earlierReplies > 0 && q.summarize().isDown() {
		earlierReplies = 0
	}

	m := q.waiting[key]
	if m.unknownReplies = earlierReplies + 1; m.unknownReplies == maxUnknownReplies {
		delete(q.waiting, key)
		return recipientUnknown
	}
	q.waiting[key] = m
	return retryLater
}

func withEntry[V any](entries map[string]V, key string, value V) map[string]V {
	if entries == nil {
		entries = map[string]V{}
	}
	entries[key] = value
	return entries
}

func (q *queue) remainingPause(key string) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	return max(0, time.Until(q.waiting[key].nextAttempt))
}

func (q *queue) isRecipientUnknown(key string) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.waiting[key].unknownReplies > 0
}

func (q *queue) forget(key string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	delete(q.waiting, key)
}

func (q *queue) status() Deliveries {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.summarize()
}

func (q *queue) summarize() Deliveries {
	cutoff := time.Now().Add(-abandonedAfter)
	maps.DeleteFunc(q.waiting, func(_ string, m waitingMessage) bool { return m.nextAttempt.Before(cutoff) })

	status := Deliveries{Sent: q.sent, Failed: q.failed}
	if q.unconfirmed.After(q.failed) {
		status.Failed = q.unconfirmed
	}

	// An address is overtaken once another message has passed. Its further refusals say nothing about the server.
	refused, overtaken, codes := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, m := range q.waiting {
		if m.rejection.needsOperator { // any message's codes will do; the maximum makes the choice deterministic
			status.RejectionCodes = max(status.RejectionCodes, m.rejection.codes)
		}
		if !m.rejection.ofRecipient {
			continue
		}

		refused[m.address], codes[m.rejection.codes] = true, true
		if m.acceptedBefore < q.accepted {
			overtaken[m.address] = true
		}
	}

	status.RefusedRecipients, status.UnknownRecipients = len(refused), len(refused)-len(overtaken)
	status.RecipientCodes = strings.Join(slices.Sorted(maps.Keys(codes)), ", ")
	return status
}

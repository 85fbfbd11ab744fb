package notify

import (
	"errors"
	"sync"
	"time"

	"tavolo/internal/outgoing"
)

// Deliveries summarizes the delivery of e-mails, or of browser notifications, since the service started. It contains no
// addresses.
type Deliveries struct {
	// Sent is the time of the last send attempt that needs no retry. This includes an attempt for which the server
	// reported an unknown recipient, because the server was working. Zero means never.
	Sent time.Time
	// Failed is the time of the last send attempt that failed and must be retried. Zero means never.
	Failed time.Time
	// RejectionCodes is the status with which a server permanently rejected a message, such as "550 5.7.1". Even such a
	// message is retried. The field is empty if no rejected message is waiting.
	RejectionCodes string
}

// outcome is the result of sending a message.
type outcome int

const (
	sentOrUnknown    outcome = iota // the message was sent, or may have been
	retryLater                      // not sent; can be tried again
	recipientUnknown                // not sent; the mail server does not know the address
	channelGone                     // not sent; the browser's subscription has ended
)

// maxBackoffIntervals limits the pause between two delivery attempts, as a multiple of the polling interval. With the
// default interval this is one hour.
const maxBackoffIntervals = 12

// rejectionError is the error for a message that a mail or push server rejected. It contains only status codes, because
// the server's response text may contain the recipient's address.
type rejectionError struct {
	server, codes string
	permanent     bool
}

func (r rejectionError) Error() string { return "people: " + r.server + " answered " + r.codes }

// failedRecipient is a recipient whose last message could not be sent.
type failedRecipient struct {
	isBrowser      bool
	attempts       int
	nextAttempt    time.Time
	rejectionCodes string // the server's status codes, if it rejected the message permanently
}

// deliveryLog tracks the outcome of messages, to back off from failing recipients and to inform the status page. It is
// kept in memory only, so after a restart all recipients are tried at once. It is safe for concurrent use.
type deliveryLog struct {
	basePause time.Duration // the pause before the first retry; it doubles with each further failure

	mu         sync.Mutex // guards the fields below
	mail, push Deliveries
	failedByID map[string]failedRecipient // by channel id
}

func newDeliveryLog(interval time.Duration) *deliveryLog {
	return &deliveryLog{basePause: interval, failedByID: map[string]failedRecipient{}}
}

// The caller must hold d.mu.
func (d *deliveryLog) statusByMedium(browser bool) *Deliveries {
	if browser {
		return &d.push
	}
	return &d.mail
}

// record stores the outcome of sending a message to a channel. Each consecutive failure doubles the pause before the
// next attempt, up to maxBackoffIntervals times the base pause. Even a permanent rejection is retried.
func (d *deliveryLog) record(to channel, result outcome, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	now := time.Now()
	if result != retryLater { // the server works, even if it does not know the recipient
		d.statusByMedium(to.isBrowser).Sent = now
		delete(d.failedByID, to.id)
		return
	}

	earlierFailures := d.failedByID[to.id].attempts
	doublings := min(earlierFailures, maxBackoffIntervals) // any small cap will do; it only prevents overflow
	intervalsToWait := min(1<<doublings, maxBackoffIntervals)
	pause := d.basePause * time.Duration(intervalsToWait)
	recipient := failedRecipient{isBrowser: to.isBrowser, attempts: earlierFailures + 1, nextAttempt: now.Add(pause)}
	if rejection, ok := errors.AsType[rejectionError](err); ok && rejection.permanent {
		recipient.rejectionCodes = rejection.codes
	}

	if !errors.Is(err, outgoing.ErrHeld) {
		d.statusByMedium(to.isBrowser).Failed = now
	}
	d.failedByID[to.id] = recipient
}

func (d *deliveryLog) mayTry(id string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return !time.Now().Before(d.failedByID[id].nextAttempt)
}

func (d *deliveryLog) clearFailures(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.failedByID, id)
}

func (d *deliveryLog) retainFailures(channels []channel) {
	d.mu.Lock()
	defer d.mu.Unlock()

	failuresToKeep := map[string]failedRecipient{}
	for _, c := range channels {
		if recipient, failed := d.failedByID[c.id]; failed {
			failuresToKeep[c.id] = recipient
		}
	}

	d.failedByID = failuresToKeep
}

func (d *deliveryLog) mailStatus() Deliveries { return d.status(false /* browser */) }

func (d *deliveryLog) pushStatus() Deliveries { return d.status(true /* browser */) }

func (d *deliveryLog) status(browser bool) Deliveries {
	d.mu.Lock()
	defer d.mu.Unlock()

	status := *d.statusByMedium(browser)
	for _, recipient := range d.failedByID {
		if recipient.isBrowser == browser {
			// Any recipient's codes will do. Taking the maximum makes the choice deterministic.
			status.RejectionCodes = max(status.RejectionCodes, recipient.rejectionCodes)
		}
	}

	return status
}

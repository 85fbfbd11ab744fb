package people

import (
	"errors"
	"sync"
	"time"
)

// Deliveries is the status of e-mail or of browser notifications since the start. It contains no address.
type Deliveries struct {
	// Sent is when a server last accepted a message, or responded that the recipient does not exist. Zero means never.
	Sent time.Time
	// Failed is when sending a message last failed for another reason. Zero means never.
	Failed time.Time
	// Answer is the response of a server that permanently refuses a waiting message. Empty means that there is none.
	Answer string
}

// maxPause is the longest pause between two attempts, in polling intervals: an hour with the default interval.
const maxPause = 12

// serverRefusal is a server's response to a message that it did not accept. It contains only status codes, because the
// response text may contain the address.
type serverRefusal struct {
	server    string
	answer    string
	permanent bool
}

func (r serverRefusal) Error() string { return "people: " + r.server + " answered " + r.answer }

// failedRecipient is a recipient whose last message could not be sent.
type failedRecipient struct {
	browser bool
	tries   int
	next    time.Time
	answer  string // of a permanent refusal
}

// deliveries tracks the outcome of messages, for the pause before the next attempt and for the status page. After a
// restart all recipients are tried at once. It is safe for concurrent use.
type deliveries struct {
	every time.Duration // the polling interval

	mu         sync.Mutex // guards the fields below
	mail, push Deliveries
	failed     map[string]failedRecipient // by id of the recipient's way
}

// note records the outcome of a message.
func (d *deliveries) note(w channel, became outcome, err error, now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()

	of := &d.mail
	if w.browser {
		of = &d.push
	}

	if became != later {
		of.Sent = now
		delete(d.failed, w.id)
		return
	}

	of.Failed = now
	f := d.failed[w.id]
	f.browser, f.answer = w.browser, ""
	f.next = now.Add(d.every * time.Duration(min(maxPause, 1<<min(f.tries, maxPause))))
	f.tries++

	var r serverRefusal
	if errors.As(err, &r) && r.permanent {
		f.answer = r.answer
	}

	if d.failed == nil {
		d.failed = map[string]failedRecipient{}
	}

	d.failed[w.id] = f
}

// due reports whether a message may be sent on this way now.
func (d *deliveries) due(id string, now time.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return !now.Before(d.failed[id].next)
}

// clearFailures clears the failures of a way that has no waiting messages.
func (d *deliveries) clearFailures(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.failed, id)
}

// retainFailures removes the failures of ways that no longer exist.
func (d *deliveries) retainFailures(all []channel) {
	d.mu.Lock()
	defer d.mu.Unlock()

	kept := map[string]failedRecipient{}
	for _, w := range all {
		if f, failed := d.failed[w.id]; failed {
			kept[w.id] = f
		}
	}

	d.failed = kept
}

func (d *deliveries) state(browser bool) Deliveries {
	d.mu.Lock()
	defer d.mu.Unlock()

	s := d.mail
	if browser {
		s = d.push
	}

	for _, f := range d.failed {
		if f.browser == browser {
			s.Answer = max(s.Answer, f.answer)
		}
	}

	return s
}

// Letters returns the status of e-mail.
func (s *Service) Letters() Deliveries {
	d, surveys := s.news.deliveries.state(false), s.news.surveys.state(false)
	if surveys.Sent.After(d.Sent) {
		d.Sent = surveys.Sent
	}
	if surveys.Failed.After(d.Failed) {
		d.Failed = surveys.Failed
	}

	d.Answer = max(d.Answer, surveys.Answer)
	return d
}

// Pushes returns the status of browser notifications.
func (s *Service) Pushes() Deliveries { return s.news.deliveries.state(true) }

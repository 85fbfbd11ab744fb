package notify

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/ops/outgoing"
)

var (
	errSenderDenied = rejectionError{codes: "554 5.7.1", needsOperator: true}
	errNoSuchUser   = rejectionError{codes: "550 5.1.1", ofRecipient: true}
	errNoSuchDomain = rejectionError{codes: "450 4.1.2", ofRecipient: true}
)

func attemptAfterPause(q *queue, address string, result outcome, err error) outcome {
	time.Sleep(q.remainingPause(address))
	result, _ = q.attempt(address, address, func() (outcome, error) { return result, err })
	return result
}

func TestQueue_DoublesThePauseUpToAnHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q queue
		var minutes []float64
		for range 6 {
			attemptAfterPause(&q, "ada", retryLater, errSenderDenied)
			minutes = append(minutes, q.remainingPause("ada").Minutes())
		}
		if d := cmp.Diff([]float64{5, 10, 20, 40, 60, 60}, minutes); d != "" {
			t.Errorf("pauses (-want +got):\n%s", d)
		}

		_, err := q.attempt("ada", "ada", func() (outcome, error) { return sentOrUnknown, nil })
		if !errors.Is(err, errPausing) {
			t.Errorf("attempt during the pause = %v, want %v", err, errPausing)
		}
	})
}

func TestQueue_GivesUpAfterFiveUnknownInARow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q queue
		var got []outcome
		for i := range 10 {
			if i == 4 {
				got = append(got, attemptAfterPause(&q, "ada", retryLater, errSenderDenied))
			} else {
				got = append(got, attemptAfterPause(&q, "ada", recipientUnknown, errNoSuchUser))
			}
		}

		for i, result := range got {
			if (result == recipientUnknown) != (i == 9) {
				t.Errorf("outcomes = %v, want only the last to be %d", got, recipientUnknown)
			}
		}
	})
}

func TestQueue_GivesNothingUpWhileEveryAddressFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q queue
		givesUp := func() bool {
			for range 2 * maxUnknownReplies {
				attemptAfterPause(&q, "bruno", retryLater, errNoSuchDomain)
				attemptAfterPause(&q, "carla", retryLater, errNoSuchDomain)
				if attemptAfterPause(&q, "ada", recipientUnknown, errNoSuchUser) == recipientUnknown {
					return true
				}
			}
			return false
		}

		if gaveUp := givesUp(); gaveUp || !q.status().isDown() {
			t.Errorf("gave up = %t, status = %+v; want every address kept, and e-mail down", gaveUp, q.status())
		}

		attemptAfterPause(&q, "dario", sentOrUnknown, nil)
		if gaveUp := givesUp(); !gaveUp || q.status().isDown() {
			t.Errorf("after a success, gave up = %t, status = %+v; want the three taken for typos", gaveUp, q.status())
		}
	})
}

func TestQueue_ARefusedAddressEndsOnlyAnOutage(t *testing.T) {
	for earlier, want := range map[error]bool{errors.New("no connection"): false, errSenderDenied: true} {
		var q queue
		attemptAfterPause(&q, "ada", retryLater, earlier)
		attemptAfterPause(&q, "bruno", retryLater, errNoSuchDomain)
		if got := q.status().isDown(); got != want {
			t.Errorf("down after %q and a typo = %t, want %t", earlier, got, want)
		}
	}
}

func TestQueue_StatusShowsWhatDidNotArrive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q queue
		now := time.Now()
		want := func(when string, want Deliveries) {
			t.Helper()
			if d := cmp.Diff(want, q.status()); d != "" {
				t.Errorf("status %s (-want +got):\n%s", when, d)
			}
		}

		attemptAfterPause(&q, "held", retryLater, outgoing.ErrHeld)
		attemptAfterPause(&q, "ada", recipientUnknown, errNoSuchUser)
		attemptAfterPause(&q, "Ada", recipientUnknown, errNoSuchUser)
		want("after a hold and an unknown address", Deliveries{UnknownRecipients: 1, RefusedRecipients: 1, RecipientCodes: "550 5.1.1"})

		attemptAfterPause(&q, "bruno", retryLater, errSenderDenied)
		attemptAfterPause(&q, "carla", sentOrUnknown, nil)
		want("while one message is rejected", Deliveries{
			Sent: now, Failed: now, RejectionCodes: "554 5.7.1", RefusedRecipients: 1, RecipientCodes: "550 5.1.1",
		})

		time.Sleep(time.Hour)
		want("once that message is no longer offered", Deliveries{Sent: now, Failed: now})
	})
}

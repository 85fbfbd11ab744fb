package edge

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
)

func TestBudget_SenderHoldsOnlyItsShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		part := newBudgetPart(10, 6, DefaultLimits)
		reserve := func(account string, bytes int64, wantCode string) (release func()) {
			ctx := access.NewContext(t.Context(), &access.RequestContext{Account: account})
			release, err := part.reserve(ctx, bytes)
			if got := decider.CodeOf(err); got != wantCode {
				t.Errorf("%d bytes for %q: refusal %q, want %q", bytes, account, got, wantCode)
			}
			return release
		}

		releaseFirst := reserve("ada", 1000, "")
		go reserve("ada", 6, "gateway/too-fast")
		synctest.Wait()

		began := time.Now()
		reserve("bruno", 4, "")
		if waited := time.Since(began); waited > 0 {
			t.Errorf("another sender waited %s behind a backlog, want no wait", waited)
		}
		reserve("", 6, "gateway/busy")

		time.AfterFunc(DefaultLimits.WaitTimeout/2, releaseFirst)
		reserve("", 6, "")
	})
}

func TestBudget_StrangersLeaveAWholeShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		part := newBudgetPart(workBytes, workShare, DefaultLimits)
		for _, account := range []string{"", "ada"} {
			ctx := access.NewContext(t.Context(), &access.RequestContext{Account: account})
			if _, err := part.reserve(ctx, workShare); err != nil {
				t.Errorf("the largest request of %q: got %v, want room", account, err)
			}
		}
	})
}

// deadlineRecorder remembers the latest deadline for reading.
type deadlineRecorder struct {
	*httptest.ResponseRecorder
	deadline time.Time
}

func (w *deadlineRecorder) SetReadDeadline(deadline time.Time) error {
	w.deadline = deadline
	return nil
}

func TestRead_PatientBodyOutwaitsAFullBudget(t *testing.T) {
	const size, timeout = 1 << 20, 3 * time.Minute
	for _, test := range []struct {
		name      string
		isPatient bool
		fullFor   time.Duration
		wantCode  string
	}{
		{name: "patient", isPatient: true, fullFor: time.Minute},
		{name: "patient beyond its timeout", isPatient: true, fullFor: time.Hour, wantCode: "gateway/busy"},
		{name: "ordinary", fullFor: time.Minute, wantCode: "gateway/busy"},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := &Edge{
					arrivals: newBudgetPart(arrivalBytes, arrivalShare, DefaultLimits),
					work:     newBudgetPart(workBytes, workShare, DefaultLimits),
				}
				e.arrivals.total.TryAcquire(arrivalBytes)
				defer time.AfterFunc(test.fullFor, func() { e.arrivals.total.Release(arrivalBytes) }).Stop()

				ctx := access.NewContext(context.WithValue(t.Context(), holdingsKey{}, &holdings{}), &access.RequestContext{})
				r := httptest.NewRequestWithContext(ctx, http.MethodPost, "/", bytes.NewReader(make([]byte, size)))
				w := &deadlineRecorder{ResponseRecorder: httptest.NewRecorder()}

				_, err := e.Read(w, r, BodyLimit{Bytes: size, Timeout: timeout, Patient: test.isPatient})
				if got := decider.CodeOf(err); got != test.wantCode || (err == nil) != (test.wantCode == "") {
					t.Errorf("got %v, want the refusal %q", err, test.wantCode)
				}
				if left := time.Until(w.deadline); test.isPatient && left != timeout {
					t.Errorf("the sender has %s after the wait, want %s", left, timeout)
				}
			})
		})
	}
}

func TestCountValues(t *testing.T) {
	ballots := &commandv1.CastBallots{Workspace: "d,{", Ballots: []*eventv1.BallotCast{{}, {Participant: "p"}}}
	binary, err := proto.Marshal(ballots)
	if err != nil {
		t.Fatal(err)
	}

	for _, test := range []struct {
		contentType, body string
		want              int
	}{
		{protoType, string(binary), 4},
		{protoType, string(binary) + "\xff", 4},
		{"application/json", `{"workspace":"d,{\",","ballots":[{},{"participant":"p"}]}`, 6},
	} {
		if got := countValues([]byte(test.body), test.contentType, ballots.ProtoReflect().Descriptor()); got != test.want {
			t.Errorf("countValues(%q) = %d, want %d", test.body, got, test.want)
		}
	}
}

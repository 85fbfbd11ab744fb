package edge

import (
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
)

func TestBudget_SenderHoldsOnlyItsShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		part := newBudgetPart(10, 6, DefaultLimits)
		reserve := func(account string, bytes int64, wantCode string) (release func()) {
			ctx := access.NewContext(t.Context(), &access.RequestContext{Caller: access.Caller{Account: account}})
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
			ctx := access.NewContext(t.Context(), &access.RequestContext{Caller: access.Caller{Account: account}})
			if _, err := part.reserve(ctx, workShare); err != nil {
				t.Errorf("the largest request of %q: got %v, want room", account, err)
			}
		}
	})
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

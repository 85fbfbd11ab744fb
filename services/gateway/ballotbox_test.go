package gateway_test

import (
	"context"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

func TestBallotBoxRefusesRequestsThatNameTheVoter(t *testing.T) {
	t.Parallel()

	h := open(t)
	var stored atomic.Int32

	h.serve(bus.Ballots, map[string]bus.Handler{"ballots.paper": bus.Typed(
		func(context.Context, *apiv1.CastBallotPaperRequest) (*commandv1.Receipt, error) {
			stored.Add(1)
			return &commandv1.Receipt{Ballot: proto.String("r")}, nil
		}, decider.Refuse("command/unreadable"),
	)})

	const ballot = `{"workspace":"dsm","decision":"orari:s:d","choice":"CHOICE_FOR"}`
	for _, c := range []struct {
		name, body string
		headers    []string
		code       string
	}{
		{"nameless", ballot, anonymous, ""},
		{"cookie", ballot, h.signIn("anna", in(takePart, "me")), "ballots/names-voter"},
		{"token", ballot, []string{"Authorization", "Bearer " + operator}, "ballots/names-voter"},
		{"account", ballot, []string{"Authorization", "", "Tavolo-Person", "a1"}, "ballots/names-voter"},
		{"participant", `{"participant":"me"}`, anonymous, "gateway/unreadable"},
	} {
		if r := h.do("POST", "/v1/ballot-box", c.body, c.headers...); r.header.Get("Tavolo-Code") != c.code {
			t.Errorf("%s: %v", c.name, r)
		}
	}

	if stored.Load() != 1 {
		t.Errorf("%d ballots reached the box", stored.Load())
	}
}

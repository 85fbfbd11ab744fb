package bus_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
)

func TestQuery_ResponseArrivesInParts(t *testing.T) {
	t.Parallel()
	s := start(t, natsserver.Options{})
	before, after := strings.Repeat("prima ", bus.MaxPayload/5), strings.Repeat("dopo ", bus.MaxPayload/4)
	var calls atomic.Int32
	serve(t, connect(t, s, bus.Views), bus.Views, map[string]bus.Handler{
		"query.changes_once": func(context.Context, []byte) ([]byte, error) {
			if calls.Add(1) == 1 {
				return proto.Marshal(wrapperspb.String(before))
			}
			return proto.Marshal(wrapperspb.String(after))
		},
		"query.huge": func(context.Context, []byte) ([]byte, error) { return make([]byte, bus.MaxResponse+1), nil },
	})
	gateway := connect(t, s, bus.Gateway)
	ctx, cancel := context.WithTimeout(t.Context(), bus.AnswerWithin)
	defer cancel()

	if got, err := request(ctx, gateway, "query.changes_once", ""); got != after || err != nil {
		t.Errorf("got %d bytes, %v; want the %d bytes of the later response alone", len(got), err, len(after))
	}

	_, err := request(ctx, gateway, "query.huge", "")
	wantCode(t, err, bus.CodeResponseTooLarge)
}

package bus_test

import (
	"context"
	"database/sql"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
)

// The response can reach a caller just before its own timeout. It must then say that trying again may help.
func TestServe_ReportsErrorAfterDeadlineAsTimeout(t *testing.T) {
	t.Parallel()
	s := start(t, natsserver.Options{})
	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{
		"cmd.*": func(ctx context.Context, _ []byte) ([]byte, error) { <-ctx.Done(); return nil, sql.ErrTxDone },
	})
	request := &nats.Msg{Subject: "cmd.w", Header: nats.Header{"Tavolo-Timeout": {"1"}}}

	response, err := connect(t, s, bus.Gateway).RequestMsg(request, bus.RequestTimeout)
	if err != nil {
		t.Fatal(err)
	}

	if code := response.Header.Get(micro.ErrorCodeHeader); code != bus.CodeTimeout {
		t.Errorf("error code = %q, want %q", code, bus.CodeTimeout)
	}
}

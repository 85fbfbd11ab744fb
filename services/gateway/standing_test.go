package gateway_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway"
)

// setProgress sets the progress that the views report.
func (h *testServer) setProgress(s *apiv1.Standing) {
	h.respond("standing", func(proto.Message) (proto.Message, error) {
		return &apiv1.StandingResponse{Standings: []*apiv1.Standing{s}}, nil
	})
}

func TestStaleViewsAreReportedToReaders(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.session("uno", 7)
	room := h.dial()
	room.subscribe("session:orari:s")
	room.expect("snapshot", "session:orari:s", "7", "")

	h.setProgress(&apiv1.Standing{
		Workspace: "dsm", Sequence: 7, Unverified: "projection/not-stored",
		CurrentUntil: timestamppb.New(time.Date(2026, 5, 4, 10, 0, 0, 0, time.UTC)),
	})
	room.expect("standing", "", "", "")

	if r := h.do(http.MethodGet, "/v1/workspaces/dsm/sessions/orari:s", ""); r.header.Get("Tavolo-Current-Until") != "2026-05-04T10:00:00Z" {
		t.Errorf("no word of it: %d %v", r.status, r.header)
	}
	if r := h.post("SessionService/GetSession", `{"workspace":"dsm","session":"orari:s"}`); r.header.Get("Tavolo-Current-Until") != "2026-05-04T10:00:00Z" {
		t.Errorf("no word of it: %d %v", r.status, r.header)
	}

	late := h.dial()
	late.subscribe("session:orari:s")

	if what, _, _, _ := late.nextMessage(); what != "standing" && what != "snapshot" {
		t.Errorf("who comes later hears %s first", what)
	}
	if r := h.do(http.MethodGet, "/readyz", ""); r.status != http.StatusServiceUnavailable || code(t, r) != "gateway/views-behind" || strings.Contains(r.body, "dsm") {
		t.Errorf("readyz: %d %s", r.status, r.body)
	}

	h.setProgress(&apiv1.Standing{Workspace: "dsm", Sequence: 8, ClockBehindSeconds: 3600})
	room.expect("standing", "", "", "")

	if r := h.do(http.MethodGet, "/v1/workspaces/dsm/sessions/orari:s", ""); r.header.Get("Tavolo-Current-Until") != "" {
		t.Errorf("it is current again: %v", r.header)
	}
	if r := h.do(http.MethodGet, "/readyz", ""); r.status != http.StatusOK || !strings.Contains(r.body, "gateway/clock-behind") {
		t.Errorf("with a wrong clock: %d %s", r.status, r.body)
	}

	h.mu.Lock()

	h.ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		return nil, decider.Refuse("eventlog/no-room")
	}

	h.mu.Unlock()

	if r := h.do(http.MethodGet, "/readyz", ""); r.status != http.StatusServiceUnavailable || code(t, r) != "eventlog/no-room" {
		t.Errorf("with a full disk: %d %s", r.status, r.body)
	}
}

// Tavolo works while a disk is filling up, but /readyz warns the operator.
func TestReadyzReportsWarningsWhileHealthy(t *testing.T) {
	t.Parallel()
	h := openWith(t, gateway.Options{Warn: func() error { return decider.Refuse("folder/disk-low", "megabytes", "900") }})
	h.setProgress(&apiv1.Standing{Workspace: "dsm", Sequence: 8, ClockBehindSeconds: 3600})
	if r := h.do(http.MethodGet, "/readyz", ""); r.status != http.StatusOK || !strings.Contains(r.body, "folder/disk-low") || !strings.Contains(r.body, "gateway/clock-behind") {
		t.Errorf("%d %s", r.status, r.body)
	}
}

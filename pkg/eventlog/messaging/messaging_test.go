package messaging

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
)

func TestRouterLogOmitsMessageContents(t *testing.T) {
	const secret = "a participant's words"
	var output strings.Builder
	log := Logger{"test", slog.New(slog.NewTextHandler(&output, &slog.HandlerOptions{Level: slog.LevelDebug}))}
	msg := message.NewMessage("id", []byte(secret))
	fields := watermill.LogFields{"handler_name": "openings", "not_sent_message": msg, "payload": secret}
	_, panicErr := middleware.Recoverer(func(*message.Message) ([]*message.Message, error) { panic(secret) })(msg)

	log.With(fields).Error("Handler returned error", panicErr, fields)
	log.Error("other", errors.New("known-code"), fields)
	log.Info("info", fields)
	log.Debug(secret, fields)
	log.Trace(secret, fields)

	text := output.String()
	if strings.Contains(text, secret) {
		t.Errorf("log contains %q, want it omitted:\n%s", secret, text)
	}
	for _, want := range []string{"panic=string", "messaging_test.go", "openings", "known-code"} {
		if !strings.Contains(text, want) {
			t.Errorf("log = %s, want it to contain %q", text, want)
		}
	}
}

func TestRedeliveriesBackOff(t *testing.T) {
	for deliveries, want := range map[uint64]time.Duration{
		0: 500 * time.Millisecond, 1: 500 * time.Millisecond, 2: time.Second, 3: 2 * time.Second, 6: 16 * time.Second,
		7: 30 * time.Second, 1 << 40: 30 * time.Second,
	} {
		if got := redeliveryDelay(deliveries); got != want {
			t.Errorf("redeliveryDelay(%d) = %v, want %v", deliveries, got, want)
		}
	}
}

package bus

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
)

// serverLog forwards the embedded server's warnings and errors to slog. It drops debug and trace lines, which
// contain payloads.
type serverLog struct {
	broken chan<- error // receives the first refused write
	fatal  chan<- error // receives the reason when the server gives up during startup
}

const (
	// plaintextWarning is a warning that does not apply: the passwords are random, valid for one run, and never
	// leave the process.
	plaintextWarning = "Plaintext passwords detected"
	// writeError lacks its first letter to match both cases. It is part of every line with which nats-server 2.15
	// logs that the disk refused a write. The server does not respond to the publisher, so that line is the only sign.
	writeError = "ritical write error"
	// jetStreamDisabled is part of the lines that report that the server has stopped storing messages in all streams.
	jetStreamDisabled = "disabling JetStream"
)

func (l *serverLog) Noticef(string, ...any) {}
func (l *serverLog) Debugf(string, ...any)  {}
func (l *serverLog) Tracef(string, ...any)  {}

func (l *serverLog) Warnf(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	if strings.Contains(line, jetStreamDisabled) {
		sendFirst(l.broken, line)
	}
	if !strings.HasPrefix(format, plaintextWarning) {
		slog.Warn("nats-server", "said", line)
	}
}

func (l *serverLog) Errorf(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	slog.Error("nats-server", "said", line)
	if strings.Contains(line, writeError) {
		sendFirst(l.broken, line)
	}
}

func (l *serverLog) Fatalf(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	slog.Error("nats-server", "said", line)
	sendFirst(l.fatal, line)
}

// sendFirst sends an error if the channel still has room, so that only the first of several is delivered.
func sendFirst(errs chan<- error, line string) {
	select {
	case errs <- errors.New(line):
	default:
	}
}

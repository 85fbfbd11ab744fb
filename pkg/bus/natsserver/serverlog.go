package natsserver

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
)

// serverLog forwards the embedded server's warnings and errors to slog. It drops debug and trace lines, which
// contain payloads.
type serverLog struct {
	writeErrors chan<- error // receives the first failed disk write
	startErrors chan<- error // receives the reason when the server gives up during startup
}

const (
	// plaintextWarning is the start of a NATS server warning that Tavolo suppresses. Plaintext passwords are harmless
	// here, because they are random, valid for one run, and never leave the process.
	plaintextWarning = "Plaintext passwords detected"
	// scheduleWarning appears at every start, because natsfiles.DropDamaged removes the timers' schedule.
	scheduleWarning = "Message scheduling state is outdated"
	// diskWriteErrorText appears in every log line with which nats-server 2.15 reports a failed disk write. The first
	// letter is omitted to match both "Critical" and "critical". The log line is the only sign of the failure, because
	// the server sends the publisher no response.
	diskWriteErrorText = "ritical write error"
	// jetStreamDisabledText appears in the log lines with which the server reports that it has stopped storing
	// messages.
	jetStreamDisabledText = "disabling JetStream"
	outOfSpaceText        = "will be DISABLED"
)

func (l *serverLog) Noticef(string, ...any) {}
func (l *serverLog) Debugf(string, ...any)  {}
func (l *serverLog) Tracef(string, ...any)  {}

// Warnf logs a warning of the NATS server. If the warning says that JetStream was disabled, it also reports that as a
// write error.
func (l *serverLog) Warnf(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	reportWriteError(l.writeErrors, line)
	if !strings.HasPrefix(format, plaintextWarning) && !strings.Contains(line, scheduleWarning) {
		slog.Warn("bus: warning from the embedded NATS server", "line", line)
	}
}

// Errorf logs an error of the NATS server. If it is about a failed disk write, it also sends it to l.writeErrors.
func (l *serverLog) Errorf(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	slog.Error("bus: error from the embedded NATS server", "line", line)
	reportWriteError(l.writeErrors, line)
}

func reportWriteError(errs chan<- error, line string) {
	for _, text := range []string{diskWriteErrorText, jetStreamDisabledText, outOfSpaceText} {
		if strings.Contains(line, text) {
			sendFirst(errs, line)
		}
	}
}

func (l *serverLog) Fatalf(format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	slog.Error("bus: fatal error from the embedded NATS server", "line", line)
	sendFirst(l.startErrors, line)
}

// sendFirst sends line as an error without blocking. errs has a buffer of one, so only the first error is delivered.
func sendFirst(errs chan<- error, line string) {
	select {
	case errs <- errors.New(line):
	default:
	}
}

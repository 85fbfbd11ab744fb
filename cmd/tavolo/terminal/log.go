package terminal

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"

	"tavolo/pkg/domain/decider"
)

// UseJSON turns every line that the process prints into a JSON log record, on the stream that the line had. Standard
// output stays text for an operator who can be asked questions there.
func (t *Terminal) UseJSON() {
	t.jsonLog = slog.New(slog.NewJSONHandler(t.Err, nil))
	slog.SetDefault(t.jsonLog) // the bus and the libraries have no logger of their own

	t.Err = &lineLogger{log: t.jsonLog, level: slog.LevelWarn}
	if !t.CanAsk() {
		t.Out = &lineLogger{log: slog.New(slog.NewJSONHandler(t.Out, nil)), level: slog.LevelInfo}
	}
}

// Logger returns the logger of a server.
func (t *Terminal) Logger() *slog.Logger {
	if t.jsonLog != nil {
		return t.jsonLog
	}
	return slog.New(slog.NewTextHandler(t.Err, nil))
}

// ReportError prints the error that ended a command, and returns the exit status.
func (t *Terminal) ReportError(err error) (status int) {
	message, status := DescribeError(err)
	if t.jsonLog != nil {
		t.jsonLog.Error(message, "code", decider.CodeOf(err))
	} else {
		_, _ = fmt.Fprintln(t.Err, message)
	}
	return status
}

// lineLogger logs each line that is not empty. A table writes its lines in pieces.
type lineLogger struct {
	log   *slog.Logger
	level slog.Level

	mu      sync.Mutex
	partial string
}

func (l *lineLogger) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	lines := strings.Split(l.partial+string(p), "\n")
	l.partial = lines[len(lines)-1]
	for _, line := range lines[:len(lines)-1] {
		if line = strings.TrimSpace(line); line != "" {
			l.log.Log(context.Background(), l.level, line)
		}
	}
	return len(p), nil
}

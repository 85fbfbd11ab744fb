package main

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// runCommand runs a command in this process, and returns its exit status and its output.
func runCommand(args ...string) (status int, printed string) {
	var out bytes.Buffer
	status = run(args, &out, &out)
	return status, out.String()
}

// expectCommand runs a command that must end with a status and print a text, and returns its output.
func expectCommand(t *testing.T, wantStatus int, wantText string, args ...string) string {
	t.Helper()
	status, printed := runCommand(args...)
	if status != wantStatus || !strings.Contains(printed, wantText) {
		t.Fatalf("tavolo %v = %d, %s\nwant %d, %q", args, status, printed, wantStatus, wantText)
	}
	return printed
}

// expectCode checks the code of a refusal. An empty code means success.
func expectCode(t *testing.T, what, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("%s: refusal %q, want %q", what, got, want)
	}
}

// expectTexts checks that content has the texts, and none of those that begin with "!".
func expectTexts(t *testing.T, what, content string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		text, forbidden := strings.CutPrefix(text, "!")
		if found := strings.Contains(content, text); found == forbidden {
			t.Errorf("%s has %q: %v, want %v\n%.20000s", what, text, found, !forbidden, content)
		}
	}
}

// expectNoPlaintext checks that no file below dir has one of the texts, and returns the number of bytes searched.
func expectNoPlaintext(t *testing.T, dir string, texts []string) (searched int) {
	t.Helper()
	forEachFile(t, dir, func(path string, content []byte) {
		searched += len(content)
		for _, text := range texts {
			if bytes.Contains(content, []byte(text)) {
				t.Errorf("%s contains %q", path, text)
			}
		}
	})
	return searched
}

// forEachFile reads every file below dir. It skips those that a running server removes meanwhile.
func forEachFile(t *testing.T, dir string, visit func(path string, content []byte)) {
	t.Helper()

	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			var content []byte
			if content, err = os.ReadFile(path); err == nil {
				visit(path, content)
			}
		}
		if errors.Is(err, fs.ErrNotExist) && path != dir {
			return nil
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// writeFile writes a file, creates its folder if needed, and returns its path.
func writeFile(t *testing.T, path string, content []byte) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

// until waits for a condition, for a minute at most.
func until(t *testing.T, what string, condition func() bool) {
	t.Helper()
	untilWithin(t, what, time.Minute, condition)
}

func untilWithin(t *testing.T, what string, limit time.Duration, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(limit); !condition(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("not within %v: %s", limit, what)
		}
	}
}

// logBuffer collects output that is written while a test reads it.
type logBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func debugLogger(w io.Writer) *slog.Logger {
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

func (b *logBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *logBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

// take returns what was written since the last call.
func (b *logBuffer) take() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	defer b.text.Reset()
	return b.text.String()
}

func (b *logBuffer) has(text string) bool { return strings.Contains(b.String(), text) }

// last returns where a text was last written, or -1.
func (b *logBuffer) last(text string) int { return strings.LastIndex(b.String(), text) }

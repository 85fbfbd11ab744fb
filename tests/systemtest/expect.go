package systemtest

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"tavolo/cmd/tavolo/datadir"
)

// RunCommand runs tavolo, and returns its exit status and its output.
func RunCommand(t *testing.T, args ...string) (status int, printed string) {
	t.Helper()
	cmd := exec.Command(ProgramPath(t), args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatalf("start tavolo: %v", err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

// ExpectCommand runs a command that must end with a status and print a text, and returns its output.
func ExpectCommand(t *testing.T, wantStatus int, wantText string, args ...string) string {
	t.Helper()
	status, printed := RunCommand(t, args...)
	if status != wantStatus || !strings.Contains(printed, wantText) {
		t.Fatalf("tavolo %v = %d, %s\nwant %d, %q", args, status, printed, wantStatus, wantText)
	}
	return printed
}

// ExpectCode checks the code of a refusal. An empty code means success.
func ExpectCode(t *testing.T, what, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("%s: refusal %q, want %q", what, got, want)
	}
}

// shortNamePattern matches a name so short that a random hash or signature now and then contains it.
var shortNamePattern = regexp.MustCompile(`^[A-Z][a-z]{2,3}$`)

// ExpectTexts checks that content has the texts, and none of those that begin with "!". A short name counts
// only as a whole word.
func ExpectTexts(t *testing.T, what, content string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		text, forbidden := strings.CutPrefix(text, "!")
		found := strings.Contains(content, text)
		if found && forbidden && shortNamePattern.MatchString(text) {
			found = regexp.MustCompile(`(?:^|[^A-Za-z0-9])` + text + `(?:$|[^A-Za-z0-9])`).MatchString(content)
		}
		if found == forbidden {
			t.Errorf("%s has %q: %v, want %v\n%.20000s", what, text, found, !forbidden, content)
		}
	}
}

// ExpectNoPlaintext checks that no file below dir has one of the texts, and returns the number of bytes searched,
// apart from the reserve, which holds no data.
func ExpectNoPlaintext(t *testing.T, dir string, texts []string) (searched int) {
	t.Helper()
	ForEachFile(t, dir, func(path string, content []byte) {
		if filepath.Base(path) != datadir.ReserveFile {
			searched += len(content)
		}
		for _, text := range texts {
			if bytes.Contains(content, []byte(text)) {
				t.Errorf("%s contains %q", path, text)
			}
		}
	})
	return searched
}

// ForEachFile reads every file below dir. It skips those that a running server removes meanwhile.
func ForEachFile(t *testing.T, dir string, visit func(path string, content []byte)) {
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

func ReadFile(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// WriteFile writes a file, creates its folder if needed, and returns its path.
func WriteFile(t *testing.T, path string, content []byte) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

// Until waits for a condition, for a minute at most.
func Until(t *testing.T, what string, condition func() bool) {
	t.Helper()
	UntilWithin(t, what, time.Minute, condition)
}

func UntilWithin(t *testing.T, what string, limit time.Duration, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(limit); !condition(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("not within %v: %s", limit, what)
		}
	}
}

// LogBuffer collects output that is written while a test reads it.
type LogBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func DebugLogger(w io.Writer) *slog.Logger {
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

func (b *LogBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *LogBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

// Take returns what was written since the last call.
func (b *LogBuffer) Take() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	defer b.text.Reset()
	return b.text.String()
}

func (b *LogBuffer) Has(text string) bool { return strings.Contains(b.String(), text) }

// Package terminal writes the sentences of the command line in the operator's language.
//
// The sentences are in the catalogue (cli.json). A function that takes a key also takes the sentence's arguments, as
// pairs of a name and a value.
package terminal

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/catalogue"
)

// Terminal holds the input, the output and the clock of a command.
type Terminal struct {
	Out, Err io.Writer
	// In has the operator's answers. It is nil if there is no operator to ask, as in a script.
	In *bufio.Reader
	// Clock replaces the system clock in tests. It is usually nil.
	Clock func() time.Time

	jsonLog *slog.Logger // set by UseJSON
}

// Now returns the time by which a command dates what it does.
func (t *Terminal) Now() time.Time {
	if t.Clock == nil {
		return time.Now()
	}
	return t.Clock()
}

// Language returns Italian if the terminal is set to it, and English otherwise.
func Language() string {
	setting := cmp.Or(os.Getenv("TAVOLO_LANG"), os.Getenv("LC_ALL"), os.Getenv("LC_MESSAGES"), os.Getenv("LANG"))
	if strings.HasPrefix(strings.ToLower(setting), catalogue.Italian) {
		return catalogue.Italian
	}
	return catalogue.English
}

// Text returns the translated message for key. args alternates the names and values of the message's placeholders. The
// values are inserted verbatim, even if empty, so that the operator can copy paths and commands. Use Sentence for a
// message that needs plurals or formatting.
func Text(key string, args ...any) string {
	var replacements []string
	for pair := range slices.Chunk(args, 2) {
		placeholder, value := fmt.Sprintf("{{.%s}}", pair[0]), fmt.Sprint(pair[1])
		replacements = append(replacements, placeholder, value)
	}
	return strings.NewReplacer(replacements...).Replace(catalogue.CommandLine.Template(Language(), key))
}

// Say prints a sentence to standard output.
func (t *Terminal) Say(key string, args ...any) error {
	_, err := fmt.Fprintln(t.Out, Text(key, args...))
	return err
}

// Warn prints a sentence to standard error.
func (t *Terminal) Warn(key string, args ...any) { _, _ = fmt.Fprintln(t.Err, Text(key, args...)) }

// Count formats n with the noun that key names, such as "1 session" or "2 sessions".
func Count(key string, n int) string { return Sentence(key, "n", n) }

// Sentence returns the catalogue text for key, in the terminal's language. It formats arguments and plurals in the same
// way as the web pages.
func Sentence(key string, args ...any) string {
	return catalogue.CommandLine.Say(Language(), key, args...)
}

// Explain returns the message for a service's coded error, in the terminal's language.
func Explain(refusal *decider.Refusal) string {
	return catalogue.Sentence(refusal.Code, Language(), refusal.ArgsIn(Language()))
}

// Minute formats a time to the minute, as a clock in Italy shows it.
func Minute(at time.Time) string { return at.In(italy.Zone).Format("2006-01-02 15:04") }

// NewTable returns a writer that aligns columns which are separated by tabs.
func NewTable(w io.Writer) *tabwriter.Writer { return tabwriter.NewWriter(w, 0, 0, 2, ' ', 0) }

// WriteJSON writes a value as indented JSON.
func WriteJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", " ")
	return encoder.Encode(value)
}

// ErrorLogger returns a logger that drops everything below the error level, so that log lines do not clutter a
// command's output.
func ErrorLogger(w io.Writer) *slog.Logger {
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelError}))
}

// Interactive reports whether standard error is a terminal rather than a file or a pipe.
func (t *Terminal) Interactive() bool { return IsScreen(t.Err) }

// IsScreen reports whether w is a terminal.
func IsScreen(w io.Writer) bool {
	file, ok := w.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// Width returns the number of columns at which to wrap what is written to w.
func Width(w io.Writer) int {
	const widest = 100 // longer lines are hard to read
	if file, ok := w.(*os.File); ok {
		if columns, _, err := term.GetSize(int(file.Fd())); err == nil && columns > 0 {
			return min(columns, widest)
		}
	}
	return widest
}

// NewProgressBar returns a progress bar on standard error, which disappears when it is full.
func (t *Terminal) NewProgressBar(title string, total int64, showBytes bool) *progressbar.ProgressBar {
	return progressbar.NewOptions64(total,
		progressbar.OptionSetWriter(t.Err),
		progressbar.OptionSetDescription(title),
		progressbar.OptionShowBytes(showBytes),
		progressbar.OptionClearOnFinish(),
		progressbar.OptionThrottle(100*time.Millisecond),
	)
}

// ShowProgress shows a progress bar for the given number of steps, if the terminal is interactive. Call the returned
// function after each step.
func (t *Terminal) ShowProgress(title string, steps int) (advance func()) {
	if !t.Interactive() {
		return func() {}
	}

	bar := t.NewProgressBar(title, int64(steps), false)
	return func() { _ = bar.Add(1) }
}

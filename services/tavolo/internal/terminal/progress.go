package terminal

import (
	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
	"os"
	"time"
)

// Interactive reports whether standard error is a terminal rather than a file or a pipe.
func (t *Terminal) Interactive() bool {
	file, ok := t.Err.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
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

// ShowProgress returns a function to call after each of the steps. It shows a progress bar if the terminal is
// interactive.
func (t *Terminal) ShowProgress(title string, steps int) (advance func()) {
	if !t.Interactive() {
		return func() {}
	}

	bar := t.NewProgressBar(title, int64(steps), false)
	return func() { _ = bar.Add(1) }
}

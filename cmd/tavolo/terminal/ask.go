package terminal

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/term"
)

// Keyboard returns standard input if an operator types there and sees the output, and otherwise nil.
func Keyboard() *bufio.Reader {
	if !term.IsTerminal(int(os.Stdin.Fd())) || !term.IsTerminal(int(os.Stdout.Fd())) {
		return nil
	}
	return bufio.NewReader(os.Stdin)
}

// CanAsk reports whether an operator is there to answer.
func (t *Terminal) CanAsk() bool { return t.In != nil }

// Ask prints a question and returns the answer. Ctrl-C and the end of the input give context.Canceled.
func (t *Terminal) Ask(ctx context.Context, key string, args ...any) (string, error) {
	_, _ = fmt.Fprint(t.Out, Text(key, args...)+" ")

	answers := make(chan string, 1)
	go func() {
		defer close(answers)
		if line, err := t.In.ReadString('\n'); err == nil {
			answers <- strings.TrimSpace(line)
		}
	}()

	select {
	case answer, ok := <-answers:
		if ok {
			return answer, nil
		}
	case <-ctx.Done():
	}

	_, _ = fmt.Fprintln(t.Out)
	return "", context.Canceled
}

// Confirm asks a question until the answer is yes or no, in English or Italian. The Enter key alone answers nothing.
func (t *Terminal) Confirm(ctx context.Context, key string, args ...any) (bool, error) {
	for {
		answer, err := t.Ask(ctx, key, args...)
		answer = strings.ToLower(answer)
		if err != nil || answer == "n" || answer == "no" {
			return false, err
		}
		if slices.Contains([]string{"y", "yes", "s", "si", "sì"}, answer) {
			return true, nil
		}
	}
}

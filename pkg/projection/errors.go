package projection

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
)

// Reasons why a view stops or waits in a workspace. Further ones are eventlog.CodeUnknownEvent, eventlog.CodeHole
// (the server itself counts missing commits, so nothing is read) and the codes with which an Apply refuses.
const (
	// CodeHole: a commit is missing from the log. Restore the log from its archive. Arguments workspace, expected,
	// found: sequences.
	CodeHole = "projection/hole"
	// CodeRewritten: the log is shorter than the view's position or has another commit there, because it was
	// restored or replaced. Find out which log is right, then rebuild the view. Arguments workspace, seq.
	CodeRewritten = "projection/rewritten"
	// CodePoisoned: Apply failed or panicked; the program's log has the details. Arguments workspace, seq.
	CodePoisoned = "projection/poisoned"
	// CodeNotStored: the database refused the transaction, for example because the disk is full. The view retries
	// until it succeeds.
	CodeNotStored = "projection/not-stored"
	// CodePositionMoved: another program has changed the view's position in the same database. Only one program
	// may maintain a view. Arguments workspace, expected, found.
	CodePositionMoved = "projection/position-moved"
	// CodeDisconnected: the connection to the log was closed for good. The rows stay correct up to the position.
	CodeDisconnected = "projection/disconnected"
)

// Other refusals.
const (
	// CodeNotFollowed: the view does not follow the workspace, or not yet.
	CodeNotFollowed = "projection/not-followed"
	// CodeNotYet: the view did not reach the sequence in time. Retrying is fine. Arguments workspace, seq,
	// position.
	CodeNotYet = "projection/not-yet"
	// CodeStopped: the view has stopped before the sequence and needs intervention. Arguments workspace, position,
	// why: one of the codes above.
	CodeStopped = "projection/stopped"
	// CodeNotEmpty: the database already contains the view of that workspace. Arguments view, workspace.
	CodeNotEmpty = "projection/not-empty"
	// CodeView: the View has no Name or no Apply.
	CodeView = "projection/view"
)

func formatUint(n uint64) string { return strconv.FormatUint(n, 10) }

func unavailableError(ws string, err error) error {
	return fmt.Errorf("%w: %w", decider.Refuse(eventlog.CodeUnavailable, "workspace", ws), err)
}

func stoppedError(ws string, state followerState) error {
	return decider.Refuse(CodeStopped, "workspace", ws, "position", formatUint(state.seq), "why", state.code())
}

func holeError(ws string, expected, found uint64) error {
	return fmt.Errorf("%w: the log is damaged; stop writing to this workspace and restore it from its archive",
		decider.Refuse(CodeHole, "workspace", ws, "expected", formatUint(expected), "found", formatUint(found)))
}

func rewrittenError(ws string, seq uint64) error {
	return fmt.Errorf("%w: the view was built from another log; find out which is right, then rebuild the view",
		decider.Refuse(CodeRewritten, "workspace", ws, "seq", formatUint(seq)))
}

func poisonedError(ws string, seq uint64, err error) error {
	return fmt.Errorf("%w: the program cannot fold this commit; upgrade it: %w",
		decider.Refuse(CodePoisoned, "workspace", ws, "seq", formatUint(seq)), err)
}

// panicError describes where a panic happened. Panic values and the arguments in a stack trace may contain text
// that people wrote, so it reports only the value's type and the code lines. The runtime's own errors contain no
// such text, so it includes them.
func panicError(value any) error {
	description := fmt.Sprintf("%T", value)
	if runtimeErr, ok := value.(runtime.Error); ok {
		description = runtimeErr.Error()
	}

	var pcs [64]uintptr
	const framesToSkip = 3 // Callers, panicError and the deferred function
	frameCount := runtime.Callers(framesToSkip, pcs[:])
	frames := runtime.CallersFrames(pcs[:frameCount])
	var callers []string
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if strings.HasSuffix(frame.Function, "projection.tables.apply") {
			break
		}
		if !strings.HasPrefix(frame.Function, "runtime.") {
			callers = append(callers, fmt.Sprintf("%s:%d", frame.Function, frame.Line))
		}
	}

	return fmt.Errorf("panic (%s) at %s", description, strings.Join(callers, ", called by "))
}

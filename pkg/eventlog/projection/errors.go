package projection

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
)

// The error codes for why a view stops or waits in a workspace. A view can also report eventlog.CodeUnknownEvent,
// eventlog.CodeHole (if the stream's message count shows a gap), and any code that its Apply returns.
const (
	// CodeHole means that a commit is missing from the log, so the log must be restored from a backup. The error's
	// arguments are "workspace", and the sequences "expected" and "found".
	CodeHole = "projection/hole"
	// CodeRewritten means that the log was restored or replaced: it no longer contains the last commit that the view
	// applied. Find out which log is correct, then rebuild the view. The error's arguments are "workspace" and "seq".
	CodeRewritten = "projection/rewritten"
	// CodePoisoned means that Apply failed or panicked on a commit. The details are logged. The error's arguments are
	// "workspace" and "seq".
	CodePoisoned = "projection/poisoned"
	// CodeNotStored means that the database transaction failed, for example because the disk is full. The view retries
	// until it succeeds.
	CodeNotStored = "projection/not-stored"
	// CodePositionMoved means that another process has changed the view's position in the same database. Only one
	// process may maintain a view. The error's arguments are "workspace", and the positions "expected" and "found".
	CodePositionMoved = "projection/position-moved"
	// CodeDisconnected means that the NATS connection was closed permanently. The tables remain correct up to the
	// view's position.
	CodeDisconnected = "projection/disconnected"
)

// The error codes for calls of this package's functions.
const (
	// CodeNotFollowed means that Follow has not been called for the workspace, or has not succeeded yet.
	CodeNotFollowed = "projection/not-followed"
	// CodeNotYet means that the view did not reach the requested sequence in time. The caller may retry. The error's
	// arguments are "workspace", "seq" (requested) and "position" (reached).
	CodeNotYet = "projection/not-yet"
	// CodeStopped means that the view stopped before the requested sequence, and needs the operator's attention. The
	// error's arguments are "workspace", "position" and "why" (the code that stopped the view).
	CodeStopped = "projection/stopped"
	// CodeNotEmpty means that a rebuild was given a database that already has the view's data for the workspace. The
	// error's arguments are "view" and "workspace".
	CodeNotEmpty = "projection/not-empty"
	// CodeView is the error code for an invalid View definition, which lacks a Name or an Apply function.
	CodeView = "projection/view"
)

func formatUint(n uint64) string { return strconv.FormatUint(n, 10) }

func consumerStartError(ws string, err error) error {
	return fmt.Errorf("%w: failed to start the event log's consumer: %w",
		decider.Refuse(eventlog.CodeUnavailable, "workspace", ws), err)
}

func viewStoppedError(ws string, state followerState) error {
	return decider.Refuse(CodeStopped, "workspace", ws, "position", formatUint(state.seq), "why", state.code())
}

func gapError(ws string, expected, found uint64) error {
	return fmt.Errorf("%w: the event log has a gap; stop writing to this workspace and restore the log from a backup",
		decider.Refuse(CodeHole, "workspace", ws, "expected", formatUint(expected), "found", formatUint(found)))
}

func logReplacedError(ws string, seq uint64) error {
	return fmt.Errorf("%w: the view was built from a different log; check which log is correct, then rebuild the view",
		decider.Refuse(CodeRewritten, "workspace", ws, "seq", formatUint(seq)))
}

func applyFailedError(ws string, seq uint64, err error) error {
	return fmt.Errorf("%w: cannot apply a commit to the read model; rebuild it, and if that fails, upgrade Tavolo: %w",
		decider.Refuse(CodePoisoned, "workspace", ws, "seq", formatUint(seq)), err)
}

// panicError converts a recovered panic value to an error that is safe to log. A panic value, or the arguments in a
// stack trace, may contain text that users wrote. So the error has only the value's type, and the function names and
// line numbers of the stack. The message of a runtime.Error is safe, and is included.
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
		if strings.HasSuffix(frame.Function, "projection.viewWriter.apply") { // calls View.Apply; omit the outer frames
			break
		}
		if !strings.HasPrefix(frame.Function, "runtime.") {
			callers = append(callers, fmt.Sprintf("%s:%d", frame.Function, frame.Line))
		}
	}

	return fmt.Errorf("panic (%s) at %s", description, strings.Join(callers, ", called by "))
}

package terminal

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"slices"
	"syscall"

	"connectrpc.com/connect"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/catalogue"
)

// Refusal is an error that rejects the operator's input. Its text is a complete sentence, which is printed unchanged.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// Refuse returns a Refusal with the catalogue text for key. It makes the command exit with ExitRefused.
func Refuse(key string, args ...any) error { return Refusal(Text(key, args...)) }

// Fail returns a plain error with the catalogue text for key. It makes the command exit with ExitFailed.
func Fail(key string, args ...any) error { return errors.New(Text(key, args...)) }

// FileErrorReason returns the cause of a file error in the terminal's language, without the file's name.
func FileErrorReason(err error) string {
	switch {
	case Language() == catalogue.English:
	case errors.Is(err, fs.ErrNotExist):
		return Text("cli/reason-file-missing")
	case errors.Is(err, fs.ErrPermission):
		return Text("cli/reason-no-permission")
	case errors.Is(err, syscall.EISDIR):
		return Text("cli/reason-is-folder")
	}
	return fmt.Sprint(errors.Unwrap(err))
}

// ConnectErrorReason returns the cause of a connection error, translated if it is a common one.
func ConnectErrorReason(err error) string {
	var dnsErr *net.DNSError
	var netErr net.Error
	var rpcErr *connect.Error

	needsTranslation := Language() != catalogue.English
	switch {
	case needsTranslation && errors.Is(err, syscall.ECONNREFUSED):
		return Text("cli/reason-not-listening")
	case needsTranslation && errors.As(err, &dnsErr):
		return Text("cli/reason-unknown-host")
	case needsTranslation && errors.As(err, &netErr) && netErr.Timeout():
		return Text("cli/reason-timeout")
	case errors.As(err, &rpcErr):
		return rpcErr.Message()
	}

	return err.Error()
}

// Exit statuses of the program.
const (
	ExitFailed  = 1 // the command failed; trying again may succeed
	ExitRefused = 2 // the input was rejected and nothing was done
)

// transientCodes are the Connect codes of server failures after which the same request may succeed.
var transientCodes = []connect.Code{connect.CodeUnavailable, connect.CodeDeadlineExceeded, connect.CodeUnknown}

// transientRefusals lists the error codes of problems that can go away on their own, such as a NATS server that is
// still starting. For these errors the program exits with ExitFailed, so that systemd restarts it.
var transientRefusals = []string{
	"bus/sync-unknown", "bus/store-in-use", "clerk/timers-unavailable", "eventlog/unavailable", "gateway/listen",
	"clock/far-ahead",
}

// CodeOf returns the code of a refusal, whether it came over the bus or over HTTP.
func CodeOf(err error) string {
	if overHTTP, ok := errors.AsType[*connect.Error](err); ok {
		return overHTTP.Meta().Get("Tavolo-Code")
	}
	return decider.CodeOf(err)
}

// DescribeError returns the message and the exit status for the error that ended a command.
func DescribeError(err error) (message string, status int) {
	var inputRefusal Refusal
	var serviceRefusal *decider.Refusal
	var rpcErr *connect.Error

	switch {
	case errors.As(err, &inputRefusal):
		return string(inputRefusal), ExitRefused
	case errors.As(err, &serviceRefusal):
		message = fmt.Sprintf("tavolo: %s (%s)", Explain(serviceRefusal), serviceRefusal.Code)
		if slices.Contains(transientRefusals, serviceRefusal.Code) {
			return message, ExitFailed
		}
		return message, ExitRefused
	case errors.As(err, &rpcErr):
		serverResponded := CodeOf(err) != ""
		if serverResponded && slices.Contains(transientCodes, rpcErr.Code()) {
			return "tavolo: " + rpcErr.Message(), ExitFailed
		}
		if rpcErr.Code() == connect.CodeUnavailable {
			return "tavolo: " + Text("cli/server-silent", "reason", ConnectErrorReason(err)) + ".", ExitFailed
		}
		return "tavolo: " + rpcErr.Message(), ExitRefused
	case errors.Is(err, context.Canceled):
		return Text("cli/interrupted"), ExitFailed
	default:
		return "tavolo: " + err.Error(), ExitFailed
	}
}

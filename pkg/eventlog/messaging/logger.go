package messaging

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
)

// Logger adapts a slog.Logger to Watermill. Messages and panic values may contain personal data, so it logs only a few
// safe fields, and only the type of a panic value.
type Logger struct {
	Service string // prefix of each log message
	Output  *slog.Logger
}

// write logs a Watermill message with only those fields that cannot contain personal data.
func (l Logger) write(level slog.Level, text string, fields watermill.LogFields, attrs ...slog.Attr) {
	for _, name := range []string{"handler_name", "topic", "message_uuid", "count"} {
		if value, ok := fields[name]; ok {
			attrs = append(attrs, slog.Any(name, value))
		}
	}
	l.Output.LogAttrs(context.Background(), level, l.Service+": watermill: "+text, attrs...)
}

// Error implements watermill.LoggerAdapter. A message that its handler postponed is not a failure, so Error logs it at
// debug level. For a panic, Error omits the panic value, which may contain personal data.
func (l Logger) Error(text string, err error, fields watermill.LogFields) {
	var panicErr middleware.RecoveredPanicError
	switch {
	case errors.Is(err, ErrPostponed):
		l.write(slog.LevelDebug, text, fields, slog.Any("error", err))
	case errors.As(err, &panicErr):
		l.write(slog.LevelError, text, fields,
			slog.String("panic", fmt.Sprintf("%T", panicErr.V)), slog.String("stack", panicErr.Stacktrace))
	default:
		l.write(slog.LevelError, text, fields, slog.Any("error", err))
	}
}

// Info logs at debug level, because Watermill's info messages are routine, such as the start of a handler.
func (l Logger) Info(text string, fields watermill.LogFields)     { l.write(slog.LevelDebug, text, fields) }
func (l Logger) Debug(string, watermill.LogFields)                {}
func (l Logger) Trace(string, watermill.LogFields)                {}
func (l Logger) With(watermill.LogFields) watermill.LoggerAdapter { return l }

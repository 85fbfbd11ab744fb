package sealing

import (
	"context"

	"github.com/nats-io/nats.go"

	"tavolo/internal/privacy/markedtext"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// NameFinder returns the members' names in a text.
//
// Deprecated: use Marker.
type NameFinder func(text string) ([]*peoplev1.NameInText, error)

// SealWithNames is SealWithMarks for a caller that ignores the writer's marks. findNames can be nil.
//
// Deprecated: use SealWithMarks.
func SealWithNames(
	ctx context.Context, nc *nats.Conn, workspace string, findNames NameFinder, commands ...*commandv1.Command,
) error {
	if findNames == nil {
		return Seal(ctx, nc, workspace, commands...)
	}

	mark := func(_ Field, text markedtext.Text) (marked markedtext.Text, initiative string, err error) {
		names, err := findNames(text.Typed())
		if err != nil || len(names) == 0 {
			return markedtext.Plain(text.Typed()), "", err
		}
		return markedtext.FromOffsets(&peoplev1.OpenedWords{Text: text.Typed(), Names: names}), names[0].Initiative, nil
	}
	return SealWithMarks(ctx, nc, workspace, mark, commands...)
}

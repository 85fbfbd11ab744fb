// Package audience decides what a reader gets of a group's texts, from the reader's place alone
// (docs/rules/names.md).
//
//	gateway: the caller's place ──context, over the bus──► views: Decrypter ──Show──► the text for that place
//
// A context without a place belongs to an outsider, so a new query or page hides names until it is told who reads.
package audience

import (
	"context"
	"slices"
	"strings"

	"tavolo/pkg/bus"
)

// Group identifies a group. Without an Initiative it stands for all groups of the workspace.
type Group struct{ Workspace, Initiative string }

// Everywhere stands for all groups of the server.
var Everywhere = Group{}

func (g Group) String() string { return g.Workspace + "/" + g.Initiative }

// On the bus, a place is one of these words, or the groups in which the reader is, separated by spaces.
const outsider, addressee = "outsider", "addressee"

// ForMembers returns a context whose reader is inside these groups, and outside all others. It has no effect after
// ForOutsiders or ForAddressee.
func ForMembers(ctx context.Context, groups ...Group) context.Context {
	if place := bus.Audience(ctx); place == outsider || place == addressee {
		return ctx
	}

	words := make([]string, len(groups))
	for i, group := range groups {
		words[i] = group.String()
	}
	return bus.WithAudience(ctx, strings.Join(words, " "))
}

// ForOutsiders returns a context whose texts are fit to leave the group, whoever the caller is. A page for the notice
// board uses it, in the gateway or in its query.
func ForOutsiders(ctx context.Context) context.Context { return bus.WithAudience(ctx, outsider) }

// ForAddressee is ForOutsiders for a reader to whom the group has handed a link, such as the management. The wording
// does not wait for the close of the meeting, because the group has chosen to send it.
func ForAddressee(ctx context.Context) context.Context { return bus.WithAudience(ctx, addressee) }

// ForProgram returns a context whose texts keep their names, whoever the caller is. It is for texts that the program
// compares or indexes, and does not show.
func ForProgram(ctx context.Context) context.Context {
	return bus.WithAudience(ctx, Everywhere.String())
}

// Audience is the place of a reader. The zero value is an outsider.
type Audience struct{ places []string }

// From returns the audience of a context.
func From(ctx context.Context) Audience { return Audience{strings.Fields(bus.Audience(ctx))} }

// IsInside reports whether the reader is inside a group.
func (a Audience) IsInside(group Group) bool {
	return slices.Contains(a.places, Everywhere.String()) || slices.Contains(a.places, group.String()) ||
		slices.Contains(a.places, Group{Workspace: group.Workspace}.String())
}

// IsAddressee reports whether the reader holds a link that the group has handed out.
func (a Audience) IsAddressee() bool { return slices.Contains(a.places, addressee) }

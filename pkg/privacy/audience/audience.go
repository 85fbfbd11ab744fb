// Package audience decides what a reader gets of a group's texts, from the reader's place alone
// (docs/rules/names.md).
//
//	gateway: the caller's place ──context, over the bus──► views: Decrypter ──► the text for that place
//
// A context without a place belongs to an outsider, so a new query or page hides names until it is told who reads.
package audience

import (
	"context"
	"slices"
	"strings"

	"tavolo/pkg/bus/call"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Group identifies a group. Without an Initiative it stands for all groups of the workspace.
type Group struct{ Workspace, Initiative string }

// Everywhere stands for all groups of the server.
var Everywhere = Group{}

func (g Group) String() string { return g.Workspace + "/" + g.Initiative }

// Place says where a text is read. The first six are inside the groups that the reader belongs to.
type Place string

const (
	// Room is the group's screens and its projector.
	Room Place = "room"
	// Minutes is what the group prints and passes on: minutes, figures, calendars and tables. Search follows it.
	Minutes Place = "minutes"
	// MinutesFile is an export that can be imported again.
	MinutesFile Place = "minutes-file"
	// FileWithoutSides is a minutes file that only another server imports.
	FileWithoutSides Place = "file-without-sides"
	// OwnData is a person's download of her own data.
	OwnData Place = "own-data"
	// Program is for texts that the program compares or indexes, and shows to no one but their author.
	Program Place = "program"

	// Outside is everyone else, and a page for the notice board even if a member asks for it.
	Outside Place = "outsider"
	// Addressee is an outsider to whom the group has handed a link, such as the management.
	Addressee Place = "addressee"
	// ReportData is Outside for the figures that a program of the group's own reads, which keep their totals.
	ReportData Place = "report-data"
)

func (p Place) isMinutesFile() bool { return p == MinutesFile || p == FileWithoutSides }

func (p Place) isOutside() bool { return p == Outside || p == Addressee || p == ReportData }

// Audience is the place of a reader, and the groups that she is inside. The zero value is an outsider.
type Audience struct {
	place      Place
	groups     []string
	wantsMarks bool
}

const marksSuffix = "+marks"

// From returns the audience of a context. On the bus it is the place and the groups, separated by spaces. The place has
// marksSuffix after WithErasureMarks.
func From(ctx context.Context) Audience {
	words := strings.Fields(call.Audience(ctx))
	if len(words) == 0 {
		return Audience{}
	}

	place, wantsMarks := strings.CutSuffix(words[0], marksSuffix)
	return Audience{place: Place(place), groups: words[1:], wantsMarks: wantsMarks}
}

func (a Audience) into(ctx context.Context) context.Context {
	place := string(a.place)
	if a.wantsMarks {
		place += marksSuffix
	}
	return call.WithAudience(ctx, place+" "+strings.Join(a.groups, " "))
}

// WithErasureMarks returns a context for what people read: pages and minutes. In the API, a text that went with its
// author or its period is empty, and programs rely on that.
func WithErasureMarks(ctx context.Context) context.Context {
	reader := From(ctx)
	reader.wantsMarks = true
	return reader.into(ctx)
}

// ForMembers returns a context whose reader is inside these groups, and outside all others. She is in the Room, unless
// ctx has a place that shows less.
func ForMembers(ctx context.Context, groups ...Group) context.Context {
	reader := From(ctx)
	reader.groups = nil
	switch {
	case reader.place.isOutside():
		return ctx
	case reader.place == "" || reader.place == Program:
		reader.place = Room
	}

	for _, group := range groups {
		reader.groups = append(reader.groups, group.String())
	}
	return reader.into(ctx)
}

// In returns a context whose reader is in another place inside her groups. It lets no outsider in.
func In(ctx context.Context, place Place) context.Context {
	reader := From(ctx)
	if reader.place.isOutside() {
		return ctx
	}

	reader.place = place
	return reader.into(ctx)
}

// ForMinutes is In for the place Minutes.
func ForMinutes(ctx context.Context) context.Context { return In(ctx, Minutes) }

// ForOutsiders returns a context whose texts are fit to leave the group, whoever the caller is.
func ForOutsiders(ctx context.Context) context.Context { return Audience{place: Outside}.into(ctx) }

// ForCaller returns a context without a place, in which the API gives its caller her own.
func ForCaller(ctx context.Context) context.Context { return call.WithAudience(ctx, "") }

// ForReport is ForOutsiders if the period of a request asks for that. The reader keeps her totals, unless it also asks
// for the evaluators' figures.
func ForReport(ctx context.Context, request any) context.Context {
	query, ok := request.(interface{ GetPeriod() *apiv1.EvidencePeriod })
	switch {
	case !ok || !query.GetPeriod().GetForOutsiders():
		return ctx
	case query.GetPeriod().ForEvaluators:
		return ForOutsiders(ctx)
	}
	return In(ctx, ReportData)
}

// ForAddressee is ForOutsiders, but the wording does not wait for the close of the meeting, because the group has
// chosen to send it.
func ForAddressee(ctx context.Context) context.Context { return Audience{place: Addressee}.into(ctx) }

// ForProgram returns a context whose texts lack only erased names, whoever the caller is.
func ForProgram(ctx context.Context) context.Context {
	return Audience{place: Program, groups: []string{Everywhere.String()}}.into(ctx)
}

// IsInside reports whether the reader is inside a group.
func (a Audience) IsInside(group Group) bool { return !a.place.isOutside() && a.ReadsAllTotals(group) }

// ReadsAllTotals reports whether the reader gets the totals of a group's votes even where they reveal ballots.
func (a Audience) ReadsAllTotals(group Group) bool {
	return slices.Contains(a.groups, Everywhere.String()) || slices.Contains(a.groups, group.String()) ||
		slices.Contains(a.groups, Group{Workspace: group.Workspace}.String())
}

// IsAddressee reports whether the reader holds a link that the group has handed out.
func (a Audience) IsAddressee() bool { return a.place == Addressee }

// IsOwnData reports whether the reader is downloading her own data.
func (a Audience) IsOwnData() bool { return a.place == OwnData }

// IsProgram reports whether the texts go to the program itself.
func (a Audience) IsProgram() bool { return a.place == Program }

package store

import (
	"bytes"
	"context"
	"slices"

	"tavolo/internal/audience"
	"tavolo/internal/markedtext"
	"tavolo/internal/sqlq"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/tables"
)

// This file finds the facts that package audience needs to show a text outside its group. They come from the current
// tables, also for a query about the past, and never from the query.

// maxRosters is the number of groups of a workspace whose members' names stay in memory. Without them, each public list
// would decrypt the members of all its groups.
const maxRosters = 1024

// roster holds the names of a group's present and former members, as of the group's commit seq.
type roster struct {
	seq   int64
	names *markedtext.Names
}

// audienceFilter shows a batch of texts to the reader of one query.
type audienceFilter struct {
	ws     *Workspace
	reader audience.Audience
	// origins has the aggregates of each commit id. An id has several only if a client reused it. origins is nil if the
	// reader is inside all groups.
	origins map[string][]aggregate.Key
}

func (w *Workspace) newAudienceFilter(ctx context.Context, texts []*peoplev1.SealedWords) (*audienceFilter, error) {
	filter := &audienceFilter{ws: w.Current(), reader: audience.From(ctx)}
	if filter.reader.IsInside(audience.Group{Workspace: w.ID}) {
		return filter, nil
	}

	commitIDs := make([]string, len(texts))
	for i, text := range texts {
		commitIDs[i] = text.Commit
	}
	query := sqlq.On(ctx, filter.ws.DB).Query(`SELECT commit_id, kind, key FROM origin
		JOIN aggregate ON aggregate.id = origin.aggregate WHERE commit_id IN (SELECT value FROM json_each(?))`,
		jsonList(commitIDs))

	var commitID string
	var key aggregate.Key
	filter.origins = map[string][]aggregate.Key{}
	return filter, query.EachInto([]any{&commitID, &key.Kind, &key.ID}, func() error {
		filter.origins[commitID] = append(filter.origins[commitID], key)
		return nil
	})
}

// show returns opened itself if the reader is inside the text's group. A text of unknown origin is empty.
func (f *audienceFilter) show(
	ctx context.Context, sealed *peoplev1.SealedWords, opened *peoplev1.OpenedWords,
) (*peoplev1.OpenedWords, error) {
	switch {
	case f.origins == nil || audience.IsVerbatim(sealed.Field):
		return opened, nil
	case len(f.origins[sealed.Commit]) == 0:
		return &peoplev1.OpenedWords{}, nil
	}

	ctx = bus.WithAllSides(ctx) // no side is read, and removing them would copy each aggregate
	for _, key := range f.origins[sealed.Commit] {
		group := audience.Group{Workspace: f.ws.ID, Initiative: tables.InitiativeID(key.ID)}
		if key.Kind == aggregate.Workspace || f.reader.IsInside(group) {
			continue
		}

		source, err := f.ws.sourceOf(ctx, key, sealed)
		if err != nil {
			return nil, err
		}
		members, err := f.ws.membersNames(ctx, group.Initiative)
		if err != nil {
			return nil, err
		}
		opened = &peoplev1.OpenedWords{Text: f.reader.Show(opened, source, members)}
	}

	return opened, nil
}

func (w *Workspace) sourceOf(
	ctx context.Context, key aggregate.Key, text *peoplev1.SealedWords,
) (audience.Source, error) {
	source := audience.Source{Kind: key.Kind, Field: text.Field}
	if key.Kind != aggregate.Decision {
		return source, nil
	}

	vote, err := w.Loader(ctx)(key)
	if err != nil {
		return source, err
	}
	_, sessionID, _ := decision.Split(key.ID)
	for _, act := range slices.Concat(vote.Decision.Acts, vote.Decision.CorrectedActs) {
		if act.InSession != "" && act.Words.Commit == text.Commit {
			return w.sourceOfReport(ctx, source, act.InSession)
		}
	}

	meeting, err := w.Loader(ctx)(aggregate.Key{Kind: aggregate.Session, ID: sessionID})
	if err != nil {
		return source, err
	}

	source.Waits = audience.WordingWaits(vote.Decision, meeting.Session)
	source.Option = 1 + slices.IndexFunc(vote.Decision.Options, func(option decision.Option) bool {
		return bytes.Equal(option.Title.Sealed.GetKeyId(), text.Sealed.KeyId)
	})
	return source, nil
}

// sourceOfReport lets the reason of an answer wait for the meeting that wrote it down.
func (w *Workspace) sourceOfReport(
	ctx context.Context, source audience.Source, sessionID string,
) (audience.Source, error) {
	meeting, err := w.Loader(ctx)(aggregate.Key{Kind: aggregate.Session, ID: sessionID})
	if err != nil {
		return source, err
	}

	source.Waits = meeting.Session.Phase != session.Closed
	return source, nil
}

func (w *Workspace) membersNames(ctx context.Context, groupID string) (*markedtext.Names, error) {
	key := aggregate.Key{Kind: aggregate.Initiative, ID: groupID}
	_, seq, err := w.Locate(ctx, key)
	if err != nil {
		return nil, err
	}
	if cached, ok := w.database.rosters.Get(groupID); ok && cached.seq == seq {
		return cached.names, nil
	}

	group, err := w.Loader(ctx)(key)
	if err != nil {
		return nil, err
	}

	decrypter := w.Decrypter()
	for _, member := range group.Initiative.Members {
		decrypter.Add(member.Name)
	}
	if err := decrypter.Fetch(audience.ForProgram(ctx)); err != nil {
		return nil, err
	}

	names := markedtext.NewNames(markedtext.Members(group.Initiative, &session.State{}, decrypter.Text))
	w.database.rosters.Add(groupID, roster{seq: seq, names: names})
	return names, nil
}

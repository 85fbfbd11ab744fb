package store

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/text/markedtext"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/tables"
)

// This file finds the facts that package audience needs to show a text. They come from the current
// tables, also for a query about the past, and never from the query.

// origins has the aggregates of each commit id. An id has several only if a client reused it.
type origins map[string][]aggregate.Key

// findOrigins returns nil if the marks in the texts say all that their reader needs.
func (d *Decrypter) findOrigins(ctx context.Context, texts []*peoplev1.SealedWords) (origins, error) {
	if d.reader.IsInside(audience.Group{Workspace: d.ws.ID}) && !d.reader.SearchesNames() {
		return nil, nil
	}
	return d.queryOrigins(ctx, texts...)
}

func (d *Decrypter) queryOrigins(ctx context.Context, texts ...*peoplev1.SealedWords) (origins, error) {
	query := sqlq.On(ctx, d.ws.Current().DB).Query(`SELECT commit_id, kind, key FROM origin
		JOIN aggregate ON aggregate.id = origin.aggregate WHERE commit_id IN (SELECT value FROM json_each(?))`,
		commitList(texts))

	var commitID string
	var key aggregate.Key
	found := origins{}
	return found, query.EachInto([]any{&commitID, &key.Kind, &key.ID}, func() error {
		found[commitID] = append(found[commitID], key)
		return nil
	})
}

// ruleOf looks up the origin of a text if findOrigins has not.
func (d *Decrypter) ruleOf(ctx context.Context, text *peoplev1.SealedWords, known origins) (_ audience.Rule, err error) {
	if known == nil {
		known, err = d.queryOrigins(ctx, text)
	}
	return known.rule(text), err
}

// rule returns the strictest, so that a reused id hides no less.
func (o origins) rule(text *peoplev1.SealedWords) (rule audience.Rule) {
	for _, key := range o[text.Commit] {
		rule = max(rule, audience.RuleOf(key.Kind, text.Field))
	}
	return rule
}

func commitList(texts []*peoplev1.SealedWords) string {
	commitIDs := make([]string, len(texts))
	for i, text := range texts {
		commitIDs[i] = text.Commit
	}
	return JSONList(commitIDs)
}

// show returns a text as the reader gets it. For an outsider, a text of unknown origin is empty.
func (d *Decrypter) show(
	ctx context.Context, sealed *peoplev1.SealedWords, opened *peoplev1.OpenedWords, origins origins,
) (string, error) {
	hasGap := !d.reader.IsProgram() && strings.Contains(opened.Text, markedtext.Ellipsis)
	switch {
	case audience.IsVerbatim(sealed.Field), origins == nil && len(opened.Names) == 0 && !hasGap:
		return opened.Text, nil
	case len(origins[sealed.Commit]) == 0 && !d.reader.IsInside(audience.Group{Workspace: d.ws.ID}):
		return "", nil
	}

	text, groupID := markedtext.FromOffsets(opened), ""
	if len(opened.Names) > 0 {
		groupID = opened.Names[0].Initiative
	}

	if hasGap {
		rule, err := d.ruleOf(ctx, sealed, origins)
		if err != nil {
			return "", err
		}
		if rule.SealsNamesApart(sealed.Field) {
			text = text.WithoutTitlesAt(markedtext.Ellipsis)
		}
	}

	keys, err := d.withConcernedGroups(ctx, origins[sealed.Commit], sealed.Field)
	if err != nil {
		return "", err
	}

	for _, key := range keys {
		group := audience.Group{Workspace: d.ws.ID, Initiative: tables.InitiativeID(key.ID)}
		isInside := d.reader.IsInside(group)
		isSearched := d.reader.SearchesNames() && audience.RuleOf(key.Kind, sealed.Field).FollowsConsents()
		if key.Kind == aggregate.Workspace || isInside && !isSearched {
			continue
		}

		members, err := d.currentNames(ctx, group.Initiative)
		if err != nil {
			return "", err
		}
		if isInside {
			text, groupID = audience.MarkAll(text, d.searchedNames(members)), group.Initiative
			continue
		}

		facts, err := d.facts.of(ctx, key, sealed)
		if err != nil {
			return "", err
		}
		text = markedtext.Plain(d.reader.ShowOutside(text, facts.source, members))
	}

	return d.showInside(ctx, text, origins.rule(sealed), groupID)
}

// searchedNames keeps a newcomer called Rosa from changing approved minutes.
func (d *Decrypter) searchedNames(members *markedtext.Names) *markedtext.Names {
	if d.ws.ApprovalSeq() == 0 {
		return members
	}
	if d.approvedNames == nil {
		d.approvedNames = members.ApprovedAt(d.ws.approval.RecordedAt)
	}
	return d.approvedNames
}

// withConcernedGroups adds every group to the origins of a text that can name the members of any.
func (d *Decrypter) withConcernedGroups(
	ctx context.Context, keys []aggregate.Key, field string,
) ([]aggregate.Key, error) {
	concernsAll := func(key aggregate.Key) bool { return audience.ConcernsAllGroups(key.Kind, field) }
	if !slices.ContainsFunc(keys, concernsAll) || d.reader.IsInside(audience.Group{Workspace: d.ws.ID}) {
		return keys, nil
	}

	groups, err := d.ws.Current().ListAll(bus.WithAllSides(ctx), aggregate.Initiative)
	keys = slices.Clone(keys)
	for _, group := range groups {
		keys = append(keys, aggregate.Key{Kind: aggregate.Initiative, ID: group.ID})
	}
	return keys, err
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
		if act.InSession != "" && cmp.Or(act.Words.Commit, act.Body.Commit) == text.Commit {
			return w.sourceOfReport(ctx, source, act.InSession)
		}
	}

	meeting, err := w.Loader(ctx)(aggregate.Key{Kind: aggregate.Session, ID: sessionID})
	if err != nil {
		return source, err
	}

	source.Waits = vote.WordingWaits(meeting.Session)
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

	source.Waits = !meeting.Session.IsReleased()
	return source, nil
}

// useTodaysConsents keeps a query about the past from quoting a member who has refused that since.
func (d *Decrypter) useTodaysConsents(ctx context.Context) error {
	i := slices.IndexFunc(d.queued, func(text decider.Words) bool { return text.Author() != "" })
	if i < 0 || d.group == nil || !d.ws.Reader.IsPast() {
		return nil
	}

	commit := d.queued[i].Commit
	found, err := d.queryOrigins(ctx, &peoplev1.SealedWords{Commit: commit})
	if d.group = nil; err != nil || len(found[commit]) == 0 {
		return err
	}

	group, err := d.ws.Current().Get(ctx, aggregate.Initiative, tables.InitiativeID(found[commit][0].ID))
	if err == nil {
		d.group = group.Initiative
	}
	return err
}

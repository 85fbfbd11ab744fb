package projector

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/entrycontent"
	"tavolo/services/views/internal/tables"
)

// This file maintains the "entry" table, from which the public feeds are built. Each commit of a decision that is of
// interest outside the group gets an entry. An entry appears in feeds only once it is "released". In a public
// initiative, the entry's own commit releases it. No entry is released while its wording waits for the meeting.
//
// A decision whose first release falls into a private time is marked "private", and gets no release until a commit
// publishes the initiative's past. The commit that makes an initiative public releases the latest entry of every other
// decision.
//
// An entry is first chosen, which fixes its id and that of its decision, and then released. The entries of a vote are
// chosen even while they wait, because readers hold such ids from versions that released them at once.
//
// A step (news.go) that an open meeting writes down is "held" until that meeting closes. Only the last step is then
// considered, and it is chosen only if it tells something that the decision's last entry does not.

// writeFeedEntry updates the public feed for a commit. A commit to a decision may add an entry. A commit that makes an
// initiative public publishes the initiative's existing entries. agg is the commit's aggregate, with the commit
// applied.
func (b *batch) writeFeedEntry(
	ctx context.Context, rowID int64, agg *aggregate.Aggregate, recorded eventlog.Recorded,
) error {
	makesPublic := func(event *eventv1.Event) bool { return event.GetPublicationSet().GetPublic() }
	closesMeeting := func(event *eventv1.Event) bool { return event.GetSessionClosed() != nil }
	correctsMeeting := func(event *eventv1.Event) bool { return event.GetSessionCorrected() != nil }
	releasesVote := func(event *eventv1.Event) bool { return event.GetVoteReleased() != nil }

	switch {
	case agg.Kind == aggregate.Decision && slices.ContainsFunc(recorded.Commit.Events, releasesVote):
		return b.publishReleasedVote(ctx, rowID, agg, recorded)
	case agg.Kind == aggregate.Decision:
		return b.writeDecisionEntry(ctx, rowID, agg, recorded)
	case agg.Kind == aggregate.Initiative && slices.ContainsFunc(recorded.Commit.Events, makesPublic):
		return b.publishInitiativeEntries(ctx, rowID, agg.Initiative, recorded)
	case agg.Kind == aggregate.Session && slices.ContainsFunc(recorded.Commit.Events, closesMeeting) &&
		agg.Session.IsReleased():
		return b.publishWaitingEntries(ctx, rowID, agg, recorded)
	case agg.Kind == aggregate.Session && slices.ContainsFunc(recorded.Commit.Events, correctsMeeting) &&
		!holdsSteps(agg.Session):
		return b.publishHeldEntries(ctx, rowID, agg, nil, recorded)
	}

	return nil
}

// A decision's first entry always has the kind RECORDED. A step has no kind until it is chosen.
func (b *batch) writeDecisionEntry(
	ctx context.Context, decisionRowID int64, agg *aggregate.Aggregate, recorded eventlog.Recorded,
) error {
	seq, commit := int64(recorded.Seq), recorded.Commit
	changesSending, err := b.changesSending(ctx, decisionRowID, commit, agg.Decision)
	if err != nil {
		return err
	}

	kind, isStep := entryKind(commit), IsStep(commit)
	switch {
	case followsFromSides(commit):
		return nil
	case isStep, kind == noEntry && changesSending:
		kind = noEntry
		isStep = true
	case kind == noEntry && (announcesAbsence(commit, agg.Decision) || announcesRecount(commit, agg.Decision)):
		kind = feedv1.EntryKind_ENTRY_KIND_CORRECTED
	case kind == noEntry:
		return nil
	}

	var earlierEntries, releasedEntries int
	query := sqlq.On(ctx, b.tx).Query(`SELECT count(*), count(nullif(released, 0)) FROM entry WHERE decision = ?`,
		decisionRowID)
	if err := query.Scan(&earlierEntries, &releasedEntries); err != nil {
		return err
	}

	if kind == textErased && releasedEntries == 0 { // followers have no copy
		return nil
	}

	isClosed := agg.Decision.Phase == decision.Closed || agg.Decision.Phase == decision.Asked
	if earlierEntries == 0 {
		if !isClosed { // the feed reports nothing about a decision before its vote first closes
			return nil
		}
		kind = feedv1.EntryKind_ENTRY_KIND_RECORDED
	}

	groupKey, _ := agg.InitiativeKey()
	groupRowID, group, err := b.load(ctx, groupKey)
	if err != nil {
		return err
	}

	_, sessionID, _ := decision.Split(agg.ID)
	meetingRowID, meeting, err := b.load(ctx, aggregate.Key{Kind: aggregate.Session, ID: sessionID})
	if err != nil {
		return err
	}

	var digest string
	if isClosed {
		if digest, err = b.publicDigest(ctx, agg, meeting.Aggregate, group.Initiative); err != nil {
			return err
		}
	}

	acts := newPublishedActs(agg.Decision)
	if isClosed && isNewsOnlyIfVisible(commit, kind) {
		if repeats, err := b.repeatsLastEntry(ctx, decisionRowID, digest, acts); err != nil || repeats {
			return errors.Join(err, b.publishOrKeepPrivate(ctx, decisionRowID, group.Initiative, recorded))
		}
	}

	waits := (releasedEntries == 0 || agg.ReplacesReleasedVote()) && agg.WordingWaits(meeting.Session)
	var heldBy int64
	if isStep && waits {
		heldBy = meetingRowID
	} else if isStep || kind == textErased {
		if heldBy, err = b.meetingOfStep(ctx, decisionRowID, commit, group.Initiative.TasksOf(agg.ID)); err != nil {
			return err
		}
	}

	// An outcome in place of a private one is its correction, and has its steps.
	err = sqlq.On(ctx, b.tx).Exec(`INSERT INTO entry
		(seq, decision, initiative, kind, stands, waits, held, acts, sent, changes_sending, digest, released, about, private)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 0, 0, EXISTS (SELECT 1 FROM entry WHERE private = 1
			AND decision = (SELECT id FROM aggregate WHERE kind = 'decision' AND key = ?)))`,
		seq, decisionRowID, groupRowID, int(kind), isClosed, waits, heldBy, string(acts),
		isSent(agg.Decision), changesSending, digest, agg.Decision.InPlaceOf)
	if err != nil {
		return err
	}

	return b.publishOrKeepPrivate(ctx, decisionRowID, group.Initiative, recorded)
}

func (b *batch) publicDigest(
	ctx context.Context, vote, meeting *aggregate.Aggregate, group *initiative.State,
) (string, error) {
	itemKey := aggregate.Key{Kind: aggregate.Item, ID: vote.Decision.Item}
	_, agendaItem, err := b.load(ctx, itemKey)
	if errors.Is(err, sql.ErrNoRows) {
		agendaItem, err = tables.NewReplayedAggregate(itemKey), nil
	}
	if err != nil {
		return "", err
	}
	return entrycontent.Digest(vote, agendaItem.Aggregate, meeting, group)
}

// repeatsLastEntry reports whether the decision's last row has this digest. A correction can give the acts new
// sequences, so the rows that tell of the same acts then get those, or the next step would seem to take them back.
func (b *batch) repeatsLastEntry(ctx context.Context, decisionRowID int64, digest string, acts publishedActs) (bool, error) {
	var lastDigest, lastActs string
	query := sqlq.On(ctx, b.tx).Query(`SELECT digest, acts FROM entry WHERE decision = ? ORDER BY seq DESC LIMIT 1`,
		decisionRowID)
	if _, err := query.Find(&lastDigest, &lastActs); err != nil || lastDigest != digest {
		return false, err
	}

	const renumber = `UPDATE entry SET acts = ? WHERE decision = ? AND acts = ?`
	return true, sqlq.On(ctx, b.tx).Exec(renumber, string(acts), decisionRowID, lastActs)
}

func (b *batch) publishReleasedVote(
	ctx context.Context, decisionRowID int64, vote *aggregate.Aggregate, recorded eventlog.Recorded,
) error {
	if err := sqlq.On(ctx, b.tx).Exec(`UPDATE entry SET waits = 0 WHERE decision = ?`, decisionRowID); err != nil {
		return err
	}
	if closesVote := entryKind(recorded.Commit) != noEntry; closesVote {
		return b.writeDecisionEntry(ctx, decisionRowID, vote, recorded)
	}

	groupKey, _ := vote.InitiativeKey()
	_, group, err := b.load(ctx, groupKey)
	if err != nil {
		return err
	}
	return b.publishOrKeepPrivate(ctx, decisionRowID, group.Initiative, recorded)
}

func holdsSteps(meeting *session.State) bool {
	return meeting.Phase == session.Open || meeting.End.Unconfirmed
}

// meetingOfStep returns the row id of the open meeting that can still undo a step, or 0.
func (b *batch) meetingOfStep(
	ctx context.Context, decisionRowID int64, commit *eventv1.Commit, tasks []initiative.Task,
) (int64, error) {
	var sessionIDs []string
	for _, event := range commit.Events {
		switch act := event.GetActRecorded(); {
		case act.GetInSession() != "":
			sessionIDs = append(sessionIDs, act.InSession)
		case act.GetFromTasks():
			sessionIDs = append(sessionIDs, meetingsOfTasks(tasks)...)
		case act != nil && entrycontent.ActKind(act) != noEntry && len(sessionIDs) == 0: // news from outside a meeting
			return 0, nil
		}
	}

	for _, id := range sessionIDs {
		rowID, meeting, err := b.load(ctx, aggregate.Key{Kind: aggregate.Session, ID: id})
		if errors.Is(err, sql.ErrNoRows) {
			continue
		}
		if err != nil || holdsSteps(meeting.Session) {
			return rowID, err
		}
	}

	// An undo names no meeting, and any other step or an erasure would give away the held one before it.
	var heldBy int64
	_, err := sqlq.On(ctx, b.tx).Query(`SELECT held FROM entry WHERE decision = ? ORDER BY seq DESC LIMIT 1`,
		decisionRowID).Find(&heldBy)
	return heldBy, err
}

func meetingsOfTasks(tasks []initiative.Task) (sessionIDs []string) {
	for _, task := range tasks {
		sessionIDs = append(sessionIDs, task.Session)
		for _, review := range task.Reviews() {
			if review.Step == eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE {
				sessionIDs = append(sessionIDs, review.Session)
			}
		}
	}
	return sessionIDs
}

func (b *batch) publishInitiativeEntries(
	ctx context.Context, initiativeRowID int64, group *initiative.State, by eventlog.Recorded,
) error {
	if !group.KeepsPastPrivate {
		const publishPast = `UPDATE entry SET private = 0 WHERE initiative = ? AND private = 1`
		if err := sqlq.On(ctx, b.tx).Exec(publishPast, initiativeRowID); err != nil {
			return err
		}
	}

	query := sqlq.On(ctx, b.tx).Query(
		`SELECT DISTINCT decision FROM entry WHERE initiative = ?`, initiativeRowID)
	decisionRowIDs, err := query.Column[int64]()
	if err != nil {
		return err
	}

	return b.publishLatestEntries(ctx, decisionRowIDs, group, by)
}

func (b *batch) publishWaitingEntries(
	ctx context.Context, meetingRowID int64, meeting *aggregate.Aggregate, by eventlog.Recorded,
) error {
	query := sqlq.On(ctx, b.tx).Query(`UPDATE entry SET waits = 0 WHERE waits AND decision IN (
		SELECT id FROM aggregate WHERE kind = 'decision' AND key > ?1 || ':' AND key < ?1 || ';') RETURNING decision`,
		meeting.ID)
	decisionRowIDs, err := query.Column[int64]()
	if err != nil {
		return err
	}

	return b.publishHeldEntries(ctx, meetingRowID, meeting, decisionRowIDs, by)
}

// publishHeldEntries publishes the steps that a meeting wrote down, together with the entries of decisionRowIDs.
func (b *batch) publishHeldEntries(
	ctx context.Context, meetingRowID int64, meeting *aggregate.Aggregate, decisionRowIDs []int64, by eventlog.Recorded,
) error {
	query := sqlq.On(ctx, b.tx).Query(`UPDATE entry SET held = 0 WHERE held = ? AND held > 0 RETURNING decision`,
		meetingRowID)
	reported, err := query.Column[int64]()
	if decisionRowIDs = append(decisionRowIDs, reported...); err != nil || len(decisionRowIDs) == 0 {
		return err
	}

	groupKey, _ := meeting.InitiativeKey()
	_, group, err := b.load(ctx, groupKey)
	if err != nil {
		return err
	}

	return b.publishLatestEntries(ctx, decisionRowIDs, group.Initiative, by)
}

func (b *batch) publishLatestEntries(
	ctx context.Context, decisionRowIDs []int64, group *initiative.State, by eventlog.Recorded,
) error {
	for _, decisionRowID := range slices.Compact(slices.Sorted(slices.Values(decisionRowIDs))) {
		if err := b.publishOrKeepPrivate(ctx, decisionRowID, group, by); err != nil {
			return err
		}
	}

	return nil
}

// publishOrKeepPrivate alone decides whether a decision is public. Its readers are in store/publication.go.
func (b *batch) publishOrKeepPrivate(
	ctx context.Context, decisionRowID int64, group *initiative.State, by eventlog.Recorded,
) error {
	if !group.Public {
		return sqlq.On(ctx, b.tx).Exec(`UPDATE entry SET private = 1 WHERE decision = ?1 AND NOT waits AND NOT private
			AND NOT EXISTS (SELECT 1 FROM entry WHERE decision = ?1 AND released > 0)`, decisionRowID)
	}

	query := sqlq.On(ctx, b.tx).Query(`SELECT 1 FROM entry WHERE decision = ? AND private = 1`, decisionRowID)
	if isPrivate, err := query.Exists(); err != nil || isPrivate {
		return err
	}
	return b.publishLatestEntry(ctx, decisionRowID, by)
}

// entryRow is a row of the table "entry".
type entryRow struct {
	seq int64
	// about is the sequence of the decision's first chosen entry, or 0 while this one is not chosen.
	about                  int64
	kind                   feedv1.EntryKind
	isClosed, waits        bool
	acts                   publishedActs
	isSent, changesSending bool
}

func (b *batch) publishLatestEntry(ctx context.Context, decisionRowID int64, by eventlog.Recorded) error {
	// The rows begin with the last chosen entry, if there is one.
	query := sqlq.On(ctx, b.tx).Query(`SELECT seq, about, entry.kind, stands, waits, acts, sent, changes_sending, key
		FROM entry JOIN aggregate ON aggregate.id = decision WHERE decision = ?1 AND held = 0
			AND seq >= (SELECT coalesce(max(seq), 0) FROM entry WHERE decision = ?1 AND about > 0) ORDER BY seq`,
		decisionRowID)
	var row entryRow
	key := aggregate.Key{Kind: aggregate.Decision}
	rows, err := query.Select(&row, &row.seq, &row.about, &row.kind, &row.isClosed, &row.waits, &row.acts,
		&row.isSent, &row.changesSending, &key.ID)
	if err != nil || len(rows) == 0 {
		return err
	}

	latest := rows[len(rows)-1]
	if latest.waits {
		// What needs no vote can be taken back without a trace, so only its last entry in the meeting is chosen.
		_, vote, err := b.load(ctx, key)
		if err != nil || vote.Decision.IsRecordedWhole() && vote.Decision.HeldLive() || vote.Decision.Phase == decision.Asked {
			return err
		}
	}

	if err := b.chooseEntries(ctx, rows); err != nil {
		return err
	}

	// What was struck has no wording, and its meeting may never close. It only must not overtake an entry that waits.
	mayHaveToWait := latest.isClosed || rows[0].waits
	if mayHaveToWait && hasFeedRules(by.Commit) {
		if err := b.keepBackInReopenedMeeting(ctx, decisionRowID, key); err != nil {
			return err
		}
	}

	return sqlq.On(ctx, b.tx).Exec(`UPDATE entry SET released = ?1, released_at = iif(seq = ?1, 0, ?4)
		WHERE decision = ?2 AND about > 0 AND released = 0
		AND NOT waits AND (?3 OR EXISTS (SELECT 1 FROM entry WHERE decision = ?2 AND released > 0))`,
		int64(by.Seq), decisionRowID, latest.isClosed, by.Commit.RecordedAt.AsTime().UnixNano())
}

// chooseEntries gives an erasure at the end of rows an entry of its own, because an entry takes its time from its commit.
func (b *batch) chooseEntries(ctx context.Context, rows []entryRow) error {
	choose := func(row entryRow, kind feedv1.EntryKind) error {
		const update = `UPDATE entry SET about = ?, kind = ? WHERE seq = ?`
		return sqlq.On(ctx, b.tx).Exec(update, cmp.Or(rows[0].about, row.seq), int(kind), row.seq)
	}

	end := len(rows)
	for end > 1 && rows[end-1].kind == textErased {
		end--
	}

	if kind := kindToChoose(rows[:end]); kind != noEntry {
		if err := choose(rows[end-1], kind); err != nil {
			return err
		}
	}
	if end < len(rows) {
		return choose(rows[len(rows)-1], textErased)
	}
	return nil
}

// keepBackInReopenedMeeting lets a decision's unreleased entries wait if its wording does. Subscribers would otherwise
// keep the note that stands in for the wording.
func (b *batch) keepBackInReopenedMeeting(ctx context.Context, decisionRowID int64, key aggregate.Key) error {
	_, sessionID, _ := decision.Split(key.ID)
	_, meeting, err := b.load(ctx, aggregate.Key{Kind: aggregate.Session, ID: sessionID})
	if err != nil || meeting.Session.IsReleased() {
		return err
	}

	_, vote, err := b.load(ctx, key)
	if err != nil || !vote.WordingWaits(meeting.Session) {
		return err
	}
	return sqlq.On(ctx, b.tx).Exec(`UPDATE entry SET waits = 1 WHERE decision = ? AND released = 0`, decisionRowID)
}

// kindToChoose returns the kind with which the last of rows becomes an entry, or noEntry.
func kindToChoose(rows []entryRow) feedv1.EntryKind {
	first, latest := rows[0], rows[len(rows)-1]
	switch {
	case latest.about > 0:
		return noEntry
	case first.about == 0 && !latest.isClosed: // what was struck or reopened must not appear for the first time
		return noEntry
	case first.about == 0:
		return feedv1.EntryKind_ENTRY_KIND_RECORDED
	case latest.kind != noEntry:
		return latest.kind
	}

	// A step must not hide what happened before it while the group was not public.
	kind := latest.acts.newsSince(first.acts)
	erasure := noEntry
	for _, skipped := range slices.Backward(rows[1:]) {
		if skipped.kind == textErased {
			erasure = textErased
		} else {
			kind = cmp.Or(kind, skipped.kind)
		}
	}
	return cmp.Or(kind, sendingNews(first, rows[1:]), erasure)
}

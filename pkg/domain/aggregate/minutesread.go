package aggregate

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file lets an approval lapse if the room read other minutes than those on record (docs/rules/offline.md).

// noteMinutesChange remembers a commit that has just changed the minutes of a session or a decision. The end does not
// count, because a laptop without a connection does not show it.
func (a *Aggregate) noteMinutesChange(seq uint64, commit *eventv1.Commit) {
	changed := a.Kind == Session && a.Session.MinutesSeq == seq || a.Kind == Decision && a.Decision.MinutesSeq == seq
	isReadOut := func(e *eventv1.Event) bool { return e.GetSessionClosed() == nil }
	if changed && slices.ContainsFunc(commit.Events, isReadOut) {
		a.minutesChanges = append(a.minutesChanges, seq)
	}
}

// reading is the version of minutes that a device showed.
type reading struct {
	sequence uint64
	isOwn    map[string]bool
}

// missed reports whether one of these commits of an aggregate is not part of the version.
func (r reading) missed(a *Aggregate, changeSeqs ...uint64) bool {
	isOwnSeq := map[uint64]bool{}
	for id, commit := range a.commitsByID {
		command := id[:max(0, strings.LastIndex(id, "-"))] // side effects have the ids <id>-1, <id>-2, …
		if commit.seq > r.sequence && (r.isOwn[id] || r.isOwn[command]) {
			isOwnSeq[commit.seq] = true
		}
	}
	return slices.ContainsFunc(changeSeqs, func(seq uint64) bool { return seq > r.sequence && !isOwnSeq[seq] })
}

// compareMinutes says how the minutes on record differ from those that were read. unreadAnswers lists the agreements
// for which only the count will tell.
func compareMinutes(
	meeting *Aggregate, read *commandv1.MinutesRead, load Load,
) (changed, denied bool, unreadAnswers []string, err error) {
	r := reading{sequence: read.Sequence, isOwn: map[string]bool{}}
	for _, id := range read.Entries {
		r.isOwn[id] = true
	}
	if r.sequence == 0 && !r.missed(meeting, meeting.Session.OpenedSeq) { // the device began from the announcement
		r.sequence = meeting.Session.OpenedSeq
	}

	changed = r.missed(meeting, meeting.minutesChanges...)
	for _, key := range keysWithin(meeting.Key, Item, meeting.Session.Items) {
		agendaItem, err := load(key)
		if err != nil {
			return false, false, nil, err
		}
		changed = changed || r.missed(agendaItem, agendaItem.Item.SaidSeq[meeting.ID])
	}

	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return false, false, nil, err
		}

		state := vote.Decision
		changed = changed || r.missed(vote, vote.minutesChanges...)
		denied = denied || state.Disputed || state.IsDenied() && state.AnswersCountedSeq > r.sequence
		if state.TakesAnswers() && len(state.Answers) > 0 {
			unreadAnswers = append(unreadAnswers, vote.ID)
		}
	}

	group, err := load(meeting.groupKey())
	if err != nil {
		return false, false, nil, err
	}

	var taskSeqs []uint64
	for _, task := range group.Initiative.Tasks {
		if task.Session == meeting.ID {
			taskSeqs = append(taskSeqs, task.ChangedSeq)
		}
	}
	return changed || r.missed(group, taskSeqs...), denied, unreadAnswers, nil
}

// lapseIfDenied ends an approval that was given while a denial was still secret.
func lapseIfDenied(vote *Aggregate, count []*eventv1.Event, load Load, at *timestamppb.Timestamp) ([]SideEffect, error) {
	meeting, err := load(vote.sessionKey())
	if err != nil {
		return nil, err
	}

	wasUnread := meeting.Session.MinutesApproved() && slices.Contains(meeting.Session.UnreadAnswers, vote.ID)
	if !wasUnread || !vote.after(count).Decision.IsDenied() {
		return nil, nil
	}
	lapse := &eventv1.ApprovalLapsed{InSession: meeting.Session.Adoption.BySession, Denied: true}
	return []SideEffect{{Key: meeting.Key, Events: decider.Events(at, lapse)}}, nil
}

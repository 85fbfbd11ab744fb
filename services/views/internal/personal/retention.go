package views

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/workspace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Personal data that is older than the department's retention period. The settings page shows how much will be
// erased, and the clerk erases it. Data recorded within the last month stays whatever its age, so that old minutes
// are not erased right after their import.

const (
	keptWords     = eventv1.PersonalData_PERSONAL_DATA_WORDS
	keptDocuments = eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS
	keptPeople    = eventv1.PersonalData_PERSONAL_DATA_PEOPLE

	// maxOverdue is the maximum number of entries of one kind that the clerk gets at once.
	maxOverdue = 1000
	// storageLimitation replaces a basis that can no longer be decrypted.
	storageLimitation = "GDPR, art. 5(1)(e)"
)

// retained is one contribution, document or person, or the answers to a questionnaire.
type retained struct {
	data eventv1.PersonalData
	// id is the id of the item, session or initiative; session is the id of the session in which words were spoken.
	id, session string
	number      uint32
	participant string
	// questionnaire is true if id is that of a questionnaire.
	questionnaire bool
	// at is when it happened, or when the person was last active; recorded is when it was recorded.
	at, recorded time.Time
}

// isOverdue reports whether the data is older than a retention period at the given time.
func (r retained) isOverdue(months uint32, at time.Time) bool {
	return r.at.Before(at.AddDate(0, -int(months), 0)) && r.recorded.Before(at.Add(-workspace.RetentionWarning))
}

// retained lists the existing data of some kinds. It ignores ballots, because there are many and their voters are
// also active by taking a seat.
func (v *Views) retained(ctx context.Context, ws string, kinds ...eventv1.PersonalData) (all []retained, err error) {
	type seat struct{ initiative, participant string }
	heard := map[seat]time.Time{}
	var members []retained

	err = v.forEachAggregate(ctx, ws, func(key aggregate.Key, seqs []uint64, commits []*eventv1.Commit) error {
		a, recorded := aggregate.ToRead(key), map[uint64]time.Time{}
		home, _ := key.InitiativeKey()
		for i, c := range commits {
			recorded[seqs[i]] = c.RecordedAt.AsTime()
			if err := a.Apply(seqs[i], c); err != nil {
				return err
			}

			for _, e := range c.Events {
				for _, who := range activePeople(c, e) {
					if at := e.OccurredAt.AsTime(); at.After(heard[seat{home.ID, who}]) {
						heard[seat{home.ID, who}] = at
					}
				}
			}
		}

		switch key.Kind {
		case aggregate.Item:
			for _, c := range a.Item.Contributions {
				if c.Text != nil {
					all = append(all, retained{data: keptWords, id: key.ID, session: c.Session, number: c.Number, at: c.At, recorded: recorded[c.Seq]})
				}
			}
		case aggregate.Questionnaire:
			if q := a.Questionnaire; len(q.PersonalKeys()) > 0 {
				all = append(all, retained{data: keptWords, id: key.ID, questionnaire: true, at: q.ClosesAt})
			}
		case aggregate.Session:
			for _, d := range a.Session.Documents {
				if !d.Withdrawn {
					all = append(all, retained{data: keptDocuments, id: key.ID, number: d.Number, at: d.At})
				}
			}
		case aggregate.Initiative:
			for _, m := range a.Initiative.Members {
				if !m.Forgotten && m.Body == "" {
					members = append(members, retained{data: keptPeople, id: key.ID, participant: m.Participant})
				}
			}
		}

		return nil
	}, `kind IN (?, ?, ?, ?)`, aggregate.Initiative, aggregate.Session, aggregate.Item, aggregate.Questionnaire)

	for _, m := range members {
		m.at = heard[seat{m.id, m.participant}]
		all = append(all, m)
	}

	return slices.DeleteFunc(all, func(r retained) bool { return !slices.Contains(kinds, r.data) }), err
}

// activePeople returns the people who were active in an event: its actor, and people who took a seat, joined the roll
// or spoke.
func activePeople(c *eventv1.Commit, e *eventv1.Event) (all []string) {
	all = append(all, c.Actor.GetParticipant(), e.GetParticipantSeated().GetParticipant(), e.GetParticipantEnrolled().GetParticipant(), e.GetContributionRecorded().GetBy())
	for _, x := range e.GetContributionsCorrected().GetContributions() {
		all = append(all, x.By)
	}
	return slices.DeleteFunc(all, func(who string) bool { return who == "" })
}

func (v *Views) getRetention(ctx context.Context, q *apiv1.GetRetentionRequest) (*apiv1.RetentionView, error) {
	if err := workspace.CheckPeriod(q.Months); err != nil {
		return nil, err
	}
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	of, err := v.mustFold(ctx, q.Workspace, aggregate.Workspace, q.Workspace)
	if err != nil {
		return nil, err
	}

	now := v.clock()
	answer := &apiv1.RetentionView{}
	var asked []eventv1.PersonalData
	for _, data := range workspace.Retained() {
		r := of.Workspace.Retention[data]
		rule := &apiv1.RetentionRule{Data: data, Months: r.Months, BeginsAt: timestamp(r.BeginsAt), Gone: r.Gone, GoneAt: timestamp(r.GoneAt)}
		answer.Rules = append(answer.Rules, rule)
		if r.Months > 0 {
			asked = append(asked, data)
		}
		if q.Data == data && q.Months > 0 {
			asked = append(asked, data)
			answer.Tried = &apiv1.RetentionRule{Data: data, Months: q.Months, BeginsAt: timestamppb.New(now.Add(workspace.RetentionWarning))}
		}
	}

	if len(asked) > 0 && !q.WithoutCounts {
		all, err := v.retained(ctx, q.Workspace, asked...)
		if err != nil {
			return nil, err
		}

		for _, rule := range append(slices.Clone(answer.Rules), answer.Tried) {
			if rule.GetMonths() == 0 {
				continue
			}

			at := now
			if begins := rule.BeginsAt.AsTime(); begins.After(now) {
				at = begins
			}

			for _, r := range all {
				if r.data == rule.Data && r.isOverdue(rule.Months, at) {
					rule.Due++
				}
			}
		}
	}

	return answer, v.words(q.Workspace).twice(ctx, func(open func(decider.Words) string) {
		for _, rule := range answer.Rules {
			rule.Basis = open(of.Workspace.Retention[rule.Data].Basis)
		}
	})
}

// overdue returns the data that the clerk must erase now.
func (v *Views) overdue(ctx context.Context, q *apiv1.OverdueRequest) (*apiv1.OverdueResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, 0, true); err != nil {
		return nil, err
	}

	of, err := v.mustFold(ctx, q.Workspace, aggregate.Workspace, q.Workspace)
	if err != nil {
		return nil, err
	}

	now, answer := v.clock(), &apiv1.OverdueResponse{Basis: map[int32]string{}}
	var asked []eventv1.PersonalData
	for _, data := range workspace.Retained() {
		if before, over := of.Workspace.Retention[data].Over(now); over {
			asked = append(asked, data)
			if data == keptPeople {
				answer.UnusedSince = timestamppb.New(before)
			}
		}
	}

	if len(asked) == 0 {
		return answer, nil
	}

	all, err := v.retained(ctx, q.Workspace, asked...)
	if err != nil {
		return nil, err
	}

	for _, r := range all {
		switch {
		case !r.isOverdue(of.Workspace.Retention[r.data].Months, now):
		case r.questionnaire:
			answer.Questionnaires = append(answer.Questionnaires, r.id)
		case r.data == keptWords && len(answer.Words) < maxOverdue:
			answer.Words = append(answer.Words, &apiv1.OverdueWords{Item: r.id, Session: r.session, Number: r.number})
		case r.data == keptDocuments && len(answer.Documents) < maxOverdue:
			answer.Documents = append(answer.Documents, &apiv1.OverdueDocument{Session: r.id, Number: r.number})
		// Without a limit, because the clerk keeps people who belong to a group that is not listed.
		case r.data == keptPeople:
			answer.Seats = append(answer.Seats, &apiv1.OverdueSeat{Initiative: r.id, Participant: r.participant})
		}
	}

	return answer, v.words(q.Workspace).twice(ctx, func(open func(decider.Words) string) {
		for _, data := range asked {
			if answer.Basis[int32(data)] = open(of.Workspace.Retention[data].Basis); answer.Basis[int32(data)] == "" {
				answer.Basis[int32(data)] = storageLimitation
			}
		}
	})
}

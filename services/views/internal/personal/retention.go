package personal

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/workspace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// Personal data that is older than the department's retention period. The settings page shows how much will be
// erased, and the clerk erases it. Data recorded within the last month stays even if it is old, so that old minutes
// are not erased right after their import.

const (
	wordsData     = eventv1.PersonalData_PERSONAL_DATA_WORDS
	documentsData = eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS
	peopleData    = eventv1.PersonalData_PERSONAL_DATA_PEOPLE

	// maxOverdue is the maximum number of entries of one kind that the clerk gets at once.
	maxOverdue = 1000
	// storageLimitation replaces a basis that can no longer be decrypted.
	storageLimitation = "GDPR, art. 5(1)(e)"
)

// datum is one contribution, document or person, or the answers to a questionnaire.
type datum struct {
	kind        eventv1.PersonalData
	owner       aggregate.Key // the item, session, initiative or questionnaire
	sessionID   string        // in which words were spoken
	number      uint32
	participant string
	// occurredAt is, for a person, when they were last active.
	occurredAt, recordedAt time.Time
}

// isOverdue reports whether the datum is older than a retention period at the given time.
func (d datum) isOverdue(months uint32, now time.Time) bool {
	return d.occurredAt.Before(now.AddDate(0, -int(months), 0)) &&
		d.recordedAt.Before(now.Add(-workspace.RetentionWarning))
}

// listData lists the existing personal data. It ignores ballots, because there are many and their voters are also
// active by taking a seat.
func listData(ctx context.Context, ws *store.Workspace) (data []datum, err error) {
	type member struct{ initiative, participant string }
	lastActive := map[member]time.Time{}

	collect := func(s stream) error {
		fold, recordedAt := aggregate.ToRead(s.key), map[uint64]time.Time{}
		for i, commit := range s.commits {
			recordedAt[s.seqs[i]] = commit.RecordedAt.AsTime()
			if err := fold.Apply(s.seqs[i], commit); err != nil {
				return err
			}

			for _, event := range commit.Events {
				for _, participant := range activePeople(commit, event) {
					key := member{tables.InitiativeID(s.key.ID), participant}
					if occurredAt := event.OccurredAt.AsTime(); occurredAt.After(lastActive[key]) {
						lastActive[key] = occurredAt
					}
				}
			}
		}

		data = append(data, personalData(fold, recordedAt)...)
		return nil
	}
	err = eachStream(ctx, ws, collect, `kind IN (?, ?, ?, ?)`,
		aggregate.Initiative, aggregate.Session, aggregate.Item, aggregate.Questionnaire)

	for i, d := range data {
		if d.kind == peopleData {
			data[i].occurredAt = lastActive[member{d.owner.ID, d.participant}]
		}
	}

	return data, err
}

// personalData returns the personal data in one aggregate. recordedAt has the time of each of its commits.
func personalData(fold *aggregate.Aggregate, recordedAt map[uint64]time.Time) (data []datum) {
	switch fold.Kind {
	case aggregate.Item:
		for _, c := range fold.Item.Contributions {
			if c.Text != nil {
				data = append(data, datum{
					kind: wordsData, owner: fold.Key, sessionID: c.Session, number: c.Number, occurredAt: c.At,
					recordedAt: recordedAt[c.Seq],
				})
			}
		}
	case aggregate.Questionnaire:
		if len(fold.Questionnaire.PersonalKeys()) > 0 {
			data = append(data, datum{kind: wordsData, owner: fold.Key, occurredAt: fold.Questionnaire.ClosesAt})
		}
	case aggregate.Session:
		for _, doc := range fold.Session.Documents {
			if !doc.Withdrawn {
				data = append(data, datum{kind: documentsData, owner: fold.Key, number: doc.Number, occurredAt: doc.At})
			}
		}
	case aggregate.Initiative:
		for _, member := range fold.Initiative.Members {
			if !member.Forgotten && member.Body == "" {
				data = append(data, datum{kind: peopleData, owner: fold.Key, participant: member.Participant})
			}
		}
	}

	return data
}

// activePeople returns the people who were active in an event: its actor, and people who took a seat, joined the roll
// or spoke.
func activePeople(commit *eventv1.Commit, event *eventv1.Event) []string {
	participants := []string{
		commit.Actor.GetParticipant(), event.GetParticipantSeated().GetParticipant(),
		event.GetParticipantEnrolled().GetParticipant(), event.GetContributionRecorded().GetBy(),
	}
	for _, contribution := range event.GetContributionsCorrected().GetContributions() {
		participants = append(participants, contribution.By)
	}

	return slices.DeleteFunc(participants, func(id string) bool { return id == "" })
}

// getRetention returns the retention periods with the amount of data that each will erase. If the request proposes a
// period, Tried has the same for that one.
func getRetention(
	ctx context.Context, reader *store.Reader, req *apiv1.GetRetentionRequest,
) (*apiv1.RetentionView, error) {
	if err := workspace.CheckPeriod(req.Months); err != nil {
		return nil, err
	}

	ws, err := reader.Workspace(ctx, req.Workspace, store.Freshness{AtLeast: req.AtLeastSequence})
	if err != nil {
		return nil, err
	}

	department, err := ws.Get(ctx, aggregate.Workspace, ws.ID)
	if err != nil {
		return nil, err
	}

	periods, now := department.Workspace.Retention, ws.Now()
	view := &apiv1.RetentionView{}
	for _, kind := range workspace.Retained() {
		period := periods[kind]
		view.Rules = append(view.Rules, &apiv1.RetentionRule{
			Data: kind, Months: period.Months, BeginsAt: present.Time(period.BeginsAt), Gone: period.Gone,
			GoneAt: present.Time(period.GoneAt),
		})
		if req.Data == kind && req.Months > 0 {
			beginsAt := timestamppb.New(now.Add(workspace.RetentionWarning))
			view.Tried = &apiv1.RetentionRule{Data: kind, Months: req.Months, BeginsAt: beginsAt}
		}
	}

	if !req.WithoutCounts {
		if err := countDue(ctx, ws, append(slices.Clone(view.Rules), view.Tried), now); err != nil {
			return nil, err
		}
	}

	return view, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for _, rule := range view.Rules {
			rule.Basis = decrypt(periods[rule.Data].Basis)
		}
	})
}

// countDue sets each rule's Due to the amount of data that it erases now, or once it begins. It skips nil rules.
func countDue(ctx context.Context, ws *store.Workspace, rules []*apiv1.RetentionRule, now time.Time) error {
	rules = slices.DeleteFunc(rules, func(rule *apiv1.RetentionRule) bool { return rule.GetMonths() == 0 })
	if len(rules) == 0 {
		return nil
	}

	data, err := listData(ctx, ws)
	for _, rule := range rules {
		erasureTime := now
		if beginsAt := rule.BeginsAt.AsTime(); beginsAt.After(now) {
			erasureTime = beginsAt
		}

		for _, d := range data {
			if d.kind == rule.Data && d.isOverdue(rule.Months, erasureTime) {
				rule.Due++
			}
		}
	}

	return err
}

// listOverdue returns the data that the clerk must erase now.
func listOverdue(ctx context.Context, ws *store.Workspace, _ *apiv1.OverdueRequest) (*apiv1.OverdueResponse, error) {
	department, err := ws.Get(ctx, aggregate.Workspace, ws.ID)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.OverdueResponse{Basis: map[int32]string{}}
	periods, now := department.Workspace.Retention, ws.Now()
	var expiring []eventv1.PersonalData
	for _, kind := range workspace.Retained() {
		if cutoff, inForce := periods[kind].Over(now); inForce {
			expiring = append(expiring, kind)
			if kind == peopleData {
				resp.UnusedSince = timestamppb.New(cutoff)
			}
		}
	}
	if len(expiring) == 0 {
		return resp, nil
	}

	data, err := listData(ctx, ws)
	if err != nil {
		return nil, err
	}

	for _, d := range data {
		if !slices.Contains(expiring, d.kind) || !d.isOverdue(periods[d.kind].Months, now) {
			continue
		}

		switch {
		case d.owner.Kind == aggregate.Questionnaire:
			resp.Questionnaires = append(resp.Questionnaires, d.owner.ID)
		case d.kind == wordsData && len(resp.Words) < maxOverdue:
			resp.Words = append(resp.Words, &apiv1.OverdueWords{Item: d.owner.ID, Session: d.sessionID, Number: d.number})
		case d.kind == documentsData && len(resp.Documents) < maxOverdue:
			resp.Documents = append(resp.Documents, &apiv1.OverdueDocument{Session: d.owner.ID, Number: d.number})
		// Without a limit, because the clerk keeps people who belong to a group that is not listed.
		case d.kind == peopleData:
			resp.Seats = append(resp.Seats, &apiv1.OverdueSeat{Initiative: d.owner.ID, Participant: d.participant})
		}
	}

	return resp, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for _, kind := range expiring {
			resp.Basis[int32(kind)] = cmp.Or(decrypt(periods[kind].Basis), storageLimitation)
		}
	})
}

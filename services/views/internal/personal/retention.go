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

// This file finds the personal data that is older than the department's retention periods. The settings page shows how
// much will be erased, and the clerk service erases it. A contribution that was recorded within the last month is kept
// even if it is old, so that old minutes are not erased right after their import.

const (
	wordsData     = eventv1.PersonalData_PERSONAL_DATA_WORDS     // the texts of contributions and questionnaire answers
	documentsData = eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS // the files attached to sessions
	peopleData    = eventv1.PersonalData_PERSONAL_DATA_PEOPLE    // the members themselves

	// maxOverdue limits the contributions, and separately the documents, that one response lists for erasure.
	maxOverdue = 1000
	// defaultLegalBasis is cited for an erasure if the department's own legal basis can no longer be decrypted. It is
	// the principle of storage limitation.
	defaultLegalBasis = "GDPR, art. 5(1)(e)"
)

// datum is one piece of personal data that can expire: a contribution, a document, a person, or the answers to a
// questionnaire.
type datum struct {
	kind        eventv1.PersonalData
	owner       aggregate.Key // the item, session, initiative or questionnaire
	sessionID   string        // for a contribution: its session
	number      uint32        // the number of a contribution or a document
	participant string
	// occurredAt is the time from which the retention period runs. For a person, it is their last activity.
	occurredAt time.Time
	// recordedAt is when a contribution was entered into the log. It is zero for other data.
	recordedAt time.Time
}

// isOverdue reports whether the data is older than a retention period of the given number of months. Data that was
// entered only recently is not overdue until workspace.RetentionWarning has passed.
func (d datum) isOverdue(months uint32, now time.Time) bool {
	isOlderThanPeriod := d.occurredAt.Before(now.AddDate(0, -int(months), 0))
	gracePeriodIsOver := d.recordedAt.Before(now.Add(-workspace.RetentionWarning))
	return isOlderThanPeriod && gracePeriodIsOver
}

// listPersonalData returns all personal data of a workspace that has not been erased.
func listPersonalData(ctx context.Context, ws *store.Workspace) (data []datum, err error) {
	type member struct{ initiative, participant string }
	lastActive := map[member]time.Time{}

	// collect replays the commits of one aggregate. It notes who was active, and adds the aggregate's personal data.
	collect := func(s stream) error {
		agg := aggregate.ToRead(s.key) // an empty, read-only aggregate
		recordedAtBySeq := map[uint64]time.Time{}
		for i, commit := range s.commits {
			recordedAtBySeq[s.seqs[i]] = commit.RecordedAt.AsTime()
			if err := agg.Apply(s.seqs[i], commit); err != nil {
				return err
			}

			for _, event := range commit.Events {
				for _, participant := range activePeople(commit, event) {
					key := member{initiative: tables.InitiativeID(s.key.ID), participant: participant}
					if occurredAt := event.OccurredAt.AsTime(); occurredAt.After(lastActive[key]) {
						lastActive[key] = occurredAt
					}
				}
			}
		}

		data = append(data, personalData(agg, recordedAtBySeq)...)
		return nil
	}
	// Decisions are not read, because they have many ballots, and every voter has also attended the session.
	err = eachStream(ctx, ws, collect, `kind IN (?, ?, ?, ?)`,
		aggregate.Initiative, aggregate.Session, aggregate.Item, aggregate.Questionnaire)

	for i, d := range data {
		if d.kind == peopleData { // a person's retention period runs from their last activity
			data[i].occurredAt = lastActive[member{initiative: d.owner.ID, participant: d.participant}]
		}
	}

	return data, err
}

// personalData returns the personal data in one aggregate. recordedAt has the recording time of each of its commits, by
// log sequence.
func personalData(agg *aggregate.Aggregate, recordedAt map[uint64]time.Time) (data []datum) {
	switch agg.Kind {
	case aggregate.Item:
		for _, contribution := range agg.Item.Contributions {
			if contribution.Text != nil {
				data = append(data, datum{
					kind: wordsData, owner: agg.Key, sessionID: contribution.Session, number: contribution.Number,
					occurredAt: contribution.At, recordedAt: recordedAt[contribution.Seq],
				})
			}
		}
	case aggregate.Questionnaire:
		if len(agg.Questionnaire.PersonalKeys()) > 0 { // it stores encrypted answers of individuals
			data = append(data, datum{kind: wordsData, owner: agg.Key, occurredAt: agg.Questionnaire.ClosesAt})
		}
	case aggregate.Session:
		for _, doc := range agg.Session.Documents {
			if !doc.Withdrawn {
				data = append(data, datum{kind: documentsData, owner: agg.Key, number: doc.Number, occurredAt: doc.At})
			}
		}
	case aggregate.Initiative:
		for _, member := range agg.Initiative.Members {
			isErased, isOrganisation := member.Forgotten, member.Body != ""
			if !isErased && !isOrganisation {
				data = append(data, datum{kind: peopleData, owner: agg.Key, participant: member.Participant})
			}
		}
	}

	return data
}

// activePeople returns the people whom an event shows to be active: its actor, and anyone who joined a session, joined
// the group or spoke.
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

// getRetention returns a department's retention periods, each with the amount of data that it will erase. The request
// can also propose a new period. The response's field Tried then previews how much data that period would erase.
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
			Data: kind, Months: period.Months, BeginsAt: present.Time(period.BeginsAt),
			Gone: period.Gone, GoneAt: present.Time(period.GoneAt), // how much was erased so far, and when last
		})
		if req.Data == kind && req.Months > 0 {
			beginsAt := timestamppb.New(now.Add(workspace.RetentionWarning)) // a new period starts after a notice time
			view.Tried = &apiv1.RetentionRule{Data: kind, Months: req.Months, BeginsAt: beginsAt}
		}
	}

	if !req.WithoutCounts {
		allRules := append(slices.Clone(view.Rules), view.Tried)
		if err := countDue(ctx, ws, allRules, now); err != nil {
			return nil, err
		}
	}

	return view, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for _, rule := range view.Rules {
			rule.Basis = decrypt(periods[rule.Data].Basis)
		}
	})
}

// countDue sets the field Due of each retention rule to the amount of data that the rule would erase now. For a rule
// that is not in force yet, it counts as of the rule's first day. It skips nil rules and rules without a period.
func countDue(ctx context.Context, ws *store.Workspace, rules []*apiv1.RetentionRule, now time.Time) error {
	rules = slices.DeleteFunc(rules, func(rule *apiv1.RetentionRule) bool { return rule.GetMonths() == 0 })
	if len(rules) == 0 {
		return nil
	}

	data, err := listPersonalData(ctx, ws)
	if err != nil {
		return err
	}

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

	return nil
}

// listOverdue returns the personal data whose retention period has passed, for the clerk service to erase.
func listOverdue(ctx context.Context, ws *store.Workspace, _ *apiv1.OverdueRequest) (*apiv1.OverdueResponse, error) {
	department, err := ws.Get(ctx, aggregate.Workspace, ws.ID)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.OverdueResponse{Basis: map[int32]string{}}
	periods, now := department.Workspace.Retention, ws.Now()
	var expiringKinds []eventv1.PersonalData
	for _, kind := range workspace.Retained() {
		// Only kinds of data whose retention period is in force can expire. Data older than cutoff has expired.
		if cutoff, inForce := periods[kind].Cutoff(now); inForce {
			expiringKinds = append(expiringKinds, kind)
			if kind == peopleData {
				resp.UnusedSince = timestamppb.New(cutoff) // the clerk keeps people who have used Tavolo since then
			}
		}
	}
	if len(expiringKinds) == 0 {
		return resp, nil
	}

	data, err := listPersonalData(ctx, ws)
	if err != nil {
		return nil, err
	}

	for _, d := range data {
		if !slices.Contains(expiringKinds, d.kind) || !d.isOverdue(periods[d.kind].Months, now) {
			continue
		}

		switch {
		case d.owner.Kind == aggregate.Questionnaire:
			resp.Questionnaires = append(resp.Questionnaires, d.owner.ID)
		case d.kind == wordsData && len(resp.Words) < maxOverdue:
			resp.Words = append(resp.Words, &apiv1.OverdueWords{Item: d.owner.ID, Session: d.sessionID, Number: d.number})
		case d.kind == documentsData && len(resp.Documents) < maxOverdue:
			resp.Documents = append(resp.Documents, &apiv1.OverdueDocument{Session: d.owner.ID, Number: d.number})
		// People have no limit, because the clerk erases a person only if all their memberships are listed.
		case d.kind == peopleData:
			resp.Seats = append(resp.Seats, &apiv1.OverdueSeat{Initiative: d.owner.ID, Participant: d.participant})
		}
	}

	return resp, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for _, kind := range expiringKinds {
			resp.Basis[int32(kind)] = cmp.Or(decrypt(periods[kind].Basis), defaultLegalBasis)
		}
	})
}

package meeting

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// maxExports limits the minutes files that are built at once, because one of the largest takes about 60 MB.
const maxExports = 2

// exportTurns holds a token for each export in progress.
type exportTurns chan struct{}

func (turns exportTurns) export(
	ctx context.Context, ws *store.Workspace, req *apiv1.ExportMinutesRequest,
) (*apiv1.ExportMinutesResponse, error) {
	select {
	case turns <- struct{}{}:
		defer func() { <-turns }()
		return exportMinutes(ctx, ws, req)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func exportMinutes(
	ctx context.Context, ws *store.Workspace, req *apiv1.ExportMinutesRequest,
) (_ *apiv1.ExportMinutesResponse, err error) {
	if !req.WithLaterChanges {
		if ws, err = ws.AsApproved(ctx, req.Session); err != nil {
			return nil, err
		}
	}

	file, err := buildMinutesFile(ctx, ws, req)
	if err != nil {
		return nil, err
	}

	encoded := minutesfile.JSON(file)
	if problem, isExceeded := minutesfile.ExceededLimit(encoded); isExceeded { // every exported file can be imported
		return nil, decider.Refuse("session/too-large-for-file", "size", problem.Args["size"], "limit", problem.Args["limit"])
	}
	return &apiv1.ExportMinutesResponse{File: encoded, Sequence: ws.Sequence()}, nil
}

// buildMinutesFile states a version only in a file that can correct the meeting: one of today's record, with sides.
func buildMinutesFile(ctx context.Context, ws *store.Workspace, req *apiv1.ExportMinutesRequest) (*minutesfile.File, error) {
	initiativeID, localSessionID, _ := strings.Cut(req.Session, ":")
	record, err := readMinutes(ctx, ws, initiativeID, localSessionID, nil)
	switch {
	case err != nil:
		return nil, err
	case record.Session == nil:
		return nil, decider.Refuse("session/unknown", "session", req.Session)
	case record.Session.Phase == session.Prepared:
		return nil, decider.Refuse("session/not-open")
	}

	build := record.File
	if req.WithoutCapacities {
		build = record.FileWithoutSides
		ctx = audience.In(ctx, audience.FileWithoutSides)
	} else if !req.WithLaterChanges && record.HasVoterWithTwoSides() {
		return nil, decider.Refuse("session/two-sides-in-file")
	}

	var file *minutesfile.File
	err = ws.Decrypter().In(record.Initiative).Build(ctx, func(decrypt present.Decrypt) {
		file = build(decrypt)
	})
	if err == nil && !req.WithoutCapacities && ws.ApprovalSeq() == 0 {
		file.Version = minutesfile.VersionOf(file)
	}
	return file, err
}

// isCurrentVersion takes a recorded session.
func isCurrentVersion(ctx context.Context, ws *store.Workspace, req *apiv1.RecordedRequest) (bool, error) {
	if req.Version == "" {
		return false, nil
	}

	export := &apiv1.ExportMinutesRequest{Session: req.Initiative + ":" + req.Session, WithLaterChanges: true}
	today, err := buildMinutesFile(audience.In(ctx, audience.MinutesFile), ws, export)
	if decider.CodeOf(err) == "session/not-open" {
		return false, nil
	}
	return err == nil && today.Version == req.Version, err
}

// getRecorded returns, as JSON, what the event log already contains about the session of an imported file, so that the
// import can compare the two. The result is empty for an unknown workspace.
func getRecorded(
	ctx context.Context, reader *store.Reader, req *apiv1.RecordedRequest,
) (*apiv1.RecordedResponse, error) {
	existing := &minutesfile.Recorded{}
	ws, err := reader.Workspace(ctx, req.Workspace, store.Freshness{WaitForLogEnd: req.CaughtUp})
	if decider.CodeOf(err) == "workspace/unknown" {
		encoded, err := json.Marshal(existing)
		return &apiv1.RecordedResponse{Recorded: encoded}, err
	}
	if err != nil {
		return nil, err
	}

	aggregates, err := readMinutes(ctx, ws, req.Initiative, req.Session, req.Items)
	if err != nil {
		return nil, err
	}

	if aggregates.Decided, err = affectedDecisions(ctx, ws, aggregates, req); err != nil {
		return nil, err
	}

	// The event log no longer has the short ids (such as "u1") of erased members, so use those from the imported file.
	aggregates.KnownAs = req.KnownAs
	approved, err := readApprovedMinutes(ctx, ws, aggregates, req)
	if err != nil {
		return nil, err
	}

	decrypter := ws.Decrypter()
	err = decrypter.Build(ctx, func(decrypt present.Decrypt) {
		existing = aggregates.Recorded(decrypt)
		aggregates.AddErasures(existing, decrypt, ws.IsErased)
		if approved != nil {
			existing.AsApproved = approved.Recorded(decrypt)
		}
	})
	if err != nil {
		return nil, err
	}

	if existing.Session != nil {
		isCurrent, err := isCurrentVersion(ctx, ws, req)
		if err != nil {
			return nil, err
		}
		if isCurrent {
			existing.MarkCurrent()
		}
	}

	existing.MarkedNames, existing.MarkedTexts = decrypter.MarkedNames(), decrypter.MarkedTexts()
	encoded, err := json.Marshal(existing)
	return &apiv1.RecordedResponse{Recorded: encoded, Sequence: ws.Sequence()}, err
}

// affectedDecisions returns the ids for minutesfile.Recorded.Decided.
func affectedDecisions(
	ctx context.Context, ws *store.Workspace, record *minutesfile.Record, req *apiv1.RecordedRequest,
) (ids []string, err error) {
	if req.WithDecisions {
		listings, err := ws.Listings(ctx, req.Initiative)
		for _, entry := range listings {
			ids = append(ids, entry.Summary.Id)
		}
		return ids, err
	}
	if record.Session == nil {
		return nil, nil
	}

	for _, item := range record.Items {
		votes, err := ws.DecisionsOn(ctx, item.ID)
		if err != nil {
			return nil, err
		}
		for _, vote := range votes {
			ids = append(ids, vote.ID)
		}
	}
	return ids, nil
}

// readApprovedMinutes returns nil unless the minutes in current are approved.
func readApprovedMinutes(
	ctx context.Context, ws *store.Workspace, current *minutesfile.Record, req *apiv1.RecordedRequest,
) (*minutesfile.Record, error) {
	if current.Session == nil || !current.Session.MinutesApproved() {
		return nil, nil
	}

	ws, err := ws.AsApproved(ctx, req.Initiative+":"+req.Session)
	if err != nil {
		return nil, err
	}
	approved, err := readMinutes(ctx, ws, req.Initiative, req.Session, req.Items)
	if err != nil {
		return nil, err
	}

	approved.KnownAs, approved.Decided = current.KnownAs, current.Decided
	return approved, nil
}

// readMinutes takes local ids, without the "<initiative>:" prefix. Aggregates that do not exist are nil in the result.
func readMinutes(
	ctx context.Context, ws *store.Workspace, initiativeID, localSessionID string, localItemIDs []string,
) (*minutesfile.Record, error) {
	record := &minutesfile.Record{WorkspaceID: ws.ID, InitiativeID: initiativeID, SessionID: localSessionID}
	department, err := ws.Find(ctx, aggregate.Workspace, ws.ID)
	if err != nil {
		return nil, err
	}
	if department != nil {
		record.Workspace = department.Workspace
	}

	group, err := ws.Find(ctx, aggregate.Initiative, initiativeID)
	if err != nil || group == nil {
		return record, err
	}
	record.Initiative = group.Initiative

	sessionID := initiativeID + ":" + localSessionID
	meeting, meetingErr := ws.Find(ctx, aggregate.Session, sessionID)
	decisions, decisionsErr := ws.List(ctx, aggregate.Decision, sessionID)
	if err := cmp.Or(meetingErr, decisionsErr); err != nil {
		return nil, err
	}

	var itemIDs []string
	for _, id := range localItemIDs {
		itemIDs = append(itemIDs, initiativeID+":"+id)
	}
	items, err := minutesItems(ctx, ws, meeting, itemIDs)
	if err != nil {
		return nil, err
	}

	if meeting != nil {
		record.Session = meeting.Session
		record.IsWrittenInTavolo = slices.ContainsFunc(slices.Concat(items, decisions, []*aggregate.Aggregate{meeting}),
			func(part *aggregate.Aggregate) bool { return part.IsWrittenInTavolo(sessionID) })
	}
	for _, vote := range decisions {
		record.Decisions = append(record.Decisions, minutesfile.DecisionRecord{ID: vote.ID, State: vote.Decision})
	}

	record.Sources = map[string][]minutesfile.SourceRecord{}
	for _, topic := range items {
		record.Items = append(record.Items, minutesfile.ItemRecord{ID: topic.ID, State: topic.Item})
		if meeting == nil || !slices.Contains(meeting.Session.Items, topic.ID) {
			continue
		}

		// An item's sources are the questionnaires and focus groups that are linked to it.
		sources, err := aggregate.ClosedSources(topic.Item, group.Initiative, ws.Loader(ctx), ws.Now())
		if err != nil {
			return nil, err
		}
		for _, source := range sources {
			record.Sources[topic.ID] = append(record.Sources[topic.ID], minutesfile.SourceRecord{
				People: source.People, Title: source.Title(), ClosedAt: source.ClosedAt, Result: source.Questionnaire,
			})
		}
	}

	return record, nil
}

// The minutes may mention the items on the agenda, and the proposals that were refused between the session's
// announcement and its end. meeting may be nil.
func minutesItems(
	ctx context.Context, ws *store.Workspace, meeting *aggregate.Aggregate, ids []string,
) ([]*aggregate.Aggregate, error) {
	if meeting == nil {
		return ws.FindAll(ctx, aggregate.Item, ids...)
	}

	meetingState := meeting.Session
	// A session without a recorded end lasts until the end of its day. Two days are a safe upper bound, and package
	// minutes applies the exact limits.
	end := meetingState.OpenedAt.AddDate(0, 0, 2)
	if meetingState.ClosedAt.After(end) {
		end = meetingState.ClosedAt
	}
	refused, err := ws.LinkedDuring(ctx, tables.RefusedItemToGroup, tables.InitiativeID(meeting.ID),
		meetingState.PreparedAt, end)
	if err != nil {
		return nil, err
	}

	ids = slices.Concat(ids, meetingState.Items)
	for _, refusedItem := range refused {
		ids = append(ids, refusedItem.ID)
	}

	return ws.FindAll(ctx, aggregate.Item, ids...)
}

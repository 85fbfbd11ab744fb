package meeting

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/minutes"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// exportMinutes returns the minutes file of a recorded session.
func exportMinutes(
	ctx context.Context, ws *store.Workspace, req *apiv1.ExportMinutesRequest,
) (*apiv1.ExportMinutesResponse, error) {
	initiativeID, localID, _ := strings.Cut(req.Session, ":")
	record, err := readMinutes(ctx, ws, initiativeID, localID)
	switch {
	case err != nil:
		return nil, err
	case record.Session == nil:
		return nil, decider.Refuse("session/unknown", "session", req.Session)
	case record.Session.Phase == session.Prepared:
		return nil, decider.Refuse("session/not-open")
	}

	var file *minutes.File
	err = ws.Decrypter().WithConsents(record.Initiative).Build(ctx, func(decrypt present.Decrypt) {
		file = record.File(decrypt)
	})
	if err != nil {
		return nil, err
	}
	if req.WithoutCapacities {
		file.RemoveCapacities()
	}

	var encoded bytes.Buffer
	err = minutes.Write(&encoded, file, "json")
	return &apiv1.ExportMinutesResponse{File: encoded.Bytes(), Sequence: ws.Sequence()}, err
}

// getRecorded returns the recorded content that an import compares a file with. It is empty for an unknown workspace.
func getRecorded(
	ctx context.Context, reader *store.Reader, req *apiv1.RecordedRequest,
) (*apiv1.RecordedResponse, error) {
	recorded := &minutes.Recorded{}
	ws, err := reader.Workspace(ctx, req.Workspace, store.Freshness{CaughtUp: req.CaughtUp})
	if decider.CodeOf(err) == "workspace/unknown" {
		encoded, err := json.Marshal(recorded)
		return &apiv1.RecordedResponse{Recorded: encoded}, err
	}
	if err != nil {
		return nil, err
	}

	record, err := readMinutes(ctx, ws, req.Initiative, req.Session)
	if err != nil {
		return nil, err
	}

	record.KnownAs = req.KnownAs
	err = ws.Decrypter().Unrestricted().Build(ctx, func(decrypt present.Decrypt) { recorded = record.Recorded(decrypt) })
	if err != nil {
		return nil, err
	}

	encoded, err := json.Marshal(recorded)
	return &apiv1.RecordedResponse{Recorded: encoded, Sequence: ws.Sequence()}, err
}

// readMinutes folds everything that the minutes file of a session contains. Missing aggregates stay nil in the record.
func readMinutes(
	ctx context.Context, ws *store.Workspace, initiativeID, localSessionID string,
) (*minutes.Record, error) {
	record := &minutes.Record{WorkspaceID: ws.ID, InitiativeID: initiativeID, SessionID: localSessionID}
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
	listings, listingsErr := ws.Listings(ctx, initiativeID)
	meeting, meetingErr := ws.Find(ctx, aggregate.Session, sessionID)
	items, itemsErr := ws.List(ctx, aggregate.Item, initiativeID)
	decisions, decisionsErr := ws.List(ctx, aggregate.Decision, sessionID)
	if err := cmp.Or(listingsErr, meetingErr, itemsErr, decisionsErr); err != nil {
		return nil, err
	}

	if meeting != nil {
		record.Session = meeting.Session
	}
	for _, listing := range listings {
		record.Decided = append(record.Decided, listing.Summary.Id)
	}
	for _, vote := range decisions {
		record.Decisions = append(record.Decisions, minutes.DecisionRecord{ID: vote.ID, State: vote.Decision})
	}

	record.Sources = map[string][]minutes.SourceRecord{}
	for _, topic := range items {
		record.Items = append(record.Items, minutes.ItemRecord{ID: topic.ID, State: topic.Item})
		if meeting == nil || !slices.Contains(meeting.Session.Items, topic.ID) {
			continue
		}

		sources, err := aggregate.ClosedSources(topic.Item, group.Initiative, ws.Loader(ctx), ws.Now())
		if err != nil {
			return nil, err
		}
		for _, source := range sources {
			record.Sources[topic.ID] = append(record.Sources[topic.ID], minutes.SourceRecord{
				People: source.People, Title: source.Title(), ClosedAt: source.ClosedAt, Result: source.Questionnaire,
			})
		}
	}

	return record, nil
}

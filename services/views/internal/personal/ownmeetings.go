package personal

import (
	"context"
	"slices"
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// listOwnMeetings has two entries for a session in which the person both spoke and uploaded a document.
func listOwnMeetings(ctx context.Context, ws *store.Workspace, req *apiv1.OfOneRequest) (*apiv1.OfOneResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	spokenSessionIDs, err := sessionsSpokenIn(ctx, ws, req.Participant, group.ID)
	if err != nil {
		return nil, err
	}
	uploadSessions, err := ws.Linked(ctx, tables.SessionToUploader, req.Participant) // in any group
	if err != nil {
		return nil, err
	}

	sessionIDs := slices.Clone(spokenSessionIDs)
	for _, meeting := range uploadSessions {
		if tables.InitiativeID(meeting.ID) == group.ID {
			sessionIDs = append(sessionIDs, meeting.ID)
		}
	}
	meetings, err := ws.FindAll(ctx, aggregate.Session, sessionIDs...)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.OfOneResponse{}
	return resp, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		resp.Title = decrypt(group.Initiative.Title)
		resp.Entries = nil // Build runs this twice: to collect the encrypted texts, then to fill them in
		for _, meeting := range meetings {
			addEntry := func(event string) {
				resp.Entries = append(resp.Entries, &apiv1.OfOneEntry{
					Event: event, Kind: string(aggregate.Session), Id: meeting.ID,
					Title: present.MeetingTitle(meeting.Session, decrypt),
				})
			}

			if _, spoke := slices.BinarySearch(spokenSessionIDs, meeting.ID); spoke {
				addEntry("contribution_recorded")
			}
			isThisMeeting := func(other *aggregate.Aggregate) bool { return other.ID == meeting.ID }
			if slices.ContainsFunc(uploadSessions, isThisMeeting) {
				addEntry("document_added")
			}
		}
	})
}

func sessionsSpokenIn(ctx context.Context, ws *store.Workspace, participant, initiativeID string) ([]string, error) {
	// The "link" table indexes who spoke where under the key "<participant> <session id>". A session id starts with
	// "<initiative>:". The range selects all keys with that prefix, because ';' follows ':' in ASCII.
	from, to := tables.SpeakerSessionKey(participant, initiativeID+":"),
		tables.SpeakerSessionKey(participant, initiativeID+";")
	statement := sqlq.On(ctx, ws.DB).Query(
		`SELECT DISTINCT target FROM link WHERE relation = ? AND target >= ? AND target < ? ORDER BY target`,
		string(tables.ItemToSpeaker), from, to)

	var target string
	ids, err := statement.Select(&target, &target)
	participantPrefix := tables.SpeakerSessionKey(participant, "")
	for i := range ids {
		ids[i] = strings.TrimPrefix(ids[i], participantPrefix)
	}

	return ids, err
}

package personal

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// listUncutNotes finds the notes that still contain a person's name, which could no longer be recognised there after
// their erasure.
func listUncutNotes(ctx context.Context, ws *store.Workspace, req *apiv1.WordsOfRequest) (*apiv1.UncutNotes, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}
	meetings, err := ws.List(ctx, aggregate.Session, req.Initiative)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.UncutNotes{}
	return resp, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		resp.Commands = nil
		for _, meeting := range meetings {
			for _, p := range markedtext.OpenNotes(group.Initiative, meeting.Session, decrypt) {
				cut := p.Names.Mark(p.Stored)
				if markedLength(cut, req.Participant) == markedLength(p.Sealed, req.Participant) {
					continue
				}

				edit := &commandv1.ParagraphEdit{Paragraph: p.ID, Base: p.Version, Layout: p.Layout}
				cut.Fill(edit)
				resp.Commands = append(resp.Commands, &commandv1.TakeNotes{
					Workspace: ws.ID, Session: meeting.ID, Item: p.Item, Edits: []*commandv1.ParagraphEdit{edit},
				})
			}
		}
	})
}

// markedLength also grows when a mark takes in the particle of a surname.
func markedLength(p markedtext.Text, participant string) (length int) {
	for _, name := range p.Names() {
		if slices.Contains(name.People, participant) {
			length += len(name.String())
		}
	}
	return length
}

// expiringNotes returns the notes of a meeting as one piece of data, whose period starts with the meeting.
func expiringNotes(meeting *aggregate.Aggregate) []expiringData {
	notes := expiringData{kind: notesData, owner: meeting.Key, periodStart: meeting.Session.OpenedAt}
	for _, p := range meeting.Session.Notes {
		if p.HasText() {
			notes.paragraphs = append(notes.paragraphs, p.ID)
			if p.RecordedAt.After(notes.recordedAt) {
				notes.recordedAt = p.RecordedAt
			}
		}
	}

	if len(notes.paragraphs) == 0 {
		return nil
	}
	if notes.periodStart.IsZero() {
		notes.periodStart = notes.recordedAt
	}
	return []expiringData{notes}
}

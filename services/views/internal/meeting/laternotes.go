package meeting

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// loadLaterNotes looks back to the opening of the meeting before, because a note that was added during that meeting may
// have come after its "Since last time".
func (r *sessionRecord) loadLaterNotes(ctx context.Context, ws *store.Workspace) error {
	meeting := r.meeting.Session
	if !r.reviewsLastMeeting() || r.isOver() {
		return nil
	}

	last, err := r.lastMeeting(ctx, ws, cmp.Or(meeting.OpenedAt, r.now))
	if err != nil || len(last) == 0 {
		return err
	}

	r.laterNotesSince = last[0].Session.OpenedAt
	r.withLaterNotes, err = ws.LinkedDuring(ctx, tables.LaterNoteToGroup, r.group.ID, r.laterNotesSince, endOfTime)
	return err
}

func (r *sessionRecord) laterNoteViews(ctx context.Context, ws *store.Workspace) (views []*apiv1.LaterNotes, err error) {
	reader, group := audience.From(audience.ForMinutes(ctx)), r.group.Initiative
	isOld := func(p *apiv1.NoteParagraph) bool { return p.AddedAt.AsTime().Before(r.laterNotesSince) }

	for _, earlier := range r.withLaterNotes {
		var notes *apiv1.NotesView
		err := ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
			id := audience.Group{Workspace: ws.ID, Initiative: r.group.ID}
			notes = notesView(group, reader.Notes(id, group, earlier.Session, decrypt))
		})
		if err != nil {
			return nil, err
		}

		if paragraphs := slices.DeleteFunc(audience.ReadableLaterNotes(notes), isOld); len(paragraphs) > 0 {
			views = append(views, &apiv1.LaterNotes{
				Session: earlier.ID, OpenedAt: present.Time(earlier.Session.OpenedAt), Paragraphs: paragraphs,
			})
		}
	}
	return views, nil
}

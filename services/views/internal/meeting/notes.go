package meeting

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

func getNotebook(ctx context.Context, ws *store.Workspace, req *apiv1.GetNotebookRequest) (*apiv1.NotebookView, error) {
	meeting, group, seq, err := readWithInitiative(ctx, ws, req.Session)
	if err != nil {
		return nil, err
	}

	// A live subscription outlasts the lead for which it was authorized.
	leadHasEnded := req.StandIn != "" && group.CanonicalID(req.StandIn) != group.CanonicalID(meeting.Lead)
	view := &apiv1.NotebookView{Sequence: seq, Approved: meeting.MinutesApproved()}
	if view.Approved || leadHasEnded {
		return view, nil
	}

	// Nicknames are remembered from a few meetings only, so that the cost does not grow with the group's age.
	const rememberedMeetings = 6
	recent, err := ws.LastSessions(ctx, tables.InitiativeID(req.Session), rememberedMeetings)
	if err != nil {
		return nil, err
	}

	own := &aggregate.Aggregate{Kind: aggregate.Session, ID: req.Session, Session: meeting}
	texts, err := textsOfSessions(ctx, ws, group, []*aggregate.Aggregate{own})
	if err != nil {
		return nil, err
	}

	forStandIn := req.StandIn != ""
	if !forStandIn {
		view.NotQuoted = notQuoted(group)
	}
	decrypter := ws.Decrypter().KeepingMarks()
	return view, decrypter.Build(ctx, func(decrypt present.Decrypt) {
		names := markedtext.NewNames(markedtext.Members(group, meeting, decrypt))
		view.MarkedTexts = markedTexts(texts, group, names, decrypter)

		names.AddInitials()
		names.Remember(markedtext.Nicknames(group, meeting, decrypt))
		for _, earlier := range slices.Backward(recent) {
			if meeting.OpenedAt.IsZero() || earlier.Session.OpenedAt.Before(meeting.OpenedAt) {
				names.Remember(markedtext.Nicknames(group, earlier.Session, decrypt))
			}
		}
		view.Names, view.Nicknames = noteNames(group, names, forStandIn)

		view.Paragraphs = nil
		for _, note := range markedtext.OpenNotes(group, meeting, decrypt) {
			if forStandIn {
				note.Today = withHiddenNamesAsTyped(group, note)
			}
			if note.HasText() {
				view.Paragraphs = append(view.Paragraphs, notebookParagraph(note, note.Today))
			}
		}
	})
}

// withHiddenNamesAsTyped keeps a stand-in from learning the present name of a member who hides it, by typing a former one.
func withHiddenNamesAsTyped(group *initiative.State, note markedtext.Note) markedtext.Text {
	hidesName := func(person string) bool { return group.SaysNo(person, initiative.NameInMinutes) }
	typed := note.Names.Mark(note.Stored)
	text, revealsName := note.Names.WithNewNames(typed), false
	for i, run := range typed {
		if run.Typed != text[i].Typed && slices.ContainsFunc(run.People, hidesName) {
			text[i], revealsName = run, true
		}
	}

	if !revealsName {
		return note.Today
	}
	return text
}

func notebookParagraph(note markedtext.Note, text markedtext.Text) *apiv1.NotebookParagraph {
	return &apiv1.NotebookParagraph{
		Id: note.ID, Item: note.Item, Version: note.Version, By: note.By, CopyOf: note.CopyOf,
		Text: text.Typed(), Runs: text.Runs(), Layout: note.Layout,
	}
}

func notQuoted(group *initiative.State) (people []string) {
	privacy := audience.Minutes.Privacy(group)
	for _, member := range group.Members {
		if privacy(member.Participant) == markedtext.Withheld {
			people = append(people, member.Participant)
		}
	}
	return people
}

var nameInMinutes = map[markedtext.Privacy]apiv1.NameInMinutes{
	markedtext.Named:     apiv1.NameInMinutes_NAME_IN_MINUTES_SHOWN,
	markedtext.Anonymous: apiv1.NameInMinutes_NAME_IN_MINUTES_ANONYMOUS,
	markedtext.Withheld:  apiv1.NameInMinutes_NAME_IN_MINUTES_SENTENCE_WITHHELD,
}

// noteNames gives a stand-in no form that can mean a member who hides her name, and so leaves it to the gateway. Her screen
// would otherwise mark it as the namesake alone, and the hidden member's wishes would not apply.
func noteNames(group *initiative.State, known *markedtext.Names, forStandIn bool) (names, nicknames []*apiv1.NoteName) {
	privacy := audience.Minutes.Privacy(group)
	hidesName := func(person string) bool { return group.SaysNo(person, initiative.NameInMinutes) }
	for _, form := range known.Forms() {
		if forStandIn && slices.ContainsFunc(form.People, hidesName) {
			continue
		}

		name := &apiv1.NoteName{Text: form.Text, Participants: form.People, NeedsCapital: form.NeedsCapital}
		if !forStandIn {
			name.InMinutes = nameInMinutes[markedtext.Strictest(form.People, privacy)]
		}

		switch {
		case !form.IsNickname:
			names = append(names, name)
		case !known.IsOutdated(form):
			nicknames = append(nicknames, name)
		}
	}

	return names, nicknames
}

func getNotes(ctx context.Context, ws *store.Workspace, req *apiv1.GetNotesRequest) (*apiv1.NotesView, error) {
	meeting, group, seq, err := readWithInitiative(ctx, ws, req.Session)
	if err != nil {
		return nil, err
	}

	reader, id := audience.From(ctx), audience.Group{Workspace: ws.ID, Initiative: tables.InitiativeID(req.Session)}
	if req.ForMinutes {
		reader = audience.From(audience.ForMinutes(ctx))
	}

	var view *apiv1.NotesView
	err = ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		view = notesView(group, reader.Notes(id, group, meeting, decrypt))
		view.Sequence = seq
	})
	return view, err
}

var noteGaps = map[markedtext.Privacy]apiv1.NoteGap{
	markedtext.Anonymous: apiv1.NoteGap_NOTE_GAP_NAME, markedtext.Withheld: apiv1.NoteGap_NOTE_GAP_SENTENCE,
}

func notesView(group *initiative.State, notes []audience.Note) *apiv1.NotesView {
	view := &apiv1.NotesView{}
	for _, note := range notes {
		paragraph := &apiv1.NoteParagraph{Id: note.ID, Item: note.Item}
		for _, part := range note.Parts {
			paragraph.Parts = append(paragraph.Parts, &apiv1.NotePart{
				Text: part.Text, Gap: noteGaps[part.Gap], Bold: part.Style.Bold, Link: part.Style.Link,
			})
		}
		if len(note.Parts) > 0 && !note.Parts.IsWithheld() {
			paragraph.Layout = note.Layout
		}
		if len(paragraph.Parts) == 0 {
			paragraph.Parts = []*apiv1.NotePart{{Gap: apiv1.NoteGap_NOTE_GAP_ERASED}}
		}
		view.Paragraphs = append(view.Paragraphs, paragraph)

		if note.Item == session.Later {
			paragraph.AddedAt = present.Time(note.RecordedAt)
		} else if writer := group.CanonicalID(note.By); writer != "" && !slices.Contains(view.WrittenBy, writer) {
			view.WrittenBy = append(view.WrittenBy, writer)
		}
	}

	return view
}

// listNamedPeople returns the members of all groups if the request names no group and no meeting.
func listNamedPeople(ctx context.Context, ws *store.Workspace, req *apiv1.NamedPeopleRequest) (*apiv1.NamedPeople, error) {
	groups, err := namedGroups(ctx, ws, cmp.Or(req.Initiative, tables.InitiativeID(req.Session)))
	if err != nil {
		return nil, err
	}
	meeting, err := ws.Loader(ctx)(aggregate.Key{Kind: aggregate.Session, ID: req.Session})
	if err != nil {
		return nil, err
	}

	resp := &apiv1.NamedPeople{}
	var texts []ownedText
	if len(groups) == 1 {
		resp.Erased = erasedMembers(groups[0].Initiative)
		if texts, err = requestedTexts(ctx, ws, groups[0], req); err != nil {
			return nil, err
		}
	}

	var people []markedtext.Person
	for _, group := range groups {
		roster, err := ws.Roster(ctx, group)
		if err != nil {
			return nil, err
		}
		people = append(people, markedtext.Members(group.Initiative, meeting.Session, roster.Name)...)
	}
	for _, person := range people {
		nameKey, _ := hex.DecodeString(person.NameKey)
		resp.People = append(resp.People, &apiv1.NamedPerson{
			Participant: person.ID, Name: person.Name, Distance: uint32(person.Distance), NameKey: nameKey,
		})
	}

	decrypter := ws.Decrypter().KeepingMarks()
	return resp, decrypter.Build(ctx, func(decrypt present.Decrypt) {
		if len(texts) > 0 {
			resp.Texts = storedTexts(texts, req, groups[0].Initiative, markedtext.NewNames(people), decrypter)
		}
		if len(req.Paragraphs) > 0 && len(groups) == 1 {
			resp.Paragraphs = earlierWordings(markedtext.OpenNotes(groups[0].Initiative, meeting.Session, decrypt), req.Paragraphs)
		}
	})
}

// earlierWordings lists a paragraph twice if a member in it has taken another name, because its corrector may have read
// either.
func earlierWordings(notes []markedtext.Note, ids []string) (paragraphs []*apiv1.NotebookParagraph) {
	for _, note := range notes {
		if !note.HasText() || !slices.Contains(ids, note.ID) {
			continue
		}

		paragraphs = append(paragraphs, notebookParagraph(note, note.Today))
		if note.Stored.Typed() != note.Today.Typed() {
			paragraphs = append(paragraphs, notebookParagraph(note, note.Stored))
		}
	}
	return paragraphs
}

func namedGroups(ctx context.Context, ws *store.Workspace, id string) ([]*aggregate.Aggregate, error) {
	if id == "" {
		return ws.ListAll(ctx, aggregate.Initiative)
	}
	group, err := ws.Get(ctx, aggregate.Initiative, id)
	return []*aggregate.Aggregate{group}, err
}

package session

import (
	"regexp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles the notes of a session (docs/rules/notes.md). The ledger cannot read them, so it cannot merge two
// changes of one paragraph. It keeps both.

const (
	// maxEdits limits one TakeNotes. A client sends a longer pasted text in several commands.
	maxEdits = 100
	// maxParagraphs limits the paragraphs of a session, including removed ones.
	maxParagraphs = 2000
	// maxNotesBytes limits the sealed notes of a session. It suffices for about a hundred printed pages.
	maxNotesBytes = 400_000

	maxDepth, maxBlankLines, maxFirstNumber = 8, 9, 9999
)

// Opening and Closing take the place of an item's id for the notes before and after all items.
const (
	Opening = "opening"
	Closing = "closing"
)

var paragraphID = regexp.MustCompile(`^[a-z0-9-]{1,64}$`)

// Paragraph is one paragraph of the notes on an item.
type Paragraph struct {
	ID, Item string
	// CopyOf is the paragraph of which this is a second wording, or empty.
	CopyOf string
	// Version is the id of the commit in which a writer last changed or removed the paragraph.
	Version string
	// Text has U+FFFC in place of each of the Names.
	Text  decider.Words
	Names []NameInNotes
	// Layout is nil for plain text. It must not be modified.
	Layout *eventv1.ParagraphLayout
	// By is the last writer, or empty.
	By         string
	RecordedAt time.Time
	// A Removed paragraph keeps its position, because a writer without a connection may still refer to it.
	Removed, Forgotten bool
	// wasMoved is true if the paragraph was written under another item, which a writer may still name.
	wasMoved bool
}

// NameInNotes is a member's name in a paragraph.
type NameInNotes struct {
	Participant string
	Name        decider.Words
	Positions   []uint32
	// NicknameFor is the id of the key of the name that a nickname stands for.
	NicknameFor []byte
}

// NamedPeople returns whom the paragraph names, or named until it was deleted.
func (p Paragraph) NamedPeople() (people []string) {
	for _, name := range p.Names {
		people = append(people, name.Participant)
	}
	return people
}

// HasText reports whether the paragraph was neither removed nor deleted.
func (p Paragraph) HasText() bool { return !p.Removed && !p.Forgotten }

func (p Paragraph) keys() [][]byte {
	keys := decider.Keys(p.Text.Sealed)
	for _, name := range p.Names {
		keys = append(keys, decider.Keys(name.Name.Sealed)...)
	}
	return keys
}

func (s *State) paragraphIndex(id string) int {
	return slices.IndexFunc(s.Notes, func(p Paragraph) bool { return p.ID == id })
}

func (s *State) notesBytes() (size int) {
	for _, p := range s.Notes {
		size += len(p.Text.Sealed.GetCiphertext())
	}
	return size
}

func (s *State) takeNotes(
	cmd *commandv1.Command, roll decision.Roll, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	c := cmd.GetTakeNotes()
	if err := s.checkNotesWritable(c, cmd.Actor); err != nil {
		return nil, err
	}

	var events []*eventv1.Event
	edited := &State{Notes: slices.Clone(s.Notes)}
	for i, edit := range c.Edits {
		isRepeated := slices.ContainsFunc(c.Edits[:i], func(e *commandv1.ParagraphEdit) bool {
			return e.Paragraph == edit.Paragraph
		})
		if isRepeated || !paragraphID.MatchString(edit.Paragraph) || !isValidLayout(edit.Layout) {
			return nil, decider.Refuse("session/notes-malformed")
		}
		for _, name := range edit.Names {
			if err := checkEnrolled(roll, name.Participant); err != nil {
				return nil, err
			}
		}

		fact, err := edited.editParagraph(c.Item, edit, cmd.Id+"-"+strconv.Itoa(i), isClerk(cmd.Actor))
		if err != nil {
			return nil, err
		}
		if fact != nil {
			event := eventv1.NewEvent(at, fact)
			edited.evolveNotes(decider.Fact{Commit: cmd.Id, Actor: cmd.Actor, Event: event})
			events = append(events, event)
		}
	}

	switch {
	case len(edited.Notes) > maxParagraphs:
		return nil, decider.Refuse("session/notes-too-many",
			"count", strconv.Itoa(len(edited.Notes)), "most", strconv.Itoa(maxParagraphs))
	case edited.notesBytes() > max(maxNotesBytes, s.notesBytes()) && !isClerk(cmd.Actor):
		return nil, decider.Refuse("session/notes-too-long",
			"count", strconv.Itoa((edited.notesBytes()+999)/1000), "most", strconv.Itoa(maxNotesBytes/1000))
	}

	return s.endingApproval(events, cmd.Actor), nil
}

var numberings = []string{"", "1.", "1)", "a.", "a)", "A.", "A)", "i.", "i)", "I.", "I)"}

func isValidLayout(layout *eventv1.ParagraphLayout) bool {
	_, isKnownKind := eventv1.ParagraphKind_name[int32(layout.GetKind())]
	return isKnownKind && layout.GetDepth() <= maxDepth && layout.GetBlankLines() <= maxBlankLines &&
		layout.GetFirstNumber() <= maxFirstNumber && slices.Contains(numberings, layout.GetNumbering())
}

// endingApproval returns events, followed by the end of the approval if an import corrects approved minutes with them.
func (s *State) endingApproval(events []*eventv1.Event, actor *eventv1.Actor) []*eventv1.Event {
	if len(events) == 0 || !s.MinutesApproved() || !isImport(actor) {
		return events
	}
	return append(events, eventv1.NewEvent(events[0].OccurredAt, &eventv1.ApprovalEnded{}))
}

func isImport(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
}

// isClerk reports whether a paragraph is written by the clerk, who only cuts out the name of a person before erasing it.
func isClerk(actor *eventv1.Actor) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_CLERK
}

func (s *State) checkNotesWritable(c *commandv1.TakeNotes, actor *eventv1.Actor) error {
	hasNotes := slices.ContainsFunc(s.Notes, func(p Paragraph) bool {
		isEdited := func(edit *commandv1.ParagraphEdit) bool { return edit.Paragraph == p.ID }
		return p.Item == c.Item || p.wasMoved && slices.ContainsFunc(c.Edits, isEdited)
	})
	switch {
	case len(c.Edits) == 0 || len(c.Edits) > maxEdits:
		return decider.Refuse("session/notes-malformed")
	case isClerk(actor) && hasNotes:
		return nil
	case s.Phase == CalledOff:
		return decider.Refuse("session/called-off")
	case s.Phase == Prepared:
		return decider.Refuse("session/not-open")
	case c.Item == Later && s.MinutesApproved() && !slices.ContainsFunc(c.Edits, s.editsMinutes):
		return nil
	case s.MinutesApproved() && !isImport(actor):
		return decider.Refuse("session/notes-approved")
	case !hasNotes && !slices.Contains(s.Items, c.Item) && c.Item != Opening && c.Item != Closing:
		return decider.Refuse("session/not-on-the-agenda", "item", c.Item)
	}
	return nil
}

func (s *State) editsMinutes(edit *commandv1.ParagraphEdit) bool {
	return slices.ContainsFunc(s.Notes, func(p Paragraph) bool {
		return p.Item != Later && (p.ID == edit.Paragraph || p.CopyOf == edit.Paragraph)
	})
}

// editParagraph returns the event for one edit, or nil. copyID names the copy if the edit needs one.
func (s *State) editParagraph(
	item string, edit *commandv1.ParagraphEdit, copyID string, byClerk bool,
) (proto.Message, error) {
	// A writer who was offline does not know that an earlier edit of hers became a copy.
	i := slices.IndexFunc(s.Notes, func(p Paragraph) bool {
		return edit.Base != "" && p.Version == edit.Base && (p.ID == edit.Paragraph || p.CopyOf == edit.Paragraph)
	})
	isStale := i < 0
	if isStale {
		i = s.paragraphIndex(edit.Paragraph)
	}
	if i >= 0 && s.Notes[i].wasMoved {
		item = s.Notes[i].Item
	}
	if i >= 0 && s.Notes[i].Item != item {
		return nil, decider.Refuse("session/notes-malformed")
	}

	removes := edit.Text.GetSealed() == nil
	if (removes || byClerk) && (isStale || !s.Notes[i].HasText()) {
		return nil, nil
	}
	if removes {
		return &eventv1.ParagraphRemoved{Paragraph: s.Notes[i].ID, DestroyedKeys: s.Notes[i].keys()}, nil
	}

	written := &eventv1.ParagraphWritten{
		Paragraph: edit.Paragraph, Item: item, Text: edit.Text.GetSealed(), Layout: proto.CloneOf(edit.Layout),
	}
	for _, name := range edit.Names {
		written.Names = append(written.Names, &eventv1.NameWritten{
			Participant: name.Participant, Name: name.Name.GetSealed(), Positions: name.Positions, NicknameFor: name.NicknameFor,
		})
	}

	switch {
	case i < 0:
		written.After = s.predecessor(item, edit.After)
	case s.Notes[i].Forgotten:
		return nil, decider.Refuse("session/notes-forgotten")
	case isStale && !s.Notes[i].Removed:
		written.Paragraph, written.CopyOf, written.After = copyID, edit.Paragraph, s.predecessor(item, edit.Paragraph)
		if written.Layout != nil && s.Notes[i].Layout.GetKeptOut() { // the writer could not know
			written.Layout.KeptOut = true
		}
	default:
		written.Paragraph, written.DestroyedKeys = s.Notes[i].ID, s.Notes[i].keys()
	}

	return written, nil
}

// predecessor returns the paragraph that a new one follows, if its writer put it after the given one: the last copy of
// that one, or the item's last paragraph if it is unknown.
func (s *State) predecessor(item, after string) (id string) {
	if after == "" {
		return ""
	}

	var last string
	for _, p := range s.Notes {
		if p.Item != item {
			continue
		}
		last = p.ID
		if p.ID == after || p.CopyOf == after {
			id = p.ID
		}
	}

	if id == "" {
		return last
	}
	return id
}

func (s *State) forgetNotes(c *commandv1.ForgetNotes) (proto.Message, error) {
	if c.Reason.GetSealed() == nil {
		return nil, decider.Refuse("item/reason-missing")
	}
	if len(c.Paragraphs) == 0 || slices.ContainsFunc(c.Paragraphs, func(id string) bool { return s.paragraphIndex(id) < 0 }) {
		return nil, decider.Refuse("session/notes-unknown")
	}

	forgotten := &eventv1.NotesForgotten{Reason: c.Reason.GetSealed()}
	for _, p := range s.Notes {
		if p.HasText() && slices.Contains(c.Paragraphs, p.ID) {
			forgotten.Paragraphs = append(forgotten.Paragraphs, p.ID)
			forgotten.DestroyedKeys = append(forgotten.DestroyedKeys, p.keys()...)
		}
	}

	if len(forgotten.Paragraphs) == 0 {
		return nil, nil
	}
	return forgotten, nil
}

func (s *State) postponeItem(
	c *commandv1.PostponeItem, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	switch {
	case s.Phase != Open && s.Phase != Closed:
		return nil, s.RequireOpen()
	case s.MinutesApproved() && !isImport(actor):
		return nil, decider.Refuse("session/notes-approved")
	case !slices.Contains(s.Items, c.Item):
		return nil, decider.Refuse("session/not-on-the-agenda", "item", c.Item)
	case slices.Contains(s.Postponed, c.Item) != c.Undo:
		return nil, nil
	}
	return s.endingApproval(decider.Events(at, &eventv1.ItemPostponed{Item: c.Item, Undone: c.Undo}), actor), nil
}

// evolveNotes reports whether f changed what the minutes say. Events of a paragraph can be missing, because a reading
// as of a time skips those that occurred later.
func (s *State) evolveNotes(f decider.Fact) bool {
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_ParagraphWritten:
		s.evolveParagraph(e.ParagraphWritten, f)
		return !isClerk(f.Actor)
	case *eventv1.Event_ParagraphRemoved:
		if i := s.paragraphIndex(e.ParagraphRemoved.Paragraph); i >= 0 {
			p := &s.Notes[i]
			p.Removed, p.Version, p.Text, p.Names = true, f.Commit, decider.Words{}, nil
		}
	case *eventv1.Event_NotesForgotten:
		for i := range s.Notes {
			if p := &s.Notes[i]; slices.Contains(e.NotesForgotten.Paragraphs, p.ID) {
				// Whom it named still decides whether the list below it is withheld.
				p.Forgotten, p.Text, p.Names = true, decider.Words{}, slices.Clone(p.Names)
				for j, name := range p.Names {
					p.Names[j] = NameInNotes{Participant: name.Participant}
				}
			}
		}
	case *eventv1.Event_ItemPostponed:
		s.Postponed = slices.DeleteFunc(slices.Clone(s.Postponed), func(id string) bool { return id == e.ItemPostponed.Item })
		if !e.ItemPostponed.Undone {
			s.Postponed = append(s.Postponed, e.ItemPostponed.Item)
		}
	default:
		return false
	}
	return true
}

func (s *State) evolveParagraph(e *eventv1.ParagraphWritten, f decider.Fact) {
	i := s.paragraphIndex(e.Paragraph)
	if i < 0 {
		i = s.paragraphIndex(e.After) + 1
		s.Notes = slices.Insert(s.Notes, i, Paragraph{ID: e.Paragraph, Item: e.Item, CopyOf: e.CopyOf})
	}

	p := &s.Notes[i]
	p.Removed, p.Text, p.Names, p.Layout = false, f.SealedText("text", e.Text), nil, e.Layout
	for _, name := range e.Names {
		p.Names = append(p.Names, NameInNotes{
			Participant: name.Participant, Name: f.SealedText("name", name.Name), Positions: name.Positions,
			NicknameFor: name.NicknameFor,
		})
	}

	if !isClerk(f.Actor) {
		p.Version, p.By, p.RecordedAt = f.Commit, f.Actor.GetParticipant(), f.RecordedAt
	}
}

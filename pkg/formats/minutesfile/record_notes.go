package minutesfile

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/usertext"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// maxEditsPerCommand is the number of paragraphs that one TakeNotes may hold.
const maxEditsPerCommand = 100

// RecordedParagraph is a paragraph of the notes in the event log.
type RecordedParagraph struct {
	ID, Version string
	// Typed has all names. Shown is what an export has. Both are empty if the paragraph has no text any more.
	Typed, Shown string
	// Forgotten marks a paragraph that was deleted for good.
	Forgotten bool `json:",omitempty"`
	HasLayout bool `json:",omitempty"`
	// HasWithheldWords is true if Shown lacks more than names.
	HasWithheldWords bool `json:",omitempty"`
}

func (r *Record) paragraphs(decrypt Open) (byItem map[string][]RecordedParagraph, markedByID map[string]markedtext.Text) {
	notes := markedtext.OpenNotes(r.Initiative, r.Session, decrypt)
	shown := markedtext.ShowNotes(notes, audience.MinutesFile.Privacy(r.Initiative))
	markedtext.CloseUp(r.Session, notes, shown)
	bullets := markedtext.Bullets(notes, shown)
	markedByID = make(map[string]markedtext.Text, len(notes))
	for i, note := range notes {
		markedByID[note.ID] = note.Today
		appendToMap(&byItem, notesKey(note.Item), RecordedParagraph{
			ID: note.ID, Version: note.Version, Forgotten: note.Forgotten,
			Typed: note.Stored.Typed(), Shown: bullets[i] + shown[i].String(), HasLayout: note.Layout != nil,
			HasWithheldWords: slices.ContainsFunc(shown[i], func(part markedtext.Part) bool { return part.Gap == markedtext.Withheld }),
		})
	}

	return byItem, markedByID
}

// notesKey returns the short id of an item. The key of the notes outside all items can be no item's id.
func notesKey(item string) string {
	if item == session.Opening || item == session.Closing {
		return ":" + item
	}
	return localIDOf(item)
}

func shownTexts(paragraphs []RecordedParagraph) (texts []string) {
	for _, p := range paragraphs {
		if p.Shown != "" {
			texts = append(texts, p.Shown)
		}
	}
	return texts
}

func (p *importPlan) recordNotes(item, recorded Item, path string) {
	if item.Postponed != recorded.Postponed {
		p.add(path+".postponed", p.openedAt, &commandv1.PostponeItem{
			Workspace: p.workspaceID(), Session: p.sessionID(), Item: p.itemID(item.ID), Undo: !item.Postponed,
		})
	}

	p.recordParagraphs(p.itemID(item.ID), item.Notes, path+".notes")
}

func (p *importPlan) recordOuterNotes() {
	p.recordParagraphs(session.Opening, p.file.OpeningNotes, "opening_notes")
	p.recordParagraphs(session.Closing, p.file.ClosingNotes, "closing_notes")
}

func (p *importPlan) recordParagraphs(item string, texts []string, path string) {
	for edits := range slices.Chunk(p.editNotes(notesKey(item), texts), maxEditsPerCommand) {
		p.add(path, p.openedAt, &commandv1.TakeNotes{Workspace: p.workspaceID(), Session: p.sessionID(), Item: item, Edits: edits})
	}
}

// editNotes keeps each recorded paragraph that the file repeats, as typed or as exported, writes the file's others and
// removes the rest, except those that an export omits. Only a current file removes all notes, or changes those of which
// a part was deleted.
func (p *importPlan) editNotes(key string, texts []string) (edits []*commandv1.ParagraphEdit) {
	recorded := p.baseline.Notes[key]
	mayBeOlder := len(texts) == 0 || slices.ContainsFunc(recorded, func(r RecordedParagraph) bool { return r.Forgotten })
	if mayBeOlder && !p.baseline.IsCurrent {
		return nil
	}

	remove := func(paragraphs []RecordedParagraph) {
		for _, r := range paragraphs {
			if r.Typed != "" && (r.Shown != "" || !p.baseline.IsCurrent) {
				edits = append(edits, &commandv1.ParagraphEdit{Paragraph: r.ID, Base: r.Version})
			}
		}
	}

	var replaced markedtext.Text
	for _, r := range recorded {
		if !slices.ContainsFunc(texts, r.equals) {
			replaced = replaced.Append(p.baseline.MarkedNotes[r.ID]).Append(markedtext.Plain("\n"))
		}
	}

	names, rest, previous := p.names(), recorded, ""
	for i, text := range texts {
		text = usertext.Text(text)
		if strings.TrimSpace(text) == "" {
			continue
		}

		if kept := slices.IndexFunc(rest, func(r RecordedParagraph) bool { return r.equals(text) }); kept >= 0 {
			remove(rest[:kept])
			previous, rest = rest[kept].ID, rest[kept+1:]
			continue
		}

		edit := &commandv1.ParagraphEdit{Paragraph: paragraphID(key, len(recorded)+i), After: previous}
		for slices.ContainsFunc(recorded, func(r RecordedParagraph) bool { return r.ID == edit.Paragraph }) {
			edit.Paragraph = paragraphID(edit.Paragraph, i)
		}
		if slices.ContainsFunc(recorded, func(r RecordedParagraph) bool { return r.HasLayout }) {
			edit.Layout = &eventv1.ParagraphLayout{}
		}
		names.Mark(markedtext.Carry(replaced, markedtext.PlainNote(text))).Fill(edit)
		edits, previous = append(edits, edit), edit.Paragraph
	}
	remove(rest)

	return edits
}

// lostParagraphs finds the notes in which a current file changes a paragraph whose words the export has only in part.
func lostParagraphs(f *File, recorded *Recorded) (problems Problems) {
	check := func(key, path string, texts []string) {
		isLost := func(r RecordedParagraph) bool {
			return r.HasWithheldWords && r.Shown != "" && r.Typed != "" && !slices.ContainsFunc(texts, r.equals)
		}
		if recorded.IsCurrent && slices.ContainsFunc(recorded.Notes[key], isLost) {
			problems = append(problems, f.problemAt(path, "minutes/withheld-words"))
		}
	}

	check(notesKey(session.Opening), "opening_notes", f.OpeningNotes)
	for i, item := range f.Items {
		check(item.ID, itemPath(i)+".notes", item.Notes)
	}
	check(notesKey(session.Closing), "closing_notes", f.ClosingNotes)
	return problems
}

// equals reports whether a file's text is this paragraph. Either may have a gap where the other has words, because
// consents change and names are erased between an export and an import.
func (r RecordedParagraph) equals(text string) bool {
	fills := func(text string) bool { return markedtext.Fills(text, r.Typed) || markedtext.Fills(r.Typed, text) }
	return r.Typed != "" && (fills(text) || text == r.Shown || r.HasLayout && fills(markedtext.WithoutBullet(text)))
}

// paragraphID derives an id from the item's, which can be too long or have capitals.
func paragraphID(itemID string, number int) string {
	hash := sha256.Sum256([]byte(itemID))
	return hex.EncodeToString(hash[:6]) + "-" + strconv.Itoa(number)
}

func (p *importPlan) names() *markedtext.Names { return markedtext.NewNames(p.people()) }

func (p *importPlan) people() (people []markedtext.Person) {
	for _, id := range slices.Sorted(maps.Keys(p.baseline.Members)) {
		if member := p.baseline.Members[id]; member.Body == "" {
			people = append(people, markedtext.Person{ID: member.Participant, Name: member.Name, Distance: 1})
		}
	}
	for _, participant := range p.file.Participants {
		if participant.Body == "" {
			name := cmp.Or(participant.Name, p.baseline.Members[participant.ID].Name)
			people = append(people, markedtext.Person{ID: p.pseudonyms[participant.ID], Name: name})
		}
	}
	return people
}

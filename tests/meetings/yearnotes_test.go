package meetings

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// This file writes notes in each meeting of the drawn year, and corrects them after whatever happens to their people. It
// draws from a source of its own, so that it changes no other step.

// Each paragraph ends with a word whose last letter the corrections change.
const typo, otherTypo = "refusa", "refuso"

func (y *drawnYear) takeNotes() {
	random := rand.New(rand.NewPCG(uint64(y.steps), 69))
	command := &commandv1.TakeNotes{Workspace: DSM, Session: y.current.id, Item: "opening"}
	add := func(layout *eventv1.ParagraphLayout, runs ...*commandv1.TextRun) {
		command.Edits = append(command.Edits, &commandv1.ParagraphEdit{
			Paragraph: fmt.Sprint("p", len(command.Edits)), After: "the-last", Layout: layout,
			Text: &commandv1.Text{Runs: append(runs, &commandv1.TextRun{Text: " " + typo + "."})},
		})
	}

	// A dismissed name stays after its namesake's erasure, so it stands where the readers expect lasting names.
	add(&eventv1.ParagraphLayout{}, &commandv1.TextRun{Text: "Sarà al massimo (anche con "},
		&commandv1.TextRun{Text: strings.Fields(pickOne(random, y.members()).name())[0], NotAName: true},
		&commandv1.TextRun{Text: ") 50 euro", Bold: true})

	for i, person := range y.members() {
		name := &commandv1.TextRun{Text: person.name(), Name: &commandv1.NameMark{Participants: []string{person.id}}}
		if random.IntN(2) == 0 {
			name.Text, name.Name.Nickname = fmt.Sprint("Nomignolo", i), true
		}
		add(&eventv1.ParagraphLayout{KeptOut: random.IntN(6) == 0, BlankLines: uint32(random.IntN(2))},
			&commandv1.TextRun{Text: "Piove. Parla "}, name)
		add(&eventv1.ParagraphLayout{Kind: eventv1.ParagraphKind(random.IntN(len(eventv1.ParagraphKind_name))), Depth: 1},
			&commandv1.TextRun{Text: "la terapia", Link: "https://example.org/", KeptOut: random.IntN(6) == 0})
	}
	y.noteSequence(MustCallAs[commandv1.Receipt](y.noteTaker, command))

	loaded := y.typedNotes(y.current)
	for i, edit := range command.Edits {
		want := &apiv1.NotebookParagraph{Runs: edit.Text.Runs, Layout: edit.Layout}
		got := &apiv1.NotebookParagraph{Runs: loaded[i].Runs, Layout: loaded[i].Layout}
		if d := cmp.Diff(want, got, protocmp.Transform()); d != "" {
			y.t.Errorf("after step %d, paragraph %d after saving and loading (-want +got):\n%s", y.steps, i, d)
		}
	}
	y.current.unmarkedNote = loaded[0].Text
}

func (y *drawnYear) typedNotes(meeting *modelMeeting) []*apiv1.NotebookParagraph {
	return MustCallAs[apiv1.NotebookView](y.noteTaker, &apiv1.GetNotebookRequest{Workspace: DSM, Session: meeting.id}).Paragraphs
}

func (y *drawnYear) printedNotes(meeting *modelMeeting) (paragraphs []string) {
	request := &apiv1.GetNotesRequest{Workspace: DSM, Session: meeting.id, ForMinutes: true}
	for _, paragraph := range MustCallAs[apiv1.NotesView](y.devices[y.reader], request).Paragraphs {
		var text strings.Builder
		for _, part := range paragraph.Parts {
			text.WriteString(part.Text)
			if part.Gap != apiv1.NoteGap_NOTE_GAP_UNSPECIFIED {
				text.WriteString(part.Gap.String())
			}
		}
		paragraphs = append(paragraphs, strings.ReplaceAll(text.String(), otherTypo, typo))
	}
	return paragraphs
}

// correctLetters changes a letter in every paragraph of every draft: as the editor does, or in plain text as a program.
func (y *drawnYear) correctLetters() {
	correct := strings.NewReplacer(typo, otherTypo, otherTypo, typo).Replace
	for n, meeting := range matching(y.meetings, func(m *modelMeeting) bool { return m.unmarkedNote != "" }) {
		before := y.printedNotes(meeting)
		if before[0] != meeting.unmarkedNote {
			y.t.Errorf("after step %d, the minutes print %q, want it as typed: %q", y.steps, before[0], meeting.unmarkedNote)
		}

		command := &commandv1.TakeNotes{Workspace: DSM, Session: meeting.id, Item: "opening"}
		for i, paragraph := range y.typedNotes(meeting) {
			edit := &commandv1.ParagraphEdit{Paragraph: paragraph.Id, Base: paragraph.Version, Text: ClearText(correct(paragraph.Text))}
			if hasKeptOutWords := paragraph.Runs[0].KeptOut; hasKeptOutWords || (i/2+n+y.steps)%2 == 0 {
				corrected := proto.CloneOf(paragraph)
				last := corrected.Runs[len(corrected.Runs)-1]
				last.Text = correct(last.Text)
				edit.Text, edit.Layout = &commandv1.Text{Runs: corrected.Runs}, corrected.Layout
			}
			command.Edits = append(command.Edits, edit)
		}
		if len(command.Edits) == 0 { // approved
			continue
		}

		y.noteSequence(MustCallAs[commandv1.Receipt](y.noteTaker, command))
		if d := cmp.Diff(before, y.printedNotes(meeting)); d != "" {
			y.t.Errorf("after step %d, correcting a letter changed the minutes of %s (-before +after):\n%s", y.steps, meeting.id, d)
		}
	}
}

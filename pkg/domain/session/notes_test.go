package session_test

import (
	"fmt"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	notesAgenda  = &eventv1.AgendaSet{Items: []string{"i1", "i2"}}
	firstWritten = &eventv1.ParagraphWritten{Paragraph: "a", Item: "i1", Text: sealed}
	notesAdopted = &eventv1.MinutesAdopted{ApprovedAt: decidertest.At(decidertest.Now, closed).OccurredAt}
	oneKey       = [][]byte{[]byte("key")}
)

func edit(edits ...*commandv1.ParagraphEdit) *commandv1.Command {
	cmd := decidertest.Command(&commandv1.TakeNotes{Item: "i1", Edits: edits})
	cmd.Id = "mine"
	return cmd
}

func TestNotesAreWritableFromOpeningToApproval(t *testing.T) {
	t.Parallel()

	write := edit(&commandv1.ParagraphEdit{Paragraph: "a", Text: words})
	scenario(t).Given(prepared, notesAgenda).When(write).Refused("session/not-open")
	scenario(t).Given(prepared, opened).When(write).Refused("session/not-on-the-agenda")
	scenario(t).Given(prepared, notesAgenda, opened).When(write).Then(firstWritten)
	scenario(t).Given(prepared, notesAgenda, opened, closed).When(write).Then(firstWritten)
	scenario(t).Given(prepared, notesAgenda, opened, closed, notesAdopted).When(write).Refused("session/notes-approved")
}

func TestTwoWritersOfAParagraphKeepBothTexts(t *testing.T) {
	t.Parallel()

	given := scenario(t).Given(prepared, notesAgenda, opened, firstWritten)
	given.When(edit(&commandv1.ParagraphEdit{Paragraph: "a", Base: "c4", Text: words})).
		Then(&eventv1.ParagraphWritten{Paragraph: "a", Item: "i1", Text: sealed, DestroyedKeys: oneKey})
	given.When(edit(&commandv1.ParagraphEdit{Paragraph: "a", Base: "c4"})).
		Then(&eventv1.ParagraphRemoved{Paragraph: "a", DestroyedKeys: oneKey})

	changed := given.Given(firstWritten)
	copied := &eventv1.ParagraphWritten{Paragraph: "mine-0", Item: "i1", After: "a", CopyOf: "a", Text: sealed}
	changed.When(edit(&commandv1.ParagraphEdit{Paragraph: "a", Base: "c4", Text: words})).Then(copied)
	changed.When(edit(&commandv1.ParagraphEdit{Paragraph: "a", Base: "c4"})).Then()
	changed.Given(copied).When(edit(&commandv1.ParagraphEdit{Paragraph: "a", Base: "c6", Text: words})).
		Then(&eventv1.ParagraphWritten{Paragraph: "mine-0", Item: "i1", Text: sealed, DestroyedKeys: oneKey})

	given.Given(&eventv1.ParagraphRemoved{Paragraph: "a"}).
		When(edit(&commandv1.ParagraphEdit{Paragraph: "a", Base: "c4", Text: words})).Then(firstWritten)
}

func TestNotesHaveLimits(t *testing.T) {
	t.Parallel()

	given := scenario(t).Given(prepared, notesAgenda, opened)
	one := &commandv1.ParagraphEdit{Paragraph: "a", Text: words}
	given.When(edit()).Refused("session/notes-malformed")
	given.When(edit(one, one)).Refused("session/notes-malformed")
	given.When(edit(&commandv1.ParagraphEdit{Paragraph: "Ada", Text: words})).Refused("session/notes-malformed")

	long := &eventv1.ParagraphWritten{Paragraph: "b", Item: "i1", Text: &eventv1.Sealed{Ciphertext: make([]byte, 400_000)}}
	short := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{Ciphertext: []byte("x")}}}
	given.Given(long).When(edit(&commandv1.ParagraphEdit{Paragraph: "a", Text: short})).Refused("session/notes-too-long")

	var many []proto.Message
	for i := range 2000 {
		many = append(many, &eventv1.ParagraphWritten{Paragraph: fmt.Sprint("p", i), Item: "i1"})
	}
	given.Given(decidertest.By(nil, many...)).When(edit(one)).Refused("session/notes-too-many")
}

func TestForgottenNotesCannotComeBack(t *testing.T) {
	t.Parallel()

	forget := &commandv1.ForgetNotes{Paragraphs: []string{"a"}, Reason: words}
	forgotten := &eventv1.NotesForgotten{Paragraphs: []string{"a"}, Reason: sealed, DestroyedKeys: oneKey}
	given := scenario(t).Given(prepared, notesAgenda, opened, firstWritten, closed)

	given.Given(notesAdopted).When(forget).Then(forgotten)
	given.Given(forgotten).When(forget).Then()
	given.Given(forgotten).When(edit(&commandv1.ParagraphEdit{Paragraph: "a", Base: "c4", Text: words})).
		Refused("session/notes-forgotten")
	given.When(&commandv1.ForgetNotes{Paragraphs: []string{"b"}, Reason: words}).Refused("session/notes-unknown")
	given.When(&commandv1.ForgetNotes{Paragraphs: []string{"a"}}).Refused("item/reason-missing")
}

func TestPostponingCanBeUndone(t *testing.T) {
	t.Parallel()

	given, postponed := scenario(t).Given(prepared, notesAgenda, opened), &eventv1.ItemPostponed{Item: "i1"}
	given.When(&commandv1.PostponeItem{Item: "i1"}).Then(postponed)
	given.When(&commandv1.PostponeItem{Item: "i3"}).Refused("session/not-on-the-agenda")
	given.Given(postponed).When(&commandv1.PostponeItem{Item: "i1"}).Then()
	given.Given(postponed).When(&commandv1.PostponeItem{Item: "i1", Undo: true}).
		Then(&eventv1.ItemPostponed{Item: "i1", Undone: true})
}

func TestAppendingKeepsTheAgenda(t *testing.T) {
	t.Parallel()

	given := scenario(t).Given(prepared, notesAgenda, opened)
	given.When(&commandv1.SetAgenda{Items: []string{"i3", "i1"}, Append: true}).
		Then(&eventv1.AgendaSet{Items: []string{"i1", "i2", "i3"}})
	given.When(&commandv1.SetAgenda{Items: []string{"i2"}, Append: true}).Then()
}

// Each writer knows only her own edits, as if she had no connection. Whatever the order of arrival, every writer's last
// text of every paragraph is in the notes.
func TestWritersWithoutAConnectionLoseNoText(t *testing.T) {
	t.Parallel()

	start := scenario(t).Given(prepared, notesAgenda, opened, firstWritten).State()
	everyone := func(string) (decision.Capacity, bool) { return decision.Capacity{}, true }
	rapid.Check(t, func(t *rapid.T) {
		state := start.Clone()
		type known struct{ version, text string }
		writers := []map[string]known{{"a": {version: "c4"}}, {"a": {version: "c4"}}, {"a": {version: "c4"}}}

		for step := range rapid.IntRange(1, 30).Draw(t, "steps") {
			w := rapid.IntRange(0, 2).Draw(t, "writer")
			id := rapid.SampledFrom([]string{"a", fmt.Sprint("own", w)}).Draw(t, "paragraph")
			change := &commandv1.ParagraphEdit{Paragraph: id, Base: writers[w][id].version, After: "a"}
			now := known{version: fmt.Sprint("v", step)}
			if rapid.IntRange(0, 3).Draw(t, "writes") > 0 {
				now.text = fmt.Sprint("text", step)
				change.Text = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{KeyId: []byte(now.text)}}}
			}

			cmd := edit(change)
			cmd.Id = now.version
			events, err := session.Decide(state, cmd, everyone, decidertest.Now)
			if err != nil {
				t.Fatal(err)
			}
			for _, event := range events {
				session.Evolve(state, decider.Fact{Commit: cmd.Id, Event: event})
			}
			writers[w][id] = now
		}

		for w, paragraphs := range writers {
			for _, last := range paragraphs {
				hasIt := func(p session.Paragraph) bool { return string(p.Text.Sealed.GetKeyId()) == last.text }
				if last.text != "" && !slices.ContainsFunc(state.Notes, hasIt) {
					t.Fatalf("the notes lack %s of writer %d", last.text, w)
				}
			}
		}
	})
}

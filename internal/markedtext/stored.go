package markedtext

import (
	"slices"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// A Text has two stored forms. A paragraph of the notes has a placeholder for each name, and its event lists the names.
// Any other text goes to the people service with the offsets of its names, and is sealed there as names/1.

const placeholder = "\uFFFC"

func (t Text) withPlaceholders() string {
	var text strings.Builder
	for _, run := range t {
		if run.IsName {
			text.WriteString(placeholder)
		} else {
			text.WriteString(run.Typed)
		}
	}
	return text.String()
}

// fromPlaceholders takes a name that names lacks as erased.
func fromPlaceholders(text string, names []Run) (t Text) {
	for i, words := range strings.Split(text, placeholder) {
		if i > 0 {
			var name Run
			if i <= len(names) {
				name = names[i-1]
			}
			name.IsName = true
			t = append(t, name)
		}
		t = t.addWords(words)
	}
	return t
}

// Fill sets the text and the names of a paragraph's edit. Equal names share an entry, because each entry costs a key.
func (t Text) Fill(edit *commandv1.ParagraphEdit) {
	edit.Text, edit.Names = clearText(t.withPlaceholders()), nil
	for position, name := range t.Names() {
		for _, person := range name.People {
			i := slices.IndexFunc(edit.Names, func(entry *commandv1.NameInParagraph) bool {
				return entry.Participant == person && entry.Name.GetClear() == name.Typed
			})
			if i < 0 {
				i = len(edit.Names)
				edit.Names = append(edit.Names, &commandv1.NameInParagraph{Participant: person, Name: clearText(name.Typed)})
			}
			edit.Names[i].Positions = append(edit.Names[i].Positions, uint32(position))
		}
	}
}

func clearText(text string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}

// Open decrypts a paragraph and its names. A name that several members share is gone once one of them is erased.
func Open(p session.Paragraph, group *initiative.State, decrypt func(decider.Words) string) Text {
	var names []Run
	erased := map[uint32]bool{}
	for _, sealed := range p.Names {
		typed := decrypt(sealed.Name)
		for _, position := range sealed.Positions {
			for int(position) >= len(names) {
				names = append(names, Run{})
			}

			name := &names[position]
			name.Typed, name.People = typed, append(name.People, sealed.Participant)
			erased[position] = erased[position] || typed == "" || group.IsErased(sealed.Participant)
			if erased[position] {
				name.Typed = ""
			}
		}
	}

	return fromPlaceholders(decrypt(p.Text), names)
}

// Offsets returns where the names are in t.Typed(), for the people service to seal them apart.
func (t Text) Offsets(initiative string) (names []*peoplev1.NameInText) {
	var start uint32
	for _, run := range t {
		end := start + uint32(len(run.String()))
		if run.IsName && run.Typed != "" {
			names = append(names, &peoplev1.NameInText{Start: start, End: end, Initiative: initiative, Participants: run.People})
		}
		start = end
	}
	return names
}

// FromOffsets returns a text that the people service has decrypted.
func FromOffsets(opened *peoplev1.OpenedWords) (t Text) {
	var copied uint32
	for _, name := range opened.Names {
		t = append(t.addWords(opened.Text[copied:name.Start]),
			Run{Typed: opened.Text[name.Start:name.End], IsName: true, People: name.Participants})
		copied = name.End
	}
	return t.addWords(opened.Text[copied:])
}

package markedtext

import (
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// A stored paragraph has a placeholder for each member's name, and its event lists the names. If the event has a layout,
// marksSeparator and a JSON list of storedMark can follow the text.
const (
	placeholder    = "\uFFFC"
	marksSeparator = "\uFDD0"
)

var reserved = strings.NewReplacer(placeholder, "", marksSeparator, "")

func withoutReserved(typed string) string { return reserved.Replace(typed) }

// PlainNote is Plain for a paragraph. It drops the characters that the stored form reserves.
func PlainNote(typed string) Text { return Plain(withoutReserved(typed)) }

// storedMark has the marks of the next Length bytes of the text. Its keys are short, because they count towards the
// length of a paragraph.
type storedMark struct {
	Length int `json:"n"`
	// Flags has b for bold, k for kept out, d for a dismissed name, and p for a person who is no member.
	Flags string `json:"f,omitempty"`
	Link  string `json:"l,omitempty"`
}

func markOf(run Run, length int) storedMark {
	mark := storedMark{Length: length, Link: run.Style.Link}
	for i, isSet := range []bool{run.Style.Bold, run.Style.KeptOut, run.NotAName, run.IsName && !run.isSealedApart()} {
		if isSet {
			mark.Flags += "bkdp"[i : i+1]
		}
	}
	return mark
}

func (m storedMark) run() Run {
	has := func(flag string) bool { return strings.Contains(m.Flags, flag) }
	return Run{IsName: has("p"), NotAName: has("d"), Style: Style{Bold: has("b"), KeptOut: has("k"), Link: m.Link}}
}

// Fill sets the text and the names of a paragraph's edit. Equal names share an entry, because each entry costs a key. An
// edit without a layout keeps no other marks.
func (t Text) Fill(edit *commandv1.ParagraphEdit) {
	var text strings.Builder
	var marks []storedMark
	var position uint32
	edit.Names = nil
	entries := map[typedName]*commandv1.NameInParagraph{}
	for _, run := range t {
		stored := run.Typed
		if run.isSealedApart() {
			addName(edit, entries, run, position)
			stored, position = placeholder, position+1
		}
		text.WriteString(stored)

		mark := markOf(run, len(stored))
		if last := len(marks) - 1; last >= 0 && marks[last].isPlain() && mark.isPlain() {
			marks[last].Length += mark.Length
		} else {
			marks = append(marks, mark)
		}
	}

	if edit.Layout != nil && slices.ContainsFunc(marks, func(mark storedMark) bool { return !mark.isPlain() }) {
		text.WriteString(marksSeparator)
		encoder := json.NewEncoder(&text)
		encoder.SetEscapeHTML(false)
		_ = encoder.Encode(marks) // strings and numbers always encode
	}
	edit.Text = clearText(text.String())
}

func (m storedMark) isPlain() bool { return m.Flags == "" && m.Link == "" }

type typedName struct{ person, typed string }

func addName(edit *commandv1.ParagraphEdit, entries map[typedName]*commandv1.NameInParagraph, name Run, position uint32) {
	nicknameFor, _ := hex.DecodeString(name.NicknameFor)
	for _, person := range name.People {
		key := typedName{person, name.Typed}
		if entries[key] == nil {
			entries[key] = &commandv1.NameInParagraph{Participant: person, Name: clearText(name.Typed), NicknameFor: nicknameFor}
			edit.Names = append(edit.Names, entries[key])
		}
		entries[key].Positions = append(entries[key].Positions, position)
	}
}

func clearText(text string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}

// open decrypts a paragraph and its names.
func open(p session.Paragraph, group *initiative.State, decrypt func(decider.Words) string) Note {
	text, positions := cutPositions(decrypt(p.Text))
	sealed := parseParagraph(p, text, openNames(p, group, decrypt))
	return Note{Paragraph: p, Sealed: sealed, Stored: sealed.WithPositions(positions)}
}

func parseParagraph(p session.Paragraph, text string, names []Run) (t Text) {
	var marks []storedMark
	if words, encoded, hasMarks := strings.Cut(text, marksSeparator); hasMarks && p.Layout != nil {
		text = words
		_ = json.Unmarshal([]byte(encoded), &marks) // Fill wrote them, and the encryption vouches for them
	}

	for _, mark := range append(marks, storedMark{Length: len(text)}) {
		length := min(mark.Length, len(text))
		for i, words := range strings.Split(text[:length], placeholder) {
			if i > 0 {
				var name Run // one that the event lacks counts as erased
				if len(names) > 0 {
					name, names = names[0], names[1:]
				}
				name.IsName, name.Style = true, mark.run().Style
				t = append(t, name)
			}
			if words != "" {
				t = t.add(mark.run().with(words))
			}
		}
		text = text[length:]
	}
	return t
}

// openNames takes a name that several members share as gone once one of them is erased.
func openNames(p session.Paragraph, group *initiative.State, decrypt func(decider.Words) string) (names []Run) {
	erased := map[uint32]bool{}
	for _, sealed := range p.Names {
		typed := decrypt(sealed.Name)
		for _, position := range sealed.Positions {
			for int(position) >= len(names) {
				names = append(names, Run{})
			}

			name := &names[position]
			name.Typed, name.People = typed, append(name.People, sealed.Participant)
			name.NicknameFor = hex.EncodeToString(sealed.NicknameFor)
			erased[position] = erased[position] || typed == "" || group.IsErased(sealed.Participant)
			if erased[position] {
				name.Typed = ""
			}
		}
	}
	return names
}

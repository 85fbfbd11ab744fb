package markedtext

import (
	"slices"

	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Any text but a paragraph of the notes goes to the people service with the offsets of its marks, and is sealed there as
// names/1.

// Offsets returns where the marks are in t.Typed(), for the people service to seal the names apart.
func (t Text) Offsets(initiative string) (names []*peoplev1.NameInText) {
	var start uint32
	for _, run := range t {
		end := start + uint32(len(run.String()))
		if run.isMarked() && run.Typed != "" {
			names = append(names, &peoplev1.NameInText{
				Start: start, End: end, Initiative: initiative, Participants: run.People,
				NotAName: run.NotAName, Chosen: run.NicknameFor != "" || run.IsName && len(run.People) == 0 && !run.LacksOwner,
			})
		}
		start = end
	}
	return names
}

// FromOffsets returns a text that the people service has decrypted.
func FromOffsets(opened *peoplev1.OpenedWords) (t Text) {
	var copied uint32
	for _, name := range opened.Names {
		run := Run{
			Typed: opened.Text[name.Start:name.End], IsName: !name.NotAName, NotAName: name.NotAName, People: name.Participants,
			LacksOwner: !name.NotAName && !name.Chosen && len(name.Participants) == 0,
		}
		if name.Chosen && len(name.Participants) > 0 {
			run.NicknameFor = anyName
		}
		t, copied = t.addWords(opened.Text[copied:name.Start]).add(run), name.End
	}
	return t.addWords(opened.Text[copied:])
}

func (r Run) isMarked() bool { return r.IsName || r.NotAName }

// HasMarks reports whether t has a name, or words that were dismissed as one.
func (t Text) HasMarks() bool { return slices.ContainsFunc(t, Run.isMarked) }

// WithoutStyle returns t with only the marks that names/1 stores.
func (t Text) WithoutStyle() (bare Text) {
	for _, run := range t {
		run.Style = Style{}
		bare = bare.add(run)
	}
	return bare
}

// FindOwners returns t with people for the names that lack their owner, as far as they are recognised.
func (n *Names) FindOwners(t Text) Text {
	t = slices.Clone(t)
	for i, run := range t {
		if run.LacksOwner {
			t[i].People, t[i].LacksOwner = n.markName(run.Typed).People(), false
		}
	}
	return t
}

package store

import (
	"context"
	"slices"

	"tavolo/internal/markedtext"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// MarkedNames returns the names within the texts that were decrypted for the program, as they were typed. The ID is
// empty if the mark does not say whose name it is.
func (d *Decrypter) MarkedNames() []markedtext.Person { return d.markedNames }

// MarkedTexts returns the texts that were decrypted for the program and have marks.
func (d *Decrypter) MarkedTexts() []markedtext.Text { return d.markedTexts }

func (d *Decrypter) noteMarkedNames(names []markedtext.Run) {
	for _, name := range names {
		owners := name.People
		if len(owners) == 0 {
			owners = []string{""}
		}
		for _, owner := range owners {
			if person := (markedtext.Person{ID: owner, Name: name.Typed}); !slices.Contains(d.markedNames, person) {
				d.markedNames = append(d.markedNames, person)
			}
		}
	}
}

// markFoundNames gives a text a mark at each of its positions. Those of a paragraph are returned instead, because only
// markedtext.OpenNotes has the rest of its marks.
func (d *Decrypter) markFoundNames(
	ctx context.Context, opened *peoplev1.OpenedWords,
) (inNotes []*peoplev1.NamePosition, err error) {
	positions := opened.FoundNames
	if len(positions) == 0 {
		return nil, nil
	}

	groupID := positions[0].Initiative
	group, err := d.ws.Current().Loader(bus.WithAllSides(ctx))(aggregate.Key{Kind: aggregate.Initiative, ID: groupID})
	if err != nil {
		return nil, err
	}

	// The record knows of an erasure a moment before the people service does. After a restore it may lack the member.
	isStranger := func(id string) bool {
		return !slices.ContainsFunc(group.Initiative.Members, func(m initiative.Member) bool { return m.Participant == id })
	}
	for _, position := range positions {
		position.Erased = position.Erased || slices.ContainsFunc(position.Participants, group.Initiative.IsErased)
		position.Participants = slices.DeleteFunc(position.Participants, isStranger)
	}
	if positions[0].InNotes {
		return positions, nil
	}

	marked := markedtext.FromOffsets(opened).WithPositions(positions)
	opened.Text, opened.Names = marked.Typed(), marked.Offsets(groupID)
	return nil, nil
}

func (d *Decrypter) showInside(ctx context.Context, text markedtext.Text, groupID string) (string, error) {
	names := text.Names()
	if d.reader.IsProgram() && text.HasMarks() {
		d.noteMarkedNames(names)
		d.markedTexts = append(d.markedTexts, text)
	}
	hasOwner := func(name markedtext.Run) bool { return len(name.People) > 0 }
	if !slices.ContainsFunc(names, hasOwner) || d.reader.IsProgram() {
		return text.Typed(), nil
	}

	if d.showByGroup[groupID] == nil {
		group := d.group
		if group == nil || d.ws.Reader.IsPast() { // a consent that is withdrawn today also hides a name in earlier states
			current, err := d.ws.Current().Get(ctx, aggregate.Initiative, groupID)
			if err != nil {
				return "", err
			}
			group = current.Initiative
		}

		if d.showByGroup == nil {
			d.showByGroup = map[string]func(markedtext.Text) string{}
		}
		d.showByGroup[groupID] = d.reader.ShowInside(group)
	}

	if d.reader.ReadsNewNames() {
		members, err := d.currentNames(ctx, groupID)
		if err != nil {
			return "", err
		}
		text = members.WithNewNames(text)
	}
	return d.showByGroup[groupID](text), nil
}

func (d *Decrypter) currentNames(ctx context.Context, groupID string) (*markedtext.Names, error) {
	if names := d.namesByGroup[groupID]; names != nil {
		return names, nil
	}

	names, err := d.ws.Current().membersNames(bus.WithAllSides(ctx), groupID)
	if err != nil {
		return nil, err
	}
	if d.namesByGroup == nil {
		d.namesByGroup = map[string]*markedtext.Names{}
	}
	d.namesByGroup[groupID] = names
	return names, nil
}

package store

import (
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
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
	ctx context.Context, sealed *peoplev1.SealedWords, opened *peoplev1.OpenedWords, origins origins,
) (inNotes []*peoplev1.NamePosition, err error) {
	positions := opened.FoundNames
	if len(positions)+len(opened.Names) == 0 {
		return nil, nil
	}

	text, groupID := markedtext.FromOffsets(opened), ""
	switch {
	case len(positions) > 0:
		groupID = positions[0].Initiative
		if err := d.updatePositions(ctx, groupID, positions); err != nil || positions[0].InNotes {
			return positions, err
		}
	case text.LacksOwners():
		groupID = opened.Names[0].Initiative
	default:
		return nil, nil
	}

	rule, err := d.ruleOf(ctx, sealed, origins)
	if err != nil {
		return nil, err
	}
	members := func() (*markedtext.Names, error) {
		if rule == audience.AsDepartments {
			return d.namesOfAllGroups(ctx)
		}
		return d.currentNames(ctx, groupID)
	}
	text, err = d.reader.WithPositions(audience.Group{Workspace: d.ws.ID, Initiative: groupID}, rule, text, positions, members)

	opened.Text, opened.Names = text.Typed(), text.Offsets(groupID)
	return nil, err
}

// updatePositions adds what the record knows of the people at the positions. It knows of an erasure a moment before the
// people service does, and after a restore it may lack a member.
func (d *Decrypter) updatePositions(ctx context.Context, groupID string, positions []*peoplev1.NamePosition) error {
	group, err := d.ws.Current().Loader(bus.WithAllSides(ctx))(aggregate.Key{Kind: aggregate.Initiative, ID: groupID})
	if err != nil {
		return err
	}

	isStranger := func(id string) bool {
		return !slices.ContainsFunc(group.Initiative.Members, func(m initiative.Member) bool { return m.Participant == id })
	}
	for _, position := range positions {
		position.Erased = position.Erased || slices.ContainsFunc(position.Participants, group.Initiative.IsErased)
		position.Participants = slices.DeleteFunc(position.Participants, isStranger)
	}
	return nil
}

func (d *Decrypter) showInside(
	ctx context.Context, text markedtext.Text, rule audience.Rule, groupID string,
) (string, error) {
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
		// Today's refusal also hides a name in earlier states, which may not know that two seats are one person.
		if group == nil || d.ws.Reader.IsPast() || d.ws.ApprovalSeq() > 0 {
			current, err := d.ws.Current().Get(ctx, aggregate.Initiative, groupID)
			if err != nil {
				return "", err
			}
			group = current.Initiative
		}

		if d.showByGroup == nil {
			d.showByGroup = map[string]func(markedtext.Text, audience.Rule) string{}
		}
		d.showByGroup[groupID] = d.reader.ShowInside(group)
	}

	members, err := d.currentNames(ctx, groupID)
	if err != nil {
		return "", err
	}
	if text = members.WithParticles(text); d.reader.ReadsNewNames(rule) {
		text = members.WithNewNames(text)
	} else if d.reader.LosesOutdatedNames(rule) {
		text = members.WithoutOutdatedNames(text)
	}
	return d.showByGroup[groupID](text, rule), nil
}

func (d *Decrypter) namesOfAllGroups(ctx context.Context) (*markedtext.Names, error) {
	groups, err := d.ws.Current().ListAll(bus.WithAllSides(ctx), aggregate.Initiative)
	if err != nil {
		return nil, err
	}

	names := make([]*markedtext.Names, len(groups))
	for i, group := range groups {
		if names[i], err = d.currentNames(ctx, group.ID); err != nil {
			return nil, err
		}
	}
	return markedtext.JoinNames(names), nil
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

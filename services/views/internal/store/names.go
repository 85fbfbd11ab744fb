package store

import (
	"context"
	"slices"

	"tavolo/internal/markedtext"
	"tavolo/pkg/domain/aggregate"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// NamesAsInMinutes makes any decrypter hide the names within texts that the minutes hide.
func (d *Decrypter) NamesAsInMinutes() *Decrypter {
	d.namesAsInMinutes = true
	return d
}

// MarkedNames returns the names within the texts of an unrestricted decrypter, as they were typed. The ID is empty if the
// mark does not say whose name it is. Outsiders get none.
func (d *Decrypter) MarkedNames() []markedtext.Person { return d.markedNames }

func (d *Decrypter) noteMarkedNames(opened *peoplev1.OpenedWords) {
	if !d.unrestricted {
		return
	}

	for _, name := range opened.Names {
		owners := name.Participants
		if len(owners) == 0 {
			owners = []string{""}
		}
		for _, owner := range owners {
			if person := (markedtext.Person{ID: owner, Name: opened.Text[name.Start:name.End]}); !slices.Contains(d.markedNames, person) {
				d.markedNames = append(d.markedNames, person)
			}
		}
	}
}

// withAllowedNames returns a text without the names that their owners do not allow (docs/rules/notes.md).
func (d *Decrypter) withAllowedNames(ctx context.Context, opened *peoplev1.OpenedWords) (string, error) {
	if len(opened.Names) == 0 || d.unrestricted && !d.namesAsInMinutes {
		return opened.Text, nil
	}

	groupID := opened.Names[0].Initiative
	if d.privacyByGroup[groupID] == nil {
		group := d.group
		if group == nil || d.ws.Reader.IsPast() { // a consent that is withdrawn today also hides a name in earlier states
			current, err := d.ws.Current().Get(ctx, aggregate.Initiative, groupID)
			if err != nil {
				return "", err
			}
			group = current.Initiative
		}

		if d.privacyByGroup == nil {
			d.privacyByGroup = map[string]func(string) markedtext.Privacy{}
		}
		d.privacyByGroup[groupID] = markedtext.Consents(group, !d.forGroup || d.namesAsInMinutes)
	}

	isHidden := func(name markedtext.Run) bool {
		return markedtext.Strictest(name.People, d.privacyByGroup[groupID]) != markedtext.Named
	}
	return markedtext.FromOffsets(opened).Hide(isHidden).String(), nil
}

package store

import (
	"cmp"
	"context"
	"sync"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
)

// maxRosters is the number of groups of a workspace whose members' names stay in memory. Without them, each public list
// would decrypt the members of all its groups.
const maxRosters = 1024

// Roster has the names of a group's present and former members, to search for them and to compare them. It ignores who
// reads, so lists of people take their names from a Decrypter.
type Roster struct {
	seq        uint64 // of the group's last commit
	nameByKey  map[textKey]string
	searchable func() *markedtext.Names
}

// Name returns the text of a member's field Name, or "" if it was erased.
func (r *Roster) Name(name decider.Words) string {
	if name.Sealed == nil {
		return ""
	}
	return r.nameByKey[newTextKey(name)]
}

// Roster returns the names that the members have in this state of a group. It decrypts only those that the group's last
// roster lacks, and keeps none that the group has replaced or erased since.
func (w *Workspace) Roster(ctx context.Context, group *aggregate.Aggregate) (*Roster, error) {
	previous, isCached := w.database.rosters.Get(group.ID)
	if !isCached {
		previous = &Roster{}
	} else if previous.seq == group.Seq {
		return previous, nil
	}

	members := group.Initiative.Members
	decrypter := w.Decrypter()
	for i := range members {
		if previous.Name(members[i].Name) == "" {
			decrypter.Add(members[i].Name)
		}
	}
	if err := decrypter.Fetch(audience.ForProgram(ctx)); err != nil {
		return nil, err
	}

	roster := &Roster{seq: group.Seq, nameByKey: make(map[textKey]string, len(members))}
	for i := range members {
		if name := members[i].Name; name.Sealed != nil {
			roster.nameByKey[newTextKey(name)] = cmp.Or(previous.Name(name), decrypter.Text(name))
		}
	}
	roster.searchable = sync.OnceValue(func() *markedtext.Names {
		return markedtext.NewNames(markedtext.Members(group.Initiative, &session.State{}, roster.Name))
	})

	if group.Seq > previous.seq { // approved minutes read an earlier state of the group
		w.database.rosters.Add(group.ID, roster)
	}
	return roster, nil
}

func (w *Workspace) membersNames(ctx context.Context, groupID string) (*markedtext.Names, error) {
	key := aggregate.Key{Kind: aggregate.Initiative, ID: groupID}
	_, seq, err := w.Locate(ctx, key)
	if err != nil {
		return nil, err
	}
	if cached, ok := w.database.rosters.Get(groupID); ok && cached.seq == uint64(seq) {
		return cached.searchable(), nil
	}

	group, err := w.Loader(ctx)(key)
	if err != nil {
		return nil, err
	}
	roster, err := w.Roster(ctx, group)
	if err != nil {
		return nil, err
	}
	return roster.searchable(), nil
}

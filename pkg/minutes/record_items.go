package minutes

import (
	"slices"
	"time"
)

// An item belongs to the group, so the files of several meetings can describe it differently. The last new description
// wins, and importing an older file again does not bring its description back.

// replacedDescription is an earlier title of an item, with the short id of its proposer.
type replacedDescription struct {
	Title, ProposedBy string
	// Until is the time of the change. An import dates it at the opening of the file's meeting.
	Until time.Time
}

func replacedDescriptions(record ItemRecord, shortIDs map[string]string, decrypt Open) []replacedDescription {
	var replaced []replacedDescription
	for _, wording := range record.Wordings {
		replaced = append(replaced, replacedDescription{decrypt(wording.Title), shortIDs[wording.ProposedBy], wording.Until})
	}
	return replaced
}

func (r *Recorded) hasOnAgenda(itemID string) bool {
	return r.Session != nil && slices.ContainsFunc(r.Session.Items, func(item Item) bool { return item.ID == itemID })
}

// wasReplacedElsewhere reports whether the recorded meeting's item once had the file's description, and lost it to
// another meeting or to an edit in Tavolo. A file can still undo its own correction.
func (r *Recorded) wasReplacedElsewhere(item Item) bool {
	if !r.hasOnAgenda(item.ID) {
		return false
	}

	for _, earlier := range slices.Backward(r.replacedDescriptions[item.ID]) {
		if r.isSameText(item.Title, earlier.Title) && item.ProposedBy == earlier.ProposedBy {
			return !earlier.Until.Equal(r.Session.Session.OpenedAt)
		}
	}
	return false
}

// ItemsWithOtherTitle returns the paths of the ids in f whose item has got another title or proposer outside this meeting.
// Authors who copy their last file reuse such ids by mistake. An item that lists the recorded title among its earlier
// ones is renamed on purpose, but a title that the import ignores is always reported.
func ItemsWithOtherTitle(f *File, recorded *Recorded) (paths []string) {
	f = normalize(f)
	keepErasedTexts(f, recorded)

	for i, item := range f.Items {
		known, isKnown := recorded.Items[item.ID]
		isAlike := item.Title == known.Title && item.ProposedBy == known.ProposedBy
		if !isKnown || isAlike {
			continue
		}
		seemsReused := !recorded.hasOnAgenda(item.ID) && !slices.Contains(item.EarlierTitles, known.Title)
		if seemsReused || recorded.wasReplacedElsewhere(item) {
			paths = append(paths, itemPath(i)+".id")
		}
	}
	return paths
}

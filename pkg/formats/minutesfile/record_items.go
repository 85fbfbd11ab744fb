package minutesfile

import (
	"slices"
	"time"

	"tavolo/pkg/text/placeholder"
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

// wasReplacedElsewhere reports whether the item once had the file's description, and lost it to another meeting or to
// an edit in Tavolo. A file can still undo its own correction, and a new meeting can rename the item back.
func (r *Recorded) wasReplacedElsewhere(item Item) bool {
	for _, earlier := range slices.Backward(r.ReplacedDescriptions[item.ID]) {
		if !r.isSameText(item.Title, earlier.Title) || item.ProposedBy != earlier.ProposedBy {
			continue
		}
		if r.hasOnAgenda(item.ID) {
			return !earlier.Until.Equal(r.Session.Session.OpenedAt)
		}
		return !r.renames(item, r.Items[item.ID])
	}
	return false
}

func (r *Recorded) hasOutdatedTitle(item Item) bool {
	return !r.isSameText(item.Title, r.Items[item.ID].Title) && r.wasReplacedElsewhere(item)
}

// renames reports whether item lists the title of known among its earlier ones.
func (r *Recorded) renames(item, known Item) bool {
	return slices.ContainsFunc(item.EarlierTitles, func(title string) bool { return r.isSameText(title, known.Title) })
}

// continues reports whether item repeats what is known of the item with its id, or renames it on purpose.
func (r *Recorded) continues(item, known Item) bool {
	hasSameTitle := known.Title == "" || placeholder.IsErased(known.Title) || r.isSameText(item.Title, known.Title)
	hasSameProposer := known.ProposedBy == "" || item.ProposedBy == known.ProposedBy
	return hasSameTitle && hasSameProposer || r.renames(item, known)
}

// reusedItemIDs finds the items whose id belongs to another item of the group. Authors who copy their last file reuse
// such ids by mistake.
func reusedItemIDs(f *File, recorded *Recorded) (problems Problems) {
	for i, item := range f.Items {
		isNewHere := !recorded.hasOnAgenda(item.ID)
		if isNewHere && !recorded.continues(item, recorded.Items[item.ID]) && !recorded.wasReplacedElsewhere(item) {
			problems = append(problems, f.problemAt(itemPath(i)+".id", "minutes/other-title"))
		}
	}
	return problems
}

// ItemIDsReusedAmong finds such items among files that are imported in this order, so that none of them is recorded.
func ItemIDsReusedAmong(files []*File) (problems Problems) {
	type itemKey struct{ department, group, item string }
	latest, meetingOf := map[itemKey]Item{}, map[itemKey]string{}
	noRecord := &Recorded{}

	for _, f := range files {
		for i, item := range f.Items {
			key := itemKey{f.Department.ID, f.Initiative.ID, item.ID}
			switch known := latest[key]; {
			case meetingOf[key] == f.Session.ID || noRecord.continues(item, known):
				latest[key], meetingOf[key] = item, f.Session.ID
			case !noRecord.renames(known, item):
				problems = append(problems, f.problemAt(itemPath(i)+".id", "minutes/other-title"))
			}
		}
	}
	return problems
}

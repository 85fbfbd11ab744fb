package minutesfile

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/placeholder"
)

// A changed file replaces a meeting only if its author knew today's record (docs/minutes.md, "Correcting with a file").
// This file says when that is so.

// VersionOf returns the version of an export that has none yet. It is a hash, so whatever changes the export changes it.
func VersionOf(export *File) string {
	hash := sha256.Sum256(JSON(export))
	return "v" + hex.EncodeToString(hash[:16]) // the letter keeps YAML from reading a number
}

// MarkCurrent says that the file has the meeting's current version. Each difference is then a change that its author
// means, so r forgets what only explains the differences of an older file.
func (r *Recorded) MarkCurrent() {
	r.IsCurrent = true
	r.AsApproved, r.OutdatedNames, r.FormerGroups, r.ReplacedDescriptions, r.Mended = nil, nil, nil, nil, nil
	for id, member := range r.Members {
		member.KeepsName = false
		r.Members[id] = member
	}
	for id, origins := range r.Acts {
		origins.Replaced = nil
		r.Acts[id] = origins
	}
}

// IsOutdated reports whether f must not change the recorded meeting.
func IsOutdated(f *File, recorded *Recorded) bool {
	if recorded.Session == nil || recorded.IsCurrent {
		return false
	}
	return f.Version != "" || recorded.NeedsVersion || recorded.predatesRenaming(f)
}

func (r *Recorded) predatesRenaming(f *File) bool {
	hasFormerName := func(person Participant) bool {
		member := r.Members[person.ID]
		return member.KeepsName && person.Name != "" && person.Name != member.Name
	}
	hasFormerDescription := func(item Item) bool {
		known := r.Items[item.ID]
		differs := !r.isSameText(item.Title, known.Title) || item.ProposedBy != known.ProposedBy
		return differs && r.wasReplacedElsewhere(item)
	}

	department := f.Department.Name
	return department != r.Department.Name && slices.Contains(r.OutdatedNames, department) ||
		r.hasFormerTitle(f.Initiative) ||
		slices.ContainsFunc(f.Participants, hasFormerName) || slices.ContainsFunc(f.Items, hasFormerDescription)
}

// AddErasures notes in recorded what a file could bring back. isErased reports whether an administrator erased a text.
func (r *Record) AddErasures(recorded *Recorded, decrypt Open, isErased func(decider.Words) bool) {
	if r.Initiative == nil {
		return
	}

	// Until a member is erased, each gap is one that a writer typed.
	hasErasedMember := slices.ContainsFunc(r.Initiative.Members, func(m initiative.Member) bool { return m.Forgotten })
	lostWords := func(texts ...decider.Words) (hasLost bool) {
		for _, sealed := range texts { // to the end, because the first call of decrypt collects the texts
			hasGap := strings.Contains(decrypt(sealed), markedtext.Ellipsis)
			hasLost = hasLost || sealed.Sealed != nil && isErased(sealed) || hasGap && hasErasedMember
		}
		return hasLost
	}

	groupTitles := []decider.Words{r.Initiative.Title}
	for _, former := range r.Initiative.FormerDescriptions {
		groupTitles = append(groupTitles, former.Title)
	}
	recorded.GroupLostTitle = lostWords(groupTitles...)

	for _, item := range r.Items {
		titles := []decider.Words{item.Title}
		for _, earlier := range item.Wordings {
			titles = append(titles, earlier.Title)
		}
		if lostWords(titles...) {
			recorded.ItemsWithLostTitle = append(recorded.ItemsWithLostTitle, localIDOf(item.ID))
		}
	}

	if recorded.Session == nil {
		return
	}

	standing := r.standingTexts()
	isGone := func(sealed decider.Words) bool { return decrypt(sealed) == "" || placeholder.IsErased(decrypt(sealed)) }
	hasErasure := lostWords(slices.Concat(standing, r.formerTexts())...) || slices.ContainsFunc(standing, isGone) ||
		recorded.GroupLostTitle || len(recorded.ItemsWithLostTitle) > 0
	for _, person := range recorded.Session.Participants {
		hasErasure = hasErasure || r.Initiative.IsErased(recorded.Members[person.ID].Participant)
	}
	for _, paragraphs := range recorded.Notes {
		hasErasure = hasErasure || slices.ContainsFunc(paragraphs, func(p RecordedParagraph) bool {
			return p.Forgotten || hasErasedMember && strings.Contains(p.Typed, markedtext.Ellipsis)
		})
	}
	recorded.NeedsVersion = r.IsWrittenInTavolo || hasErasure
}

// standingTexts returns the texts of the meeting's file. It omits names and short ids, which are read for all members.
func (r *Record) standingTexts() (texts []decider.Words) {
	const forImportDiff = true
	collect := func(text decider.Words) string {
		if text.Sealed != nil && text.Field != "name" && text.Field != "ref" {
			texts = append(texts, text)
		}
		return ""
	}
	r.buildFile(collect, forImportDiff, func(string, string) bool { return false })
	return texts
}

func (r *Record) formerTexts() []decider.Words {
	texts := slices.Clone(r.Session.ReplacedTexts)
	for _, d := range r.Decisions {
		texts = slices.Concat(texts, d.OutdatedTexts(), d.StruckTexts())
	}
	return texts
}

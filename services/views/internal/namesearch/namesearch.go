// Package namesearch finds where a group's texts have a name without a mark, before that name is destroyed
// (docs/rules/names.md). It does no input or output: the caller adds the commits, and decrypts their texts.
package namesearch

import (
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/usertext"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Change is a commit that replaces or erases a member's name.
type Change struct {
	Seq         uint64
	Participant string

	before  *initiative.State
	newName decider.Words
}

// Search is the search of one group's record.
type Search struct {
	group    *aggregate.Aggregate
	meetings map[string]*aggregate.Aggregate
	changes  []Change

	sealed []*peoplev1.SealedWords
	// wordings are all texts but notes and people's names, also those that were corrected: a restore can bring them back.
	wordings    []wording
	openedByKey map[string]*peoplev1.OpenedWords
	found       []*peoplev1.NamePosition
}

type wording struct {
	keyID     []byte
	writtenAt time.Time
	// hasOwners is true if an erasure of the people whom it names applies inside the group.
	hasOwners bool
}

// New returns a search for the names that these changes have ended.
func New(groupID string, changes []Change) *Search {
	return &Search{
		group:    aggregate.NewReadOnly(aggregate.Key{Kind: aggregate.Initiative, ID: groupID}),
		meetings: map[string]*aggregate.Aggregate{}, changes: changes, openedByKey: map[string]*peoplev1.OpenedWords{},
	}
}

// Add takes the next commit of the workspace itself, of the group, or of something in the group. It needs all commits
// of the group and its meetings, and otherwise those with texts.
func (s *Search) Add(seq uint64, commit *eventv1.Commit) error {
	key := aggregate.Key{Kind: aggregate.Kind(commit.Aggregate), ID: commit.AggregateId}
	s.addTexts(key.Kind, commit)

	switch key.Kind {
	case aggregate.Initiative:
		if i := slices.IndexFunc(s.changes, func(c Change) bool { return c.Seq == seq }); i >= 0 {
			s.changes[i].before = s.group.Initiative.Clone()
			s.changes[i].newName.Sealed = commit.Events[0].GetParticipantNamed().GetName()
		}
		return s.group.Apply(seq, commit)
	case aggregate.Session:
		if s.meetings[key.ID] == nil {
			s.meetings[key.ID] = aggregate.NewReadOnly(key)
		}
		return s.meetings[key.ID].Apply(seq, commit)
	}
	return nil
}

func (s *Search) addTexts(kind aggregate.Kind, commit *eventv1.Commit) {
	for _, text := range privacy.SealedTexts(commit) {
		if audience.IsSecret(text.Field) || kind == aggregate.Workspace && !audience.ConcernsAllGroups(kind, text.Field) {
			continue
		}
		s.sealed = append(s.sealed, &peoplev1.SealedWords{Commit: commit.Id, Field: text.Field, Sealed: text.Sealed})

		if rule := audience.RuleOf(kind, text.Field); rule != audience.AsNotes && !audience.IsPersonsName(kind, text.Field) {
			s.wordings = append(s.wordings, wording{
				keyID: text.Sealed.KeyId, writtenAt: commit.Events[0].OccurredAt.AsTime(),
				hasOwners: rule != audience.AsTyped,
			})
		}
	}
}

// Texts returns what Positions needs decrypted.
func (s *Search) Texts() []*peoplev1.SealedWords { return s.sealed }

// Positions returns the positions that the decrypted Texts do not have yet.
func (s *Search) Positions(opened []*peoplev1.OpenedWords) []*peoplev1.NamePosition {
	for i, text := range s.sealed {
		s.openedByKey[string(text.Sealed.KeyId)] = opened[i]
	}

	s.dropUnconcerned()
	for _, change := range s.changes {
		s.searchWordings(change)
		s.searchNotes(change)
	}
	return s.found
}

// dropUnconcerned reads each text once for all changes, so that many changes cost little more than one.
func (s *Search) dropUnconcerned() {
	var people []markedtext.Person
	for _, change := range s.changes {
		people = append(people, s.namesOf(change)...)
	}
	names := markedtext.NewNames(people)

	s.wordings = slices.DeleteFunc(s.wordings, func(w wording) bool { return !s.hasName(w.keyID, names) })
	for _, meeting := range s.meetings {
		// A nickname that one paragraph marks is recognised in all paragraphs of its meeting.
		if len(markedtext.Nicknames(s.group.Initiative, meeting.Session, s.decrypt)) == 0 {
			meeting.Session.Notes = slices.DeleteFunc(meeting.Session.Notes, func(p session.Paragraph) bool {
				return !p.HasText() || len(p.Names) == 0 && !s.hasName(p.Text.Sealed.GetKeyId(), names)
			})
		}
	}
}

// namesOf returns the member under her former name, her new one, and those of her duplicates.
func (s *Search) namesOf(change Change) []markedtext.Person {
	isAnother := func(member markedtext.Person) bool { return member.ID != change.before.CanonicalID(change.Participant) }
	own := slices.DeleteFunc(markedtext.Members(change.before, &session.State{}, s.decrypt), isAnother)
	return append(own, markedtext.Person{ID: change.Participant, Name: s.decrypt(change.newName)})
}

func (s *Search) hasName(keyID []byte, names *markedtext.Names) bool {
	opened := s.openedByKey[string(keyID)]
	return opened != nil && names.AreIn(markedtext.FromOffsets(opened).WithPositions(opened.FoundNames))
}

func (s *Search) decrypt(text decider.Words) string {
	return usertext.Text(s.openedByKey[string(text.Sealed.GetKeyId())].GetText())
}

// searchWordings takes all names in a text that names the member. Names overlap, so once her "Anna" is gone, the rest of
// another's "anna costa" would no longer be recognised.
func (s *Search) searchWordings(change Change) {
	allNames := markedtext.NewNames(markedtext.Members(change.before, &session.State{}, s.decrypt))
	ownNames, settled := markedtext.NewNames(s.namesOf(change)), s.settledUntil(change.before)

	for _, wording := range s.wordings {
		if !s.hasName(wording.keyID, ownNames) {
			continue
		}

		owners := func(position *peoplev1.NamePosition) []string {
			return slices.DeleteFunc(slices.Clone(position.Participants), func(id string) bool {
				return !wording.hasOwners || position.Words == 1 && !wording.writtenAt.After(settled[id])
			})
		}

		opened := s.openedByKey[string(wording.keyID)]
		sealed := markedtext.FromOffsets(opened)
		for _, position := range allNames.Owners(sealed, opened.FoundNames) {
			if position.Participants = owners(position); len(position.Participants) > 0 {
				s.keep(wording.keyID, position)
			}
		}
		for _, position := range allNames.Positions(sealed, opened.FoundNames) {
			position.Participants = owners(position)
			s.keep(wording.keyID, position)
		}
	}
}

// settledUntil returns for each member the end of the last meeting whose minutes were approved before she joined. A
// newcomer called Massimo must not change what the group reads of an earlier "Massimo 50 euro".
func (s *Search) settledUntil(group *initiative.State) map[string]time.Time {
	settled := map[string]time.Time{}
	for _, member := range group.Members {
		for _, agg := range s.meetings {
			meeting := agg.Session
			if meeting.MinutesApproved() && member.EnrolledAt.After(meeting.Adoption.RecordedAt) &&
				meeting.ClosedAt.After(settled[member.Participant]) {
				settled[member.Participant] = meeting.ClosedAt
			}
		}
	}
	return settled
}

func (s *Search) searchNotes(change Change) {
	member := change.before.CanonicalID(change.Participant)
	for _, meeting := range s.meetings {
		for _, note := range markedtext.OpenNotes(change.before, meeting.Session, s.decrypt) {
			keyID := note.Text.Sealed.GetKeyId()
			positions := note.Names.Positions(note.Sealed, s.openedByKey[string(keyID)].GetFoundNames())
			if isErasure := change.newName.Sealed == nil; isErasure {
				positions = append(positions, note.Names.LinksTo(member, note.Sealed)...)
			}

			for _, position := range positions {
				if slices.Contains(position.Participants, member) {
					position.InNotes = true
					s.keep(keyID, position)
				}
			}
		}
	}
}

func (s *Search) keep(keyID []byte, position *peoplev1.NamePosition) {
	position.KeyId, position.Initiative = keyID, s.group.ID
	opened := s.openedByKey[string(keyID)]
	s.found, opened.FoundNames = append(s.found, position), append(opened.FoundNames, position)
}

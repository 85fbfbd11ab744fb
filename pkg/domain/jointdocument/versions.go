package jointdocument

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Version is a published snapshot of a joint document.
type Version struct {
	At       time.Time
	Passages []*eventv1.PublishedPassage
	// Endorsements holds each organisation's latest answer, in the order in which the organisations first answered.
	Endorsements []Endorsement
}

// Endorsement says whether an organisation supports a published version of a joint document.
type Endorsement struct {
	*eventv1.EndorsementStated
	At time.Time
}

func (s *State) publish(c *commandv1.PublishVersion, group Group) ([]proto.Message, error) {
	if c.Change != s.Change {
		return nil, decider.Refuse("jointdocument/changed")
	}

	passages, err := s.passagesToPublish(c.Dissent, group)
	if err != nil {
		return nil, err
	}

	versionCount := len(s.Versions)
	isUnchanged := versionCount > 0 && slices.EqualFunc(passages, s.Versions[versionCount-1].Passages, samePassage)
	isNotOrganisation := func(id string) bool { return !group.Organisation(id) }
	switch {
	case len(passages) == 0:
		return nil, decider.Refuse("jointdocument/empty")
	case isUnchanged:
		return nil, decider.Refuse("jointdocument/unchanged")
	case len(c.EndorsedBy) > 0 && !s.IsImported(): // a new version cannot have endorsements yet, unless it is imported
		return nil, decider.Refuse("jointdocument/without-source") // only an imported document cites a source
	case slices.ContainsFunc(c.EndorsedBy, isNotOrganisation):
		return nil, decider.Refuse("jointdocument/not-organisation")
	}

	version := uint32(versionCount + 1)
	payloads := []proto.Message{&eventv1.VersionPublished{Version: version, Passages: passages}}
	for _, organisation := range c.EndorsedBy {
		payloads = append(payloads, &eventv1.EndorsementStated{
			Version: version, Organisation: organisation, Endorsement: eventv1.Endorsement_ENDORSEMENT_YES,
		})
	}

	return payloads, nil
}

// passagesToPublish omits a passage that the group rejected, unless keptAsDissent lists its number.
func (s *State) passagesToPublish(keptAsDissent []uint32, group Group) (passages []*eventv1.PublishedPassage, err error) {
	for _, passage := range s.Draft() {
		shownNumber := s.ShownNumber(passage)
		switch {
		case len(passage.CurrentRevisions()) > 1:
			return nil, decider.Refuse("jointdocument/several-texts", "passage", strconv.Itoa(int(shownNumber)))
		case s.Disputed(passage, group.Decisions, group.Withdrawn):
			return nil, decider.Refuse("jointdocument/disputed", "passage", strconv.Itoa(int(shownNumber)))
		case s.Rejected(passage, group.Decisions) && !slices.Contains(keptAsDissent, passage.Number):
			continue
		}
		passages = append(passages, &eventv1.PublishedPassage{
			Text: passage.CurrentRevisions()[0], Decision: s.DecidedBy(passage, group.Decisions), ShownNumber: shownNumber,
		})
	}
	return passages, nil
}

func samePassage(a, b *eventv1.PublishedPassage) bool {
	return a.Text == b.Text && a.Decision == b.Decision
}

// endorse accepts a yes or no only for the latest version, but an answer about any version can be withdrawn.
func (s *State) endorse(c *commandv1.StateEndorsement, group Group) ([]proto.Message, error) {
	isWithdrawal := c.Endorsement == eventv1.Endorsement_ENDORSEMENT_WITHDRAWN
	switch {
	case c.Version == 0 || int(c.Version) > len(s.Versions):
		return nil, decider.Refuse("jointdocument/version-unknown")
	case !group.Organisation(c.Organisation):
		return nil, decider.Refuse("jointdocument/not-organisation")
	case !group.Represents(c.By, c.Organisation):
		return nil, decider.Refuse("jointdocument/not-delegate")
	case c.Endorsement == eventv1.Endorsement_ENDORSEMENT_UNSPECIFIED:
		return nil, decider.Refuse("command/malformed")
	case int(c.Version) < len(s.Versions) && !isWithdrawal:
		return nil, decider.Refuse("jointdocument/newer-version", "version", strconv.Itoa(len(s.Versions)))
	}

	oldEndorsement := s.Versions[c.Version-1].Endorsement(c.Organisation)
	nothingToWithdraw := isWithdrawal && oldEndorsement == eventv1.Endorsement_ENDORSEMENT_UNSPECIFIED
	if oldEndorsement == c.Endorsement || nothingToWithdraw {
		return nil, nil
	}

	return []proto.Message{&eventv1.EndorsementStated{
		Version: c.Version, Organisation: c.Organisation, Endorsement: c.Endorsement, By: c.By,
	}}, nil
}

// Endorsement returns the organisation's latest answer about this version, or ENDORSEMENT_UNSPECIFIED if it gave none.
func (v Version) Endorsement(organisation string) eventv1.Endorsement {
	for _, e := range v.Endorsements {
		if e.Organisation == organisation {
			return e.Endorsement
		}
	}
	return eventv1.Endorsement_ENDORSEMENT_UNSPECIFIED
}

func (v *Version) setEndorsement(e Endorsement) {
	v.Endorsements = slices.Clone(v.Endorsements) // clones of the state share the slice
	for i, earlier := range v.Endorsements {
		if earlier.Organisation == e.Organisation {
			v.Endorsements[i] = e
			return
		}
	}
	v.Endorsements = append(v.Endorsements, e)
}

// Change describes one passage in a comparison of two versions. Before and After are the numbers of its revisions in
// the two versions, or 0 if the passage is not in that version.
type Change struct{ Passage, Before, After uint32 }

// Compare compares two versions of the document. Each version is given as the numbers of its passages' revisions, in
// document order. It returns one Change per passage, in the order of the later version.
func (s *State) Compare(earlier, later []uint32) (changes []Change) {
	earlierRevisionByPassage := map[uint32]uint32{}
	for _, revision := range earlier {
		earlierRevisionByPassage[s.Revision(revision).Passage] = revision
	}

	isInLaterVersion := map[uint32]bool{}
	for _, revision := range later {
		passage := s.Revision(revision).Passage
		changes = append(changes, Change{Passage: passage, Before: earlierRevisionByPassage[passage], After: revision})
		isInLaterVersion[passage] = true
	}

	// Insert each removed passage after the passage that used to precede it.
	insertAt := 0
	for _, revision := range earlier {
		passage := s.Revision(revision).Passage
		if isInLaterVersion[passage] {
			insertAt = slices.IndexFunc(changes, func(c Change) bool { return c.Passage == passage }) + 1
		} else {
			changes = slices.Insert(changes, insertAt, Change{Passage: passage, Before: revision})
			insertAt++
		}
	}

	return changes
}

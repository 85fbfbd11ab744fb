// Package jointdocument implements the lifecycle of a joint document: a group writes it in passages and publishes
// versions, which organisations endorse. docs/rules/joint-documents.md describes the rules.
//
//	CreateJointDocument ──► WritePassage, RemovePassage, TablePassage … ──► PublishVersion ──► StateEndorsement …
//	                                        ▲                                     │
//	                                        └──────────── the next version ───────┘
//
// Each edit of a passage creates a new, immutable, numbered Text. A passage usually has one current text, but has
// several after people edited it at the same time. status.go derives whether the group agreed on a passage, and
// pieces.go tracks who wrote which of its words.
package jointdocument

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// State is the result of folding a joint document's events. It must be changed only through Evolve.
type State struct {
	// ID is the full id by which outcomes name the document. No event sets it.
	ID      string
	Created bool
	Title   decider.Words
	// Source is an encrypted citation that says where an imported document came from. It is empty if the group wrote
	// the document in Tavolo.
	Source decider.Words
	// Change is an edit counter: each edit of the draft adds 1. Publishing is refused if the sender saw another value.
	Change uint32
	// Passages lists the passages in document order. A removed passage stays in the list, without current texts.
	Passages []Passage
	// Texts is the revision history of the whole document, oldest first. Revision number n is at index n-1.
	Texts []Text
	// Versions lists the published versions. Version n is at index n-1.
	Versions []Version
	// LastShownNumber is the highest Passage.ShownNumber, or 0 while the numbers follow the order of the draft.
	LastShownNumber uint32
}

// Revisions returns the revisions of all passages, oldest first. Revision n is at index n-1.
func (s *State) Revisions() []Text { return s.Texts }

// Passage is a section of a joint document's draft.
type Passage struct {
	Number uint32
	// ShownNumber is 0 until the number is fixed. Readers get State.ShownNumber.
	ShownNumber uint32
	// Texts lists the current revisions by number: several after conflicting edits, none if the passage was removed.
	Texts []uint32
	// Tabled lists the requests to discuss this passage, oldest first. ("To table" means to put on the agenda.)
	Tabled []DiscussionRequest
}

// DiscussionRequests returns the requests to put the passage on an agenda, oldest first.
func (p Passage) DiscussionRequests() []DiscussionRequest { return p.Tabled }

// CurrentRevisions returns revision numbers: several after conflicting edits, none if the passage was removed.
func (p Passage) CurrentRevisions() []uint32 { return p.Texts }

// Text is an entry in the revision history of a joint document. Each edit of a passage (a section) creates a Text.
type Text struct {
	// Passage is the number of the passage that this revision belongs to.
	Passage uint32
	// Words is the encrypted text that the author typed in this revision. It excludes text kept from earlier revisions.
	Words decider.Words
	// Pieces says how to assemble this revision's full text: concatenate these byte ranges. A range points either into
	// the newly typed text (the field Words) or into the text of an earlier revision.
	Pieces []*eventv1.PassagePiece
	// By is the participant id of the author.
	By string
	// Seq is the log sequence of the commit that wrote the revision.
	Seq uint64
	// Replaces is the number of the previous revision, or 0. If an edit replaced several revisions, it is the latest.
	Replaces uint32
	// Until is the log sequence of the commit that replaced or removed this revision, or 0 if it is current.
	Until uint64
	// WrittenAt is when the revision was written. RemovedAt is when a participant removed it, or zero.
	WrittenAt, RemovedAt time.Time

	// The remaining fields are set only in a document that was agreed before the group used Tavolo.

	Item string
	// Stated is the status, such as "agreed", that an imported passage had before its import.
	Stated eventv1.PassageStatus
	// StatedIn is an encrypted citation. It says where the status of an imported passage is documented.
	StatedIn decider.Words
}

// DiscussionRequest records that a participant put a passage (a section of the document) on the agenda.
type DiscussionRequest struct {
	Item string
	By   string
	// Disputes is a flag. It is true if the participant also objects to the text that is to be discussed.
	Disputes bool
	// Objection is the participant's reason for objecting to the passage.
	Objection decider.Words
	// Seq is the position in the event log at which the request was recorded.
	Seq uint64
}

// Group describes the group of people that writes a joint document: its members, agenda items and votes. The command
// handlers use it to validate commands.
type Group struct {
	// Takes is the membership check. It reports whether the participant is a current member of the group.
	Takes func(participant string) bool
	// Organisation is a predicate. It returns true if the participant is an organisation, and false for a person.
	Organisation func(participant string) bool
	// Represents reports whether a participant is a delegate of an organisation.
	Represents func(participant, organisation string) bool
	// Withdrawn is a predicate on the group's agenda items. It returns true if the item's proposer withdrew the item.
	Withdrawn func(item string) bool
	// Decisions holds the state of each vote that the command refers to, by the vote's full id.
	Decisions map[string]*decision.State
}

// HasMember reports whether the participant is a current member.
func (g Group) HasMember(participant string) bool { return g.Takes(participant) }

// Clone returns a copy into which events can be folded without modifying the original.
func (s *State) Clone() *State {
	clone := *s
	clone.Passages, clone.Texts, clone.Versions = slices.Clone(s.Passages), slices.Clone(s.Texts), slices.Clone(s.Versions)
	return &clone
}

// IsImported reports whether the document was agreed outside Tavolo and imported later. Only an imported document has a
// Source, which is an encrypted ("sealed") citation of its origin.
func (s *State) IsImported() bool { return s.Source.Sealed != nil }

func (s *State) passageIndex(number uint32) int {
	return slices.IndexFunc(s.Passages, func(p Passage) bool { return p.Number == number })
}

func (s *State) passage(number uint32) *Passage {
	i := s.passageIndex(number)
	if i < 0 {
		return nil
	}
	return &s.Passages[i]
}

// Revision returns the passage revision with the given number, counted from 1. It panics if there is no such revision,
// so take the number from an event, not from user input.
func (s *State) Revision(number uint32) Text { return s.Revisions()[number-1] }

// Draft returns the passages that have not been removed, in document order.
func (s *State) Draft() []Passage {
	return slices.DeleteFunc(slices.Clone(s.Passages), func(p Passage) bool { return len(p.CurrentRevisions()) == 0 })
}

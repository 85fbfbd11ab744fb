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

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// State is the result of folding a joint document's events. It must be changed only through Evolve.
type State struct {
	Created bool
	Title   decider.Words
	// Source cites the origin of a document that the group agreed on before using Tavolo. It is empty otherwise.
	Source decider.Words
	// Change counts the edits to the draft. PublishVersion uses it to detect edits that the sender has not seen.
	Change uint32
	// Passages lists the passages in document order. A removed passage stays in the list, without current texts.
	Passages []Passage
	// Texts lists every revision of every passage. Text number n is at index n-1.
	Texts []Text
	// Versions lists the published versions. Version n is at index n-1.
	Versions []Version
}

// Passage is a section of a joint document's draft.
type Passage struct {
	Number uint32
	// Texts lists the current revisions by number: several after conflicting edits, none if the passage was removed.
	Texts []uint32
	// Tabled records each time that a participant put the passage on the agenda for discussion, oldest first.
	Tabled []AgendaReferral
}

// Text is one revision of a passage.
type Text struct {
	// Passage is the number of the passage that this revision belongs to.
	Passage uint32
	// Words holds, encrypted, only the words that the author added in this revision.
	Words decider.Words
	// Pieces lists the byte ranges that make up the full text. Each range is in Words or in an earlier revision.
	Pieces []*eventv1.PassagePiece
	// By is the participant id of the author.
	By string
	// Seq is the log sequence of the commit that wrote the revision.
	Seq uint64
	// Replaces is the highest number among the revisions that this one replaced, or 0.
	Replaces uint32
	// Until is the log sequence of the commit that replaced or removed this revision, or 0 if it is current.
	Until uint64
	// WrittenAt is when the revision was written. RemovedAt is when a participant removed it, or zero.
	WrittenAt, RemovedAt time.Time

	// The remaining fields are set only in a document that was agreed before the group used Tavolo.

	Item     string                // the id of the agenda item under which the passage was decided
	Stated   eventv1.PassageStatus // the imported status of the passage, such as agreed
	StatedIn decider.Words         // a citation of the source that reports the imported status
}

// AgendaReferral records that a participant put a passage on the agenda for discussion.
type AgendaReferral struct {
	Item string // id of the agenda item
	By   string // participant id
	// Disputes is true if the participant objects to the passage.
	Disputes bool
	// Objection is the participant's reason for objecting to the passage.
	Objection decider.Words
	// Seq is the log sequence of the commit that put the passage on the agenda.
	Seq uint64
}

// Group provides the data from other aggregates that commands for a joint document need.
type Group struct {
	// Takes reports whether the group takes commands from the participant, who must be a current member.
	Takes func(participant string) bool
	// Organisation reports whether the participant is an organisation rather than a person.
	Organisation func(participant string) bool
	// Represents reports whether a participant is a delegate of an organisation.
	Represents func(participant, organisation string) bool
	// Withdrawn reports whether the proposer withdrew an agenda item.
	Withdrawn func(item string) bool
	// Decisions holds the state of each vote that the command refers to, by the vote's full id.
	Decisions map[string]*decision.State
}

// Clone returns a copy into which events can be folded without modifying the original.
func (s *State) Clone() *State {
	clone := *s
	clone.Passages, clone.Texts, clone.Versions = slices.Clone(s.Passages), slices.Clone(s.Texts), slices.Clone(s.Versions)
	return &clone
}

// PredatesTavolo reports whether the group agreed on the document before it used Tavolo, and imported it afterwards.
// Only an imported document has a Source.
func (s *State) PredatesTavolo() bool { return s.Source.Sealed != nil }

// passageIndex returns the index in s.Passages of the passage with the given number, or -1.
func (s *State) passageIndex(number uint32) int {
	return slices.IndexFunc(s.Passages, func(p Passage) bool { return p.Number == number })
}

// passage returns the passage with the given number, or nil.
func (s *State) passage(number uint32) *Passage {
	i := s.passageIndex(number)
	if i < 0 {
		return nil
	}
	return &s.Passages[i]
}

// Text returns the passage revision with the given number, counted from 1. It panics if there is no such revision, so
// take the number from an event, not from user input.
func (s *State) Text(number uint32) Text { return s.Texts[number-1] }

// Draft returns the passages that have not been removed, in document order.
func (s *State) Draft() []Passage {
	return slices.DeleteFunc(slices.Clone(s.Passages), func(p Passage) bool { return len(p.Texts) == 0 })
}

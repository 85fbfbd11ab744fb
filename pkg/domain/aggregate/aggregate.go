// Package aggregate gives one interface to the seven kinds of aggregates. It finds the aggregate that a command
// addresses, loads the other aggregates that are needed to decide the command, and folds commits into state. The kinds,
// each with an example id, are:
//
//	workspace            dsm-bologna
//	initiative           csm-orari
//	session              csm-orari:2026-03-05
//	item                 csm-orari:i1
//	decision             csm-orari:2026-03-05:d1
//	questionnaire        csm-orari:q1
//	jointdocument        csm-orari:t1
//
// Decide is pure. It gets the state of other aggregates through load, for example the initiative's participants.
//
// Package eventlog stores the commits. services/ledger caches folds and retries after conflicts.
package aggregate

import (
	"maps"
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/jointdocument"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/domain/workspace"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Aggregate is the state folded from the commits of one aggregate. Only the state field for its Kind is non-nil.
type Aggregate struct {
	Key
	// Version is the number of commits. Seq is the log sequence of the last one, or 0 if there is none.
	Version, Seq  uint64
	Workspace     *workspace.State
	Initiative    *initiative.State
	Session       *session.State
	Item          *item.State
	Decision      *decision.State
	Questionnaire *questionnaire.State
	JointDocument *jointdocument.State
	// commitsByID has every folded commit, so that a command that is sent twice can be recognized. It is nil in an
	// aggregate that is loaded only for reading.
	commitsByID map[string]foldedCommit
	// minutesChanges has the log sequences of the commits that changed minutes. It is kept only with commitsByID.
	minutesChanges []uint64
	conduct        conduct
	lists          listSizes
	// writtenInTavolo has the ids of the sessions for which IsWrittenInTavolo holds. Clones share it.
	writtenInTavolo []string
	// cache holds the member or attendance lists that VoteContext derives from the state. It is never nil.
	cache *voterListCache
	// hidesSides is true if the aggregate comes from WithoutSides.
	hidesSides bool
}

type foldedCommit struct {
	seq    uint64
	method uint32
}

// New returns an aggregate without commits.
func New(key Key) *Aggregate {
	a := &Aggregate{Key: key, commitsByID: map[string]foldedCommit{}, cache: &voterListCache{}}
	switch key.Kind {
	case Workspace:
		a.Workspace = &workspace.State{}
	case Initiative:
		a.Initiative = &initiative.State{}
	case Session:
		a.Session = &session.State{}
	case Item:
		a.Item = &item.State{}
	case Decision:
		a.Decision = &decision.State{}
	case Questionnaire:
		a.Questionnaire = &questionnaire.State{}
	case JointDocument:
		a.JointDocument = &jointdocument.State{ID: a.ID}
	}

	return a
}

// NewReadOnly creates an empty aggregate for read-only use, such as a query. Unlike an aggregate from New, it does not
// remember commit ids, so it cannot recognize a command that is sent twice.
func NewReadOnly(key Key) *Aggregate {
	a := New(key)
	a.commitsByID = nil
	return a
}

// Clone returns a copy into which events can be folded without modifying the original.
func (a *Aggregate) Clone() *Aggregate {
	clone := *a
	clone.commitsByID, clone.cache = maps.Clone(a.commitsByID), &voterListCache{}
	clone.minutesChanges = slices.Clip(a.minutesChanges)
	switch a.Kind {
	case Workspace:
		clone.Workspace = a.Workspace.Clone()
	case Initiative:
		clone.Initiative = a.Initiative.Clone()
	case Session:
		clone.Session = a.Session.Clone()
	case Item:
		clone.Item = a.Item.Clone()
	case Decision:
		clone.Decision = a.Decision.Clone()
	case Questionnaire:
		clone.Questionnaire = a.Questionnaire.Clone()
	case JointDocument:
		clone.JointDocument = a.JointDocument.Clone()
	}

	return &clone
}

// FindCommit reports whether the commit with the given id was folded into the aggregate, and returns its log sequence.
func (a *Aggregate) FindCommit(commitID string) (seq uint64, ok bool) {
	commit, ok := a.commitsByID[commitID]
	return commit.seq, ok
}

// CheckCommandID refuses a command whose id another method has used in this aggregate. It does not compare the content,
// because a stored hash of a text would outlast the text's erasure.
func (a *Aggregate) CheckCommandID(cmd *commandv1.Command) error {
	if first := a.commitsByID[cmd.Id].method; first != 0 && first != cmd.Method() {
		return decider.Refuse("command/id-reused")
	}
	return nil
}

// Apply folds one commit into the aggregate. It returns an error if the commit's version is not the next one, which
// points to a faulty append check or a bad restore. It also returns an error for an event type that this version of the
// program does not know, because skipping the event would give a wrong state.
func (a *Aggregate) Apply(seq uint64, commit *eventv1.Commit) error {
	if commit.Version != a.Version+1 {
		return decider.Refuse("eventlog/version-gap", "aggregate", string(a.Kind), "id", a.ID)
	}

	for _, e := range commit.Events {
		if e.GetFact() == nil { // an unknown event type decodes without a payload
			return decider.Refuse("eventlog/unknown-event", "aggregate", string(a.Kind), "id", a.ID)
		}
	}

	for _, fact := range decider.FactsOf(seq, commit) {
		a.Evolve(fact)
	}

	a.Version, a.Seq = commit.Version, seq
	a.conduct.apply(a.Kind, seq, commit)
	a.noteWriter(seq, commit)
	if a.commitsByID != nil {
		a.commitsByID[commit.Id] = foldedCommit{seq: seq, method: commit.Method}
		a.noteMinutesChange(seq, commit)
	}

	return nil
}

// Evolve folds one event into the aggregate's state. An event of an initiative or a session also empties the cache of
// lists that are derived from that state.
func (a *Aggregate) Evolve(f decider.Fact) {
	a.lists.add(f.Event)

	switch a.Kind {
	case Workspace:
		workspace.Evolve(a.Workspace, f)
	case Initiative:
		initiative.Evolve(a.Initiative, f)
		a.cache = &voterListCache{}
	case Session:
		session.Evolve(a.Session, f)
		a.cache = &voterListCache{}
	case Item:
		item.Evolve(a.Item, f)
	case Decision:
		decision.Evolve(a.Decision, f)
	case Questionnaire:
		questionnaire.Evolve(a.Questionnaire, f)
	case JointDocument:
		jointdocument.Evolve(a.JointDocument, f)
	}
}

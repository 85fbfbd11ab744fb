// Package aggregate combines the seven kinds of deciders: it finds the aggregate of a command, loads what else the
// decision needs, and folds commits, whose versions must have no gap.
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
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/jointdocument"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/domain/workspace"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Kind of aggregate. Every commit and its subject contain this word.
type Kind string

const (
	Workspace     Kind = "workspace"
	Initiative    Kind = "initiative"
	Session       Kind = "session"
	Item          Kind = "item"
	Decision      Kind = "decision"
	Questionnaire Kind = "questionnaire"
	JointDocument Kind = "jointdocument"
)

// Key identifies an aggregate within its workspace.
type Key struct {
	Kind Kind
	ID   string
}

// Aggregate is the fold of one aggregate's commits. Only the state for its kind is set.
type Aggregate struct {
	Key
	// Version is the number of commits. Seq is the log sequence of the last one, or 0 if there is none.
	Version, Seq uint64
	Workspace    *workspace.State
	Initiative   *initiative.State
	Session      *session.State
	Item         *item.State
	Decision     *decision.State
	// Questionnaire is the state of a questionnaire.
	Questionnaire *questionnaire.State
	// JointDocument is the state of a joint document.
	JointDocument *jointdocument.State
	// commits maps the ids of all commits to their sequences, so that the ledger recognizes repeated commands. It
	// is nil in aggregates from ToRead.
	commits map[string]uint64
	// told caches the facts that decisions of a session need; see RoomOf.
	told *sessionFacts
}

// sessionFacts is computed on first use and reset after each event. Every ballot needs it.
type sessionFacts struct {
	once    sync.Once
	members []string              // of an initiative
	seats   []decision.Attendance // of a session
	places  decision.Places
	chair   string
}

// New returns an aggregate without commits.
func New(key Key) *Aggregate {
	a := &Aggregate{Key: key, commits: map[string]uint64{}, told: &sessionFacts{}}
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
		a.JointDocument = &jointdocument.State{}
	}

	return a
}

// ToRead returns an aggregate for reading only, which does not store commit ids.
func ToRead(key Key) *Aggregate {
	a := New(key)
	a.commits = nil
	return a
}

// Clone returns a copy, so that a trial fold does not modify the original.
func (a *Aggregate) Clone() *Aggregate {
	c := *a
	c.commits, c.told = maps.Clone(a.commits), &sessionFacts{}
	switch a.Kind {
	case Workspace:
		c.Workspace = a.Workspace.Clone()
	case Initiative:
		c.Initiative = a.Initiative.Clone()
	case Session:
		c.Session = a.Session.Clone()
	case Item:
		c.Item = a.Item.Clone()
	case Decision:
		c.Decision = a.Decision.Clone()
	case Questionnaire:
		c.Questionnaire = a.Questionnaire.Clone()
	case JointDocument:
		c.JointDocument = a.JointDocument.Clone()
	}

	return &c
}

// Holds reports whether the aggregate includes a commit with this id, and returns its sequence.
func (a *Aggregate) Holds(commit string) (seq uint64, ok bool) {
	seq, ok = a.commits[commit]
	return seq, ok
}

// Apply folds one commit. It refuses a commit with another version than the next one,
// which would mean a faulty append check or a bad restore. It also refuses unknown
// events, written by a newer version, because a fold without them would be wrong.
func (a *Aggregate) Apply(seq uint64, c *eventv1.Commit) error {
	if c.Version != a.Version+1 {
		return decider.Refuse("eventlog/version-gap", "aggregate", string(a.Kind), "id", a.ID)
	}

	for _, e := range c.Events {
		if e.GetFact() == nil {
			return decider.Refuse("eventlog/unknown-event", "aggregate", string(a.Kind), "id", a.ID)
		}
	}

	for _, f := range decider.FactsOf(seq, c) {
		a.Evolve(f)
	}

	a.Version, a.Seq = c.Version, seq
	if a.commits != nil {
		a.commits[c.Id] = seq
	}

	return nil
}

// Evolve folds one event.
func (a *Aggregate) Evolve(f decider.Fact) {
	switch a.Kind {
	case Workspace:
		workspace.Evolve(a.Workspace, f)
	case Initiative:
		initiative.Evolve(a.Initiative, f)
		a.told = &sessionFacts{}
	case Session:
		session.Evolve(a.Session, f)
		a.told = &sessionFacts{}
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

// In returns a decision with the current state of its session; see decision.State.In.
func (a *Aggregate) In(room decision.Room) *Aggregate {
	now := a.Decision.In(room)
	if now == a.Decision {
		return a
	}
	c := *a
	c.Decision = now
	return &c
}

// maxPartLength is the maximum length of one part of an id.
const maxPartLength = 64

// isPart reports whether s is a valid part of an id. It may contain only characters that need no escaping in a NATS
// subject or a URL, and must start with a letter or digit.
func isPart(s string) bool {
	for i := range len(s) {
		switch c := s[i]; {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9':
		case (c == '-' || c == '_') && i > 0:
		default:
			return false
		}
	}

	return s != "" && len(s) <= maxPartLength
}

// partCount is the number of parts in an id, by kind.
var partCount = map[Kind]int{
	Workspace: 1, Initiative: 1, Session: 2, Item: 2, Decision: 3, Questionnaire: 2, JointDocument: 2,
}

func (k Key) check() error {
	n, ok := 0, true
	for id := range strings.SplitSeq(k.ID, ":") {
		n, ok = n+1, ok && isPart(id)
	}

	if !ok || n != partCount[k.Kind] {
		return decider.Refuse("id/malformed", "kind", string(k.Kind))
	}

	return nil
}

// InitiativeKey returns the key of the initiative to which an aggregate belongs. ok is false for a workspace.
func (k Key) InitiativeKey() (key Key, ok bool) {
	if k.Kind == Workspace {
		return Key{}, false
	}
	id, _, _ := strings.Cut(k.ID, ":")
	return Key{Initiative, id}, true
}

// Of returns the workspace and the aggregate that a command addresses. It refuses malformed ids.
func Of(cmd *commandv1.Command) (ws string, key Key, err error) {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_FoundWorkspace:
		ws, key = c.FoundWorkspace.Workspace, Key{Workspace, c.FoundWorkspace.Workspace}
	case *commandv1.Command_DescribeWorkspace:
		ws, key = c.DescribeWorkspace.Workspace, Key{Workspace, c.DescribeWorkspace.Workspace}
	case *commandv1.Command_ReportRestore:
		ws, key = c.ReportRestore.Workspace, Key{Workspace, c.ReportRestore.Workspace}
	case *commandv1.Command_ExplainRestore:
		ws, key = c.ExplainRestore.Workspace, Key{Workspace, c.ExplainRestore.Workspace}
	case *commandv1.Command_StateRetention:
		ws, key = c.StateRetention.Workspace, Key{Workspace, c.StateRetention.Workspace}
	case *commandv1.Command_ReportRetention:
		ws, key = c.ReportRetention.Workspace, Key{Workspace, c.ReportRetention.Workspace}
	case *commandv1.Command_OpenInfluencePeriod:
		ws, key = c.OpenInfluencePeriod.Workspace, Key{Workspace, c.OpenInfluencePeriod.Workspace}
	case *commandv1.Command_CloseInfluencePeriod:
		ws, key = c.CloseInfluencePeriod.Workspace, Key{Workspace, c.CloseInfluencePeriod.Workspace}
	case *commandv1.Command_SetSmallCells:
		ws, key = c.SetSmallCells.Workspace, Key{Workspace, c.SetSmallCells.Workspace}
	default:
		ws, key = target(cmd)
	}

	if key.Kind == "" {
		return "", Key{}, decider.Refuse("command/empty")
	}
	if !isPart(ws) {
		return "", Key{}, decider.Refuse("id/malformed", "kind", string(Workspace))
	}

	return ws, key, key.check()
}

// target reads the aggregate's id from the command's second field, which is named after the kind: initiative,
// session, item, decision, questionnaire or jointdocument.
func target(cmd *commandv1.Command) (string, Key) {
	m := cmd.ProtoReflect()
	f := m.WhichOneof(m.Descriptor().Oneofs().ByName("of"))
	if f == nil {
		return "", Key{}
	}

	body := m.Get(f).Message()
	fields := body.Descriptor().Fields()
	id := fields.ByNumber(2) // by convention, field 1 is the workspace, and field 2 the aggregate, named after its kind

	return body.Get(fields.ByNumber(1)).String(), Key{Kind(id.Name()), body.Get(id).String()}
}

// Load returns the current fold of an aggregate in the same workspace. If there are no commits, the fold is empty.
// The caller must not modify it.
type Load func(Key) (*Aggregate, error)

// Decide returns the events that a command causes in an aggregate, or refuses the command. It modifies nothing.
func Decide(a *Aggregate, cmd *commandv1.Command, load Load, now time.Time) ([]*eventv1.Event, error) {
	if !wellFormed(cmd.ProtoReflect()) {
		return nil, decider.Refuse("command/malformed")
	}
	if a.Kind == Workspace {
		return workspace.Decide(a.Workspace, cmd, now)
	}
	if err := checkFounded(cmd, load); err != nil {
		return nil, err
	}
	if a.Kind == Initiative {
		return initiative.Decide(a.Initiative, cmd, now)
	}

	key, _ := a.InitiativeKey()
	home, err := load(key)
	if err != nil {
		return nil, err
	}

	if !home.Initiative.Opened {
		return nil, decider.Refuse("initiative/unknown", "initiative", key.ID)
	}
	if err := checkReferences(a, cmd, load); err != nil {
		return nil, err
	}
	if err := checkStatedSources(home, cmd); err != nil {
		return nil, err
	}
	if home.Initiative.AnyForgotten() && hasTextsOf(cmd.ProtoReflect(), home.Initiative.Forgot) {
		return nil, decider.Refuse("initiative/forgotten")
	}

	switch a.Kind {
	case Session:
		if c := cmd.GetSubmitInfluence(); c != nil {
			return nil, checkInfluence(a, c, load, now)
		}
		return session.Decide(a.Session, inDealingOrder(a.Session, cmd, home.Initiative), home.Initiative.Roll, now)
	case Questionnaire:
		group, err := questionnaireFor(a, cmd, home.Initiative, load, now)
		if err != nil {
			return nil, err
		}
		return questionnaire.Decide(a.Questionnaire, cmd, group, now)
	case JointDocument:
		group, err := writingGroup(a, cmd, home.Initiative, load)
		if err != nil {
			return nil, err
		}
		return jointdocument.Decide(a.JointDocument, cmd, group, now)
	case Item:
		return item.Decide(a.Item, asRecorded(a.Item, cmd, home.Initiative), home.Initiative.Roll, now)
	default:
		_, in, _ := decision.Split(a.ID)
		s, err := load(Key{Session, in})
		if err != nil {
			return nil, err
		}

		if err := decision.During(a.Decision, s.Session.Meeting(), cmd); err != nil {
			return nil, err
		}
		if cmd, err = onSecondCall(a, cmd, load, now); err != nil {
			return nil, err
		}

		room := RoomOf(home, s)
		if room.SmallCells, err = thresholdsOf(cmd, home, load); err != nil {
			return nil, err
		}

		events, err := decision.DecideIn(a.Decision, cmd, room, now)
		imported := cmd.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
		if err != nil || len(events) == 0 || cmd.GetOpenVoting() == nil || a.Decision.Item == "" || imported {
			return events, err
		}

		x, err := load(Key{Item, a.Decision.Item})
		if err != nil {
			return nil, err
		}

		consulted, err := consultedSources(x.Item, home.Initiative, load, now)
		if consulted != nil {
			events = append(events, eventv1.NewEvent(timestamppb.New(now), consulted))
		}

		return events, err
	}
}

// thresholdsOf returns the thresholds for small counts that apply to an initiative.
func thresholdsOf(cmd *commandv1.Command, home *Aggregate, load Load) (disclosure.Thresholds, error) {
	ws, _, err := Of(cmd)
	if err != nil {
		return nil, err
	}

	w, err := load(Key{Workspace, ws})
	if err != nil {
		return nil, err
	}

	return w.Workspace.ThresholdsSince(home.Initiative.BegunSeq), nil
}

// RoomOf returns the facts about a session and its initiative that the session's decisions need.
func RoomOf(home, in *Aggregate) decision.Room {
	home.told.once.Do(func() {
		home.told.members = home.Initiative.Present()
	})

	in.told.once.Do(func() {
		in.told.seats, in.told.places = in.Session.Attendance(), decision.Places{}
		for i, a := range in.told.seats {
			in.told.places[a.Participant] = i
		}
		for _, s := range in.Session.Seats {
			if in.told.chair == "" && !s.Absent && s.MergedInto == "" &&
				slices.Contains(s.Offices, eventv1.Office_OFFICE_CHAIR) {
				in.told.chair = s.Participant
			}
		}
	})

	return decision.Room{
		Roll: home.Initiative.Roll, Members: home.told.members, StandingRule: home.Initiative.StandingRuleAt,
		Merged: home.Initiative.Merged(), Split: home.Initiative.Split(),
		Seats: in.told.seats, Places: in.told.places, Chair: in.told.chair, AsOf: in.Seq, Over: in.Session.Phase == session.Closed,
	}
}

// wellFormed reports whether all enum values are defined and all timestamps are valid, so that the log contains
// only values that readers know.
func wellFormed(m protoreflect.Message) bool {
	if at, ok := m.Interface().(*timestamppb.Timestamp); ok {
		return at.IsValid()
	}

	ok := true
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsList():
			for i := range v.List().Len() {
				ok = ok && wellFormedValue(f, v.List().Get(i))
			}
		case f.IsMap():
			v.Map().Range(func(_ protoreflect.MapKey, value protoreflect.Value) bool {
				ok = ok && wellFormedValue(f.MapValue(), value)
				return ok
			})
		default:
			ok = wellFormedValue(f, v)
		}

		return ok
	})

	return ok
}

func wellFormedValue(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
	switch f.Kind() {
	case protoreflect.EnumKind:
		return f.Enum().Values().ByNumber(v.Enum()) != nil
	case protoreflect.MessageKind:
		return wellFormed(v.Message())
	}
	return true
}

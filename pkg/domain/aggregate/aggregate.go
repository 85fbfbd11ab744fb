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
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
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

// Kind is the type of an aggregate. Its value is stored in every commit and is part of the commit's NATS subject.
type Kind string

const (
	Workspace     Kind = "workspace"  // a department
	Initiative    Kind = "initiative" // a group that meets and decides together
	Session       Kind = "session"    // a meeting
	Item          Kind = "item"       // an agenda item
	Decision      Kind = "decision"
	Questionnaire Kind = "questionnaire"
	JointDocument Kind = "jointdocument" // a text that a group writes together
)

// Key identifies an aggregate within its workspace.
type Key struct {
	Kind Kind
	// ID is the full id of the aggregate. A decision's id, for example, begins with the id of its session.
	ID string
}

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
	// seqByCommitID holds the log sequence of every folded commit, so that the ledger can recognize a repeated command.
	// It is nil in aggregates created by ToRead.
	seqByCommitID map[string]uint64
	// cache holds the member or attendance lists that RoomOf derives from the state. It is never nil.
	cache *roomCache
}

// roomCache caches a group's member lists or a meeting's attendance list, because every ballot needs them. RoomOf fills
// the cache on first use, and each new event replaces it with an empty one.
type roomCache struct {
	once sync.Once
	// votingMembers holds the ids of the members who may vote. It and formerMembers are set only for an initiative.
	votingMembers []string
	formerMembers []decision.FormerMember
	// attendance lists the people who came to the meeting. It and the fields below are set only for a session.
	attendance []decision.Attendance
	// indexByParticipant maps a participant id to its index in attendance.
	indexByParticipant decision.Places
	// chair is the participant id of the chairperson, if any.
	chair string
}

// New returns an aggregate without commits.
func New(key Key) *Aggregate {
	a := &Aggregate{Key: key, seqByCommitID: map[string]uint64{}, cache: &roomCache{}}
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

// ToRead returns an empty aggregate for callers that only read its state. Unlike New, it does not remember commit ids.
func ToRead(key Key) *Aggregate {
	a := New(key)
	a.seqByCommitID = nil
	return a
}

// Clone returns a copy into which events can be folded without modifying the original.
func (a *Aggregate) Clone() *Aggregate {
	clone := *a
	clone.seqByCommitID, clone.cache = maps.Clone(a.seqByCommitID), &roomCache{}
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
	seq, ok = a.seqByCommitID[commitID]
	return seq, ok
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
	if a.seqByCommitID != nil {
		a.seqByCommitID[commit.Id] = seq
	}

	return nil
}

// Evolve folds one event into the aggregate's state. An event of an initiative or a session also empties the cache of
// lists that are derived from that state.
func (a *Aggregate) Evolve(f decider.Fact) {
	switch a.Kind {
	case Workspace:
		workspace.Evolve(a.Workspace, f)
	case Initiative:
		initiative.Evolve(a.Initiative, f)
		a.cache = &roomCache{}
	case Session:
		session.Evolve(a.Session, f)
		a.cache = &roomCache{}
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

// WithRoom returns the decision aggregate a, brought up to date with room: the current attendance of its meeting and
// membership of its group. It does not modify a. See decision.State.WithRoom.
func (a *Aggregate) WithRoom(room decision.Room) *Aggregate {
	updated := a.Decision.WithRoom(room)
	if updated == a.Decision { // nothing changed
		return a
	}
	clone := *a
	clone.Decision = updated
	return &clone
}

// maxPartLength is the maximum length, in bytes, of each colon-separated part of an aggregate id.
const maxPartLength = 64

// isValidIDPart reports whether s is a valid part of an id. It may contain only characters that need no escaping in a
// NATS subject or a URL, and must start with a letter or digit.
func isValidIDPart(s string) bool {
	for i := range len(s) {
		c := s[i]
		isAlphanumeric := ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9')
		isInnerSeparator := i > 0 && (c == '-' || c == '_')
		if !isAlphanumeric && !isInnerSeparator {
			return false
		}
	}

	return s != "" && len(s) <= maxPartLength
}

// idPartsByKind is the number of colon-separated parts in the id of each kind.
var idPartsByKind = map[Kind]int{
	Workspace: 1, Initiative: 1, Session: 2, Item: 2, Decision: 3, Questionnaire: 2, JointDocument: 2,
}

// check returns an error if the id has an invalid part, or the wrong number of parts for its kind.
func (k Key) check() error {
	partCount, valid := 0, true
	for part := range strings.SplitSeq(k.ID, ":") {
		partCount++
		valid = valid && isValidIDPart(part)
	}

	if !valid || partCount != idPartsByKind[k.Kind] {
		return decider.Refuse("id/malformed", "kind", string(k.Kind))
	}

	return nil
}

// checkWithin returns an error if k is malformed, or if k and other belong to different initiatives.
func (k Key) checkWithin(other Key) error {
	if err := k.check(); err != nil {
		return err
	}

	ownInitiative, _ := k.InitiativeKey()
	otherInitiative, _ := other.InitiativeKey()
	if ownInitiative != otherInitiative {
		return decider.Refuse("id/of-another-initiative", "kind", string(k.Kind))
	}

	return nil
}

// sessionKey returns the key of the session to which the decision with key k belongs.
func (k Key) sessionKey() Key {
	_, sessionID, _ := decision.Split(k.ID)
	return Key{Session, sessionID}
}

// InitiativeKey returns the key of the initiative (group) that an aggregate belongs to. ok is false for a workspace.
func (k Key) InitiativeKey() (key Key, ok bool) {
	if k.Kind == Workspace {
		return Key{}, false
	}
	initiativeID, _, _ := strings.Cut(k.ID, ":") // every other id begins with the initiative's id
	return Key{Initiative, initiativeID}, true
}

// TargetOf returns the workspace and the aggregate that a command addresses. It refuses malformed ids.
//
// By convention, field 1 of a command is the workspace, and field 2 the id of the aggregate, named after its kind. A
// command without such a field addresses the workspace itself.
func TargetOf(cmd *commandv1.Command) (workspaceID string, key Key, err error) {
	envelope := cmd.ProtoReflect()
	payloadOneof := envelope.Descriptor().Oneofs().ByName("of") // has one field for each type of command
	payloadField := envelope.WhichOneof(payloadOneof)
	if payloadField == nil {
		return "", Key{}, decider.Refuse("command/empty")
	}

	payload := envelope.Get(payloadField).Message()
	fields := payload.Descriptor().Fields()
	workspaceID = payload.Get(fields.ByNumber(1)).String()
	if !isValidIDPart(workspaceID) {
		return "", Key{}, decider.Refuse("id/malformed", "kind", string(Workspace))
	}

	key = Key{Workspace, workspaceID}
	if idField := fields.ByNumber(2); idField != nil {
		kind := Kind(idField.Name())
		if _, isKnownKind := idPartsByKind[kind]; isKnownKind {
			key = Key{Kind: kind, ID: payload.Get(idField).String()}
		}
	}

	return workspaceID, key, key.check()
}

// Load returns the current state of an aggregate in the same workspace. An aggregate without commits has an empty
// state. The caller must not modify the result.
type Load func(Key) (*Aggregate, error)

// Decide returns the events that a command causes in an aggregate, or refuses the command. It modifies nothing.
func Decide(a *Aggregate, cmd *commandv1.Command, load Load, now time.Time) ([]*eventv1.Event, error) {
	if !wellFormed(cmd.ProtoReflect()) {
		return nil, decider.Refuse("command/malformed")
	}
	if a.Kind == Workspace {
		return workspace.Decide(a.Workspace, cmd, now)
	}

	workspaceState, err := loadWorkspace(cmd, load)
	if err != nil {
		return nil, err
	}
	if a.Kind == Initiative {
		return initiative.Decide(a.Initiative, cmd, now)
	}

	initiativeKey, _ := a.InitiativeKey()
	group, err := load(initiativeKey)
	if err != nil {
		return nil, err
	}
	if err := checkInInitiative(a, cmd, group, load); err != nil {
		return nil, err
	}

	switch a.Kind {
	case Session:
		return decideSession(a, cmd, workspaceState, group.Initiative, load, now)
	case Questionnaire:
		respondents, err := questionnaireGroup(a, cmd, group.Initiative, load, now)
		if err != nil {
			return nil, err
		}
		return questionnaire.Decide(a.Questionnaire, cmd, respondents, now)
	case JointDocument:
		writers, err := loadDocumentGroup(a, cmd, group.Initiative, load)
		if err != nil {
			return nil, err
		}
		return jointdocument.Decide(a.JointDocument, cmd, writers, now)
	case Item:
		cmd = withPreMergeID(a.Item, cmd, group.Initiative) // in case the participant was merged with a duplicate
		return item.Decide(a.Item, cmd, group.Initiative.Roll, now)
	default:
		return decideDecision(a, cmd, workspaceState, group, load, now)
	}
}

// loadWorkspace returns the state of the workspace that a command addresses, or an error if it does not exist.
func loadWorkspace(cmd *commandv1.Command, load Load) (*workspace.State, error) {
	workspaceID, _, err := TargetOf(cmd)
	if err != nil {
		return nil, err
	}

	loaded, err := load(Key{Workspace, workspaceID})
	if err != nil {
		return nil, err
	}
	if !loaded.Workspace.Founded {
		return nil, decider.Refuse("workspace/unknown", "workspace", workspaceID)
	}

	return loaded.Workspace, nil
}

// checkInInitiative runs the checks that apply to every command within an initiative (a group). The initiative must
// exist, and the command's references must be valid.
func checkInInitiative(a *Aggregate, cmd *commandv1.Command, group *Aggregate, load Load) error {
	if !group.Initiative.Opened {
		return decider.Refuse("initiative/unknown", "initiative", group.ID)
	}

	references := referenceChecker{target: a, group: group.Initiative, load: load}
	if err := references.check(cmd); err != nil {
		return err
	}
	if err := cmp.Or(checkImportedSources(group, cmd), checkNoFormerAttendee(cmd, group.Initiative)); err != nil {
		return err
	}

	// Refuse new text by a participant whose data were erased ("forgotten").
	if group.Initiative.AnyForgotten() && hasTextBy(cmd.ProtoReflect(), group.Initiative.IsErased) {
		return decider.Refuse("initiative/forgotten")
	}

	return nil
}

// decideSession returns the events that a command causes in a meeting. It handles the commands that need other
// aggregates, and passes the rest to package session.
func decideSession(
	a *Aggregate, cmd *commandv1.Command, workspaceState *workspace.State, group *initiative.State, load Load,
	now time.Time,
) ([]*eventv1.Event, error) {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_SubmitInfluence: // survey answers are only validated here, and cause no event
		return nil, checkInfluenceSurvey(a, c.SubmitInfluence, workspaceState, load, now)
	case *commandv1.Command_AdoptMinutes:
		return adoptMinutes(a, c.AdoptMinutes, load, now)
	case *commandv1.Command_ApproveMinutes:
		return approveMinutes(a, cmd, group, load, now)
	case *commandv1.Command_AssignWorkingGroups: // fill in the attendees, on a copy of the command
		cmd = proto.CloneOf(cmd)
		cmd.GetAssignWorkingGroups().People = peopleToAssign(a.Session, group)
	}

	return session.Decide(a.Session, cmd, group.Roll, now)
}

// decideDecision returns the events that a command causes in a vote, given the current attendance of its meeting.
func decideDecision(
	a *Aggregate, cmd *commandv1.Command, workspaceState *workspace.State, group *Aggregate, load Load, now time.Time,
) ([]*eventv1.Event, error) {
	meeting, err := load(a.sessionKey())
	if err != nil {
		return nil, err
	}
	if err := decision.CheckMeetingNotEnded(a.Decision, meeting.Session.Meeting(), cmd); err != nil {
		return nil, err
	}
	// A second call repeats a vote that missed its quorum, and must keep the terms and voters of that vote.
	if cmd, err = applySecondCall(a, cmd, load, now); err != nil {
		return nil, err
	}

	room := RoomOf(group, meeting) // the membership and the attendance
	// Counts below these privacy thresholds are not published.
	room.SmallCells = workspaceState.ThresholdsSince(group.Initiative.BegunSeq)
	events, err := decision.DecideIn(a.Decision, cmd, room, now)
	if err != nil || len(events) == 0 {
		return events, err
	}

	opensLiveVoteOnItem := cmd.GetOpenVoting() != nil && a.Decision.Item != "" && !isImport(cmd)
	if !opensLiveVoteOnItem {
		return events, nil
	}

	// Also record who was consulted before the vote, in the agenda item's questionnaires and focus groups.
	agendaItem, err := load(Key{Item, a.Decision.Item})
	if err != nil {
		return nil, err
	}

	consulted, err := consultedSources(agendaItem.Item, group.Initiative, load, now)
	if consulted != nil {
		events = append(events, eventv1.NewEvent(timestamppb.New(now), consulted))
	}

	return events, err
}

// isImport reports whether the command comes from an import of minutes rather than from a live meeting.
func isImport(cmd *commandv1.Command) bool {
	return cmd.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
}

// RoomOf collects what a vote needs to know about its group and its meeting, such as the membership and the attendance.
func RoomOf(group, meeting *Aggregate) decision.Room {
	group.cache.once.Do(func() { group.cache.fillMembers(group.Initiative) })
	meeting.cache.once.Do(func() { meeting.cache.fillAttendance(meeting.Session) })

	return decision.Room{
		// The members, and the group's default voting rule.
		Roll: group.Initiative.Roll, Members: group.cache.votingMembers, Former: group.cache.formerMembers,
		StandingRule: group.Initiative.StandingRuleAt,
		// The merges of duplicate participants, and the merges that were undone.
		Merged: group.Initiative.Merged(), Split: group.Initiative.Split(),
		// The meeting.
		Seats: meeting.cache.attendance, Places: meeting.cache.indexByParticipant, Chair: meeting.cache.chair,
		AsOf: meeting.Seq, Over: meeting.Session.Phase == session.Closed,
	}
}

// fillMembers caches the group's voting members and its former members.
func (c *roomCache) fillMembers(s *initiative.State) {
	c.votingMembers, c.formerMembers = s.Voters(), s.Former()
}

// fillAttendance caches the session's attendance list, its index by participant, and the chairperson.
func (c *roomCache) fillAttendance(s *session.State) {
	c.attendance, c.indexByParticipant = s.Attendance(), decision.Places{}
	for i, seat := range c.attendance {
		c.indexByParticipant[seat.Participant] = i
	}

	for _, seat := range s.Seats {
		if seat.Attended() && slices.Contains(seat.Offices, eventv1.Office_OFFICE_CHAIR) {
			c.chair = cmp.Or(c.chair, seat.Participant) // keep the first of several chairpersons
		}
	}
}

// wellFormed reports whether all enum values in m are defined and all timestamps are valid, at any depth. This keeps
// values that readers could not interpret out of the event log.
func wellFormed(m protoreflect.Message) bool {
	if at, ok := m.Interface().(*timestamppb.Timestamp); ok {
		return at.IsValid()
	}

	ok := true
	m.Range(func(field protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case field.IsList():
			for i := range v.List().Len() {
				ok = ok && wellFormedValue(field, v.List().Get(i))
			}
		case field.IsMap():
			v.Map().Range(func(_ protoreflect.MapKey, value protoreflect.Value) bool {
				ok = ok && wellFormedValue(field.MapValue(), value)
				return ok
			})
		default:
			ok = wellFormedValue(field, v)
		}

		return ok
	})

	return ok
}

// wellFormedValue is like wellFormed for the single value v of the field f.
func wellFormedValue(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
	switch f.Kind() {
	case protoreflect.EnumKind:
		return f.Enum().Values().ByNumber(v.Enum()) != nil
	case protoreflect.MessageKind:
		return wellFormed(v.Message())
	}
	return true
}

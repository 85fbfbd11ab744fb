package access

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Participants speak and vote only for themselves. Each method open to GRANT_TAKE_PART has a rule here that lists
// the request fields naming the speaker. They must contain the caller's own participant id, unless the caller
// facilitates and enters it for another person. The secretary in the session may also enter what others said.
// Startup fails if a method has no rule. The gateway records who typed an entry; clients cannot set it.

// speakerRule is the rule of one method.
type speakerRule struct {
	// speakerFields lists the paths of the fields that name the acting participant, such as ballots.participant.
	speakerFields []string
	// alsoFor returns the other people for whom the caller may act by their own choice: those who gave the caller a
	// proxy or chose them as tutor.
	alsoFor func(g *Guard, ctx context.Context, own string, req proto.Message) ([]string, error)
	// secretary allows the secretary who is present in the session to write for others like a facilitator.
	secretary bool
	// inPerson allows only the participant in person: no facilitator and no program of the operator.
	inPerson bool
	// notFacilitator excludes facilitators and the secretary, but not programs of the
	// operator, which act for people without a device.
	notFacilitator bool
	// Anonymous records the command without its author, even for a facilitator, because there is often only one.
	Anonymous bool
	// refusal replaces the default refusal gateway/for-oneself.
	refusal *decider.Refusal
	// check is a further check for callers who do not facilitate.
	check func(g *Guard, ctx context.Context, own string, req proto.Message) error
}

// SpeakerRules has a rule for each method open to GRANT_TAKE_PART.
var SpeakerRules = map[protoreflect.Name]speakerRule{
	"DeclareCapacity":        {speakerFields: []string{"participant"}},
	"NameParticipant":        {speakerFields: []string{"participant"}},
	"StateConsents":          {speakerFields: []string{"participant", "consents.participant"}},
	"ReportUnloggedDecision": {speakerFields: []string{"by"}},
	"ChooseTutor":            {speakerFields: []string{"participant"}, inPerson: true},
	"TakeTask":               {speakerFields: []string{"participant"}},
	"EndTask":                {}, // the initiative checks whose task it is
	"GetTutoring":            {speakerFields: []string{"participant"}, inPerson: true},
	"SeatParticipants":       {speakerFields: []string{"seats.participant"}, check: refuseOffices},
	"UnseatParticipant":      {speakerFields: []string{"participant"}},
	// Any participant of the session, without a reason or a name.
	"PauseSession":        {check: requireSeat, Anonymous: true},
	"AskClarity":          {check: requireSeat, Anonymous: true}, // like PauseSession
	"WriteNote":           {check: requireSeat, Anonymous: true}, // like PauseSession
	"CallTutor":           {speakerFields: []string{"participant"}, inPerson: true, alsoFor: (*Guard).tutees},
	"WithdrawDocument":    {}, // the session checks whose document it is
	"AnswerCircle":        {speakerFields: []string{"participant"}},
	"AskToLead":           {speakerFields: []string{"participant"}, inPerson: true, check: allowAskToLead},
	"AgreeToLead":         {speakerFields: []string{"participant"}, inPerson: true},
	"ApproveMinutes":      {speakerFields: []string{"participant"}},
	"ProposeItem":         {speakerFields: []string{"proposed_by"}},
	"WithdrawItem":        {check: requireProposer},
	"RecordContributions": {speakerFields: []string{"contributions.by"}, secretary: true},
	"LinkAttachment":      {speakerFields: []string{"by"}},
	"RaiseHand":           {speakerFields: []string{"participant"}},
	"LowerHand":           {speakerFields: []string{"participant"}},
	"ReturnFloor":         {speakerFields: []string{"participant"}, secretary: true},
	"WordContribution":    {speakerFields: []string{"by"}, secretary: true}, // the item checks whose words may be changed
	"WithdrawContribution": {
		speakerFields: []string{"by"}, notFacilitator: true, refusal: decider.Refuse("gateway/words-of-speaker"),
	},
	"CastBallots": {speakerFields: []string{"ballots.participant"}, alsoFor: (*Guard).proxyGivers},
	// No one else may enter a secret ballot.
	"CastSecretBallot": {speakerFields: []string{"participant"}, alsoFor: (*Guard).proxyGivers, inPerson: true},
	"TakeBallotPaper":  {speakerFields: []string{"participant"}, alsoFor: (*Guard).proxyGivers, inPerson: true},
	"GetBallotPapers":  {},
	"GiveProxy":        {speakerFields: []string{"participant"}, inPerson: true},
	"TakeBackProxy":    {speakerFields: []string{"participant"}, inPerson: true},
	"GiveAdvice":       {speakerFields: []string{"advice.participant"}},
	"RecordAct":        {speakerFields: []string{"act.by"}, check: requireObjector},
	"ContestMinutes":   {speakerFields: []string{"by"}},
	"AnswerBallotClaim": {
		speakerFields: []string{"by"}, inPerson: true, refusal: decider.Refuse("decision/claim-not-yours-to-answer"),
	},
	// Only the person who raised a dispute can end it.
	"AnswerSettlement": {
		speakerFields: []string{"by"}, inPerson: true, refusal: decider.Refuse("decision/not-your-dispute"),
	},
	"WithdrawDispute": {
		speakerFields: []string{"by"}, inPerson: true, refusal: decider.Refuse("decision/not-your-dispute"),
	},
	// Only the respondents themselves answer, also where the answers have names.
	"SubmitAnswers":       {speakerFields: []string{"respondent", "answers.by"}, inPerson: true},
	"SubmitSecretAnswers": {speakerFields: []string{"respondent"}, inPerson: true},
	"SubmitInfluence":     {speakerFields: []string{"participant"}, inPerson: true},
	"GetMeetingInfluence": {},
	"WritePassage":        {speakerFields: []string{"by"}},
	"RemovePassage":       {speakerFields: []string{"by"}},
	"TablePassage":        {speakerFields: []string{"by"}},
	"ListJointDocuments":  {},
	"ChooseWorkingGroup":  {speakerFields: []string{"participant"}},
	"ListWorkingGroups":   {},
	// Only a delegate answers for an organisation.
	"StateEndorsement": {speakerFields: []string{"by"}, inPerson: true},
	"GetOwnBallots":    {speakerFields: []string{"participant"}, inPerson: true},
	"GetSignals":       {speakerFields: []string{"participant"}, inPerson: true, alsoFor: (*Guard).tutees},
}

// CheckSpeaker refuses a request in another person's name (gateway/for-oneself), and records
// the typist of an entry for another person. A typist without a seat has no id to record
// and is refused (gateway/without-seat). Programs of the operator may name any participant,
// because they record what happened elsewhere, but cannot call methods marked alone.
func (g *Guard) CheckSpeaker(ctx context.Context, c Caller, m *Method, req proto.Message) error {
	row, ok := SpeakerRules[m.Descriptor.Name()]
	if !ok || c.Operator && !row.inPerson {
		return nil
	}

	h := Target(req)
	own, runs := c.ParticipantIn(h), c.Facilitates(h)
	var named []fieldRef
	for _, path := range row.speakerFields {
		named = append(named, fieldRefs(req.ProtoReflect(), strings.Split(path, "."))...)
	}

	var others []string
	for _, at := range named {
		if second := c.SecondIn(h); at.names(second) { // a page that was open before the two were merged
			at.message.Set(at.field, protoreflect.ValueOfString(own))
		}
		if !at.names(own) {
			others = append(others, at.value())
		}
	}

	if row.secretary && !runs && own != "" && len(others) > 0 {
		var err error
		if runs, err = g.isSecretary(ctx, own, req); err != nil {
			return err
		}
	}

	for _, at := range named {
		if f := at.message.Descriptor().Fields().ByName("entered_by"); f != nil {
			typed := "" // empty if the speaker or a proxy holder typed it
			if !at.names(own) && runs {
				typed = own
				if own == "" && at.value() != "" { // without an id it would look as if the speaker had typed it
					return decider.Refuse("gateway/without-seat")
				}
			}
			at.message.Set(f, protoreflect.ValueOfString(typed))
		}
	}

	refused := cmp.Or(row.refusal, decider.Refuse("gateway/for-oneself"))
	switch {
	case runs && !row.inPerson && !row.notFacilitator:
		return nil
	case len(others) == 0:
	case row.alsoFor == nil || own == "":
		return refused
	default:
		if held, err := row.alsoFor(g, ctx, own, req); err != nil {
			return err
		} else if slices.ContainsFunc(others, func(who string) bool { return !slices.Contains(held, who) }) {
			return refused
		}
	}

	if row.check != nil {
		return row.check(g, ctx, own, req)
	}

	return nil
}

// isSecretary reports whether the participant is present as the secretary of
// the session in a request, according to the views.
func (g *Guard) isSecretary(ctx context.Context, own string, req proto.Message) (bool, error) {
	return g.hasSeat(ctx, req, func(s *apiv1.ParticipantView) bool {
		return s.Participant == own && s.Present && slices.Contains(s.Offices, eventv1.Office_OFFICE_SECRETARY)
	})
}

// hasSeat reports whether the session in a request has a seat that matches wanted, according to the views.
func (g *Guard) hasSeat(
	ctx context.Context, req proto.Message, wanted func(*apiv1.ParticipantView) bool,
) (bool, error) {
	q, ok := req.(interface {
		GetWorkspace() string
		GetSession() string
	})
	if !ok {
		return false, nil
	}

	view := &apiv1.SessionView{}
	if err := bus.Request(
		ctx, g.Conn, "query.get_session", &apiv1.GetSessionRequest{Workspace: q.GetWorkspace(), Session: q.GetSession()},
		view,
	); err != nil {
		return false, err
	}

	return slices.ContainsFunc(view.Seats, wanted), nil
}

// requireSeat refuses callers without a seat in the session. A participant who has left the room because they feel
// unwell may still ask for a pause.
func requireSeat(g *Guard, ctx context.Context, own string, req proto.Message) error {
	if here, err := g.hasSeat(ctx, req, func(s *apiv1.ParticipantView) bool {
		return own != "" && s.Participant == own && !s.Absent
	}); err != nil || here {
		return err
	}
	return decider.Refuse("gateway/not-at-session")
}

// fieldRef is a field in a message.
type fieldRef struct {
	message protoreflect.Message
	field   protoreflect.FieldDescriptor
}

func (h fieldRef) value() string { return h.message.Get(h.field).String() }

// names reports whether the field contains the given participant id; an empty id never matches.
func (h fieldRef) names(own string) bool { return own != "" && h.value() == own }

// fieldRefs returns the fields at the end of a path, for all elements of lists
// on the way. It treats a missing message as empty.
func fieldRefs(m protoreflect.Message, path []string) (all []fieldRef) {
	f := m.Descriptor().Fields().ByName(protoreflect.Name(path[0]))
	switch {
	case f == nil:
		// The table is wrong; a test checks every path.
		panic("gateway: " + string(m.Descriptor().Name()) + " has no field " + path[0])
	case len(path) == 1:
		return []fieldRef{{m, f}}
	case f.IsList():
		for i := range m.Get(f).List().Len() {
			all = append(all, fieldRefs(m.Get(f).List().Get(i).Message(), path[1:])...)
		}
		return all
	default:
		return fieldRefs(m.Mutable(f).Message(), path[1:])
	}
}

// proxyGivers returns the participants who gave the caller their proxy in the decision of a request.
func (g *Guard) proxyGivers(ctx context.Context, own string, req proto.Message) (held []string, err error) {
	q, ok := req.(interface {
		GetWorkspace() string
		GetDecision() string
	})
	if !ok || own == "" {
		return nil, nil
	}

	view := &apiv1.DecisionView{}
	if err := bus.Request(
		ctx, g.Conn, "query.get_decision", &apiv1.GetDecisionRequest{Workspace: q.GetWorkspace(), Decision: q.GetDecision()},
		view,
	); err != nil {
		return nil, err
	}

	for _, e := range view.Electors {
		if e.GetProxy().GetTo() == own {
			held = append(held, e.Participant)
		}
	}

	return held, nil
}

// tutees returns the participants who chose the caller as tutor. The views first read the log to its end, so
// that a former tutor loses access as soon as the new choice is confirmed.
func (g *Guard) tutees(ctx context.Context, own string, req proto.Message) ([]string, error) {
	h := Target(req)
	view := &apiv1.GetTutoringResponse{}
	err := bus.Request(
		ctx, g.Conn, "query.get_tutoring",
		&apiv1.GetTutoringRequest{Workspace: h.Workspace, Initiative: h.Initiative, Participant: own, CaughtUp: true}, view,
	)
	return view.ChosenBy, err
}

// refuseOffices refuses offices in a request to take a seat, because only facilitators assign them.
func refuseOffices(_ *Guard, _ context.Context, _ string, req proto.Message) error {
	q, _ := req.(*commandv1.SeatParticipants)
	for _, s := range q.GetSeats() {
		if len(s.Offices) > 0 {
			return decider.Refuse("gateway/not-permitted", "method", "SeatParticipants")
		}
	}
	return nil
}

// requireProposer allows only the proposer to withdraw an item, according to the views.
func requireProposer(g *Guard, ctx context.Context, own string, req proto.Message) error {
	q, _ := req.(*commandv1.WithdrawItem)
	view := &apiv1.InitiativeView{}
	if err := bus.Request(
		ctx, g.Conn, "query.get_initiative",
		&apiv1.GetInitiativeRequest{Workspace: q.GetWorkspace(), Initiative: Target(req).Initiative}, view,
	); err != nil {
		return err
	}

	for _, i := range view.Items {
		if i.Id == q.GetItem() && i.ProposedBy == own && own != "" {
			return nil
		}
	}

	return decider.Refuse("gateway/for-oneself")
}

// requireObjector allows raising or withdrawing an objection only to the objector and the holder of their proxy.
func requireObjector(g *Guard, ctx context.Context, own string, req proto.Message) error {
	q, _ := req.(*commandv1.RecordAct)
	switch q.GetAct().GetKind() {
	case eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN:
		o := q.Act.Objector
		if o == "" || o == own {
			return nil
		}
		if held, err := g.proxyGivers(ctx, own, req); err != nil {
			return err
		} else if !slices.Contains(held, o) {
			return decider.Refuse("gateway/for-oneself")
		}
	}

	return nil
}

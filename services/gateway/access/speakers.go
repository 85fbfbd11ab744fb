package access

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// OnBehalfRule says for whom a participant may send a request. Normally participants speak and vote only for
// themselves. A facilitator may enter a request for another person; the gateway then records who entered it.
type OnBehalfRule struct {
	// Fields lists the paths of the request fields that say for whom the request is made, such as
	// "ballots.participant".
	Fields []string
	// ListRepresented returns the ids of the other participants whom the caller may act for, for example as their
	// voting proxy. It may be nil.
	ListRepresented func(g *Guard, ctx context.Context, req *Request) ([]string, error)
	// AllowsSecretary lets the meeting's secretary, while present, enter requests for other people as a facilitator
	// can.
	AllowsSecretary bool
	// SelfOnly requires participants to send the request themselves. Neither a facilitator nor the operator may send it
	// for them.
	SelfOnly bool
	// ExcludesFacilitators stops facilitators and the secretary from calling the method for another person. The
	// server's operator still may, in order to act for people without a device.
	ExcludesFacilitators bool
	// OmitsAuthor is true if the command is stored without its author. Whether the author is a facilitator is omitted
	// too, because a group may have only one facilitator.
	OmitsAuthor bool
	// ErrorCode is the error code to return when the rule is violated. The default is gateway/for-oneself.
	ErrorCode string
	// ExtraCheck is an optional further authorization check. It is skipped for callers who may call the method on
	// anyone's behalf, which normally includes facilitators.
	ExtraCheck func(g *Guard, ctx context.Context, req *Request) error
}

// checkOnBehalfRule checks that the caller may act for each person on whose behalf the request is made. It also records
// in the request who entered it.
func (g *Guard) checkOnBehalfRule(ctx context.Context, req *Request) (err error) {
	rule := req.Method.OnBehalf
	if rule == nil {
		return nil
	}
	// The operator may record what happened outside Tavolo for anyone, unless the rule requires the person themselves.
	if req.Caller.Operator && !rule.SelfOnly {
		return nil
	}

	callerID := req.Participant()
	personFields, otherIDs := resolvePersonFields(req)

	// Facilitators may enter data for others, and for some methods the meeting's secretary may too.
	mayEnterForOthers := req.Caller.Facilitates(req.Target())
	actsForOthers := callerID != "" && len(otherIDs) > 0
	if rule.AllowsSecretary && !mayEnterForOthers && actsForOthers {
		if mayEnterForOthers, err = g.isSecretary(ctx, req); err != nil {
			return err
		}
	}

	if err := setEnteredBy(personFields, req, mayEnterForOthers); err != nil {
		return err
	}
	ruleBansFacilitators := rule.SelfOnly || rule.ExcludesFacilitators
	if mayEnterForOthers && !ruleBansFacilitators {
		return nil
	}

	// An ordinary participant may act only for the people whom they represent, for example as a voting proxy.
	var representedIDs []string
	if rule.ListRepresented != nil && actsForOthers {
		if representedIDs, err = rule.ListRepresented(g, ctx, req); err != nil {
			return err
		}
	}
	if !containsAll(representedIDs, otherIDs) {
		return decider.Refuse(cmp.Or(rule.ErrorCode, "gateway/for-oneself"))
	}

	if rule.ExtraCheck != nil {
		return rule.ExtraCheck(g, ctx, req)
	}

	return nil
}

// resolvePersonFields returns the request fields that say on whose behalf the request is made. otherIDs lists the ids
// in those fields that are not the caller's. If a field holds the caller's former id, it is rewritten to the current
// id.
func resolvePersonFields(req *Request) (personFields []fieldRef, otherIDs []string) {
	for _, path := range req.Method.OnBehalf.Fields {
		personFields = append(personFields, fieldRefs(req.Message.ProtoReflect(), strings.Split(path, "."))...)
	}

	callerID, formerID := req.Participant(), req.Caller.FormerParticipantIn(req.Target())
	for _, personField := range personFields {
		// If the caller joined twice and the duplicates were merged, an open page may still send the former id.
		if personField.isParticipant(formerID) {
			personField.message.Set(personField.field, protoreflect.ValueOfString(callerID))
		}
		if !personField.isParticipant(callerID) {
			otherIDs = append(otherIDs, personField.value())
		}
	}

	return personFields, otherIDs
}

// setEnteredBy records who typed in the data of a request. Each of personFields names the person whom some data belongs
// to. If the caller entered the data for another person, the sibling field entered_by gets the caller's id. If the
// person or their proxy holder entered it, entered_by is cleared.
func setEnteredBy(personFields []fieldRef, req *Request, mayEnterForOthers bool) error {
	callerID := req.Participant()
	for _, personField := range personFields {
		enteredByField := personField.message.Descriptor().Fields().ByName("entered_by")
		if enteredByField == nil {
			continue
		}

		enteredBy := ""
		if mayEnterForOthers && !personField.isParticipant(callerID) {
			// Refuse a person without a participant id, because the record could not say who entered it. For a program,
			// the commit names the token.
			if callerID == "" && personField.value() != "" && !req.Caller.isFacilitatingProgram() {
				return decider.Refuse("gateway/without-seat")
			}
			enteredBy = callerID
		}
		personField.message.Set(enteredByField, protoreflect.ValueOfString(enteredBy))
	}

	return nil
}

func containsAll(set, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(element string) bool { return !slices.Contains(set, element) })
}

// fieldRef refers to one string field of a protobuf message.
type fieldRef struct {
	message protoreflect.Message
	field   protoreflect.FieldDescriptor
}

func (f fieldRef) value() string { return f.message.Get(f.field).String() }

func (f fieldRef) isParticipant(participant string) bool {
	return participant != "" && f.value() == participant
}

// fieldRefs returns the fields of message at a path of field names, such as ["ballots", "participant"]. If the path
// passes through a repeated field, it follows every element. It creates missing nested messages as empty ones.
func fieldRefs(message protoreflect.Message, path []string) (refs []fieldRef) {
	field := message.Descriptor().Fields().ByName(protoreflect.Name(path[0]))
	switch {
	case field == nil: // unreachable: a test checks every path
		panic("gateway: protobuf message " + string(message.Descriptor().Name()) + " has no field " + path[0])
	case len(path) == 1:
		return []fieldRef{{message: message, field: field}}
	case !field.IsList():
		return fieldRefs(message.Mutable(field).Message(), path[1:])
	}

	list := message.Get(field).List()
	for i := range list.Len() {
		refs = append(refs, fieldRefs(list.Get(i).Message(), path[1:])...)
	}

	return refs
}

func (g *Guard) querySession(ctx context.Context, req *Request) (*apiv1.SessionView, error) {
	sessionID := req.Message.(interface{ GetSession() string }).GetSession()
	return bus.Call(ctx, g.Conn, query.GetSession, &apiv1.GetSessionRequest{
		Workspace: req.Target().Workspace, Session: sessionID, SeatOf: req.Participant(),
	})
}

func (g *Guard) isSecretary(ctx context.Context, req *Request) (bool, error) {
	view, err := g.querySession(ctx, req)
	if err != nil {
		return false, err
	}

	return slices.ContainsFunc(view.Seats, func(attendee *apiv1.ParticipantView) bool {
		isCaller := attendee.Participant == req.Participant()
		return isCaller && attendee.Present && slices.Contains(attendee.Offices, eventv1.Office_OFFICE_SECRETARY)
	}), nil
}

// RequireAttendance returns gateway/not-at-session unless the caller is on the meeting's attendance list (Seats) and
// not marked absent. A participant who has only stepped out of the room passes, so that someone who feels unwell can
// still ask for a break.
func (g *Guard) RequireAttendance(ctx context.Context, req *Request) error {
	view, err := g.querySession(ctx, req)
	if err != nil {
		return err
	}

	callerID := req.Participant()
	for _, attendee := range view.Seats {
		if callerID != "" && attendee.Participant == callerID && !attendee.Absent {
			return nil
		}
	}

	return decider.Refuse("gateway/not-at-session")
}

// ProxyGivers returns the ids of the participants for whom the caller may vote by proxy, in the decision that the
// request names.
func (g *Guard) ProxyGivers(ctx context.Context, req *Request) (givers []string, err error) {
	callerID := req.Participant()
	if callerID == "" {
		return nil, nil
	}

	decisionID := req.Message.(interface{ GetDecision() string }).GetDecision()
	decision, err := bus.Call(ctx, g.Conn, query.GetDecision, &apiv1.GetDecisionRequest{
		Workspace: req.Target().Workspace, Decision: decisionID,
	})
	if err != nil {
		return nil, err
	}

	for _, elector := range decision.Electors {
		if elector.GetProxy().GetTo() == callerID {
			givers = append(givers, elector.Participant)
		}
	}

	return givers, nil
}

// Tutees returns the ids of the participants who chose the caller as their tutor (a member who supports them). The
// query waits until the views have caught up with the event log, so that a former tutor loses access at once.
func (g *Guard) Tutees(ctx context.Context, req *Request) ([]string, error) {
	target := req.Target()
	tutorRelations, err := bus.Call(ctx, g.Conn, query.GetTutoring, &apiv1.GetTutoringRequest{
		Workspace: target.Workspace, Initiative: target.Initiative, Participant: req.Participant(), CaughtUp: true,
	})

	return tutorRelations.ChosenBy, err // bus.Call never returns a nil response
}

// RequireNoOffices rejects a request to join a meeting if it also assigns an office, such as secretary. Facilitators
// may assign offices, so checkOnBehalfRule does not call this function for them.
func (*Guard) RequireNoOffices(_ context.Context, req *Request, cmd *commandv1.SeatParticipants) error {
	for _, attendee := range cmd.Seats {
		if len(attendee.Offices) > 0 {
			return NotPermitted(req.Method.Procedure)
		}
	}

	return nil
}

// RequireProposer returns gateway/for-oneself unless the caller proposed the agenda item that cmd withdraws.
func (g *Guard) RequireProposer(ctx context.Context, req *Request, cmd *commandv1.WithdrawItem) error {
	group, err := bus.Call(ctx, g.Conn, query.GetInitiative, &apiv1.GetInitiativeRequest{
		Workspace: cmd.Workspace, Initiative: req.Target().Initiative,
		Recent: true, Including: []string{cmd.Item}, // skips the group's older history, except for this item
	})
	if err != nil {
		return err
	}

	callerID := req.Participant()
	for _, item := range group.Items {
		if item.Id == cmd.Item && callerID != "" && slices.Contains(SeatsOf(group, callerID), item.ProposedBy) {
			return nil
		}
	}

	return decider.Refuse("gateway/for-oneself")
}

// SeatsOf returns a participant's id, and then those of the seats that were merged into hers.
func SeatsOf(group *apiv1.InitiativeView, participant string) []string {
	seats := []string{participant}
	for _, member := range group.GetParticipants() {
		if member.MergedInto == participant {
			seats = append(seats, member.Participant)
		}
	}
	return seats
}

// RequireObjector returns gateway/for-oneself if cmd raises or withdraws an objection for another person, unless the
// caller holds that person's proxy.
func (g *Guard) RequireObjector(ctx context.Context, req *Request, cmd *commandv1.RecordAct) error {
	objector := cmd.Act.GetObjector()
	isForAnotherPerson := objector != "" && objector != req.Participant()
	if !isObjection(cmd.Act.GetKind()) || !isForAnotherPerson {
		return nil
	}

	proxyGivers, err := g.ProxyGivers(ctx, req)
	if err != nil {
		return err
	}
	if !slices.Contains(proxyGivers, objector) {
		return decider.Refuse("gateway/for-oneself")
	}

	return nil
}

package access

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file checks grants (permission levels). Every API method declares the lowest grant that it needs. A grant covers
// an initiative or a whole workspace. The rules for acting on another person's behalf are in speakers.go.

// APIPackage is the protobuf package that contains the API's services.
const APIPackage = "tavolo.api.v1"

// Request is one call of an API method, together with its caller and the initiatives that it affects.
type Request struct {
	// Caller is the sender, with the rights that apply to this request. If the sender is a participant who leads the
	// meeting, Authorize may replace Caller with a copy that has a facilitator's rights.
	Caller  Caller
	Method  *Method
	Message proto.Message
	// Targets lists the initiatives or workspaces that Message refers to.
	Targets []InitiativeRef
	// WrittenIn is the session in which a command was written that then waited for a connection, or empty.
	WrittenIn string
	// GainsNoSecrets keeps the device from reading what this command enters (secrets.go).
	GainsNoSecrets bool

	// sender is the original Caller, before Authorize raised any rights.
	sender Caller
	// isLateFromLeader is set if Authorize accepted the command from the last leader of the closed session WrittenIn.
	isLateFromLeader bool
}

// NewRequest returns a Request whose Targets are extracted from the message.
func NewRequest(caller Caller, method *Method, message proto.Message) *Request {
	return &Request{Caller: caller, sender: caller, Method: method, Message: message, Targets: Targets(message)}
}

// Target returns the first group or workspace that the request refers to, or the zero value if there is none.
func (r *Request) Target() InitiativeRef { return firstTarget(r.Targets) }

// Participant returns the caller's participant id in the request's first target, or "" if the caller is not a
// participant there.
func (r *Request) Participant() string { return r.Caller.ParticipantIn(r.Target()) }

// Reader returns the caller as the recipient of the response. Its methods remove what the caller may not see. If the
// request concerns several groups, the caller gets the lowest access level that they have in any of them.
func (r *Request) Reader() Reader {
	caller := r.sender // leading a meeting gives no right to read more
	accessLevel := caller.Audience(r.Target())
	for _, target := range r.Targets {
		accessLevel.Facilitates = accessLevel.Facilitates && caller.Facilitates(target) // a right: needed in every target
		accessLevel.IsEvaluator = accessLevel.IsEvaluator || caller.Evaluates(target)   // a limit: one target suffices
		accessLevel.IsReadOnly = accessLevel.IsReadOnly || caller.Audience(target).IsReadOnly
	}
	if caller.ReadsAsEvaluator {
		accessLevel = Audience{IsEvaluator: true, IsReadOnly: true}
	}

	return Reader{
		Audience: accessLevel, caller: caller, participant: r.Participant(),
		withholdsSecrets: caller.MissesSecrets(r.Target()),
	}
}

// Permit returns an error unless the caller has at least the method's grant in every workspace or initiative that the
// request targets. A request without a target concerns the whole server, unless its method is declared as needing none.
func (r *Request) Permit() error {
	if r.Method.IsOpenTo(r.Caller) {
		return nil
	}
	if !r.Caller.Authenticated() {
		return decider.Refuse("account/signed-out")
	}

	if required := r.Method.Grant; required == apiv1.Grant_GRANT_UNSPECIFIED || r.heldGrant() < required {
		return NotPermitted(r.Method.Procedure)
	}

	// One response has one reader, so the caller would get the evaluators' figures also where she is a member.
	if slices.ContainsFunc(r.Targets, r.Caller.Evaluates) && slices.ContainsFunc(r.Targets, r.Caller.readsAsMember) {
		return NotPermitted(r.Method.Procedure)
	}

	if r.Method.DependsOnSides && slices.ContainsFunc(r.Targets, r.sender.readsAsMember) {
		return decider.Refuse("evidence/figures-by-side")
	}

	return nil
}

func (r *Request) heldGrant() apiv1.Grant {
	if len(r.Targets) == 0 && r.Method.NeedsNoTarget {
		return r.Caller.HighestGrant()
	}

	lowest := r.Caller.GrantIn(r.Target())
	for _, target := range r.Targets {
		lowest = min(lowest, r.Caller.GrantIn(target))
	}

	return lowest
}

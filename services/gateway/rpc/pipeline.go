package rpc

import (
	"context"
	"errors"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/privacy/sealing"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/apiinput"
	"tavolo/services/gateway/reply"
)

// This file is the request pipeline. Every request goes through run, whether it comes from an RPC, a REST-style URL, a
// page or a download. Live subscriptions use the two halves separately: AuthorizeSubscription runs once per subscriber,
// and ReadFor runs once for all subscribers with the same Audience.

// run authorizes and executes a request, with the hooks that are configured for its method. commandID is empty unless
// the method is a command.
func (api *API) run(ctx context.Context, method *Method, req *access.Request, commandID string) (proto.Message, error) {
	if method.IsSecret() && method.isCommand() { // pages of any kind also ask for one's own ballots
		reply.TraceOf(ctx).MarkSecret()
	}

	// A change may build on one whose receipt has just left, so whatever its checks ask the views must include that.
	// A minutes file is often changed and imported again, which would remove what it lacks.
	if !method.ReadOnly() || method.Procedure == apipath.MinutesServiceExportMinutes {
		ctx = bus.WithCaughtUp(ctx)
	}

	if err := api.Guard.Authorize(ctx, req); err != nil {
		return nil, err
	}
	if method.isCommand() {
		if typeName := findUnknownField(req.Message.ProtoReflect()); typeName != "" {
			return nil, decider.Refuse("command/unknown-field", "in", typeName)
		}
		spellOutRuns(req.Message.ProtoReflect())
	}
	if !method.ReadOnly() { // Enter states a side too, and is no command
		if err := apiinput.CheckSides(req.Message); err != nil {
			return nil, err
		}
	}

	ctx = req.WithAudience(ctx)
	if method.prepare != nil {
		err := method.prepare(api, ctx, req)
		if errors.Is(err, errVotedElsewhere) {
			return api.receiptIfRetry(ctx, method, req, commandID)
		}
		if err != nil {
			return nil, err
		}
	}

	if method.accessLogTiming == logBeforeSending {
		api.logAccess(ctx, req)
	}

	var response proto.Message
	var err error
	if method.isCommand() {
		response, err = api.sendNotingSecrets(ctx, req, commandID, func(id string) (*commandv1.Receipt, error) {
			return api.sendCommand(ctx, method, req, id)
		})
	} else {
		response, err = api.sendAndRedact(ctx, method, req.Reader(), req.Message, nil)
	}
	if err == nil && method.isQuery {
		err = api.withholdSecrets(ctx, req, response)
	}
	if err != nil {
		return nil, err
	}

	if method.accessLogTiming == logAfterSuccess {
		api.logAccess(ctx, req)
	}
	if receipt, isCommand := response.(*commandv1.Receipt); isCommand {
		api.awaitListed(ctx, req, receipt)
	}
	if method.afterCommit != nil {
		method.afterCommit(api, ctx, req)
	}

	return response, nil
}

// IsSecret reports whether a call carries or follows a secret ballot, or something said without a name.
func (m *Method) IsSecret() bool { return m.isSecret || m.OnBehalf != nil && m.OnBehalf.OmitsAuthor }

func (api *API) sendCommand(
	ctx context.Context, method *Method, req *access.Request, id string,
) (*commandv1.Receipt, error) {
	cmd := &commandv1.Command{Id: id, Actor: req.Caller.Actor(req.Target()), Correlation: bus.Correlation(ctx)}
	if method.OnBehalf != nil && method.OnBehalf.OmitsAuthor {
		cmd.Actor = participantActor("")
	}
	if method.byEvaluator {
		cmd.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_EVALUATOR}
	}
	switch req.Message.(type) {
	case *commandv1.DeclareCapacity, *commandv1.StateConsents:
		cmd.Actor.Seat = req.Caller.SeatIn(req.Target())
	}
	cmd.ProtoReflect().Set(method.commandField, protoreflect.ValueOfMessage(req.Message.ProtoReflect()))

	workspace, _, err := aggregate.TargetOf(cmd) // also rejects ids that are unsafe in a NATS subject
	if err != nil {
		return nil, err
	}

	if err := api.dateOfflineEntry(ctx, req, cmd); err != nil {
		return nil, err
	}

	receipt, err := api.Send(ctx, workspace, cmd)
	if err != nil {
		return nil, err
	}

	api.Guard.RecordLeaderActivity(req)

	return receipt, nil
}

// receiptIfRetry answers a ballot that may not replace the recorded one, but may be that very one, sent again after its
// response was lost. It sends the command without its choices, so that only an id that is already recorded succeeds.
func (api *API) receiptIfRetry(
	ctx context.Context, method *Method, req *access.Request, commandID string,
) (proto.Message, error) {
	switch cmd := req.Message.(type) {
	case *commandv1.CastBallots:
		cmd.Ballots = nil
	case *commandv1.CastSecretBallot:
		cmd.Choice, cmd.Selection = eventv1.Choice_CHOICE_UNSPECIFIED, nil
	default:
		return nil, errVotedElsewhere
	}

	receipt, err := api.sendCommand(ctx, method, req, commandID)
	switch {
	case err == nil:
		return receipt, nil
	case strings.HasPrefix(decider.CodeOf(err), "decision/"):
		return nil, errVotedElsewhere
	}
	return nil, err
}

// If beforeRedact is not nil, it is called with the unredacted response first.
func (api *API) sendAndRedact(
	ctx context.Context, method *Method, reader access.Reader, message proto.Message, beforeRedact func(proto.Message),
) (proto.Message, error) {
	ctx, reader = audience.ForReport(ctx, message), reader.ForReport(message)
	if method.restrictRequest != nil {
		method.restrictRequest(&reader, message)
	}
	if method.isQuery {
		ctx = reader.HideSides(ctx)
	}
	if method.place != "" {
		ctx = audience.In(ctx, method.place)
	}

	response, err := method.send(api, ctx, message)
	if err != nil {
		return nil, err
	}

	if beforeRedact != nil {
		beforeRedact(response)
	}
	reader.HideAdvice(response)
	method.redact(reader, response)
	if method.isQuery {
		if err := api.Guard.LeaveOutPeople(ctx, reader, message, response); err != nil {
			return nil, err
		}
	}
	TranslateGaps(ctx, response)

	return response, nil
}

func (api *API) logAccess(ctx context.Context, req *access.Request) {
	api.Guard.LogRead(ctx, req)
	api.Guard.RecordRightsUsed(ctx, req)
}

// method returns the API method whose request type is that of message. It panics if there is no such method, because
// that is a programming error.
func (api *API) method(message proto.Message) *Method {
	method := api.byRequest[proto.MessageName(message)]
	if method == nil {
		panic("gateway: no API method has the request type " + proto.MessageName(message))
	}
	return method
}

func (api *API) newRequest(ctx context.Context, message proto.Message) *access.Request {
	return access.NewRequest(access.CallerFrom(ctx), api.method(message).Method, message)
}

func (api *API) call(ctx context.Context, message proto.Message, commandID string) (proto.Message, error) {
	return api.run(ctx, api.method(message), api.newRequest(ctx, message), commandID)
}

// Command sends a command of the API through the pipeline, with the rights of the caller in ctx.
func (api *API) Command(ctx context.Context, command proto.Message, id string) (*commandv1.Receipt, error) {
	response, err := api.call(ctx, command, id)
	receipt, _ := response.(*commandv1.Receipt) // nil after an error
	return receipt, err
}

// Send encrypts the texts of a command and sends it to the ledger, without authorization. Use it for commands that have
// no API method, and for senders who were already authorized by a secret link or a code.
func (api *API) Send(ctx context.Context, workspace string, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	if err := sealing.SealWithMarks(ctx, api.Conn, workspace, api.marker(ctx, cmd), cmd); err != nil {
		return nil, err
	}
	return api.recorder.Record(ctx, workspace, cmd)
}

// Permit checks that the caller in ctx has the grant for a request, without sending it.
func (api *API) Permit(ctx context.Context, message proto.Message) error {
	return api.newRequest(ctx, message).Permit()
}

// LogRead writes the access log entry for a query, as if the caller in ctx had sent it through the API. Pages call
// LogRead after they fetch data with Unredacted, which bypasses the access log.
func (api *API) LogRead(ctx context.Context, query proto.Message) {
	api.Guard.LogRead(ctx, api.newRequest(ctx, query))
}

// AuthorizeSubscription checks that the caller may subscribe to live updates of a query, and writes the access log.
func (api *API) AuthorizeSubscription(ctx context.Context, caller access.Caller, query proto.Message) error {
	req := access.NewRequest(caller, api.method(query).Method, query)
	if err := api.Guard.Authorize(ctx, req); err != nil {
		return err
	}

	api.Guard.LogRead(ctx, req)

	return nil
}

// ReadFor runs a query once for an audience: the live subscribers who have the same rights. It redacts the response for
// those rights, but does no authorization. If beforeRedact is not nil, it is called with the unredacted response first.
func (api *API) ReadFor(
	ctx context.Context, subscribers access.Audience, query proto.Message, beforeRedact func(proto.Message),
) (proto.Message, error) {
	ctx = subscribers.WithAudience(ctx)
	return api.sendAndRedact(ctx, api.method(query), access.Reader{Audience: subscribers}, query, beforeRedact)
}

func findUnknownField(message protoreflect.Message) string {
	if len(message.GetUnknown()) > 0 {
		return string(message.Descriptor().Name())
	}

	for nested := range access.NestedMessages(message) {
		if typeName := findUnknownField(nested); typeName != "" {
			return typeName
		}
	}

	// NestedMessages omits the values of maps.
	for field, value := range message.Range {
		if !field.IsMap() || field.MapValue().Message() == nil {
			continue
		}
		for _, element := range value.Map().Range {
			if typeName := findUnknownField(element.Message()); typeName != "" {
				return typeName
			}
		}
	}

	return ""
}

func participantActor(participant string) *eventv1.Actor {
	return &eventv1.Actor{Participant: participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
}

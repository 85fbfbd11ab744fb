package rpc

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"connectrpc.com/connect"
	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/sealing"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// All RPCs of the API share one implementation, and the descriptor determines the kind of a method. It is a method
// of AccountService (account.go) or FeedService (feeds.go), a command if tavolo.command.v1.Command contains its
// request, ImportMinutes or ReadDocument, or otherwise a query.

const (
	// headerCommandID lets a client choose the id of a command, so that it can retry after a broken connection.
	// The response repeats the id.
	headerCommandID = "Tavolo-Command-Id"
)

// IsProcedure reports whether a path belongs to an RPC.
func IsProcedure(path string) bool { return strings.HasPrefix(path, "/"+access.APIPackage+".") }

// Rpc serves one method over Connect.
func (api *API) Rpc(m *access.Method) http.Handler {
	level := connect.IdempotencyUnknown
	if m.ReadOnly() {
		level = connect.IdempotencyNoSideEffects
	}

	limit := api.Limits.Body
	if m.HasLists() {
		limit = api.Limits.ListBody
	}
	if m.Imports() || m.ReadsDocument {
		limit = api.Limits.ImportBody
	}

	handler := connect.NewUnaryHandler(m.Procedure,
		func(ctx context.Context, r *connect.Request[envelope]) (*connect.Response[envelope], error) {
			id, err := commandID(m, r.Header())
			if err != nil {
				return nil, api.Replies.ConnectError(ctx, r.Header(), err)
			}

			var answer proto.Message
			if err = r.Msg.unreadable; err == nil {
				answer, err = api.Call(ctx, m, r.Msg.Message, id)
			}

			if err != nil {
				e := api.Replies.ConnectError(ctx, r.Header(), err)
				putCommandID(e.Meta(), id)
				return nil, e
			}

			response := connect.NewResponse(&envelope{Message: answer})
			putCommandID(response.Header(), id)

			if m.QuerySubject != "" {
				api.Hub.SetFreshness(response.Header(), r.Msg.Message)
			}
			if cookie := access.FromContext(ctx).Cookie; cookie != nil {
				response.Header().Set("Set-Cookie", cookie.String())
			}

			return response, nil
		},
		connect.WithSchema(m.Descriptor),
		connect.WithIdempotency(level),
		connect.WithRequestInitializer(func(_ connect.Spec, message any) error {
			e, ok := message.(*envelope)
			if !ok {
				return fmt.Errorf("gateway: request of type %T", message)
			}
			e.Message = m.Input.New().Interface()
			return nil
		}),
		connect.WithReadMaxBytes(limit), // also limits the size after decompression
		connect.WithCompressMinBytes(reply.CompressFrom),
		connect.WithCodec(jsonCodec{"json"}), connect.WithCodec(jsonCodec{"json; charset=utf-8"}),
		connect.WithCodec(binaryCodec{}),
	)

	return api.Edge.Body(m, limit, handler)
}

// Call handles a request from Connect.
func (api *API) Call(ctx context.Context, m *access.Method, req proto.Message, id string) (proto.Message, error) {
	switch c := access.CallerFrom(ctx); {
	case m.Account:
		return api.account(ctx, access.FromContext(ctx), m, req)
	case m.Command != nil:
		return api.Command(ctx, c, m, req, id)
	case m.ReadsDocument:
		return api.readDocument(ctx, c, m, req)
	case m.Imports():
		return api.importMinutes(ctx, c, m, req)
	default:
		return api.query(ctx, c, m, req)
	}
}

// query sends a query to the views and removes from the response what the caller may not see.
func (api *API) query(
	ctx context.Context, c access.Caller, m *access.Method, req proto.Message,
) (proto.Message, error) {
	if err := access.Permit(c, m, req); err != nil {
		return nil, err
	}
	if err := api.Guard.CheckSpeaker(ctx, c, m, req); err != nil {
		return nil, err
	}

	h := access.Target(req)
	if _, names := req.(*apiv1.ExportMinutesRequest); names {
		if err := api.CheckNamesExport(ctx, c, h.Workspace); err != nil {
			return nil, err
		}
	}

	if q, ok := req.(*apiv1.ExportMinutesRequest); ok && !c.Facilitates(h) {
		q.WithoutCapacities = true
		if c.Evaluates(h) {
			return nil, decider.Refuse("evidence/minutes-of-the-group")
		}
	}

	if q, ok := req.(*apiv1.ListRolesRequest); ok && c.GrantIn(h) < apiv1.Grant_GRANT_TAKE_PART {
		q.ForResearch = true
	}
	if q, ok := req.(*apiv1.ListQuestionnairesRequest); ok {
		q.Participant = c.ParticipantIn(h)
	}

	a, person := c.CommonAudience(req), ""
	if a.Evaluates {
		if q, ok := req.(*apiv1.WhyRequest); ok {
			if err := api.Guard.CheckPersonsDisclosed(ctx, q); err != nil {
				return nil, err
			}
		}
		person = access.RestrictRequest(req)
	}

	answer, err := api.ReadViews(ctx, m, req)
	if err == nil {
		api.Guard.LogQuery(ctx, c, m, req)
		api.Guard.NoteRights(ctx, c, req)
		access.Narrow(c, a, c.ParticipantIn(h), answer)
		access.KeepPerson(person, answer)
	}

	return answer, err
}

// ReadViews queries the views. All authorized queries and the live documents use it.
func (api *API) ReadViews(ctx context.Context, m *access.Method, req proto.Message) (proto.Message, error) {
	answer := m.Output.New().Interface()
	power, whole := req.(*apiv1.PowerRequest)
	if whole = whole && !power.Once; whole { // two thousand voters with all their figures exceed a NATS message
		req = &apiv1.PowerRequest{Rule: power.Rule, Electors: power.Electors, Recorded: power.Recorded, Once: true}
	}
	if err := bus.Request(ctx, api.Conn, m.QuerySubject, req, answer); err != nil {
		return nil, err
	}
	if p, ok := answer.(*apiv1.PowerResponse); ok && whole {
		expandSharedFigures(p.Seats)
	}

	return answer, nil
}

// expandSharedFigures copies the figures that several voters share to each of them.
func expandSharedFigures(seats []*apiv1.SeatPower) {
	for _, s := range seats {
		if at := int(s.SameAs); at > 0 && at <= len(seats) {
			has := seats[at-1]
			s.Power, s.Shapley, s.PowerAmongBlocs, s.Prevent, s.Initiate, s.Estimated, s.SameAs = has.Power, has.Shapley, has.PowerAmongBlocs, has.Prevent, has.Initiate, has.Estimated, 0
		}
	}
}

// readDocument extracts a past session from a document. It records nothing.
func (api *API) readDocument(
	ctx context.Context, c access.Caller, m *access.Method, req proto.Message,
) (proto.Message, error) {
	if err := access.Permit(c, m, req); err != nil {
		return nil, err
	}

	q, ok := req.(*apiv1.ReadDocumentRequest)
	if !ok || api.Read == nil {
		return nil, decider.Refuse("gateway/no-import")
	}

	return api.Read(ctx, q)
}

// importMinutes imports a minutes file. The file names its initiative, so
// Options.Import calls back to check the grant there.
func (api *API) importMinutes(
	ctx context.Context, c access.Caller, m *access.Method, req proto.Message,
) (proto.Message, error) {
	if err := access.Permit(c, m, req); err != nil {
		return nil, err
	}

	q, ok := req.(*apiv1.ImportMinutesRequest)
	if !ok || api.Import == nil {
		return nil, decider.Refuse("gateway/no-import")
	}

	return api.Import(ctx, q, func(workspace, initiative string, commands ...*commandv1.Command) error {
		refused := decider.Refuse("gateway/not-permitted", "method", string(m.Descriptor.Name()))
		if c.GrantIn(access.InitiativeRef{Workspace: workspace, Initiative: initiative}) < m.Grant {
			return refused
		}

		for _, cmd := range commands {
			as, body := api.methodForCommand(cmd)
			if as == nil {
				return refused
			}
			if err := access.Permit(c, as, body); err != nil {
				return err
			}
		}

		return nil
	})
}

// methodForCommand returns the method and the request with which a client would send a command; nil if there is none.
func (api *API) methodForCommand(cmd *commandv1.Command) (*access.Method, proto.Message) {
	r := cmd.ProtoReflect()
	of := r.WhichOneof(r.Descriptor().Oneofs().ByName("of"))
	if of == nil {
		return nil, nil
	}

	for _, m := range api.Methods {
		if m.Command != nil && m.Command.Number() == of.Number() {
			return m, r.Get(of).Message().Interface()
		}
	}

	return nil, nil
}

// Command authorizes and completes a command and sends it to the ledger.
func (api *API) Command(
	ctx context.Context, c access.Caller, m *access.Method, req proto.Message, id string,
) (proto.Message, error) {
	c, err := api.Guard.Authorize(ctx, c, m, req)
	if err != nil {
		return nil, err
	}

	if field := unknownField(req.ProtoReflect()); field != "" {
		return nil, decider.Refuse("command/unknown-field", "in", field)
	}
	if err := api.protectOwnVotes(ctx, c, req); err != nil {
		return nil, err
	}

	if complete := preparations[m.Input.Descriptor().FullName()]; complete != nil {
		if err := complete(ctx, api, req); err != nil {
			return nil, err
		}
	}

	cmd := &commandv1.Command{Id: id, Actor: c.Actor(access.Target(req)), Correlation: bus.Correlation(ctx)}
	if access.SpeakerRules[m.Descriptor.Name()].Anonymous {
		cmd.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	}

	cmd.ProtoReflect().Set(m.Command, protoreflect.ValueOfMessage(req.ProtoReflect()))
	workspace, _, err := aggregate.Of(cmd) // refuses ids that would change the subject
	if err != nil {
		return nil, err
	}

	receipt, err := api.Send(ctx, workspace, cmd)
	if err != nil {
		return nil, err
	}

	api.Guard.NoteLeader(c, m, req)
	api.Guard.NoteRights(ctx, access.CallerFrom(ctx), req)
	api.grantToFounder(ctx, c, workspace, cmd)
	api.Recorded(ctx, workspace, req)

	return receipt, nil
}

// Send encrypts the texts of a command and records it.
func (api *API) Send(ctx context.Context, workspace string, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	if err := sealing.Seal(ctx, api.Conn, workspace, cmd); err != nil {
		return nil, err
	}
	return api.recorder.Record(ctx, workspace, cmd)
}

// addClosedDecisions adds the closed decisions of the group to a standing rule,
// because decisions from old minutes may depend on it.
func (api *API) addClosedDecisions(ctx context.Context, c *commandv1.SetStandingRule) error {
	view := &apiv1.InitiativeView{}
	if err := bus.Request(
		ctx, api.Conn, "query.get_initiative", &apiv1.GetInitiativeRequest{Workspace: c.Workspace, Initiative: c.Initiative},
		view,
	); err != nil {
		return err
	}

	c.Decisions = nil
	for _, d := range view.Decisions {
		if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
			c.Decisions = append(c.Decisions, d.Id)
		}
	}

	return nil
}

// grantToFounder makes the account that founded a workspace or opened an initiative an administrator
// of the workspace. The command is already recorded at this point, so a failure is only logged.
func (api *API) grantToFounder(ctx context.Context, c access.Caller, workspace string, cmd *commandv1.Command) {
	if c.Account == "" || cmd.GetFoundWorkspace() == nil && cmd.GetOpenInitiative() == nil {
		return
	}

	h := access.InitiativeRef{Workspace: workspace}
	if !c.Administers && c.GrantIn(h) >= apiv1.Grant_GRANT_ADMINISTER {
		return
	}

	if err := api.People(
		ctx, "belong", &peoplev1.BelongRequest{Account: c.Account, Workspace: workspace}, &peoplev1.BelongResponse{},
	); err != nil {
		api.Logger.Warn(
			"gateway: who founded a workspace is not its administrator yet", "workspace", workspace,
			"correlation", bus.Correlation(ctx), "error", api.Replies.RefusalFor(ctx, err),
		)
	}
}

// assignParticipantIDs gets a participant id from the people service for each enrolled person. A
// client may send only that id, because a name used as an id would stay in the log forever.
func (api *API) assignParticipantIDs(ctx context.Context, c *commandv1.EnrolParticipants) error {
	q := &peoplev1.EnrolRequest{Workspace: c.GetWorkspace(), Initiative: c.GetInitiative()}
	for _, e := range c.GetEnrolments() {
		switch {
		case e.GetRef().GetSealed() != nil:
			return decider.Refuse("command/sealed-by-client")
		case e.GetRef().GetClear() == "":
			return decider.Refuse("command/without-ref")
		}
		q.Refs = append(q.Refs, e.Ref.GetClear())
	}

	if len(q.Refs) == 0 {
		return nil
	}

	var answer peoplev1.EnrolResponse
	if err := bus.Request(ctx, api.Conn, "people.enrol", q, &answer); err != nil {
		return err
	}
	if len(answer.Participants) != len(q.Refs) {
		return decider.Refuse(bus.CodeInternal, "service", bus.People)
	}

	for i, e := range c.Enrolments {
		if e.Participant != "" && e.Participant != answer.Participants[i] {
			return decider.Refuse("command/pseudonym-by-client")
		}
		e.Participant = answer.Participants[i]
	}

	return nil
}

// unknownField returns the message that contains a field unknown to the
// API, or "". Such a field would be stored unchecked.
func unknownField(m protoreflect.Message) (in string) {
	if len(m.GetUnknown()) > 0 {
		return string(m.Descriptor().Name())
	}

	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsMap():
			if f.MapValue().Message() != nil {
				v.Map().Range(func(_ protoreflect.MapKey, v protoreflect.Value) bool {
					in = unknownField(v.Message())
					return in == ""
				})
			}
		case f.Message() == nil:
		case f.IsList():
			for i := 0; i < v.List().Len() && in == ""; i++ {
				in = unknownField(v.List().Get(i).Message())
			}
		default:
			in = unknownField(v.Message())
		}

		return in == ""
	})

	return in
}

// commandID returns the id that the client chose for a command, or a new one; "" for other methods. Ids are
// UUIDv7, because ids in order of time keep the log and its tables fast.
func commandID(m *access.Method, h http.Header) (string, error) {
	chosen := h.Get(headerCommandID)
	switch {
	case m.Command == nil:
		return "", nil
	case chosen == "":
		id, err := uuid.NewV7()
		return id.String(), err
	}

	id, err := uuid.Parse(chosen)
	if err != nil || id.Version() != 7 || id.String() != chosen {
		return "", decider.Refuse("gateway/command-id")
	}

	return chosen, nil
}

func putCommandID(h http.Header, id string) {
	if id != "" {
		h.Set(headerCommandID, id)
	}
}

// ImportPermit checks that the sender of a minutes file may record in an initiative, and may send each of the
// commands that the file results in.
type ImportPermit func(workspace, initiative string, commands ...*commandv1.Command) error

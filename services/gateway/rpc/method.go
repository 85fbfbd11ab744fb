package rpc

import (
	"context"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// This file defines the types and options from which methods.go builds the table of API methods.

// Method is an API method together with the pipeline steps that run for it.
type Method struct {
	*access.Method
	methodPipeline
	// commandField is the field of tavolo.command.v1.Command that holds the request, or nil if the method is not a
	// command.
	commandField protoreflect.FieldDescriptor
}

// methodPipeline describes how the request pipeline processes an API method after authorization. A nil hook is skipped.
type methodPipeline struct {
	requestType, responseType protoreflect.MessageType
	// isQuery is true for a read-only method that is answered from the read models (the views service).
	isQuery bool
	// upload is zero unless a request carries a file.
	upload upload
	// acceptsOffline marks a command that may carry the time at which it was written (offline.go).
	acceptsOffline bool
	// acceptsAge marks a ballot, which may carry how long it waited (offline.go).
	acceptsAge bool
	// byEvaluator marks a command whose prepare hook checks that an evaluator sends it.
	byEvaluator bool
	// isSecret keeps calls out of the server's log.
	isSecret bool
	// place is where a member reads the response, if that is not the room.
	place audience.Place
	// accessLogTiming says when the call is written to the access log.
	accessLogTiming logTiming

	// prepare validates the request and fills in the fields that clients may not choose.
	prepare func(api *API, ctx context.Context, req *access.Request) error
	// restrictRequest rewrites the request so that it asks only for what the recipient of the response may see. It also
	// runs for live subscriptions.
	restrictRequest func(reader *access.Reader, message proto.Message)
	// send produces the response. It is nil for commands, which the ledger answers with a receipt.
	send func(api *API, ctx context.Context, message proto.Message) (proto.Message, error)
	// redact removes from the response what the reader may not see. It may be nil only for commands.
	redact func(reader access.Reader, response proto.Message)
	// afterCommit runs after a command was recorded.
	afterCommit func(api *API, ctx context.Context, req *access.Request)
}

// logTiming says when a call is written to the access log and counted as a use of the caller's access right.
type logTiming int

const (
	logAfterSuccess logTiming = iota
	// logBeforeSending logs a call before executing it, so that a response with last-used dates includes this call.
	logBeforeSending
	skipAccessLog
)

// methodConfig contains the access rules and pipeline steps of one API method. They are declared in methods.go.
type methodConfig struct {
	access.Rules
	methodPipeline
}

// methodTable contains the configuration of the API methods, keyed by the full name of the request type, which is
// unique for each method.
var methodTable = map[protoreflect.FullName]*methodConfig{}

// option modifies the configuration of an API method.
type option func(*methodConfig)

// Endpoint is a method of the API whose request is a Req and whose response is a Resp.
type Endpoint[Req, Resp proto.Message] struct{ config *methodConfig }

// Call sends a request through the pipeline, with the rights of the caller in ctx.
func (Endpoint[Req, Resp]) Call(ctx context.Context, api *API, req Req) (Resp, error) {
	response, err := api.call(ctx, req, noCommandID)
	typed, _ := response.(Resp) // nil after an error
	return typed, err
}

// Query is an Endpoint that is answered by the views service.
type Query[Req, Resp proto.Message] struct {
	Endpoint[Req, Resp]
	InternalQuery[Req, Resp]
}

// InternalQuery is a query to the views service that is neither authorized nor redacted.
type InternalQuery[Req, Resp proto.Message] struct{ method call.Method[Req, Resp] }

// Unredacted runs the query and returns the whole response. It skips authorization, redaction and the access log. Use
// it only for public pages, for readers who are already authorized, or for data that a page uses but does not show.
// Its texts are those for outsiders, unless ctx comes from access.AsCaller or package audience.
func (q InternalQuery[Req, Resp]) Unredacted(ctx context.Context, api *API, req Req) (Resp, error) {
	response, err := bus.Call(ctx, api.Conn, q.method, req)
	if err == nil {
		TranslateGaps(ctx, response)
	}
	return response, err
}

// declare panics if the table already has an entry for the request type.
func declare[Req, Resp proto.Message](config methodConfig, options []option) Endpoint[Req, Resp] {
	var request Req
	var response Resp
	config.requestType, config.responseType = request.ProtoReflect().Type(), response.ProtoReflect().Type()
	for _, apply := range options {
		apply(&config)
	}

	name := config.requestType.Descriptor().FullName()
	if methodTable[name] != nil {
		panic("gateway: the method table lists request type " + name + " twice")
	}
	methodTable[name] = &config

	return Endpoint[Req, Resp]{&config}
}

func command[Command proto.Message](options ...option) Endpoint[Command, *commandv1.Receipt] {
	return declare[Command, *commandv1.Receipt](methodConfig{}, options)
}

// By default, a call by an evaluator is written to the access log as a read of statistics.
func apiQuery[Req, Resp proto.Message](
	method call.Method[Req, Resp], redact func(access.Reader, Resp), options ...option,
) Query[Req, Resp] {
	defaultConfig := methodConfig{
		EvaluatorLogKind: access.ReadOfStatistics,
		isQuery:          true, redact: untypedRedaction(redact),
	}
	query := Query[Req, Resp]{Endpoint: declare[Req, Resp](defaultConfig, options), InternalQuery: privateQuery(method)}

	return query.fetchedBy(func(api *API, ctx context.Context, req Req) (Resp, error) {
		return bus.Call(ctx, api.Conn, method, req)
	})
}

// handler implements an API method inside the gateway.
type handler[Req, Resp proto.Message] func(*API, context.Context, *access.RequestContext, Req) (Resp, error)

func apiHandler[Req, Resp proto.Message](
	handle handler[Req, Resp], redact func(access.Reader, Resp), options ...option,
) Endpoint[Req, Resp] {
	send := func(api *API, ctx context.Context, message proto.Message) (proto.Message, error) {
		return handle(api, ctx, access.FromContext(ctx), message.(Req))
	}
	defaultConfig := methodConfig{
		accessLogTiming: logBeforeSending, send: send, redact: untypedRedaction(redact),
	}

	return declare[Req, Resp](defaultConfig, options)
}

// privateQuery declares a query that only the gateway's own code may call. It is not part of the API.
func privateQuery[Req, Resp proto.Message](method call.Method[Req, Resp]) InternalQuery[Req, Resp] {
	return InternalQuery[Req, Resp]{method}
}

func untypedRedaction[Resp proto.Message](redact func(access.Reader, Resp)) func(access.Reader, proto.Message) {
	if redact == nil {
		return nil
	}
	return func(reader access.Reader, response proto.Message) { redact(reader, response.(Resp)) }
}

// ownDataOnly declares that a response needs no redaction, because it contains only the caller's own data.
func ownDataOnly[Resp proto.Message](access.Reader, Resp) {}

func noRedaction[Resp proto.Message](access.Reader, Resp) {}

// withAccessCheck adds a check that callers who may act for anyone skip. The method must already have the option
// onBehalfOf or allowParticipants.
func (e Endpoint[Req, Resp]) withAccessCheck(
	check func(*access.Guard, context.Context, *access.Request, Req) error,
) Endpoint[Req, Resp] {
	e.config.OnBehalf.ExtraCheck = func(guard *access.Guard, ctx context.Context, req *access.Request) error {
		return check(guard, ctx, req, req.Message.(Req))
	}
	return e
}

func (e Endpoint[Req, Resp]) allowTempLeaderIf(allowed func(Req) bool) Endpoint[Req, Resp] {
	e.config.AllowsTempLeader = func(message proto.Message) bool { return allowed(message.(Req)) }
	return e
}

func (e Endpoint[Req, Resp]) preparedBy(prepare preparation[Req]) Endpoint[Req, Resp] {
	e.config.prepare = func(api *API, ctx context.Context, req *access.Request) error {
		return prepare(api, ctx, req, req.Message.(Req))
	}
	return e
}

// preparation is a hook that validates or completes a request after authorization.
type preparation[Req proto.Message] func(*API, context.Context, *access.Request, Req) error

func (q Query[Req, Resp]) preparedBy(prepare preparation[Req]) Query[Req, Resp] {
	q.Endpoint.preparedBy(prepare)
	return q
}

func (q Query[Req, Resp]) restrictedBy(restrict func(*access.Reader, Req)) Query[Req, Resp] {
	q.config.restrictRequest = func(reader *access.Reader, message proto.Message) { restrict(reader, message.(Req)) }
	return q
}

func (q Query[Req, Resp]) fetchedBy(send func(*API, context.Context, Req) (Resp, error)) Query[Req, Resp] {
	q.config.send = func(api *API, ctx context.Context, message proto.Message) (proto.Message, error) {
		return send(api, ctx, message.(Req))
	}
	return q
}

// onBehalfOf returns an option that lets participants call a method for themselves. fields names the request fields
// that say for whom the call is made; participants may put only their own id there. Options that refine this rule, such
// as selfOnly, must be listed after it.
func onBehalfOf(fields ...string) option {
	return func(c *methodConfig) { c.OnBehalf = &access.OnBehalfRule{Fields: fields} }
}

func allowParticipants(c *methodConfig) { c.OnBehalf = &access.OnBehalfRule{} }

// selfOnly is an option that requires participants to send the request themselves; nobody may send it for them.
func selfOnly(c *methodConfig) { c.OnBehalf.SelfOnly = true }

// withoutAuthor keeps the sender out of the commit.
func withoutAuthor(c *methodConfig) { c.OnBehalf.OmitsAuthor = true }

func neverLogged(c *methodConfig) { c.isSecret = true }

func asEvaluator(c *methodConfig) { c.byEvaluator = true }

func denyFacilitator(c *methodConfig) { c.OnBehalf.ExcludesFacilitators = true }

func allowSecretary(c *methodConfig) { c.OnBehalf.AllowsSecretary = true }

func allowProxy(c *methodConfig) { c.OnBehalf.ListRepresented = (*access.Guard).ProxyGivers }

func allowTutor(c *methodConfig) { c.OnBehalf.ListRepresented = (*access.Guard).Tutees }

func denyWithCode(code string) option { return func(c *methodConfig) { c.OnBehalf.ErrorCode = code } }

// allowAnonymousAttendees has the command recorded without its author.
func allowAnonymousAttendees(c *methodConfig) {
	c.OnBehalf = &access.OnBehalfRule{ExtraCheck: (*access.Guard).RequireAttendance, OmitsAuthor: true}
}

// allowTempLeader lets a participant who temporarily leads a meeting call the method like a facilitator. Do not use it
// for actions whose effect outlasts the meeting, such as corrections, rejections of proposals, disputes and grants.
func allowTempLeader(c *methodConfig) { c.AllowsTempLeader = func(proto.Message) bool { return true } }

// aboutSides refuses a query to members, who could work out a person's side from any part of its response.
func aboutSides(c *methodConfig) { c.DependsOnSides = true }

func limitsMembers(c *methodConfig) { c.LimitsMembers = true }

// asInMinutes marks a query whose texts are printed and passed on.
func asInMinutes(c *methodConfig) { c.place = audience.Minutes }

func asMinutesFile(c *methodConfig) { c.place = audience.MinutesFile }

func allowStatisticsToken(c *methodConfig) { c.TokenRight = apiv1.TokenRight_TOKEN_RIGHT_FIGURES }

func allowMinutesToken(c *methodConfig) { c.TokenRight = apiv1.TokenRight_TOKEN_RIGHT_MINUTES }

// refuseTokens is above all for a command that gives or takes a person's access, which would outlast the token.
func refuseTokens(c *methodConfig) { c.RefusesTokens = true }

// calledAutomatically marks a method that pages call automatically, so that a call does not count as user activity.
func calledAutomatically(c *methodConfig) { c.CalledAutomatically = true }

// withoutTarget declares that a request may name no workspace, because the method then reads nothing of the record, or
// limits itself to what the caller's rights cover. Without it, such a request needs a right on the whole server.
func withoutTarget(c *methodConfig) { c.NeedsNoTarget = true }

func allowSubscriber(c *methodConfig) { c.AllowsSubscriber = true }

func signedIn(c *methodConfig) { c.NeedsAccount = true }

func withFile(file upload) option { return func(c *methodConfig) { c.upload = file } }

// withoutAccessLog is for a method that reads nothing, or whose commands are recorded anyway.
func withoutAccessLog(c *methodConfig) { c.accessLogTiming = skipAccessLog }

// logEvaluator with an empty kind turns the access log's entry off.
func logEvaluator(kind string) option { return func(c *methodConfig) { c.EvaluatorLogKind = kind } }

func logAdministrator(kind string) option { return func(c *methodConfig) { c.AdminLogKind = kind } }

// Outsiders are evaluators, and administrators who are not members of the group.
func logOutsiders(kind string) option {
	return func(c *methodConfig) { c.EvaluatorLogKind, c.AdminLogKind = kind, kind }
}

func afterCommit(hook func(*API, context.Context, *access.Request)) option {
	return func(c *methodConfig) { c.afterCommit = hook }
}

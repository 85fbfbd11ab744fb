package rpc

import (
	"context"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/internal/call"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// This file defines the types and options from which methods.go builds the table of API methods.

// Method is an API method together with the pipeline steps that run for it.
type Method struct {
	*access.Method
	steps
	// commandField is the field of tavolo.command.v1.Command that holds the request, or nil if the method is not a
	// command.
	commandField protoreflect.FieldDescriptor
}

// steps describes how the request pipeline processes an API method after authorization. A nil hook is skipped.
type steps struct {
	request, response protoreflect.MessageType
	// isQuery marks a method that the views service answers.
	isQuery bool
	// largeBody marks a request that carries a file, and therefore gets a higher size limit.
	largeBody bool
	// logging says when the call is written to the access log.
	logging logTiming

	// prepare validates the request and fills in the fields that clients may not choose.
	prepare func(api *API, ctx context.Context, req *access.Request) error
	// restrict rewrites the request so that it asks only for what the reader may see. It also runs for live
	// subscriptions.
	restrict func(reader *access.Reader, message proto.Message)
	// send produces the response. It is nil for commands, which the ledger answers with a receipt.
	send func(api *API, ctx context.Context, message proto.Message) (proto.Message, error)
	// redact removes from the response what the reader may not see. It may be nil only for commands.
	redact func(reader access.Reader, response proto.Message)
	// finish runs after a command was recorded.
	finish func(api *API, ctx context.Context, req *access.Request)
}

// logTiming says when a call is written to the access log and counted as a use of the caller's access right.
type logTiming int

const (
	logAfterSuccess logTiming = iota
	// logBeforeSending logs a call before executing it. If the response lists when each access right was last used,
	// it then includes this call.
	logBeforeSending
	logNever
)

// methodConfig contains the access rules and pipeline steps of one API method. They are declared in methods.go.
type methodConfig struct {
	access.Rules
	steps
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
func (q InternalQuery[Req, Resp]) Unredacted(ctx context.Context, api *API, req Req) (Resp, error) {
	return bus.Call(ctx, api.Conn, q.method, req)
}

// declare applies the options to config and adds it to the method table. It panics if the table already has an entry
// for the request type.
func declare[Req, Resp proto.Message](config methodConfig, options []option) Endpoint[Req, Resp] {
	var request Req
	var response Resp
	config.request, config.response = request.ProtoReflect().Type(), response.ProtoReflect().Type()
	for _, apply := range options {
		apply(&config)
	}

	name := config.request.Descriptor().FullName()
	if methodTable[name] != nil {
		panic("gateway: the method table lists request type " + name + " twice")
	}
	methodTable[name] = &config

	return Endpoint[Req, Resp]{&config}
}

// command declares a method that is sent to the ledger as a command.
func command[Command proto.Message](options ...option) Endpoint[Command, *commandv1.Receipt] {
	return declare[Command, *commandv1.Receipt](methodConfig{}, options)
}

// view declares an API query that the gateway forwards to the views service. redact removes from the response what the
// caller may not see. By default, a call by an evaluator is written to the access log as a read of statistics.
func view[Req, Resp proto.Message](
	method call.Method[Req, Resp], redact func(access.Reader, Resp), options ...option,
) Query[Req, Resp] {
	base := methodConfig{
		Rules: access.Rules{LogEvaluator: access.LogFigures},
		steps: steps{isQuery: true, redact: untypedRedaction(redact)},
	}
	query := Query[Req, Resp]{Endpoint: declare[Req, Resp](base, options), InternalQuery: internal(method)}

	return query.sentBy(func(api *API, ctx context.Context, req Req) (Resp, error) {
		return bus.Call(ctx, api.Conn, method, req)
	})
}

// handler implements an API method inside the gateway.
type handler[Req, Resp proto.Message] func(*API, context.Context, *access.RequestContext, Req) (Resp, error)

// handled declares an API method that the gateway implements itself with handle. redact removes from the response what
// the caller may not see.
func handled[Req, Resp proto.Message](
	handle handler[Req, Resp], redact func(access.Reader, Resp), options ...option,
) Endpoint[Req, Resp] {
	send := func(api *API, ctx context.Context, message proto.Message) (proto.Message, error) {
		return handle(api, ctx, access.FromContext(ctx), message.(Req))
	}
	base := methodConfig{steps: steps{logging: logBeforeSending, send: send, redact: untypedRedaction(redact)}}

	return declare[Req, Resp](base, options)
}

// internal declares a query that is not part of the API.
func internal[Req, Resp proto.Message](method call.Method[Req, Resp]) InternalQuery[Req, Resp] {
	return InternalQuery[Req, Resp]{method}
}

// untypedRedaction adapts a typed redaction function to proto.Message. It returns nil if redact is nil.
func untypedRedaction[Resp proto.Message](redact func(access.Reader, Resp)) func(access.Reader, proto.Message) {
	if redact == nil {
		return nil
	}
	return func(reader access.Reader, response proto.Message) { redact(reader, response.(Resp)) }
}

// ownData is a no-op redaction function. It declares that a response needs no redaction, because it contains only the
// caller's own data.
func ownData[Resp proto.Message](access.Reader, Resp) {}

// coveredByGrant is a no-op redaction function, for responses that every authorized caller may read in full.
func coveredByGrant[Resp proto.Message](access.Reader, Resp) {}

// checked adds an extra authorization check to the method. The check applies to ordinary participants, and not to
// callers who may act for other people. The method must have been declared with the option speaker or noSpeaker.
func (e Endpoint[Req, Resp]) checked(
	check func(*access.Guard, context.Context, *access.Request, Req) error,
) Endpoint[Req, Resp] {
	e.config.Speaker.Check = func(guard *access.Guard, ctx context.Context, req *access.Request) error {
		return check(guard, ctx, req, req.Message.(Req))
	}
	return e
}

// forLeaderIf lets a meeting's temporary leader call the method if allowed returns true for the request.
func (e Endpoint[Req, Resp]) forLeaderIf(allowed func(Req) bool) Endpoint[Req, Resp] {
	e.config.LeaderMay = func(message proto.Message) bool { return allowed(message.(Req)) }
	return e
}

// prepared sets the hook that validates or completes a request after authorization.
func (e Endpoint[Req, Resp]) prepared(prepare preparation[Req]) Endpoint[Req, Resp] {
	e.config.prepare = func(api *API, ctx context.Context, req *access.Request) error {
		return prepare(api, ctx, req, req.Message.(Req))
	}
	return e
}

// preparation is a hook that validates or completes a request after authorization.
type preparation[Req proto.Message] func(*API, context.Context, *access.Request, Req) error

// prepared is like Endpoint.prepared, but returns the Query so that calls can be chained.
func (q Query[Req, Resp]) prepared(prepare preparation[Req]) Query[Req, Resp] {
	q.Endpoint.prepared(prepare)
	return q
}

// restricted sets the hook that rewrites a request so that it asks only for what the reader may see.
func (q Query[Req, Resp]) restricted(restrict func(*access.Reader, Req)) Query[Req, Resp] {
	q.config.restrict = func(reader *access.Reader, message proto.Message) { restrict(reader, message.(Req)) }
	return q
}

// sentBy sets the function that fetches the response, in place of the default call to the views.
func (q Query[Req, Resp]) sentBy(send func(*API, context.Context, Req) (Resp, error)) Query[Req, Resp] {
	q.config.send = func(api *API, ctx context.Context, message proto.Message) (proto.Message, error) {
		return send(api, ctx, message.(Req))
	}
	return q
}

// speaker returns an option that lets participants call a method for themselves. fields names the request fields that
// say who is acting (the "speaker"); participants may put only their own id there. Options that refine this rule, such
// as inPerson, must be listed after it.
func speaker(fields ...string) option {
	return func(c *methodConfig) { c.Speaker = &access.SpeakerRule{Fields: fields} }
}

// noSpeaker is an option that lets participants call a method whose request has no field for the acting person (the
// "speaker").
func noSpeaker(c *methodConfig) { c.Speaker = &access.SpeakerRule{} }

// inPerson is an option that requires participants to send the request themselves; nobody may send it for them.
func inPerson(c *methodConfig) { c.Speaker.InPerson = true }

// notFacilitator forbids facilitators to send the request on another person's behalf.
func notFacilitator(c *methodConfig) { c.Speaker.NotFacilitator = true }

// orSecretary lets the meeting's secretary send the request on another person's behalf.
func orSecretary(c *methodConfig) { c.Speaker.Secretary = true }

// orProxy is an option that lets a proxy send the request for a participant whom they represent.
func orProxy(c *methodConfig) { c.Speaker.Represented = (*access.Guard).ProxyGivers }

// orTutor is an option that lets a tutor send the request for a participant who has chosen them as tutor.
func orTutor(c *methodConfig) { c.Speaker.Represented = (*access.Guard).Tutees }

// refusedAs returns an option that sets the error code for callers who act for another person without permission.
func refusedAs(code string) option { return func(c *methodConfig) { c.Speaker.Refusal = code } }

// anonymousAttendee is an option that lets anyone on the meeting's attendance list send the command. The command is
// recorded without its author.
func anonymousAttendee(c *methodConfig) {
	c.Speaker = &access.SpeakerRule{Check: (*access.Guard).RequireAttendance, Anonymous: true}
}

// forLeader lets a participant who temporarily leads a meeting call the method like a facilitator. Do not use it for
// actions whose effect outlasts the meeting, such as corrections, rejections of proposals, disputes and grants.
func forLeader(c *methodConfig) { c.LeaderMay = func(proto.Message) bool { return true } }

// forFiguresToken lets API tokens with the right to read statistics call the method.
func forFiguresToken(c *methodConfig) { c.Token = apiv1.TokenRight_TOKEN_RIGHT_FIGURES }

// forMinutesToken lets API tokens with the right to import minutes call the method.
func forMinutesToken(c *methodConfig) { c.Token = apiv1.TokenRight_TOKEN_RIGHT_MINUTES }

// passive marks a method that pages call automatically, so that a call does not count as user activity.
func passive(c *methodConfig) { c.Passive = true }

// signedIn restricts a method to callers who are signed in to an account.
func signedIn(c *methodConfig) { c.NeedsAccount = true }

// withFile is an option for a method whose request carries a file. It raises the body size limit. It also keeps the
// request out of the access log, because the commands that result from the file are recorded anyway.
func withFile(c *methodConfig) { c.largeBody, c.logging = true, logNever }

// logEvaluator returns an option that writes an access log entry of this kind when an evaluator calls the method. An
// empty kind turns the entry off.
func logEvaluator(kind string) option { return func(c *methodConfig) { c.LogEvaluator = kind } }

// logAdministrator returns an option that writes an access log entry of this kind when an administrator calls the
// method for a group without being a member.
func logAdministrator(kind string) option { return func(c *methodConfig) { c.LogAdministrator = kind } }

// logBoth returns an option that writes an access log entry of this kind when the caller is an evaluator, or an
// administrator from outside the group.
func logBoth(kind string) option {
	return func(c *methodConfig) { c.LogEvaluator, c.LogAdministrator = kind, kind }
}

// afterCommit returns an option that runs finish after the command has been recorded.
func afterCommit(finish func(*API, context.Context, *access.Request)) option {
	return func(c *methodConfig) { c.finish = finish }
}

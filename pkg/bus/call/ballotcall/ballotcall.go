// Package ballotcall declares the requests to the ballots service.
package ballotcall

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call"
	apiv1 "tavolo/proto/tavolo/api/v1"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// Service describes the NATS API of the ballots service, which stores and counts secret ballots.
var Service = &call.Service{Prefix: "ballots", Unreadable: "command/unreadable"}

// The methods for secret ballots and anonymous answers.
var (
	// Execute runs a command that involves secret ballots or anonymous answers.
	Execute = declare[*commandv1.Command, *commandv1.Receipt]("do", forGateway, repeatable)
	// CastSeveral casts secret ballots of one vote, and returns a result for each. It uses the subject of Execute,
	// because NATS does not respond at all on a subject that an older permissions file lacks.
	CastSeveral = call.Describe[*ballotsv1.SecretBallots, *commandv1.BallotResults](Service, "do", repeatable)
	// Turnout returns the number of ballots cast so far in a secret vote.
	Turnout = declare[*ballotsv1.TurnoutRequest, *ballotsv1.TurnoutResponse]("turnout", repeatable)
	// LookUpCode returns the questionnaire and the respondent that a printed code belongs to.
	LookUpCode = declare[*ballotsv1.CodeRequest, *ballotsv1.CodeResponse]("code", forGateway)
	// CastPaper casts an anonymous electronic ballot. "Paper" is the API's word for the blindly signed token with which
	// the voter proves their right to vote, instead of signing in.
	CastPaper = declare[*apiv1.CastBallotPaperRequest, *commandv1.Receipt]("paper", forGateway)
)

func declare[Request, Response proto.Message](name string, flags ...call.Flag) call.Method[Request, Response] {
	return call.Declare[Request, Response](Service, name, flags...)
}

// Abbreviations for the method declarations: forGateway lets the gateway call a method, and repeatable marks a method
// as idempotent.
const forGateway, repeatable = call.ForGateway, call.Repeatable

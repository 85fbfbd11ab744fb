// Package ballotcall declares the requests to the ballots service.
package ballotcall

import (
	"google.golang.org/protobuf/proto"

	"tavolo/internal/call"
	apiv1 "tavolo/proto/tavolo/api/v1"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// Service is the ballots service.
var Service = &call.Service{Prefix: "ballots", Unreadable: "command/unreadable"}

// Secret ballots and answers without names.
var (
	Execute    = declare[*commandv1.Command, *commandv1.Receipt]("do", forGateway, repeatable)
	Turnout    = declare[*ballotsv1.TurnoutRequest, *ballotsv1.TurnoutResponse]("turnout", repeatable)
	LookUpCode = declare[*ballotsv1.CodeRequest, *ballotsv1.CodeResponse]("code", forGateway)
	CastPaper  = declare[*apiv1.CastBallotPaperRequest, *commandv1.Receipt]("paper", forGateway)
)

func declare[Request, Response proto.Message](name string, traits ...call.Trait) call.Method[Request, Response] {
	return call.Declare[Request, Response](Service, name, traits...)
}

const forGateway, repeatable = call.ForGateway, call.Repeatable

package access

import (
	"errors"
	"path"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Method describes an RPC: what the contract declares, and the rules that the gateway adds (rpc/methods.go).
type Method struct {
	Descriptor protoreflect.MethodDescriptor
	// Procedure is the path of the method, as in the constants of package apiv1connect.
	Procedure string
	// Grant is the lowest grant that the method needs.
	Grant apiv1.Grant
	Rules

	anyone bool // the method needs no authentication
}

// Rules say who may call a method apart from its grant, and how the call is logged.
type Rules struct {
	// NeedsAccount refuses programs and devices that are signed out.
	NeedsAccount bool
	// Speaker says in whose name a participant may call. Each method open to GRANT_TAKE_PART needs one.
	Speaker *SpeakerRule
	// LeaderMay reports whether the temporary leader of a session may send a request like a facilitator. If it is nil,
	// they may not.
	LeaderMay func(message proto.Message) bool
	// Token is the right with which the token of a program may call the method.
	Token apiv1.TokenRight
	// Passive marks a method that pages post by themselves, so that a call does not show that a person is at the device.
	Passive bool
	// LogEvaluator and LogAdministrator are the kinds of entry in the access log for these readers; "" for no entry.
	LogEvaluator, LogAdministrator string
}

// NewMethod combines a method of the contract with its rules. It fails if the contract does not declare the access, or
// if participants may call the method and it has no speaker rule.
func NewMethod(descriptor protoreflect.MethodDescriptor, rules Rules) (*Method, error) {
	declared, _ := proto.GetExtension(descriptor.Options(), apiv1.E_Access).(*apiv1.Access)
	method := &Method{
		Descriptor: descriptor, Procedure: "/" + string(descriptor.Parent().FullName()) + "/" + string(descriptor.Name()),
		Grant: declared.GetGrant(), anyone: declared.GetAnyone(), Rules: rules,
	}

	hasGrant := method.Grant != apiv1.Grant_GRANT_UNSPECIFIED
	switch {
	case method.anyone == hasGrant:
		return nil, errors.New("option (tavolo.api.v1.access) must declare either a grant or anyone")
	case method.Grant == apiv1.Grant_GRANT_TAKE_PART && rules.Speaker == nil:
		return nil, errors.New("the method is open to participants, but has no speaker rule")
	}

	return method, nil
}

// ReadOnly reports whether the method changes nothing, so that GET is allowed.
func (m *Method) ReadOnly() bool {
	options, _ := m.Descriptor.Options().(*descriptorpb.MethodOptions)
	return options.GetIdempotencyLevel() == descriptorpb.MethodOptions_NO_SIDE_EFFECTS
}

// NotPermitted returns the refusal for a caller who lacks the right to call a procedure.
func NotPermitted(procedure string) error {
	return decider.Refuse("gateway/not-permitted", "method", path.Base(procedure))
}

package access

import (
	"errors"
	"path"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Method describes an RPC method: its declaration in the proto files, and the rules that the gateway adds in
// rpc/methods.go.
type Method struct {
	Descriptor protoreflect.MethodDescriptor
	// Procedure is the path of the method, as in the constants of package apipath.
	Procedure string
	// Grant is the lowest grant that the method needs.
	Grant apiv1.Grant
	Rules

	allowsAnonymous bool
}

// Rules contains the access rules of a method other than its required grant, and says how calls are logged.
type Rules struct {
	// NeedsAccount restricts the method to signed-in people. API tokens and signed-out devices are rejected.
	NeedsAccount bool
	// NeedsNoTarget accepts a request that names no workspace from a caller who has the grant anywhere. The method must
	// then read nothing of the record, or check the caller's rights itself.
	NeedsNoTarget bool
	// DependsOnSides restricts the method to those who facilitate or evaluate all that the request covers.
	DependsOnSides bool
	// AllowsSubscriber accepts the token of a subscription in place of a grant. The method must limit the caller to
	// that subscription.
	AllowsSubscriber bool
	// OnBehalf defines on whose behalf a participant may call the method. It is mandatory if ordinary participants may
	// call the method (GRANT_TAKE_PART).
	OnBehalf *OnBehalfRule
	// AllowsTempLeader reports whether a participant who temporarily leads a meeting may send this message with a
	// facilitator's rights. A nil function means never.
	AllowsTempLeader func(message proto.Message) bool
	// OutlastsLead marks a command that a meeting's last temporary leader can still deliver after the close, if it
	// waited on her device for a connection.
	OutlastsLead bool
	// LimitsMembers marks a command that members may send, but of which the ledger allows them less than a
	// facilitator. A temporary leader then gets a facilitator's rights although her own pass this check.
	LimitsMembers bool
	// TokenRight lets a token for figures or for minutes call the method.
	TokenRight apiv1.TokenRight
	// RefusesTokens keeps a method from a token that facilitates or evaluates, although its grant would suffice.
	RefusesTokens bool
	// CalledAutomatically marks a method that pages call automatically. Such a call does not count as user activity on
	// the device.
	CalledAutomatically bool
	// EvaluatorLogKind is the kind of access log entry, such as ReadOfMeeting, to write when an evaluator calls the
	// method. AdminLogKind is the same for an administrator. An empty kind writes no entry.
	EvaluatorLogKind, AdminLogKind string
}

// NewMethod builds a Method from its proto descriptor and its rules. It returns an error if the descriptor has no valid
// access option, or if participants may call the method but the rules have no OnBehalfRule.
func NewMethod(descriptor protoreflect.MethodDescriptor, rules Rules) (*Method, error) {
	accessOption, _ := proto.GetExtension(descriptor.Options(), apiv1.E_Access).(*apiv1.Access)
	method := &Method{
		Descriptor: descriptor, Procedure: "/" + string(descriptor.Parent().FullName()) + "/" + string(descriptor.Name()),
		Grant: accessOption.GetGrant(), allowsAnonymous: accessOption.GetAnyone(), Rules: rules,
	}

	hasGrant := method.Grant != apiv1.Grant_GRANT_UNSPECIFIED
	switch {
	case method.allowsAnonymous == hasGrant: // both or neither
		return nil, errors.New(`the proto option (tavolo.api.v1.access) must set exactly one of "grant" and "anyone"`)
	case method.Grant == apiv1.Grant_GRANT_TAKE_PART && rules.OnBehalf == nil:
		return nil, errors.New("the method needs Rules.OnBehalf, which limits for whom a participant may call it")
	}

	return method, nil
}

// ReadOnly reports whether the method changes nothing, so that GET is allowed.
func (m *Method) ReadOnly() bool {
	options, _ := m.Descriptor.Options().(*descriptorpb.MethodOptions)
	return options.GetIdempotencyLevel() == descriptorpb.MethodOptions_NO_SIDE_EFFECTS
}

// IsOpenTo reports whether the caller needs no grant for the method.
func (m *Method) IsOpenTo(caller Caller) bool {
	return m.allowsAnonymous || m.AllowsSubscriber && caller.Subscription != ""
}

// NotPermitted returns the error gateway/not-permitted for a caller who lacks the right to call the procedure.
func NotPermitted(procedure string) error {
	return decider.Refuse("gateway/not-permitted", "method", path.Base(procedure))
}

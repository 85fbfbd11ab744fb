package access

import (
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestTypeSearch_DescendsOnlyTowardsWantedTypes(t *testing.T) {
	t.Parallel()

	search := &typeSearch{isWanted: func(message protoreflect.MessageDescriptor) bool { return message.Name() == "Judgement" }}
	decision := &apiv1.DecisionRoles{ClosedAt: &timestamppb.Timestamp{}, Roles: []*apiv1.Judgement{{}, {}}}
	response := &apiv1.ListRolesResponse{AsOf: &timestamppb.Timestamp{}, Decisions: []*apiv1.DecisionRoles{decision}}

	var got string
	var walk func(protoreflect.Message)
	walk = func(message protoreflect.Message) {
		for nested := range search.nested(message) {
			got += " " + string(nested.Descriptor().Name())
			walk(nested)
		}
	}
	walk(response.ProtoReflect())

	if want := " DecisionRoles Judgement Judgement"; got != want {
		t.Errorf("visited%s, want%s", got, want)
	}
}

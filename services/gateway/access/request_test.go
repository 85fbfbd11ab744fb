package access

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// plantedMethod returns a method whose contract declares an access, or none.
func plantedMethod(t *testing.T, declared *apiv1.Access) protoreflect.MethodDescriptor {
	t.Helper()

	options := &descriptorpb.MethodOptions{}
	if declared != nil {
		proto.SetExtension(options, apiv1.E_Access, declared)
	}

	file, err := protodesc.NewFile(&descriptorpb.FileDescriptorProto{
		Name: new("planted.proto"), Package: new("planted"), Syntax: new("proto3"),
		MessageType: []*descriptorpb.DescriptorProto{{Name: new("M")}},
		Service: []*descriptorpb.ServiceDescriptorProto{{
			Name: new("S"),
			Method: []*descriptorpb.MethodDescriptorProto{{
				Name: new("Do"), InputType: new(".planted.M"), OutputType: new(".planted.M"),
				Options: options,
			}},
		}},
	}, nil)
	if err != nil {
		t.Fatal(err)
	}

	return file.Services().Get(0).Methods().Get(0)
}

func TestMethodWithoutDeclaredAccessStopsTheStart(t *testing.T) {
	t.Parallel()

	for _, declared := range []*apiv1.Access{nil, {}, {Grant: apiv1.Grant_GRANT_READ, Anyone: true}} {
		if _, err := NewMethod(plantedMethod(t, declared), Rules{}); err == nil {
			t.Errorf("NewMethod with access {%v} succeeded, want an error", declared)
		}
	}

	method, err := NewMethod(plantedMethod(t, &apiv1.Access{Grant: apiv1.Grant_GRANT_READ}), Rules{})
	if err != nil || method.Grant != apiv1.Grant_GRANT_READ {
		t.Errorf("NewMethod with a grant = %v, %v; want GRANT_READ", method, err)
	}
}

func TestPermit_GrantsIncludeLowerOnes(t *testing.T) {
	t.Parallel()

	message := &apiv1.GetInitiativeRequest{Workspace: "dsm", Initiative: "orari"}
	for held := range apiv1.Grant_name {
		membership := &apiv1.Membership{Workspace: "dsm", Initiative: "orari", Grant: apiv1.Grant(held)}
		caller := Caller{Account: "a", Memberships: []*apiv1.Membership{membership}}

		for needed := range apiv1.Grant_name {
			err := NewRequest(caller, &Method{Grant: apiv1.Grant(needed)}, message).Permit()
			if want := needed != 0 && held >= needed; (err == nil) != want {
				t.Errorf("Permit with %v for %v = %v, want permitted: %v", apiv1.Grant(held), apiv1.Grant(needed), err, want)
			}
		}
	}
}

func TestTargetsOfRequests(t *testing.T) {
	t.Parallel()

	for want, m := range map[string]proto.Message{
		"dsm/orari": &apiv1.GetSessionRequest{Workspace: "dsm", Session: "orari:s"},
		"dsm/":      &apiv1.ListRolesRequest{Workspace: "dsm"},
		"/":         &apiv1.ListRolesRequest{},
		"dsm/orari dsm/altro": &apiv1.ListRolesRequest{
			Workspace: "dsm", Initiative: "orari", Decision: "altro:s:d",
		},
		"dsm/altro": &apiv1.SummariseRolesRequest{Decisions: &apiv1.ListRolesRequest{
			Workspace: "dsm", Initiative: "altro", Session: "2026-03-05",
		}},
		"": &apiv1.PowerRequest{},
		"dsm/orari dsm/altro dsm/terzo": &commandv1.SetAgenda{
			Workspace: "dsm", Session: "orari:s", Items: []string{"altro:i", "terzo:i"},
		},
		"dsm/orari sud/x": &commandv1.CorrectDecision{Workspace: "dsm", Decision: "orari:s:d", Steps: []*commandv1.Command{{
			Of: &commandv1.Command_PoseDecision{PoseDecision: &commandv1.PoseDecision{Workspace: "sud", Decision: "x:s:d"}},
		}}},
	} {
		if got := strings.Join(targetNames(m), " "); got != want {
			t.Errorf("Targets(%T) = %q, want %q", m, got, want)
		}
	}
}

func targetNames(req proto.Message) (names []string) {
	for _, target := range Targets(req) {
		names = append(names, target.Workspace+"/"+target.Initiative)
	}
	return names
}

// A query without departments covers all of them. A caller with a grant in a single initiative must not get it.
func TestQueryOfAllDepartmentsNeedsAllGrants(t *testing.T) {
	t.Parallel()

	period := &apiv1.EvidencePeriod{Departments: []string{"dsm", "other"}}
	regions := &apiv1.EvidencePeriod{Regions: []string{"08"}}
	for want, requests := range map[string][]proto.Message{
		"/": {&apiv1.ListRoleLedgerRequest{}, &apiv1.ListRoleLedgerRequest{Period: regions}, &apiv1.GetTable3Request{},
			&apiv1.GetTable3Request{Period: regions},
			&apiv1.ListFindingsRequest{}, &apiv1.ListHeadlinesRequest{}},
		"dsm/ other/": {
			&apiv1.ListRoleLedgerRequest{Period: period}, &apiv1.GetTable3Request{Period: period},
			&apiv1.ListFindingsRequest{Period: period}, &apiv1.ListHeadlinesRequest{Period: period},
		},
		"dsm/": {
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm"}, &apiv1.GetTable3Request{Workspace: "dsm"},
			&apiv1.ListFindingsRequest{Workspace: "dsm"}, &apiv1.ListHeadlinesRequest{Workspace: "dsm"},
			// The filter must not lend its rights to the department that is named.
			&apiv1.ListHeadlinesRequest{Workspace: "dsm", Period: &apiv1.EvidencePeriod{Departments: []string{"other"}}},
		},
		"/orari": {&apiv1.ListRoleLedgerRequest{Initiative: "orari", Period: period}},
		"dsm/orari": {
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm", Initiative: "orari"},
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm", Session: "orari:s1"},
		},
	} {
		for _, q := range requests {
			if got := targetNames(q); !slices.Equal(got, strings.Fields(want)) {
				t.Errorf("Targets(%T{%v}) = %q, want %q", q, q, got, want)
			}
		}
	}
}

func TestRequestWithoutTargetConcernsTheWholeServer(t *testing.T) {
	t.Parallel()

	ofDepartment := Caller{
		Account: "a", Memberships: []*apiv1.Membership{{Workspace: "dsm", Grant: apiv1.Grant_GRANT_ADMINISTER}},
	}
	for _, test := range []struct {
		caller              Caller
		needsNoTarget, want bool
	}{
		{ofDepartment, false, false},
		{ofDepartment, true, true},
		{Caller{Account: "a"}, true, false},
		{Caller{Operator: true}, false, true},
	} {
		method := &Method{Grant: apiv1.Grant_GRANT_READ, NeedsNoTarget: test.needsNoTarget}
		if err := NewRequest(test.caller, method, &apiv1.SummariseRolesRequest{}).Permit(); (err == nil) != test.want {
			t.Errorf("Permit for %+v = %v, want permitted: %v", test, err, test.want)
		}
	}
}

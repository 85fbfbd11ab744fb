package access

import (
	"fmt"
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

func TestEveryMethodDeclaresItsAccess(t *testing.T) {
	t.Parallel()

	grants, err := declaredGrants()
	if err != nil {
		t.Fatal(err)
	}

	if len(grants) < 43 {
		t.Errorf("%d methods, fewer than there are", len(grants))
	}

	for method, need := range map[string]apiv1.Grant{
		"AccountService.Enter": apiv1.Grant_GRANT_UNSPECIFIED, "AccountService.SetGrant": apiv1.Grant_GRANT_FACILITATE,
		"WorkspaceService.FoundWorkspace": apiv1.Grant_GRANT_ADMINISTER,
		"DecisionService.OpenVoting":      apiv1.Grant_GRANT_FACILITATE,
		"DecisionService.CastBallots":     apiv1.Grant_GRANT_TAKE_PART, "RoleService.Why": apiv1.Grant_GRANT_READ,
	} {
		if got := grants["tavolo.api.v1."+method]; got != need {
			t.Errorf("%s needs %v, want %v", method, got, need)
		}
	}
}

// TestMethodWithoutDeclaredAccessStopsTheStart proves that the check above can fail.
func TestMethodWithoutDeclaredAccessStopsTheStart(t *testing.T) {
	t.Parallel()

	method := func(row *apiv1.Access) protoreflect.MethodDescriptor {
		options := &descriptorpb.MethodOptions{}
		if row != nil {
			proto.SetExtension(options, apiv1.E_Access, row)
		}

		file, err := protodesc.NewFile(&descriptorpb.FileDescriptorProto{
			Name: proto.String("planted.proto"), Package: proto.String("planted"), Syntax: proto.String("proto3"),
			MessageType: []*descriptorpb.DescriptorProto{{Name: proto.String("M")}},
			Service: []*descriptorpb.ServiceDescriptorProto{{Name: proto.String(
				"S",
			), Method: []*descriptorpb.MethodDescriptorProto{{
				Name: proto.String("Do"), InputType: proto.String(".planted.M"), OutputType: proto.String(".planted.M"),
				Options: options}}}},
		}, nil)
		if err != nil {
			t.Fatal(err)
		}

		return file.Services().Get(0).Methods().Get(0)
	}

	for name, row := range map[string]*apiv1.Access{"none": nil, "an empty one": {}} {
		if _, err := declaredGrant(method(row)); err == nil || !strings.Contains(err.Error(), "planted.S.Do") {
			t.Errorf("%s: %v", name, err)
		}
	}

	if _, err := declaredGrant(method(&apiv1.Access{Grant: apiv1.Grant_GRANT_READ, Anyone: true})); err == nil {
		t.Error("a row that says both was taken")
	}
	if g, err := declaredGrant(method(&apiv1.Access{Grant: apiv1.Grant_GRANT_READ})); err != nil ||
		g != apiv1.Grant_GRANT_READ {
		t.Errorf("with a row: %v %v", g, err)
	}
}

func TestPermit_GrantsIncludeLowerOnes(t *testing.T) {
	t.Parallel()
	for have := range apiv1.Grant_name {
		for need := range apiv1.Grant_name {
			want := need != 0 && have >= need
			if got := permits(apiv1.Grant(have), apiv1.Grant(need)); got != want {
				t.Errorf("have %v, need %v: %v", apiv1.Grant(have), apiv1.Grant(need), got)
			}
		}
	}
}

func TestLeaderMethodsExistInTheAPI(t *testing.T) {
	t.Parallel()

	methods, err := declaredGrants()
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range namesOfLeaderMethods() {
		found := false
		for full, grant := range methods {
			found = found || strings.HasSuffix(full, "."+name) && grant <= apiv1.Grant_GRANT_FACILITATE
		}
		if !found {
			t.Errorf("%s is no method that GRANT_FACILITATE reaches", name)
		}
	}
}

func TestEveryParticipantMethodHasASpeakerRule(t *testing.T) {
	t.Parallel()

	without, err := missingSpeakerRules()
	if err != nil || len(without) > 0 {
		t.Errorf("no row in voices for %v, %v", without, err)
	}

	methods, err := declaredGrants()
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range speakerRuleNames() {
		found := false
		for full, grant := range methods {
			found = found || strings.HasSuffix(full, "."+name) && grant == apiv1.Grant_GRANT_TAKE_PART
		}
		if !found {
			t.Errorf("voices has a row for %s, which is no method that GRANT_TAKE_PART reaches", name)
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
		"dsm/orari sud/x": &commandv1.CorrectDecision{Workspace: "dsm", Decision: "orari:s:d", Steps: []*commandv1.Command{{Of: &commandv1.Command_PoseDecision{
			PoseDecision: &commandv1.PoseDecision{Workspace: "sud", Decision: "x:s:d"}}}}},
	} {
		if got := strings.Join(targetNames(m), " "); got != want {
			t.Errorf("%T goes to %q, want %q", m, got, want)
		}
	}
}

func TestDeviceKindFromUserAgent(t *testing.T) {
	t.Parallel()
	for agent, want := range map[string]string{
		"Mozilla/5.0 (iPhone; CPU iPhone OS 17_0 like Mac OS X) Mobile/15E": "phone",
		"Mozilla/5.0 (Linux; Android 14; Pixel) Mobile Safari":              "phone",
		"Mozilla/5.0 (Linux; Android 14; Tab) Safari":                       "tablet",
		"Mozilla/5.0 (iPad; CPU OS 17_0)":                                   "tablet",
		"Mozilla/5.0 (X11; Linux x86_64)":                                   "computer", "curl/8.5.0": "program",
		"": "program",
	} {
		if got := deviceKind(agent); got != want {
			t.Errorf("%q is a %s, want %s", agent, got, want)
		}
	}
}

// declaredGrant exposes declaredAccess.
func declaredGrant(m protoreflect.MethodDescriptor) (apiv1.Grant, error) {
	grant, _, err := declaredAccess(m)
	return grant, err
}

// permits reports whether a caller with the grant have may call a method that needs need.
func permits(have, need apiv1.Grant) bool {
	methods, err := Methods()
	if err != nil {
		panic(err)
	}

	for _, m := range methods {
		m.Grant, m.anyone = need, false
		who := Caller{Account: "a", Memberships: []*apiv1.Membership{{Workspace: "dsm", Initiative: "orari", Grant: have}}}
		return Permit(who, m, &apiv1.GetInitiativeRequest{Workspace: "dsm", Initiative: "orari"}) == nil
	}

	panic("no methods")
}

// missingSpeakerRules returns the methods for GRANT_TAKE_PART without a rule for
// speakers. It fails if a rule names an unknown field.
func missingSpeakerRules() (without []string, err error) {
	methods, err := Methods()
	for _, m := range methods {
		row, ok := SpeakerRules[m.Descriptor.Name()]
		if !ok {
			if m.Grant == apiv1.Grant_GRANT_TAKE_PART {
				without = append(without, string(m.Descriptor.Name()))
			}
			continue
		}

		for _, path := range row.speakerFields {
			at := m.Descriptor.Input()
			steps := strings.Split(path, ".")
			for i, step := range steps {
				f := at.Fields().ByName(protoreflect.Name(step))
				if f == nil || (i == len(steps)-1) != (f.Kind() == protoreflect.StringKind) {
					return nil, fmt.Errorf("%s: no field %s", m.Descriptor.Name(), path)
				}
				at = f.Message()
			}
		}
	}

	return without, err
}

// namesOfLeaderMethods returns the methods that a temporary leader may call.
func namesOfLeaderMethods() (names []string) {
	for name := range leaderMethods {
		names = append(names, string(name))
	}
	return names
}

// speakerRuleNames returns the methods with a rule for speakers.
func speakerRuleNames() (names []string) {
	for name := range SpeakerRules {
		names = append(names, string(name))
	}
	return names
}

// targetNames returns the targets of a request as workspace/initiative.
func targetNames(m proto.Message) (all []string) {
	for _, h := range Targets(m.ProtoReflect()) {
		all = append(all, h.Workspace+"/"+h.Initiative)
	}
	return all
}

// declaredGrants returns the methods of the API with their grants.
func declaredGrants() (map[string]apiv1.Grant, error) {
	methods, err := Methods()
	grants := map[string]apiv1.Grant{}
	for name, m := range methods {
		grants[name] = m.Grant
	}
	return grants, err
}

// A query without departments covers all of them. A caller with a grant in a single initiative must not get it.
func TestQueryOfAllDepartmentsNeedsAllGrants(t *testing.T) {
	t.Parallel()

	period, regions := &apiv1.EvidencePeriod{Departments: []string{
		"dsm", "other",
	}}, &apiv1.EvidencePeriod{Regions: []string{"08"}}
	for want, questions := range map[string][]proto.Message{
		"/": {&apiv1.ListRoleLedgerRequest{}, &apiv1.ListRoleLedgerRequest{Period: regions}, &apiv1.GetTable3Request{},
			&apiv1.GetTable3Request{Period: regions},
			&apiv1.ListFindingsRequest{}, &apiv1.GetFiguresRequest{}},
		"dsm/ other/": {
			&apiv1.ListRoleLedgerRequest{Period: period}, &apiv1.GetTable3Request{Period: period},
			&apiv1.ListFindingsRequest{Period: period}, &apiv1.GetFiguresRequest{Period: period},
		},
		"dsm/": {
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm"}, &apiv1.GetTable3Request{Workspace: "dsm"},
			&apiv1.ListFindingsRequest{Workspace: "dsm"}, &apiv1.GetFiguresRequest{Workspace: "dsm"},
		},
		"dsm/orari": {
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm", Initiative: "orari"},
			&apiv1.ListRoleLedgerRequest{Workspace: "dsm", Session: "orari:s1"},
		},
	} {
		for _, q := range questions {
			if got := targetNames(q); !slices.Equal(got, strings.Fields(want)) {
				t.Errorf("%T %v goes to %q, want %q", q, q, got, want)
			}
		}
	}
}

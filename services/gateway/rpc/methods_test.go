package rpc

import (
	"maps"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus/call/apipath"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func allMethods(t *testing.T) []*Method {
	t.Helper()

	methods, err := Methods()
	if err != nil {
		t.Fatal(err)
	}
	if len(methods) < 180 {
		t.Fatalf("the API has %d methods, want at least 180", len(methods))
	}

	return methods
}

func wantStartError(t *testing.T, method protoreflect.MethodDescriptor, replacement *methodConfig, want string) {
	t.Helper()

	changed := maps.Clone(methodTable)
	changed[method.Input().FullName()] = replacement

	_, err := bindMethods(changed)
	if err == nil || !strings.Contains(err.Error(), string(method.FullName())) || !strings.Contains(err.Error(), want) {
		t.Errorf("start with a wrong configuration for %s: error %v, want one about %q", method.Name(), err, want)
	}
}

func TestMethodWithoutRedactionStopsTheStart(t *testing.T) {
	t.Parallel()

	for method := range protoMethods {
		if commandField(method.Input()) != nil {
			continue
		}

		undecided := *methodTable[method.Input().FullName()]
		undecided.redact = nil
		wantStartError(t, method, &undecided, "redaction")
		wantStartError(t, method, nil, "redaction")
	}
}

func TestRowWithWrongResponseStopsTheStart(t *testing.T) {
	t.Parallel()
	for _, method := range allMethods(t) {
		wrong := &methodConfig{method.Rules, method.methodPipeline}
		wrong.responseType = wrong.requestType
		wantStartError(t, method.Descriptor, wrong, "response type differs")
	}
}

func TestEveryMethodDeclaresItsAccess(t *testing.T) {
	t.Parallel()

	grants := map[string]apiv1.Grant{}
	for _, method := range allMethods(t) {
		grants[method.Procedure] = method.Grant
	}

	for procedure, want := range map[string]apiv1.Grant{
		apipath.AccountServiceEnter:            apiv1.Grant_GRANT_UNSPECIFIED,
		apipath.AccountServiceSetGrant:         apiv1.Grant_GRANT_FACILITATE,
		apipath.WorkspaceServiceFoundWorkspace: apiv1.Grant_GRANT_ADMINISTER,
		apipath.DecisionServiceOpenVoting:      apiv1.Grant_GRANT_FACILITATE,
		apipath.DecisionServiceCastBallots:     apiv1.Grant_GRANT_TAKE_PART,
		apipath.RoleServiceWhy:                 apiv1.Grant_GRANT_READ,
	} {
		if got := grants[procedure]; got != want {
			t.Errorf("%s needs %v, want %v", procedure, got, want)
		}
	}
}

func TestLeaderMethodsNeedNoAdministrator(t *testing.T) {
	t.Parallel()
	for _, method := range allMethods(t) {
		if method.AllowsTempLeader != nil && method.Grant > apiv1.Grant_GRANT_FACILITATE {
			t.Errorf("%s is for leaders and needs %v, want at most GRANT_FACILITATE", method.Procedure, method.Grant)
		}
	}
}

func TestEveryParticipantMethodHasASpeakerRule(t *testing.T) {
	t.Parallel()

	for _, method := range allMethods(t) {
		if method.OnBehalf == nil {
			continue
		}
		if method.Grant != apiv1.Grant_GRANT_TAKE_PART {
			t.Errorf("%s has a speaker rule and needs %v, want GRANT_TAKE_PART", method.Procedure, method.Grant)
		}

		wantStartError(t, method.Descriptor, &methodConfig{methodPipeline: method.methodPipeline}, "needs Rules.OnBehalf")

		for _, path := range method.OnBehalf.Fields {
			if !isStringField(method.Descriptor.Input(), path) {
				t.Errorf("%s names its speaker in %s, want the path of a string field", method.Procedure, path)
			}
		}
	}
}

func isStringField(message protoreflect.MessageDescriptor, path string) bool {
	name, rest, nested := strings.Cut(path, ".")
	field := message.Fields().ByName(protoreflect.Name(name))
	if field == nil || !nested {
		return field != nil && field.Kind() == protoreflect.StringKind
	}

	return field.Message() != nil && isStringField(field.Message(), rest)
}

package privacy

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	. "tavolo/tests/systemtest"
)

// subjectIDs has the values for the fields that say what a request is about, by their name.
type subjectIDs map[protoreflect.Name]string

var exampleIDs = subjectIDs{
	"workspace": DSM, "departments": DSM, "initiative": Orari, "session": Orari + ":2026-03-05",
	"item": Orari + ":sabato", "items": Orari + ":sabato", "decision": Orari + ":2026-03-05:apertura",
	"including": Orari + ":2026-03-05", "questionnaire": Orari + ":q", "jointdocument": Orari + ":d", "who": "users:strict",
}

// The callers ask before and after another department comes into being, and must not notice it.
func TestIncompleteRequestsRevealNothingOfOtherDepartments(t *testing.T) {
	t.Parallel()

	now := testclock.Now().UTC().Truncate(time.Second)
	srv := startProbedMeeting(t, node.Options{Clock: func() time.Time { return now }, Limits: WithoutRateLimits()},
		bench.MeetingSize{People: 3, Items: 1})
	ownIDs := subjectIDs{
		"workspace": srv.Room.Workspace, "initiative": "casa", "session": srv.Room.Session, "item": srv.Room.Item,
		"departments": DSM, "including": exampleIDs["including"],
	}
	member, administrator := srv.Enter("GRANT_TAKE_PART", "Ada"), srv.Browser()
	administrator.Enter(MustCallAs[apiv1.InvitationMade](srv.Operator(),
		&apiv1.InviteRequest{Workspace: srv.Room.Workspace, Grant: apiv1.Grant_GRANT_ADMINISTER}).Secret, "Ivo")
	callers := map[string]*Browser{"member": member, "administrator": administrator}

	readAll := func() map[string]string {
		MustCallAs[apiv1.ListRolesResponse](srv.Operator(), &apiv1.ListRolesRequest{CaughtUp: true})
		responses := map[string]string{}
		for _, method := range APIMethods() {
			if !method.ReadOnly() || method.Grant == apiv1.Grant_GRANT_UNSPECIFIED {
				continue
			}
			for _, body := range append(incompleteRequests(method, exampleIDs), incompleteRequests(method, ownIDs)...) {
				for name, caller := range callers {
					_, response := srv.post(caller, method, body)
					responses[fmt.Sprint(name, " ", method.Procedure, " ", body)] = response
				}
			}
		}
		return responses
	}

	before := readAll()
	RecordExamples(t, srv.Node)
	MustCallAs[apiv1.DecisionView](srv.Operator(), &apiv1.GetDecisionRequest{
		Workspace: DSM, Decision: exampleIDs["decision"],
	})
	for request, got := range readAll() {
		if got, want := withoutRandomParts(got, before[request], maskShortParts); got != want {
			got, want = firstDifference(got, want)
			t.Errorf("%s:\nwith the other department %q\nwant, as without it %q", request, got, want)
		}
	}

	srv.Subscribe(`{"places":[{"workspace":"` + DSM + `"}]}`)
	for _, method := range APIMethods() {
		caller := administrator
		if method.Grant == apiv1.Grant_GRANT_UNSPECIFIED {
			caller = srv.Enter("GRANT_TAKE_PART", "Ugo") // some of these methods sign their caller out
		} else if method.ReadOnly() {
			continue
		}

		for _, body := range incompleteRequests(method, exampleIDs) {
			status, response := srv.post(caller, method, body)
			mustBeRefused := caller == administrator && method.Descriptor.Name() != "ListSubscriptions"
			if status == http.StatusOK && (mustBeRefused || strings.Contains(response, DSM)) {
				t.Errorf("%s %s = %s, want a refusal", method.Procedure, body, response)
			}
		}
	}
}

func (srv *probedMeeting) post(caller *Browser, method *rpc.Method, body string) (status int, text string) {
	srv.T.Helper()
	response, data := MustSend(srv.T, caller.Client, http.MethodPost, srv.URL+method.Procedure, body, "Origin", srv.URL)
	return response.StatusCode, string(data)
}

// incompleteRequests returns the empty request of a method, the one with all ids, and that one without each field.
func incompleteRequests(method *rpc.Method, ids subjectIDs) (bodies []string) {
	complete := dynamicpb.NewMessage(method.Descriptor.Input())
	ids.fill(complete, 2)

	for _, request := range append(withoutEachField(complete), complete, complete.New()) {
		bodies = append(bodies, protojson.MarshalOptions{}.Format(request.Interface()))
	}

	return bodies
}

// fill sets the ids in a message and in the messages below it, and reports whether it set any.
func (ids subjectIDs) fill(message protoreflect.Message, depth int) (filled bool) {
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		value := message.NewField(field)
		element := value
		if field.IsList() {
			element = value.List().NewElement()
		}

		switch {
		case field.Kind() == protoreflect.StringKind && ids[field.Name()] != "":
			element = protoreflect.ValueOfString(ids[field.Name()])
		case field.Message() == nil || field.IsMap() || depth == 0 || !ids.fill(element.Message(), depth-1):
			continue
		}

		if field.IsList() {
			value.List().Append(element)
			element = value
		}
		message.Set(field, element)
		filled = true
	}

	return filled
}

func withoutEachField(message protoreflect.Message) (copies []protoreflect.Message) {
	clone := func() protoreflect.Message {
		copies = append(copies, proto.Clone(message.Interface()).ProtoReflect())
		return copies[len(copies)-1]
	}

	for field, value := range message.Range {
		clone().Clear(field)
		if field.Message() != nil && !field.IsList() {
			for _, inner := range withoutEachField(value.Message()) {
				clone().Set(field, protoreflect.ValueOfMessage(inner))
			}
		}
	}

	return copies
}

package access

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file has the kinds of caller of docs/rules/readers.md, by which the tables of this package go. Each is named by
// how it stands to the group "orari" of the department "dsm". Whoever has a seat is the participant "me".

// kinds is a set of kinds of caller.
type kinds uint

const (
	thePublic kinds = 1 << iota // also the management, whose link signs no one in
	anAssociation
	aStranger
	aNeighbour
	anInvitedReader
	aMember // also one who answers for the management
	aStandIn
	anAdmittedDevice
	aFacilitator
	anAdministrator
	aServerAdministrator
	theOperator
	anEvaluator
	aFiguresToken
	aGroupsReadToken
	aFacilitatingProgram
	anEvaluatingProgram

	nobody         kinds = 0
	seatedMembers        = aMember | aStandIn | anAdmittedDevice
	members              = seatedMembers | anInvitedReader
	serverWide           = aServerAdministrator | theOperator
	administrators       = anAdministrator | serverWide
	facilitators         = aFacilitator | aFacilitatingProgram | administrators
	evaluators           = anEvaluator | anEvaluatingProgram | aFiguresToken
	programs             = aFiguresToken | aFacilitatingProgram | anEvaluatingProgram
	readers              = members | facilitators | evaluators
)

const (
	mayRead       = apiv1.Grant_GRANT_READ
	mayTakePart   = apiv1.Grant_GRANT_TAKE_PART
	mayFacilitate = apiv1.Grant_GRANT_FACILITATE
	mayAdminister = apiv1.Grant_GRANT_ADMINISTER
)

var (
	department = InitiativeRef{Workspace: "dsm"}
	ourGroup   = InitiativeRef{Workspace: "dsm", Initiative: "orari"}
	otherGroup = InitiativeRef{Workspace: "dsm", Initiative: "cucina"}
	namesake   = InitiativeRef{Workspace: "sud", Initiative: "orari"}
)

func rightIn(place InitiativeRef, grant apiv1.Grant) *apiv1.Membership {
	return &apiv1.Membership{Workspace: place.Workspace, Initiative: place.Initiative, Grant: grant}
}

func seatIn(group InitiativeRef, grant apiv1.Grant) *apiv1.Membership {
	seat := rightIn(group, grant)
	seat.Participant = "me"
	return seat
}

func personWith(rights ...*apiv1.Membership) Caller {
	return Caller{Device: "phone", Account: "account", Memberships: rights}
}

func tokenWith(right apiv1.TokenRight, place InitiativeRef, grant apiv1.Grant) Caller {
	return Caller{APITokenID: "token", TokenRight: right, Memberships: []*apiv1.Membership{rightIn(place, grant)}}
}

var callersByKind = map[kinds]struct {
	name string
	Caller
}{
	thePublic:       {"the public", Caller{}},
	anAssociation:   {"an association", Caller{Subscription: "ours"}},
	aStranger:       {"the facilitator of a namesake in another department", personWith(seatIn(namesake, mayFacilitate))},
	aNeighbour:      {"the facilitator of another group", personWith(seatIn(otherGroup, mayFacilitate))},
	anInvitedReader: {"an invited reader", personWith(rightIn(ourGroup, mayRead))},
	aMember:         {"a member", personWith(seatIn(ourGroup, mayTakePart))},
	aStandIn:        {"a stand-in", personWith(seatIn(ourGroup, mayTakePart))},
	anAdmittedDevice: {"a device that a facilitator let in", personWith(&apiv1.Membership{
		Workspace: "dsm", Initiative: "orari", Participant: "me", Grant: mayTakePart, SecretsWithheld: true,
	})},
	aFacilitator:         {"a facilitator", personWith(seatIn(ourGroup, mayFacilitate))},
	anAdministrator:      {"an administrator", personWith(rightIn(department, mayAdminister))},
	aServerAdministrator: {"the server's administrator", Caller{Account: "account", Administers: true}},
	theOperator:          {"the operator", Caller{Operator: true}},
	anEvaluator:          {"an evaluator", personWith(rightIn(department, mayRead))},
	aFiguresToken:        {"a token for figures", tokenWith(apiv1.TokenRight_TOKEN_RIGHT_FIGURES, department, mayRead)},
	aGroupsReadToken:     {"a group's read token", tokenWith(apiv1.TokenRight_TOKEN_RIGHT_FIGURES, ourGroup, mayRead)},
	aFacilitatingProgram: {"a token that facilitates", tokenWith(apiv1.TokenRight_TOKEN_RIGHT_FACILITATE, ourGroup, mayFacilitate)},
	anEvaluatingProgram:  {"a token that evaluates", tokenWith(apiv1.TokenRight_TOKEN_RIGHT_EVALUATE, department, mayRead)},
}

// The following methods take a single kind.

func (k kinds) String() string { return callersByKind[k].name }

func (k kinds) caller() Caller { return callersByKind[k].Caller }

// request gives a stand-in the rights that Authorize lends her.
func (k kinds) request(method *Method, message proto.Message) *Request {
	request := NewRequest(k.caller(), method, message)
	if k == aStandIn {
		request.Caller = request.Caller.asFacilitator(ourGroup)
	}
	return request
}

func (k kinds) reader() Reader { return k.request(nil, aboutOurGroup()).Reader() }

func aboutOurGroup() proto.Message {
	return &apiv1.GetInitiativeRequest{Workspace: "dsm", Initiative: "orari"}
}

// checkWho fails unless a statement holds for exactly the wanted kinds of caller.
func checkWho(t *testing.T, statement string, want kinds, holds func(kinds) bool) {
	t.Helper()
	for kind := range callersByKind {
		if got := holds(kind); got != (want&kind != 0) {
			t.Errorf("%v %s: got %t, want %t", kind, statement, got, !got)
		}
	}
}

// becomes says, in text format, what a message becomes for some kinds of reader.
type becomes map[kinds]string

// checkReaders applies a redaction for each kind of reader. Those whom want does not list must get the whole message.
func checkReaders[M proto.Message](t *testing.T, name string, redact func(Reader, M), given string, want becomes) {
	t.Helper()

	whole := parse[M](t, given)
	for kind := range callersByKind {
		if kind&readers == 0 {
			continue
		}
		wanted := whole
		for listed, text := range want {
			if kind&listed != 0 {
				wanted = parse[M](t, text)
			}
		}

		got := proto.CloneOf(whole)
		redact(kind.reader(), got)
		checkEqual(t, name+", for "+kind.String(), got, wanted)
	}
}

// checkRestriction is checkReaders for a function that rewrites a request.
func checkRestriction[M proto.Message](t *testing.T, name string, restrict func(*Reader, M), given string, want becomes) {
	t.Helper()
	checkReaders(t, name, func(reader Reader, request M) { restrict(&reader, request) }, given, want)
}

func parse[M proto.Message](t *testing.T, text string) M {
	t.Helper()
	var zero M
	return parseLike(t, zero, text).(M)
}

func parseLike(t *testing.T, sample proto.Message, text string) proto.Message {
	t.Helper()
	message := sample.ProtoReflect().New().Interface()
	if err := prototext.Unmarshal([]byte(text), message); err != nil {
		t.Errorf("parse %T: %v in %s", sample, err, text)
	}
	return message
}

func checkEqual(t *testing.T, name string, got, want proto.Message) {
	t.Helper()
	if !proto.Equal(got, want) {
		t.Errorf("%s (-want +got):\n%s", name, cmp.Diff(want, got, protocmp.Transform()))
	}
}

func checkMessage(t *testing.T, name string, got proto.Message, want string) {
	t.Helper()
	checkEqual(t, name, got, parseLike(t, got, want))
}

// checkRefusal wants no error if the code is empty.
func checkRefusal(t *testing.T, name string, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code || (err == nil) != (code == "") {
		t.Errorf("%s: error = %v, want %q", name, err, code)
	}
}

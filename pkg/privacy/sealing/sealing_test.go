package sealing_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/sealing"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// fakePeople seals texts on a real bus. Its "encrypted" text is the clear text with a prefix, so that tests can compare
// it.
type fakePeople struct {
	nc       *nats.Conn // of the gateway
	requests []*peoplev1.SealRequest
	respond  func(*peoplev1.SealRequest) (*peoplev1.SealResponse, error)
	stop     func()
}

func startFakePeople(t *testing.T) *fakePeople {
	t.Helper()
	server, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	gatewayConn, gatewayErr := server.Connect(bus.Gateway)
	peopleConn, peopleErr := server.Connect(bus.People)
	if err := errors.Join(gatewayErr, peopleErr); err != nil {
		t.Fatal(err)
	}

	people := &fakePeople{nc: gatewayConn, respond: sealWithPrefix}
	stop, err := bus.ServeEndpoints(peopleConn, bus.People, "0.0.0", bus.Handle(peoplecall.Seal, people.seal))
	if err != nil {
		t.Fatal(err)
	}
	people.stop = sync.OnceFunc(func() { stop(); _ = peopleConn.Flush() })
	t.Cleanup(people.stop)

	return people
}

func (p *fakePeople) seal(_ context.Context, req *peoplev1.SealRequest) (*peoplev1.SealResponse, error) {
	p.requests = append(p.requests, req)
	return p.respond(req)
}

func sealWithPrefix(req *peoplev1.SealRequest) (*peoplev1.SealResponse, error) {
	resp := &peoplev1.SealResponse{}
	for _, w := range req.Words {
		resp.Sealed = append(resp.Sealed, sealedText(w.Text).GetSealed())
	}
	return resp, nil
}

func clearText(s string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: s}}
}

func sealedText(s string) *commandv1.Text {
	sealed := &eventv1.Sealed{Version: 1, Ciphertext: []byte("sealed:" + s)}
	return &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}}
}

func enrolCommand(text func(string) *commandv1.Text) *commandv1.Command {
	enrol := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "orari", Enrolments: []*commandv1.Enrolment{
		{Participant: "p-1", Ref: text("u1"), Name: text("Ada")},
		{Participant: "p-2", Ref: text("u2")},
	}}
	return &commandv1.Command{Id: "c1", Of: &commandv1.Command_EnrolParticipants{EnrolParticipants: enrol}}
}

func correctCommand(text func(string) *commandv1.Text) *commandv1.Command {
	pose := &commandv1.PoseDecision{Question: text("Aprire?")}
	contest := &commandv1.ContestMinutes{By: "p-1", Text: text("non c'ero")}
	return &commandv1.Command{Id: "c2", Of: &commandv1.Command_CorrectDecision{CorrectDecision: &commandv1.CorrectDecision{
		Workspace: "dsm", Decision: "orari:s:d", Reason: text("letta male"), Steps: []*commandv1.Command{
			{Id: "not-used", Of: &commandv1.Command_PoseDecision{PoseDecision: pose}},
			{Of: &commandv1.Command_ContestMinutes{ContestMinutes: contest}},
		},
	}}}
}

func TestSeal_EncryptsBatchWithOneRequest(t *testing.T) {
	t.Parallel()

	people := startFakePeople(t)
	commands := []*commandv1.Command{enrolCommand(clearText), correctCommand(clearText)}
	if err := sealing.Seal(t.Context(), people.nc, "dsm", commands...); err != nil {
		t.Fatal(err)
	}
	wantCommands := []*commandv1.Command{enrolCommand(sealedText), correctCommand(sealedText)}
	if d := cmp.Diff(wantCommands, commands, protocmp.Transform()); d != "" {
		t.Errorf("sealed commands (-want +got):\n%s", d)
	}
	if len(people.requests) != 1 || people.requests[0].Workspace != "dsm" {
		t.Fatalf("requests: %v, want one of workspace dsm", people.requests)
	}

	var got []string
	for _, w := range people.requests[0].Words {
		got = append(got, fmt.Sprintf("%s|%s|%s|%s", w.Subject, w.Commit, w.Field, w.Text))
	}

	slices.Sort(got)
	want := []string{
		"p-1|c1|name|Ada", "p-1|c1|ref|u1", "p-1|c2|text|non c'ero", "p-2|c1|ref|u2", "|c2|question|Aprire?",
		"|c2|reason|letta male",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("texts in the request (-want +got):\n%s", d)
	}
}

// The people service accepts only pseudonyms as owners. An organisation that answers a questionnaire has none.
func TestSeal_TextsOfOrganisationsHaveNoOwner(t *testing.T) {
	t.Parallel()
	people := startFakePeople(t)

	c := &commandv1.Command{Id: "c1", Of: &commandv1.Command_SubmitAnswers{SubmitAnswers: &commandv1.SubmitAnswers{
		Respondent: "#3", Answers: []*commandv1.GivenAnswer{{Question: "q1", Text: clearText("Di mattina"), By: "#3"}},
	}}}
	if err := sealing.Seal(t.Context(), people.nc, "dsm", c); err != nil {
		t.Fatal(err)
	}
	if got := people.requests[0].Words[0].Subject; got != "" {
		t.Errorf("owner of the text = %q, want none", got)
	}
}

func TestSeal_RemovesEmptyTextWithoutRequest(t *testing.T) {
	t.Parallel()
	people := startFakePeople(t)

	name := &commandv1.NameParticipant{Participant: "p-1", Name: clearText("")}
	c := &commandv1.Command{Id: "c1", Of: &commandv1.Command_NameParticipant{NameParticipant: name}}
	if err := sealing.Seal(t.Context(), people.nc, "dsm", c); err != nil {
		t.Fatal(err)
	}
	if name.Name != nil || len(people.requests) != 0 {
		t.Errorf("name = %v after %d requests, want no name and no request", name.Name, len(people.requests))
	}
}

func TestSeal_RefusalLeavesCommandsUnchanged(t *testing.T) {
	t.Parallel()

	people := startFakePeople(t)

	act := func(reason *eventv1.Sealed) *commandv1.Command {
		record := &commandv1.RecordAct{Act: &eventv1.ActRecorded{Reason: reason}, Reason: clearText("perché")}
		return &commandv1.Command{Id: "c1", Of: &commandv1.Command_RecordAct{RecordAct: record}}
	}

	nested := correctCommand(clearText)
	nested.GetCorrectDecision().Steps[0].GetPoseDecision().Question = sealedText("x")
	withoutID := enrolCommand(clearText)
	withoutID.Id = ""

	for _, c := range []struct {
		name, code string
		command    *commandv1.Command
		respond    func(*peoplev1.SealRequest) (*peoplev1.SealResponse, error)
	}{
		{"a text sealed by the client", "command/sealed-by-client", enrolCommand(sealedText), sealWithPrefix},
		{"a sealed text deep in a step", "command/sealed-by-client", nested, sealWithPrefix},
		{"a sealed text in an event", "command/sealed-by-client", act(&eventv1.Sealed{Version: 1}), sealWithPrefix},
		{"a command without an id", "command/without-id", withoutID, sealWithPrefix},
		{"people refuses", "vault/not-text", act(nil), func(*peoplev1.SealRequest) (*peoplev1.SealResponse, error) {
			return nil, decider.Refuse("vault/not-text")
		}},
		{"people seals too few", "bus/internal", act(nil), func(*peoplev1.SealRequest) (*peoplev1.SealResponse, error) {
			return &peoplev1.SealResponse{}, nil
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			people.respond = c.respond
			before := proto.Clone(c.command)
			err := sealing.Seal(t.Context(), people.nc, "dsm", c.command)
			if decider.CodeOf(err) != c.code {
				t.Errorf("error %v, want %s", err, c.code)
			}
			if d := cmp.Diff(before, c.command, protocmp.Transform()); d != "" {
				t.Errorf("command after the refusal (-want +got):\n%s", d)
			}
		})
	}
}

func TestSeal_FailsWithoutPeopleService(t *testing.T) {
	t.Parallel()

	people, cmd := startFakePeople(t), enrolCommand(clearText)
	people.stop()

	if err := sealing.Seal(t.Context(), people.nc, "dsm", cmd); decider.CodeOf(err) != bus.CodeUnavailable {
		t.Errorf("error %v, want %s", err, bus.CodeUnavailable)
	}
	if d := cmp.Diff(enrolCommand(clearText), cmd, protocmp.Transform()); d != "" {
		t.Errorf("command after the error (-want +got):\n%s", d)
	}
}

// Every text in the contract must be one that Seal finds, with an existing owner field. This covers new commands
// too.
func TestContract_TextsHaveValidOwners(t *testing.T) {
	t.Parallel()

	textName := (*commandv1.Text)(nil).ProtoReflect().Descriptor().FullName()
	texts := 0
	seen := map[protoreflect.FullName]bool{}
	var visit func(protoreflect.MessageDescriptor)

	visit = func(message protoreflect.MessageDescriptor) {
		if seen[message.FullName()] {
			return
		}

		seen[message.FullName()] = true
		for i := range message.Fields().Len() {
			field := message.Fields().Get(i)
			if field.Message() == nil {
				continue
			}

			if field.Message().FullName() != textName {
				visit(field.Message())
				continue
			}

			texts++
			if field.Cardinality() == protoreflect.Repeated {
				t.Errorf("%s: a text may not be repeated", field.FullName())
			}

			owner := proto.GetExtension(field.Options(), commandv1.E_WordsOf).(string)
			ownerField := message.Fields().ByName(protoreflect.Name(owner))
			if owner != "" && (ownerField == nil || ownerField.Kind() != protoreflect.StringKind) {
				t.Errorf("%s: words_of names %q, which is not a string field beside it", field.FullName(), owner)
			}
		}
	}

	visit((*commandv1.Command)(nil).ProtoReflect().Descriptor())
	if texts < 15 {
		t.Errorf("found %d texts in the contract, want at least 15", texts)
	}
}

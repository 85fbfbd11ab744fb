package main

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/tavolo/bench"
)

// An assembly of two thousand sends its electorate by name over HTTP, as the web client does: with the charter, with
// the opening of the vote, and to the power panel.
func TestAnAssemblyOfTwoThousandDecides(t *testing.T) {
	// Not parallel: each large request must end within bus.RequestTimeout, also on a busy machine.
	const people = 2000
	h, err := benchProgram{}.Start(t.Context(), t.TempDir(), t.Output())
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := h.Close(); err != nil {
			t.Error(err)
		}
	}()

	r, err := bench.OpenMeeting(t.Context(), h, 0, bench.MeetingSize{People: people, Items: 1})
	if err != nil {
		t.Fatal(err)
	}

	token, err := h.Token()
	if err != nil {
		t.Fatal(err)
	}

	d := &bench.Device{Token: token}
	defer d.Disconnect()

	ask := func(method string, body proto.Message) (int, string) {
		t.Helper()

		data, err := protojson.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}

		if err := d.Connect(t.Context(), h.Address()); err != nil {
			t.Fatal(err)
		}

		began := time.Now()
		status, answer, err := d.Post(method, bench.NewCommandID(), data)
		if err != nil {
			t.Fatal(err)
		}

		t.Logf("%s: %d KB, answered after %s with %d KB", method, len(data)>>10, time.Since(began).Round(time.Millisecond), len(answer)>>10)
		return status, string(answer)
	}

	electors := r.Electors()
	for i, e := range electors { // the longest form of an elector
		e.Constituency = []string{"user", "family", "professional"}[i%3]
	}

	vote := r.Session + ":grande"
	for _, step := range []struct {
		method string
		body   proto.Message
	}{
		{"DecisionService/PoseDecision", &commandv1.PoseDecision{
			Workspace: r.Workspace, Decision: vote, Item: r.Item, Question: clearText("Tenere aperta la porta sul retro?"),
		}},
		{"RoleService/Power", &apiv1.PowerRequest{Rule: bench.SimpleMajority().Rule, Electors: electors}},
		{"DecisionService/WriteCharter", &commandv1.WriteCharter{
			Workspace: r.Workspace, Decision: vote, Charter: bench.SimpleMajority(), Electors: electors,
		}},
		{"DecisionService/OpenVoting", &commandv1.OpenVoting{Workspace: r.Workspace, Decision: vote, Electors: electors}},
	} {
		if status, answer := ask(step.method, step.body); status != http.StatusOK {
			t.Fatalf("%s: %d %.300s", step.method, status, answer)
		}
	}

	for len(electors) < 5*people { // more than any assembly: the refusal must name the limit
		electors = append(electors, electors[:people]...)
	}

	body := &commandv1.OpenVoting{Workspace: r.Workspace, Decision: vote, Electors: electors}
	status, answer := ask("DecisionService/OpenVoting", body)
	if status != http.StatusRequestEntityTooLarge || !strings.Contains(answer, `"most":"1024"`) {
		t.Errorf("%d %.300s", status, answer)
	}
}

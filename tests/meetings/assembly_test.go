package meetings

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/bench/benchhost"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// An assembly of two thousand sends its electorate by name over HTTP, as the web client does: with the charter, with
// the opening of the vote, and to the power panel.
func TestAnAssemblyOfTwoThousandDecides(t *testing.T) {
	// Not parallel: each large request must end within bus.RequestTimeout, also on a busy machine.
	const people = 2000
	server, err := benchhost.Program{Version: Version}.Start(t.Context(), t.TempDir(), t.Output())
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
	}()

	room, err := bench.OpenMeeting(t.Context(), server, 0, bench.MeetingSize{People: people, Items: 1})
	if err != nil {
		t.Fatal(err)
	}

	token, err := server.Token()
	if err != nil {
		t.Fatal(err)
	}

	device := &bench.Device{Token: token}
	defer device.Disconnect()

	post := func(body proto.Message) (int, string) {
		t.Helper()

		data, err := protojson.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}

		if err := device.Connect(t.Context(), server.Address()); err != nil {
			t.Fatal(err)
		}

		began := time.Now()
		status, response, err := device.Post(Procedure(body), bench.NewCommandID(), data)
		if err != nil {
			t.Fatal(err)
		}

		t.Logf("%T: %d KB, response after %s with %d KB", body, len(data)>>10, time.Since(began), len(response)>>10)
		return status, string(response)
	}

	electors := room.Electors()
	for i, e := range electors { // the longest form of an elector
		e.Constituency = []string{"user", "family", "professional"}[i%3]
	}

	vote := room.Session + ":grande"
	for _, request := range []proto.Message{
		&commandv1.PoseDecision{
			Workspace: room.Workspace, Decision: vote, Item: room.Item,
			Question: ClearText("Tenere aperta la porta sul retro?"),
		},
		&apiv1.PowerRequest{Rule: bench.SimpleMajority().Rule, Electors: electors},
		&commandv1.WriteCharter{
			Workspace: room.Workspace, Decision: vote, Charter: bench.SimpleMajority(), Electors: electors,
		},
		&commandv1.OpenVoting{Workspace: room.Workspace, Decision: vote, Electors: electors},
	} {
		if status, response := post(request); status != http.StatusOK {
			t.Fatalf("%T: status %d, want 200: %.300s", request, status, response)
		}
	}

	for len(electors) < 5*people { // more than any assembly: the refusal must name the limit
		electors = append(electors, electors[:people]...)
	}

	body := &commandv1.OpenVoting{Workspace: room.Workspace, Decision: vote, Electors: electors}
	status, response := post(body)
	if status != http.StatusRequestEntityTooLarge || !strings.Contains(response, `"most":"1024"`) {
		t.Errorf("too many electors: %d %.300s; want 413 with the limit 1024", status, response)
	}
}

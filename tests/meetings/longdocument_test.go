package meetings

import (
	"net/http"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/testkit/testrace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/tests/systemtest"
)

// appendPassages writes to the log past the ledger, as a version without a limit did. The house rules have one passage.
func (e *notedMeeting) appendPassages(t *testing.T, count uint32, text string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	server := e.devices["Ada"].Server
	asLedger, err := server.Node.Dial(bus.Ledger)
	must(err)
	asGateway, err := server.Node.Dial(bus.Gateway)
	must(err)
	log, err := eventlog.New(asLedger)
	must(err)
	stored, err := log.LoadLatest(t.Context(), DSM, string(aggregate.JointDocument), houseRules, 0)
	must(err)

	last := stored[len(stored)-1]
	var commits []eventlog.Pending
	for i := range count {
		commit := proto.CloneOf(last.Commit)
		commit.Id, commit.Version = NewID(), commit.Version+uint64(i)+1
		sealed, err := bus.Call(t.Context(), asGateway, peoplecall.Seal, &peoplev1.SealRequest{
			Workspace: DSM, Words: []*peoplev1.Words{{Subject: e.ids["Ada"], Commit: commit.Id, Field: "text", Text: text}},
		})
		must(err)

		written := &eventv1.PassageWritten{Passage: i + 2, Number: i + 2, Text: sealed.Sealed[0], By: e.ids["Ada"]}
		commit.Events[0] = eventv1.NewEvent(commit.RecordedAt, written)
		commits = append(commits, eventlog.Pending{Commit: commit, After: last.Seq})
	}

	_, err = log.AppendAll(t.Context(), DSM, commits)
	must(err)
	server.AwaitViews()
}

func TestDocumentBeyondTheLimitOpensAndShrinks(t *testing.T) {
	testrace.Skip(t)
	t.Parallel()
	const passages, ending = 440, "Fine del passo."
	e := openNotedMeeting(t)
	ada := e.devices["Ada"]
	e.writeHouseRules("Silenzio dopo le 22")
	e.appendPassages(t, passages, strings.Repeat("corresponsabilizzazione ", 830)+ending)

	for _, address := range []string{houseRulesPage, "/me/data.json"} {
		body, _, status := ada.Page(address, nil)
		if found := strings.Count(body, ending); status != http.StatusOK || found < passages {
			t.Fatalf("%s: status %d with %d whole passages, want 200 with %d", address, status, found, passages)
		}
	}

	ada.Submit(houseRulesPage+"/passages/1", "passage-insert", "", "Le mie parole restano", http.StatusConflict,
		"the limit is 1000", "Le mie parole restano")

	ada.SendAll(
		&commandv1.WritePassage{
			Workspace: DSM, Jointdocument: houseRules, By: e.ids["Ada"], Passage: 2, Replaces: []uint32{2}, Text: ClearText("Breve."),
		},
		&commandv1.RemovePassage{Workspace: DSM, Jointdocument: houseRules, By: e.ids["Ada"], Passage: 3, Texts: []uint32{3}},
	)
	draft := MustCallAs[apiv1.ListJointDocumentsResponse](ada,
		&apiv1.ListJointDocumentsRequest{Workspace: DSM, Jointdocument: houseRules}).Documents[0]
	if got := draft.Passages[1].Texts[0].Text; got != "Breve." || len(draft.Removed) != 1 {
		t.Errorf("the second passage is %.30q and %d are removed, want it shortened and one removed", got, len(draft.Removed))
	}
}

package store_test

import (
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/text/placeholder"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestTextFacts_LastUntilTheNextCommit(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t)
	server.ServePeople("Aprire il sabato?")
	server.Do(&commandv1.PoseDecision{
		Workspace: "dsm", Decision: viewstest.FirstDecisionID, Item: "csm:i1", Question: viewstest.Sealed("question"),
	})
	vote, err := server.CatchUp("dsm").Get(t.Context(), aggregate.Decision, viewstest.FirstDecisionID)
	if err != nil {
		t.Fatal(err)
	}

	readOutside := func() (text string, rowsRead int64) {
		ws := server.CatchUp("dsm")
		ws.ForgetAggregates()

		var reads sqlq.Reads
		decrypter := ws.Decrypter()
		decrypter.Add(vote.Decision.Question)
		if err := decrypter.Fetch(sqlq.CountReads(audience.ForOutsiders(t.Context()), &reads)); err != nil {
			t.Fatal(err)
		}
		rowsRead, _ = reads.Totals()
		return decrypter.Text(vote.Decision.Question), rowsRead
	}

	readOutside()
	text, rowsRead := readOutside()
	viewstest.Equal(t, "the wording during the meeting", text, placeholder.Waiting)
	viewstest.Equal(t, "rows read again, which is the text's origin", rowsRead, 1)

	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	text, _ = readOutside()
	viewstest.Equal(t, "the wording after the close", text, "Aprire il sabato?")
}

package projector_test

import (
	"bytes"
	"testing"

	"tavolo/pkg/storage/sqlq"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestSessionSummaryFollowsTheItemThatWasReached(t *testing.T) {
	t.Parallel()
	s := viewstest.Meeting(t)
	summary := func() (body []byte) {
		const query = `SELECT body FROM part JOIN aggregate ON id = part.aggregate WHERE key = 'csm:s1'`
		if err := sqlq.On(t.Context(), s.CatchUp("dsm").DB).Query(query).Scan(&body); err != nil {
			t.Fatal(err)
		}
		return body
	}

	before := summary()
	s.Do(&commandv1.SetCurrentItem{Workspace: "dsm", Session: "csm:s1", Item: "csm:i1"})
	if bytes.Equal(summary(), before) {
		t.Error("the stored summary is unchanged, so it does not name the item as discussed")
	}
}

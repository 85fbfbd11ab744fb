package meetings

import (
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/domain/italy"
	. "tavolo/tests/systemtest"
)

func TestPagesTurnTheYearWithTheServersClock(t *testing.T) {
	t.Parallel()

	newYear := time.Date(2027, time.January, 1, 0, 0, 0, 0, italy.Zone)
	var seconds atomic.Int64
	seconds.Store(newYear.Unix() - 1)
	server := StartServer(t, node.Options{Clock: func() time.Time { return time.Unix(seconds.Load(), 0) }})
	RecordExamples(t, server.Node)

	const sheetOf2026, linkTo2027 = "/w/" + DSM + "/i/" + Orari + "/answers?year=2026", "year=2027"
	server.Operator().ExpectPage(sheetOf2026, nil, http.StatusOK, "!"+linkTo2027)
	seconds.Add(1)
	server.Operator().ExpectPage(sheetOf2026, nil, http.StatusOK, linkTo2027)

	response, _ := server.Get(server.OperatorToken(), "/v1/workspaces")
	if got, err := http.ParseTime(response.Header.Get("Date")); err != nil || !got.Equal(newYear) {
		t.Errorf("the web client sets its clock to %v (%v), want %v", got, err, newYear)
	}
}

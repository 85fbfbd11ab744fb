package overhttp

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/tests/gatewaytest"
)

func TestDeviceThatAFacilitatorLetInSignsNoVisit(t *testing.T) {
	t.Parallel()

	server := Start(t)
	eva := server.SignIn("eva", Member(Read, "", ""), Member(TakePart, "e", "altro"))
	server.ChangeDevice("eva", func(device *peoplev1.IdentifyResponse) { device.LetIn = true })

	for _, procedure := range []string{apipath.InitiativeServiceRecordVisit, apipath.InitiativeServiceWithdrawVisit} {
		server.Post(procedure, `{"workspace":"dsm","initiative":"orari"}`, eva...).WantCode("visit/device-new")
	}
}

func TestFormerLeaderVisitsAfterAWholeYear(t *testing.T) {
	t.Parallel()

	server := Start(t)
	eva := server.SignIn("eva", Member(Read, "", ""))
	Return(server, peoplecall.Visitor, &peoplev1.VisitorResponse{
		Pseudonym: "visitor", LedUntil: timestamppb.New(time.Date(2025, 3, 5, 12, 0, 0, 0, time.UTC)),
	})

	for day, code := range map[string]string{"2026-03-05": "visit/leads", "2026-03-06": ""} {
		body := `{"workspace":"dsm","initiative":"orari","day":"` + day + `"}`
		server.Post(apipath.InitiativeServiceRecordVisit, body, eva...).WantCode(code)
	}
}

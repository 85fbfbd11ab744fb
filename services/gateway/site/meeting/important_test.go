package meeting_test

import (
	"net/url"
	"testing"

	"tavolo/internal/transport/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/internal/doctest"
	. "tavolo/services/gateway/internal/gatewaytest"
)

func TestMemberMarksAnItemWithoutScript(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.GetSession, &apiv1.SessionView{
		Session: &apiv1.SessionSummary{Id: "orari:s", Title: "Lunedì", Phase: apiv1.SessionPhase_SESSION_PHASE_OPEN},
		Items: []*apiv1.ItemView{
			{Id: "orari:voted", Decisions: []*apiv1.DecisionView{{Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN}}},
			{Id: "orari:marked", Title: "Orto"},
			{Id: "orari:next", Title: "Sabato"},
		},
	})
	Respond(server, query.GetOwnMark, func(req *apiv1.GetOwnMarkRequest) (*apiv1.GetOwnMarkResponse, error) {
		return &apiv1.GetOwnMarkResponse{Important: req.Item == "orari:marked"}, nil
	})
	anna := server.SignIn("anna", Member(TakePart, "me"))
	const page = "/w/dsm/s/orari:s/important"

	body := server.Get(page+"?lang=it", anna...).Body
	doctest.WantTexts(t, "page", body, "Sabato", `value="mark"`, "Orto", `value="unmark"`)
	doctest.WantNoTexts(t, "page", body, "orari:voted")

	form := url.Values{"command": {"01900000-0000-7000-8000-000000000001"}, "do": {"mark"}, "who": {"orari:next"}}
	server.Submit(page, form, anna...).WantOK()
	if sent := server.WantCommands(1)[0].GetMarkItem(); sent.Item != "orari:next" || sent.Participant != "me" || !sent.Important {
		t.Errorf("got %v, want a mark of me on orari:next", sent)
	}
}

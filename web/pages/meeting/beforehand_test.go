package meeting_test

import (
	"net/url"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

func TestMemberWritesOnAnItemBeforehand(t *testing.T) {
	t.Parallel()

	server := Start(t)
	view := &apiv1.SessionView{
		Session: &apiv1.SessionSummary{Id: "orari:s", Title: "Lunedì", Phase: apiv1.SessionPhase_SESSION_PHASE_OPEN},
		Items: []*apiv1.ItemView{
			{Id: "orari:past", Title: "Orto", ReachedAt: timestamppb.New(testclock.Now())},
			{Id: "orari:next", Title: "Sabato", Contributions: []*apiv1.ContributionView{
				{Number: 1, By: "me", Text: "Le mie parole di ieri", Beforehand: true},
				{Number: 2, By: "other", Text: "Le parole di un altro", Beforehand: true},
			}},
		},
	}
	Return(server, query.GetSession, view)
	anna := server.SignIn("anna", Member(TakePart, "me"))
	const page = "/w/dsm/s/orari:s/beforehand"

	body := server.Get(page+"?lang=it", anna...).Body
	doctest.WantTexts(t, "page", body, `<option value="orari:next">Sabato`, "Le mie parole di ieri", "/orari:s/words")
	doctest.WantNoTexts(t, "page", body, "orari:past", "Le parole di un altro")

	form := url.Values{
		"command": {"01900000-0000-7000-8000-000000000001"}, "do": {"write-beforehand"}, "who": {"orari:next"},
		"text": {"Il sabato mi serve"},
	}
	server.Submit(page, form, anna...).WantOK()
	sent := server.WantCommands(1)[0].GetRecordContributions()
	if said := sent.GetContributions(); sent.GetItem() != "orari:next" || said[0].By != "me" || !said[0].Beforehand {
		t.Errorf("got %v, want words of me on orari:next, written beforehand", sent)
	}

	// The meeting ends while the member is typing.
	view.Session.Phase = apiv1.SessionPhase_SESSION_PHASE_CLOSED
	server.RefuseCommands("item/too-late-beforehand")
	form.Set("text", "Ancora una cosa")
	doctest.WantTexts(t, "refused page", server.Submit(page, form, anna...).Body, "Ancora una cosa")
}

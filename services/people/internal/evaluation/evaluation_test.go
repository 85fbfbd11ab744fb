package evaluation_test

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func TestCodingsArePrivateUntilBothHaveFinished(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	ada, bruno := s.Join("link", "Ada").Account, s.Join("link", "Bruno").Account
	code := func(account string, coded *peoplev1.Coded, finish bool) (*peoplev1.CodingResponse, error) {
		return Call(s, peoplecall.Coding,
			&peoplev1.CodingRequest{Account: account, Workspace: "dsm", Sample: "n=1", Put: coded, Finish: finish})
	}

	decisive := &peoplev1.Coded{Decision: "orari:s:a", Role: "decisive", Reason: "Il voto poteva cambiare l'esito"}
	OK(code(ada, decisive, false))(t)
	OK(code(ada, &peoplev1.Coded{Decision: "orari:s:a", Role: "none", Reason: "Ci ho ripensato"}, false))(t)
	OK(code(bruno, decisive, true))(t)

	for refusal, coded := range map[string]*peoplev1.Coded{
		"coding/reason-missing":     {Decision: "orari:s:b", Role: "none"},
		"coding/reason-too-long":    {Decision: "orari:s:b", Role: "none", Reason: strings.Repeat("a", 2001)},
		"people/request-unreadable": {Decision: "orari:s:b", Role: "perhaps", Reason: "?"},
	} {
		WantCode(t, ErrorOf(code(ada, coded, false)), refusal)
	}

	unfinished := OK(code(ada, nil, false))(t)
	WantEqual(t, "Ada's reason", WantLen(t, "her decisions", unfinished.Own.Coded, 1)[0].Reason, "Ci ho ripensato")
	WantLen(t, "others that Ada reads before she finishes", unfinished.Others, 0)
	WantLen(t, "others that Bruno reads before she finishes", OK(code(bruno, nil, false))(t).Others, 0)

	others := WantLen(t, "others that Ada reads afterwards", OK(code(ada, nil, true))(t).Others, 1)
	WantEqual(t, "Bruno's role", others[0].Coded[0].Role, "decisive")
	WantCode(t, ErrorOf(code(ada, decisive, false)), "coding/finished")
	OK(code(ada, nil, true))(t)

	list := Must(s, peoplecall.ListCodings, &peoplev1.CodingsRequest{Account: ada, Workspace: "dsm"})
	now := timestamppb.New(s.Now())
	WantEqual(t, "her samples", list.Codings, []*peoplev1.Coding{{Sample: "n=1", Done: 1, BegunAt: now, FinishedAt: now}})
	s.WantNowhere("ripensato", "poteva cambiare")
}

// Ada and Bruno find themes in the same two texts. Carla comes when both have finished.
func TestThemesArePrivateUntilBothHaveFinished(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	ada, bruno, carla := s.Join("link", "Ada").Account, s.Join("link", "Bruno").Account, s.Join("link", "Carla").Account
	assign := func(account, text, theme string, finish bool) (*peoplev1.CodingResponse, error) {
		req := &peoplev1.CodingRequest{Account: account, Workspace: "dsm", Sample: "orari:q1:q2", Finish: finish}
		if text != "" {
			req.Put = &peoplev1.Coded{Decision: text, Role: "theme", Reason: theme}
		}
		return Call(s, peoplecall.Theming, req)
	}

	WantCode(t, ErrorOf(assign(ada, "1", " \n", false)), "themes/missing")
	WantCode(t, ErrorOf(assign(ada, "1", strings.Repeat("a", 81), false)), "themes/too-long")
	OK(assign(ada, "1", " Solitudine\n", false))(t)
	OK(assign(ada, "2", "Trasporti", true))(t)

	resp := OK(assign(bruno, "1", "Solitudine", false))(t)
	WantEqual(t, "what Bruno reads before he finishes", resp, &peoplev1.CodingResponse{Own: resp.Own, Finished: 1})
	resp = OK(assign(ada, "", "", false))(t)
	WantLen(t, "codings that Ada compares before he finishes", resp.Compared, 0)
	WantEqual(t, "her theme", resp.Own.Coded[0].Reason, "Solitudine")

	resp = OK(assign(bruno, "2", "Orari", true))(t)
	WantEqual(t, "people who have finished", resp.Finished, 2)
	WantLen(t, "codings that Bruno compares", resp.Compared, 2)
	WantLen(t, "codings that Carla compares", OK(assign(carla, "", "", false))(t).Compared, 2)
	WantCode(t, ErrorOf(assign(carla, "1", "Altro", false)), "themes/done")
	WantCode(t, ErrorOf(assign(ada, "1", "Altro", false)), "coding/finished")

	list := Must(s, peoplecall.ListCodings, &peoplev1.CodingsRequest{Account: ada, Workspace: "dsm"})
	WantLen(t, "Ada's samples of decisions", list.Codings, 0)
	s.WantNowhere("Solitudine")
}

// An administrator's accesses stay listed after the administrator's own erasure, without the name. Each group sees
// only the accesses to its own data.
func TestAccessLogSurvivesTheAdministratorsErasure(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	page := func(initiative string) *peoplev1.Opened {
		return &peoplev1.Opened{Workspace: "dsm", Initiative: initiative, Kind: "people", Administers: true}
	}
	accesses := func(initiatives ...string) []*peoplev1.Looked {
		return Must(s, peoplecall.ListAdminAccesses,
			&peoplev1.LookedRequest{Workspace: "dsm", Initiatives: initiatives}).Looked
	}

	for range 2 {
		pages := []*peoplev1.Opened{page("orari"), page("mensa")}
		Must(s, peoplecall.RecordAccess, &peoplev1.OpenedRequest{Account: dina.Account, Opened: pages})
	}
	WantLen(t, "all accesses", accesses(), 2)
	want := page("mensa")
	want.Day, want.At = "2026-03-05", timestamppb.New(s.Now())
	WantEqual(t, "accesses to one group", accesses("mensa"), []*peoplev1.Looked{{Name: "Dina", Opened: want}})

	Must(s, peoplecall.RequestErasure,
		&peoplev1.AskToForgetRequest{Account: dina.Account, Here: dina.Device, AtOnce: true})
	for _, erasure := range Must(s, peoplecall.BeginErasures, &peoplev1.LeavingRequest{}).People {
		Must(s, peoplecall.CompleteErasure, &peoplev1.ForgetRequest{Id: erasure.Id})
	}
	WantEqual(t, "name after her erasure", WantLen(t, "accesses after her erasure", accesses(), 2)[0].Name, "")
}

package main

import (
	"bytes"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/bench"
	"tavolo/services/tavolo/internal/node"
)

// hidden returns the hidden fields of the form on a page.
func hidden(body string) url.Values {
	form := url.Values{}
	for _, m := range regexp.MustCompile(`<input type="hidden" name="([a-z]+)" value="([^"]*)">`).FindAllStringSubmatch(body, -1) {
		form.Set(m[1], m[2])
	}
	return form
}

func TestPaperCodeCastsSecretBallot(t *testing.T) {
	t.Parallel()

	said := &testServer{t: t, log: &bytes.Buffer{}}
	f := &feedTestServer{t: t, plan: node.Options{
		Dir: t.TempDir(), Services: node.AllServices, Listen: "127.0.0.1:0",
		Logger: slog.New(slog.NewJSONHandler(said, &slog.HandlerOptions{Level: slog.LevelDebug})),
	}}
	f.open()
	t.Cleanup(func() { f.stop() })

	room, err := bench.OpenMeeting(t.Context(), benchNode{f.h}, 0, bench.MeetingSize{People: 11, Items: 1})
	if err != nil {
		t.Fatal(err)
	}

	f.room = room
	p := &exchangedVotes{feedTestServer: f}
	p.enterEvaluatorAndMember()
	lead := p.enter("GRANT_FACILITATE", "Lia")
	h := lead.h
	h.log = said.log
	const vote = "voto-0"
	d := room.Session + ":" + vote
	f.do(&commandv1.Command{Of: &commandv1.Command_PoseDecision{PoseDecision: &commandv1.PoseDecision{
		Workspace: room.Workspace, Decision: d, Item: "casa:punto-0", Question: clearText("Tenere aperta la porta?"),
	}}},
		&commandv1.Command{Of: &commandv1.Command_WriteCharter{WriteCharter: &commandv1.WriteCharter{Workspace: room.Workspace, Decision: d,
			Charter: &eventv1.Charter{Boxed: true, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}}}})

	address := "/w/" + room.Workspace + "/d/" + d + "/codes"
	page, _, status := lead.page(fmt.Sprint(address, "?at=", p.last()), nil)
	if status != http.StatusOK || !strings.Contains(page, `name="who"`) {
		t.Fatalf("%d %s", status, page)
	}

	ask := hidden(page)
	ask.Set("do", "give")
	ask["who"] = room.People[:3]
	others := maps.Clone(ask)
	others.Del("person") // names the person who opened the page

	// Only facilitators may hand out codes.
	if page, _, status := p.member.page(address, others); status != http.StatusForbidden {
		t.Errorf("%d %s", status, page)
	}

	sheet, _, status := lead.page(address, ask)
	codes := regexp.MustCompile(`<strong class="paper-code">([A-Z0-9 ]{9})</strong>`).FindAllStringSubmatch(sheet, -1)
	if status != http.StatusOK || len(codes) != 3 {
		t.Fatalf("%d %s", status, sheet)
	}

	// After a reload or a double tap the printed codes stay valid.
	if again, _, _ := lead.page(address, ask); !strings.Contains(again, codes[0][1]) {
		t.Error("the same form gives other codes")
	}

	anybody := h.browser()
	try := func(form url.Values) string { body, _, _ := anybody.page("/vote", form); return body }
	if body := try(url.Values{"code": {codes[0][1]}}); !strings.Contains(body, "voting has not begun") {
		t.Error(body)
	}

	leads := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	p.record(leads, &commandv1.Command{Of: &commandv1.Command_OpenVoting{
		OpenVoting: &commandv1.OpenVoting{Workspace: room.Workspace, Decision: d},
	}})

	slip := try(url.Values{"code": {strings.ToLower(strings.ReplaceAll(codes[0][1], " ", "-"))}})
	if !strings.Contains(slip, "Tenere aperta la porta?") || !strings.Contains(slip, `value="against"`) {
		t.Fatal(slip)
	}

	form := hidden(slip)
	if body := try(form); !strings.Contains(body, `role="alert"`) {
		t.Errorf("nothing was chosen: %s", body)
	}

	form.Set("choice", "for")
	receipt := regexp.MustCompile(`<code>([0-9a-f ]{19})</code>`)
	done := receipt.FindStringSubmatch(try(form))
	if done == nil {
		t.Fatal(try(form))
	}
	if again := receipt.FindStringSubmatch(try(form)); again == nil || again[1] != done[1] {
		t.Errorf("tapped twice: %v, the first time %v", again, done)
	}

	form.Set("choice", "against") // back in the browser, and another choice
	if body := try(form); !strings.Contains(body, "already") || receipt.MatchString(body) {
		t.Error(body)
	}

	form.Set("choice", "for")
	for _, who := range room.People[3:9] {
		p.record(&eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &commandv1.Command{Of: &commandv1.Command_CastSecretBallot{
			CastSecretBallot: &commandv1.CastSecretBallot{
				Workspace: room.Workspace, Decision: d, Participant: who, Choice: eventv1.Choice_CHOICE_AGAINST,
			}}})
	}

	p.record(leads, &commandv1.Command{Of: &commandv1.Command_CloseVoting{
		CloseVoting: &commandv1.CloseVoting{Workspace: room.Workspace, Decision: d},
	}})

	if late := receipt.FindStringSubmatch(try(form)); late == nil || late[1] != done[1] {
		t.Errorf("sent again after the close: %v, the first time %v", late, done)
	}
	if body := try(url.Values{"code": {codes[1][1]}}); !strings.Contains(body, "does not work") {
		t.Error(body)
	}

	view := do[apiv1.DecisionView](p.member, "DecisionService/GetDecision", &apiv1.GetDecisionRequest{
		Workspace: room.Workspace, Decision: d, AtLeastSequence: p.last(),
	})
	if len(view.PaperCodes) != 3 || view.PaperCodes[0].GivenBy == "" || view.GetBox().GetBallots() != 7 {
		t.Errorf("%v %v", view.PaperCodes, view.Box)
	}

	// After ten wrong codes this address has to wait.
	for range 11 {
		try(url.Values{"code": {"AAAA AAAA"}})
	}

	if body := try(url.Values{"code": {"AAAA AAAA"}}); !strings.Contains(body, "Too many wrong codes") {
		t.Error(body)
	}

	for _, c := range codes {
		for _, form := range []string{c[1], strings.ReplaceAll(c[1], " ", "")} {
			if strings.Contains(said.log.String(), form) {
				t.Errorf("the log has the code %s", form)
			}
		}
	}
}

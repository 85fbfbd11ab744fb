package main

import (
	"fmt"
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

	logs := &logBuffer{}
	p := startMeeting(t, node.Options{Logger: debugLogger(logs)}, bench.MeetingSize{People: 11, Items: 1})
	room := p.room
	p.enterEvaluatorAndMember()
	lead := p.enter("GRANT_FACILITATE", "Lia")

	const vote = "voto-0"
	d := room.Session + ":" + vote
	p.do(&commandv1.PoseDecision{
		Workspace: room.Workspace, Decision: d, Item: "casa:punto-0", Question: clearText("Tenere aperta la porta?"),
	},
		&commandv1.WriteCharter{Workspace: room.Workspace, Decision: d,
			Charter: &eventv1.Charter{Boxed: true, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}})

	address := "/w/" + room.Workspace + "/d/" + d + "/codes"
	page := lead.expectPage(fmt.Sprint(address, "?at=", p.last()), nil, http.StatusOK, `name="who"`)

	ask := hidden(page)
	ask.Set("do", "give")
	ask["who"] = room.People[:3]
	others := maps.Clone(ask)
	others.Del("person") // names the person who opened the page

	// Only facilitators may hand out codes.
	p.member.expectPage(address, others, http.StatusForbidden)

	sheet, _, status := lead.page(address, ask)
	codes := regexp.MustCompile(`<strong class="paper-code">([A-Z0-9 ]{9})</strong>`).FindAllStringSubmatch(sheet, -1)
	if status != http.StatusOK || len(codes) != 3 {
		t.Fatalf("sheet = %d, %s; want 200 with 3 codes", status, sheet)
	}

	// After a reload or a double tap the printed codes stay valid.
	lead.expectPage(address, ask, http.StatusOK, codes[0][1])

	anybody := p.browser()
	try := func(form url.Values) string { body, _, _ := anybody.page("/vote", form); return body }
	expectTexts(t, "code before the vote", try(url.Values{"code": {codes[0][1]}}), "voting has not begun")

	leads := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	p.record(leads, &commandv1.OpenVoting{Workspace: room.Workspace, Decision: d})

	slip := try(url.Values{"code": {strings.ToLower(strings.ReplaceAll(codes[0][1], " ", "-"))}})
	expectTexts(t, "ballot paper", slip, "Tenere aperta la porta?", `value="against"`)

	form := hidden(slip)
	expectTexts(t, "ballot without a choice", try(form), `role="alert"`)

	form.Set("choice", "for")
	receipt := regexp.MustCompile(`<code>([0-9a-f ]{19})</code>`)
	done := receipt.FindStringSubmatch(try(form))
	if done == nil {
		t.Fatalf("the ballot got no receipt:\n%s", try(form))
	}
	if again := receipt.FindStringSubmatch(try(form)); again == nil || again[1] != done[1] {
		t.Errorf("receipt after a second tap = %v, want %v", again, done)
	}

	form.Set("choice", "against") // back in the browser, and another choice
	if body := try(form); !strings.Contains(body, "already") || receipt.MatchString(body) {
		t.Errorf("second choice:\n%s\nwant a refusal without a receipt", body)
	}

	form.Set("choice", "for")
	for _, who := range room.People[3:9] {
		p.record(&eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &commandv1.CastSecretBallot{
			Workspace: room.Workspace, Decision: d, Participant: who, Choice: eventv1.Choice_CHOICE_AGAINST,
		})
	}

	p.record(leads, &commandv1.CloseVoting{Workspace: room.Workspace, Decision: d})

	if late := receipt.FindStringSubmatch(try(form)); late == nil || late[1] != done[1] {
		t.Errorf("receipt when sent again after the close = %v, want %v", late, done)
	}
	expectTexts(t, "unused code after the close", try(url.Values{"code": {codes[1][1]}}), "does not work")

	view := do[apiv1.DecisionView](p.member, &apiv1.GetDecisionRequest{
		Workspace: room.Workspace, Decision: d, AtLeastSequence: p.last(),
	})
	if len(view.PaperCodes) != 3 || view.PaperCodes[0].GivenBy == "" || view.GetBox().GetBallots() != 7 {
		t.Errorf("paper codes = %v, box = %v; want 3 codes with their giver, and 7 ballots", view.PaperCodes, view.Box)
	}

	// After ten wrong codes this address has to wait.
	for range 11 {
		try(url.Values{"code": {"AAAA AAAA"}})
	}

	expectTexts(t, "twelfth wrong code", try(url.Values{"code": {"AAAA AAAA"}}), "Too many wrong codes")

	for _, c := range codes {
		expectTexts(t, "the log", logs.String(), "!"+c[1], "!"+strings.ReplaceAll(c[1], " ", ""))
	}
}

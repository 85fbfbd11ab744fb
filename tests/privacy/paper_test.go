package privacy

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/bench"
	"tavolo/services/tavolo/node"
	. "tavolo/tests/systemtest"
)

func TestPaperCodeCastsSecretBallot(t *testing.T) {
	t.Parallel()

	logs := &LogBuffer{}
	meeting := startProbedMeeting(t, node.Options{Logger: DebugLogger(logs)}, bench.MeetingSize{People: 11, Items: 1})
	room := meeting.Room
	meeting.enterEvaluatorAndMember()
	lia := meeting.Enter("GRANT_FACILITATE", "Lia")

	const vote = "voto-0"
	decision := room.Session + ":" + vote
	meeting.Record(&commandv1.PoseDecision{
		Workspace: room.Workspace, Decision: decision, Item: "casa:punto-0", Question: ClearText("Tenere aperta la porta?"),
	},
		&commandv1.WriteCharter{Workspace: room.Workspace, Decision: decision,
			Charter: &eventv1.Charter{
				Boxed: true, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
				Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
			}})

	address := "/w/" + room.Workspace + "/d/" + decision + "/codes"
	giveCodes := url.Values{"command": {NewID()}, "do": {"give"}, "who": room.People[:3]}

	// Only facilitators may hand out codes.
	meeting.member.ExpectPage(address, giveCodes, http.StatusForbidden)

	sheet, _, status := lia.Page(address, giveCodes)
	codes := regexp.MustCompile(`<strong class="paper-code">([A-Z0-9 ]{9})</strong>`).FindAllStringSubmatch(sheet, -1)
	if status != http.StatusOK || len(codes) != 3 {
		t.Fatalf("sheet = %d, %s; want 200 with 3 codes", status, sheet)
	}

	// After a reload or a double tap the printed codes stay valid.
	lia.ExpectPage(address, giveCodes, http.StatusOK, codes[0][1])

	visitor := meeting.Browser()
	submit := func(form url.Values) string { body, _, _ := visitor.Page("/vote", form); return body }
	ExpectTexts(t, "code before the vote", submit(url.Values{"code": {codes[0][1]}}), "voting has not started")

	facilitator := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	meeting.RecordAs(facilitator, &commandv1.OpenVoting{Workspace: room.Workspace, Decision: decision})

	ballotPage := submit(url.Values{"code": {strings.ToLower(strings.ReplaceAll(codes[0][1], " ", "-"))}})
	ExpectTexts(t, "ballot paper", ballotPage, "Tenere aperta la porta?", `value="against"`)

	form := HiddenFields(ballotPage)
	ExpectTexts(t, "ballot without a choice", submit(form), `role="alert"`)

	form.Set("choice", "for")
	receipt := regexp.MustCompile(`<code>([0-9a-f ]{19})</code>`)
	first := receipt.FindStringSubmatch(submit(form))
	if first == nil {
		t.Fatalf("the ballot got no receipt:\n%s", submit(form))
	}
	if again := receipt.FindStringSubmatch(submit(form)); again == nil || again[1] != first[1] {
		t.Errorf("receipt after a second tap = %v, want %v", again, first)
	}

	form.Set("choice", "against") // back in the browser, and another choice
	if body := submit(form); !strings.Contains(body, "already") || receipt.MatchString(body) {
		t.Errorf("second choice:\n%s\nwant a refusal without a receipt", body)
	}

	form.Set("choice", "for")
	for _, who := range room.People[3:9] {
		meeting.RecordAs(&eventv1.Actor{
			Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT,
		}, &commandv1.CastSecretBallot{
			Workspace: room.Workspace, Decision: decision, Participant: who, Choice: eventv1.Choice_CHOICE_AGAINST,
		})
	}

	meeting.RecordAs(facilitator, &commandv1.CloseVoting{Workspace: room.Workspace, Decision: decision})

	if late := receipt.FindStringSubmatch(submit(form)); late == nil || late[1] != first[1] {
		t.Errorf("receipt when sent again after the close = %v, want %v", late, first)
	}
	ExpectTexts(t, "unused code after the close", submit(url.Values{"code": {codes[1][1]}}), "does not work")

	view := MustCallAs[apiv1.DecisionView](meeting.member, &apiv1.GetDecisionRequest{
		Workspace: room.Workspace, Decision: decision, AtLeastSequence: meeting.LastSequence(),
	})
	if len(view.PaperCodes) != 3 || view.PaperCodes[0].GivenBy == "" || view.GetBox().GetBallots() != 7 {
		t.Errorf("paper codes = %v, box = %v; want 3 codes with their giver, and 7 ballots", view.PaperCodes, view.Box)
	}

	// After ten wrong codes this address has to wait.
	for range 11 {
		submit(url.Values{"code": {"AAAA AAAA"}})
	}

	ExpectTexts(t, "twelfth wrong code", submit(url.Values{"code": {"AAAA AAAA"}}), "Too many wrong codes")

	for _, c := range codes {
		ExpectTexts(t, "the log", logs.String(), "!"+c[1], "!"+strings.ReplaceAll(c[1], " ", ""))
	}
}

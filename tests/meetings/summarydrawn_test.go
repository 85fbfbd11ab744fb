package meetings

import (
	"cmp"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/testkit/longrun"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/systemtest"
)

// Histories are drawn from the steps that the screens offer. The year's sheet, the overview, the decision's page, the
// feed and the findings must then say the same of each outcome.

// The days of a history, counted from its meeting. A request has 30 days to be sent, and 30 more for its answer.
var historyStepDays = []int{5, 20, 45, 70}

const historyTaskDay, historyLastDay, historyDaysAllowed = 25, 110, 30

var historyStart = time.Date(2026, time.February, 2, 10, 0, 0, 0, time.UTC)

// What a person can do beside the steps of an outcome.
const (
	doNothing followup.Step = -1 - iota
	tickOnlyTheTask
	tickTaskAndDecision
	sendReminder
)

type drawnHistory struct {
	decisionLife
	isRequest bool
	// script has a step for each of historyStepDays. Without it, the steps are drawn.
	script, steps []followup.Step
	// The first day on which each thing was said, or 0.
	sentOn, repliedOn, calledOffOn, doneOn, delayedOn, remindedOn int
}

func scriptedHistories() []*drawnHistory {
	decision := func(steps ...followup.Step) *drawnHistory { return &drawnHistory{script: steps} }
	request := func(steps ...followup.Step) *drawnHistory { return &drawnHistory{script: steps, isRequest: true} }
	return []*drawnHistory{
		decision(tickOnlyTheTask), decision(tickTaskAndDecision), decision(followup.StepReplaced), decision(followup.StepReversed),
		request(followup.StepSent, followup.StepCalledOff), request(followup.StepSent, doNothing, followup.StepCalledOff),
		request(followup.StepCalledOff), request(doNothing, doNothing, followup.StepCalledOff),
		request(followup.StepSent, followup.StepPassedOn), request(followup.StepSent, doNothing, sendReminder),
		request(followup.StepSent, followup.StepPassedOn, followup.StepCalledOff),
	}
}

func historyDay(day int) string { return historyStart.AddDate(0, 0, day).Format(time.DateOnly) }

func (h *drawnHistory) view() *apiv1.DecisionView {
	return MustCallAs[apiv1.DecisionView](h.operator,
		&apiv1.GetDecisionRequest{Workspace: h.workspace, Decision: summaryDecision, AtLeastSequence: h.sequence})
}

func (h *drawnHistory) choose(round int, random *rand.Rand) followup.Step {
	if round < len(h.script) {
		return h.script[round]
	}
	if h.script != nil {
		return doNothing
	}

	view := h.view()
	offered := append(view.NextSteps, doNothing)
	if view.LastTask != 0 {
		offered = append(offered, tickOnlyTheTask, tickTaskAndDecision)
	}
	if view.Summary.Label == "unsent" { // or few requests would ever wait
		offered = append(offered, slices.Repeat([]followup.Step{followup.StepSent}, len(offered))...)
	}
	return offered[random.IntN(len(offered))]
}

func (h *drawnHistory) take(step followup.Step, day int) {
	h.steps = append(h.steps, step)
	for first, applies := range map[*int]bool{
		&h.sentOn: step == followup.StepSent, &h.repliedOn: followup.Replies(step), &h.remindedOn: step == sendReminder,
		&h.calledOffOn: step == followup.StepCalledOff, &h.delayedOn: step == followup.StepDelayed,
		&h.doneOn: step == followup.StepDone || step == tickTaskAndDecision,
	} {
		if applies {
			*first = cmp.Or(*first, day)
		}
	}

	switch step {
	case doNothing:
	case sendReminder:
		h.send(&commandv1.SendLetter{Initiative: summaryGroup, Letter: "l", Reminders: []string{summaryDecision}})
	case tickOnlyTheTask, tickTaskAndDecision:
		h.send(&commandv1.EndTask{
			Initiative: summaryGroup, Number: 1, End: eventv1.TaskEnd_TASK_END_DONE, DecisionDone: step == tickTaskAndDecision,
		})
	default:
		command := &commandv1.RecordFollowUp{Decision: summaryDecision, Step: step, Reason: ClearText("Motivo"), Day: historyDay(day)}
		if followup.NamesOthers(step) {
			command.OtherBody = ClearText("Comune")
		}
		if followup.Grants(step) || step == followup.StepPromised {
			command.Due = historyDay(day + 10)
		}
		h.send(command)
	}
}

func (h *drawnHistory) page(path string) string {
	address := "/w/" + h.workspace + path
	return html.UnescapeString(h.operator.ExpectPage(address, nil, http.StatusOK))
}

func (h *drawnHistory) checkOwnPage(t *testing.T, summary *feedv1.Summary) {
	page := h.page("/d/" + summaryDecision)
	ExpectTexts(t, "the decision's page", page, outcometext.Of(catalogue.English, summary, outcometext.Names{}).Label)

	if request := summary.Request; summary.Label == "called_off" && request.GetPassedOnAt() != nil && request.Answer == "" {
		ExpectTexts(t, "a reason that could be either side's", request.Reason, "!Motivo")
	}

	why := h.page("/d/" + summaryDecision + "/why")
	saysLate := strings.Contains(page+why, catalogue.Pages.Say(catalogue.English, "flag/not_implemented"))
	if isLate := summary.Label == "overdue"; saysLate && !isLate || !saysLate && isLate && h.script != nil {
		t.Errorf("the pages say that it is late: %t, want %t", saysLate, isLate)
	}
	if got := strings.Contains(page, "sent a reminder"); got != (h.remindedOn > 0) {
		t.Errorf("the history has a reminder: %t, want %t", got, !got)
	}

	filter := regexp.MustCompile(`(?s)<select name="label">.*?</select>`)
	public := h.operator.ExpectPage("/public/"+h.workspace, nil, http.StatusOK)
	for _, list := range []string{h.page("/i/" + summaryGroup + "/decisions"), public} {
		options := filter.FindString(list)
		if strings.Count(options, "<option") != 2 || !strings.Contains(options, `value="`+summary.Label+`"`) {
			t.Errorf("filter = %s, want only all and %s", options, summary.Label)
		}
	}
}

// wantedCounts returns what the overview and the sheet say of a request. The sheet tells what another body answered.
func wantedCounts(summary *feedv1.Summary) (overview *apiv1.RequestCounts, sheet string) {
	overview, request := &apiv1.RequestCounts{Sent: 1}, summary.Request
	switch {
	case request.PassedOnAt != nil:
		overview.PassedOn, sheet = 1, "1 request was passed on"
	case request.Answer == "yes":
		overview.Yes = 1
	case request.Answer == "in_part":
		overview.InPart = 1
	case request.Answer == "no":
		overview.No = 1
	case summary.Label == "called_off" && request.SentAt == nil:
		return &apiv1.RequestCounts{CalledOff: 1}, "No request is recorded as sent"
	case summary.Label == "called_off":
		return &apiv1.RequestCounts{CalledOff: 1}, "We called off 1 request."
	case summary.Label == "unsent":
		return &apiv1.RequestCounts{Unsent: 1}, "These requests are not recorded as sent"
	case request.SentAt == nil:
		return &apiv1.RequestCounts{Unsent: 1}, "1 request is without an answer."
	case summary.Label == "waiting":
		overview.Waiting, sheet = 1, "1 request is without an answer."
	default:
		overview.Unanswered, sheet = 1, "1 request is without an answer."
	}

	if request.Answer != "" {
		sheet = map[string]string{
			"yes": "1 request was accepted.", "in_part": "1 request was accepted in part.", "no": "1 request was refused.",
			"answered": "1 question was answered.",
		}[request.Answer]
	}
	if summary.Label == "done" {
		overview.Done = overview.Yes + overview.InPart
	}
	return overview, sheet
}

func (h *drawnHistory) checkSheetAndOverview(t *testing.T, summary *feedv1.Summary) {
	sheet := h.page("/i/" + summaryGroup + "/answers")
	isListed := summary.Label != "replaced"
	if strings.Contains(sheet, h.wording) != isListed || strings.Contains(sheet, "<b>Done</b>") != (summary.Label == "done") {
		t.Errorf("the sheet is %s, want the outcome unless it is replaced, and done only if it is", sheet)
	}
	if !h.isRequest {
		return
	}

	wantOverview, wantSheet := wantedCounts(summary)
	if isListed {
		ExpectTexts(t, "the sheet", sheet, wantSheet)
	}

	request := &apiv1.ListHeadlinesRequest{Workspace: h.workspace, FirstPageOnly: true, Period: &apiv1.EvidencePeriod{CaughtUp: true}}
	got := MustCallAs[apiv1.ListHeadlinesResponse](h.operator, request).Headlines[0].FirstPage.Requests
	if !proto.Equal(got, wantOverview) {
		t.Errorf("the overview counts %v, want %v", got, wantOverview)
	}
}

func (h *drawnHistory) checkFindings(t *testing.T, summary *feedv1.Summary) {
	request := &apiv1.ListFindingsRequest{Workspace: h.workspace, Period: &apiv1.EvidencePeriod{CaughtUp: true}}
	has := map[string]bool{}
	for _, finding := range MustCallAs[apiv1.ListFindingsResponse](h.operator, request).Findings {
		has[finding.Code] = true
	}

	waitEnded := cmp.Or(h.repliedOn, h.calledOffOn, historyLastDay)
	want := map[string]bool{
		"request_unsent":  h.isRequest && cmp.Or(h.sentOn, waitEnded) > historyDaysAllowed,
		"answer_late":     h.sentOn > 0 && waitEnded-h.sentOn > historyDaysAllowed,
		"not_carried_out": summary.Label == "overdue" || summary.Label == "not_done",
	}
	if summary.Label == "overdue" && h.delayedOn > 0 { // a reason holds only until a new day is set
		delete(want, "not_carried_out")
	}
	for code, isWanted := range want {
		if has[code] != isWanted {
			t.Errorf("finding %s = %t, want %t", code, has[code], isWanted)
		}
	}
}

// asInFeed merges the labels between which an outcome moves without an entry.
func asInFeed(label string) string {
	if label == "unsent" {
		return "waiting"
	}
	if label == "overdue" || followup.Stage(label).IsToBeDone() {
		return "to be done"
	}
	return label
}

func (h *drawnHistory) labelInFeed(t *testing.T, server *NodeServer, token string) (label string) {
	for _, raw := range server.AllEntries(token, 500) {
		entry := &feedv1.NumberedEntry{}
		if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal([]byte(raw), entry); err != nil {
			t.Fatalf("decode feed entry: %v", err)
		}
		if entry.Entry.Workspace == h.workspace {
			label = entry.Entry.Summary.GetLabel()
		}
	}
	return label
}

func compareDrawnHistories(t *testing.T) {
	t.Parallel()

	var day atomic.Int64
	began := time.Now()
	clock := func() time.Time { return historyStart.AddDate(0, 0, int(day.Load())).Add(time.Since(began)) }
	server := StartServer(t, node.Options{Limits: WithoutRateLimits(), Clock: clock})

	histories := scriptedHistories()
	for n := range longrun.Choose(12, 60) {
		histories = append(histories, &drawnHistory{isRequest: n%3 > 0})
	}
	for n, h := range histories {
		h.operator, h.workspace = server.Operator(), fmt.Sprintf("storia%02d", n)
		h.question, h.wording = "Panchina"+h.workspace, "Panchina"+h.workspace
		h.agree(h.isRequest)
		h.send(&commandv1.TakeTask{
			Initiative: summaryGroup, Decision: summaryDecision, Text: ClearText("Prezzi"), Due: historyDay(historyTaskDay),
		})
	}

	random := rand.New(rand.NewPCG(1, 1))
	for round, today := range historyStepDays {
		day.Store(int64(today))
		for _, h := range histories {
			h.take(h.choose(round, random), today)
		}
	}

	day.Store(historyLastDay)
	token := server.Subscribe(`{}`).Token
	for _, h := range histories {
		t.Run(fmt.Sprint(h.workspace, h.steps), func(t *testing.T) {
			summary := h.view().Summary
			if summary.Label == "done" && h.doneOn == 0 {
				t.Error("it is done, want that only after a person said so")
			}

			h.checkOwnPage(t, summary)
			h.checkSheetAndOverview(t, summary)
			h.checkFindings(t, summary)
			Until(t, "the label "+summary.Label+" in the feed", func() bool {
				return asInFeed(h.labelInFeed(t, server, token)) == asInFeed(summary.Label)
			})
		})
	}
}

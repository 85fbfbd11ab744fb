package main

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/workspace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/bench"
	"tavolo/services/tavolo/internal/node"
	"tavolo/services/tavolo/internal/terminal"
)

// retained is the part of a GetRetention response that the test reads.
type retained struct {
	Rules []struct {
		Data, Basis string
		Months      int
		Due, Gone   int
	}
}

// Half a year after a department set a retention period, the texts of its meetings are deleted. People who no longer
// come are deleted a month after a notice. The record shows both.
func TestRetentionDeletesTextsAndInactivePeople(t *testing.T) {
	t.Parallel()

	var ahead atomic.Int64
	begin := time.Now()
	clock := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	said := &watched{more: make(chan struct{}, 1)}
	f := &feedTestServer{t: t, plan: node.Options{
		Dir: t.TempDir(), Services: node.AllServices, Listen: "127.0.0.1:0", Clock: clock,
		Logger: slog.New(slog.NewTextHandler(said, nil)),
	}}
	f.open()
	t.Cleanup(func() { f.stop() })

	var err error
	if f.room, err = bench.OpenMeeting(t.Context(), benchNode{f.h}, 0, bench.MeetingSize{
		People: 3, Items: 1, Contributions: 2,
	}); err != nil {
		t.Fatal(err)
	}

	ws, author := f.room.Workspace, f.room.People[0]
	f.do(commandv1.NewCommand(&commandv1.OpenQuestionnaire{
		Workspace: ws, Questionnaire: "casa:q1", Title: clearText("Il sabato"), ClosesAt: timestamppb.New(begin.Add(time.Hour)),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT, Text: clearText("Che cosa manca?")}},
	}), commandv1.NewCommand(&commandv1.SubmitAnswers{
		Workspace: ws, Questionnaire: "casa:q1", Respondent: author,
		Answers: []*commandv1.GivenAnswer{{Question: "q1", Text: clearText("Un pulmino"), By: author}},
	}))

	see := func() (kept retained, words, people int) {
		t.Helper()

		f.call("WorkspaceService/GetRetention", fmt.Sprintf(`{"workspace":%q}`, ws), &kept)
		var said struct{ Contributions []struct{ Text string } }
		f.call(
			"ItemService/ListContributions",
			fmt.Sprintf(`{"workspace":%q,"item":%q,"session":%q}`, ws, f.room.Item, f.room.Session), &said,
		)

		for _, c := range said.Contributions {
			if c.Text != "" {
				words++
			}
		}

		var asked struct {
			Questionnaires []struct{ Questions []struct{ Texts []string } }
		}
		f.call("QuestionnaireService/ListQuestionnaires", fmt.Sprintf(`{"workspace":%q,"initiative":"casa"}`, ws), &asked)

		for _, q := range asked.Questionnaires {
			words += len(q.Questions[0].Texts)
		}

		var group struct{ Participants []struct{ Forgotten bool } }
		f.call("InitiativeService/GetInitiative", fmt.Sprintf(`{"workspace":%q,"initiative":"casa"}`, ws), &group)

		for _, p := range group.Participants {
			if !p.Forgotten {
				people++
			}
		}

		return kept, words, people
	}

	until := func(what string, is func() bool) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); !is(); time.Sleep(100 * time.Millisecond) {
			if time.Now().After(deadline) {
				kept, words, people := see()
				t.Fatalf("waited in vain: %s; %d words and %d people are there, %+v", what, words, people, kept)
			}
		}
	}

	for _, args := range [][]string{{"words", "--months", "6"}, {}} { // neither a trial nor a list changes anything
		if status, said := runCommand(append([]string{
			"retention", ws, "--server", f.url, "--data", f.plan.Dir,
		}, args...)...); status != 0 || !strings.Contains(said, "Nothing was changed") &&
			!strings.Contains(said, "words: kept, nobody decided") {
			t.Errorf("%v: %d %s", args, status, said)
		}
	}

	if status, said := runCommand(
		"retention", ws, "words", "--months", "3", "--server", f.url, "--data", f.plan.Dir,
	); status != terminal.ExitRefused || !strings.Contains(said, "6") {
		t.Errorf("a period that nobody can decide is tried: %d %s", status, said)
	}

	for _, data := range []string{"WORDS", "PEOPLE"} {
		f.call("WorkspaceService/StateRetention", fmt.Sprintf(`{"workspace":%q,"data":"PERSONAL_DATA_%s","months":6,"basis":{"clear":"Registro dei trattamenti, n. 7"}}`, ws, data), &struct{}{})
	}

	until("all words are there", func() bool { _, words, people := see(); return words == 3 && people == 3 })

	jump := func(to time.Time) {
		t.Helper()
		f.stop()
		ahead.Store(int64(to.Sub(begin)))
		f.open()
	}

	jump(begin.AddDate(0, 7, 0))
	until("the clock is doubted", func() bool { return strings.Contains(said.String(), "the clock is far ahead") })

	if _, words, people := see(); words != 3 || people != 3 {
		t.Fatalf("a clock that leapt leaves %d words and %d people", words, people)
	}

	jump(begin.AddDate(0, 7, 8)) // after a week without a correction the clock counts as right
	until("the words go, people are told first", func() bool { _, words, people := see(); return words == 0 && people == 3 })
	until("it is on record", func() bool { kept, _, _ := see(); return kept.Rules[0].Gone == 3 && kept.Rules[0].Due == 0 })

	if kept, _, _ := see(); !strings.Contains(kept.Rules[0].Basis, "n. 7") || kept.Rules[2].Due != 3 {
		t.Errorf("it says %+v", kept)
	}

	ahead.Add(int64(workspace.RetentionWarning))
	until("people who did not come back go", func() bool { kept, _, people := see(); return people == 0 && kept.Rules[2].Gone == 3 })
}

var commandIn = regexp.MustCompile(`name="command" value="([^"]+)"`)

// press fills in the form of a page and submits it.
func (b *browser) press(address, do, who, text string) (body string, status int) {
	b.h.t.Helper()
	page, _, _ := b.page(address, nil)
	found := commandIn.FindStringSubmatch(page)
	if found == nil {
		b.h.t.Fatalf("%s has no form:\n%s", address, page)
	}

	body, _, status = b.page(address, url.Values{"command": {found[1]}, "do": {do}, "who": {who}, "text": {text}})
	return body, status
}

// Members of a group can read which administrators opened it, and how long its data is kept. Administrators set that
// period, and redact texts that name a person, on pages that first explain the consequences.
func TestDataPageShowsAccessAndRetention(t *testing.T) {
	t.Parallel()

	h, giulia := withExample(t)
	ada := h.browser()
	me := ada.enter(giulia.invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Ada Terza").Memberships[0].Participant

	data := "/w/" + dsm + "/data"
	if _, _, status := h.browser().page(data, nil); status != http.StatusUnauthorized {
		t.Errorf("a stranger reads it: %d", status)
	}

	session := giulia.initiative().Sessions[0].Id // Giulia opens a group of which she is no member
	item := do[apiv1.SessionView](giulia, "SessionService/GetSession", &apiv1.GetSessionRequest{Workspace: dsm, Session: session}).Items[0].Id
	do[apiv1.ListGrantsResponse](giulia, "AccountService/ListGrants", &apiv1.ListGrantsRequest{Workspace: dsm, Initiative: orari})
	ada.initiative() // and Ada opens her own
	body, _, _ := ada.page(data, nil)

	for _, want := range []string{"Giulia", "the list of people", "the meeting", "Nobody decided an end"} {
		if !strings.Contains(body, want) {
			t.Errorf("Ada does not read %q in\n%s", want, body)
		}
	}

	if strings.Contains(body, "Ada Terza") || strings.Contains(body, "Change the period") {
		t.Errorf("her own group is listed, or she can change it:\n%s", body)
	}

	period := data + "/words/24"
	if _, _, status := ada.page(period, nil); status != http.StatusForbidden {
		t.Errorf("Ada decides: %d", status)
	}
	if body, status := giulia.press(period, "retain", "words 24", ""); status != http.StatusUnprocessableEntity || !strings.Contains(body, `role="alert"`) {
		t.Errorf("without a basis: %d", status)
	}
	if body, status := giulia.press(period, "retain", "words 24", "Register <7>"); status != http.StatusOK || !strings.Contains(body, "They are kept for 2 years") {
		t.Errorf("%d\n%s", status, body)
	}
	if body, _, _ = ada.page(data, nil); !strings.Contains(body, "Register &lt;7&gt;") {
		t.Errorf("Ada does not read why:\n%s", body)
	}

	threshold := data + "/small-cells/7"
	if body, _, _ := ada.page(data, nil); !strings.Contains(body, "no number of fewer than 5 people") ||
		strings.Contains(body, "small-cells/7") {
		t.Errorf("Ada does not read which numbers are hidden, or can change it:\n%s", body)
	}
	if _, _, status := ada.page(threshold, nil); status != http.StatusForbidden {
		t.Errorf("Ada sets the threshold: %d", status)
	}
	if _, _, status := giulia.page(data+"/small-cells/11", nil); status != http.StatusNotFound {
		t.Errorf("a threshold of 11 has a page: %d", status)
	}
	if body, status := giulia.press(threshold, "small-cells", "7", ""); status != http.StatusOK ||
		!strings.Contains(body, "no number of fewer than 7 people") {
		t.Errorf("%d\n%s", status, body)
	}

	if body, _, _ := giulia.page(data+"/small-cells/4", nil); !strings.Contains(
		body, "only to groups that begin from now on",
	) {
		t.Errorf("a lower threshold does not say to whom it applies:\n%s", body)
	}

	receipt := do[commandv1.Receipt](ada, "ItemService/RecordContributions", &commandv1.RecordContributions{Workspace: dsm, Item: item, Session: session, Contributions: []*commandv1.Contribution{
		{By: me, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: clearText("Of Ivo nobody speaks")}}})
	said := do[apiv1.ListContributionsResponse](ada, "ItemService/ListContributions", &apiv1.ListContributionsRequest{Workspace: dsm, Item: item, Session: session, AtLeastSequence: receipt.Sequence}).Contributions
	last := said[len(said)-1]
	words := "/w/" + dsm + "/s/" + session + "/words"

	// Screens that stay open meanwhile.
	meeting, group := watchTopic(t, giulia, "session:"+session), watchTopic(t, giulia, "initiative:"+orari)
	meeting.until("snapshot", "Of Ivo")
	group.until("snapshot", "Ada Terza")

	if body, _, _ := ada.page("/me/words", nil); !strings.Contains(body, words) {
		t.Errorf("her own page does not lead to her words:\n%s", body)
	}
	if body, _, _ := ada.page(words, nil); strings.Contains(body, `value="forget"`) {
		t.Error("Ada can have the words of others forgotten")
	}
	if body, status := giulia.press(words, "forget", item+" "+strconv.Itoa(int(last.Number)), "It names somebody"); status != http.StatusOK || strings.Contains(body, "Of Ivo") {
		t.Errorf("%d\n%s", status, body)
	}
	if body, _, _ := ada.page("/w/"+dsm+"/s/"+session+"/minutes", nil); strings.Contains(body, "Of Ivo") {
		t.Error("the minutes still have them")
	}

	if patch := meeting.until("patch", "WORDS_GONE_FORGOTTEN"); strings.Contains(patch, "Of Ivo") {
		t.Errorf("the open screen is told %s", patch)
	}

	if status, said := runCommand(
		"forget", dsm, orari, me, "--reason", "Asked on paper", "--at-once", "--server", "http://"+h.node.Gateway.Addr(),
		"--data", h.dir,
	); status != 0 {
		t.Fatal(said)
	}

	if patch := group.until("patch", `"forgotten":true`); strings.Contains(patch, "Ada Terza") {
		t.Errorf("the open screen is told %s", patch)
	}

	if again := watchTopic(
		t, giulia, "initiative:"+orari,
	).until("snapshot", "forgotten"); strings.Contains(again, "Ada Terza") {
		t.Error("whoever opens the screen now reads the name")
	}
}

// A new department keeps everything until an administrator decides. One button accepts what Tavolo suggests.
func TestDataPageOffersSuggestedPeriods(t *testing.T) {
	t.Parallel()

	h, giulia := withExample(t)
	ada := h.browser()
	ada.enter(giulia.invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Ada")
	data := "/w/" + dsm + "/data"

	periods := func() (all string) {
		view := do[apiv1.RetentionView](giulia, "WorkspaceService/GetRetention", &apiv1.GetRetentionRequest{Workspace: dsm})
		for _, r := range view.Rules {
			all += fmt.Sprintf("%d %q ", r.Months, r.Basis)
		}
		return all
	}

	const button = "Accept the suggested periods"
	body, _, _ := giulia.page(data, nil)
	for _, want := range []string{button, "6 months", "2 years", "1 year", "art. 2-septies", "data protection officer"} {
		if !strings.Contains(body, want) {
			t.Errorf("the offer lacks %q:\n%s", want, body)
		}
	}

	if got := periods(); got != `0 "" 0 "" 0 "" ` {
		t.Errorf("decided without a tap: %s", got)
	}
	if body, _, _ := ada.page(data, nil); strings.Contains(body, button) {
		t.Errorf("Ada can decide:\n%s", body)
	}

	if body, status := giulia.press(data, "retain-suggested", "words documents people", ""); status != http.StatusOK ||
		strings.Contains(body, button) || !strings.Contains(body, "They are kept for 2 years") {
		t.Errorf("%d\n%s", status, body)
	}

	basis := workspace.Suggested().Basis
	if got, want := periods(), fmt.Sprintf("6 %[1]q 24 %[1]q 12 %[1]q ", basis); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

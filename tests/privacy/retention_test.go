package privacy

import (
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// retentionResponse is the part of a GetRetention response that the test reads.
type retentionResponse struct {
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
	begin := testclock.Now()
	clock := func() time.Time { return testclock.Now().Add(time.Duration(ahead.Load())) }
	list := &LogBuffer{}
	options := node.Options{Clock: clock, Logger: slog.New(slog.NewTextHandler(list, nil))}
	server := StartMeeting(t, options, bench.MeetingSize{People: 3, Items: 1, Contributions: 2})

	ws, author := server.Room.Workspace, server.Room.People[0]
	server.Record(&commandv1.OpenQuestionnaire{
		Workspace: ws, Questionnaire: "casa:q1", Title: ClearText("Il sabato"),
		ClosesAt:  timestamppb.New(begin.Add(time.Hour)),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: []*commandv1.NewQuestion{
			{Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT, Text: ClearText("Che cosa manca?")},
		},
	}, &commandv1.SubmitAnswers{
		Workspace: ws, Questionnaire: "casa:q1", Respondent: author,
		Answers: []*commandv1.GivenAnswer{{Question: "q1", Text: ClearText("Un pulmino"), By: author}},
	}, &commandv1.ReportUnloggedDecision{Workspace: ws, Initiative: "casa", By: author, Text: ClearText("Hanno chiuso.")})

	observe := func() (retention retentionResponse, words, people int) {
		t.Helper()

		server.CallJSON(apipath.WorkspaceServiceGetRetention, fmt.Sprintf(`{"workspace":%q}`, ws), &retention)
		var list struct{ Contributions []struct{ Text string } }
		server.CallJSON(
			apipath.ItemServiceListContributions,
			fmt.Sprintf(`{"workspace":%q,"item":%q,"session":%q}`, ws, server.Room.Item, server.Room.Session), &list,
		)

		for _, c := range list.Contributions {
			if c.Text != "" {
				words++
			}
		}

		var surveys struct {
			Questionnaires []struct{ Questions []struct{ Texts []string } }
		}
		server.CallJSON(apipath.QuestionnaireServiceListQuestionnaires,
			fmt.Sprintf(`{"workspace":%q,"initiative":"casa"}`, ws), &surveys)

		for _, q := range surveys.Questionnaires {
			words += len(q.Questions[0].Texts)
		}

		var group struct {
			Participants []struct{ Forgotten bool }
			Unlogged     []struct{ Text string }
		}
		server.CallJSON(apipath.InitiativeServiceGetInitiative,
			fmt.Sprintf(`{"workspace":%q,"initiative":"casa"}`, ws), &group)

		if len(group.Unlogged) == 0 || group.Unlogged[0].Text != "" {
			words++
		}

		for _, p := range group.Participants {
			if !p.Forgotten {
				people++
			}
		}

		return retention, words, people
	}

	until := func(what string, condition func() bool) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(100 * time.Millisecond) {
			if time.Now().After(deadline) {
				retention, words, people := observe()
				t.Fatalf("not within a minute: %s; %d words and %d people are there, %+v", what, words, people, retention)
			}
		}
	}

	// Neither a preview nor a list changes anything.
	command := []string{"retention", "--server", server.URL, "--data", server.Options.Dir, ws}
	ExpectCommand(t, 0, "Nothing was changed", append(command, "words", "--months", "6")...)
	ExpectCommand(t, 0, "words: kept, nobody decided", command...)
	ExpectCommand(t, terminal.ExitRefused, "6", append(command, "words", "--months", "3")...)

	for _, data := range []string{"WORDS", "PEOPLE"} {
		server.CallJSON(apipath.WorkspaceServiceStateRetention,
			fmt.Sprintf(`{"workspace":%q,"data":"PERSONAL_DATA_%s","months":6,"basis":{"clear":"Registro dei trattamenti, n. 7"}}`, ws, data), &struct{}{})
	}

	until("all words are there", func() bool { _, words, people := observe(); return words == 4 && people == 3 })

	jump := func(to time.Time) {
		t.Helper()
		server.Stop()
		ahead.Store(int64(to.Sub(begin)))
		server.Start()
	}

	jump(begin.AddDate(0, 7, 0))
	until("the clock is doubted", func() bool { return strings.Contains(list.String(), "the clock jumped far ahead") })

	if _, words, people := observe(); words != 4 || people != 3 {
		t.Fatalf("after a leap of the clock: %d texts and %d people, want 4 and 3", words, people)
	}

	jump(begin.AddDate(0, 7, 8)) // after a week without a correction the clock counts as right
	until("the texts are deleted, the people not yet",
		func() bool { _, words, people := observe(); return words == 0 && people == 3 })
	until("the deletion is recorded, also of the reason for admitting the item", func() bool {
		retention, _, _ := observe()
		return retention.Rules[0].Gone == 5 && retention.Rules[0].Due == 0
	})

	if retention, _, _ := observe(); !strings.Contains(retention.Rules[0].Basis, "n. 7") || retention.Rules[2].Due != 3 {
		t.Errorf("retention = %+v, want the basis, and 3 people due", retention)
	}

	ahead.Add(int64(workspace.RetentionWarning))
	until("inactive people are deleted", func() bool {
		retention, _,
			people := observe()
		return people == 0 && retention.Rules[2].Gone == 3
	})
}

func TestNotesHaveTheirOwnRetentionPeriod(t *testing.T) {
	t.Parallel()

	var ahead atomic.Int64
	list := &LogBuffer{}
	server := StartMeeting(t, node.Options{
		Clock:  func() time.Time { return testclock.Now().Add(time.Duration(ahead.Load())) },
		Logger: slog.New(slog.NewTextHandler(list, nil)),
	}, bench.MeetingSize{People: 3, Items: 1, Contributions: 1})

	room := server.Room
	server.CallJSON(apipath.SessionServiceTakeNotes,
		fmt.Sprintf(`{"workspace":%q,"session":%q,"item":%q,"edits":[{"paragraph":"a","text":{"clear":"Piove."}}]}`,
			room.Workspace, room.Session, room.Item), &struct{}{})
	server.CallJSON(apipath.WorkspaceServiceStateRetention,
		fmt.Sprintf(`{"workspace":%q,"data":"PERSONAL_DATA_NOTES","months":6,"basis":{"clear":"n. 8"}}`, room.Workspace),
		&struct{}{})

	hasNotes := func() bool {
		var notes struct{ Paragraphs []any }
		server.CallJSON(apipath.SessionServiceGetNotes,
			fmt.Sprintf(`{"workspace":%q,"session":%q}`, room.Workspace, room.Session), &notes)
		return strings.Contains(fmt.Sprint(notes), "Piove")
	}
	until := func(what string, condition func() bool) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(100 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("not within a minute: %s", what)
			}
		}
	}
	jump := func(days time.Duration) {
		server.Stop()
		ahead.Store(int64(days * 24 * time.Hour))
		server.Start()
	}

	until("the notes are there", hasNotes)
	jump(210)
	until("the clock is doubted", func() bool { return strings.Contains(list.String(), "the clock jumped far ahead") })
	jump(218)
	until("the notes are deleted", func() bool { return !hasNotes() })

	var said struct{ Contributions []struct{ Text string } }
	server.CallJSON(apipath.ItemServiceListContributions,
		fmt.Sprintf(`{"workspace":%q,"item":%q,"session":%q}`, room.Workspace, room.Item, room.Session), &said)
	if len(said.Contributions) != 1 || said.Contributions[0].Text == "" {
		t.Errorf("contributions = %+v, want one with its text", said.Contributions)
	}
}

// Members of a group can read which administrators opened it, and how long its data is kept. Administrators set that
// period, and redact texts that name a person, on pages that first explain the consequences.
func TestDataPageShowsAccessAndRetention(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	ada := server.Browser()
	me := ada.Enter(giulia.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Ada Terza").Memberships[0].Participant

	data := "/w/" + DSM + "/data"
	server.Browser().ExpectPage(data, nil, http.StatusUnauthorized)

	session := giulia.Initiative().Sessions[0].Id // Giulia opens a group of which she is no member
	item := MustCallAs[apiv1.SessionView](giulia, &apiv1.GetSessionRequest{Workspace: DSM, Session: session}).Items[0].Id
	MustCallAs[apiv1.ListGrantsResponse](giulia, &apiv1.ListGrantsRequest{Workspace: DSM, Initiative: Orari})
	ada.Initiative() // and Ada opens her own
	ada.ExpectPage(data, nil, http.StatusOK,
		"Giulia", "the list of people", "the meeting", "No time limit has been set", "!Ada Terza</span>, ", "!Change the period")

	period := data + "/words/24"
	ada.ExpectPage(period, nil, http.StatusForbidden)
	giulia.Submit(period, "retain", "words 24", "", http.StatusUnprocessableEntity, `role="alert"`)
	giulia.Submit(period, "retain", "words 24", "Register <7>", http.StatusOK, "Kept for 2 years")
	ada.ExpectPage(data, nil, http.StatusOK, "Register &lt;7&gt;")

	threshold := data + "/small-cells/7"
	ada.ExpectPage(data, nil, http.StatusOK, "side with fewer than 5 people", "!small-cells/7")
	ada.ExpectPage(threshold, nil, http.StatusForbidden)
	giulia.ExpectPage(data+"/small-cells/11", nil, http.StatusNotFound)
	giulia.Submit(threshold, "small-cells", "7", "", http.StatusOK, "side with fewer than 7 people")
	giulia.ExpectPage(data+"/small-cells/4", nil, http.StatusOK, "only to groups created from now on")

	receipt := MustCallAs[commandv1.Receipt](ada,
		&commandv1.RecordContributions{Workspace: DSM, Item: item, Session: session,
			Contributions: []*commandv1.Contribution{
				{By: me, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText("Of Ivo nobody speaks")}}})
	list := MustCallAs[apiv1.ListContributionsResponse](ada, &apiv1.ListContributionsRequest{
		Workspace: DSM, Item: item, Session: session, AtLeastSequence: receipt.Sequence,
	}).Contributions
	last := list[len(list)-1]
	words := "/w/" + DSM + "/s/" + session + "/words"

	// Screens that stay open meanwhile.
	meeting, group := WatchTopic(t, giulia, "session:"+session), WatchTopic(t, giulia, "initiative:"+Orari)
	meeting.Until("snapshot", "Of Ivo")
	group.Until("snapshot", "Ada Terza")

	ada.ExpectPage("/me/words", nil, http.StatusOK, words)
	ada.ExpectPage(words, nil, http.StatusOK, `!value="forget"`)
	giulia.Submit(words, "forget", item+" "+strconv.Itoa(int(last.Number)), "It names somebody", http.StatusOK, "!Of Ivo")
	ada.ExpectPage("/w/"+DSM+"/s/"+session+"/minutes", nil, http.StatusOK, "!Of Ivo")
	ExpectTexts(t, "patch of the open meeting", meeting.Until("patch", "WORDS_GONE_FORGOTTEN"), "!Of Ivo")

	ExpectCommand(t, 0, "",
		"forget", DSM, Orari, me, "--reason", "Asked on paper", "--at-once", "--server", server.URL(), "--data", server.Dir)
	ExpectTexts(t, "patch of the open group", group.Until("patch", `"forgotten":true`), "!Ada Terza")
	ExpectTexts(t, "new snapshot", WatchTopic(t, giulia, "initiative:"+Orari).Until("snapshot", "forgotten"),
		"!Ada Terza")
}

// A new department keeps everything until an administrator decides. One button accepts what Tavolo suggests.
func TestDataPageOffersSuggestedPeriods(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	ada := server.Browser()
	ada.Enter(giulia.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Ada")
	data := "/w/" + DSM + "/data"

	periods := func() (all string) {
		view := MustCallAs[apiv1.RetentionView](giulia, &apiv1.GetRetentionRequest{Workspace: DSM})
		for _, r := range view.Rules {
			all += fmt.Sprintf("%d %q ", r.Months, r.Basis)
		}
		return all
	}

	const button = "Accept the suggested periods"
	giulia.ExpectPage(data, nil, http.StatusOK,
		button, "6 months", "2 years", "1 year", "art. 5(1)(e)", "data protection officer")

	if got := periods(); got != `0 "" 0 "" 0 "" 0 "" ` {
		t.Errorf("periods before the offer is accepted = %s, want none", got)
	}
	ada.ExpectPage(data, nil, http.StatusOK, "!"+button)

	giulia.Submit(data, "retain-suggested", "words documents people notes", "", http.StatusOK,
		"!"+button, "Kept for 2 years")

	basis := workspace.Suggested().Basis
	if got, want := periods(), fmt.Sprintf("6 %[1]q 24 %[1]q 12 %[1]q 24 %[1]q ", basis); got != want {
		t.Errorf("periods = %s, want %s", got, want)
	}
}

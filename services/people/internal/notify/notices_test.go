package notify

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	group   = "i-3f9a2c7b10"
	baseURL = "https://casa.example.it"
)

var now = time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC)

func inDays(days int) *timestamppb.Timestamp { return timestamppb.New(now.AddDate(0, 0, days)) }

func toldNothing() history {
	return history{facts: map[string]fact{}, hash: func(_, text string) []byte {
		sum := sha256.Sum256([]byte(text))
		return sum[:]
	}}
}

// wantNotices compares notices with lines of kind and subject, which end with ! if the notice is urgent.
func wantNotices(t *testing.T, notices []notice, want ...string) {
	t.Helper()
	var got []string
	for _, n := range notices {
		line := n.kind + " " + strings.TrimPrefix(n.subjectID, group+":")
		if n.isUrgent(now) {
			line += "!"
		}
		got = append(got, line)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("notices = %q, want %q", got, want)
	}
}

func wantMessage(t *testing.T, notices []notice, page string, parts ...string) string {
	t.Helper()
	got := messageBuilder{publicURL: baseURL}.newsMessage(channel{id: "w", language: "it"}, notices)
	if got.page != page {
		t.Errorf("page of the message = %s, want %s", got.page, page)
	}
	for _, part := range parts {
		if !strings.Contains(got.text, part) {
			t.Errorf("the message lacks %q:\n%s", part, got.text)
		}
	}
	return got.text
}

// A week before a meeting, people get links to its agenda and the last minutes. If an address could reveal
// something, the message links to the start page instead.
func TestAgendaAndMinutesAreSentAWeekBefore(t *testing.T) {
	t.Parallel()
	notices := meetingNotices(&apiv1.InitiativeView{Sessions: []*apiv1.SessionSummary{
		{Id: group + ":s-0000000001", Phase: apiv1.SessionPhase_SESSION_PHASE_CLOSED, ClosedAt: inDays(-20)},
		{Id: group + ":s-0000000002", Phase: apiv1.SessionPhase_SESSION_PHASE_PREPARED, StartsAt: inDays(6)},
		{Id: group + ":s-0000000003", Phase: apiv1.SessionPhase_SESSION_PHASE_PREPARED, StartsAt: inDays(8)},
	}}, toldNothing(), now)
	wantNotices(t, notices, "agenda s-0000000002")

	const meetings = "/w/w-0000000001/s/" + group
	wantMessage(t, []notice{notices[0].withFullPaths("w-0000000001")}, meetings+":s-0000000002",
		"L'incontro è sabato 7 marzo, alle 10:00. C'è già qualcosa da leggere.",
		baseURL+meetings+":s-0000000002\n", baseURL+meetings+":s-0000000001/minutes\n")

	if text := wantMessage(t, []notice{notices[0].withFullPaths("dsm-trieste")}, "/"); strings.Contains(text, "trieste") {
		t.Errorf("the message must not name the department:\n%s", text)
	}
}

// People get a message before a department deletes data for the first time, and none after that.
func TestFirstDeletionIsAnnounced(t *testing.T) {
	t.Parallel()
	retention := &apiv1.RetentionView{Rules: []*apiv1.RetentionRule{
		{Data: eventv1.PersonalData_PERSONAL_DATA_WORDS, Months: 24, BeginsAt: inDays(30)},
		{Data: eventv1.PersonalData_PERSONAL_DATA_PEOPLE},
	}}

	notices := deletionNotices(retention, now)
	wantNotices(t, notices, fmt.Sprintf("goes k%d", eventv1.PersonalData_PERSONAL_DATA_WORDS))
	wantMessage(t, []notice{notices[0].withFullPaths("w-0000000001")}, "/w/w-0000000001/data",
		"Da martedì 31 marzo si cancellano")
	wantNotices(t, deletionNotices(retention, inDays(30).AsTime()))
}

// The member gets a notice that a leader recorded a proxy for them, even if the vote ends soon.
func TestProxies_AreToldToTheMember(t *testing.T) {
	t.Parallel()
	const vote = "s-0000000001:d-0000000001"
	initiative := &apiv1.InitiativeView{Decisions: []*apiv1.DecisionSummary{{
		Id: group + ":" + vote, Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN,
		ClosesAt: timestamppb.New(now.Add(time.Hour)), Awaited: []string{"carla"},
	}}}
	view := &apiv1.DecisionView{Id: group + ":" + vote, Electors: []*eventv1.Elector{
		{Participant: "ada"}, {Participant: "carla", Proxy: &eventv1.Proxy{To: "ada", EnteredBy: "gino", EnteredAt: inDays(0)}},
	}}
	wantNotices(t, proxyNotices(view, "ada", toldNothing(), now))

	votes, err := voteNotices(initiative, "carla", now, nil)
	if err != nil {
		t.Fatal(err)
	}

	notices := sortAndDeduplicate(append(votes, proxyNotices(view, "carla", toldNothing(), now)...))
	wantNotices(t, notices, "proxy "+vote+"!", "closes "+vote+"!")
	wantMessage(t, []notice{notices[0].withFullPaths("w-0000000001")}, "/w/w-0000000001/d/"+group+":"+vote,
		"Un'altra persona vota per te")
}

func TestNotices_TellAnsweredProposalsAndDueTasks(t *testing.T) {
	t.Parallel()
	const open, closed = apiv1.DecisionPhase_DECISION_PHASE_OPEN, apiv1.DecisionPhase_DECISION_PHASE_CLOSED
	reply := func(to string, days int) *apiv1.ReceivedReply {
		return &apiv1.ReceivedReply{Participant: to, At: inDays(days)}
	}
	initiative := &apiv1.InitiativeView{
		Initiative: &apiv1.InitiativeSummary{Id: group},
		Items: []*apiv1.ItemView{
			{Id: "a-1", ProposedBy: "u1", AnsweredAt: inDays(-1)},
			{Id: "a-2", ProposedBy: "u1"},
			{Id: "a-3", ProposedBy: "u2", AnsweredAt: inDays(-1)},
			{Id: "a-4", ProposedBy: "u1", AnsweredAt: inDays(-20)},
			{Id: "a-5", Replies: []*apiv1.ReceivedReply{reply("u1", -2), reply("u2", -1)}},
			{Id: "a-6", Replies: []*apiv1.ReceivedReply{reply("u1", -20)}},
		},
		Decisions: []*apiv1.DecisionSummary{
			{Id: "d-1", Item: "a-2", Phase: closed, ClosedAt: inDays(-1)},
			{Id: "d-2", Item: "a-2", Phase: open},
			{Id: "d-3", Item: "a-3", Phase: closed, ClosedAt: inDays(-1)},
			{Id: "d-4", Item: "a-4", Phase: closed, ClosedAt: inDays(-20)},
		},
		Tasks: []*apiv1.TaskView{
			{Number: 1, Participant: "u1", Due: "2026-03-03"},
			{Number: 2, Participant: "u1", Due: "2026-03-03", End: eventv1.TaskEnd_TASK_END_DONE},
			{Number: 3, Participant: "u1", Due: "2026-04-03"},
			{Number: 4, Participant: "u2", Due: "2026-03-03"},
			{Number: 5, Participant: "u1"},
		},
	}

	notices := append(proposalNotices(initiative, "u1", now), taskNotices(initiative, "u1", toldNothing(), now)...)
	wantNotices(t, notices, "answered a-1", "replied a-5", "decided d-1", "due t1")
	wantMessage(t, notices, "/", "C'è una risposta a una tua proposta.", "C'è una risposta a un tuo parere.",
		"La tua proposta ha un esito.", "Un tuo impegno scade martedì 3 marzo.")
}

// A questionnaire is open from 15 January to 28 February. People who have answered get no reminder.
func TestQuestionsAreAnnouncedAndRemindedThreeTimes(t *testing.T) {
	t.Parallel()
	day := func(month time.Month, day int) time.Time { return time.Date(2025, month, day, 9, 0, 0, 0, time.UTC) }
	awaited := []*apiv1.AwaitedAnswers{
		{Questionnaire: "csm:q1", OpenedAt: timestamppb.New(day(1, 15)), ClosesAt: timestamppb.New(day(2, 28))},
	}

	for today, want := range map[time.Time]int{day(1, 28): 1, day(1, 29): 2, day(2, 12): 3, day(2, 27): 4} {
		if got := questionnaireNotices(awaited, today); len(got) != want || got[want-1].suppressed {
			t.Errorf("notices on %v = %v, want %d that are not quiet", today, got, want)
		}
	}
	wantMessage(t, questionnaireNotices(awaited, day(2, 12))[2:], "q/csm:q1", "C'è tempo fino a venerdì 28 febbraio, ore ")

	awaited[0].RemindedAt = []*timestamppb.Timestamp{timestamppb.New(day(1, 20))}
	if got := questionnaireNotices(awaited, day(1, 20)); len(got) != 2 || !got[1].isUrgent(day(1, 20)) {
		t.Errorf("notices after a requested reminder = %v, want a second, urgent one", got)
	}

	awaited[0].Answered = true
	if got := questionnaireNotices(awaited, day(2, 27))[3]; !got.suppressed {
		t.Errorf("reminder after answering = %+v, want it quiet", got)
	}
}

package people

import (
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A week before a meeting, people get links to its agenda and the last minutes. If an address could reveal
// something, the message links to the start page instead.
func TestAgendaAndMinutesAreSentAWeekBefore(t *testing.T) {
	t.Parallel()

	now := time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC)
	in := func(days int) *timestamppb.Timestamp { return timestamppb.New(now.AddDate(0, 0, days)) }
	view := &apiv1.InitiativeView{Sessions: []*apiv1.SessionSummary{
		{Id: "i-3f9a2c7b10:s-0000000001", Phase: apiv1.SessionPhase_SESSION_PHASE_CLOSED, ClosedAt: in(-20)},
		{Id: "i-3f9a2c7b10:s-0000000002", Phase: apiv1.SessionPhase_SESSION_PHASE_PREPARED, StartsAt: in(6)},
		{Id: "i-3f9a2c7b10:s-0000000003", Phase: apiv1.SessionPhase_SESSION_PHASE_PREPARED, StartsAt: in(8)},
	}}

	told := meetingNotices(view, now)
	if len(told) != 1 || told[0].kind != agendaReady || told[0].urgent(now) {
		t.Fatalf("there is to tell %+v", told)
	}

	n := &news{base: "https://casa.example.it"}
	letter := n.newsMessage(channel{id: "w", language: "it"}, []notice{told[0].withAddresses("w-0000000001")})
	for _, want := range []string{"L'incontro è sabato 7 marzo, alle 10:00. C'è già qualcosa da leggere.", "https://casa.example.it/w/w-0000000001/s/i-3f9a2c7b10:s-0000000002\n",
		"https://casa.example.it/w/w-0000000001/s/i-3f9a2c7b10:s-0000000001/minutes\n"} {
		if !strings.Contains(letter.text, want) {
			t.Errorf("the letter lacks %q:\n%s", want, letter.text)
		}
	}

	if want := "/w/w-0000000001/s/i-3f9a2c7b10:s-0000000002"; letter.page != want {
		t.Errorf("the notice opens %s", letter.page)
	}

	if telling := n.newsMessage(channel{id: "w", language: "it"}, []notice{told[0].withAddresses(
		"dsm-trieste",
	)}); telling.page != "/" || strings.Contains(telling.text, "trieste") {
		t.Errorf("the letter names the department:\n%s", telling.text)
	}
}

// People get a message before a department deletes data for the first time, and none after that.
func TestFirstDeletionIsAnnounced(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC)
	view := &apiv1.RetentionView{Rules: []*apiv1.RetentionRule{{Data: eventv1.PersonalData_PERSONAL_DATA_WORDS, Months: 24, BeginsAt: timestamppb.New(now.AddDate(0, 0, 30))}, {Data: eventv1.PersonalData_PERSONAL_DATA_PEOPLE}}}

	told := deletionNotices(view, now)
	if len(told) != 1 || len(deletionNotices(view, now.AddDate(0, 0, 30))) > 0 {
		t.Fatalf("there is to tell %+v", told)
	}

	letter := (&news{base: "https://casa.example.it"}).newsMessage(
		channel{id: "w", language: "it"}, []notice{told[0].withAddresses("w-0000000001")},
	)
	if !strings.Contains(letter.text, "Da martedì 31 marzo si cancellano") || letter.page != "/w/w-0000000001/data" {
		t.Errorf("%s opens\n%s", letter.page, letter.text)
	}
}

// The member gets a notice that a leader recorded a proxy for them, even if the vote ends soon.
func TestProxies_AreToldToTheMember(t *testing.T) {
	t.Parallel()

	now := time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC)
	view := &apiv1.InitiativeView{Decisions: []*apiv1.DecisionSummary{{Id: "i-3f9a2c7b10:s-0000000001:d-0000000001",
		Phase:    apiv1.DecisionPhase_DECISION_PHASE_OPEN,
		ClosesAt: timestamppb.New(now.Add(time.Hour)), Awaited: []string{"carla"},
		RecordedProxies: []*apiv1.RecordedProxy{{Participant: "carla", At: timestamppb.New(now)}}}}}
	if other := proxyNotices(view, "ada"); len(other) > 0 {
		t.Errorf("Ada is told %v", other)
	}

	votes, err := voteNotices(view, "carla", now, nil)
	if err != nil {
		t.Fatal(err)
	}

	told := digest(append(votes, proxyNotices(view, "carla")...))
	if len(told) != 2 || !told[0].urgent(now) {
		t.Fatalf("there is to tell %+v", told)
	}

	letter := (&news{base: "https://casa.example.it"}).newsMessage(
		channel{id: "w", language: "it"}, []notice{told[0].withAddresses("w-0000000001")},
	)
	if !strings.Contains(letter.text, "Un'altra persona vota per te") ||
		letter.page != "/w/w-0000000001/d/i-3f9a2c7b10:s-0000000001:d-0000000001" {
		t.Errorf("%s opens\n%s", letter.page, letter.text)
	}
}

func TestNotices_TellAnsweredProposalsAndDueTasks(t *testing.T) {
	t.Parallel()

	now := time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC)
	ago := func(days int) *timestamppb.Timestamp { return timestamppb.New(now.AddDate(0, 0, -days)) }
	view := &apiv1.InitiativeView{Initiative: &apiv1.InitiativeSummary{Id: "i-3f9a2c7b10"}, Items: []*apiv1.ItemView{
		{Id: "i-3f9a2c7b10:a-1", ProposedBy: "u1", AnsweredAt: ago(1)},
		{Id: "i-3f9a2c7b10:a-2", ProposedBy: "u1"},
		{Id: "i-3f9a2c7b10:a-3", ProposedBy: "u2", AnsweredAt: ago(1)},
		{Id: "i-3f9a2c7b10:a-4", ProposedBy: "u1", AnsweredAt: ago(20)},
		{Id: "i-3f9a2c7b10:a-5", Replies: []*apiv1.ReceivedReply{{Participant: "u1", At: ago(2)}, {
			Participant: "u2", At: ago(1),
		}}},
		{Id: "i-3f9a2c7b10:a-6", Replies: []*apiv1.ReceivedReply{{Participant: "u1", At: ago(20)}}},
	}, Decisions: []*apiv1.DecisionSummary{
		{
			Id: "i-3f9a2c7b10:s-1:d-1", Item: "i-3f9a2c7b10:a-2", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED,
			ClosedAt: ago(1),
		},
		{Id: "i-3f9a2c7b10:s-1:d-2", Item: "i-3f9a2c7b10:a-2", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN},
		{
			Id: "i-3f9a2c7b10:s-1:d-3", Item: "i-3f9a2c7b10:a-3", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED,
			ClosedAt: ago(1),
		},
		{
			Id: "i-3f9a2c7b10:s-1:d-4", Item: "i-3f9a2c7b10:a-4", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED,
			ClosedAt: ago(20),
		},
	}, Tasks: []*apiv1.TaskView{
		{Number: 1, Participant: "u1", Due: "2026-03-03"},
		{Number: 2, Participant: "u1", Due: "2026-03-03", End: eventv1.TaskEnd_TASK_END_DONE},
		{Number: 3, Participant: "u1", Due: "2026-04-03"},
		{Number: 4, Participant: "u2", Due: "2026-03-03"},
		{Number: 5, Participant: "u1"},
	}}

	told := ownNotices(view, "u1", now)
	about := make([]string, len(told))
	for i, n := range told {
		about[i] = strings.TrimPrefix(n.about, "i-3f9a2c7b10:")
	}

	if !slices.Equal(about, []string{"a-1", "a-5", "s-1:d-1", "t1"}) || told[0].urgent(now) || told[1].urgent(now) ||
		told[2].urgent(now) {
		t.Fatalf("there is to tell %+v", told)
	}

	letter := (&news{base: "https://casa.example.it"}).newsMessage(channel{id: "w", language: "it"}, told)
	for _, want := range []string{
		"C'è una risposta a una tua proposta.", "C'è una risposta a un tuo parere.",
		"Il gruppo ha votato su una tua proposta.", "Un tuo impegno scade martedì 3 marzo.",
	} {
		if !strings.Contains(letter.text, want) {
			t.Errorf("the letter lacks %q:\n%s", want, letter.text)
		}
	}
}

// A questionnaire is open from 15 January to 28 February. People who have answered get no reminder.
func TestQuestionsAreAnnouncedAndRemindedThreeTimes(t *testing.T) {
	t.Parallel()

	day := func(month time.Month, day int) time.Time { return time.Date(2025, month, day, 9, 0, 0, 0, time.UTC) }
	q := &apiv1.AwaitedAnswers{
		Questionnaire: "csm:q1", OpenedAt: timestamppb.New(day(1, 15)), ClosesAt: timestamppb.New(day(2, 28)),
	}

	for now, want := range map[time.Time]int{day(1, 28): 1, day(1, 29): 2, day(2, 12): 3, day(2, 27): 4} {
		if all := questionNotices([]*apiv1.AwaitedAnswers{q}, now); len(all) != want || all[want-1].quiet {
			t.Errorf("on %v there are %v, want %d", now, all, want)
		}
	}

	reminder := questionNotices([]*apiv1.AwaitedAnswers{q}, day(2, 12))[2:]
	letter := (&news{base: "https://casa.example.it"}).newsMessage(channel{id: "w", language: "it"}, reminder)
	if !strings.Contains(letter.text, "C'è tempo fino a venerdì 28 febbraio.") {
		t.Errorf("the reminder lacks the last day:\n%s", letter.text)
	}

	q.Answered = true
	if all := questionNotices([]*apiv1.AwaitedAnswers{q}, day(2, 27)); !all[3].quiet {
		t.Error("a person who has answered is reminded")
	}
}

package meetings

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const lateDays, nextEvening, lakeDecision = 40, Orari + ":dopo", notedSession + ":lago"

// pastEvening is the announced meeting of a public group, on a server whose clock the test sets.
type pastEvening struct {
	*notedMeeting
	start time.Time
	// clock has the server's time in Unix nanoseconds.
	clock atomic.Int64
}

func announceEvening(t *testing.T, start time.Time) *pastEvening {
	e := &pastEvening{start: start}
	e.clock.Store(start.Add(-oneDay).UnixNano())
	options := node.Options{Limits: WithoutRateLimits(), Clock: e.now, FirstIdleCheck: 2 * time.Second}
	e.notedMeeting = announceNotedMeeting(t, options, timestamppb.New(start))
	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	return e
}

func (e *pastEvening) now() time.Time {
	return time.Unix(0, e.clock.Add(int64(time.Microsecond))).UTC()
}

// eveningStart is half a minute past the hour, so that the time of sending changes no printed minute.
func eveningStart() time.Time {
	return testclock.Now().AddDate(0, 0, -lateDays).Truncate(time.Hour).Add(30 * time.Second)
}

// laptopEntry is a command that was written some time after the first meeting's start.
type laptopEntry struct {
	session string
	after   time.Duration
	id      string
	command proto.Message
}

func (e *pastEvening) deliver(sender string, entry laptopEntry, isLate bool) {
	e.t.Helper()
	headers, at := []string{"Tavolo-Command-Id", entry.id}, e.start.Add(entry.after)
	if isLate {
		age := strconv.FormatInt(e.now().Sub(at).Milliseconds(), 10)
		headers = append(headers, "Tavolo-Written-In", entry.session, "Tavolo-Written-Ago", age)
	} else {
		e.clock.Store(at.UnixNano())
	}

	receipt := &commandv1.Receipt{}
	if code, err := TryCall(e.devices[sender].Client, e.server.URL, entry.command, receipt, headers...); code != "" || err != nil {
		e.t.Fatalf("%v: refused with %q, %v", entry.command, code, err)
	}
	e.sequence = max(e.sequence, receipt.Sequence)
	e.server.AwaitViews()
}

func (e *pastEvening) lakeAgreement() *commandv1.RecordAgreement {
	return &commandv1.RecordAgreement{
		Workspace: DSM, Decision: lakeDecision, Item: tripItem, Wording: ClearText("Andiamo al lago"),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	}
}

// twoEvenings returns a meeting, and the next one, which it prepares and which approves its minutes.
func (e *pastEvening) twoEvenings() (entries []laptopEntry) {
	read, session, after := &commandv1.MinutesRead{Sequence: e.sequence}, notedSession, time.Duration(0)
	write := func(commands ...proto.Message) (id string) {
		for _, command := range commands {
			id = NewID()
			entries, read.Entries = append(entries, laptopEntry{session, after, id, command}), append(read.Entries, id)
			after += 10 * time.Minute
		}
		return id
	}

	task := write(&commandv1.OpenSession{Workspace: DSM, Session: session}, e.everyone(session),
		&commandv1.SetCurrentItem{Workspace: DSM, Session: session, Item: tripItem},
		takeNotes("Ada propone il lago.", "Piero vuole il mare."), e.lakeAgreement(),
		&commandv1.TakeTask{
			Workspace: DSM, Initiative: Orari, Session: session, Item: tripItem, Decision: lakeDecision,
			Participant: e.ids["Ada"], Text: ClearText("Il pulmino"),
		})
	write(&commandv1.UnseatParticipant{Workspace: DSM, Session: session, Participant: e.ids["Mino"]},
		&commandv1.PostponeItem{Workspace: DSM, Session: session, Item: coffeeItem},
		&commandv1.PrepareSession{
			Workspace: DSM, Session: nextEvening, Title: ClearText("Dopo"), StartsAt: timestamppb.New(e.start.Add(20 * oneDay)),
		},
		&commandv1.SetAgenda{Workspace: DSM, Session: nextEvening, Items: []string{coffeeItem}},
		&commandv1.CloseSession{Workspace: DSM, Session: session})

	session, after = nextEvening, 20*oneDay
	write(&commandv1.OpenSession{Workspace: DSM, Session: session}, e.everyone(session),
		&commandv1.AdoptMinutes{Workspace: DSM, Session: notedSession, InSession: session, Read: read},
		&commandv1.ReviewTask{
			Workspace: DSM, Initiative: Orari, TakenIn: task, InSession: session, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE,
		},
		&commandv1.CloseSession{Workspace: DSM, Session: session})
	return entries
}

func (e *pastEvening) record() (record []string) {
	for _, session := range []string{notedSession, nextEvening} {
		minutes := e.devices["Marta"].ExpectPage("/v1/workspaces/"+DSM+"/sessions/"+session+"/minutes.md", nil, http.StatusOK)
		minutes, _, _ = strings.Cut(minutes, "Annex") // it has the origin, and the positions in the log
		record = append(record, strings.Split(minutes, "\n")...)
	}

	roles := MustCallAs[apiv1.ListRolesResponse](e.devices["Marta"], &apiv1.ListRolesRequest{Workspace: DSM, Initiative: Orari})
	for _, decision := range roles.Decisions {
		for _, role := range decision.Roles {
			record = append(record, fmt.Sprint(role.Who, " ", role.Role, " ", role.Reason))
		}
	}
	return record
}

func (e *pastEvening) session(id string) *apiv1.SessionView {
	return MustCallAs[apiv1.SessionView](e.devices["Marta"],
		&apiv1.GetSessionRequest{Workspace: DSM, Session: id, AtLeastSequence: e.sequence})
}

// restartAt lets the clerk look at the meetings, which it does at every start.
func (e *pastEvening) restartAt(now time.Time) {
	e.server.Stop()
	e.clock.Store(now.UnixNano())
	e.server.Start()
	e.operator = e.server.Operator()
	for name, old := range e.devices {
		e.devices[name] = e.server.Browser()
		e.devices[name].Client = old.Client
	}
}

func TestEveningsSentLateEqualThoseOnline(t *testing.T) {
	t.Parallel()

	start := eveningStart()
	online, late := announceEvening(t, start), announceEvening(t, start)
	for _, entry := range online.twoEvenings() {
		online.deliver("Marta", entry, false)
	}

	arrival := testclock.Now()
	online.clock.Store(arrival.UnixNano())
	late.clock.Store(arrival.UnixNano())
	entries := late.twoEvenings()
	for range 2 {
		for _, entry := range entries {
			late.deliver("Marta", entry, true)
		}
	}

	want := online.record()
	ExpectTexts(t, "the record", strings.Join(want, "\n"), "Ada propone il lago", "Andiamo al lago", "Approved on", "strict decisive")
	if diff := cmp.Diff(want, late.record()); diff != "" {
		t.Errorf("minutes and roles differ (-online +late):\n%s", diff)
	}

	// The opening and the approval have arrived, and Ada can still answer.
	late.restartAt(arrival.Add(13 * oneDay))
	late.send(late.devices["Ada"], &commandv1.AnswerAgreement{Workspace: DSM, Decision: lakeDecision, Participant: late.ids["Ada"]})
	late.send(late.devices["Marta"], &commandv1.PrepareSession{Workspace: DSM, Session: Orari + ":terza"})

	late.restartAt(arrival.Add(14*oneDay + time.Hour))
	Until(t, "the denial comes up in the third meeting", func() bool {
		agreements := late.session(Orari + ":terza").PreviousAgreements
		return len(agreements) == 1 && agreements[0].GetAnswers().GetAnyDenied()
	})
}

func TestEndByItselfPublishesOnlyOnceConfirmed(t *testing.T) {
	t.Parallel()

	e := announceEvening(t, eveningStart())
	for _, command := range []proto.Message{
		&commandv1.OpenSession{Workspace: DSM, Session: notedSession}, e.everyone(notedSession),
		&commandv1.HandOverLead{Workspace: DSM, Session: notedSession, Participant: e.ids["Mino"]},
	} {
		e.deliver("Marta", laptopEntry{notedSession, 0, NewID(), command}, false)
	}

	e.restartAt(testclock.Now())
	Until(t, "the meeting ends by itself", func() bool { return e.session(notedSession).Session.EndUnconfirmed })
	e.deliver("Mino", laptopEntry{notedSession, time.Hour, NewID(), e.lakeAgreement()}, true)
	if end := e.session(notedSession).Session.ClosedAt.AsTime(); end.Sub(e.start).Round(time.Minute) != time.Hour {
		t.Errorf("the meeting ends at %v, want the time of the stand-in's agreement, an hour after %v", end, e.start)
	}

	feed := e.server.Subscribe(`{}`)
	outside := func() string {
		page, _, _ := e.server.Browser().Page("/w/"+DSM+"/d/"+lakeDecision, nil)
		return page + strings.Join(e.server.AllEntries(feed.Token, 10), "")
	}
	ExpectTexts(t, "the public page and the feed before the confirmation", outside(), "!al lago")

	closing := &commandv1.CloseSession{Workspace: DSM, Session: notedSession}
	ExpectCode(t, "the stand-in's confirmation", e.devices["Mino"].Call(closing, &commandv1.Receipt{}), "gateway/not-permitted")
	minutesPage := "/w/" + DSM + "/s/" + notedSession + "/minutes"
	e.devices["Mino"].ExpectPage(minutesPage, nil, http.StatusOK, "ended by itself", "!confirm-end")
	form := HiddenFields(e.devices["Marta"].ExpectPage(minutesPage, nil, http.StatusOK, "confirm-end"))
	e.devices["Marta"].ExpectPage("/w/"+DSM+"/s/"+notedSession+"/change", form, http.StatusOK, "!ended by itself")
	ExpectTexts(t, "the feed", e.server.AwaitEntries(feed.Token, 1)[0], "al lago")

	ExpectCode(t, "the stand-in's outcome after the confirmation",
		e.sendLate(e.devices["Mino"], time.Hour, &commandv1.TakeBackOutcome{Workspace: DSM, Decision: lakeDecision}),
		"gateway/not-permitted")
}

func TestLateWordsStandBesideApprovedMinutes(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"], Reason: "Chiesto", AtOnce: true,
	})
	Until(t, "Ada is erased", func() bool { return FindParticipant(e.operator.Initiative(), e.ids["Ada"]).Forgotten })

	notes := takeNotes("")
	notes.Edits[0].Text = &commandv1.Text{Runs: []*commandv1.TextRun{
		{Text: "Ada", Name: &commandv1.NameMark{Participants: []string{e.ids["Ada"]}}}, {Text: " porta il tè."},
	}}
	ExpectCode(t, "an erased member's task", e.sendLate(marta, time.Second, &commandv1.TakeTask{
		Workspace: DSM, Initiative: Orari, Session: notedSession, Participant: e.ids["Ada"], Text: ClearText("Il pulmino"),
	}), "")

	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.PrepareSession{Workspace: DSM, Session: nextEvening}, &commandv1.OpenSession{Workspace: DSM, Session: nextEvening},
		&commandv1.AdoptMinutes{
			Workspace: DSM, Session: notedSession, InSession: nextEvening, Read: decidertest.LatestMinutes(),
		})
	ExpectCode(t, "notes after the approval", e.sendLate(marta, time.Hour, notes), "session/notes-approved")
	notes.Item = "later"
	ExpectCode(t, "a later note", e.sendLate(marta, time.Hour, notes), "")

	marta.ExpectPage("/w/"+DSM+"/s/"+notedSession+"/minutes", nil, http.StatusOK, "Later note", "porta il tè", "Il pulmino", "!Ada")
	marta.ExpectPage("/v1/workspaces/"+DSM+"/sessions/"+notedSession+"/minutes.md", nil, http.StatusOK, "Later note", "porta il tè")
	marta.ExpectPage("/v1/workspaces/"+DSM+"/sessions/"+notedSession+"/minutes.json", nil, http.StatusOK, "!porta il tè")
}

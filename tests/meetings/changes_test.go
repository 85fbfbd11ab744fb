package meetings

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// A meeting, a task and a proxy change in a drawn order and at drawn times. Carla and Bruno get e-mails. Whenever a
// notice is due, the last one and the page must agree with the record. TAVOLO_CHANGES=300 draws a longer sequence.
func TestChanges_NoticesAndPagesAgreeWithTheRecord(t *testing.T) {
	t.Parallel()

	steps, err := strconv.Atoi(cmp.Or(os.Getenv("TAVOLO_CHANGES"), "40"))
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(uint64(steps), 56))
	g := startChangingGroup(t)

	for range steps {
		pickOne(random, []func(*rand.Rand){g.changeMeeting, g.changeMeeting, g.changeTask, g.changeProxy})(random)
		g.expectPages()
		g.awaitDueNotices()
		g.elapsed.Add(int64(pickOne(random, []time.Duration{0, time.Minute, time.Hour, 5 * time.Hour, 11 * time.Hour})))
		g.awaitDueNotices()
	}
	g.elapsed.Add(int64(quietTime))
	g.awaitDueNotices()

	for _, reader := range g.readers {
		if reader.mailsAboutChanges > steps || reader.mailsAboutChanges < steps/5 {
			t.Errorf("%s got %d e-mails about %d changes", reader.name, reader.mailsAboutChanges, steps)
		}
		for subject, told := range reader.corrections {
			if told > g.changes[subject] {
				t.Errorf("%s was told %d changes of the %s, which changed %d times", reader.name, told, subject, g.changes[subject])
			}
		}
	}
}

const (
	changingMeeting = "casa:prossimo"
	quietTime       = 6 * time.Hour
)

// belief is what the record says about a subject, or what a person has read in her last e-mail about it.
type belief struct {
	state string // on, undated or off
	// words name the day and time, as an e-mail does.
	words string
	at    time.Time
	place string
}

type mailReader struct {
	name, participant string
	device            *Browser
	beliefs           map[string]belief
	lastMailAt        time.Time
	mailsAboutChanges int
	corrections       map[string]int
}

type changingGroup struct {
	*askingGroup
	start   time.Time
	elapsed atomic.Int64
	inbox   Inbox
	readers []*mailReader
	// readerByLink finds the recipient of an e-mail by its link for unsubscribing.
	readerByLink map[string]*mailReader
	log          []string
	changes      map[string]int

	meeting, task     belief
	taskOwner         string
	vote, proxyHolder string
	// holderLeft is true while the holder of Carla's proxy is not a member.
	holderLeft bool
	// timeByWords finds the time that an e-mail names.
	timeByWords map[string]time.Time
}

func (g *changingGroup) now() time.Time { return g.start.Add(time.Duration(g.elapsed.Load())) }

func startChangingGroup(t *testing.T) *changingGroup {
	g := &changingGroup{
		start: testclock.Now(), changes: map[string]int{}, timeByWords: map[string]time.Time{},
		readerByLink: map[string]*mailReader{},
	}
	options := node.Options{Limits: WithoutRateLimits(), Clock: g.now, NoticeCheckInterval: 25 * time.Millisecond}
	g.inbox, options.Mail = OpenInbox(t)
	server := StartMeeting(t, options, bench.MeetingSize{People: 3, Items: 1})
	g.askingGroup = &askingGroup{MeetingServer: server, gino: server.Enter("GRANT_FACILITATE", "Gino")}

	g.meeting = g.dated(g.now().Add(20*time.Hour), "Monday 2 January 15:04")
	g.meeting.place = "Centro"
	g.Record(&commandv1.PrepareSession{
		Workspace: g.Room.Workspace, Session: changingMeeting, Title: ClearText("Prossimo"),
		StartsAt: timestamppb.New(g.meeting.at), Place: ClearText(g.meeting.place),
	})
	for _, name := range []string{"Carla", "Bruno"} {
		g.addReader(name)
	}

	carla := g.readers[0].participant
	g.task, g.taskOwner = g.dated(g.now().Add(48*time.Hour), "Monday 2 January"), carla
	g.Record(&commandv1.TakeTask{
		Workspace: g.Room.Workspace, Initiative: "casa", Text: ClearText("Il pulmino"), Participant: carla,
		Due: italy.Day(g.task.at),
	})

	facilitator := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	g.vote = g.Room.Session + ":delega"
	g.Record(&commandv1.UnseatParticipant{Workspace: g.Room.Workspace, Session: g.Room.Session, Participant: carla})
	g.RecordAs(facilitator, &commandv1.PoseDecision{
		Workspace: g.Room.Workspace, Decision: g.vote, Item: "casa:punto-0", Question: ClearText("Una panchina?"),
	})
	g.RecordAs(facilitator, &commandv1.WriteCharter{Workspace: g.Room.Workspace, Decision: g.vote, Charter: &eventv1.Charter{
		Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
		Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_GROUP},
	}})
	g.RecordAs(facilitator, &commandv1.OpenVoting{Workspace: g.Room.Workspace, Decision: g.vote})

	return g
}

// addReader subscribes a member in Italian, and then lets her choose English.
func (g *changingGroup) addReader(name string) {
	reader := &mailReader{
		name: name, device: g.Enter("GRANT_TAKE_PART", name), beliefs: map[string]belief{}, corrections: map[string]int{},
	}
	reader.participant = g.Room.People[len(g.Room.People)-1]
	MustCallAs[apiv1.NewsView](reader.device, &apiv1.AskForNewsRequest{Mail: name + "@example.org", Language: "it"})
	link := regexp.MustCompile(`/news/[\w-]+`).FindString(g.inbox.Next(g.T))
	MustCallAs[apiv1.MeView](reader.device, &apiv1.SetLanguageRequest{Language: "en"})
	MustSend(g.T, reader.device.Client, http.MethodPost, g.URL+link, url.Values{"do": {"news-confirm"}}.Encode(),
		"Origin", g.URL, "Content-Type", "application/x-www-form-urlencoded")

	g.readers, g.readerByLink[link] = append(g.readers, reader), reader
	g.read(g.inbox.Next(g.T))
	if reader.beliefs["meeting"] != g.meeting {
		g.T.Fatalf("%s has read %+v, want the reminder of %+v in English", name, reader.beliefs, g.meeting)
	}
}

func (g *changingGroup) dated(at time.Time, layout string) belief {
	words := at.In(italy.Zone).Format(layout)
	if layout == "Monday 2 January" {
		at, _ = italy.ParseDay(italy.Day(at))
		at = at.Add(3 * time.Hour)
	}
	g.timeByWords[words] = at
	return belief{state: "on", words: words, at: at}
}

func (g *changingGroup) changed(subject, how string, args ...any) {
	g.changes[subject]++
	g.log = append(g.log, g.now().In(italy.Zone).Format("Jan 2 15:04 ")+subject+" "+fmt.Sprintf(how, args...))
}

func (g *changingGroup) changeMeeting(random *rand.Rand) {
	switch choice := random.IntN(8); {
	case g.meeting.state == "off":
		g.meeting.state = map[bool]string{true: "undated", false: "on"}[g.meeting.at.IsZero()]
		g.Record(&commandv1.ReopenSession{Workspace: g.Room.Workspace, Session: changingMeeting})
		g.changed("meeting", "is announced again")
		return
	case choice == 0:
		g.meeting.state = "off"
		g.Record(&commandv1.CallOffSession{Workspace: g.Room.Workspace, Session: changingMeeting})
		g.changed("meeting", "is called off")
		return
	case choice == 1:
		g.meeting = belief{state: "undated", place: g.meeting.place}
	case choice <= 3:
		g.meeting.place = fmt.Sprint("Sala ", len(g.log))
	default:
		place := g.meeting.place
		g.meeting = g.dated(g.now().Add(pickOne(random, []time.Duration{3, 20, 30, 170})*time.Hour), "Monday 2 January 15:04")
		g.meeting.place = place
	}

	describe := &commandv1.DescribeSession{
		Workspace: g.Room.Workspace, Session: changingMeeting, Title: ClearText("Prossimo"), Place: ClearText(g.meeting.place),
	}
	if g.meeting.state == "on" {
		describe.StartsAt = timestamppb.New(g.meeting.at)
	}
	g.Record(describe)
	g.changed("meeting", "is %+v", g.meeting)
}

func (g *changingGroup) changeTask(random *rand.Rand) {
	switch random.IntN(4) {
	case 0:
		g.taskOwner = pickOne(random, g.readers).participant
	case 1:
		g.task = belief{state: "undated"}
	default:
		g.task = g.dated(g.now().AddDate(0, 0, pickOne(random, []int{1, 2, 9})), "Monday 2 January")
	}

	take := &commandv1.TakeTask{Workspace: g.Room.Workspace, Initiative: "casa", Number: 1, Participant: g.taskOwner}
	if g.task.state == "on" {
		take.Due = italy.Day(g.task.at)
	}
	g.Record(take)
	g.changed("task", "is %+v for %s", g.task, g.taskOwner)
}

func (g *changingGroup) changeProxy(random *rand.Rand) {
	carla, holder := g.readers[0], g.Room.People[0]
	switch {
	case g.holderLeft:
		g.holderLeft = false
		g.Record(&commandv1.ResumeMembership{Workspace: g.Room.Workspace, Initiative: "casa", Participant: holder})
		g.Record(&commandv1.SeatParticipants{
			Workspace: g.Room.Workspace, Session: g.Room.Session, Seats: []*eventv1.ParticipantSeated{{Participant: holder}},
		})
	case g.proxyHolder == "":
		g.proxyHolder = holder
		MustCallAs[commandv1.Receipt](carla.device, &commandv1.GiveProxy{
			Workspace: g.Room.Workspace, Decision: g.vote, Participant: carla.participant, To: holder,
		})
	case random.IntN(3) == 0:
		g.proxyHolder = ""
		MustCallAs[commandv1.Receipt](carla.device, &commandv1.TakeBackProxy{
			Workspace: g.Room.Workspace, Decision: g.vote, Participant: carla.participant,
		})
	default:
		g.holderLeft = true
		g.RecordAs(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT, Participant: holder},
			&commandv1.EndMembership{Workspace: g.Room.Workspace, Initiative: "casa", Participant: holder})
	}
	g.changed("proxy", "is held by %q, who left: %v", g.proxyHolder, g.holderLeft)
}

// truth returns what the record says to a person.
func (g *changingGroup) truth(reader *mailReader) map[string]belief {
	truth := map[string]belief{"meeting": g.meeting, "task": g.task, "proxy": {state: "off"}}
	if g.taskOwner != reader.participant {
		truth["task"] = belief{state: "off"}
	}
	if reader == g.readers[0] && g.proxyHolder != "" && !g.holderLeft {
		truth["proxy"] = belief{state: "on"}
	}
	return truth
}

// sentences lists what each sentence of an e-mail tells its reader.
var sentences = []struct {
	words, subject, state  string
	isReminder, namesPlace bool
}{
	{words: "The meeting is on", subject: "meeting", state: "on", isReminder: true},
	{words: "A meeting has moved", subject: "meeting", state: "on"},
	{words: "The meeting has a date", subject: "meeting", state: "on"},
	{words: "is in another place", subject: "meeting", state: "on", namesPlace: true},
	{words: "a new time and place", subject: "meeting", state: "on", namesPlace: true},
	{words: "is on again", subject: "meeting", state: "on", namesPlace: true},
	{words: "will be on another day", subject: "meeting", state: "undated"},
	{words: "is cancelled", subject: "meeting", state: "off"},
	{words: "You have a task due", subject: "task", state: "on", isReminder: true},
	{words: "it is now due", subject: "task", state: "on"},
	{words: "no longer has a last day", subject: "task", state: "undated"},
	{words: "no longer have to do", subject: "task", state: "off"},
	{words: "votes for you again", subject: "proxy", state: "on"},
	{words: "No one votes for you", subject: "proxy", state: "off"},
}

var dayAndTime = regexp.MustCompile(`(\w+day \d+ \w+)(?:,? at( \d\d:\d\d))?`)

func (g *changingGroup) read(mail string) {
	reader := g.readerByLink[regexp.MustCompile(`/news/[\w-]+`).FindString(mail)]
	reader.lastMailAt = g.now()

	tellsChange := false
	for line := range strings.Lines(mail) {
		for _, s := range sentences {
			if !strings.Contains(line, s.words) {
				continue
			}
			g.log = append(g.log, "    to "+reader.name+" "+strings.TrimSpace(line))

			before, knew := reader.beliefs[s.subject]
			now := belief{state: s.state, place: before.place}
			if named := dayAndTime.FindStringSubmatch(line); named != nil {
				now.words = named[1] + named[2]
				now.at = g.timeByWords[now.words]
			}
			if s.subject == "meeting" && (s.namesPlace || !knew) {
				now.place = g.meeting.place
			}
			reader.beliefs[s.subject] = now
			if !s.isReminder {
				reader.corrections[s.subject]++
				tellsChange = true
			}
		}
	}
	if tellsChange {
		reader.mailsAboutChanges++
	}
}

// owedNotice names a subject about which a person should have been told by now, or returns "".
func (g *changingGroup) owedNotice(reader *mailReader) string {
	isComing := func(b belief) bool { return b.at.After(g.now()) }
	isSoon := func(b belief) bool { return b.state == "on" && isComing(b) && b.at.Sub(g.now()) <= 24*time.Hour }

	for subject, truth := range g.truth(reader) {
		told, wasTold := reader.beliefs[subject]
		agrees := told.state == truth.state && (truth.state != "on" || told.words == truth.words && told.place == truth.place)

		var isDue bool
		switch {
		case subject == "proxy":
			isDue = wasTold || (reader == g.readers[0] && g.holderLeft)
		case !wasTold:
			isDue = isSoon(truth)
		default:
			matters := isComing(told) || (truth.state == "on" && isComing(truth))
			isDue = isSoon(told) || isSoon(truth) || (matters && g.now().Sub(reader.lastMailAt) >= quietTime)
		}
		if isDue && !agrees {
			return fmt.Sprintf("%s has read %+v about the %s, but it is %+v", reader.name, told, subject, truth)
		}
	}
	return ""
}

func (g *changingGroup) awaitDueNotices() {
	g.T.Helper()
	for {
		owed := cmp.Or(g.owedNotice(g.readers[0]), g.owedNotice(g.readers[1]))
		if owed == "" && len(g.inbox) == 0 {
			return
		}

		select {
		case mail := <-g.inbox:
			g.read(mail)
		case <-time.After(TestTimeout):
			g.T.Fatalf("%s\n%s: %s", strings.Join(g.log, "\n"), g.now().In(italy.Zone).Format("Jan 2 15:04"), owed)
		}
	}
}

func (g *changingGroup) expectPages() {
	g.T.Helper()
	for _, reader := range g.readers {
		truth := g.truth(reader)
		view := MustCallAs[apiv1.InitiativeView](reader.device, &apiv1.GetInitiativeRequest{
			Workspace: g.Room.Workspace, Initiative: "casa", AtLeastSequence: g.LastSequence(),
		})

		meeting := view.Sessions[len(view.Sessions)-1]
		isOff := meeting.Phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
		hasTime := g.meeting.at.IsZero() == (meeting.StartsAt == nil) &&
			(meeting.StartsAt == nil || meeting.StartsAt.AsTime().Equal(g.meeting.at))
		if isOff != (g.meeting.state == "off") || !hasTime || meeting.Place != g.meeting.place {
			g.T.Fatalf("%s reads the meeting %v, want %+v", reader.name, meeting, g.meeting)
		}

		tasks := g.open(reader.device, "/w/W/i/casa/tasks").Source
		if task := view.Tasks[0]; task.Participant != g.taskOwner || (task.Due == "") != g.task.at.IsZero() ||
			!strings.Contains(tasks, "Il pulmino") {
			g.T.Fatalf("%s reads the task %v, want %+v for %s", reader.name, task, g.task, g.taskOwner)
		}

		if reader == g.readers[0] {
			ballot := g.open(reader.device, "/w/W/d/"+g.vote+"/ballot").Source
			decision := g.open(reader.device, "/w/W/d/"+g.vote).Source
			saysNoOne, saysHolder := strings.Contains(ballot, "No one votes for you"), strings.Contains(decision, "is voting as proxy")
			if saysNoOne != g.holderLeft || saysHolder != (truth["proxy"].state == "on") {
				g.T.Fatalf("Carla reads that no one votes for her: %v, that the holder does: %v\n%s",
					saysNoOne, saysHolder, strings.Join(g.log, "\n"))
			}
		}
	}
}

package meetings

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/testkit/longrun"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// A group lives through a drawn year on a whole server. Before and after each meeting, every page must agree with one
// model. The rules themselves are drawn in pkg/domain/aggregate, which needs no server.
//
// yearmodel_test.go has the model. yearsteps_test.go lists what the group does, with a file for each kind of step, and
// yearreaders_test.go with yearpages_test.go what is read. Every text names members (yearnames_test.go). A new feature
// adds its facts to the model, and rows to the tables of steps and readers.

const (
	drawnYearNumber = 2025
	// meetingHour is in the afternoon, so that a day is the same in Italy and in UTC.
	meetingHour = 13 * time.Hour

	otherBody         = "Comune di Borgo"
	managementSecret  = "segreto-della-direzione"
	managementAddress = "/confirm/" + DSM + "/" + Orari + "/requests/" + managementSecret
)

func TestDrawnYearAgreesWithItsModel(t *testing.T) {
	t.Parallel()

	for seed := range longrun.Choose[uint64](1, 12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()

			y, decks := startYear(t, seed), 1
			if seed%4 == 3 {
				decks = 2
			}
			y.playYear(decks)
			y.searchOutside()

			unplayed := matching(slices.Concat(stepsInMeetings, stepsBetweenMeetings, slips), func(s yearStep) bool { return !y.played[s.name] })
			for _, step := range unplayed {
				if seed == 0 {
					t.Errorf("the usual run never plays %q, want every step", step.name)
				}
			}
		})
	}
}

// These years are the ones that earlier versions told wrongly. Each has enough cases for a caution.
func TestOneSidedYearsAgreeWithTheirModel(t *testing.T) {
	t.Parallel()

	const cases = 8
	for name, years := range map[string]struct{ inMeeting, atNextMeeting func(*drawnYear, int) }{
		"no one answers": {
			inMeeting: func(y *drawnYear, _ int) { y.writeDown(y.agree(outcomeTerms{kind: groupRequest}), stepSent) },
		},
		"the director follows the group": {
			inMeeting: func(y *drawnYear, _ int) {
				y.agree(outcomeTerms{kind: outsideDecision, heard: true, followed: eventv1.Followed_FOLLOWED_YES})
			},
		},
		"the management only tells": {
			inMeeting: func(y *drawnYear, _ int) { y.agree(outcomeTerms{kind: outsideDecision}) },
		},
		"tasks carry decisions out": {
			inMeeting:     func(y *drawnYear, _ int) { y.takeTask(y.agree(outcomeTerms{kind: groupDecision}), y.dayIn(20)) },
			atNextMeeting: func(y *drawnYear, n int) { y.review(y.tasks[n], stepDone) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			y := startYear(t, 0)
			for _, act := range []func(*drawnYear, int){years.inMeeting, years.atNextMeeting} {
				y.do("hold a meeting", func() {
					y.openMeeting()
					for n := 0; n < cases && act != nil; n++ {
						act(y, n)
					}
					y.closeMeeting(y.current)
				})
				y.passDays(20)
			}
			y.do("two months pass", func() { y.passDays(60) })
		})
	}
}

// drawnYear is the model, and the server with the devices that act and read.
type drawnYear struct {
	yearModel
	t      *testing.T
	random *rand.Rand
	server *NodeServer
	clerk  *nats.Conn
	inbox  Inbox
	// clock has the server's time in Unix nanoseconds.
	clock    atomic.Int64
	sequence uint64
	// waiting is not nil while the note-taker has no connection.
	waiting []waitingEntry

	operator, noteTaker, evaluator, visitor, linkHolder *Browser
	devices                                             map[*modelPerson]*Browser
	association                                         *http.Client
	webhooks                                            *LogBuffer
	// reader is the service user who reads the group's pages, and manager the director.
	reader, manager     *modelPerson
	unusedNames         []string
	marks, namesWritten int

	steps   int
	history []string
	played  map[string]bool
	// failed has the readers that have disagreed, so that each is reported once.
	failed map[string]bool
}

func startYear(t *testing.T, seed uint64) *drawnYear {
	y := &drawnYear{
		t: t, random: rand.New(rand.NewPCG(seed, 66)), devices: map[*modelPerson]*Browser{},
		played: map[string]bool{}, failed: map[string]bool{},
		unusedNames: []string{"Fiordaliso Nuovetti", "Melchiorre Vantaggiato", "Zefirino Trabucchi", "Petronilla Scaccabarozzi"},
	}
	y.setClock(time.Date(drawnYearNumber, time.January, 10, 0, 0, 0, 0, time.UTC).Add(meetingHour))
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("seed %d took these steps:\n%s", seed, strings.Join(y.history, "\n"))
		}
	})

	options := node.Options{
		Limits: WithoutRateLimits(), CheckpointInterval: time.Hour, FirstIdleCheck: time.Hour, AllowLoopback: true,
		Clock: func() time.Time { return time.Unix(0, y.clock.Add(int64(time.Microsecond))).UTC() },
	}
	y.inbox, options.Mail = OpenInbox(t)
	y.server = StartServer(t, options)
	y.operator, y.visitor, y.linkHolder = y.server.Operator(), y.server.Browser(), y.server.Browser()

	var err error
	if y.clerk, err = y.server.Node.Dial(bus.Clerk); err != nil {
		t.Fatal(err)
	}

	y.foundGroup()
	y.subscribe()
	return y
}

func (y *drawnYear) foundGroup() {
	y.send(y.operator, &commandv1.FoundWorkspace{Name: ClearText("Dipartimento")},
		&commandv1.OpenInitiative{Title: ClearText("Girasole")}, &commandv1.SetPublication{Public: true, WithPast: true})

	y.noteTaker = y.devices[y.join("Marisella Zorzelli", "professional", apiv1.Grant_GRANT_FACILITATE)]
	y.manager = y.join("Ottaviano Quaglierini", "director", apiv1.Grant_GRANT_TAKE_PART)
	y.reader = y.join("Adalgisa Malaspighi", "user", apiv1.Grant_GRANT_TAKE_PART)
	for _, name := range []string{
		"Bonifacio Pellizzoni", "Clotilde Brambati", "Demetrio Fumagalli", "Ermenegilda Tagliabue", "Gualtiero Zampieri",
		"Ildebrando Squarcialupi",
	} {
		y.join(name, "user", apiv1.Grant_GRANT_TAKE_PART)
	}
	y.addByName("Cunegonda Bevilacqua", "user")
	y.evaluator = y.operator.Evaluator("Rita")

	linkHash := sha256.Sum256([]byte(managementSecret))
	y.send(y.noteTaker, &commandv1.NameManagement{LinkHash: linkHash[:]})
}

func (y *drawnYear) join(name, side string, grant apiv1.Grant) *modelPerson {
	device := y.server.Browser()
	me := MustCallAs[apiv1.MeView](device, &apiv1.EnterRequest{
		Secret: y.operator.Invite(grant).Secret, Id: NewID(), Name: name, Constituency: side,
		ConsentsGiven: []string{"name_in_minutes", "words_in_minutes"},
	})

	person := &modelPerson{id: me.Memberships[0].Participant, names: []string{name}}
	y.people, y.devices[person] = append(y.people, person), device
	return person
}

func (y *drawnYear) isServiceUser(p *modelPerson) bool {
	return p.isMember() && p != y.manager && y.devices[p] != y.noteTaker
}

// playYear deals shuffled decks of all steps over the year's meetings, and leaves one meeting open.
func (y *drawnYear) playYear(decks int) {
	const meetings, daysToBreak, daysAfterBreak = 6, 14, 28

	inMeetings, between := y.shuffle(stepsInMeetings, decks), y.shuffle(stepsBetweenMeetings, decks)
	unplayedSlips := y.shuffle(slips, 1)
	leftOpen := 1 + y.random.IntN(meetings-4)
	for n := range meetings {
		y.do("open a meeting", y.openMeeting)
		y.takeNotes()
		inMeetings = y.playHand(inMeetings, meetings-n)
		y.readAll()
		if n == leftOpen {
			y.current = nil
		} else {
			y.do("close the meeting", func() { y.closeMeeting(y.current) })
		}

		y.passDays(daysToBreak)
		y.observe()
		if n == leftOpen {
			y.do("the meeting ends by itself", func() { y.endByItself(y.meetings[len(y.meetings)-1]) })
		}
		unplayedSlips = y.playHand(unplayedSlips, meetings-n)
		between = y.playHand(between, meetings-n)
		y.correctLetters()
		y.passDays(daysAfterBreak)
	}

	// A card for the management is left over if no request was waiting at its turn.
	if len(between) > 0 {
		y.do("ask once more", func() {
			y.openMeeting()
			y.writeDown(y.agree(outcomeTerms{kind: groupRequest}), stepSent)
			y.closeMeeting(y.current)
		})
		y.playHand(between, 1)
	}
	y.observe()
	y.readAll()
}

func (y *drawnYear) shuffle(steps []yearStep, decks int) (deck []yearStep) {
	for _, step := range steps {
		deck = append(deck, slices.Repeat([]yearStep{step}, step.cards*decks)...)
	}
	y.random.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
	return deck
}

// playHand plays one turn's share of a deck, always the first card that applies, and returns the rest.
func (y *drawnYear) playHand(deck []yearStep, turnsLeft int) []yearStep {
	for range (len(deck) + turnsLeft - 1) / turnsLeft {
		if i := slices.IndexFunc(deck, y.play); i >= 0 {
			deck = slices.Delete(deck, i, i+1)
		}
	}
	return deck
}

func (y *drawnYear) play(step yearStep) (applies bool) {
	lines := len(y.history)
	y.history = append(y.history, fmt.Sprintf("%d. %s: %s", y.steps+1, y.dayIn(0), step.name))
	if !step.play(y) {
		y.history = y.history[:lines]
		return false
	}

	y.steps, y.played[step.name] = y.steps+1, true
	y.observe()
	y.setClock(y.now.Add(5 * time.Minute))
	return true
}

func (y *drawnYear) do(name string, act func()) {
	y.play(yearStep{name: name, play: func(*drawnYear) bool { act(); return true }})
	y.readAll()
}

func (y *drawnYear) note(format string, args ...any) {
	y.history = append(y.history, "      "+fmt.Sprintf(format, args...))
}

func (y *drawnYear) setClock(now time.Time) {
	y.now = now
	y.clock.Store(now.UnixNano())
}

// send fills in the workspace and the group.
func (y *drawnYear) send(sender *Browser, commands ...proto.Message) {
	y.t.Helper()

	for _, command := range commands {
		y.addNames(command)
		message := command.ProtoReflect()
		y.note("%s %.200s", message.Descriptor().Name(), prototext.MarshalOptions{}.Format(command))
		for name, id := range map[protoreflect.Name]string{"workspace": DSM, "initiative": Orari} {
			if field := message.Descriptor().Fields().ByName(name); field != nil {
				message.Set(field, protoreflect.ValueOfString(id))
			}
		}
		if y.waiting != nil {
			entry := laptopEntry{session: y.current.id, id: NewID(), command: command}
			y.waiting = append(y.waiting, waitingEntry{entry, y.now.Add(time.Duration(len(y.waiting)) * time.Second)})
			continue
		}
		y.noteSequence(MustCallAs[commandv1.Receipt](sender, command))
	}
}

func (y *drawnYear) sendAsClerk(body proto.Message) {
	y.t.Helper()

	command := commandv1.NewCommand(body)
	command.Id, command.Actor = NewID(), &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}
	if _, err := bus.Record(y.t.Context(), y.clerk, DSM, command); err != nil {
		y.t.Fatalf("record %v as the clerk: %v", body, err)
	}
	y.server.AwaitViews()
}

// useDevices keeps everyone signed in.
func (y *drawnYear) useDevices() {
	for _, device := range append(slices.Collect(maps.Values(y.devices)), y.evaluator) {
		device.Me()
	}
}

func (y *drawnYear) noteSequence(receipt *commandv1.Receipt) {
	y.sequence = max(y.sequence, receipt.Sequence)
}

// awaitName polls, because a new name and an erasure return no sequence.
func (y *drawnYear) awaitName(person *modelPerson, name string) {
	Until(y.t, "the group has the person's new name, or none", func() bool {
		return FindParticipant(y.noteTaker.Initiative(), person.id).Name == name
	})
}

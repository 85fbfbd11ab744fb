package privacy

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	. "tavolo/tests/systemtest"
)

// Several servers get the same commands, and differ only in the sides of the people who hide theirs. Members, stand-ins,
// subscribers and strangers must get the same from all of them. There is no exception: the readers keep their own sides,
// and the meetings that are imported or written up later have outcomes that hold for any hidden sides.
//
// drawngroup_test.go has the people, drawnyear_test.go and drawnpast_test.go their year, drawnattempts_test.go what a
// stand-in tries, and drawncommands_test.go the commands from the contract. drawnread_test.go reads and compares.

const (
	// triesPerCommand is how often a command is drawn anew while the server refuses it.
	triesPerCommand = 12
	// commandsPerMeeting is low because some commands end the meeting, or the vote, that the next ones need. A refused
	// command gets a second turn in a later meeting.
	commandsPerMeeting = 24
	// leastAccepted is the share of the contract's commands that a run must get past the rules.
	leastAccepted = 0.5
)

func TestNoReaderLearnsAHiddenSide(t *testing.T) {
	t.Parallel()

	group := prepareDrawnGroup(t)
	for seed := range uint64(1 + *exchangeSeeds) {
		t.Run(fmt.Sprint("year ", seed), func(t *testing.T) {
			t.Parallel()

			x := group.newExchange(t, rand.New(rand.NewPCG(seed, 53)), newDifferences(t), worlds...)
			x.playYear()
			x.playOpening()
			x.compareEverything()
			x.playAttempts()
			x.finish()
		})
		t.Run(fmt.Sprint("commands ", seed), func(t *testing.T) {
			t.Parallel()

			random, found := rand.New(rand.NewPCG(seed, 54)), newDifferences(t)
			playContract(t, random, func() *exchange {
				order := random.Perm(len(worlds))
				return group.newExchange(t, random, found, worlds[order[0]], worlds[order[1]])
			})
		})
	}
}

// playContract sends every command of the contract in an open meeting, and compares the servers after each.
func playContract(t *testing.T, random *rand.Rand, start func() *exchange) {
	deck := slices.DeleteFunc(slices.Clone(APIMethods()), func(m *rpc.Method) bool {
		return m.Descriptor.Output().FullName() != proto.MessageName(&commandv1.Receipt{}) ||
			m.Descriptor.Input().ParentFile().Package() != "tavolo.command.v1"
	})
	slices.SortFunc(deck, func(a, b *rpc.Method) int { return strings.Compare(a.Procedure, b.Procedure) })
	random.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })

	var unread []source
	var refused []string
	all, isSecondTurn := len(deck), map[*rpc.Method]bool{}
	for len(deck) > 0 {
		x := start()
		x.unread = unread
		x.playOpening()

		hand := deck[:min(len(deck), commandsPerMeeting)]
		deck = slices.Clone(deck[len(hand):])
		for _, method := range hand {
			switch {
			case x.hasDiverged:
				deck = append(deck, method)
			case x.playDrawn(method):
			case isSecondTurn[method]:
				refused = append(refused, string(method.Descriptor.Name()))
			default:
				deck, isSecondTurn[method] = append(deck, method), true
			}
		}
		x.finish()
		unread = x.unread
	}

	t.Logf("of %d commands, these were always refused: %v", all, refused)
	if accepted := all - len(refused); float64(accepted) < leastAccepted*float64(all) {
		t.Errorf("%d of %d commands were accepted, want the draws to reach most", accepted, all)
	}
}

// exchange is one record on a server for each world.
type exchange struct {
	*drawnGroup
	t       *testing.T
	random  *rand.Rand
	servers []*drawnServer
	found   *differences
	// hoursPassed moves the servers' clock, which otherwise stands still.
	hoursPassed atomic.Int64

	// sessions and decisions have the ids that readers ask for.
	sessions, decisions []string
	// unread has the sources that the next steps compare in turn.
	unread []source
	// headers go with each command.
	headers []string
	// lastCommand describes the last command that was accepted.
	lastCommand string
	// hasDiverged is set once only some servers have accepted a command. That fails the test, and makes all sequences differ.
	hasDiverged bool
}

// step is a command and the name of the device that sends it.
type step struct {
	sender  string
	command proto.Message
}

func (g *drawnGroup) newExchange(t *testing.T, random *rand.Rand, found *differences, worlds ...world) *exchange {
	x := &exchange{drawnGroup: g, t: t, random: random, found: found}
	options := g.options
	options.Clock = func() time.Time { return g.options.Clock().Add(time.Duration(x.hoursPassed.Load()) * time.Hour) }

	for _, w := range worlds {
		sides := maps.Clone(g.keptSides)
		for _, person := range g.hidden {
			sides[person] = pick(x, w.sides)
		}
		// She shows a side for a while, so the group knows that she has one.
		sides[g.withdrawer] = cmp.Or(sides[g.withdrawer], "citizen")

		srv := g.startCopy(t, options, w)
		srv.sides = sides
		for _, person := range g.hidden {
			if person != g.newcomer {
				srv.as(person, sideDeclared(person, sides[person]))
			}
		}
		x.servers = append(x.servers, srv)
	}

	return x
}

// play sends commands that must be accepted.
func (x *exchange) play(sender string, commands ...proto.Message) {
	x.t.Helper()

	for _, command := range commands {
		if refusal := x.send(step{sender, command}); refusal != "" {
			x.t.Fatalf("%T{%v} by %s was refused: %s", command, command, sender, refusal)
		}
	}
}

func (x *exchange) playDrawn(method *rpc.Method) (accepted bool) {
	x.t.Helper()

	for range triesPerCommand {
		if x.send(x.draw(method)) == "" {
			x.compareSome()
			return true
		}
	}

	return false
}

// finish ends what is still going on, because that shows its results, and stops the servers.
func (x *exchange) finish() {
	x.t.Helper()

	for _, command := range []proto.Message{
		&commandv1.CloseQuestionnaire{Questionnaire: namedQuestionnaire},
		&commandv1.CloseVoting{Decision: openVote},
		&commandv1.CloseSession{Session: exchangeSession},
	} {
		x.send(step{"facilitator", command})
	}
	x.compareSome()

	for _, srv := range x.servers {
		srv.Stop()
	}
}

// send fills in the workspace and sends a step to all servers. It returns the refusal, or "" if one accepted it.
func (x *exchange) send(s step) (refusal string) {
	x.t.Helper()

	message := s.command.ProtoReflect()
	message.Set(message.Descriptor().Fields().ByName("workspace"), protoreflect.ValueOfString(exchangeWorkspace))
	body, path := protojson.MarshalOptions{}.Format(s.command), Procedure(s.command)

	var responses, statuses []string
	for _, srv := range x.servers {
		response := srv.do(action{
			Kind: actionSend, Sender: s.sender, Pattern: path, Path: path, Body: srv.withSides(body), Headers: x.headers,
		})
		status, _, _ := strings.Cut(response, "\n")
		responses, statuses = append(responses, response), append(statuses, status)
	}

	refusals := 0
	for _, status := range statuses {
		if status != statusOK {
			refusals++
		}
	}
	diverges := refusals > 0 && refusals < len(statuses)

	// The others may know sides, but readers see whether their commands were recorded.
	request := source{reader: s.sender, pattern: path, path: path, body: body}
	if diverges {
		x.expectSame(request, x.servers, statuses)
	} else if slices.Contains(x.readers, s.sender) && !x.hasDiverged {
		x.expectSame(request, x.servers, responses)
	}
	x.hasDiverged = x.hasDiverged || diverges

	if refusals == len(statuses) {
		return responses[0]
	}
	if opening, ok := s.command.(*commandv1.OpenSession); ok {
		for _, srv := range x.servers { // the counts would otherwise get different places in each log
			srv.do(action{Kind: actionAwaitCounts, Path: opening.Session})
		}
	}
	x.lastCommand = fmt.Sprintf("%s's %T{%v}", s.sender, s.command, s.command)
	return ""
}

package privacy

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	rules "tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	. "tavolo/tests/systemtest"
)

// Two servers get the same drawn commands, and differ only in that two people have each other's side. After each
// command, the readers who may not know sides must get the same from both. drawncommands_test.go draws the commands, and
// drawnread_test.go reads.

const (
	// triesPerCommand is how often a command is drawn anew while the server refuses it.
	triesPerCommand = 12
	// commandsPerMeeting is low because some commands end the meeting, or the vote, that the next ones need. A refused
	// command gets a second turn in a later meeting.
	commandsPerMeeting = 24
	// leastAccepted is the share of the contract's commands that a run must get past the rules.
	leastAccepted = 0.5
)

func TestDrawnMeetingsRevealNoSide(t *testing.T) {
	t.Parallel()

	group := prepareDrawnGroup(t)
	t.Run("a stand-in's attempts", func(t *testing.T) {
		t.Parallel()
		group.newExchange(t, rand.New(rand.NewPCG(0, 54)), 1, 4).playAttempts()
	})
	t.Run("an absence", func(t *testing.T) {
		t.Parallel()
		group.newExchange(t, rand.New(rand.NewPCG(0, 54)), 4, 3).playAbsence()
	})
	t.Run("corrections", func(t *testing.T) {
		t.Parallel()
		group.newExchange(t, rand.New(rand.NewPCG(0, 54)), 3, 3).playCorrections()
	})

	for seed := range uint64(1 + *exchangeSeeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()

			random := rand.New(rand.NewPCG(seed, 54))
			deck := slices.DeleteFunc(slices.Clone(APIMethods()), func(m *rpc.Method) bool {
				return m.Descriptor.Output().FullName() != proto.MessageName(&commandv1.Receipt{}) ||
					m.Descriptor.Input().ParentFile().Package() != "tavolo.command.v1"
			})
			slices.SortFunc(deck, func(a, b *rpc.Method) int { return strings.Compare(a.Procedure, b.Procedure) })
			random.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })

			var unread []source
			var refused []string
			all, isSecondTurn := len(deck), map[*rpc.Method]bool{}
			for first := true; len(deck) > 0 && !t.Failed(); first = false {
				users, professionals, isAbsent := 1+random.IntN(5), 1+random.IntN(6), random.IntN(2) == 0
				switch {
				case first && seed == 0:
					users, professionals, isAbsent = 5, 6, false // enough for every figure by side
				case isAbsent: // with other sizes, one person less changes a role, or whether it is public
					users, professionals = 3+random.IntN(2), []int{2, 3, 4, 6}[random.IntN(4)]
				}

				x := group.newExchange(t, random, users, professionals)
				x.sources, x.isSecondAbsent = unread, isAbsent
				x.play(x.opening(), first)
				if x.isOver {
					t.Fatal("the opening released different figures, want a meeting that can be compared")
				}
				hand := deck[:min(len(deck), commandsPerMeeting)]
				deck = slices.Clone(deck[len(hand):])
				for _, method := range hand {
					switch {
					case x.isOver:
						deck = append(deck, method)
					case x.playDrawn(method):
					case isSecondTurn[method]:
						refused = append(refused, string(method.Descriptor.Name()))
					default:
						deck, isSecondTurn[method] = append(deck, method), true
					}
				}
				x.finish(first || isAbsent || *exchangeSeeds > 0)
				unread = x.sources
			}

			t.Logf("of %d commands, these were always refused: %v", all, refused)
			if accepted := all - len(refused); float64(accepted) < leastAccepted*float64(all) {
				t.Errorf("%d of %d commands were accepted, want the draws to reach most", accepted, all)
			}
		})
	}
}

// exchange is one meeting on both servers.
type exchange struct {
	*drawnGroup
	t       *testing.T
	random  *rand.Rand
	servers [2]*drawnServer
	// sides has the people's sides on the first server.
	sides []string
	// isSecondAbsent keeps the second person out of the opening, so that the servers' rooms have sides of different sizes.
	isSecondAbsent bool
	sources        []source
	history        []string
	// charterBy has the sender of each vote's last charter.
	charterBy map[string]string
	// reported has the differences that have failed the test, so that each is reported once.
	reported map[string]bool
	// isOver is set once the servers may differ, because they have released different figures or applied a rule
	// differently.
	isOver bool
}

// step is a command and the name of the device that sends it.
type step struct {
	sender  string
	command proto.Message
}

func (g *drawnGroup) newExchange(t *testing.T, random *rand.Rand, users, professionals int) *exchange {
	x := &exchange{drawnGroup: g, t: t, random: random, reported: map[string]bool{}, charterBy: map[string]string{}}
	x.sides = slices.Concat([]string{"user", "professional"},
		slices.Repeat([]string{"user"}, users-1), slices.Repeat([]string{"professional"}, professionals-1))
	for len(x.sides) < len(g.people) {
		x.sides = append(x.sides, []string{"family", "psw"}[len(x.sides)%2])
	}
	others := x.sides[secondPerson+1:]
	random.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })

	x.servers = [2]*drawnServer{g.startCopy(t, x.sides), g.startCopy(t, exchanged(x.sides))}

	return x
}

func (x *exchange) play(steps []step, compareEach bool) {
	x.t.Helper()

	for _, s := range steps {
		if refusal := x.send(s); refusal != "" {
			x.t.Fatalf("%T by %s was refused: %s", s.command, s.sender, refusal)
		}
		if compareEach {
			x.compare()
		}
	}
}

func (x *exchange) playDrawn(method *rpc.Method) (accepted bool) {
	x.t.Helper()

	for range triesPerCommand {
		if x.send(x.draw(method)) == "" {
			x.compare()
			return true
		}
	}

	return false
}

func (x *exchange) finish(withEnding bool) {
	x.t.Helper()

	for _, s := range x.ending() {
		if withEnding && !x.isOver && x.send(s) == "" {
			x.compare()
		}
	}
	for _, srv := range x.servers {
		srv.close()
	}
}

// ruleRefusals say whether a rule that needs sides can be used, which a leader may learn.
var ruleRefusals = regexp.MustCompile(`decision/(nobody-votes|constituency-without-voters|out-of-reach|secret-too-few)`)

// mayDiffer reports whether a reader may get these different responses to a command.
func mayDiffer(command proto.Message, responses string) bool {
	if agreement, ok := command.(*commandv1.RecordAgreement); ok {
		isOfTheRoom := len(agreement.Present)+len(agreement.WithoutSay) == 0
		return isOfTheRoom && (strings.Contains(responses, "decision/agreement-without-side-quorum") ||
			agreement.Hands != nil && ruleRefusals.MatchString(responses))
	}
	return ruleRefusals.MatchString(responses)
}

// send sends a step to both servers, and returns the refusal, or "" if the first accepted it.
func (x *exchange) send(s step) (refusal string) {
	x.t.Helper()

	body := protojson.MarshalOptions{}.Format(s.command)
	var responses [2]string
	for i, srv := range x.servers {
		responses[i] = srv.fetch(x.devices[s.sender], source{
			method: http.MethodPost, path: Procedure(s.command), body: srv.sides.Replace(body),
		})
		if i == 0 && !strings.HasPrefix(responses[0], statusOK) && !slices.Contains(x.readers, s.sender) {
			return responses[0]
		}
	}

	accepted := strings.HasPrefix(responses[0], statusOK)
	if accepted {
		x.history = append(x.history, fmt.Sprintf("%s: %T %s", s.sender, s.command, body))
	}
	if charter, ok := s.command.(*commandv1.WriteCharter); ok && accepted {
		x.charterBy[charter.Decision] = s.sender
	}
	if x.differ(&responses) {
		x.isOver = true
		if slices.Contains(x.readers, s.sender) && !mayDiffer(s.command, responses[0]+responses[1]) {
			x.fail(fmt.Sprintf("%s sends %T %s", s.sender, s.command, body), responses)
		}
	}
	if accepted {
		for _, srv := range x.servers {
			srv.follow(body)
		}
		return ""
	}

	return responses[0]
}

var jsonKey = regexp.MustCompile(`"(\w+)\\*":`)

func (x *exchange) fail(what string, texts [2]string) {
	x.t.Helper()

	same := 0
	for same < min(len(texts[0]), len(texts[1])) && texts[0][same] == texts[1][same] {
		same++
	}
	if keys := jsonKey.FindAllStringSubmatch(texts[0][:same], -1); keys != nil {
		what += " at " + keys[len(keys)-1][1]
	}

	if !x.reported[what] {
		x.reported[what] = true
		first, second := firstDifference(texts[0], texts[1])
		x.t.Errorf("%s\nafter %s\non one server %q\non the other  %q", what, x.history[len(x.history)-1], first, second)
	}
}

// released returns what docs/rules/promises.md lets members read by side, and no more: the roles of sides and which of
// them are public, the figures of a closed vote whose rule counts sides, the outcome that a claimed ballot would give,
// and who has a vote where a facilitator lets only some sides vote. If that differs, everything that follows from it may
// too.
func (x *exchange) released(srv *drawnServer) string {
	x.t.Helper()

	var figures []string
	add := func(about string, values ...any) { figures = append(figures, about+fmt.Sprintln(values...)) }

	srv.awaitViews()
	group := MustCallAs[apiv1.InitiativeView](srv.insider,
		&apiv1.GetInitiativeRequest{Workspace: exchangeWorkspace, Initiative: exchangeGroup})
	meetings := map[string]*apiv1.SessionView{}
	roles := MustCallAs[apiv1.ListRolesResponse](srv.insider, &apiv1.ListRolesRequest{Workspace: exchangeWorkspace})
	for _, decision := range group.Decisions {
		id := decision.Id
		_, session, _ := rules.Split(id)
		if meetings[session] == nil {
			request := &apiv1.GetSessionRequest{Workspace: exchangeWorkspace, Session: session}
			meetings[session] = MustCallAs[apiv1.SessionView](srv.insider, request)
		}

		vote := MustCallAs[apiv1.DecisionView](srv.insider, &apiv1.GetDecisionRequest{Workspace: exchangeWorkspace, Decision: id})
		isClosedVote := vote.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && vote.Summary.GetWay() == ""
		hasFigures, hasMeetingEnded := isClosedVote && decision.CountsSides, meetings[session].Session.ClosedAt != nil
		for _, judged := range roles.Decisions {
			for _, j := range judged.Roles {
				if judged.Initiative+":"+judged.Session+":"+judged.Id != id || j.Participant != "" {
					continue
				}
				if isClosedVote || hasMeetingEnded {
					add(id, judged.Outcome, j.Who, j.Role, j.Reason, j.CanStop)
				}
				if hasFigures {
					add(id, j.Who, j.Power)
				}
			}
		}
		if hasMeetingEnded && vote.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
			add(id, publicSides(vote.Electors, nil), publicSides(vote.Electors, meetings[session].Seats))
		}

		namesSides := len(vote.Charter.GetElectorate().GetConstituencies()) > 0 && !slices.Contains(x.readers, x.charterBy[id])
		for _, side := range vote.Sides {
			if hasFigures {
				add(id, side, vote.Count)
			}
		}
		for _, dispute := range vote.OpenDisputes {
			if dispute.Ballot != nil {
				add(id, dispute.By, dispute.Ballot.Outcome)
			}
		}
		for _, elector := range vote.Electors {
			if elector.Proxy != nil && isClosedVote { // a role can depend on whether both are of one side
				add(id, elector.Constituency, elector.Proxy.Constituency)
			}
			if namesSides {
				add(id, elector.Participant, elector.Standing)
			}
		}
	}

	slices.Sort(figures)

	return strings.Join(figures, "")
}

// publicSides returns the sides that have enough of these people for their role to be public. Pages go by the electors,
// and feeds by the seats too.
func publicSides(electors []*eventv1.Elector, seats []*apiv1.ParticipantView) (public []string) {
	sideByPerson, sizes := map[string]string{}, map[string]int{}
	for _, seat := range seats {
		sideByPerson[seat.Participant] = seat.Constituency
	}
	for _, elector := range electors {
		sideByPerson[elector.Participant] = elector.Constituency
	}
	for _, side := range sideByPerson {
		if sizes[side]++; sizes[side] == disclosure.People {
			public = append(public, side)
		}
	}

	if sizes["user"] > 1 {
		public = append(public, "users:strict")
	}
	if sizes["user"]+sizes["family"]+sizes["psw"] > 1 {
		public = append(public, "users:broad")
	}

	slices.Sort(public)
	return public
}

package operations

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/eventlog"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const (
	// phonesUsual vote in the usual tests. phonesMeasured vote with -machines, beside otherDepartments, whose logs have
	// elections of their own.
	phonesUsual, phonesMeasured, otherDepartments = 12, 50, 20
	// openInterval is the average time between two open ballots of all phones together, screenPause that between two
	// reads of the meeting. Each phone changes a secret ballot after secretPause.
	openInterval, screenPause, secretPause = 25 * time.Millisecond, 300 * time.Millisecond, 8 * time.Second
	// secretChanges is how often a secret ballot may be cast, after which the phone goes on in the next secret vote.
	// secretVotesMeasured last for 25 minutes.
	secretChanges, secretVotesMeasured = 40, 5
	// outboxPause is the average pause of the client's outbox between two attempts (outbox.ts).
	outboxPause = 2 * time.Second

	votedItem = Orari + ":punto"
)

// voter is a person with a phone, who keeps changing an open and a secret ballot, and their name.
type voter struct {
	account, pseudonym string
	client             *http.Client
	name               string

	mu      sync.Mutex // guards choices
	choices map[string]eventv1.Choice
}

func (p *voter) note(decision string, confirmed eventv1.Choice) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.choices[decision] = confirmed
}

// vote is the decisions that are open during the faults.
type vote struct {
	site      *site
	observer  *nats.Conn
	openID    string
	secretIDs []string
	voters    []*voter
	running   sync.WaitGroup
	end       chan struct{}

	openBallots, secretBallots, screen requests
	recorded                           atomic.Uint64 // sequence of a recent open ballot
}

// send repeats a request with the same id until it is confirmed, as the client's outbox does.
func (v *vote) send(p *voter, kind *requests, request, response proto.Message) {
	id, r := NewID(), kind.begin()
	for {
		code, ok := Call(p.client, v.site.url(), request, response, "Tavolo-Command-Id", id)
		if ok {
			kind.confirm(r)
			return
		}

		kind.refuse(r, code)
		if strings.HasPrefix(code, "decision/") { // a real phone would not send the ballot again
			v.site.t.Errorf("%T was refused by a rule although the vote is open: %s", request, code)
		}

		select {
		case <-v.site.t.Context().Done():
			return
		case <-time.After(outboxPause/2 + rand.N(outboxPause)):
		}
	}
}

func randomChoice() eventv1.Choice {
	if rand.N(2) == 0 {
		return eventv1.Choice_CHOICE_FOR
	}
	return eventv1.Choice_CHOICE_AGAINST
}

func (s *site) mustCall(client *http.Client, request, response proto.Message) {
	s.t.Helper()
	id, code := NewID(), ""
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		ok := false
		if code, ok = Call(client, s.url(), request, response, "Tavolo-Command-Id", id); ok {
			return
		}
	}

	s.t.Fatalf("%T still fails after a minute, with %q", request, code)
}

func (s *site) openVote(phones int) *vote {
	s.t.Helper()

	operator := s.operator(s.gateways[0])
	ExpectCommand(s.t, 0, "", "import", "--data", s.gateways[0].data, "../../examples/"+firstExample)
	v := &vote{site: s, openID: LifeSession + ":aperto", end: make(chan struct{})}
	v.observer = s.dial()
	for len(v.secretIDs) == 0 || *allMachineFaults && len(v.secretIDs) < secretVotesMeasured {
		v.secretIDs = append(v.secretIDs, fmt.Sprint(LifeSession, ":segreto-", len(v.secretIDs)))
	}
	receipt := &commandv1.Receipt{}

	s.mustCall(operator, &commandv1.PrepareSession{
		Workspace: DSM, Session: LifeSession, Title: ClearText("Laboratorio"),
	}, receipt)
	s.mustCall(operator, &commandv1.ProposeItem{Workspace: DSM, Item: votedItem, Title: ClearText("Punto")}, receipt)
	s.mustCall(operator, &commandv1.SetAgenda{Workspace: DSM, Session: LifeSession, Items: []string{votedItem}}, receipt)
	s.mustCall(operator, &commandv1.OpenSession{Workspace: DSM, Session: LifeSession}, receipt)

	for i := range phones {
		v.voters = append(v.voters, s.enter(fmt.Sprint("Persona ", i)))
	}
	for _, decision := range v.decisions() {
		v.open(decision)
	}

	return v
}

func (s *site) enter(name string) *voter {
	s.t.Helper()

	newcomer := &voter{client: NewPhone(), name: name, choices: map[string]eventv1.Choice{}}
	newcomer.client.Timeout = 20 * time.Second

	invitation, me := &apiv1.InvitationMade{}, &apiv1.MeView{}
	s.mustCall(s.operator(s.gateways[0]), &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari}, invitation)
	s.mustCall(newcomer.client, &apiv1.EnterRequest{
		Secret: invitation.Secret, Name: name, Constituency: "user", Id: NewID(),
	}, me)

	newcomer.account, newcomer.pseudonym = me.Account, me.Memberships[0].Participant
	return newcomer
}

// open starts a vote of all voters. It is secret unless it has the id openID.
func (v *vote) open(decision string) {
	s := v.site
	s.t.Helper()

	var electors []*eventv1.Elector
	for _, p := range v.voters {
		electors = append(electors, BindingElector(p.pseudonym))
	}

	operator, receipt := s.operator(s.gateways[0]), &commandv1.Receipt{}
	s.mustCall(operator, &commandv1.PoseDecision{
		Workspace: DSM, Decision: decision, Item: votedItem, Question: ClearText("Si fa?"),
	}, receipt)
	s.mustCall(operator, &commandv1.WriteCharter{
		Workspace: DSM, Decision: decision, Charter: &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Boxed: decision != v.openID,
		},
	}, receipt)
	s.mustCall(operator, &commandv1.OpenVoting{Workspace: DSM, Decision: decision, Electors: electors}, receipt)
}

func (v *vote) decisions() []string { return append([]string{v.openID}, v.secretIDs...) }

func (v *vote) run() {
	for _, p := range v.voters {
		v.loop(openInterval*time.Duration(len(v.voters)), func() {
			choice, receipt := randomChoice(), &commandv1.Receipt{}
			v.send(p, &v.openBallots, &commandv1.CastBallots{
				Workspace: DSM, Decision: v.openID, Ballots: []*eventv1.BallotCast{{Participant: p.pseudonym, Choice: choice}},
			}, receipt)
			p.note(v.openID, choice)
			v.recorded.Store(receipt.Sequence)
		})

		changes := 0
		v.loop(secretPause, func() {
			if current := changes / secretChanges; current < len(v.secretIDs) {
				v.castSecret(p, v.secretIDs[current])
			}
			changes++
		})
	}

	v.loop(screenPause, func() {
		v.send(v.voters[0], &v.screen, &apiv1.GetSessionRequest{
			Workspace: DSM, Session: LifeSession, AtLeastSequence: v.recorded.Load(),
		}, &apiv1.SessionView{})
	})

	renamed := 0
	v.loop(time.Second, func() {
		p := v.voters[renamed%len(v.voters)]
		renamed++
		name := fmt.Sprint("Persona ", renamed, " bis")
		// After an unclear response, either name is right.
		if _, ok := Call(p.client, v.site.url(), &apiv1.RenameRequest{Name: name}, &apiv1.MeView{}); ok {
			p.name = name
		} else {
			p.name = ""
		}
	})
}

func (v *vote) castSecret(p *voter, decision string) {
	choice := randomChoice()
	v.send(p, &v.secretBallots, &commandv1.CastSecretBallot{
		Workspace: DSM, Decision: decision, Participant: p.pseudonym, Choice: choice,
	}, &commandv1.Receipt{})
	p.note(decision, choice)
}

func (v *vote) loop(pause time.Duration, act func()) {
	v.running.Go(func() {
		for {
			select {
			case <-v.end:
				return
			case <-v.site.t.Context().Done():
				return
			case <-time.After(rand.N(2 * pause)):
				act()
			}
		}
	})
}

// check ends the votes and compares the results with what the phones know.
func (v *vote) check() {
	s := v.site
	s.t.Helper()

	close(v.end)
	v.running.Wait()

	for _, p := range v.voters { // the totals of fewer than ten secret ballots may be withheld
		for _, decision := range v.secretIDs {
			if _, hasVoted := p.choices[decision]; !hasVoted {
				v.castSecret(p, decision)
			}
		}
	}

	operator := s.operator(s.gateways[0])
	closed := &commandv1.Receipt{}
	for _, decision := range v.decisions() {
		s.mustCall(operator, &commandv1.CloseVoting{Workspace: DSM, Decision: decision}, closed)
	}

	if got, want := s.ballotsInLog(v.openID), v.openBallots.confirmed(); got != want {
		s.t.Errorf("the log has %d open ballots, and %d were confirmed", got, want)
	}

	for _, p := range v.voters {
		me := &apiv1.MeView{}
		s.mustCall(p.client, &apiv1.GetMeRequest{}, me)
		if p.name != "" && me.Name != p.name {
			s.t.Errorf("name = %q, want the confirmed %q", me.Name, p.name)
		}
	}

	last := &apiv1.SessionView{}
	s.mustCall(operator, &apiv1.GetSessionRequest{
		Workspace: DSM, Session: LifeSession, AtLeastSequence: closed.Sequence,
	}, last)

	for _, d := range last.Items[0].Decisions {
		v.expectTally(d)
	}
}

// expectWholeCount closes a secret vote, and compares its totals with what the phones know.
func (v *vote) expectWholeCount(decision string) {
	s, closed, room := v.site, &commandv1.Receipt{}, &apiv1.SessionView{}
	operator := s.operator(s.gateways[0])
	s.mustCall(operator, &commandv1.CloseVoting{Workspace: DSM, Decision: decision}, closed)
	s.mustCall(operator, &apiv1.GetSessionRequest{Workspace: DSM, Session: LifeSession, AtLeastSequence: closed.Sequence}, room)

	decisions := room.Items[0].Decisions
	v.expectTally(decisions[slices.IndexFunc(decisions, func(d *apiv1.DecisionView) bool { return d.Id == decision })])
}

func (v *vote) expectTally(d *apiv1.DecisionView) {
	want := map[eventv1.Choice]uint64{}
	for _, p := range v.voters {
		want[p.choices[d.Id]]++
	}
	if d.Box != nil && min(want[eventv1.Choice_CHOICE_FOR], want[eventv1.Choice_CHOICE_AGAINST]) <= 1 {
		return // the random choices were nearly unanimous, so that a secret vote has no totals
	}

	inFavour, against := uint64(d.Tally.GetFor()), uint64(d.Tally.GetAgainst())
	if inFavour != want[eventv1.Choice_CHOICE_FOR] || against != want[eventv1.Choice_CHOICE_AGAINST] {
		v.site.t.Errorf("%s has %d for and %d against; the phones have %v", d.Id, inFavour, against, want)
	}
}

func (s *site) ballotsInLog(decision string) (n int) {
	s.t.Helper()

	log, err := eventlog.New(s.dial())
	if err != nil {
		s.t.Fatal(err)
	}

	for r, err := range log.Read(s.t.Context(), DSM, 1, 0) {
		if err != nil {
			s.t.Fatal(err)
		}
		for _, e := range r.Commit.Events {
			if r.Commit.AggregateId == decision && e.GetBallotCast() != nil {
				n++
			}
		}
	}

	return n
}

func (s *site) foundDepartments(n int) {
	s.t.Helper()
	for i := range n {
		s.mustCall(s.operator(s.gateways[0]), &commandv1.FoundWorkspace{
			Workspace: fmt.Sprint("dsm-", i), Name: ClearText(fmt.Sprint("Dipartimento ", i)),
		}, &commandv1.Receipt{})
	}
}

// awaitResumed waits until all requests that began before now, and a later one of each kind, are confirmed.
func (v *vote) awaitResumed() {
	v.site.t.Helper()
	now, nextReport := time.Now(), positionsInterval
	for !v.openBallots.resumed(now) || !v.secretBallots.resumed(now) || !v.screen.resumed(now) {
		if waited := time.Since(now); waited > nextReport {
			v.site.logPositions(v.observer, waited)
			nextReport += positionsInterval
		}
		if time.Since(now) > linkResumeLimit+2*screenAllowance {
			defer v.site.logGoroutines()
			v.site.t.Fatalf("voting does not resume; open ballots wait after %v, secret ones after %v, the screen after %v",
				v.openBallots.waiting(), v.secretBallots.waiting(), v.screen.waiting())
		}
		time.Sleep(100 * time.Millisecond)
	}
}

package operations

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	. "tavolo/internal/systemtest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The meeting that runs during slipsequences_test.go, and what Tavolo has confirmed in it.

const (
	slipsSession, slipsItem = Orari + ":sviste", Orari + ":punto-sviste"
	slipsVote               = slipsSession + ":voto"
	// slipsElectors is how many of the first attendees may vote. The last never does, so that the vote stays open.
	slipsElectors = 3
)

type attendee struct {
	name, participant, words string
	phone                    *http.Client
	choice                   eventv1.Choice
}

// confirmations is what must be there.
type confirmations struct {
	attendees []attendee
	erased    map[string]bool // by name
}

func (c confirmations) clone() confirmations {
	return confirmations{slices.Clone(c.attendees), maps.Clone(c.erased)}
}

type runningMeeting struct {
	confirmations
	t        *testing.T
	random   *rand.Rand
	base     string
	operator *http.Client
	arrivals int
}

// mustSend repeats a request as a phone does, until the services have recovered from the last act.
func (m *runningMeeting) mustSend(client *http.Client, request, response proto.Message) {
	m.t.Helper()
	id, deadline := NewID(), time.Now().Add(time.Minute)
	for {
		code, err := TryCall(client, m.base, request, response, "Tavolo-Command-Id", id)
		if code == "" && err == nil {
			return
		}
		if time.Now().After(deadline) {
			m.t.Fatalf("%T: refusal %q, error %v; want success", request, code, err)
		}
		time.Sleep(PollPause)
	}
}

func (m *runningMeeting) open() {
	record := func(commands ...proto.Message) {
		for _, command := range commands {
			m.mustSend(m.operator, command, &commandv1.Receipt{})
		}
	}

	record(
		&commandv1.PrepareSession{Workspace: DSM, Session: slipsSession, Title: ClearText("Sviste")},
		&commandv1.ProposeItem{Workspace: DSM, Item: slipsItem, Title: ClearText("Orari")},
		&commandv1.SetAgenda{Workspace: DSM, Session: slipsSession, Items: []string{slipsItem}},
		&commandv1.OpenSession{Workspace: DSM, Session: slipsSession},
	)

	opening := &commandv1.OpenVoting{
		Workspace: DSM, Decision: slipsVote, ClosesAt: timestamppb.New(time.Now().AddDate(0, 0, 7)),
	}
	for range slipsElectors {
		opening.Electors = append(opening.Electors, BindingElector(m.arrive().participant))
	}

	charter := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}}
	record(
		&commandv1.PoseDecision{Workspace: DSM, Decision: slipsVote, Item: slipsItem, Question: ClearText("Si fa?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: slipsVote, Charter: charter},
		opening,
	)
}

func (m *runningMeeting) arrive() attendee {
	m.arrivals++
	newcomer := attendee{name: fmt.Sprintf("Ospite %04d", m.arrivals), words: fmt.Sprint("Parole ", m.arrivals)}

	invitation, me, phone := &apiv1.InvitationMade{}, &apiv1.MeView{}, NewPhone()
	m.mustSend(m.operator, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari}, invitation)
	entry := &apiv1.EnterRequest{Secret: invitation.Secret, Name: newcomer.name, Constituency: "user", Id: NewID()}
	m.mustSend(phone, entry, me)

	base, _ := url.Parse(m.base)
	var cookies []string // without a jar, because a restore changes the address
	for _, c := range phone.Jar.Cookies(base) {
		cookies = append(cookies, c.Name+"="+c.Value)
	}
	newcomer.phone = &http.Client{Transport: Cookie(strings.Join(cookies, "; ")), Timeout: time.Minute}
	newcomer.participant = me.Memberships[0].Participant

	m.mustSend(newcomer.phone, &commandv1.RecordContributions{
		Workspace: DSM, Session: slipsSession, Item: slipsItem, Contributions: []*commandv1.Contribution{{
			By: newcomer.participant, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT,
			Text: ClearText(newcomer.words),
		}},
	}, &commandv1.Receipt{})

	m.attendees = append(m.attendees, newcomer)
	return newcomer
}

// giveDate answers the question of a server that doubts its clock, and returns the page that follows.
func (m *runningMeeting) giveDate(phone *http.Client, today time.Time) string {
	m.t.Helper()
	response, page, err := Send(m.t.Context(), phone, http.MethodPost, m.base+"/?lang=en",
		fmt.Sprintf("do=date&day=%d&month=%d", today.UTC().Day(), today.UTC().Month()),
		"Content-Type", "application/x-www-form-urlencoded", "Accept", "text/html", "Origin", m.base)
	if err != nil || response.StatusCode != http.StatusServiceUnavailable {
		m.t.Fatalf("answer about the date: %v, %s; want a page with status 503", err, page)
	}
	return string(page)
}

// goOn lets a person arrive and an elector vote. Every third time a person is erased.
func (m *runningMeeting) goOn() {
	m.arrive()

	voter := &m.attendees[m.random.IntN(slipsElectors-1)]
	voter.choice = []eventv1.Choice{eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST}[m.random.IntN(2)]
	m.mustSend(voter.phone, &commandv1.CastBallots{
		Workspace: DSM, Decision: slipsVote,
		Ballots: []*eventv1.BallotCast{{Participant: voter.participant, Choice: voter.choice}},
	}, &commandv1.Receipt{})

	leaver := m.attendees[slipsElectors+m.random.IntN(len(m.attendees)-slipsElectors)]
	if m.arrivals%3 != 0 || m.erased[leaver.name] {
		return
	}

	m.mustSend(m.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: leaver.participant, Reason: "Chiesto per iscritto", AtOnce: true,
	}, &apiv1.ForgetPersonResponse{})
	// The record shows an erasure a moment before the list of erased people has it. The account goes last.
	Until(m.t, "the erasure is complete", func() bool {
		me := &apiv1.MeView{}
		m.mustSend(leaver.phone, &apiv1.GetMeRequest{}, me)
		return me.Name == "" && FindParticipant(m.group(), leaver.participant).Forgotten
	})
	m.erased[leaver.name] = true
}

func (m *runningMeeting) group() *apiv1.InitiativeView {
	view := &apiv1.InitiativeView{}
	m.mustSend(m.operator, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari}, view)
	return view
}

// check fails unless everything confirmed is there and every erasure holds. The views may need a moment.
func (m *runningMeeting) check() {
	m.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(PollPause) {
		problems := m.problems()
		if len(problems) == 0 {
			return
		}
		if time.Now().After(deadline) {
			m.t.Fatal(strings.Join(problems, "\n"))
		}
	}
}

func (m *runningMeeting) problems() (problems []string) {
	group, room, vote := m.group(), &apiv1.SessionView{}, &apiv1.DecisionView{}
	m.mustSend(m.operator, &apiv1.GetSessionRequest{Workspace: DSM, Session: slipsSession}, room)
	for _, item := range room.Items {
		for _, decision := range item.Decisions {
			if decision.Id == slipsVote {
				vote = decision
			}
		}
	}

	expect := func(what string, got, want any) {
		if got != want {
			problems = append(problems, fmt.Sprintf("%s: got %v, want %v", what, got, want))
		}
	}
	expect("the vote is open", vote.OpenedAt != nil && vote.ClosedAt == nil, true)

	for i, a := range m.attendees {
		me := &apiv1.MeView{}
		m.mustSend(a.phone, &apiv1.GetMeRequest{}, me)

		wantName := a.name
		if m.erased[a.name] {
			wantName = ""
		} else {
			expect("contributions of "+a.name, len(ContributionsWithText(room, a.words)), 1)
		}
		expect("name on the phone of "+a.name, me.Name, wantName)
		expect("name in the group of "+a.name, FindParticipant(group, a.participant).Name, wantName)
		if i < slipsElectors {
			expect("ballot of "+a.name, m.ownChoice(a), a.choice)
		}
	}

	return problems
}

func (m *runningMeeting) ownChoice(elector attendee) eventv1.Choice {
	own := &apiv1.GetOwnBallotsResponse{}
	request := &apiv1.GetOwnBallotsRequest{Workspace: DSM, Session: slipsSession, Participant: elector.participant}
	m.mustSend(elector.phone, request, own)
	for _, ballot := range own.Ballots {
		if ballot.Decision == slipsVote {
			return ballot.Choice
		}
	}
	return eventv1.Choice_CHOICE_UNSPECIFIED
}

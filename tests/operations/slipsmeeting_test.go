package operations

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The meeting that runs during slipsequences_test.go.

const (
	slipsSession, slipsItem = Orari + ":sviste", Orari + ":punto-sviste"
	slipsVote               = slipsSession + ":voto"
	// slipsElectors is how many people may vote. The last never does, so that the vote stays open.
	slipsElectors = 3
)

var (
	getGroup   = &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari}
	getMeeting = &apiv1.GetSessionRequest{Workspace: DSM, Session: slipsSession}
)

type person struct {
	name, account, participant string
	phone                      *http.Client
}

type elector struct {
	person
	ballot *thing
}

type runningMeeting struct {
	model
	t          *testing.T
	random     *rand.Rand
	base       string
	operator   *http.Client
	mail       *LogBuffer
	subscriber *subscriber
	electors   []elector
	erasables  []*erasable
	pastVote   pastVote
	tally      *tally
	markers    int
}

// attempt sends a request once. Every attempt of a command has the same id.
type attempt func() (response proto.Message, err error)

// request prepares a call of the API. Without a client, the operator of the time of the attempt sends it.
func (m *runningMeeting) request(client *http.Client, request proto.Message) attempt {
	id := NewID()
	return func() (proto.Message, error) {
		response := newResponse(request)
		code, err := TryCall(cmp.Or(client, m.operator), m.base, request, response, "Tavolo-Command-Id", id)
		if code != "" || err != nil {
			return nil, fmt.Errorf("%T: refusal %q, error %v", request, code, err)
		}
		return response, nil
	}
}

func newResponse(request proto.Message) proto.Message {
	for _, method := range APIMethods() {
		if method.Descriptor.Input().FullName() == proto.MessageName(request) {
			response, _ := protoregistry.GlobalTypes.FindMessageByName(method.Descriptor.Output().FullName())
			return response.New().Interface()
		}
	}
	return nil
}

// post prepares the submission of a form.
func (m *runningMeeting) post(path string, form url.Values) attempt {
	return m.postAs(NewPhone(), path, formType, form.Encode())
}

func (m *runningMeeting) postAs(client *http.Client, path, contentType, body string) attempt {
	return func() (proto.Message, error) {
		response, page, err := Send(m.t.Context(), client, http.MethodPost, m.base+path, body,
			"Content-Type", contentType, "Origin", m.base)
		if err == nil && response.StatusCode != http.StatusOK {
			err = fmt.Errorf("POST %s: %s: %s", path, response.Status, page)
		}
		return nil, err
	}
}

const formType = "application/x-www-form-urlencoded"

// repeat repeats a request as a phone does, until the services have recovered from the last act.
func (m *runningMeeting) repeat(try attempt) proto.Message {
	m.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(PollPause) {
		response, err := try()
		if err == nil {
			return response
		}
		if time.Now().After(deadline) {
			m.t.Fatalf("%v; want success", err)
		}
	}
}

func (m *runningMeeting) send(client *http.Client, request proto.Message) proto.Message {
	m.t.Helper()
	return m.repeat(m.request(client, request))
}

// record sends commands as the operator, and waits until the views have them.
func (m *runningMeeting) record(commands ...proto.Message) {
	m.t.Helper()
	m.recordAs(m.operator, commands...)
}

func (m *runningMeeting) recordAs(client *http.Client, commands ...proto.Message) {
	m.t.Helper()
	var sequence uint64
	for _, command := range commands {
		sequence = m.send(client, command).(*commandv1.Receipt).Sequence
	}
	m.send(m.operator, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari, AtLeastSequence: sequence})
}

// newMarker returns a word that no other text has.
func (m *runningMeeting) newMarker(prefix string) string {
	m.markers++
	return fmt.Sprintf("%s%04d", prefix, m.markers)
}

var majority = &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}}

func (m *runningMeeting) open() {
	m.record(
		&commandv1.PrepareSession{Workspace: DSM, Session: slipsSession, Title: ClearText("Sviste")},
		&commandv1.ProposeItem{Workspace: DSM, Item: slipsItem, Title: ClearText("Orari")},
		&commandv1.SetAgenda{Workspace: DSM, Session: slipsSession, Items: []string{slipsItem}},
		&commandv1.OpenSession{Workspace: DSM, Session: slipsSession},
	)

	seating := &commandv1.SeatParticipants{Workspace: DSM, Session: slipsSession}
	opening := &commandv1.OpenVoting{
		Workspace: DSM, Decision: slipsVote, ClosesAt: timestamppb.New(time.Now().AddDate(0, 0, 7)),
	}
	for range slipsElectors {
		p := m.enter()
		m.watchNames(p)
		m.electors = append(m.electors, elector{p, m.watchBallot(p)})
		seating.Seats = append(seating.Seats, &eventv1.ParticipantSeated{Participant: p.participant})
		opening.Electors = append(opening.Electors, BindingElector(p.participant))
	}

	m.record(
		seating,
		&commandv1.PoseDecision{Workspace: DSM, Decision: slipsVote, Item: slipsItem, Question: ClearText("Si fa?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: slipsVote, Charter: majority},
		opening,
	)
	m.set(&thing{name: "the vote", read: readVote}, "open", lostByRestore)
}

func readVote(r *reading) string {
	for _, item := range query[*apiv1.SessionView](r, r.operator, getMeeting).Items {
		for _, decision := range item.Decisions {
			if decision.Id == slipsVote && decision.OpenedAt != nil && decision.ClosedAt == nil {
				return "open"
			}
		}
	}
	return ""
}

func (m *runningMeeting) enter() person {
	return m.enterWith(&apiv1.InviteRequest{Workspace: DSM, Initiative: Orari, Uses: 1})
}

func (m *runningMeeting) enterWith(invite *apiv1.InviteRequest) person {
	p, phone := person{name: m.newMarker("Ospite")}, NewPhone()
	invitation := m.send(m.operator, invite).(*apiv1.InvitationMade)
	entry := &apiv1.EnterRequest{Secret: invitation.Secret, Name: p.name, Constituency: "user", Id: NewID()}
	me := m.send(phone, entry).(*apiv1.MeView)

	base, _ := url.Parse(m.base)
	var cookies []string // without a jar, because a restore changes the address
	for _, c := range phone.Jar.Cookies(base) {
		cookies = append(cookies, c.Name+"="+c.Value)
	}
	p.phone = &http.Client{Transport: Cookie(strings.Join(cookies, "; ")), Timeout: time.Minute}
	p.account, p.participant = me.Account, me.Memberships[0].Participant

	return p
}

func (r *reading) me(p person) *apiv1.MeView {
	return query[*apiv1.MeView](r, p.phone, &apiv1.GetMeRequest{})
}

func (r *reading) participant(p person) *apiv1.ParticipantView {
	return FindParticipant(query[*apiv1.InitiativeView](r, r.operator, getGroup), p.participant)
}

// watch adds a thing of the record to the model.
func (m *runningMeeting) watch(name, value string, read func(*reading) string) *thing {
	return m.set(&thing{name: name, read: read}, value, lostByRestore)
}

func (m *runningMeeting) watchAccount(name, value string, read func(*reading) string) *thing {
	return m.set(&thing{name: name, read: read, inAccounts: true}, value, lostByRestore)
}

func (m *runningMeeting) watchText(marker string, request proto.Message) *thing {
	return m.watch(marker, marker, func(r *reading) string { return r.findText(request, marker) })
}

func (m *runningMeeting) watchPhone(p person) *thing {
	return m.watchAccount("name on the phone of "+p.name, p.name, func(r *reading) string { return r.me(p).Name })
}

func (m *runningMeeting) watchNames(p person) (onPhone, inGroup *thing) {
	return m.watchPhone(p),
		m.watch("name in the group of "+p.name, p.name, func(r *reading) string { return r.participant(p).Name })
}

func (m *runningMeeting) watchBallot(p person) *thing {
	return m.watch("ballot of "+p.name, "", func(r *reading) string {
		request := &apiv1.GetOwnBallotsRequest{Workspace: DSM, Session: slipsSession, Participant: p.participant}
		own, err := r.request(p.phone, request)()
		if err != nil {
			return err.Error()
		}

		for _, ballot := range own.(*apiv1.GetOwnBallotsResponse).Ballots {
			if ballot.Decision == slipsVote && ballot.Choice != eventv1.Choice_CHOICE_UNSPECIFIED {
				return ballot.Choice.String()
			}
		}
		return ""
	})
}

// giveDate answers the question of a server that doubts its clock, and returns the page that follows.
func (m *runningMeeting) giveDate(phone *http.Client, today time.Time) string {
	m.t.Helper()
	response, page, err := Send(m.t.Context(), phone, http.MethodPost, m.base+"/?lang=en",
		fmt.Sprintf("do=date&day=%d&month=%d", today.UTC().Day(), today.UTC().Month()),
		"Content-Type", formType, "Accept", "text/html", "Origin", m.base)
	if err != nil || response.StatusCode != http.StatusServiceUnavailable {
		m.t.Fatalf("answer about the date: %v, %s; want a page with status 503", err, page)
	}
	return string(page)
}

func (m *runningMeeting) castBallot() {
	voter := m.electors[m.random.IntN(slipsElectors-1)]
	choice := []eventv1.Choice{eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST}[m.random.IntN(2)]
	m.send(voter.phone, &commandv1.CastBallots{
		Workspace: DSM, Decision: slipsVote, Ballots: []*eventv1.BallotCast{{Participant: voter.participant, Choice: choice}},
	})
	m.set(voter.ballot, choice.String(), lostByRestore)
}

// goOn lets an elector vote, changes a past vote and two drawn things, and adds two of drawn kinds.
func (m *runningMeeting) goOn() {
	m.castBallot()
	m.changePastVote()
	for range min(2, len(m.erasables)) {
		m.change(m.erasables[m.random.IntN(len(m.erasables))])
	}
	for range 2 {
		m.add(m.drawKind())
	}
}

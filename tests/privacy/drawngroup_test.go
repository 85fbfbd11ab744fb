package privacy

import (
	"encoding/gob"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/bench/benchhost"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// A world gives each person who hides her side one of its sides.
type world struct {
	name  string
	sides []string
	// transcript gets the actions of the world's server, unless it is nil.
	transcript *gob.Encoder
}

var worlds = []world{
	{name: "all service users", sides: []string{"user"}},
	{name: "drawn sides", sides: []string{"user", "user", "user", "professional", "family", "psw", ""}},
	{name: "no service user", sides: []string{"professional", "family", "psw", "director"}},
	{name: "no side stated", sides: []string{""}},
}

// drawnGroup is the data folder of a stopped server with a public group, and the devices that act and read in it.
type drawnGroup struct {
	options node.Options
	// people begins with those who have no device, whose short ids are u1, u2 and so on.
	people []string
	// shownUsers and shownOthers show their sides. Each are just enough for a secret vote that counts sides.
	shownUsers, shownOthers []string
	// keptSides has the sides that are the same in all worlds: the shown ones, and the readers' own.
	keptSides map[string]string
	// hidden has the people whose sides differ between worlds. The newcomer is not among people until she joins.
	hidden               []string
	withdrawer, newcomer string

	devices    map[string]*http.Client
	idOf       map[string]string
	pseudonyms *strings.Replacer
	// readers names the devices that may not learn a hidden side.
	readers []string
	// links are the addresses that a stranger may have been sent.
	links     []string
	feedToken string
}

// membersWithoutDevice have the first places in drawnGroup.people.
const membersWithoutDevice = 12

// members are the readers who take part. Only the first shows her side.
var members = []string{"member", "hiding member", "stand-in"}

func drawnOptions() node.Options {
	return node.Options{
		Limits: WithoutRateLimits(), CheckpointInterval: time.Hour,
		Logger: slog.New(slog.DiscardHandler), Services: node.AllServices, Listen: "127.0.0.1:0",
	}
}

func prepareDrawnGroup(t *testing.T) *drawnGroup {
	t.Helper()

	const workspace = exchangeWorkspace
	now := testclock.Now().UTC().Truncate(time.Second)
	options := drawnOptions()
	options.Clock = func() time.Time { return now }
	srv := startProbedMeeting(t, options, bench.MeetingSize{People: membersWithoutDevice, Items: 1})
	g := &drawnGroup{
		options: srv.Options, people: slices.Clone(srv.Room.People), idOf: map[string]string{},
		feedToken: srv.Subscribe(`{}`).Token,
		readers: append(slices.Clone(members),
			"observer", "stranger", "subscriber", "former member", "member of another group", "member of another department"),
	}
	g.devices = map[string]*http.Client{"stranger": {}, "subscriber": {Transport: Bearer(g.feedToken)}}
	enter := func(name, workspace, initiative string, grant apiv1.Grant) {
		device := srv.Browser()
		me := device.Enter(MustCallAs[apiv1.InvitationMade](srv.Operator(),
			&apiv1.InviteRequest{Workspace: workspace, Initiative: initiative, Grant: grant}).Secret, name)
		g.devices[name], g.idOf[name] = device.Client, me.Memberships[0].Participant
	}

	if _, err := bench.OpenMeeting(t.Context(), benchhost.Node{Node: srv.Node}, 1, bench.MeetingSize{People: 1, Items: 1}); err != nil {
		t.Fatal(err)
	}
	srv.Operator().SendAll(&commandv1.OpenInitiative{Workspace: workspace, Initiative: "altro", Title: ClearText("Altro")})
	for _, name := range []string{"Alba", "Bice", "member", "hiding member", "stand-in"} {
		enter(name, workspace, exchangeGroup, apiv1.Grant_GRANT_TAKE_PART)
		g.people = append(g.people, g.idOf[name])
	}
	enter("facilitator", workspace, exchangeGroup, apiv1.Grant_GRANT_FACILITATE)
	g.people = append(g.people, g.idOf["facilitator"])
	enter("former member", workspace, exchangeGroup, apiv1.Grant_GRANT_TAKE_PART)
	enter("observer", workspace, exchangeGroup, apiv1.Grant_GRANT_READ)
	enter("administrator", workspace, "", apiv1.Grant_GRANT_ADMINISTER)
	enter("evaluator", workspace, "", apiv1.Grant_GRANT_READ)
	enter("member of another group", workspace, "altro", apiv1.Grant_GRANT_TAKE_PART)
	enter("member of another department", "riunione-1", exchangeGroup, apiv1.Grant_GRANT_FACILITATE)

	srv.Operator().SendAll(
		&commandv1.EndMembership{
			Workspace: workspace, Initiative: exchangeGroup, Participant: g.idOf["former member"], Reason: ClearText("Via."),
		},
		&commandv1.SetPublication{Workspace: workspace, Initiative: exchangeGroup, Public: true, WithPast: true},
		&commandv1.CloseSession{Workspace: workspace, Session: srv.Room.Session})
	g.declareKeptSides(srv)
	g.links, g.pseudonyms = g.makeLinks(srv), numberPeople(append(slices.Clone(g.people), g.newcomer))
	srv.Stop()

	return g
}

func (g *drawnGroup) declareKeptSides(srv *probedMeeting) {
	g.shownUsers, g.shownOthers = append(slices.Clone(g.people[:4]), g.idOf["member"]), g.people[4:9]
	g.withdrawer, g.newcomer = g.people[9], NewID()
	g.hidden = slices.Concat(g.people[9:membersWithoutDevice],
		[]string{g.idOf["Alba"], g.idOf["Bice"], g.idOf["facilitator"], g.newcomer})

	g.keptSides = map[string]string{g.idOf["hiding member"]: "user", g.idOf["stand-in"]: "family"}
	for i := range g.shownUsers {
		g.keptSides[g.shownUsers[i]], g.keptSides[g.shownOthers[i]] = "user", "professional"
	}

	for _, person := range g.people {
		side, isKept := g.keptSides[person]
		if !isKept {
			side = "researcher" // no world has it, so each records the same number of changes
		}
		srv.as(person, sideDeclared(person, side))
		srv.as(person, sideShown(person, slices.Contains(g.shownUsers, person) || slices.Contains(g.shownOthers, person)))
	}
}

func sideDeclared(person, side string) proto.Message {
	return &commandv1.DeclareCapacity{Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: person, Constituency: side}
}

func sideShown(person string, isShown bool) proto.Message {
	return &commandv1.StateConsents{
		Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: person,
		Consents: []*eventv1.ConsentStated{{Participant: person, Consent: "capacity_beside_name", Given: isShown, Version: 1}},
	}
}

func (g *drawnGroup) makeLinks(srv *probedMeeting) []string {
	const workspace, id = exchangeWorkspace, "casa:aperto"
	var receipt *commandv1.Receipt
	for _, command := range []proto.Message{
		&commandv1.PrepareSession{Workspace: workspace, Session: id, Title: ClearText("Poi")},
		&commandv1.AskDates{Workspace: workspace, Session: id, StartsAt: []*timestamppb.Timestamp{
			g.later(), timestamppb.New(g.later().AsTime().Add(time.Hour)),
		}},
		&commandv1.OpenQuestionnaire{
			Workspace: workspace, Questionnaire: id, Title: ClearText("Per tutti"), ClosesAt: g.later(),
			Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_LINK,
			Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_NUMBER, Text: ClearText("Vieni?")}},
		},
	} {
		receipt = MustCallAs[commandv1.Receipt](srv.Operator(), command)
	}

	questionnaires := MustCallAs[apiv1.ListQuestionnairesResponse](srv.Operator(), &apiv1.ListQuestionnairesRequest{
		Workspace: workspace, Questionnaire: id, AtLeastSequence: receipt.Sequence,
	})
	meeting := MustCallAs[apiv1.SessionView](srv.Operator(), &apiv1.GetSessionRequest{Workspace: workspace, Session: id})

	return []string{
		"/ask/" + workspace + "/" + id + "/" + questionnaires.Questionnaires[0].Link,
		"/when/" + workspace + "/" + id + "/" + meeting.Dates.Link,
	}
}

func (g *drawnGroup) later() *timestamppb.Timestamp {
	return timestamppb.New(g.options.Clock().Add(20 * time.Hour))
}

// drawnServer is a copy of the group's server in one world.
type drawnServer struct {
	*exchangeServer
	world string
	// sides has each person's side.
	sides      map[string]string
	devices    map[string]*http.Client
	feedToken  string
	transcript *gob.Encoder
}

func (g *drawnGroup) startCopy(t *testing.T, options node.Options, w world) *drawnServer {
	t.Helper()
	return &drawnServer{
		exchangeServer: startFromCopy(t, options), world: w.name, devices: g.devices, feedToken: g.feedToken,
		transcript: w.transcript,
	}
}

// sideOf stands for a person's side until a server replaces it with its own.
func sideOf(person string) string { return "side-of-" + person }

func (srv *drawnServer) withSides(text string) string {
	for person, side := range srv.sides {
		text = strings.ReplaceAll(text, sideOf(person), side)
	}
	return text
}

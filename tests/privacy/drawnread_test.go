package privacy

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/bench"
	"tavolo/services/tavolo/benchhost"
	"tavolo/services/tavolo/node"
	. "tavolo/tests/systemtest"
)

// drawnGroup is the data folder of a stopped server with a group of eleven, and the devices that act and read in it.
type drawnGroup struct {
	options node.Options
	// people begins with the two who exchange their sides.
	people     []string
	devices    map[string]*http.Client
	idOf       map[string]string
	pseudonyms *strings.Replacer
	// readers names the devices that may not learn a side.
	readers []string
	// links are the addresses that the holder of links has.
	links []string
}

func prepareDrawnGroup(t *testing.T) *drawnGroup {
	t.Helper()

	const workspace = exchangeWorkspace
	now := testclock.Now().UTC().Truncate(time.Second)
	options := node.Options{Clock: func() time.Time { return now }, Limits: WithoutRateLimits(), CheckpointInterval: time.Hour}
	srv := startProbedMeeting(t, options, bench.MeetingSize{People: 6, Items: 1})
	g := &drawnGroup{
		options: srv.Options, people: slices.Clone(srv.Room.People), idOf: map[string]string{},
		devices: map[string]*http.Client{"holder of links": {}},
		readers: []string{
			"member", "stand-in", "observer", "former member", "member of another group", "member of another department",
			"holder of links",
		},
	}
	enter := func(name, workspace, initiative string, grant apiv1.Grant) {
		device := srv.Browser()
		me := device.Enter(MustCallAs[apiv1.InvitationMade](srv.Operator(),
			&apiv1.InviteRequest{Workspace: workspace, Initiative: initiative, Grant: grant}).Secret, name)
		g.devices[name], g.idOf[name] = device.Client, me.Memberships[0].Participant
	}

	if _, err := bench.OpenMeeting(t.Context(), benchhost.Node{Node: srv.Node}, 1, bench.MeetingSize{People: 1, Items: 1}); err != nil {
		t.Fatal(err)
	}
	MustCallAs[commandv1.Receipt](srv.Operator(),
		&commandv1.OpenInitiative{Workspace: workspace, Initiative: "altro", Title: ClearText("Altro")})
	for _, name := range []string{"Alba", "Bice", "member", "stand-in", "former member"} {
		enter(name, workspace, exchangeGroup, apiv1.Grant_GRANT_TAKE_PART)
	}
	enter("facilitator", workspace, exchangeGroup, apiv1.Grant_GRANT_FACILITATE)
	enter("observer", workspace, exchangeGroup, apiv1.Grant_GRANT_READ)
	enter("administrator", workspace, "", apiv1.Grant_GRANT_ADMINISTER)
	enter("member of another group", workspace, "altro", apiv1.Grant_GRANT_TAKE_PART)
	enter("member of another department", "riunione-1", exchangeGroup, apiv1.Grant_GRANT_FACILITATE)
	g.people = slices.Concat([]string{g.idOf["Alba"], g.idOf["Bice"]}, g.people,
		[]string{g.idOf["member"], g.idOf["stand-in"], g.idOf["facilitator"]})

	for _, command := range []proto.Message{
		&commandv1.EndMembership{
			Workspace: workspace, Initiative: exchangeGroup, Participant: g.idOf["former member"], Reason: ClearText("Via."),
		},
		&commandv1.SetPublication{Workspace: workspace, Initiative: exchangeGroup, Public: true},
		&commandv1.CloseSession{Workspace: workspace, Session: srv.Room.Session},
	} {
		MustCallAs[commandv1.Receipt](srv.Operator(), command)
	}
	g.links, g.pseudonyms = g.makeLinks(srv), numberPeople(g.people)
	srv.Stop()

	return g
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

// drawnServer is a copy of the group's server, with the live documents that a member has open.
type drawnServer struct {
	*exchangeServer
	// sides replaces what sideOf returns.
	sides *strings.Replacer

	// insider reads all sides.
	insider *Browser

	socket     *LiveConnection
	unfollowed []string
	mu         sync.Mutex
	documents  map[string]any
}

func (g *drawnGroup) startCopy(t *testing.T, sides []string) *drawnServer {
	t.Helper()

	srv := &drawnServer{exchangeServer: startFromCopy(t, g.options), documents: map[string]any{}}
	var pairs []string
	for i, person := range g.people {
		pairs = append(pairs, sideOf(person), sides[i])
		srv.as(person, &commandv1.DeclareCapacity{
			Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: person, Constituency: sides[i],
		})
	}
	srv.sides = strings.NewReplacer(pairs...)
	srv.insider = srv.Operator()
	srv.awaitViews()

	topics := TopicsFor(g.parameters())
	memberBrowser := &Browser{Server: srv.Browser().Server, Client: g.devices["member"]}
	srv.socket = WatchTopicIn(t, memberBrowser, exchangeWorkspace, "home:casa")
	srv.unfollowed = slices.DeleteFunc(topics, func(topic string) bool { return topic == "home:casa" })
	go srv.applyPatches()

	return srv
}

func (srv *drawnServer) awaitViews() {
	srv.T.Helper()
	MustCallAs[apiv1.ListRolesResponse](srv.insider, &apiv1.ListRolesRequest{Workspace: exchangeWorkspace, CaughtUp: true})
}

func (srv *drawnServer) close() {
	_ = srv.socket.Conn.Close()
	srv.Stop()
}

// follow subscribes to the documents about everything that an accepted command has named for the first time.
func (srv *drawnServer) follow(command string) {
	srv.T.Helper()
	srv.unfollowed = slices.DeleteFunc(srv.unfollowed, func(topic string) bool {
		_, id, _ := strings.Cut(topic, ":")
		if id != exchangeGroup && !strings.Contains(command, `"`+id+`"`) {
			return false
		}

		srv.awaitViews()
		message := fmt.Appendf(nil, `{"subscribe":{"workspace":%q,"topic":%q}}`, exchangeWorkspace, topic)
		_ = srv.socket.Conn.WriteMessage(websocket.TextMessage, message) // fails once a drawn command removed the member
		return true
	})
}

// applyPatches keeps the documents up to date as a client does, until the socket closes.
func (srv *drawnServer) applyPatches() {
	type update struct {
		Topic string
		Data  any
	}
	for {
		var message struct{ Snapshot, Patch *update }
		err := srv.socket.Conn.ReadJSON(&message)

		srv.mu.Lock()
		switch {
		case err != nil:
			clear(srv.documents)
		case message.Snapshot != nil:
			srv.documents[message.Snapshot.Topic] = message.Snapshot.Data
		case message.Patch != nil:
			srv.documents[message.Patch.Topic] = mergePatch(srv.documents[message.Patch.Topic], message.Patch.Data)
		}
		srv.mu.Unlock()

		if err != nil {
			return
		}
	}
}

// mergePatch applies a JSON merge patch (RFC 7386).
func mergePatch(document, patch any) any {
	changes, isObject := patch.(map[string]any)
	if !isObject {
		return patch
	}

	merged, _ := document.(map[string]any)
	if merged == nil {
		merged = map[string]any{}
	}
	for key, change := range changes {
		if merged[key] = mergePatch(merged[key], change); change == nil {
			delete(merged, key)
		}
	}

	return merged
}

// liveDocuments leaves out the sequences, which depend on when the gateway last read a document.
func (srv *drawnServer) liveDocuments() string {
	srv.mu.Lock()
	defer srv.mu.Unlock()

	encoded, _ := json.Marshal(srv.documents) // decoded JSON can be encoded
	parts := strings.Split(string(encoded), `"sequence":"`)
	for i := 1; i < len(parts); i++ {
		parts[i] = strings.TrimLeft(parts[i], "0123456789")
	}

	return strings.Join(parts, "")
}

// source is a request that a reader can send.
type source struct{ reader, method, path, body string }

func (srv *drawnServer) fetch(device *http.Client, s source) string {
	srv.T.Helper()
	return strings.ReplaceAll(srv.Read(device, "en", s.method, s.path, s.body), srv.Node.Gateway.Addr(), "HOST")
}

var (
	// drawnSecrets matches the secrets of links that a drawn command has made a server choose.
	drawnSecrets = regexp.MustCompile(`("link": ?"|/(ask|when)/[^/]+/[^/]+/)[\w-]+`)
	// obstacles say whether a rule can be used.
	obstacles = regexp.MustCompile(`"(secretO|o)bstacle": ?"[^"]*"`)
)

// lagNotice is in the responses of a server whose views have fallen behind, which depends on the machine's load.
var lagNotice = regexp.MustCompile(`"currentUntil": ?"[^"]*", ?`)

// differ reports whether two texts differ in more than their random parts. It replaces these up to the difference.
func (x *exchange) differ(texts *[2]string) bool {
	for i, text := range texts {
		texts[i] = lagNotice.ReplaceAllString(text, "")
	}
	texts[0], texts[1] = withoutRandomParts(texts[0], texts[1], func(piece string) string {
		piece = drawnSecrets.ReplaceAllString(x.pseudonyms.Replace(piece), "LINK")
		return maskShortParts(obstacles.ReplaceAllString(piece, ""))
	})

	return texts[0] != texts[1]
}

func (g *drawnGroup) parameters() map[string][]string {
	parameters := maps.Clone(drawnIDs)
	parameters["session"] = parameters["session"][:2]
	parameters["who"] = []string{"users:strict", "constituency:professional", g.people[firstPerson], g.idOf["member"]}
	parameters["participant"] = []string{g.people[firstPerson], g.idOf["member"], g.idOf["stand-in"]}
	parameters["file"] = []string{"tavolo-data.zip", "tavolo-votes.json", "events.xes"}

	return parameters
}

// watched returns what is read after every step, because it changes with most.
func (x *exchange) watched() (sources []source) {
	const workspace = exchangeWorkspace
	requests := []proto.Message{
		&apiv1.GetInitiativeRequest{Workspace: workspace, Initiative: exchangeGroup},
		&apiv1.GetSessionRequest{Workspace: workspace, Session: exchangeSession},
		&apiv1.ListVoteRulesRequest{Workspace: workspace, Session: exchangeSession},
		&apiv1.ListWorkingGroupsRequest{Workspace: workspace, Session: exchangeSession},
		&apiv1.ListQuestionnairesRequest{Workspace: workspace, Initiative: exchangeGroup},
		&apiv1.ListRolesRequest{Workspace: workspace, Initiative: exchangeGroup},
	}
	for _, id := range []string{openVote, draftVote} {
		requests = append(requests, &apiv1.PowerRequest{Recorded: &apiv1.GetDecisionRequest{Workspace: workspace, Decision: id}})
	}
	for _, request := range requests {
		sources = append(sources, source{"stand-in", http.MethodPost, Procedure(request), protojson.Format(request)})
	}

	return append(sources, source{"stand-in", http.MethodGet, "/me/data.json", ""},
		source{"member", http.MethodGet, "/me/data.json", ""})
}

// allSources returns every request of every reader, from the contract and the routing tables, in a drawn order.
func (x *exchange) allSources() (sources []source) {
	requests := x.requestsWith(x.parameters())
	for _, reader := range x.readers {
		for _, request := range requests {
			request.reader = reader
			sources = append(sources, request)
		}
	}
	x.random.Shuffle(len(sources), func(i, j int) { sources[i], sources[j] = sources[j], sources[i] })

	return sources
}

func (x *exchange) requestsWith(parameters map[string][]string) (requests []source) {
	for _, method := range APIMethods() {
		for _, request := range RequestsFor(method.Descriptor.Input(), parameters) {
			if method.ReadOnly() {
				requests = append(requests, source{method: http.MethodPost, path: method.Procedure, body: protojson.Format(request)})
			}
		}
	}

	paths := slices.Clone(x.links)
	for _, pattern := range ReadableRoutes() {
		paths = append(paths, PathsFor(pattern, parameters)...)
	}
	for _, path := range paths {
		requests = append(requests, source{method: http.MethodGet, path: path})
	}

	slices.SortFunc(requests, func(a, b source) int { return strings.Compare(a.path+a.body, b.path+b.body) })
	return requests
}

// answersPerStep is how many answered requests are compared after a step, besides the watched ones. The next step
// continues with the next requests. With -exchanges, it is thirty times as many.
const answersPerStep = 4

func (x *exchange) compare() {
	x.t.Helper()

	x.isOver = x.isOver || x.released(x.servers[0]) != x.released(x.servers[1])
	if x.isOver {
		x.t.Logf("the meeting ends with different released figures after %s", x.history[len(x.history)-1])
		return
	}

	for _, s := range x.watched() {
		x.compareSource(s)
	}

	wanted := answersPerStep
	if *exchangeSeeds > 0 {
		wanted *= 30
	}
	for answered := 0; answered < wanted; x.sources = x.sources[1:] {
		if len(x.sources) == 0 {
			x.sources = x.allSources()
		}
		if x.compareSource(x.sources[0]) {
			answered++
		}
	}

	x.compareLiveDocuments()
}

func (x *exchange) compareSource(s source) (answered bool) {
	x.t.Helper()

	device := x.devices[s.reader]
	texts := [2]string{x.servers[0].fetch(device, s), x.servers[1].fetch(device, s)}
	if x.differ(&texts) {
		x.fail(fmt.Sprint(s.reader, " reads ", s.path, " ", strings.Join(strings.Fields(s.body), "")), texts)
	}

	return strings.HasPrefix(texts[0], statusOK)
}

// compareLiveDocuments waits until both members' documents are equal, because each server sends patches at its own pace.
func (x *exchange) compareLiveDocuments() {
	x.t.Helper()

	for deadline := time.Now().Add(TestTimeout / 4); !x.t.Failed(); time.Sleep(25 * time.Millisecond) {
		texts := [2]string{x.servers[0].liveDocuments(), x.servers[1].liveDocuments()}
		if !x.differ(&texts) {
			return
		}
		if time.Now().After(deadline) {
			x.fail("the member's live documents", texts)
		}
	}
}

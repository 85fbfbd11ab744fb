package privacy

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

// source is a request that a reader can send.
type source struct {
	reader string
	// pattern is the procedure, the route or the kind of live document.
	pattern            string
	method, path, body string
}

// methodLive is the method of a source whose path is the topic of a live document.
const methodLive = "LIVE"

func apiQuery(reader string, request proto.Message) source {
	return source{reader, Procedure(request), http.MethodPost, Procedure(request), protojson.MarshalOptions{}.Format(request)}
}

func liveDocument(reader, topic string) source {
	kind, _, _ := strings.Cut(topic, ":")
	return source{reader: reader, pattern: "live " + kind, method: methodLive, path: topic}
}

func (x *exchange) parameters() map[string][]string {
	parameters := maps.Clone(drawnIDs)
	parameters["session"], parameters["decision"] = x.sessions, x.decisions
	parameters["questionnaire"] = []string{namedQuestionnaire, yearQuestionnaire}
	parameters["participant"] = []string{x.idOf["Alba"], x.idOf["member"], x.idOf["hiding member"], x.idOf["stand-in"]}
	parameters["file"] = []string{"tavolo-data.zip", "tavolo-votes.json", "events.xes"}

	parameters["who"] = []string{"users:strict", "constituency:psw", x.idOf["Alba"], x.idOf["hiding member"]}
	member := &Browser{Server: x.servers[0].Browser().Server, Client: x.devices["member"]}
	roles := &apiv1.ListRolesResponse{}
	member.Call(&apiv1.ListRolesRequest{Workspace: exchangeWorkspace, Initiative: exchangeGroup}, roles) // refused once she has left
	for _, judged := range roles.Decisions {
		for _, role := range judged.Roles {
			if role.Participant == "" && !slices.Contains(parameters["who"], role.Who) {
				parameters["who"] = append(parameters["who"], role.Who)
			}
		}
	}

	return parameters
}

// everySource returns the queries of the contract, the addresses of the routing tables and the live documents, without a reader.
// The shortest come first.
func (x *exchange) everySource() (sources []source) {
	parameters := x.parameters()
	for _, method := range APIMethods() {
		if method.ReadOnly() {
			for _, request := range RequestsFor(method.Descriptor.Input(), parameters) {
				sources = append(sources, apiQuery("", request))
			}
		}
	}
	for _, pattern := range slices.Concat(ReadableRoutes(), x.links, []string{"/w/{workspace}/d/{decision}/why?who={who}"}) {
		for _, path := range PathsFor(pattern, parameters) {
			sources = append(sources, source{pattern: pattern, method: http.MethodGet, path: path})
		}
	}
	for _, topic := range TopicsFor(parameters) {
		sources = append(sources, liveDocument("", topic))
	}

	slices.SortFunc(sources, func(a, b source) int {
		return cmp.Or(len(a.path+a.body)-len(b.path+b.body), strings.Compare(a.path+a.body, b.path+b.body))
	})
	return sources
}

func (x *exchange) sourcesByPattern() map[string][]source {
	byPattern := map[string][]source{}
	for _, s := range x.everySource() {
		byPattern[s.pattern] = append(byPattern[s.pattern], s)
	}
	return byPattern
}

// The limits of a run without -exchanges, in which every pattern is still compared for every reader.
const (
	// requestsPerQuery exceeds the number of decisions, so it only thins out the requests that combine several subjects.
	requestsPerQuery = 44
	// addressesPerRoute is lower because pages cost more, and are made from the queries.
	addressesPerRoute = 16
	// broadestSources are never left out, because they name no subject that would narrow the answer.
	broadestSources = 4
)

// shownToTheGroup matches what has the members' view even if a facilitator opens it. The first page of the minutes
// also has her tools, so the printed forms stand for it.
var shownToTheGroup = regexp.MustCompile(`^/w/.*/(minutes/(annex|large|outside)|roles)$|^/v1/.*/(minutes|annex).*\.(md|docx|odt)$`)

// compareEverything compares each pattern. With -exchanges, every reader reads every source. Otherwise a stranger and a drawn
// member read each, and the others go on until they get an answer.
func (x *exchange) compareEverything() {
	x.t.Helper()

	x.awaitFeeds()
	byPattern := x.sourcesByPattern()

	answers := map[string]int{}
	for _, pattern := range slices.Sorted(maps.Keys(byPattern)) {
		hasAnswer := map[string]bool{}
		for i, s := range x.sample(byPattern[pattern]) {
			member := pick(x, members)
			for _, s.reader = range x.readers {
				reads := *exchangeSeeds > 0 || s.reader == member || s.reader == "stranger" || !hasAnswer[s.reader] && i < broadestSources
				if reads && x.compare(s) {
					hasAnswer[s.reader] = true
					answers[s.reader]++
				}
			}
			if s.reader = "facilitator"; shownToTheGroup.MatchString(pattern) {
				x.compare(s)
			}
		}
	}

	x.t.Logf("%d patterns gave these numbers of answers: %v", len(byPattern), answers)
	if len(answers) < len(x.readers) {
		x.t.Errorf("only these readers got answers: %v, want something to compare for each", answers)
	}
}

func (x *exchange) sample(sources []source) []source {
	limit := addressesPerRoute
	if sources[0].method == http.MethodPost {
		limit = requestsPerQuery
	}
	if *exchangeSeeds > 0 || len(sources) <= limit {
		return sources
	}

	narrower := sources[broadestSources:]
	x.random.Shuffle(len(narrower), func(i, j int) { narrower[i], narrower[j] = narrower[j], narrower[i] })
	return sources[:limit]
}

// answersPerStep is how many answered requests compareSome compares besides the usual ones. With -exchanges, it is thirty
// times as many.
const answersPerStep = 3

// compareSome compares what changes with most commands, and the next few of all sources.
func (x *exchange) compareSome() {
	x.t.Helper()

	if x.hasDiverged {
		return
	}

	const workspace = exchangeWorkspace
	x.awaitViews()
	for _, s := range []source{
		apiQuery("stand-in", &apiv1.GetInitiativeRequest{Workspace: workspace, Initiative: exchangeGroup}),
		apiQuery("stand-in", &apiv1.ListVoteRulesRequest{Workspace: workspace, Session: exchangeSession}),
		apiQuery("stand-in", &apiv1.ListWorkingGroupsRequest{Workspace: workspace, Session: exchangeSession}),
		apiQuery("stand-in", &apiv1.ListQuestionnairesRequest{Workspace: workspace, Initiative: exchangeGroup}),
		apiQuery("hiding member", &apiv1.ListRolesRequest{Workspace: workspace, Initiative: exchangeGroup}),
		apiQuery("hiding member", &apiv1.GetDecisionRequest{Workspace: workspace, Decision: pick(x, drawnIDs["decision"])}),
		liveDocument("member", "session:"+exchangeSession),
		{reader: pick(x, members), pattern: "/me/data.json", method: http.MethodGet, path: "/me/data.json"},
	} {
		x.compare(s)
	}

	wanted := answersPerStep
	if *exchangeSeeds > 0 {
		wanted *= 30
	}
	for answered := 0; answered < wanted; x.unread = x.unread[1:] {
		if len(x.unread) == 0 {
			x.unread = x.everySource()
			x.random.Shuffle(len(x.unread), func(i, j int) { x.unread[i], x.unread[j] = x.unread[j], x.unread[i] })
		}

		s := x.unread[0]
		if s.reader = pick(x, x.readers); strings.Contains(s.path, "feed") {
			x.awaitFeeds()
		}
		if x.compare(s) {
			answered++
		}
	}
}

func (x *exchange) awaitViews() {
	for _, srv := range x.servers {
		srv.do(action{Kind: actionAwaitViews})
	}
}

func (x *exchange) awaitFeeds() {
	x.awaitViews()
	for _, srv := range x.servers {
		srv.do(action{Kind: actionAwaitFeeds})
	}
}

// liveLag is how long a live document may differ, because each gateway renews it at its own pace.
const liveLag = TestTimeout / 8

// compare reads a source in the first world and in a drawn other one, or with -exchanges in all.
func (x *exchange) compare(s source) (answered bool) {
	x.t.Helper()

	if s.method == methodLive && x.devices[s.reader].Jar == nil {
		return false
	}

	servers := x.servers
	if *exchangeSeeds == 0 && len(servers) > 1 {
		servers = []*drawnServer{servers[0], pick(x, servers[1:])}
	}

	for deadline := time.Now().Add(liveLag); ; time.Sleep(PollPause) {
		var texts []string
		for _, srv := range servers {
			texts = append(texts, srv.fetch(s))
		}

		// Once the test has failed, waiting would only delay the list of differences.
		mayCatchUp := s.method == methodLive && x.found.isEmpty() && time.Now().Before(deadline)
		if !mayCatchUp || x.firstDifferenceOf(servers, texts) == nil {
			x.expectSame(s, servers, texts)
			return strings.HasPrefix(texts[0], statusOK)
		}
	}
}

var (
	// liveSequence depends on when the gateway last read a document.
	liveSequence = regexp.MustCompile(`"sequence": ?"\d+"`)
	// lagNotice is in the responses of a server whose views have fallen behind, which depends on the machine's load.
	lagNotice = regexp.MustCompile(`"currentUntil": ?"[^"]*", ?`)
)

func (srv *drawnServer) fetch(s source) string {
	srv.T.Helper()

	if s.method == methodLive {
		watch := WatchTopicIn(srv.T, &Browser{Server: srv.Browser().Server, Client: srv.devices[s.reader]}, exchangeWorkspace, s.path)
		defer watch.Conn.Close() // a device may have only 20 sockets

		watch.MayBeRefused = true
		return fmt.Sprint(statusOK, lagNotice.ReplaceAllString(liveSequence.ReplaceAllString(watch.Until("snapshot", ""), ""), ""))
	}

	return srv.do(action{Kind: actionRead, Sender: s.reader, Pattern: s.pattern, Method: s.method, Path: s.path, Body: s.body})
}

package bench

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/sample"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/gateway"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// The list of screens is derived from the routing tables and the API definition, so a new page, feed or query is
// measured without a change here. Only the web client's main screens, which send several queries, are listed
// explicitly.

// Screen is something that a reader loads: a page, a feed, a file, an API query, or a screen of the web client with all
// its queries.
type Screen struct {
	Name string
	// CoversHistory marks reports and exports. They read the whole history, so their cost may grow with it.
	CoversHistory bool

	// readers lists the kinds of users as whom the benchmark tries to load the screen. The first who has access is
	// used.
	readers  []Reader
	requests []pageRequest
	// afterBallot makes the simulated participant cast a ballot before each load of the screen.
	afterBallot bool
	// isMain marks the screens that people open most. The benchmark loads them more often, for a steadier ratio.
	isMain bool
}

// unloadable maps the name of each screen that the benchmark cannot load to the reason. None of these screens is a page
// or a feed.
var unloadable = map[string]string{
	"/v1/export/progress/{id}": "two counters that exist only while an export runs",

	"/v1/workspaces/{workspace}/coding.csv": "an export that needs a sample which evaluators have coded",

	"/w/{workspace}/s/{session}/documents/{number}": "an uploaded photo or PDF, which is sent as it is stored",

	queryName(apiv1connect.DecisionServiceGetBallotPapersProcedure): "a query about a blind vote, which is off by default",
}

// queryName returns the name of the screen for an API method: its procedure without the package.
func queryName(procedure string) string { return procedure[strings.LastIndexByte(procedure, '.')+1:] }

// WhyUnloadable returns the reason why the benchmark cannot load the screen, or "" if it can.
func (s Screen) WhyUnloadable() string { return unloadable[strings.TrimSuffix(s.Name, todaySuffix)] }

// todaySuffix is appended to the name of a benchmarked page if it shows the meeting in progress or its open vote.
const todaySuffix = ", today"

// wholeHistoryPattern matches the names of the screens that read a department's whole history, such as reports and
// exports.
var wholeHistoryPattern = regexp.MustCompile(strings.Join([]string{
	`report`, `export`, `snapshot`, `open-data`, `/me/data`, `coding`, `\{initiative\}/roles`,
	`EvidenceService/(GetFigures|ListTrends|ListShares|Compare|GetTable3|ListEvents|ListRevisions)`,
	`findings`, `ListFindings`, `ListHeadlines`, // they count all years of their period
}, "|"))

// Screens returns all screens that people and programs can load from the department.
func (d *Department) Screens() ([]Screen, error) {
	queries, err := d.queryScreens()
	screens := slices.Concat(d.clientScreens(), d.routeScreens(), queries)
	for i := range screens {
		screens[i].CoversHistory = wholeHistoryPattern.MatchString(screens[i].Name)
	}

	return screens, err
}

// clientScreens returns the screens that people open most, each with the requests that it sends.
func (d *Department) clientScreens() []Screen {
	const workspace = sample.HistoryWorkspace
	group, session := sample.HistoryGroup(1), d.room.Session

	me := pageRequest{apiv1connect.AccountServiceGetMeProcedure, &apiv1.GetMeRequest{}}
	home := pageRequest{apiv1connect.WorkspaceServiceGetHomeProcedure, &apiv1.GetHomeRequest{}}
	room := pageRequest{apiv1connect.SessionServiceGetSessionProcedure, &apiv1.GetSessionRequest{
		Workspace: workspace, Session: session, WithoutLists: true, FewSeats: true,
	}}
	ownBallots := pageRequest{apiv1connect.DecisionServiceGetOwnBallotsProcedure, &apiv1.GetOwnBallotsRequest{
		Workspace: workspace, Session: session, Participant: d.voter,
	}}
	recentGroupActivity := pageRequest{apiv1connect.InitiativeServiceGetInitiativeProcedure, &apiv1.GetInitiativeRequest{
		Workspace: workspace, Initiative: group, Recent: true,
	}}
	meetingsOfYear := pageRequest{apiv1connect.GroupServiceListGroupMeetingsProcedure, &apiv1.ListGroupMeetingsRequest{
		Workspace: workspace, Initiative: group, Page: &apiv1.ListPage{Year: uint32(d.history.LastYear), Size: 200},
	}}
	signals := pageRequest{apiv1connect.EvidenceServiceGetSignalsProcedure, &apiv1.GetSignalsRequest{
		Workspace: workspace, Initiative: group, Participant: d.voter, Recent: true,
	}}
	findings := pageRequest{apiv1connect.EvidenceServiceListFindingsProcedure, &apiv1.ListFindingsRequest{
		Workspace: workspace, Latest: findingsShown, WithQuestions: true,
	}}

	screen := func(name string, reader Reader, requests ...pageRequest) Screen {
		return Screen{Name: name, readers: []Reader{reader}, requests: requests, isMain: true}
	}
	ballotScreen := screen("one ballot, with the room and a home page", Participant, room, home)
	ballotScreen.afterBallot = true

	return []Screen{
		screen("home of a participant", Participant, me, home),
		screen("home of an administrator", Administrator, me, home),
		screen("/me", Participant, me, recentGroupActivity, signals),
		screen("room of a participant", Participant, me, room, ownBallots, recentGroupActivity),
		screen("form for a past meeting", Facilitator, me, recentGroupActivity, meetingsOfYear),
		screen("findings", Evaluator, me, findings),
		screen("/public, for anyone", Anyone, pageRequest{path: "/public"}),
		screen("/public/{workspace}, for anyone", Anyone, pageRequest{path: "/public/" + workspace}),
		ballotScreen,
	}
}

// findingsShown is how many findings of a kind the client shows at first.
const findingsShown = 5

// sampleValues maps the name of each route wildcard and query field to a value that the benchmark fills in. The session
// and the decision are those of the last imported meeting.
func (d *Department) sampleValues() map[string]string {
	group, session, year := sample.HistoryGroup(1), d.history.LastSession(1), strconv.Itoa(d.history.LastYear)
	return map[string]string{
		"workspace": sample.HistoryWorkspace, "initiative": group, "session": session, "decision": session + ":d1",
		"item": d.room.Item, "questionnaire": group + ":q" + year, "jointdocument": group + ":t" + year,
		"question": "q2", "passage": "1", "task": "1", "participant": d.voter, "who": evidence.Strict, "words": "orari",
		"file": "tavolo-data.zip", "link": linkSecret, "number": "1",
		"token": "expired", // the page behind a notification's link also loads with an unknown token
		"text":  "Verbale del 5 marzo 2026\nPresenti: Ada Rossi, Bruno Neri.\nSi approva l'apertura del sabato.",
	}
}

var (
	wildcardPattern = regexp.MustCompile(`\{(\w+)\}`)
	// allReaders lists the kinds of users in the order in which the benchmark tries them, to find one who may load a
	// screen.
	allReaders = []Reader{Facilitator, Participant, Evaluator, Administrator, Association, operator}
)

// sessionOverride names the session to use for all routes whose pattern contains text. Those routes need a state that
// no imported session has, such as an open date poll.
type sessionOverride struct{ text, session string }

func (s sessionOverride) matches(pattern string) bool { return strings.Contains(pattern, s.text) }

var sessionOverrides = []sessionOverride{
	{"/when/", nextSession}, {"/confirm/", endedSession},
	{"{session}/influence", endedSession}, {"{session}/themes", endedSession},
}

// routeScreens returns a screen for each page, file and feed. A page about a meeting or a decision appears twice: once
// for a past meeting, and once for the meeting in progress.
func (d *Department) routeScreens() (screens []Screen) {
	add := func(name, pattern string, values map[string]string, readers ...Reader) {
		path := wildcardPattern.ReplaceAllStringFunc(pattern, func(wildcard string) string {
			return values[strings.Trim(wildcard, "{}")]
		})
		screens = append(screens, Screen{Name: name, readers: readers, requests: []pageRequest{{path: path}}})
	}

	pastValues, runningValues := d.sampleValues(), d.sampleValues()
	runningValues["session"], runningValues["decision"] = d.room.Session, d.vote
	for _, pattern := range readableRoutes() {
		// Some routes work only with a particular session, such as one with an open date poll.
		if i := slices.IndexFunc(sessionOverrides, func(s sessionOverride) bool { return s.matches(pattern) }); i >= 0 {
			values, session := d.sampleValues(), sessionOverrides[i].session
			values["session"], values["decision"] = session, session+":d1"
			add(pattern, pattern, values, allReaders...)
			continue
		}

		add(pattern, pattern, pastValues, allReaders...)
		isAboutMeeting := strings.Contains(pattern, "{session}") || strings.Contains(pattern, "{decision}")
		isCalendarFile := strings.HasSuffix(pattern, ".ics") // needs a planned date, which the running meeting lacks
		if isAboutMeeting && !isCalendarFile {
			add(pattern+todaySuffix, pattern, runningValues, allReaders...)
		}
	}

	const decisionPage = "/w/{workspace}/d/{decision}/page"
	add(decisionPage+", for anyone", decisionPage, pastValues, Anyone)

	return screens
}

// fixedFeedLength is a query string that fixes the length of a feed, so that short and long histories are comparable.
// Without a limit, a feed would contain the whole freshly imported history.
const fixedFeedLength = "?limit=20"

// readableRoutes returns the route patterns of all pages, files and feeds. They are sorted, so that every run loads
// them in the same order; that matters because the first feed fills a cache for the others.
func readableRoutes() []string {
	patterns := []string{
		"/me/data.html", "/me/data.json", "/v1/workspaces/{workspace}/initiatives/{initiative}/tasks.ics",
		"/v1/workspaces/{workspace}/sessions/{session}.ics", "/v1/feeds/keys", "/feeds/sample.atom", "/feeds/sample.json",
	}
	for _, route := range gateway.PageRoutes(true) { // true includes the pages for stored documents
		if route.Get != nil {
			patterns = append(patterns, route.Path)
		}
	}

	collect := func(pattern string, _ reply.Handler) {
		patterns = append(patterns, strings.TrimPrefix(pattern, "GET "))
	}
	new(files.Files).ExportRoutes(collect)
	new(files.Files).PublicFeedRoutes(collect)
	new(files.Files).CheckpointRoutes(collect)
	for _, feed := range access.ProgramFeeds {
		patterns = append(patterns, "/v1/feeds/"+feed)
	}

	for i, pattern := range patterns {
		if IsFeed(pattern) {
			patterns[i] += fixedFeedLength
		}
		if pattern == "/v1/export/{file}" {
			patterns[i] += "?departments=" + sample.HistoryWorkspace
		}
	}

	slices.Sort(patterns)
	return patterns
}

var feedPathPattern = regexp.MustCompile(`/feed\.(atom|json)|/feeds/(atom|json|entries)`)

// IsFeed reports whether a screen, by its name, is a feed of decisions.
func IsFeed(name string) bool { return feedPathPattern.MatchString(name) }

// queryScreens returns a benchmark screen for each query of the API. Each request is filled with sample ids, so that it
// selects as little data as possible.
func (d *Department) queryScreens() (screens []Screen, err error) {
	methods, err := rpc.Methods()
	if err != nil {
		return nil, err
	}

	values := d.sampleValues()
	for _, method := range methods {
		if !method.ReadOnly() {
			continue
		}

		request := dynamicpb.NewMessage(method.Descriptor.Input())
		fillRequest(request, values)
		screens = append(screens, Screen{
			Name: queryName(method.Procedure), readers: allReaders,
			requests: []pageRequest{{method.Procedure, request}},
		})
	}

	return screens, nil
}

// fillRequest sets each string field of a request whose name is a key in values. It also sets the fields that limit a
// response to recent data, as the web client does, and fills nested requests in the same way.
func fillRequest(request protoreflect.Message, values map[string]string) {
	fields := request.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		value, hasValue := values[string(field.Name())]

		switch {
		case field.IsList() || field.IsMap(): // left empty
		case hasValue && field.Kind() == protoreflect.StringKind:
			request.Set(field, protoreflect.ValueOfString(value))
		case field.Name() == "recent" && field.Kind() == protoreflect.BoolKind:
			request.Set(field, protoreflect.ValueOfBool(true))
		case field.Name() == "latest" && field.Kind() == protoreflect.Uint32Kind:
			request.Set(field, protoreflect.ValueOfUint32(findingsShown))
		case field.Name() == "since" && field.Message() != nil:
			request.Set(field, protoreflect.ValueOfMessage(timestamppb.New(time.Now().Add(-time.Minute)).ProtoReflect()))
		case field.Message() != nil && strings.HasSuffix(string(field.Message().Name()), "Request"):
			fillRequest(request.Mutable(field).Message(), values)
		}
	}
}

// Loaded describes the responses to the requests of a screen.
type Loaded struct {
	// Bytes is their size before compression.
	Bytes int
	// Correlations are the ids that the services log with each request.
	Correlations []string
}

// ErrNoReader means that a screen was refused to every reader, usually because the department lacks the data that it
// shows.
var ErrNoReader = errors.New("the server refused this screen to every kind of user")

// Load sends the requests of a screen. It tries the screen's readers (kinds of users) in order, until the server
// accepts one. Refused readers are removed from the screen, so that later calls skip them.
func (d *Department) Load(ctx context.Context, screen *Screen) (loaded Loaded, err error) {
	for ; len(screen.readers) > 0; screen.readers = screen.readers[1:] {
		if loaded, err = d.loadAs(ctx, screen.readers[0], screen); !errors.Is(err, errRefused) {
			return loaded, err
		}
	}

	return loaded, fmt.Errorf("%w; last refusal: %w", ErrNoReader, err)
}

// loadAs sends the requests of a screen as the given kind of user, and adds up the sizes of the responses.
func (d *Department) loadAs(ctx context.Context, reader Reader, screen *Screen) (loaded Loaded, err error) {
	if screen.afterBallot {
		if err := d.CastBallot(ctx); err != nil {
			return loaded, err
		}
	}

	for _, request := range screen.requests {
		body, err := encodeRequest(request.message)
		if err != nil {
			return loaded, err
		}

		answer, err := d.send(ctx, reader, request.path, body, keepCompressed)
		if err != nil {
			return loaded, err
		}
		loaded.Bytes += answer.uncompressedSize
		loaded.Correlations = append(loaded.Correlations, answer.correlation)
	}

	return loaded, nil
}

// encodeRequest returns the body of a request, which is nil for a nil message.
func encodeRequest(message proto.Message) ([]byte, error) {
	if message == nil {
		return nil, nil
	}
	return protojson.Marshal(message)
}

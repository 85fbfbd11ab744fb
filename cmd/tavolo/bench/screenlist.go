package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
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

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/web/pages"
)

// The list of resources is derived from the routing tables and the API definition, so a new page, feed or query is
// measured without a change here. Only the web client's main pages, which send several queries, are listed explicitly.

// Resource is something that a user loads over HTTP: an HTML page, a feed, a file, an API query, or a page of the web
// client with all its queries.
type Resource struct {
	Name string
	// Path is the address of a resource that stands for a route, and otherwise empty.
	Path string
	// CoversHistory marks reports and exports. They read the whole history, so their cost may grow with it.
	CoversHistory bool

	// userKinds lists the simulated users who try to load the resource, in order. The first who has access is used.
	userKinds []UserKind
	requests  []benchRequest
	// afterBallot makes the simulated participant cast a ballot before each load of the resource.
	afterBallot bool
	// isOfOneYear marks a tab or a report about the last year alone.
	isOfOneYear bool
	// afterChange is like afterBallot, but the time of the ballot is not measured.
	afterChange bool
	// isGone marks a resource that exists only for a moment, so that the server responds with "not found".
	isGone bool
	// isFrequentlyUsed marks the pages that people open most. The benchmark loads them more often, to reduce noise.
	isFrequentlyUsed bool
}

func queryName(procedure string) string { return procedure[strings.LastIndexByte(procedure, '.')+1:] }

// todaySuffix distinguishes the benchmark of a page about today's running meeting from the same page about a past one.
const todaySuffix = ", today"

// reportNamePattern matches the names of the resources that read a department's whole history, such as reports and
// exports.
var reportNamePattern = regexp.MustCompile(strings.Join([]string{
	`report`, `export`, `open-data`, `/me/data`, `coding`, `\{initiative\}/roles`,
	`EvidenceService/(GetTable3|ListEvents|ListRevisions)`,
	`figures\.txt`, `/audit`, `/territory`, `/table3`, `^/public/\{workspace\}/figures`,
	`ListFindings`, `ListEvaluatedDecisions`, `ListHeadlines`, `GetFacts`, `ListPersonRoles`, `GetPeopleTable`, // they count all years of their period
	`/erase\b`, `ListWordings`, // they offer every version of a group's texts
}, "|"))

// Resources returns every page, feed, file and API query that the server offers. It recognizes reports and exports by
// their names, and marks them with CoversHistory.
func (d *DepartmentServer) Resources() ([]Resource, error) {
	queries, err := d.queryResources()
	resources := slices.Concat(d.webClientResources(), d.routeResources(), queries, d.yearResources())
	for i := range resources {
		resources[i].CoversHistory = reportNamePattern.MatchString(resources[i].Name)
	}

	return resources, err
}

func (d *DepartmentServer) webClientResources() []Resource {
	const workspace = sampledata.HistoryWorkspace
	group, session := sampledata.HistoryGroup(1), d.meeting.Session

	me := benchRequest{apipath.AccountServiceGetMe, &apiv1.GetMeRequest{}}
	home := benchRequest{apipath.WorkspaceServiceGetHome, &apiv1.GetHomeRequest{AsShown: true}}
	meetingRequest := benchRequest{apipath.SessionServiceGetSession, &apiv1.GetSessionRequest{
		Workspace: workspace, Session: session, WithoutLists: true, FewSeats: true,
	}}
	ownBallots := benchRequest{apipath.DecisionServiceGetOwnBallots, &apiv1.GetOwnBallotsRequest{
		Workspace: workspace, Session: session, Participant: d.participantID,
	}}
	recentGroupActivity := benchRequest{apipath.InitiativeServiceGetInitiative, &apiv1.GetInitiativeRequest{
		Workspace: workspace, Initiative: group, Recent: true,
	}}
	meetingsOfYear := benchRequest{apipath.GroupServiceListGroupMeetings, &apiv1.ListGroupMeetingsRequest{
		Workspace: workspace, Initiative: group, Page: &apiv1.ListPage{Year: uint32(d.history.LastYear), Size: 200},
	}}
	// "Signals" are signs that something keeps a participant from taking part.
	obstaclesRequest := benchRequest{apipath.EvidenceServiceGetSignals, &apiv1.GetSignalsRequest{
		Workspace: workspace, Initiative: group, Participant: d.participantID, Recent: true,
	}}

	newResource := func(name string, userKind UserKind, requests ...benchRequest) Resource {
		return Resource{Name: name, userKinds: []UserKind{userKind}, requests: requests, isFrequentlyUsed: true}
	}
	ballotAndReload := newResource("one ballot, with the room and a home page", Participant, meetingRequest, home)
	ballotAndReload.afterBallot = true

	return []Resource{
		newResource("home of a participant", Participant, me, home),
		newResource("home of an administrator", Administrator, me, home),
		newResource("/me", Participant, me, recentGroupActivity, obstaclesRequest),
		newResource("room of a participant", Participant, me, meetingRequest, ownBallots, recentGroupActivity),
		newResource("form for a past meeting", Facilitator, me, recentGroupActivity, meetingsOfYear),
		newResource("/public, for anyone", Anyone, benchRequest{path: "/public"}),
		newResource("/public/{workspace}, for anyone", Anyone, benchRequest{path: "/public/" + workspace}),
		ballotAndReload,
	}
}

// yearResources returns the tabs and the report of the last year, as loaded again and as loaded directly after a change.
func (d *DepartmentServer) yearResources() (resources []Resource) {
	period := fmt.Sprintf("?from=%[1]d-01-01&to=%[1]d-12-31", d.history.LastYear)
	for _, page := range evaluationPages {
		resource := Resource{
			Name: "one year: " + page, userKinds: []UserKind{Evaluator}, isOfOneYear: true,
			requests: []benchRequest{{path: "/w/" + sampledata.HistoryWorkspace + page + period}},
		}
		changed := resource
		changed.Name, changed.afterChange = resource.Name+", after a change", true
		resources = append(resources, resource, changed)
	}
	return resources
}

var evaluationPages = []string{"/audit", "/audit/people", "/audit/decisions", "/audit/groups", "/audit/data", "/report"}

// findingsShown is how many findings of a kind the tab Decisions names at first.
const findingsShown = 3

// sampleValues returns example values for route wildcards and API request fields, by name. The session and the decision
// are those of the last imported meeting. "who" selects a definition of service users, and "words" is a search term.
func (d *DepartmentServer) sampleValues() map[string]string {
	group, session, year := sampledata.HistoryGroup(1), d.history.LastSession(1), strconv.Itoa(d.history.LastYear)
	return map[string]string{
		"workspace": sampledata.HistoryWorkspace, "initiative": group, "session": session, "decision": session + ":d1",
		"item": d.meeting.Item, "questionnaire": group + ":q" + year, "jointdocument": group + ":t" + year,
		"question": "q2", "passage": "1", "task": "1", "participant": d.participantID, "who": evidence.Strict,
		"words": "orari", "file": "tavolo-data.zip", "link": linkSecret, "number": "1", "topic": "name",
		"list": "macro5", "code": "centre", "letter": letterID, "citation": d.citation,
		"token": "expired", // the page behind a notification's link also loads with an unknown token
		"text":  "Verbale del 5 marzo 2026\nPresenti: Ada Rossi, Bruno Neri.\nSi approva l'apertura del sabato.",
	}
}

var (
	wildcardPattern = regexp.MustCompile(`\{(\w+)\}`)
	// allUserKinds lists the kinds of users in the order in which the benchmark tries them, to find one who may load a
	// resource.
	allUserKinds = []UserKind{Facilitator, Participant, Evaluator, Administrator, Association, Operator}
)

// sessionOverride assigns a particular session to the routes that match routeSubstring. These routes need a state that
// no imported session has, such as an open date poll.
type sessionOverride struct{ routeSubstring, session string }

func (s sessionOverride) matches(pattern string) bool {
	return strings.Contains(pattern, s.routeSubstring)
}

var sessionOverrides = []sessionOverride{
	{"/when/", nextSession}, {"/confirm/", endedSession}, {"{decision}/reason", endedSession},
	{"{session}/influence", endedSession}, {"{session}/themes", endedSession}, {"/minutes/send", endedSession},
	{"/documents/{number}", runningSession},
}

// A page about a meeting or a decision appears twice: once for a past meeting, and once for the meeting in progress.
func (d *DepartmentServer) routeResources() (resources []Resource) {
	add := func(name, pattern string, values map[string]string, userKinds ...UserKind) {
		path := wildcardPattern.ReplaceAllStringFunc(pattern, func(wildcard string) string {
			return values[strings.Trim(wildcard, "{}")]
		})
		isProgress := strings.HasPrefix(pattern, "/v1/export/progress/")
		switch {
		case isProgress:
			path += NewCommandID()
		case strings.HasSuffix(pattern, "/coding.csv"):
			path += "?" + d.codedSample
		}

		resources = append(resources, Resource{
			Name: name, Path: path, userKinds: userKinds, requests: []benchRequest{{path: path}}, isGone: isProgress,
		})
	}

	pastMeetingParams, runningMeetingParams := d.sampleValues(), d.sampleValues()
	runningMeetingParams["session"], runningMeetingParams["decision"] = d.meeting.Session, d.voteID
	for _, pattern := range allGETRoutes() {
		// Some routes work only with a particular session, such as one with an open date poll.
		if i := slices.IndexFunc(sessionOverrides, func(s sessionOverride) bool { return s.matches(pattern) }); i >= 0 {
			values, session := d.sampleValues(), sessionOverrides[i].session
			values["session"], values["decision"] = session, session+":d1"
			add(pattern, pattern, values, allUserKinds...)
			continue
		}

		add(pattern, pattern, pastMeetingParams, allUserKinds...)
		isAboutMeeting := strings.Contains(pattern, "{session}") || strings.Contains(pattern, "{decision}")
		isCalendarFile := strings.HasSuffix(pattern, ".ics") // needs a planned date, which the running meeting lacks
		if isAboutMeeting && !isCalendarFile {
			add(pattern+todaySuffix, pattern, runningMeetingParams, allUserKinds...)
		}
	}

	const decisionPage = "/w/{workspace}/d/{decision}/page"
	for _, filter := range []string{"q=orari", "state=done", "q=zattera"} { // no decision has the last word
		add("/public/feed.atom?"+filter, "/public/feed.atom"+fixedFeedLength+"&"+filter, nil, Anyone)
	}
	add(decisionPage+", for anyone", decisionPage, pastMeetingParams, Anyone)

	return resources
}

// fixedFeedLength is a query string that fixes the length of a feed, so that short and long histories are comparable.
// Without a limit, a feed would contain the whole freshly imported history.
const fixedFeedLength = "?limit=20"

// allGETRoutes returns the patterns of all GET routes: pages, files and feeds. It adds query strings that limit feeds
// to a fixed length, and the export to the sample department. The patterns are sorted, so that every run loads them in
// the same order; that matters because the first feed fills a cache for the others.
func allGETRoutes() []string {
	patterns := []string{
		"/me/data.html", "/me/data.json", "/v1/workspaces/{workspace}/initiatives/{initiative}/tasks.ics",
		"/v1/workspaces/{workspace}/sessions/{session}.ics", "/feeds/sample.atom", "/feeds/sample.json",
	}
	for _, route := range pages.Routes(true) {
		if route.Get != nil {
			patterns = append(patterns, route.Path)
		}
	}

	collect := func(pattern string, _ reply.Handler) {
		if path, isGET := strings.CutPrefix(pattern, "GET "); isGET {
			patterns = append(patterns, path)
		}
	}
	new(files.Files).ExportRoutes(collect)
	new(files.Files).OpenDataRoutes(collect)
	new(files.Files).PublicFeedRoutes(collect)
	new(files.Files).CheckpointRoutes(collect)
	for _, feed := range access.APITokenFeeds {
		patterns = append(patterns, "/v1/feeds/"+feed)
	}

	for i, pattern := range patterns {
		if IsFeed(pattern) {
			patterns[i] += fixedFeedLength
		}
		if pattern == "/v1/export/{file}" {
			patterns[i] += "?departments=" + sampledata.HistoryWorkspace
		}
	}

	slices.Sort(patterns)
	return patterns
}

var feedPathPattern = regexp.MustCompile(`/feed\.(atom|json)|/entries\.json|/feeds/(atom|json|entries)`)

// IsFeed reports whether name, a route pattern or URL path, belongs to a feed of decisions.
func IsFeed(name string) bool { return feedPathPattern.MatchString(name) }

// queryResources returns a benchmark resource for each query of the API. Each request is filled with sample ids, so
// that it selects as little data as possible.
func (d *DepartmentServer) queryResources() (resources []Resource, err error) {
	methods, err := rpc.Methods()
	if err != nil {
		return nil, err
	}

	for _, method := range methods {
		if !method.ReadOnly() {
			continue
		}

		values := d.sampleValues()
		if method.Procedure == apipath.DecisionServiceGetBallotPapers {
			values["decision"] = blindVote
		}

		request := dynamicpb.NewMessage(method.Descriptor.Input())
		fillRequest(request, values)
		resources = append(resources, Resource{
			Name: queryName(method.Procedure), userKinds: allUserKinds,
			requests: []benchRequest{{method.Procedure, request}},
		})
	}

	return resources, nil
}

const previewedMinutes = `format: tavolo-minutes/1
department: {id: preview}
initiative: {id: preview}
session: {id: preview, opened_at: 2024-03-05T16:00:00+01:00, closed_at: 2024-03-05T18:00:00+01:00}
participants: [{id: u1, constituency: user}, {id: p1, constituency: professional}]
items:
  - id: orari
    decisions:
      - id: sabato
        charter: {rule: {method: majority, threshold: majority, base: cast, tie: defer}}
        electorate:
          - {participant: u1, standing: binding_vote, ballot: for}
          - {participant: p1, standing: binding_vote, ballot: for}
`

func fillRequest(request protoreflect.Message, values map[string]string) {
	fields := request.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		value, hasValue := values[string(field.Name())]

		switch {
		case field.IsList() || field.IsMap():
		case hasValue && field.Kind() == protoreflect.StringKind:
			request.Set(field, protoreflect.ValueOfString(value))
		case field.Name() == "file" && field.Kind() == protoreflect.BytesKind:
			request.Set(field, protoreflect.ValueOfBytes([]byte(previewedMinutes)))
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

// LoadResult summarizes the HTTP responses from loading one resource.
type LoadResult struct {
	// Bytes is the total size of the response bodies, before compression.
	Bytes int
	// CorrelationIDs has the correlation id of each request, which the services log.
	CorrelationIDs []string
}

// ErrRefusedToAll means that the server refused a page to every simulated user, usually because the data that the page
// shows does not exist.
var ErrRefusedToAll = errors.New("the server refused the page to every simulated user")

// Load sends the requests of a resource. It tries each kind of user in order, until the server accepts one. It removes
// the refused kinds from resource.userKinds, so that later calls skip them.
func (d *DepartmentServer) Load(ctx context.Context, resource *Resource) (loaded LoadResult, err error) {
	for ; len(resource.userKinds) > 0; resource.userKinds = resource.userKinds[1:] {
		if loaded, err = d.loadAs(ctx, resource.userKinds[0], resource); !errors.Is(err, ErrRefused) {
			return loaded, err
		}
	}

	return loaded, fmt.Errorf("%w; error for the last user: %w", ErrRefusedToAll, err)
}

func (d *DepartmentServer) loadAs(
	ctx context.Context, userKind UserKind, resource *Resource,
) (loaded LoadResult, err error) {
	if resource.afterBallot {
		if err := d.CastBallot(ctx); err != nil {
			return loaded, err
		}
	}

	for _, request := range resource.requests {
		body, err := encodeRequest(request.message)
		if err != nil {
			return loaded, err
		}

		answer, err := d.send(ctx, userKind, request.path, body, keepGzipped)
		if err != nil && (!resource.isGone || answer.status != http.StatusNotFound) {
			return loaded, err
		}
		loaded.Bytes += answer.uncompressedSize
		loaded.CorrelationIDs = append(loaded.CorrelationIDs, answer.correlation)
	}

	return loaded, nil
}

func encodeRequest(message proto.Message) ([]byte, error) {
	if message == nil {
		return nil, nil
	}
	return protojson.Marshal(message)
}

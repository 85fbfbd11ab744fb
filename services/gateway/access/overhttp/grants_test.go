package overhttp

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/tests/gatewaytest"
)

// A grant applies only to the initiative or workspace for which it was given.
func TestGrantsApplyOnlyWhereGiven(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
		{Id: "dsm", Initiatives: []*apiv1.InitiativeSummary{{Id: "altro"}, {Id: "orari"}}},
		{Id: "sud", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari"}}},
		{Id: "vuoto"},
	}})

	// Each of these may do what the one before may.
	const member, facilitator, administrator, none = 0, 1, 2, 3
	browsers := [][]string{
		member:        server.SignIn("member", Member(TakePart, "me")),
		facilitator:   server.SignIn("facilitator", Member(Facilitate, "r"), Member(Read, "", "altro")),
		administrator: server.SignIn("administrator", Member(Administer, "", "")),
	}
	withoutGrant, expired := server.SignIn("nowhere"), []string{"Cookie", "tavolo-device=gone", "Origin", server.URL("")}

	for _, test := range []struct {
		procedure, fields string
		firstPermitted    int
	}{
		{apipath.InitiativeServiceGetInitiative, inGroup, member},
		{apipath.InitiativeServiceGetInitiative, `"workspace":"dsm","initiative":"altro"`, facilitator},
		{apipath.InitiativeServiceGetInitiative, `"workspace":"sud","initiative":"orari"`, none},
		{apipath.SessionServiceGetSession, inSession, member},
		{apipath.RoleServiceListRoles, inGroup, member},
		{apipath.RoleServiceListRoles, inGroup + `,"decision":"altro:s:d"`, facilitator},
		{apipath.RoleServiceListRoles, `"workspace":"dsm"`, administrator},
		{apipath.RoleServiceListRoles, ``, none},
		{apipath.RoleServiceSummariseRoles, `"decisions":{"workspace":"dsm"}`, administrator},
		{apipath.RoleServicePower, ``, member},
		{apipath.SessionServiceOpenSession, inSession, facilitator},
		{apipath.SessionServiceOpenSession, `"workspace":"dsm","session":"altro:s"`, administrator},
		{apipath.DecisionServicePoseDecision, inDecision + `,"item":"altro:i"`, administrator},
		{apipath.InitiativeServiceOpenInitiative, `"workspace":"dsm","initiative":"nuova"`, administrator},
		{apipath.WorkspaceServiceFoundWorkspace, `"workspace":"nuovo"`, none},
		{apipath.AccountServiceInvite, `"workspace":"dsm","initiative":"altro"`, administrator},
	} {
		for _, browser := range browsers[test.firstPermitted:] {
			post(server, test.procedure, test.fields, browser).WantCode("")
		}
		for _, browser := range append([][]string{withoutGrant}, browsers[:test.firstPermitted]...) {
			post(server, test.procedure, test.fields, browser).WantCode(notPermitted)
		}
		for _, browser := range [][]string{Anonymous, expired} {
			post(server, test.procedure, test.fields, browser).WantRefusal(http.StatusUnauthorized, "account/signed-out")
		}
	}

	for caller, want := range []string{"dsm: orari", "dsm: altro orari", "dsm: altro orari"} {
		list := &apiv1.ListWorkspacesResponse{}
		body := post(server, apipath.WorkspaceServiceListWorkspaces, ``, browsers[caller]).Body
		if err := protojson.Unmarshal([]byte(body), list); err != nil {
			t.Fatal(err)
		}

		var ids []string
		for _, workspace := range list.Workspaces {
			ids = append(ids, workspace.Id+":")
			for _, initiative := range workspace.Initiatives {
				ids = append(ids, initiative.Id)
			}
		}
		if got := strings.Join(ids, " "); got != want {
			t.Errorf("workspaces for %v = %q, want %q", browsers[caller], got, want)
		}
	}
}

func TestMembersAreRefusedFiguresBySide(t *testing.T) {
	t.Parallel()

	const code = "evidence/figures-by-side"
	server := Start(t)
	member := server.SignIn("member", Member(TakePart, "me"), Member(Facilitate, "r", "altro"))
	facilitator := server.SignIn("facilitator", Member(Facilitate, "r"))

	for procedure, fields := range map[string]string{
		apipath.HeadlineServiceListHeadlines: inGroup, apipath.HeadlineServiceListEvaluatedDecisions: inGroup,
		apipath.FactServiceGetFacts: inGroup, apipath.HeadlineServiceListYears: inGroup, apipath.EvidenceServiceListRoleLedger: inGroup,
		apipath.EvidenceServiceListFindings: inGroup, apipath.RoleServiceListPersonRoles: inGroup,
		apipath.RoleServiceGetPeopleTable: inGroup, apipath.RoleServiceSummariseRoles: `"decisions":{` + inGroup + `}`,
	} {
		post(server, procedure, fields, member).WantRefusal(http.StatusForbidden, code)
		post(server, procedure, fields, facilitator).WantCode("")
	}

	// These two cover a whole department, in which a person can hold a member's grant too.
	memberOfDepartment := server.SignIn("everywhere", Member(TakePart, "", ""))
	for _, procedure := range []string{apipath.EvidenceServiceGetTable3, apipath.EvidenceServiceListRevisions} {
		post(server, procedure, `"workspace":"dsm"`, memberOfDepartment).WantRefusal(http.StatusForbidden, code)
	}
}

// A change with a cookie needs an origin, which must be one of Tavolo's own pages. A query typed into the address bar
// needs none.
func TestCookieIsAcceptedOnlyFromTavolosPages(t *testing.T) {
	t.Parallel()

	server := Start(t)
	cookie, origin := server.SignIn("giulia", Member(Facilitate, "g"))[:2], server.URL("")
	for _, test := range []struct {
		code    string
		headers []string
	}{
		{"", []string{"Origin", origin}},
		{"", []string{"Origin", origin, "Sec-Fetch-Site", "same-origin"}},
		{"gateway/cross-origin", []string{"Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site"}},
		{"gateway/cross-origin", []string{"Origin", "https://evil.example"}},
		{"gateway/cross-origin", nil},
		{"account/token-unknown", []string{"Origin", origin, "Authorization", "Bearer x"}},
		{"account/token-unknown", []string{"Origin", origin, "Authorization", "Basic " + OperatorToken}},
	} {
		post(server, apipath.SessionServiceOpenSession, inSession, slices.Concat(cookie, test.headers)).
			WantCode(test.code)
	}

	server.WantCommands(2)
	server.Get("/v1/workspaces/dsm/initiatives/orari", cookie...).WantOK()
}

func TestSignOutTakesEffectAtOnce(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.SetSession("uno", 5)
	anna, giulia := server.SignIn("anna", Member(TakePart, "me")), server.SignIn("giulia", Member(Facilitate, "g"))
	annasSocket, giuliasSocket := server.Dial(anna...), server.Dial(giulia...)
	for _, socket := range []*Socket{annasSocket, giuliasSocket} {
		socket.Subscribe(SessionTopic)
		socket.Expect("snapshot", SessionTopic, "5", SessionJSON("uno", 5))
	}

	server.SignOut("anna")
	annasSocket.ExpectClose(4001)
	server.Get("/v1/workspaces", anna...).WantRefusal(http.StatusUnauthorized, "account/signed-out")

	server.SetSession("due", 6)
	server.Announce("dsm", "orari", 6)
	giuliasSocket.Expect("patch", SessionTopic, "6", SessionPatch("due", 6))
}

// For ballots, the gateway caches who uses a personal device until the people service announces a change. It never
// caches the caller of a shared device, which signs people out by itself.
func TestCallersOfPersonalDevicesAreCached(t *testing.T) {
	t.Parallel()

	server := Start(t)
	browsers := map[string][]string{}
	isSignedIn := func(device string) bool {
		response := server.Post(apipath.DecisionServiceCastBallots, `{}`, browsers[device]...)
		return response.Status != http.StatusUnauthorized
	}
	for _, name := range []string{"personal", "shared"} {
		browsers[name] = server.SignIn(name, Member(TakePart, "me"))
		server.ChangeDevice(name, func(device *peoplev1.IdentifyResponse) { device.Personal = name == "personal" })
		isSignedIn(name)
		server.RemoveDevice(name)
	}

	if personal, shared := isSignedIn("personal"), isSignedIn("shared"); !personal || shared {
		t.Errorf("cached: personal device %v, shared device %v; want true, false", personal, shared)
	}

	server.SignOut("another")
	Eventually(t, "the sign-out takes effect", func() bool { return !isSignedIn("personal") })
}

func TestWithdrawnRightEndsWithoutAnnouncement(t *testing.T) {
	t.Parallel()

	server := Start(t)
	browser := server.SignIn("ada", Member(TakePart, "me"))
	server.ChangeDevice("ada", func(device *peoplev1.IdentifyResponse) { device.Personal = true })
	server.Get("/v1/workspaces", browser...).WantOK()

	server.ChangeDevice("ada", func(device *peoplev1.IdentifyResponse) { device.Memberships = nil })
	time.Sleep(time.Second) // the limit that SECURITY.md states
	server.Get("/v1/workspaces", browser...).WantStatus(http.StatusForbidden)
}

func TestConsentsAreShownToWhoFacilitatesAndToOneself(t *testing.T) {
	t.Parallel()

	server := Start(t)
	people := []*apiv1.ParticipantView{
		{Participant: "me", Consents: []*eventv1.ConsentStated{{Consent: "research", Given: true}}},
		{Participant: "other", Consents: []*eventv1.ConsentStated{{Consent: "research"}}},
	}
	Return(server, query.GetInitiative, &apiv1.InitiativeView{Participants: people, Sequence: 3})
	Return(server, query.GetSession, &apiv1.SessionView{Seats: people, Sequence: 3})

	// An audience shares its live documents, so they omit the reader's own data.
	for _, test := range []struct {
		member                *apiv1.Membership
		inResponse, inLiveDoc int
	}{{Member(TakePart, "me"), 1, 0}, {Member(Facilitate, "g"), 2, 2}, {Member(Read, ""), 0, 0}} {
		browser := server.SignIn(test.member.Grant.String(), test.member)
		for _, path := range []string{"/v1/workspaces/dsm/initiatives/orari", "/v1/workspaces/dsm/sessions/orari:s"} {
			if got := strings.Count(server.Get(path, browser...).Body, "research"); got != test.inResponse {
				t.Errorf("%s shows %d consents to %v, want %d", path, got, test.member.Grant, test.inResponse)
			}
		}

		socket := server.Dial(browser...)
		for _, topic := range []string{"initiative:orari", SessionTopic} {
			socket.Subscribe(topic)
			if got := strings.Count(string(socket.Next().Data), "research"); got != test.inLiveDoc {
				t.Errorf("%s shows %d consents to %v, want %d", topic, got, test.member.Grant, test.inLiveDoc)
			}
		}
	}
}

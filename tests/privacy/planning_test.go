package privacy

import (
	"net/http"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const plannedSession = Orari + ":prossimo"

func startPlanning(t *testing.T) (srv *NodeServer, facilitator *Browser) {
	srv = StartServer(t, node.Options{Limits: WithoutRateLimits()})
	RecordExamples(t, srv.Node)
	srv.AwaitViews()

	facilitator = srv.Browser()
	facilitator.Enter(srv.Operator().Invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Marta")
	return srv, facilitator
}

func TestTopicWithdrawnEarlyReachesNoOtherMember(t *testing.T) {
	t.Parallel()

	const early, late = Orari + ":presto", Orari + ":tardi"
	srv, marta := startPlanning(t)
	nadia, piero := srv.Browser(), srv.Browser()
	her := nadia.Enter(marta.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Nadia").Memberships[0].Participant
	him := piero.Enter(marta.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Piero").Memberships[0].Participant

	nadia.SendAll(
		&commandv1.ProposeItem{Workspace: DSM, Item: early, ProposedBy: her, Title: ClearText("Piero mi zittisce")},
		&commandv1.ProposeItem{Workspace: DSM, Item: late, ProposedBy: her, Title: ClearText("Le zattere")})
	marta.SendAll(
		&commandv1.PrepareSession{Workspace: DSM, Session: plannedSession, Title: ClearText("Incontro")},
		&commandv1.SetAgenda{Workspace: DSM, Session: plannedSession, Items: []string{early, late}})
	nadia.SendAll(&commandv1.RecordContributions{
		Workspace: DSM, Item: early, Session: plannedSession, Contributions: []*commandv1.Contribution{
			{By: her, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE, Text: ClearText("Sbuffa"), Beforehand: true},
		},
	})
	piero.SendAll(&commandv1.LinkAttachment{
		Workspace: DSM, Item: early, By: him, Title: ClearText("Regole"), Url: ClearText("https://example.org/regole"),
	})
	ExpectTexts(t, "his search", piero.SearchKinds("zittisce")+piero.SearchKinds("sbuffa"), "item", "minutes")

	expectGone := func(when string) {
		t.Helper()
		read := srv.ReadEverything(piero.Client, "en", map[string][]string{
			"workspace": {DSM}, "initiative": {Orari}, "session": {plannedSession}, "item": {"", early},
			"participant": {her, him},
		})
		ExpectHidden(t, when, read, AnyWordOf("zittisce"), "Le zattere")
		ExpectCode(t, "his search "+when, piero.SearchKinds("zittisce")+piero.SearchKinds("sbuffa"), "")
	}

	nadia.SendAll(&commandv1.WithdrawItem{Workspace: DSM, Item: early})
	expectGone("before the meeting")

	marta.SendAll(&commandv1.OpenSession{Workspace: DSM, Session: plannedSession})
	nadia.SendAll(&commandv1.WithdrawItem{Workspace: DSM, Item: late})
	ExpectCode(t, "an item of an open meeting", piero.SearchKinds("zattere"), "item")
	marta.SendAll(&commandv1.CloseSession{Workspace: DSM, Session: plannedSession})
	expectGone("after the meeting")

	const group = "/w/" + DSM + "/i/" + Orari
	piero.ExpectPage(group+"/items", nil, http.StatusOK, "Le zattere")
	marta.ExpectPage(group+"/items", nil, http.StatusOK, "zittisce", "Nadia")
	nadia.ExpectPage(group+"/people/"+her+"/year", nil, http.StatusOK, "zittisce")
	srv.Operator().Evaluator("Eva").ExpectPage(group+"/items", nil, http.StatusOK, "zittisce", "!Nadia", "!Piero")
}

func TestOperatorsAgendaLacksAWithdrawnItem(t *testing.T) {
	t.Parallel()

	const topic = Orari + ":ritirato"
	srv, _ := startPlanning(t)
	program := srv.Operator()
	program.SendAll(
		&commandv1.ProposeItem{Workspace: DSM, Item: topic, Title: ClearText("Le zattere")},
		&commandv1.PrepareSession{Workspace: DSM, Session: plannedSession},
		&commandv1.SetAgenda{Workspace: DSM, Session: plannedSession, Items: []string{topic}},
		&commandv1.WithdrawItem{Workspace: DSM, Item: topic})

	expectNoItem := func(when string) {
		view := MustCallAs[apiv1.SessionView](program, &apiv1.GetSessionRequest{Workspace: DSM, Session: plannedSession})
		if len(view.Items) > 0 {
			t.Errorf("%s the agenda has %v, want no item", when, view.Items)
		}
	}
	expectNoItem("before the opening")
	program.SendAll(&commandv1.OpenSession{Workspace: DSM, Session: plannedSession})
	expectNoItem("after the opening")
}

func TestPlaceWithWebAddressStaysInTheGroup(t *testing.T) {
	t.Parallel()

	inDays := func(n time.Duration) *timestamppb.Timestamp {
		return timestamppb.New(testclock.Now().Add(n * 24 * time.Hour))
	}
	srv, marta := startPlanning(t)
	srv.Operator().SendAll(
		&commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true},
		&commandv1.PublishPlaces{Workspace: DSM, Initiative: Orari, Public: true},
		&commandv1.PrepareSession{Workspace: DSM, Session: Orari + ":sala", StartsAt: inDays(9), Place: ClearText("Sala lilla")},
		&commandv1.PrepareSession{
			Workspace: DSM, Session: plannedSession, StartsAt: inDays(2),
			Place: ClearText("https://meet.example/zzstanza, codice zzchiave"),
		},
		&commandv1.AskDates{Workspace: DSM, Session: plannedSession, StartsAt: []*timestamppb.Timestamp{inDays(2), inDays(3)}})
	link := MustCallAs[apiv1.SessionView](marta, &apiv1.GetSessionRequest{Workspace: DSM, Session: plannedSession}).Dates.Link

	for _, page := range []string{"/w/" + DSM + "/s/" + plannedSession + "/invitation", "/when/" + DSM + "/" + plannedSession + "/" + link} {
		marta.ExpectPage(page, nil, http.StatusOK, `href="https://meet.example/zzstanza"`, "codice zzchiave")
	}

	for name, reader := range map[string]*http.Client{"visitor": {}, "evaluator": srv.Operator().Evaluator("Eva").Client} {
		read := srv.ReadEverything(reader, "en", map[string][]string{
			"workspace": {DSM}, "initiative": {Orari}, "session": {plannedSession}, "link": {link},
		})
		ExpectHidden(t, name, read, AnyWordOf("zzstanza", "zzchiave"), "Sala lilla", "When shall we meet?")
	}
}

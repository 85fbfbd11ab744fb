package meetings

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/node"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const (
	departmentPage = "/w/" + DSM + "/audit"
	publicPage     = "/public/" + DSM
)

// publicPlans records a public group of ten, of whom size sit for side and the others are professionals. It votes on a
// professional's plan for each number of votes in favour.
func publicPlans(t *testing.T, side string, size int, votesFor ...int) (operator, stranger *Browser) {
	t.Helper()

	var file strings.Builder
	fmt.Fprintf(&file, "format: tavolo-minutes/1\ndepartment: {id: %s}\ninitiative: {id: %s}\n", DSM, Orari)
	file.WriteString("session: {id: s1, opened_at: 2026-03-05T16:00:00Z, closed_at: 2026-03-05T18:00:00Z}\nparticipants:\n")
	for n := range 10 {
		if n == size {
			side = "professional"
		}
		fmt.Fprintf(&file, "  - {id: m%d, constituency: %s}\n", n, side)
	}

	file.WriteString("items:\n")
	for i, inFavour := range votesFor {
		fmt.Fprintf(&file, "  - id: i%[1]d\n    proposed_by: m9\n    decision:\n      id: d%[1]d\n      question: Plan %[1]d\n", i)
		file.WriteString("      charter: {matter: plans, rule: {method: majority}}\n      electorate:\n")
		for n := range 10 {
			ballot := map[bool]string{true: "for", false: "against"}[n < inFavour]
			fmt.Fprintf(&file, "        - {participant: m%d, standing: binding_vote, ballot: %s}\n", n, ballot)
		}
	}

	server := StartServer(t, node.Options{})
	operator = server.Operator()
	MustCallAs[commandv1.Receipt](operator, &apiv1.ImportMinutesRequest{Name: "a.yaml", File: []byte(file.String())})
	MustCallAs[commandv1.Receipt](operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	return operator, server.Browser()
}

func TestQuotationsHaveOutcomesAndReadableTotals(t *testing.T) {
	t.Parallel()

	operator, stranger := publicPlans(t, "user", 3, 10, 2)
	eva := operator.Evaluator("Eva")

	operator.ExpectPage(departmentPage, nil, http.StatusOK, "Rejected</b>; 2 for, 8 against", "Decided</b>; 10 for, 0 against")
	eva.ExpectPage(departmentPage, nil, http.StatusOK, "Rejected</b>; 2 for, 8 against", "Decided</b></span>", "!10 for",
		"Decisive in 2 of 2", "<strong>3 of 10</strong> people who came", "<strong>0 of 2 items")
	eva.ExpectPage("/territory", nil, http.StatusOK, "Rejected</strong>; 2 for, 8 against", "!10 for", ">Decisive in 2 ·", "1\u00a0did not pass", "!3 of 10")
	stranger.ExpectPage(publicPage, nil, http.StatusOK, "Rejected", "!Too few to say", "!Done:", "!of 10", "!Decisive in", "!of 2 items")
}

func TestOnlyTheEvaluationsOverviewTellsWhoProposed(t *testing.T) {
	t.Parallel()

	operator, stranger := publicPlans(t, "user", 10, 4)
	eva, member := operator.Evaluator("Eva"), stranger
	invitation := MustCallAs[apiv1.InvitationMade](operator, &apiv1.InviteRequest{
		Workspace: DSM, Initiative: Orari, Grant: apiv1.Grant_GRANT_TAKE_PART,
	})
	member.Enter(invitation.Secret, "Anna")

	for _, reader := range []*Browser{operator, eva} {
		reader.ExpectPage(departmentPage, nil, http.StatusOK, "Proposed by a service user", "10 of the 10 people who decided", "Who was there")
		reader.ExpectPage("/w/"+DSM+"/report", nil, http.StatusOK, "Plan 0", "Who was there", "!Proposed by", "!people who decided")
	}

	asMember := []string{"Plan 0", "Decisive in 1 of 1", "!Proposed by", "!people who decided", "!Who was there", "!Who proposed", "!confirm"}
	asMember = append(asMember, "the group itself decided", "What say did the group have?", "!service users have", "!count service users", "!/audit/decisions")
	member.ExpectPage(departmentPage+"?initiative="+Orari, nil, http.StatusForbidden, "Only facilitators and outside evaluators")
	for _, reader := range []*Browser{operator, eva, member} {
		reader.ExpectPage(groupAddress+"/roles?year=2026", nil, http.StatusOK, asMember...)
	}
	member.ExpectPage(groupAddress+"/answers?year=2026", nil, http.StatusOK, "We met once, with 10 people.")

	invitation = MustCallAs[apiv1.InvitationMade](operator, &apiv1.InviteRequest{Workspace: DSM, Grant: apiv1.Grant_GRANT_READ})
	ExpectCode(t, "a member who would evaluate",
		member.Call(&apiv1.EnterRequest{Secret: invitation.Secret, Id: NewID()}, &apiv1.MeView{}), "account/evaluator-in-group")
	operator.ExpectPage(departmentPage+"/proposals", nil, http.StatusOK, "<table")

	// People from minutes files are in the totals above, and have rows only after a yes.
	eva.ExpectPage(departmentPage+"/people", nil, http.StatusOK, "No one is shown yet", "s facilitator to put the question")
	operator.AgreeToResearch(DSM, Orari)
	list := MustCallAs[apiv1.ListPersonRolesResponse](eva, &apiv1.ListPersonRolesRequest{Workspace: DSM})
	marks := csvRecords(t, eva.ExpectPage("/v1/workspaces/"+DSM+"/export/marks.csv", nil, http.StatusOK))
	if len(list.People) != 10 || len(marks) != 10 {
		t.Errorf("got the people %v and %d marks, want 10 of each", list, len(marks))
	}
}

func TestOnlyEvaluatorsLearnThatOneSideSufficed(t *testing.T) {
	t.Parallel()

	const sides, sufficed = "Service users were 4 of the 10 people who decided.", "carry it alone: Professionals."
	const decisionPage = "/w/" + DSM + "/d/" + Orari + ":s1:d0"
	operator, member := publicPlans(t, "user", 4, 4)
	for _, address := range []string{departmentPage, decisionPage, decisionPage + "/why"} {
		operator.Evaluator("Eva").ExpectPage(address, nil, http.StatusOK, sides, sufficed, "!could change the result")
	}
	member.ExpectPage(decisionPage, nil, http.StatusOK, "!"+sides, "!"+sufficed)
	operator.ExpectPage(departmentPage+"/decisions.csv?lang=en", nil, http.StatusOK, "Plan 0", "!"+sides, "!could change the result")

	member.Enter(MustCallAs[apiv1.InvitationMade](operator, &apiv1.InviteRequest{
		Workspace: DSM, Initiative: Orari, Grant: apiv1.Grant_GRANT_TAKE_PART,
	}).Secret, "Anna")
	member.ExpectPage(decisionPage+"/why", nil, http.StatusOK, "!"+sides, "!"+sufficed)
}

func TestTotalsThatOmitSomeoneCountNoDeciders(t *testing.T) {
	t.Parallel()

	const file = `format: tavolo-minutes/1
department: {id: %s}
initiative: {id: g}
session: {id: s1, opened_at: 2026-03-05T16:00:00Z, closed_at: 2026-03-05T18:00:00Z}
participants: [{id: a, constituency: user}, {id: b, constituency: user}, {id: c, constituency: user}, {id: d, constituency: family}]
items: [{id: i, decision: {id: d, question: Plan, charter: {matter: plans, rule: {method: majority}}, tally: {for: 3, against: %d}}}]
`
	operator := StartServer(t, node.Options{}).Operator()
	for against, want := range []string{"!people who decided", "3 of the 4 people who decided"} {
		department := fmt.Sprint("dsm-", against)
		MustCallAs[commandv1.Receipt](operator, &apiv1.ImportMinutesRequest{Name: "a.yaml", File: fmt.Appendf(nil, file, department, against)})
		operator.ExpectPage("/w/"+department+"/audit", nil, http.StatusOK, "Decisive in 1 of 1", want)
	}
}

func TestTerritoryWithholdsWhatItsReportsDo(t *testing.T) {
	t.Parallel()

	const lost = "lost 6 of the 6 votes"
	operator, _ := publicPlans(t, "user", 4, 4, 4, 4, 4, 4, 4)
	operator.ExpectPage(departmentPage, nil, http.StatusOK, lost)
	for _, address := range []string{"/w/" + DSM + "/report", "/territory"} {
		operator.ExpectPage(address, nil, http.StatusOK, "Plan 5", "!"+lost)
	}
}

func TestVisitsNoStandsOnEveryTabAndOnWhatItCovers(t *testing.T) {
	t.Parallel()

	const denial = "They say that the record is wrong on the department"
	operator, _ := publicPlans(t, "user", 4, 10)
	eva, visit := operator.Evaluator("Eva"), newVisit()
	visit.Denied = []eventv1.Matter{eventv1.Matter_MATTER_PLANS}
	MustCallAs[commandv1.Receipt](eva, visit)

	tabLinks := regexp.MustCompile(`<li><a href="(/w/[^/]+/audit[^"]*|/territory[^"]*)"`)
	for first, want := range map[string]string{departmentPage: denial, "/territory": "the record is wrong or incomplete"} {
		_, tabs, _ := strings.Cut(eva.ExpectPage(first, nil, http.StatusOK), `class="group-tabs`)
		tabs, _, _ = strings.Cut(tabs, "</ul>")
		links := tabLinks.FindAllStringSubmatch(tabs, -1)
		if len(links) < 3 {
			t.Fatalf("%s has the tabs %v, want at least three", first, links)
		}
		for _, link := range links {
			eva.ExpectPage(link[1], nil, http.StatusOK, want)
		}
	}

	operator.AgreeToResearch(DSM, Orari)
	people := eva.ExpectPage(departmentPage+"/people", nil, http.StatusOK, "/people/"+Orari+"/")
	number := regexp.MustCompile(`/people/` + Orari + `/(\d+)`).FindStringSubmatch(people)[1]

	decisionPage := "/w/" + DSM + "/d/" + Orari + ":s1:d0"
	for _, address := range []string{decisionPage, decisionPage + "/why", decisionPage + "/why?person=" + number} {
		eva.ExpectPage(address, nil, http.StatusOK, denial)
	}
	eva.ExpectPage(departmentPage+"/people/"+Orari+"/"+number, nil, http.StatusOK, denial, "is wrong. The record says: Took part in a vote")
	row := csvRecords(t, eva.ExpectPage(departmentPage+"/decisions.csv?lang=en", nil, http.StatusOK))[0]
	if got := row["Service users told a visitor that such decisions are recorded wrongly"]; got != "yes" {
		t.Errorf("the CSV has the row %v, want it marked as denied", row)
	}
}

func TestEvaluatorsPageHasOnlyThePublicReason(t *testing.T) {
	t.Parallel()

	d := &drawnDepartment{id: DSM}
	for seed := uint64(0); d.accepted == 0; seed++ {
		d = drawDepartment(DSM, rand.New(rand.NewPCG(seed, 1)))
	}
	operator := StartServer(t, node.Options{}).Operator()
	d.record(operator)
	eva := operator.Evaluator("Eva")

	for _, isPublic := range []bool{true, false} {
		MustCallAs[commandv1.Receipt](operator, &commandv1.SetPublication{Workspace: DSM, Initiative: "g", Public: isPublic, WithPast: true})
		for _, address := range []string{departmentPage, "/w/" + DSM + "/report", departmentPage + "/decisions.csv"} {
			if got := strings.Contains(eva.ExpectPage(address, nil, http.StatusOK), "Motivo"); got != isPublic {
				t.Errorf("%s has the reason: %t, want %t", address, got, isPublic)
			}
		}
		list := MustCallAs[apiv1.ListEvaluatedDecisionsResponse](eva, &apiv1.ListEvaluatedDecisionsRequest{Workspace: DSM})
		ExpectTexts(t, "the evaluator's query", list.String(), "Esito", "!Motivo")
	}
}

func TestMeetingsCountWithoutTheirParts(t *testing.T) {
	t.Parallel()

	operator, _ := publicPlans(t, "user", 3, 10)
	group := MustCallAs[apiv1.InitiativeView](operator, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari})
	whole, part := Orari+":whole", Orari+":part"
	for _, meeting := range []*commandv1.PrepareSession{{Session: whole}, {Session: part, PartOf: whole}} {
		meeting.Workspace, meeting.Title, meeting.Kind = DSM, ClearText("Orto"), eventv1.SessionKind_SESSION_KIND_WORKING_GROUP
		seats := []*eventv1.ParticipantSeated{{Participant: group.Participants[0].Participant}, {Participant: group.Participants[1].Participant}}
		MustCallAs[commandv1.Receipt](operator, meeting)
		MustCallAs[commandv1.Receipt](operator, &commandv1.OpenSession{Workspace: DSM, Session: meeting.Session})
		MustCallAs[commandv1.Receipt](operator, &commandv1.SeatParticipants{Workspace: DSM, Session: meeting.Session, Seats: seats})
	}
	for _, session := range []string{part, whole} {
		operator.SendAll(&commandv1.CloseSession{Workspace: DSM, Session: session})
	}

	request := &apiv1.ListHeadlinesRequest{Workspace: DSM, Initiative: Orari, WithAttendance: true}
	if got := MustCallAs[apiv1.ListHeadlinesResponse](operator, request).Headlines[0].Attendance.GetMeetings(); got != 2 {
		t.Errorf("meetings = %d, want the imported one and the whole one", got)
	}
	operator.ExpectPage("/w/"+DSM+"/i/"+Orari+"/answers", nil, http.StatusOK, "We met 2 times")
}

func TestOnlyEvaluatorsLearnThatPeersDecided(t *testing.T) {
	t.Parallel()

	const peersDecided = "peer support workers decided"
	operator, stranger := publicPlans(t, "psw", 5, 10, 10, 10)
	eva := operator.Evaluator("Eva")

	eva.ExpectPage(departmentPage, nil, http.StatusOK, "No say in 3 of 3", peersDecided, "In 3 decisions")
	eva.ExpectPage("/territory", nil, http.StatusOK, ">No say in 3<")
	for _, reader := range []*Browser{stranger, operator} {
		reader.ExpectPage(publicPage, nil, http.StatusOK, ">Decisive<", "!"+peersDecided, "!10 for, 0")
		reader.ExpectPage(publicPage+"/figures", nil, http.StatusOK, "Decisive in 3 decisions of 3", "!"+peersDecided)
	}
}

func TestFacilitatorProposesOnlyForWhomSheNames(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	for _, c := range []struct{ sender, named, want string }{{"Marta", "", ""}, {"Marta", "Ada", "Ada"}, {"Mino", "Ada", "Mino"}} {
		form := url.Values{"command": {NewID()}, "do": {"item-propose"}, "text": {"Panchine"}, "initial": {e.ids[c.named]}}
		e.devices[c.sender].ExpectPage(groupAddress+"/items/new", form, http.StatusOK, "Panchine")

		list := MustCallAs[apiv1.ListGroupItemsResponse](e.operator, &apiv1.ListGroupItemsRequest{Workspace: DSM, Initiative: Orari})
		if got := list.Items[0].Item.ProposedBy; got != e.ids[c.want] {
			t.Errorf("%s names %q: the proposer is %q, want %q", c.sender, c.named, got, c.want)
		}
	}
}

func TestProposerWhoIsNamedLaterCounts(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	before := firstPage(e.operator, nil).Proposals
	e.send(e.devices["Marta"], &commandv1.DescribeItem{
		Workspace: DSM, Item: coffeeItem, Title: ClearText("Caffè"), ProposedBy: e.ids["Ada"], InSession: notedSession,
	})

	if after := firstPage(e.operator, nil).Proposals; after.Raised != before.Raised+1 || after.Unattributed != 0 {
		t.Errorf("proposals = %v, want one more by service users than %v", after, before)
	}
}

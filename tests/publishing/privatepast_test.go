package publishing

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestPrivatePastStaysPrivateUntilPublished(t *testing.T) {
	t.Parallel()

	const group = "piano"
	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	operator, visitor := server.Operator(), server.Browser()
	operator.SendAll(&commandv1.FoundWorkspace{Workspace: DSM})
	evaluator := operator.Evaluator("Rita")
	operator.SendAll(&commandv1.OpenInitiative{Workspace: DSM, Initiative: group, Title: ClearText("Gruppo del piano")},
		&commandv1.EnrolParticipants{Workspace: DSM, Initiative: group, ByName: true, Enrolments: []*commandv1.Enrolment{
			{Name: ClearText("Ugo"), Constituency: "user"}, {Name: ClearText("Vera"), Constituency: "professional"},
		}})
	members := MustCallAs[apiv1.InitiativeView](operator, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: group}).Participants

	// Each meeting is named after the one word by which its request and the answer are recognized.
	requestOf := func(word string) string { return group + ":" + word + ":d" }
	meet := func(word string) {
		session, item := group+":"+word, group+":punto-"+word
		operator.SendAll(&commandv1.PrepareSession{Workspace: DSM, Session: session},
			&commandv1.ProposeItem{Workspace: DSM, Item: item, Title: ClearText("Punto")},
			&commandv1.SetAgenda{Workspace: DSM, Session: session, Items: []string{item}},
			&commandv1.OpenSession{Workspace: DSM, Session: session},
			&commandv1.SeatParticipants{Workspace: DSM, Session: session, Seats: []*eventv1.ParticipantSeated{
				{Participant: members[0].Participant}, {Participant: members[1].Participant},
			}},
			&commandv1.RecordAgreement{
				Workspace: DSM, Decision: requestOf(word), Item: item, Wording: ClearText("Chiediamo " + word + " a Ugo"),
				LastWord: eventv1.LastWord_LAST_WORD_ADVICE, Matter: eventv1.Matter_MATTER_PLANS,
			},
			&commandv1.PoseDecision{Workspace: DSM, Decision: session + ":mai", Item: item, Question: ClearText("Mai votata")},
			&commandv1.CloseSession{Workspace: DSM, Session: session})
	}
	answer := func(word string) {
		operator.SendAll(&commandv1.RecordFollowUp{
			Workspace: DSM, Decision: requestOf(word), Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO,
			Reason: ClearText("Costa troppo: prezzo" + word),
		})
	}
	publish := func(isPublic, withPast bool) {
		operator.SendAll(&commandv1.SetPublication{Workspace: DSM, Initiative: group, Public: isPublic, WithPast: withPast})
	}

	read := func(reader *Browser, path string) string { return reader.ExpectPage(path, nil, http.StatusOK) }
	expect := func(word string, wantPublic bool) {
		t.Helper()
		file, err := signedfigures.Open(read(operator, regioninbox.FilePath(DSM)))
		if err != nil {
			t.Fatalf("open the signed file: %v", err)
		}
		found := MustCallAs[apiv1.ListGroupDecisionsResponse](evaluator,
			&apiv1.ListGroupDecisionsRequest{Workspace: DSM, Initiative: group, Words: "prezzo" + word})
		evaluated := MustCallAs[apiv1.ListEvaluatedDecisionsResponse](evaluator,
			&apiv1.ListEvaluatedDecisionsRequest{Workspace: DSM, Initiative: group, WithPublicReasons: true})

		has := func(text string) bool { return strings.Contains(text, "Chiediamo "+word) }
		for place, isThere := range map[string]bool{
			"the list":               has(read(visitor, "/public/"+DSM)),
			"the public search":      has(read(visitor, "/public/"+DSM+"?words=chiediamo")),
			"the calendar":           has(read(visitor, "/public/"+DSM+"/calendar.ics?decisions=true")),
			"the entries":            has(read(visitor, "/public/"+DSM+"/entries.json?limit=500")),
			"the feed":               has(read(visitor, "/public/"+DSM+"/feed.json")),
			"the open data":          has(read(visitor, "/open-data/"+DSM+"/download?format=popolo")),
			"the signed file":        has(file.Departments[0].Detail.Views[0].Years[0].Headline.String()),
			"an evaluator's search":  len(found.Decisions) > 0,
			"an evaluator's reasons": strings.Contains(evaluated.String(), "prezzo"+word),
		} {
			if isThere != wantPublic {
				t.Errorf("%s has %q: %t, want %t", place, word, isThere, wantPublic)
			}
		}

		status := http.StatusOK
		if !wantPublic {
			status = http.StatusUnauthorized
		}
		visitor.ExpectPage("/w/"+DSM+"/d/"+requestOf(word)+"/page", nil, status)
	}
	awaitEntry := func(text string) {
		t.Helper()
		Until(t, "the feed has "+text, func() bool { return strings.Contains(read(visitor, "/public/"+DSM+"/feed.json"), text) })
	}
	expectCounted := func(want uint32) {
		t.Helper()
		figures := MustCallAs[apiv1.ListHeadlinesResponse](operator, &apiv1.ListHeadlinesRequest{Workspace: DSM, OnlyPublic: true})
		headline := figures.Headlines[0]
		got := []uint32{headline.Basis.Decisions + headline.Basis.LeftOut, headline.Path.All[0].Reached}
		if d := cmp.Diff([]uint32{want, want}, got); d != "" {
			t.Errorf("decisions and items in the public figures (-want +got):\n%s", d)
		}
	}

	meet("mele")
	publish(true, false)
	meet("pere")
	publish(false, false)
	meet("noci")
	publish(true, false)
	for _, word := range []string{"mele", "noci", "pere"} {
		answer(word)
	}

	awaitEntry("prezzopere")
	expect("mele", false)
	expect("pere", true)
	expect("noci", false)
	expectCounted(1)
	neverClosed := "/w/" + DSM + "/d/" + group + ":noci:mai/page"
	visitor.ExpectPage(neverClosed, nil, http.StatusUnauthorized)

	var shown []string
	past := &apiv1.ListGroupDecisionsRequest{Workspace: DSM, Initiative: group, PrivatePast: true}
	for _, row := range MustCallAs[apiv1.ListGroupDecisionsResponse](operator, past).Decisions {
		shown = append(shown, row.Decision.Summary.Wording)
	}
	if d := cmp.Diff([]string{"Chiediamo noci a […]", "Chiediamo mele a […]"}, shown); d != "" {
		t.Errorf("the private past (-want +got):\n%s", d)
	}

	publish(true, true)
	awaitEntry("prezzonoci")
	for _, word := range []string{"mele", "pere", "noci"} {
		expect(word, true)
	}
	expectCounted(3)
	visitor.ExpectPage(neverClosed, nil, http.StatusOK)
}

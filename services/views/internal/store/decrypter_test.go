package views

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Pages, files, feeds and live updates all decrypt words in the same way. So a withdrawn consent takes effect
// everywhere at once.
func TestAConsentThatIsWithdrawnTakesEffectWhereverWordsAreShown(t *testing.T) {
	t.Parallel()

	home := &initiative.State{}
	given := func(facts ...*eventv1.Event) {
		for _, e := range facts {
			initiative.Evolve(home, decider.Fact{Event: e})
		}
	}

	states := func(yes bool) *eventv1.Event {
		return decidertest.At(decidertest.Now, &eventv1.ConsentStated{Participant: "u1", Consent: initiative.WordsInMinutes, Given: yes})
	}

	said := decider.Words{Sealed: &eventv1.Sealed{}}.By("u1")
	given(decidertest.At(decidertest.Now, &eventv1.InitiativeOpened{}), decidertest.At(decidertest.Now, &eventv1.ParticipantEnrolled{Participant: "u1"}), states(true))

	if (&decrypter{home: home}).withheld(said) {
		t.Error("words are withheld that may be shown")
	}

	given(states(false))
	for name, w := range map[string]*decrypter{
		"once it is withdrawn": {home: home}, "without knowing what people refuse": {},
	} {
		if !w.withheld(said) {
			t.Errorf("%s the words are shown", name)
		}
	}

	if !(&decrypter{home: home}).forGroup().withheld(said) {
		t.Error("at the table words are shown that their speaker withdrew")
	}

	given(decidertest.At(decidertest.Now, &eventv1.ParticipantEnrolled{Participant: "u2"}), decidertest.At(decidertest.Now, &eventv1.ConsentStated{Participant: "u2", Consent: initiative.WordsInMinutes, Unasked: true}))
	if heard := (decider.Words{Sealed: &eventv1.Sealed{}}).By("u2"); !(&decrypter{home: home}).withheld(heard) ||
		(&decrypter{home: home}).forGroup().withheld(heard) {
		t.Error("of whom nobody asked yet, words are shown elsewhere than at the table, or not there")
	}
	if (&decrypter{home: home}).withheld(decider.Words{Sealed: &eventv1.Sealed{}}) {
		t.Error("a title is withheld, which is nobody's own words")
	}

	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if name != "words.go" && !strings.HasSuffix(name, "_test.go") && strings.Contains(string(text), `"people.open"`) {
			t.Errorf("%s opens words by a way of its own", name)
		}
	}
}

// Evaluators do not see rows of people who refuse research, while the rows of groups stay the same. Participants see
// all rows.
func TestEvaluatorsDoNotSeePeopleWhoRefuseResearch(t *testing.T) {
	t.Parallel()

	h := gathered(t)

	voter := func(who, of string) *eventv1.Elector {
		return &eventv1.Elector{Participant: who, Constituency: of, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true}
	}

	h.do(&commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d", Item: "csm:i1"},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: "csm:s1:d", Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}}},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: "csm:s1:d", Electors: []*eventv1.Elector{voter("u1", "user"), voter("p1", "professional")}},
		&commandv1.CastBallots{Workspace: "dsm", Decision: "csm:s1:d", Ballots: []*eventv1.BallotCast{{Participant: "u1", Choice: eventv1.Choice_CHOICE_FOR}, {Participant: "p1", Choice: eventv1.Choice_CHOICE_FOR}}},
		&commandv1.CloseVoting{Workspace: "dsm", Decision: "csm:s1:d"})

	persons := func(forResearch bool) (who []string, groups int) {
		t.Helper()
		list, err := h.views.listRoles(context.Background(), &apiv1.ListRolesRequest{Workspace: "dsm", CaughtUp: true, ForResearch: forResearch})
		if err != nil {
			t.Fatal(err)
		}

		for _, j := range list.Decisions[0].Roles {
			if j.Participant == "" {
				groups++
			} else {
				who = append(who, j.Participant)
			}
		}

		return who, groups
	}

	all, groups := persons(true)
	if !slices.Contains(all, "u1") || !slices.Contains(all, "p1") {
		t.Fatalf("before anybody refuses there are %v", all)
	}

	h.do(&commandv1.StateConsents{Workspace: "dsm", Initiative: "csm", Participant: "u1", Consents: []*eventv1.ConsentStated{{Consent: "research"}}})
	if got, left := persons(true); slices.Contains(got, "u1") || len(got) != len(all)-1 || left != groups {
		t.Errorf("evaluators read %v and %d groups", got, left)
	}
	if got, _ := persons(false); !slices.Contains(got, "u1") {
		t.Errorf("the group itself reads %v", got)
	}

	page, err := h.views.listRoleLedger(context.Background(), &apiv1.ListRoleLedgerRequest{Workspace: "dsm", Level: apiv1.LedgerLevel_LEDGER_LEVEL_DECISION, Limit: 2, WithRoles: true, Period: &apiv1.EvidencePeriod{CaughtUp: true}})
	if err != nil {
		t.Fatal(err)
	}

	if slices.ContainsFunc(page.Rows[0].Roles.Roles, func(j *apiv1.Judgement) bool { return j.Participant == "u1" }) {
		t.Error("the ledger has a line of who refuses")
	}
}

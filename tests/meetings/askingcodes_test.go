package meetings

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Reminders go to the organisations that the list shows with a code.
func TestSurveyListsOnlyCodesThatWork(t *testing.T) {
	t.Parallel()

	const id = "casa:enti"
	g := startAsking(t)
	opening := g.opening(id, eventv1.Anonymity_ANONYMITY_NAMED, DraftQuestion(KindOne, 0))
	opening.Respondents = eventv1.Respondents_RESPONDENTS_LISTED
	opening.Recipients = &commandv1.NewRecipients{
		Organisations: []*commandv1.NewOrganisation{{Name: ClearText("DSM Lago")}, {Name: ClearText("DSM Valle")}},
	}
	g.gino.SendAll(opening)

	printMissingCodes := func() {
		sheets := g.open(g.Enter("GRANT_FACILITATE", NewID()), "/w/W/q/"+id+"/paper")
		sheets.Press(sheets.First("button", "class", "btn btn-primary"))
	}
	expectCodes := func(when string, want ...bool) {
		var got []bool
		for _, recipient := range g.questionnaire(g.Operator(), id).Recipients {
			got = append(got, recipient.HasCode)
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("codes %s (-want +got):\n%s", when, d)
		}
	}

	printMissingCodes()
	expectCodes("after printing", true, true)

	g.Stop()
	if err := os.RemoveAll(filepath.Join(g.Options.Dir, datadir.BallotsFolder)); err != nil { // no backup has it
		t.Fatal(err)
	}
	g.Options.Services = slices.DeleteFunc(slices.Clone(node.AllServices), func(name string) bool { return name == bus.Ballots })
	g.Start()
	request := &apiv1.ListQuestionnairesRequest{Workspace: g.Room.Workspace, Questionnaire: id}
	ExpectCode(t, "the list before the ballots start",
		g.Operator().Call(request, &apiv1.ListQuestionnairesResponse{}), bus.CodeUnavailable)

	g.Stop()
	g.Options.Services = node.AllServices
	g.Start()
	expectCodes("after the loss", false, false)

	printMissingCodes()
	expectCodes("after printing again", true, true)
}

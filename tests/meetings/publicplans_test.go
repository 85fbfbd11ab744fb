package meetings

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestRegionQuotesOnlyWhatThePublicReads(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	agree := func(n int, matter eventv1.Matter, wording string) {
		e.send(e.devices["Marta"], &commandv1.RecordAgreement{
			Workspace: DSM, Decision: agreementID(n), Item: tripItem, Wording: ClearText(wording),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP, Matter: matter,
		})
	}
	publish := func(isPublic bool) {
		e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: isPublic, WithPast: true})
	}
	expectQuoted := func(when string, want ...string) {
		t.Helper()
		text := e.operator.ExpectPage(regioninbox.FilePath(DSM), nil, http.StatusOK, "!lago", "!Olga", "!"+Orari)
		file, err := signedfigures.Open(text)
		if err != nil {
			t.Fatalf("%s: open the signed file: %v", when, err)
		}

		local := MustCallAs[apiv1.ListHeadlinesResponse](e.operator, &apiv1.ListHeadlinesRequest{}).Headlines[0]
		signed := file.Departments[0].Detail.Views[0].Years[0].Headline
		for source, headline := range map[string]*apiv1.Headline{"the territory": local, "the file": signed} {
			var got []string
			for _, quote := range headline.PublicPlans {
				got = append(got, quote.Wording)
			}
			if d := cmp.Diff(want, got); d != "" {
				t.Errorf("%s, %s quotes (-want +got):\n%s", when, source, d)
			}
		}
		if len(want) == 0 && strings.Contains(text, "bilancio") {
			t.Errorf("%s, the file has a wording", when)
		}
	}

	publish(true)
	agree(0, eventv1.Matter_MATTER_PLANS, "Olga segue il bilancio.")
	agree(1, eventv1.Matter_MATTER_PLANS, "Il centro al lago chiude.")
	agree(2, eventv1.Matter_MATTER_GROUP, "Andiamo al lago.")
	expectQuoted("during the meeting")

	e.answer(1, false, "Ada")
	e.openNextMeeting(3)
	expectQuoted("after the meeting", "[…] segue il bilancio.")

	publish(false)
	expectQuoted("in a private group")
}

package privacy

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

var (
	reportRoute    = regexp.MustCompile(`/report(\.docx|\.odt)?($|\?)`)
	unanimousTotal = regexp.MustCompile(`"for":\s*"12"`)
	reportBody     = regexp.MustCompile(`(?s)<h1.*</main>|<w:body>.*</w:body>|<office:body>.*</office:body>`)
)

func TestReportIsForOutsidersWhoeverPrintsIt(t *testing.T) {
	t.Parallel()

	group := prepareGroup(t)
	srv := group.holdMeeting(t, drawSecrets(0, len(group.people)))

	// The totals of this vote would tell outsiders each ballot. It is the only one on its matter, so reports quote it.
	srv.holdVote(exchangeSession+":unanime",
		&eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Matter: eventv1.Matter_MATTER_SERVICE},
		slices.Repeat([]eventv1.Choice{eventv1.Choice_CHOICE_FOR}, len(group.people)))

	srv.stateName(group.people[len(group.people)-1])
	MustCallAs[commandv1.Receipt](srv.Operator(), &commandv1.RecordAgreement{
		Workspace: exchangeWorkspace, Decision: exchangeSession + ":nomina", Item: exchangeItem,
		Wording: ClearText("Bruno presiede il comitato."), LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		Matter: eventv1.Matter_MATTER_PLANS,
	})
	MustCallAs[commandv1.Receipt](srv.Operator(), &commandv1.DescribeInitiative{
		Workspace: exchangeWorkspace, Initiative: exchangeGroup, Title: ClearText("Gli amici di Bruno"),
	})
	srv.closeMeeting()

	name := regexp.MustCompile(`(?i)bruno (presiede|il)|amici di .?bruno`)
	overview := srv.Read(group.readers["administrator"], "en", http.MethodGet, "/w/"+exchangeWorkspace+"/audit", "")
	if !name.MatchString(overview) {
		t.Fatal("the administrator's overview lacks the name, want a record whose report could have it")
	}

	evaluators := srv.readReports("evaluator")
	for _, reader := range []string{"administrator", "operator", "facilitator"} {
		reports := srv.readReports(reader)
		ExpectHidden(t, "the reports of the "+reader, reports, name, "presiede il comitato")

		for path, report := range reports {
			if want := evaluators[path]; report != want {
				got, want := firstDifference(report, want)
				t.Errorf("%s, %s: got %q, want the evaluator's %q", reader, path, got, want)
			}
		}
	}

	expectNoNameInTerminal := func(server string, args ...string) {
		for _, format := range []string{"table", "json", "document"} {
			printed := RunProgram(t, append([]string{"report", "--data", srv.Options.Dir, "--format", format}, args...)...)
			ExpectHidden(t, "the terminal with a "+server, map[string]string{format: printed}, name, "presiede il comitato")
			if format == "json" && !unanimousTotal.MatchString(printed) {
				t.Errorf("the JSON from a %s lacks the totals of the unanimous vote, want programs to keep them", server)
			}
		}
	}
	expectNoNameInTerminal("running server", "--server", srv.URL)
	srv.Stop()
	expectNoNameInTerminal("stopped server")
}

// stateName lets the minutes show a member's name.
func (srv *exchangeServer) stateName(person string) {
	for _, consent := range []string{"name_in_minutes", "words_in_minutes"} {
		srv.as(person, &commandv1.StateConsents{
			Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: person,
			Consents: []*eventv1.ConsentStated{{Participant: person, Consent: consent, Given: true}},
		})
	}
}

// readReports returns the body of each report that the reader gets, by its address.
func (srv *exchangeServer) readReports(reader string) map[string]string {
	srv.AwaitViews()

	reports := map[string]string{}
	for _, pattern := range slices.DeleteFunc(ReadableRoutes(), func(route string) bool { return !reportRoute.MatchString(route) }) {
		for _, path := range PathsFor(pattern, srv.group.parameters()) {
			if text := srv.Read(srv.group.readers[reader], "en", http.MethodGet, path, ""); strings.HasPrefix(text, statusOK) {
				reports[path] = reportBody.FindString(text)
			}
		}
	}
	return reports
}

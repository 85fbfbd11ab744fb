package publishing

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// evaluation is two tokenistic departments. audit is the address of the first.
type evaluation struct {
	regionServer
	administrator *Browser
	audit, group  string
}

func TestTabs(t *testing.T) {
	t.Parallel()

	year := sampledata.Year{Calendar: 2025, Departments: 2, Decisions: 130, Seed: 1, Roles: sampledata.Survey, Practice: sampledata.Tokenistic}
	groups := year.Make()
	ids := []string{groups[0].Workspace, groups[len(groups)-1].Workspace}
	e := evaluation{regionServer: startRegionServer(t, groups, ids), audit: "/w/" + ids[0] + "/audit", group: groups[0].ID}
	e.administrator = admit(e.NodeServer, apiv1.Grant_GRANT_ADMINISTER, ids...)

	t.Run("every link opens", e.everyLinkOpens)
	t.Run("a count leads to what it counts", e.countsLeadToTheirLists)
	t.Run("filters hold on every tab", e.filtersHold)
	t.Run("words find decisions", e.wordsFindDecisions)
	t.Run("a department answers a caution", e.departmentAnswers)
	t.Run("a page shows an earlier state", e.pagesShowEarlierStates)
	t.Run("one invitation covers a territory", e.invitationCoversTerritory)
	t.Run("a member is refused", e.memberIsRefused)
}

func (e evaluation) read(address string, texts ...string) string {
	e.T.Helper()
	return e.evaluator.ExpectPage(address, nil, http.StatusOK, texts...)
}

var linkPattern, placePattern = regexp.MustCompile(`href="(/[^"#]*)`), regexp.MustCompile(`/(w|d|i|region|macro\d)/[^/?]+|=[^&]*`)

func (e evaluation) everyLinkOpens(t *testing.T) {
	opened := map[string]bool{}
	for _, tab := range []string{
		e.audit, e.audit + "/decisions", e.audit + "/groups", e.audit + "/data",
		"/territory", "/territory/decisions", "/territory/data", "/table3",
	} {
		_, content, _ := strings.Cut(e.read(tab+"?period=2025&matter=plans", "!>page/", "!…,"), "<main")
		for _, match := range linkPattern.FindAllStringSubmatch(content, -1) {
			address := html.UnescapeString(match[1])
			if kind := placePattern.ReplaceAllString(address, "/$1"); !opened[kind] {
				opened[kind] = true
				if _, _, status := e.evaluator.Page(address, nil); status != http.StatusOK {
					t.Errorf("%s leads to %s with status %d, want 200", tab, address, status)
				}
			}
		}
	}

	for _, kept := range []string{"/w/i/visit", "/received", "/w/i/documents/questionnaires", "/w/influence", "/w/coding"} {
		if !opened[kept] {
			t.Errorf("no tab leads to %s", kept)
		}
	}
}

func (e evaluation) countsLeadToTheirLists(t *testing.T) {
	rows := regexp.MustCompile(`href="([^"]+)">All (\d+) decisions on`).FindAllStringSubmatch(e.read(e.audit), -1)
	if len(rows) == 0 {
		t.Fatal("the overview has no row with decisions")
	}
	for _, row := range rows {
		e.read(html.UnescapeString(row[1]), "<strong>"+row[2]+" decisions</strong>")
	}

	if got := strings.Count(e.read("/territory/decisions?page=2"), `class="what"`); got != 50 {
		t.Errorf("the second page has %d rows, want 50", got)
	}
	e.read("/territory/decisions?page=999", `rel="prev"`, `!rel="next"`)

	table := e.read("/table3", "133 departments of 135 are missing", "2 to 135 of 135", "without a counted confirmation", "!chance", "!0 of 0")
	e.read(find(t, `href="([^"]*answer=engages[^"]*)">2 of 2`, table), "/w/"+e.departments[0], "/w/"+e.departments[1])
	find(t, `>2 of 2[^<]*</a> <span class="small">(Dipartimento di [^<]+ · Dipartimento di)`, table)
	e.read("/territory?answer=engages/no", "!/w/"+e.departments[0])
	e.read("/table3?place="+find(t, `/territory/(region/\d\d)`, e.read(e.audit)), "is not known", "!of 135")
}

func (e evaluation) filtersHold(*testing.T) {
	const kept = "?from=2025-01-01&amp;matter=plans&amp;to=2025-12-31&amp;who=users%3Abroad"
	for _, tab := range []string{"", "/decisions", "/groups", "/data"} {
		e.read(e.audit+tab+"?period=2025&matter=plans&who=users:broad&scope=&unknown=1", e.audit+"/people"+kept,
			`value="2025" selected`, `value="plans" selected`, "Families and peer", "!The group and its activities")
	}

	e.read(e.audit+"/people", `value="all" selected`, "people-tab", `href="`+e.audit+`"`, "!from=2025")
	e.read(e.audit+"/decisions?from=2099-12-31&to=2099-01-01", "before the start date", "No decision matches")
	e.read("/territory/region/unknown/decisions", "do not have access")
	for _, query := range []string{"matter=coffee", "period=soon", "from=2025-02-30"} {
		e.evaluator.ExpectPage(e.audit+"?"+query, nil, http.StatusBadRequest)
	}
}

func (e evaluation) wordsFindDecisions(t *testing.T) {
	list := e.audit + "/decisions"
	word := find(t, `class="what"><a[^>]*>“[^”]*? (\pL{6,})`, e.read(list))
	e.evaluator.ExpectPage(list, url.Values{"words": {strings.ToUpper(word)}}, http.StatusOK, `class="what"`, "!words=")
	e.evaluator.ExpectPage(list, url.Values{"words": {"zattera"}}, http.StatusOK, "No decision matches")
}

func (e evaluation) departmentAnswers(t *testing.T) {
	MustCallAs[commandv1.Receipt](e.Operator(), &commandv1.DescribeInitiative{
		Workspace: e.departments[0], Initiative: e.group, Title: ClearText("Il piano"),
		Scope: eventv1.Scope_SCOPE_AREA, Area: eventv1.Area_AREA_REHABILITATION,
	})
	list, answer := e.audit+"/decisions?period=2025", "Ne parliamo a marzo."
	form := find(t, `href="([^"]*/answer\?[^"]*)"`, e.administrator.ExpectPage(list, nil, http.StatusOK))
	send := func(text string) {
		e.administrator.Page(form, url.Values{"do": {"answer-caution"}, "command": {NewID()}, "text": {text}})
	}

	send(answer)
	e.read(list, answer, "!/answer?")
	e.read("/w/"+e.departments[0]+"/report", answer)
	e.evaluator.ExpectPage(form, nil, http.StatusForbidden)

	send("")
	e.read(list, "!"+answer)
}

func (e evaluation) pagesShowEarlierStates(t *testing.T) {
	now := testclock.Now().UTC().Format(time.RFC3339)
	for _, page := range []string{e.audit, "/table3", "/w/" + e.departments[0] + "/report"} {
		e.read(page+"?asOf="+now+"&knownAt="+now, "Roles and figures follow today")
		e.evaluator.ExpectPage(page+"?known_at="+now, nil, http.StatusBadRequest, "knownAt")
	}
	e.read(find(t, `class="what"><a href="([^"]+)"`, e.read(e.audit+"/decisions?asOf=2025-06-30")), "are those of 30 June 2025")
}

func (e evaluation) invitationCoversTerritory(t *testing.T) {
	form := url.Values{"when": {testclock.Now().AddDate(0, 1, 0).Format(time.DateOnly)}}
	e.evaluator.ExpectPage("/territory/data", form, http.StatusForbidden)
	e.administrator.ExpectPage("/territory/data", url.Values{"when": {"soon"}}, http.StatusUnprocessableEntity)

	invited := e.Browser()
	secret := find(t, `/enter#([\w-]+)`, e.administrator.ExpectPage("/territory/data", form, http.StatusOK))
	MustCallAs[apiv1.MeView](invited, &apiv1.EnterRequest{Secret: secret, Name: "Vera", Id: NewID()})
	for _, id := range e.departments {
		invited.ExpectPage("/w/"+id+"/audit", nil, http.StatusOK, "Your access lasts until")
	}
}

func (e evaluation) memberIsRefused(*testing.T) {
	invitation := MustCallAs[apiv1.InvitationMade](e.Operator(), &apiv1.InviteRequest{
		Workspace: e.departments[0], Initiative: e.group, Grant: apiv1.Grant_GRANT_TAKE_PART,
	})
	member := e.Browser()
	member.Enter(invitation.Secret, "Anna")

	for _, tab := range []string{"", "/decisions", "/groups", "/data", "/proposals"} {
		member.ExpectPage(e.audit+tab, nil, http.StatusForbidden)
		member.ExpectPage(e.audit+tab+"?initiative="+e.group, nil, http.StatusForbidden, "Only facilitators and outside evaluators")
	}

	e.read(e.audit+"/decisions?matter=plans&initiative="+e.group, "on other matters are hidden")
}

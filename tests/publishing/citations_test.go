package publishing

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

// citation is what a reader got when a table was cited.
type citation struct{ path, filePath, file, page string }

// cite presses the button of a page.
func cite(t *testing.T, b *Browser, page string) (c citation) {
	t.Helper()

	action := find(t, `<form method="post" action="([^"]*/citations[^"]*)"`, b.ExpectPage(page, nil, http.StatusOK))
	c.page, c.path, _ = b.Page(action, url.Values{})
	c.filePath = find(t, `href="(/v1/[^"]+)"`, c.page)
	c.file = b.ExpectPage(c.filePath, nil, http.StatusOK)

	ExpectTexts(t, "citation", c.page, fmt.Sprintf("%x", sha256.Sum256([]byte(c.file))), b.Server.URL()+c.path)
	if files := strings.Count(c.page, `href="/v1/`); files != 1 {
		t.Errorf("%s offers %d files, want 1", c.path, files)
	}
	return c
}

func (c citation) expectUnchanged(t *testing.T, after string, b *Browser) {
	t.Helper()

	if file := b.ExpectPage(c.filePath, nil, http.StatusOK); file != c.file {
		t.Errorf("file after %s:\n%s\nwant:\n%s", after, file, c.file)
	}
	const tables = `(?s)(<table.*</table>)`
	if got, want := find(t, tables, b.ExpectPage(c.path, nil, http.StatusOK)), find(t, tables, c.page); got != want {
		t.Errorf("tables after %s:\n%s\nwant:\n%s", after, got, want)
	}
}

func TestCitation_KeepsItsBytes(t *testing.T) {
	t.Parallel()

	data, record, keys, restored := BackupFolders(t)
	server := StartServer(t, node.Options{Dir: data, Limits: WithoutRateLimits()})
	for month := range 3 {
		importPlanning(server, 1, 1+month, staffOutvoteUsers)
	}
	evaluator, administrator := admit(server, apiv1.Grant_GRANT_READ, "dsm"), admit(server, apiv1.Grant_GRANT_ADMINISTER, "dsm")

	pages := []string{"/w/dsm/audit/data", "/table3"}
	citations := []citation{cite(t, administrator, pages[0]), cite(t, administrator, pages[1])}
	ExpectTexts(t, "cited decisions", citations[0].page, "3 decisions", "Decisive")
	expectUnchanged := func(after string, reader *Browser) {
		t.Helper()
		for _, c := range citations {
			c.expectUnchanged(t, after, reader)
		}
	}

	usersAdvise := planningDecision("rule: {method: majority}", "standing: consulted", "standing: binding_vote, ballot: for")
	for month := range 3 {
		importPlanning(server, 1, 1+month, usersAdvise)
	}
	expectUnchanged("a correction", evaluator)
	for i, page := range pages {
		if now := cite(t, evaluator, page); now.file == citations[i].file || now.path == citations[i].path {
			t.Errorf("%s is cited as before the correction, want another table at another address", page)
		}
	}
	evaluator.ExpectPage(find(t, `href="([^"]+/changes\?[^"]+)"`, citations[0].page), nil, http.StatusOK, "3 decisions have changed")

	seated := MustCallAs[apiv1.MeView](administrator, &apiv1.BecomeParticipantRequest{Workspace: "dsm", Initiative: "piano"})
	seat := seated.Memberships[slices.IndexFunc(seated.Memberships, func(m *apiv1.Membership) bool { return m.Participant != "" })]
	MustCallAs[apiv1.ForgetPersonResponse](server.Operator(), &apiv1.ForgetPersonRequest{
		Workspace: "dsm", Initiative: "piano", Participant: seat.Participant, Reason: "Chiesto per iscritto", AtOnce: true,
	})
	Until(t, "the account that cited is erased", func() (isErased bool) {
		isErased = true
		QueryCopy(t, filepath.Join(data, "keys", "accounts.db"), `SELECT 1 FROM account WHERE id = '`+seated.Account+`'`,
			func(func(...any) error) error { isErased = false; return nil })
		return isErased
	})
	expectUnchanged("the erasure of their author", evaluator)

	server.Stop()
	if err := os.RemoveAll(filepath.Join(data, "views")); err != nil {
		t.Fatal(err)
	}
	server.Start()
	expectUnchanged("a rebuild of the views", server.Operator())

	server.Stop()
	ExpectCommand(t, 0, "", "backup", "--data", data, "--to", record, "--keys-to", keys)
	ExpectCommand(t, 0, "", "restore", "--from", record, "--keys-from", keys, "--data", restored, "--replacement=false")
	expectUnchanged("a restore", StartServer(t, node.Options{Dir: restored, Limits: WithoutRateLimits()}).Operator())
}

func TestCitation_HasTheDepartmentsOfItsPage(t *testing.T) {
	t.Parallel()

	groups, ids := twoYears()
	here, there := startRegionServer(t, groups, ids[:3]), startRegionServer(t, groups, ids[3:4])
	sendByHand(t, there, here)

	author := admit(here.NodeServer, apiv1.Grant_GRANT_READ, ids[:2]...)
	const page = "/table3?period=2025"
	cited, onlyRemote := cite(t, author, page), cite(t, author, page+"&ws="+ids[3])
	ExpectTexts(t, "citation", cited.page, "(3 ", "from another server")
	if want := author.ExpectPage("/v1/export/table3.csv?place=nation&from=2025-01-01&to=2025-12-31", nil, http.StatusOK); cited.file != want {
		t.Errorf("cited file:\n%s\nwant that of the page:\n%s", cited.file, want)
	}

	invitation := MustCallAs[apiv1.InvitationMade](here.Operator(), &apiv1.InviteRequest{Workspace: ids[2], Grant: apiv1.Grant_GRANT_READ})
	MustCallAs[apiv1.MeView](author, &apiv1.EnterRequest{Secret: invitation.Secret, Name: "Eva", Id: NewID()})
	cited.expectUnchanged(t, "an invitation to one more department", author)

	colleague, member := admit(here.NodeServer, apiv1.Grant_GRANT_READ, ids[0]), here.Browser()
	member.Enter(MustCallAs[apiv1.InvitationMade](here.Operator(), &apiv1.InviteRequest{
		Workspace: groups[0].Workspace, Initiative: groups[0].ID, Grant: apiv1.Grant_GRANT_FACILITATE,
	}).Secret, "Giulia")
	const refusal = "the right to evaluate all its departments"
	for _, path := range []string{cited.path, cited.filePath} {
		colleague.ExpectPage(path, nil, http.StatusForbidden, refusal)
		member.ExpectPage(path, nil, http.StatusForbidden, refusal)
	}
	onlyRemote.expectUnchanged(t, "its creation", colleague)
	member.ExpectPage(onlyRemote.path, nil, http.StatusForbidden, refusal)
	here.Browser().ExpectPage(cited.filePath, nil, http.StatusUnauthorized)
	colleague.ExpectPage("/citations/0", nil, http.StatusNotFound, "no such citation")

	before := author.ExpectPage("/v1/export/table3.csv?place=nation", nil, http.StatusOK)
	there.ImportMinutes(lateDecisionOnPlans(ids[3]))
	administrator := admit(there.NodeServer, apiv1.Grant_GRANT_ADMINISTER, ids[3])
	uploadFigures(t, here.evaluator, administrator.ExpectPage("/v1/workspaces/"+ids[3]+"/figures.txt", nil, http.StatusOK), "", http.StatusOK)
	if author.ExpectPage("/v1/export/table3.csv?place=nation", nil, http.StatusOK) == before {
		t.Error("the new signed file has not changed Table 3, so it proves nothing")
	}
	cited.expectUnchanged(t, "a new signed file", author)
}

func TestCitation_LeavesOutDepartmentThatBeganLater(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	importPlanning(server, 2, 1, staffOutvoteUsers)
	year := testclock.Now().Year()
	page := fmt.Sprintf("/table3?from=%d-01-01&to=%[1]d-12-31", year-2)
	first := cite(t, server.Operator(), page)

	server.ImportMinutes(bytes.ReplaceAll(lateDecisionOnPlans("nuovo"), []byte("2025"), fmt.Append(nil, year-1)))
	server.Operator().ExpectPage(page, nil, http.StatusOK, "Departments: 1 of")
	if again := cite(t, server.Operator(), page); again.path != first.path {
		t.Errorf("the same table is cited at %s, want %s", again.path, first.path)
	}

	beforeAll := fmt.Sprintf("/v1/table3/snapshot?to=%d-12-31", year-3)
	server.Operator().ExpectPage(beforeAll, url.Values{}, http.StatusBadRequest, "citation/no-department")
}

// lateDecisionOnPlans returns minutes of 2025 in which service users give their advice on very many plans.
func lateDecisionOnPlans(department string) []byte {
	var items []string
	for n := range 30 {
		items = append(items, fmt.Sprintf(`{id: i%[1]d, title: Punto, decision: {id: d%[1]d, question: Si chiude,
  charter: {rule: {method: majority}}, electorate: [{participant: u1, standing: consulted},
  {participant: p1, standing: binding_vote, ballot: for}, {participant: p2, standing: binding_vote, ballot: for}]}}`, n))
	}
	return fmt.Appendf(nil, `format: tavolo-minutes/1
department: {id: %s}
initiative: {id: tardi, title: Tardi, scope: strategic_planning, stage: design}
session: {id: s, kind: focus_group, opened_at: 2025-06-05T16:00:00Z, closed_at: 2025-06-05T18:00:00Z}
participants: [{id: u1, constituency: user}, {id: p1, constituency: professional}, {id: p2, constituency: professional}]
items: [%s]
`, department, strings.Join(items, ", "))
}

func TestCitation_IsTheEvaluatorsTableAtOneAddress(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	importPlanning(server, 1, 1, staffOutvoteUsers)
	evaluator, administrator := admit(server, apiv1.Grant_GRANT_READ, "dsm"), admit(server, apiv1.Grant_GRANT_ADMINISTER, "dsm")

	const page, secretFlag = "/w/dsm/audit/data", "outvoted"
	administrator.ExpectPage("/v1/workspaces/dsm/export/decisions.csv", nil, http.StatusOK, secretFlag)
	cited := cite(t, administrator, page)
	ExpectTexts(t, "the administrator's citation", cited.file, "dsm,Umbria,piano", "!"+secretFlag)

	reader := admit(server, apiv1.Grant_GRANT_READ, "dsm")
	administrator.ExpectPage("/w/dsm/readers", nil, http.StatusOK, "!decisions.csv")
	reader.ExpectPage(cited.path, nil, http.StatusOK)
	administrator.ExpectPage("/w/dsm/readers", nil, http.StatusOK, "decisions.csv")

	if again := cite(t, evaluator, page+"?who=users:strict&matter=plans"); again.path != cited.path {
		t.Errorf("the same table is cited at %s, want %s", again.path, cited.path)
	}
	evaluator.ExpectPage("/v1/workspaces/dsm/snapshot", url.Values{}, http.StatusOK, cited.path+`"`, cited.filePath+`"`)
	evaluator.ExpectPage("/v1/workspaces/dsm/snapshot", nil, http.StatusMethodNotAllowed)
	evaluator.ExpectPage("/v1/workspaces/dsm/snapshot?initiative=Ada", url.Values{}, http.StatusNotFound, "initiative/unknown")
	evaluator.ExpectPage("/v1/table3/snapshot?scope=SCOPE_AREA", url.Values{}, http.StatusBadRequest, "gateway/bad-parameter")

	filtered := cite(t, evaluator, page+"?initiative=piano&scope=SCOPE_STRATEGIC_PLANNING&from=2001-02-03")
	ExpectTexts(t, "citation with filters", filtered.page, "Piano", "3 February 2001", "!SCOPE_STRATEGIC_PLANNING<")
	ExpectTexts(t, "citation of the only region", cite(t, evaluator, "/table3").page, "Umbria (1 ", "!Italy (")
}

// Version 1 stored nothing, so its addresses must not pass off today's figures as the cited ones.
func TestCitation_OfVersion1SaysItIsRecomputed(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	importPlanning(server, 1, 1, staffOutvoteUsers)
	evaluator, now := admit(server, apiv1.Grant_GRANT_READ, "dsm"), testclock.Now().UTC().Add(time.Second).Format(time.RFC3339)
	times := "asOf=" + now + "&knownAt=" + now

	for _, page := range []string{"/w/dsm/audit?", "/w/dsm/report?", "/table3?"} {
		evaluator.ExpectPage(page+times+"&figures=5", nil, http.StatusOK, "can differ from those that were cited")
	}
	for _, file := range []string{
		"/v1/workspaces/dsm/export/decisions.csv?", "/v1/workspaces/dsm/report.odt?", "/v1/export/table3.csv?place=nation&",
	} {
		evaluator.ExpectPage(file+times+"&figures=5", nil, http.StatusBadRequest, "gateway/earlier-figures")
		evaluator.ExpectPage(file+times, nil, http.StatusOK)
	}
}

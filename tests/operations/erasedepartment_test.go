package operations

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// The tests erase one of two departments. The ids and the name are long, so that no file has them by chance.
const (
	trialID, trialName = "dsm-provvisorio-cancellando", "Dipartimento Provvisorissimo"
	lastingID          = "dsm-permanente-restante"
)

// twoDepartments is an installation in which each department has a public decision, a photo and published counts.
type twoDepartments struct {
	*NodeServer
	t                        *testing.T
	data, recordDir, keysDir string
}

func startTwoDepartments(t *testing.T) *twoDepartments {
	d := &twoDepartments{t: t}
	d.data, d.recordDir, d.keysDir, _ = BackupFolders(t)
	d.NodeServer = StartServer(t, node.Options{Dir: d.data, Limits: WithoutRateLimits()})

	d.addDepartment(lastingID, "Dipartimento Permanente")
	d.addDepartment(trialID, trialName)
	return d
}

func departmentMinutes(id, name string) []byte {
	var people, voters string
	for i := range 12 {
		people += fmt.Sprintf("{id: m%d, constituency: user, name: Persona %[1]d},", i)
		voters += fmt.Sprintf("{participant: m%d, standing: binding_vote, ballot: for},", i)
	}

	return fmt.Appendf(nil, `format: tavolo-minutes/1
department: {id: %s, name: %s, region: Umbria}
initiative: {id: piano, title: Piano, scope: strategic_planning, stage: design}
session: {id: primo, kind: meeting, opened_at: %[3]d-03-05T16:00:00Z, closed_at: %[3]d-03-05T18:00:00Z}
participants: [%s]
items: [{id: i, title: Punto, decision: {id: d, question: Si apre, charter: {rule: {method: majority}}, electorate: [%s]}}]
`, id, name, testclock.Now().Year()-1, people, voters)
}

func (d *twoDepartments) addDepartment(id, name string) {
	d.ImportMinutes(departmentMinutes(id, name))

	operator := d.Operator()
	operator.SendAll(&commandv1.SetPublication{Workspace: id, Initiative: "piano", Public: true, WithPast: true})
	operator.UploadPhoto(id, "piano:primo", "La lavagna")
	operator.ExpectPage("/v1/workspaces/"+id+"/export/"+votesFile, nil, http.StatusOK)
}

func (d *twoDepartments) invite(workspace string) (secret string) {
	request := &apiv1.InviteRequest{Workspace: workspace, Grant: apiv1.Grant_GRANT_READ}
	return MustCallAs[apiv1.InvitationMade](d.Operator(), request).Secret
}

// admitEvaluator returns the account and the cookies of a new evaluator. The cookies outlast a change of the port.
func (d *twoDepartments) admitEvaluator(workspaces ...string) (account string, cookies http.CookieJar) {
	evaluator := d.Browser()
	for _, workspace := range workspaces {
		request := &apiv1.EnterRequest{Secret: d.invite(workspace), Name: "Eva", Id: NewID()}
		account = MustCallAs[apiv1.MeView](evaluator, request).Account
	}
	return account, evaluator.Client.Jar
}

func (d *twoDepartments) browserWith(cookies http.CookieJar) *Browser {
	browser := d.Browser()
	browser.Client.Jar = cookies
	return browser
}

func (d *twoDepartments) cite(action string) (page string) {
	_, page, _ = d.Operator().Page(action, url.Values{})
	return page
}

// erasePeople erases one member of the trial department, and plans the erasure of another. Every start repeats both.
func (d *twoDepartments) erasePeople() {
	operator := d.Operator()
	group := MustCallAs[apiv1.InitiativeView](operator, &apiv1.GetInitiativeRequest{Workspace: trialID, Initiative: "piano"})
	for i, member := range group.Participants[:2] {
		MustCallAs[apiv1.ForgetPersonResponse](operator, &apiv1.ForgetPersonRequest{
			Workspace: trialID, Initiative: "piano", Participant: member.Participant, Reason: "Per iscritto", AtOnce: i == 0,
		})
	}

	Until(d.t, "the first member is erased", func() bool {
		list, _ := erasurelist.Read(monitor.ErasureList(d.data))
		return list.HasParticipant(trialID, group.Participants[0].Participant)
	})
}

func (d *twoDepartments) backUp() {
	d.t.Helper()
	ExpectCommand(d.t, 0, "", "backup", "--data", d.data, "--to", d.recordDir, "--keys-to", d.keysDir, "--drill")
}

func (d *twoDepartments) erase(workspace string) {
	d.t.Helper()
	ExpectCommand(d.t, 0, "is erased", "erase-department", workspace, "--confirm", workspace, "--data", d.data)
}

// restoreInto restores the newest backup into an empty folder, as after the loss of the disk.
func (d *twoDepartments) restoreInto(dir string) (printed string) {
	d.t.Helper()
	return ExpectCommand(d.t, 0, "", "restore", "--from", d.recordDir, "--keys-from", d.keysDir, "--data", dir, "--replacement")
}

func (d *twoDepartments) expectWorkspaces(want ...string) {
	d.t.Helper()
	d.AwaitViews()

	var got []string
	for _, workspace := range MustCallAs[apiv1.ListWorkspacesResponse](d.Operator(), &apiv1.ListWorkspacesRequest{}).Workspaces {
		got = append(got, workspace.Id)
	}
	if !slices.Equal(got, want) {
		d.t.Errorf("departments = %v, want %v", got, want)
	}
}

func queryColumn(t *testing.T, path, query string) (values []string) {
	t.Helper()
	QueryCopy(t, path, query, func(scan func(...any) error) error {
		var value string
		err := scan(&value)
		values = append(values, value)
		return err
	})
	return values
}

// trialSecrets returns what opens or names the trial department and some accounts, byte for byte as it is stored.
func trialSecrets(t *testing.T, data string, accounts ...string) []string {
	t.Helper()

	secrets := queryColumn(t, filepath.Join(data, datadir.KeysPart),
		`SELECT wrapped_dek FROM key WHERE workspace = '`+trialID+`' AND wrapped_dek IS NOT NULL`)
	if len(secrets) == 0 {
		t.Fatal("the department has no keys, so their absence would prove nothing")
	}
	for _, account := range accounts {
		secrets = append(secrets,
			queryColumn(t, filepath.Join(data, datadir.AccountsPart), `SELECT name FROM account WHERE id = '`+account+`'`)...)
	}
	return append(secrets, trialName)
}

// expectNoTrace searches every file, so that it also notices a store or a table that is added later. Only the list of
// erasures and a cited Table 3 may keep the department's id.
func expectNoTrace(t *testing.T, data string, secrets []string) {
	t.Helper()
	ExpectNoPlaintext(t, data, secrets)

	accounts := filepath.Join(data, datadir.AccountsPart)
	ForEachFile(t, data, func(path string, content []byte) {
		hasID := bytes.Contains([]byte(path), []byte(trialID)) || bytes.Contains(content, []byte(trialID))
		if hasID && path != monitor.ErasureList(data) && path != accounts {
			t.Errorf("%s has the id of the erased department", path)
		}
	})

	searches := queryColumn(t, accounts, `SELECT group_concat(format(
		'SELECT ''%s.%s'' FROM "%w" WHERE instr("%w", ''`+trialID+`'')', t.name, c.name, t.name, c.name), ' UNION ')
		FROM sqlite_schema AS t, pragma_table_info(t.name) AS c WHERE t.type = 'table' AND t.name <> 'citation'`)
	if columns := queryColumn(t, accounts, searches[0]); len(columns) > 0 {
		t.Errorf("the columns %v of accounts.db have the id of the erased department", columns)
	}
}

func TestEraseDepartment_LeavesOnlyTheOthers(t *testing.T) {
	t.Parallel()

	d := startTwoDepartments(t)
	onlyTrial, onlyTrialCookies := d.admitEvaluator(trialID)
	_, bothCookies := d.admitEvaluator(trialID, lastingID)
	_, onlyLastingCookies := d.admitEvaluator(lastingID)
	invitation := d.invite(trialID)
	d.erasePeople()
	token := MustCallAs[apiv1.CreateTokenResponse](d.Operator(), &apiv1.CreateTokenRequest{
		Workspace: trialID, Name: "Regione", Right: apiv1.TokenRight_TOKEN_RIGHT_FIGURES,
		ExpiresAt: timestamppb.New(testclock.Now().AddDate(0, 1, 0)),
	}).Secret

	narrow := d.Subscribe(`{"places":[{"workspace":"` + trialID + `"}]}`)
	wide := d.Subscribe(`{"places":[{"workspace":"` + trialID + `"},{"workspace":"` + lastingID + `"}]}`)
	lastingEntries := d.AwaitEntries(d.Subscribe(`{"places":[{"workspace":"`+lastingID+`"}]}`).Token, 1)
	d.AwaitEntries(narrow.Token, 1)

	ownCitation, table3 := d.cite("/w/"+trialID+"/citations"), d.cite("/citations")
	d.Operator().ExpectPage(ownCitation, nil, http.StatusOK, trialName)
	d.browserWith(onlyLastingCookies).ExpectPage(table3, nil, http.StatusForbidden)
	table3File := "/v1" + table3 + "/table.csv"

	readLasting := func() (files []string) {
		for _, path := range []string{
			table3File, "/v1/workspaces/" + lastingID + "/export/decisions.csv",
			"/w/" + lastingID + "/s/piano:primo/documents/1",
		} {
			files = append(files, d.Operator().ExpectPage(path, nil, http.StatusOK))
		}
		return files
	}
	before := readLasting()
	secrets := trialSecrets(t, d.data, onlyTrial)

	expectErased := func() {
		t.Helper()
		expectNoTrace(t, d.Options.Dir, secrets)
		d.Start()

		d.expectWorkspaces(lastingID)
		if diff := cmp.Diff(before, readLasting()); diff != "" {
			t.Errorf("files of the other department (-before +after):\n%s", diff)
		}
		d.Operator().ExpectPage("/public", nil, http.StatusOK, "Dipartimento Permanente", "!"+trialName)
		d.Operator().ExpectPage(ownCitation, nil, http.StatusNotFound)
		d.browserWith(onlyLastingCookies).ExpectPage(table3, nil, http.StatusOK, trialID+", a department that was erased")

		ExpectCode(t, "an evaluator of only the erased department",
			d.browserWith(onlyTrialCookies).Call(&apiv1.ListWorkspacesRequest{}, &apiv1.ListWorkspacesResponse{}), "account/signed-out")
		if rights := d.browserWith(bothCookies).Me().Memberships; len(rights) != 1 || rights[0].Workspace != lastingID {
			t.Errorf("an evaluator of both departments has the rights %v, want only that to %s", rights, lastingID)
		}
		enter := &apiv1.EnterRequest{Secret: invitation, Name: "Eva", Id: NewID()}
		ExpectCode(t, "the invitation", d.Browser().Call(enter, &apiv1.MeView{}), "account/invitation-unknown")

		for path, secret := range map[string]string{"/v1/feeds/entries": narrow.Token, table3File: token} {
			if response, body := d.Get(secret, path); response.StatusCode != http.StatusUnauthorized {
				t.Errorf("%s with a token of the erased department = %s, %s; want 401", path, response.Status, body)
			}
		}
		entries := d.AllEntries(wide.Token, 500)
		if len(entries) == 0 || entries[0] != lastingEntries[0] || bytes.Contains(fmt.Append(nil, entries), []byte(trialID)) {
			t.Errorf("the wider subscription has %v, want only the entries of %s", entries, lastingID)
		}

		ExpectCode(t, "founding the department again",
			d.Operator().Call(&commandv1.FoundWorkspace{Workspace: trialID}, &commandv1.Receipt{}), "workspace/erased")
		ExpectCode(t, "importing its minutes again", d.Operator().Call(
			&apiv1.ImportMinutesRequest{Name: "m.yaml", File: departmentMinutes(trialID, trialName)}, &commandv1.Receipt{},
		), "workspace/erased")

		d.Stop()
		expectNoTrace(t, d.Options.Dir, secrets)
	}

	d.Stop()
	d.backUp()
	RunAtTerminal(t, Program(t, "erase-department", trialID, "--data", d.data), trialID+"\n")
	expectErased()

	// The only backup is older than the erasure.
	d.Options.Dir = filepath.Join(t.TempDir(), "restored")
	d.restoreInto(d.Options.Dir)
	expectErased()
}

func TestEraseDepartment_KeepsTheOthersListOfAccesses(t *testing.T) {
	t.Parallel()

	d := startTwoDepartments(t)
	account, cookies := d.admitEvaluator(trialID, lastingID)
	d.browserWith(cookies).ExpectPage("/v1/workspaces/"+lastingID+"/export/decisions.csv", nil, http.StatusOK)
	MustCallAs[apiv1.ListRightsResponse](d.Operator(), &apiv1.WithdrawRightRequest{Workspace: lastingID, Account: account})

	d.Stop()
	d.erase(trialID)
	d.Start()
	d.Operator().ExpectPage("/w/"+lastingID+"/readers", nil, http.StatusOK, ">Eva<", "No longer has access", "decisions.csv")
}

func TestEraseDepartment_BackupsGoOnWithoutIt(t *testing.T) {
	t.Parallel()

	d := startTwoDepartments(t)
	evaluator, _ := d.admitEvaluator(trialID)
	secrets := trialSecrets(t, d.data, evaluator)
	d.Stop()
	d.backUp()
	older := monitor.ReadBackupFolders(d.data).Newest
	fromBackups := []string{"restore", "--from", d.recordDir, "--keys-from", d.keysDir, "--backup", older}

	d.erase(trialID)
	d.backUp()
	ExpectCommand(t, 0, "", append(fromBackups, "--data", d.data, "--drill")...)
	ExpectCommand(t, terminal.ExitRefused, "was erased for good", append(fromBackups, "--data", d.data, "--department", trialID)...)

	// The newest keys lack the department, which must not look like a loss that the older backup can fill in.
	testCopy := filepath.Join(t.TempDir(), "copy")
	printed := ExpectCommand(t, 0, "", append(fromBackups, "--data", testCopy, "--replacement=false")...)
	ExpectTexts(t, "the restore", printed, terminal.Count("cli/n-workspaces", 1),
		"!"+terminal.Text("cli/restore-filled-in", "texts", 0, "files", 0, "accounts", 1))
	expectNoTrace(t, testCopy, secrets)

	// A controller who stops using Tavolo erases the last department too.
	d.erase(lastingID)
	d.backUp()
	d.Start()
	d.expectWorkspaces()
	d.Stop()

	d.Options.Dir = filepath.Join(t.TempDir(), "restored")
	ExpectCommand(t, 0, "", append(fromBackups, "--data", d.Options.Dir, "--replacement")...)
	d.Start()
	d.expectWorkspaces()
}

func TestEraseDepartment_StartCompletesIt(t *testing.T) {
	t.Parallel()

	listIn := func(t *testing.T, dir string) {
		list, err := erasurelist.Open(erasurelist.Options{Dir: dir})
		if err != nil {
			t.Fatal(err)
		}
		defer list.Close()
		if err := list.Add(erasurelist.Withdrawal(erasurelist.Workspace, trialID)); err != nil {
			t.Fatal(err)
		}
	}

	for _, test := range []struct {
		name    string
		prepare func(*testing.T, *twoDepartments)
	}{
		{"killed with half of the log deleted", func(t *testing.T, d *twoDepartments) {
			listIn(t, filepath.Join(d.data, datadir.KeysFolder))
			if err := os.Remove(recordFile(d.data, trialID, "msgs/1.blk")); err != nil {
				t.Fatal(err)
			}
		}},
		{"only the copy of the list has it", func(t *testing.T, d *twoDepartments) {
			d.backUp()
			listIn(t, d.keysDir)
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()

			d := startTwoDepartments(t)
			secrets := trialSecrets(t, d.data)
			d.Stop()
			test.prepare(t, d)

			d.Start()
			d.expectWorkspaces(lastingID)
			d.Stop()
			expectNoTrace(t, d.data, secrets)
		})
	}
}

func TestEraseDepartment_RefusalsChangeNothing(t *testing.T) {
	t.Parallel()

	d := startTwoDepartments(t)
	expectRefusal := func(text, workspace string, flags ...string) {
		t.Helper()
		ExpectCommand(t, terminal.ExitRefused, text, append([]string{"erase-department", workspace, "--data", d.data}, flags...)...)
	}

	expectRefusal("Stop it first", trialID, "--confirm", trialID)
	d.Stop()
	expectRefusal("not confirmed", trialID)
	expectRefusal("not confirmed", trialID, "--confirm", lastingID)
	for _, id := range []string{"dsm-sconosciuto", "../files", ""} {
		expectRefusal("workspace/unknown", id, "--confirm", id)
	}
	expectRefusal("outside NATS server", trialID, "--confirm", trialID, "--data", t.TempDir())

	d.backUp()
	copied := filepath.Join(t.TempDir(), "copied")
	if err := exec.Command("cp", "-a", d.data, copied).Run(); err != nil { // with the modes that a start needs
		t.Fatal(err)
	}
	expectRefusal("folder/erasure-in-copy", trialID, "--confirm", trialID, "--data", copied)
	StartServer(t, node.Options{Dir: copied}).Stop()
	expectRefusal("folder/erasure-in-copy", trialID, "--confirm", trialID, "--data", copied)

	moved := filepath.Join(t.TempDir(), "moved")
	if err := os.Rename(d.data, moved); err != nil {
		t.Fatal(err)
	}
	expectRefusal("folder/erasure-in-copy", trialID, "--confirm", trialID, "--data", copied)
	if err := os.Rename(moved, d.data); err != nil {
		t.Fatal(err)
	}

	replaced := filepath.Join(d.data, monitor.ReplacedPrefix+"earlier")
	if err := os.Mkdir(replaced, 0o700); err != nil {
		t.Fatal(err)
	}
	expectRefusal(replaced, trialID, "--confirm", trialID)

	d.Start()
	d.expectWorkspaces(lastingID, trialID)
}

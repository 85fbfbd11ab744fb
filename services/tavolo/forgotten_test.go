package main

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"fmt"
	"html"
	"image"
	"image/png"
	"io"
	"io/fs"
	"math/rand/v2"
	"mime/multipart"
	"net"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/datadir"
	"tavolo/pkg/sqlite"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/terminal"
)

// canary is a group in which one person writes a unique word into every field that a person can fill.
type canary struct {
	t          *testing.T
	data, base string
	operator   *http.Client
	client     *http.Client
	me         string
	planted    []string
	cmd        *exec.Cmd
	args       []string
	last       uint64 // sequence of the last command
}

const (
	birdSession  = orari + ":canto"
	birdItem     = orari + ":ramo"
	birdDecision = birdSession + ":d"
)

// word returns a text that no response contains unless it was planted. JSON, HTML and URLs escape its letters in
// different ways.
func (c *canary) word(where string) string {
	w := fmt.Sprintf("zzcanarino-%s-è<b>", where)
	c.planted = append(c.planted, "zzcanarino-"+where)
	return w
}

func (c *canary) must(client *http.Client, method string, req, answer proto.Message) {
	c.t.Helper()
	if code, ok := call(client, c.base, method, req, answer); !ok {
		c.t.Fatalf("%s: %q", method, code)
	}
}

func (c *canary) tell(client *http.Client, method string, req proto.Message) {
	c.t.Helper()
	receipt := &commandv1.Receipt{}
	c.must(client, method, req, receipt)
	c.last = max(c.last, receipt.Sequence)
}

// caughtUp waits until the views have read the last command.
func (c *canary) caughtUp() {
	c.t.Helper()
	c.must(c.operator, "InitiativeService/GetInitiative", &apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari, AtLeastSequence: c.last}, &apiv1.InitiativeView{})
}

func (c *canary) enter(name string) (client *http.Client, me string) {
	c.t.Helper()
	made, view := &apiv1.InvitationMade{}, &apiv1.MeView{}
	c.must(c.operator, "AccountService/Invite", &apiv1.InviteRequest{Workspace: dsm, Initiative: orari}, made)

	jar, err := cookiejar.New(nil)
	if err != nil {
		c.t.Fatal(err)
	}

	client = &http.Client{Jar: jar, Timeout: time.Minute}
	c.must(client, "AccountService/Enter", &apiv1.EnterRequest{Secret: made.Secret, Name: name, Constituency: "user", Id: newID()}, view)
	return client, view.Memberships[0].Participant
}

// fillEveryField lets the person fill every field, in a meeting with a vote of three participants.
func (c *canary) fillEveryField() {
	t := c.t
	c.client, c.me = c.enter(c.word("nome"))
	c.must(c.client, "AccountService/Rename", &apiv1.RenameRequest{Name: c.word("altronome")}, &apiv1.MeView{})
	c.must(
		c.client, "AccountService/AskForNews", &apiv1.AskForNewsRequest{Mail: "zzcanarino@example.org", Language: "it"},
		&apiv1.NewsView{},
	)
	ada, adaID := c.enter("Ada Seconda")
	_, bobID := c.enter("Bob Terzo")
	run := func(method string, req proto.Message) { t.Helper(); c.tell(c.operator, method, req) }
	mine := func(method string, req proto.Message) { t.Helper(); c.tell(c.client, method, req) }
	run("SessionService/PrepareSession", &commandv1.PrepareSession{Workspace: dsm, Session: birdSession, Title: clearText("Canto")})
	run("ItemService/ProposeItem", &commandv1.ProposeItem{Workspace: dsm, Item: birdItem, Title: clearText("Ramo")})
	run("ItemService/AdmitItem", &commandv1.AdmitItem{Workspace: dsm, Item: birdItem, Reason: clearText("Serve")})
	run("SessionService/SetAgenda", &commandv1.SetAgenda{Workspace: dsm, Session: birdSession, Items: []string{birdItem}})
	run("SessionService/OpenSession", &commandv1.OpenSession{Workspace: dsm, Session: birdSession})
	run("SessionService/SeatParticipants", &commandv1.SeatParticipants{Workspace: dsm, Session: birdSession, Seats: []*eventv1.ParticipantSeated{{Participant: c.me}, {Participant: adaID}, {Participant: bobID}}})
	mine("ItemService/ProposeItem", &commandv1.ProposeItem{Workspace: dsm, Item: orari + ":uovo", Title: clearText(c.word("proposta")), ProposedBy: c.me})

	said := func(kind eventv1.ContributionKind, text string) *commandv1.Contribution {
		return &commandv1.Contribution{By: c.me, Kind: kind, Seconds: 40, Text: clearText(text)}
	}

	mine("ItemService/RecordContributions", &commandv1.RecordContributions{Workspace: dsm, Item: birdItem, Session: birdSession, Contributions: []*commandv1.Contribution{
		said(eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, c.word("parole")), said(eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE, c.word("consiglio")), said(eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, "prima")}})
	mine("ItemService/WordContribution", &commandv1.WordContribution{Workspace: dsm, Item: birdItem, Session: birdSession, Number: 3, By: c.me, Text: clearText(c.word("correzione"))})
	mine("ItemService/LinkAttachment", &commandv1.LinkAttachment{Workspace: dsm, Item: birdItem, By: c.me, Title: clearText(c.word("collegamento")), Url: clearText("https://example.org/zzcanarino-indirizzo")})
	c.planted = append(c.planted, "zzcanarino-indirizzo")
	mine("InitiativeService/ReportUnloggedDecision", &commandv1.ReportUnloggedDecision{Workspace: dsm, Initiative: orari, By: c.me, Text: clearText(c.word("altrove"))})
	mine("InitiativeService/TakeTask", &commandv1.TakeTask{Workspace: dsm, Initiative: orari, Participant: c.me, Text: clearText(c.word("compito"))})
	c.photo(c.word("foto"))
	run("DecisionService/PoseDecision", &commandv1.PoseDecision{Workspace: dsm, Decision: birdDecision, Item: birdItem, Question: clearText("Si canta?")})
	run("DecisionService/WriteCharter", &commandv1.WriteCharter{Workspace: dsm, Decision: birdDecision, Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
		Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}})
	run("DecisionService/OpenVoting", &commandv1.OpenVoting{Workspace: dsm, Decision: birdDecision})
	mine("DecisionService/CastBallots", &commandv1.CastBallots{Workspace: dsm, Decision: birdDecision, Ballots: []*eventv1.BallotCast{{Participant: c.me, Choice: eventv1.Choice_CHOICE_FOR}}})
	c.tell(ada, "DecisionService/CastBallots", &commandv1.CastBallots{Workspace: dsm, Decision: birdDecision, Ballots: []*eventv1.BallotCast{{Participant: adaID, Choice: eventv1.Choice_CHOICE_AGAINST}}})
	run("DecisionService/CloseVoting", &commandv1.CloseVoting{Workspace: dsm, Decision: birdDecision})
	mine("DecisionService/ContestMinutes", &commandv1.ContestMinutes{Workspace: dsm, Decision: birdDecision, By: c.me, Text: clearText(c.word("contestazione"))})
	run("SessionService/CloseSession", &commandv1.CloseSession{Workspace: dsm, Session: birdSession})
}

// photo uploads a picture to the meeting, as the web page does.
func (c *canary) photo(title string) {
	c.t.Helper()

	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	_ = w.WriteField("command", newID())
	_ = w.WriteField("text", title)

	f, err := w.CreateFormFile("file", "foto.png")
	if err == nil {
		err = png.Encode(f, image.NewGray(image.Rect(0, 0, 8, 8)))
	}

	if err != nil || w.Close() != nil {
		c.t.Fatal(err)
	}

	r, err := http.NewRequest(http.MethodPost, c.base+"/v1/workspaces/"+dsm+"/sessions/"+birdSession+"/documents", &body)
	if err != nil {
		c.t.Fatal(err)
	}

	r.Header.Set("Content-Type", w.FormDataContentType())
	r.Header.Set("Origin", c.base)
	c.read(c.client.Do(r))
}

func (c *canary) read(r *http.Response, err error) string {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
	defer func() { _ = r.Body.Close() }()

	body, err := io.ReadAll(r.Body)
	if err != nil || r.StatusCode != http.StatusOK {
		c.t.Fatalf("%s: %d %v %s", r.Request.URL.Path, r.StatusCode, err, body)
	}

	return string(body)
}

// everything returns what the server tells about the group: all views, the exported minutes, and the pages without
// JavaScript.
func (c *canary) everything() string {
	c.t.Helper()

	c.caughtUp()
	var all strings.Builder
	for _, q := range []struct {
		method string
		req    proto.Message
		answer proto.Message
	}{
		{"InitiativeService/GetInitiative", &apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari}, &apiv1.InitiativeView{}},
		{"SessionService/GetSession", &apiv1.GetSessionRequest{Workspace: dsm, Session: birdSession}, &apiv1.SessionView{}},
		{"ItemService/ListContributions", &apiv1.ListContributionsRequest{Workspace: dsm, Item: birdItem, Session: birdSession}, &apiv1.ListContributionsResponse{}},
		{"DecisionService/GetDecision", &apiv1.GetDecisionRequest{Workspace: dsm, Decision: birdDecision}, &apiv1.DecisionView{}},
		{"AccountService/ListGrants", &apiv1.ListGrantsRequest{Workspace: dsm, Initiative: orari}, &apiv1.ListGrantsResponse{}},
		{"MinutesService/ExportMinutes", &apiv1.ExportMinutesRequest{Workspace: dsm, Session: birdSession}, &apiv1.ExportMinutesResponse{}},
		{"RoleService/ListRoles", &apiv1.ListRolesRequest{Workspace: dsm}, &apiv1.ListRolesResponse{}},
	} {
		c.must(c.operator, q.method, q.req, q.answer)
		if x, ok := q.answer.(*apiv1.ExportMinutesResponse); ok {
			all.Write(x.File)
			continue
		}
		text, err := protojson.Marshal(q.answer)
		if err != nil {
			c.t.Fatal(err)
		}
		all.Write(text)
	}

	for _, page := range []string{"/w/" + dsm + "/s/" + birdSession + "/minutes", "/w/" + dsm + "/d/" + birdDecision} {
		all.WriteString(c.read(c.operator.Get(c.base + page)))
	}

	return all.String()
}

// checkOwnExport checks that the export of a person's own data has everything that they wrote, and nothing by others.
func (c *canary) checkOwnExport() {
	c.t.Helper()

	for _, name := range []string{"data.html", "data.json"} {
		own := html.UnescapeString(c.read(c.client.Get(c.base + "/me/" + name)))
		for _, w := range append(c.planted, "zzcanarino@example.org", "Ramo", "Si canta?", "image/png") {
			if w != "zzcanarino-nome" && !strings.Contains(own, w) {
				c.t.Errorf("%s lacks %s", name, w)
			}
		}

		for _, other := range []string{"Ada Seconda", "Bob Terzo", "Serve"} {
			if strings.Contains(own, other) {
				c.t.Errorf("%s has %s, of somebody else", name, other)
			}
		}
	}

	if r, err := http.Get(c.base + "/me/data.json"); err != nil || r.StatusCode == http.StatusOK {
		c.t.Errorf("a stranger gets %v %v", r, err)
	}
}

// inFiles searches every file below a folder for the planted words: in clear, in base64 at each of its three
// alignments, and in compressed data.
func (c *canary) inFiles(dir string) {
	c.t.Helper()

	needles := [][]byte{[]byte("zzcanarino")}
	for shift := range 3 {
		whole := base64.StdEncoding.EncodeToString([]byte("xxx"[:shift] + "zzcanarino"))
		// Without the letters that depend on the surrounding bytes.
		needles = append(needles, []byte(whole[4*min(shift, 1):12]))
	}

	look := func(name string, content []byte) {
		if z, err := gzip.NewReader(bytes.NewReader(content)); err == nil {
			if opened, err := io.ReadAll(z); err == nil {
				content = opened
			}
		}
		for _, n := range needles {
			if bytes.Contains(content, n) {
				c.t.Errorf("%s has %q", name, n)
			}
		}
	}

	files := 0
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) { // a running Tavolo renames temporary files
			return nil
		}
		if err != nil || d.IsDir() {
			return err
		}

		content, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}

		look(path, content)
		files++
		return err
	})
	if err != nil || files < 5 {
		c.t.Errorf("%d files were looked at: %v", files, err)
	}
}

// keysLeft counts the keys in a data folder that still decrypt texts of the person.
func (c *canary) keysLeft(data string) (n int) {
	c.t.Helper()
	db, err := sqlite.Open(filepath.Join(data, datadir.KeysPart), sqlite.Options{Durable: true, SecureDelete: true})
	if err != nil {
		c.t.Fatal(err)
	}

	err = db.Read().QueryRow(`SELECT count(*) FROM key WHERE subject = ? AND wrapped_dek IS NOT NULL`, c.me).Scan(&n)
	if err = errors.Join(err, db.Close()); err != nil {
		c.t.Fatal(err)
	}

	return n
}

// redactOneText has one text redacted that names another person, and one document. The author of the text can read the
// reason.
func (c *canary) redactOneText() {
	c.t.Helper()

	forget := &commandv1.ForgetContribution{Workspace: dsm, Item: birdItem, Session: birdSession, Number: 2, Reason: clearText("Nomina una persona")}
	if code, ok := call(c.client, c.base, "ItemService/ForgetContribution", forget, &commandv1.Receipt{}); ok ||
		code != "gateway/not-permitted" {
		c.t.Errorf("somebody who takes part forgets words of others: %q", code)
	}

	c.tell(c.operator, "ItemService/ForgetContribution", forget)
	c.caughtUp()
	said := &apiv1.ListContributionsResponse{}
	c.must(
		c.client, "ItemService/ListContributions",
		&apiv1.ListContributionsRequest{Workspace: dsm, Item: birdItem, Session: birdSession}, said,
	)

	if x := said.Contributions[1]; x.Text != "" || x.WordsGone != apiv1.WordsGone_WORDS_GONE_FORGOTTEN || x.HiddenReason != "Nomina una persona" {
		c.t.Errorf("the words are %v", x)
	}
	if n := c.sealedFiles(); n != 1 {
		c.t.Fatalf("%d documents lie sealed, not the one", n)
	}

	c.tell(c.operator, "SessionService/ForgetDocument", &commandv1.ForgetDocument{Workspace: dsm, Session: birdSession, Number: 1, Reason: clearText("Si vede una persona")})
	if n := c.sealedFiles(); n != 0 {
		c.t.Errorf("%d files of the document are left", n)
	}

	c.checkRedacted("at once")
}

// checkRedacted checks that no response has the redacted text and document, and that the other texts of the person remain.
func (c *canary) checkRedacted(where string) {
	c.t.Helper()

	all := c.everything()
	for _, w := range []string{"zzcanarino-consiglio", "zzcanarino-foto"} {
		if strings.Contains(all, w) {
			c.t.Errorf("%s: %s is still told", where, w)
		}
	}

	if !strings.Contains(all, "zzcanarino-parole") {
		c.t.Errorf("%s: what nobody asked about is gone too", where)
	}

	if r, err := c.operator.Get(c.base + "/w/" + dsm + "/s/" + birdSession + "/documents/1"); err != nil || r.StatusCode == http.StatusOK {
		c.t.Errorf("%s: the picture still opens: %v", where, err)
	} else {
		_ = r.Body.Close()
	}
}

// sealedFiles counts the stored files of documents.
func (c *canary) sealedFiles() (n int) {
	c.t.Helper()
	err := filepath.WalkDir(filepath.Join(c.data, datadir.FilesFolder), func(_ string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			n++
		}
		return err
	})
	if err != nil {
		c.t.Fatal(err)
	}

	return n
}

// importOldMinutes imports old minutes that name the forgotten person. The import is refused with the position of the name, and
// succeeds once name and texts are removed.
func (c *canary) importOldMinutes(file []byte) {
	c.t.Helper()

	name := filepath.Join(c.t.TempDir(), "canto.yaml")
	record := func() (int, string) {
		c.t.Helper()
		if err := os.WriteFile(name, file, 0o600); err != nil {
			c.t.Fatal(err)
		}
		return runCommand("import", name, "--server", c.base, "--data", c.data)
	}

	if status, said := record(); status != terminal.ExitRefused || !strings.Contains(said, "take out their name") {
		c.t.Errorf("minutes that name them: %d %s", status, said)
	}

	file = regexp.MustCompile(`, "(name|text)": "zzcanarino[^"]*"`).ReplaceAll(file, nil)
	file = regexp.MustCompile(`(?s)"documents": \[.*?\],\s*|,\s*"disputes": \[.*?\]`).ReplaceAll(file, nil)
	if status, said := record(); status != 0 {
		c.t.Errorf("the same without name and words: %d %s\n%s", status, said, file)
	}
}

// forgetDuringKills has a person forgotten while the server dies again and again. Each restart must continue the erasure.
func (c *canary) forgetDuringKills() {
	c.t.Helper()
	c.must(c.operator, "AccountService/ForgetPerson", &apiv1.ForgetPersonRequest{Workspace: dsm, Initiative: orari, Participant: c.me, Reason: "Chiesto per iscritto", AtOnce: true}, &apiv1.ForgetPersonResponse{})

	for range 4 {
		time.AfterFunc(time.Duration(rand.Int64N(int64(150*time.Millisecond))), func() { _ = c.cmd.Process.Kill() })
		_ = c.cmd.Wait()
		c.cmd, c.base = serve(c.t, c.args...)
	}

	c.waitUntilForgotten()
}

// waitUntilForgotten waits until the record shows that a person was forgotten.
func (c *canary) waitUntilForgotten() {
	c.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		view := &apiv1.InitiativeView{}
		c.must(c.operator, "InitiativeService/GetInitiative", &apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari}, view)
		if slices.ContainsFunc(view.Participants, (*apiv1.ParticipantView).GetForgotten) {
			return
		}
		if time.Now().After(deadline) {
			c.t.Fatal("the record does not learn that somebody was forgotten")
		}
	}
}

// figures returns what evaluators read about the groups, as of one moment.
func (c *canary) figures(at time.Time) string {
	c.t.Helper()

	roles := &apiv1.ListRolesResponse{}
	c.must(c.operator, "RoleService/ListRoles", &apiv1.ListRolesRequest{Workspace: dsm, AsOf: timestamppb.New(at)}, roles)
	var all strings.Builder
	for _, d := range roles.Decisions {
		fmt.Fprintln(&all, d.Initiative, d.Session, d.Id, d.Outcome)
		for _, j := range d.Roles {
			fmt.Fprintln(&all, j.Participant, j.Role, j.Rule, j.Reason, j.Power, j.Shapley, j.Pivotal, j.Flags, j.Evidence)
		}
	}

	for _, args := range [][]string{{"report", "--format", "json"}, {"export", "--format", "csv", "--out", "-"}} {
		all.WriteString(output(c.t, append(args, "--server", c.base, "--data", c.data, "--as-of", at.Format(time.RFC3339))...))
	}

	decision := &apiv1.DecisionView{}
	c.must(c.operator, "DecisionService/GetDecision", &apiv1.GetDecisionRequest{Workspace: dsm, Decision: birdDecision}, decision)
	fmt.Fprintln(&all, decision.Outcome, decision.Tally, len(decision.Electors), len(decision.Ballots))

	// The time of the request differs.
	return regexp.MustCompile(`"known_at":[^\n]*`).ReplaceAllString(all.String(), "")
}

func startCanary(t *testing.T, args ...string) *canary {
	c := &canary{t: t, data: filepath.Join(t.TempDir(), "data")}
	c.args = append([]string{"--data", c.data, "--listen", "127.0.0.1:0", "--demo", "--log-format", "json"}, args...)
	c.cmd, c.base = serve(t, c.args...)
	c.operator = &http.Client{Transport: apiclient.Bearer(mustReadToken(t, c.data)), Timeout: time.Minute}
	return c
}

// A forgotten person is in no response, file or later backup. The figures of the groups do not change, and a restored
// older backup does not bring the person back.
func TestForgottenPersonStaysForgotten(t *testing.T) {
	t.Parallel()

	post, err := net.Listen("tcp", "127.0.0.1:0") // a mail server that never responds
	if err != nil {
		t.Fatal(err)
	}
	defer post.Close()

	outside := filepath.Join(t.TempDir(), "forgotten")
	c := startCanary(t, "--forgotten", outside, "--smtp", "smtp://"+post.Addr().String(), "--smtp-from", "tavolo@example.org")
	c.fillEveryField()
	before := c.everything()

	for _, w := range c.planted {
		if w != "zzcanarino-nome" && !strings.Contains(before, w) { // the first name was replaced
			t.Errorf("%s is in no answer: that it is gone later would prove nothing", w)
		}
	}

	c.checkOwnExport()
	c.redactOneText()
	dir := t.TempDir()

	backup := func(name string) []string {
		record, keys := filepath.Join(dir, name), filepath.Join(dir, name+"-keys")
		if status, said := runCommand("backup", "--data", c.data, "--to", record, "--keys-to", keys); status != 0 {
			t.Fatal(said)
		}
		return []string{"restore", "--from", record, "--keys-from", keys, "--data"}
	}

	older := backup("older")
	// A backup that is made after a text was redacted must not have it.
	later := &canary{t: t, data: filepath.Join(dir, "one")}
	if status, said := runCommand(append(older, later.data)...); status != 0 {
		t.Fatal(said)
	}

	_, later.base = serve(t, "--data", later.data, "--listen", "127.0.0.1:0")
	later.operator = &http.Client{Transport: apiclient.Bearer(mustReadToken(t, later.data)), Timeout: time.Minute}
	later.checkRedacted("in a later backup")
	at := time.Now().UTC().Truncate(time.Second)
	figures := c.figures(at)

	if status, said := runCommand(
		"forget", dsm, orari, "u1", "--reason", "Asked on paper", "--server", c.base, "--data", c.data,
	); status != 0 || !strings.Contains(said, "Until then") {
		t.Errorf("%d %s", status, said)
	}

	minutes := &apiv1.ExportMinutesResponse{} // a participant has a copy of them
	if c.must(c.operator, "MinutesService/ExportMinutes", &apiv1.ExportMinutesRequest{Workspace: dsm, Session: birdSession}, minutes); !bytes.Contains(minutes.File, []byte("zzcanarino-parole")) {
		t.Fatalf("the minutes do not have what was said: %s", minutes.File)
	}
	if c.keysLeft(c.data) < 5 {
		t.Fatal("there are no keys of the person: that they are gone later would prove nothing")
	}

	c.forgetDuringKills()

	gone := func(c *canary, where string) {
		t.Helper()
		all := c.everything()
		for _, w := range append(c.planted, "zzcanarino") {
			if strings.Contains(all, w) {
				t.Errorf("%s: %s is still told", where, w)
			}
		}
		if !strings.Contains(all, `"forgotten":true`) || !strings.Contains(all, "chiesto di essere dimenticata") && !strings.Contains(all, "asked to be forgotten") {
			t.Errorf("%s: nothing says that somebody was there", where)
		}
	}

	gone(c, "after it")
	c.importOldMinutes(minutes.File)
	gone(c, "after their old minutes were recorded again")
	c.inFiles(c.data)

	if n := c.keysLeft(c.data); n > 0 {
		t.Errorf("%d keys still open what was theirs", n)
	}

	if now := c.figures(at); now != figures {
		was := strings.Split(figures, "\n")
		for n, line := range strings.Split(now, "\n") {
			if n >= len(was) || line != was[n] {
				t.Fatalf("line %d of the figures was %q and is %q", n, was[min(n, len(was)-1)], line)
			}
		}
	}

	me := &apiv1.MeView{}
	if c.must(c.client, "AccountService/GetMe", &apiv1.GetMeRequest{}, me); me.Account != "" {
		t.Error("they are still signed in")
	}

	for name, restore := range map[string][]string{"an older backup": older, "a later backup": backup("later")} {
		again := &canary{t: t, data: filepath.Join(dir, strings.ReplaceAll(name, " ", "-")), planted: c.planted}
		if status, said := runCommand(append(restore, again.data)...); status != 0 {
			t.Fatal(said)
		}

		args := []string{"--data", again.data, "--listen", "127.0.0.1:0"}
		if name == "an older backup" {
			args = append(args, "--forgotten", outside)
		}

		_, again.base = serve(t, args...)
		again.operator = &http.Client{Transport: apiclient.Bearer(mustReadToken(t, again.data)), Timeout: time.Minute}
		again.waitUntilForgotten()
		gone(again, name)

		again.me = c.me
		if n := again.keysLeft(again.data); n > 0 {
			t.Errorf("%s: %d keys still open what was theirs", name, n)
		}
	}

	c.inFiles(dir) // the backups, and the folders restored from them
	_ = c.cmd.Process.Kill()
	_ = c.cmd.Wait()

	if logged := c.cmd.Stderr.(*bytes.Buffer).String(); strings.Contains(logged, "zzcanarino") {
		t.Errorf("logged: %s", logged)
	}
	if list, err := os.ReadFile(outside); err != nil || !strings.Contains(string(list), c.me) || strings.Contains(string(list), "zzcanarino") {
		t.Errorf("the list outside: %s %v", list, err)
	}
}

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
	"math/rand/v2"
	"mime/multipart"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/datadir"
	"tavolo/pkg/sqlite"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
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

func (c *canary) must(client *http.Client, req, answer proto.Message) {
	c.t.Helper()
	mustCall(c.t, client, c.base, req, answer)
}

func (c *canary) tell(client *http.Client, req proto.Message) {
	c.t.Helper()
	receipt := &commandv1.Receipt{}
	c.must(client, req, receipt)
	c.last = max(c.last, receipt.Sequence)
}

// caughtUp waits until the views have read the last command.
func (c *canary) caughtUp() {
	c.t.Helper()
	c.must(c.operator, &apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari, AtLeastSequence: c.last}, &apiv1.InitiativeView{})
}

func (c *canary) enter(name string) (client *http.Client, me string) {
	c.t.Helper()
	made, view := &apiv1.InvitationMade{}, &apiv1.MeView{}
	c.must(c.operator, &apiv1.InviteRequest{Workspace: dsm, Initiative: orari}, made)

	client = newPhone()
	c.must(client, &apiv1.EnterRequest{Secret: made.Secret, Name: name, Constituency: "user", Id: newID()}, view)
	return client, view.Memberships[0].Participant
}

// fillEveryField lets the person fill every field, in a meeting with a vote of three participants.
func (c *canary) fillEveryField() {
	t := c.t
	c.client, c.me = c.enter(c.word("nome"))
	c.must(c.client, &apiv1.RenameRequest{Name: c.word("altronome")}, &apiv1.MeView{})
	c.must(
		c.client, &apiv1.AskForNewsRequest{Mail: "zzcanarino@example.org", Language: "it"},
		&apiv1.NewsView{},
	)

	ada, adaID := c.enter("Ada Seconda")
	_, bobID := c.enter("Bob Terzo")
	run := func(req proto.Message) { t.Helper(); c.tell(c.operator, req) }
	mine := func(req proto.Message) { t.Helper(); c.tell(c.client, req) }

	run(&commandv1.PrepareSession{Workspace: dsm, Session: birdSession, Title: clearText("Canto")})
	run(&commandv1.ProposeItem{Workspace: dsm, Item: birdItem, Title: clearText("Ramo")})
	run(&commandv1.AdmitItem{Workspace: dsm, Item: birdItem, Reason: clearText("Serve")})
	run(&commandv1.SetAgenda{Workspace: dsm, Session: birdSession, Items: []string{birdItem}})
	run(&commandv1.OpenSession{Workspace: dsm, Session: birdSession})
	run(&commandv1.SeatParticipants{Workspace: dsm, Session: birdSession, Seats: []*eventv1.ParticipantSeated{{Participant: c.me}, {Participant: adaID}, {Participant: bobID}}})
	mine(&commandv1.ProposeItem{Workspace: dsm, Item: orari + ":uovo", Title: clearText(c.word("proposta")), ProposedBy: c.me})

	said := func(kind eventv1.ContributionKind, text string) *commandv1.Contribution {
		return &commandv1.Contribution{By: c.me, Kind: kind, Seconds: 40, Text: clearText(text)}
	}

	mine(&commandv1.RecordContributions{Workspace: dsm, Item: birdItem, Session: birdSession, Contributions: []*commandv1.Contribution{
		said(eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, c.word("parole")),
		said(eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE, c.word("consiglio")),
		said(eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, "prima"),
	}})
	mine(&commandv1.WordContribution{Workspace: dsm, Item: birdItem, Session: birdSession, Number: 3, By: c.me, Text: clearText(c.word("correzione"))})
	mine(&commandv1.LinkAttachment{Workspace: dsm, Item: birdItem, By: c.me, Title: clearText(c.word("collegamento")), Url: clearText("https://example.org/zzcanarino-indirizzo")})
	c.planted = append(c.planted, "zzcanarino-indirizzo")
	mine(&commandv1.ReportUnloggedDecision{Workspace: dsm, Initiative: orari, By: c.me, Text: clearText(c.word("altrove"))})
	mine(&commandv1.TakeTask{Workspace: dsm, Initiative: orari, Participant: c.me, Text: clearText(c.word("compito"))})
	c.photo(c.word("foto"))

	run(&commandv1.PoseDecision{Workspace: dsm, Decision: birdDecision, Item: birdItem, Question: clearText("Si canta?")})
	run(&commandv1.WriteCharter{Workspace: dsm, Decision: birdDecision, Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
		Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}})
	run(&commandv1.OpenVoting{Workspace: dsm, Decision: birdDecision})
	mine(&commandv1.CastBallots{Workspace: dsm, Decision: birdDecision, Ballots: []*eventv1.BallotCast{{Participant: c.me, Choice: eventv1.Choice_CHOICE_FOR}}})
	c.tell(ada, &commandv1.CastBallots{Workspace: dsm, Decision: birdDecision, Ballots: []*eventv1.BallotCast{{Participant: adaID, Choice: eventv1.Choice_CHOICE_AGAINST}}})
	run(&commandv1.CloseVoting{Workspace: dsm, Decision: birdDecision})
	mine(&commandv1.ContestMinutes{Workspace: dsm, Decision: birdDecision, By: c.me, Text: clearText(c.word("contestazione"))})
	run(&commandv1.CloseSession{Workspace: dsm, Session: birdSession})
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
		c.t.Fatalf("%s = %d, %v, %s; want 200", r.Request.URL.Path, r.StatusCode, err, body)
	}

	return string(body)
}

// everything returns what the server tells about the group: all views, the exported minutes, and the pages without
// JavaScript.
func (c *canary) everything() string {
	c.t.Helper()

	c.caughtUp()
	var all strings.Builder
	for _, q := range []struct{ req, answer proto.Message }{
		{&apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari}, &apiv1.InitiativeView{}},
		{&apiv1.GetSessionRequest{Workspace: dsm, Session: birdSession}, &apiv1.SessionView{}},
		{&apiv1.ListContributionsRequest{Workspace: dsm, Item: birdItem, Session: birdSession}, &apiv1.ListContributionsResponse{}},
		{&apiv1.GetDecisionRequest{Workspace: dsm, Decision: birdDecision}, &apiv1.DecisionView{}},
		{&apiv1.ListGrantsRequest{Workspace: dsm, Initiative: orari}, &apiv1.ListGrantsResponse{}},
		{&apiv1.ExportMinutesRequest{Workspace: dsm, Session: birdSession}, &apiv1.ExportMinutesResponse{}},
		{&apiv1.ListRolesRequest{Workspace: dsm}, &apiv1.ListRolesResponse{}},
	} {
		c.must(c.operator, q.req, q.answer)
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
				c.t.Errorf("%s has %s, which another person wrote", name, other)
			}
		}
	}

	if r, err := http.Get(c.base + "/me/data.json"); err != nil || r.StatusCode == http.StatusOK {
		c.t.Errorf("own data without a sign-in = %v, %v; want a refusal", r, err)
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
	forEachFile(c.t, dir, func(path string, content []byte) {
		look(path, content)
		files++
	})
	if files < 5 {
		c.t.Errorf("searched %d files, want at least 5", files)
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
	code, _ := call(c.client, c.base, forget, &commandv1.Receipt{})
	expectCode(c.t, "redaction by a participant", code, "gateway/not-permitted")

	c.tell(c.operator, forget)
	c.caughtUp()
	said := &apiv1.ListContributionsResponse{}
	c.must(
		c.client, &apiv1.ListContributionsRequest{Workspace: dsm, Item: birdItem, Session: birdSession}, said,
	)

	if x := said.Contributions[1]; x.Text != "" || x.WordsGone != apiv1.WordsGone_WORDS_GONE_FORGOTTEN || x.HiddenReason != "Nomina una persona" {
		c.t.Errorf("contribution = %v, want no text, marked as forgotten, with the reason", x)
	}
	if n := c.sealedFiles(); n != 1 {
		c.t.Fatalf("got %d sealed files, want 1", n)
	}

	c.tell(c.operator, &commandv1.ForgetDocument{Workspace: dsm, Session: birdSession, Number: 1, Reason: clearText("Si vede una persona")})
	if n := c.sealedFiles(); n != 0 {
		c.t.Errorf("%d files of the document are left, want 0", n)
	}

	c.checkRedacted("at once")
}

// checkRedacted checks that no response has the redacted text and document, and that the other texts of the person remain.
func (c *canary) checkRedacted(where string) {
	c.t.Helper()

	expectTexts(c.t, "responses "+where, c.everything(), "!zzcanarino-consiglio", "!zzcanarino-foto", "zzcanarino-parole")

	if r, err := c.operator.Get(c.base + "/w/" + dsm + "/s/" + birdSession + "/documents/1"); err != nil || r.StatusCode == http.StatusOK {
		c.t.Errorf("%s: the picture still opens: %v", where, err)
	} else {
		_ = r.Body.Close()
	}
}

// sealedFiles counts the stored files of documents.
func (c *canary) sealedFiles() (n int) {
	c.t.Helper()
	forEachFile(c.t, filepath.Join(c.data, datadir.FilesFolder), func(string, []byte) { n++ })
	return n
}

// importOldMinutes imports old minutes that name the forgotten person. The import is refused with the position of the name, and
// succeeds once name and texts are removed.
func (c *canary) importOldMinutes(file []byte) {
	c.t.Helper()

	name := writeFile(c.t, filepath.Join(c.t.TempDir(), "canto.yaml"), file)
	args := []string{"import", name, "--server", c.base, "--data", c.data}
	expectCommand(c.t, terminal.ExitRefused, "take out their name", args...)

	file = regexp.MustCompile(`, "(name|text)": "zzcanarino[^"]*"`).ReplaceAll(file, nil)
	file = regexp.MustCompile(`(?s)"documents": \[.*?\],\s*|,\s*"disputes": \[.*?\]`).ReplaceAll(file, nil)
	writeFile(c.t, name, file)
	expectCommand(c.t, 0, "", args...)
}

// forgetDuringKills has a person forgotten while the server dies again and again. Each restart must continue the erasure.
func (c *canary) forgetDuringKills() {
	c.t.Helper()
	c.must(c.operator, &apiv1.ForgetPersonRequest{Workspace: dsm, Initiative: orari, Participant: c.me, Reason: "Chiesto per iscritto", AtOnce: true}, &apiv1.ForgetPersonResponse{})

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
	until(c.t, "the record shows the erasure", func() bool {
		view := &apiv1.InitiativeView{}
		c.must(c.operator, &apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari}, view)
		return slices.ContainsFunc(view.Participants, (*apiv1.ParticipantView).GetForgotten)
	})
}

// figures returns what evaluators read about the groups, as of one moment.
func (c *canary) figures(at time.Time) string {
	c.t.Helper()

	roles := &apiv1.ListRolesResponse{}
	c.must(c.operator, &apiv1.ListRolesRequest{Workspace: dsm, AsOf: timestamppb.New(at)}, roles)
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
	c.must(c.operator, &apiv1.GetDecisionRequest{Workspace: dsm, Decision: birdDecision}, decision)
	fmt.Fprintln(&all, decision.Outcome, decision.Tally, len(decision.Electors), len(decision.Ballots))

	// The time of the request differs.
	return regexp.MustCompile(`"known_at":[^\n]*`).ReplaceAllString(all.String(), "")
}

func startCanary(t *testing.T, args ...string) *canary {
	c := &canary{t: t, data: filepath.Join(t.TempDir(), "data")}
	c.args = append([]string{"--data", c.data, "--listen", "127.0.0.1:0", "--demo", "--log-format", "json"}, args...)
	c.cmd, c.base = serve(t, c.args...)
	c.operator = operatorClient(t, c.data)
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
			t.Errorf("%s is in no response before the erasure, so its absence afterwards would prove nothing", w)
		}
	}

	c.checkOwnExport()
	c.redactOneText()
	dir := t.TempDir()

	backup := func(name string) []string {
		record, keys := filepath.Join(dir, name), filepath.Join(dir, name+"-keys")
		expectCommand(t, 0, "", "backup", "--data", c.data, "--to", record, "--keys-to", keys)
		return []string{"restore", "--from", record, "--keys-from", keys, "--data"}
	}

	older := backup("older")
	// A backup that is made after a text was redacted must not have it.
	later := &canary{t: t, data: filepath.Join(dir, "one")}
	expectCommand(t, 0, "", append(older, later.data)...)

	_, later.base = serve(t, "--data", later.data, "--listen", "127.0.0.1:0")
	later.operator = operatorClient(t, later.data)
	later.checkRedacted("in a later backup")
	at := time.Now().UTC().Truncate(time.Second)
	figures := c.figures(at)

	expectCommand(t, 0, "Until then",
		"forget", dsm, orari, "u1", "--reason", "Asked on paper", "--server", c.base, "--data", c.data)

	minutes := &apiv1.ExportMinutesResponse{} // a participant has a copy of them
	c.must(c.operator, &apiv1.ExportMinutesRequest{Workspace: dsm, Session: birdSession}, minutes)
	expectTexts(t, "the exported minutes", string(minutes.File), "zzcanarino-parole")
	if c.keysLeft(c.data) < 5 {
		t.Fatal("the person has fewer than 5 keys, so their absence afterwards would prove nothing")
	}

	c.forgetDuringKills()

	gone := func(c *canary, where string) {
		t.Helper()
		all := c.everything()
		for _, w := range append(c.planted, "zzcanarino") {
			if strings.Contains(all, w) {
				t.Errorf("%s: a response still contains %s", where, w)
			}
		}
		if !strings.Contains(all, `"forgotten":true`) || !strings.Contains(all, "chiesto di essere dimenticata") && !strings.Contains(all, "asked to be forgotten") {
			t.Errorf("%s: no response mentions the erasure", where)
		}
	}

	gone(c, "after the erasure")
	c.importOldMinutes(minutes.File)
	gone(c, "after their old minutes were recorded again")
	c.inFiles(c.data)

	if n := c.keysLeft(c.data); n > 0 {
		t.Errorf("the person still has %d keys, want 0", n)
	}

	if diff := cmp.Diff(figures, c.figures(at)); diff != "" {
		t.Fatalf("figures after the erasure (-want +got):\n%s", diff)
	}

	me := &apiv1.MeView{}
	if c.must(c.client, &apiv1.GetMeRequest{}, me); me.Account != "" {
		t.Error("the forgotten person is still signed in")
	}

	for name, restore := range map[string][]string{"an older backup": older, "a later backup": backup("later")} {
		again := &canary{t: t, data: filepath.Join(dir, strings.ReplaceAll(name, " ", "-")), planted: c.planted}
		expectCommand(t, 0, "", append(restore, again.data)...)

		args := []string{"--data", again.data, "--listen", "127.0.0.1:0"}
		if name == "an older backup" {
			args = append(args, "--forgotten", outside)
		}

		_, again.base = serve(t, args...)
		again.operator = operatorClient(t, again.data)
		again.waitUntilForgotten()
		gone(again, name)

		again.me = c.me
		if n := again.keysLeft(again.data); n > 0 {
			t.Errorf("%s: the person still has %d keys, want 0", name, n)
		}
	}

	c.inFiles(dir) // the backups, and the folders restored from them
	_ = c.cmd.Process.Kill()
	_ = c.cmd.Wait()

	expectTexts(t, "the log", c.cmd.Stderr.(*bytes.Buffer).String(), "!zzcanarino")
	expectTexts(t, "the second list of erasures", string(readFile(t, outside)), c.me, "!zzcanarino")
}

package operations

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

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/storage/sqlite"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// canary is a group in which one person writes a unique word into every field that a person can fill.
type canary struct {
	t            *testing.T
	data, base   string
	operator     *http.Client
	client       *http.Client
	pseudonym    string
	planted      []string
	cmd          *exec.Cmd
	args         []string
	lastSequence uint64 // sequence of the last command
}

const (
	canarySession  = Orari + ":canto"
	canaryItem     = Orari + ":ramo"
	canaryDecision = canarySession + ":d"
)

// plantWord returns a text that no response contains unless it was planted. JSON, HTML and URLs escape its letters in
// different ways.
func (c *canary) plantWord(label string) string {
	w := fmt.Sprintf("zzcanarino-%s-è<b>", label)
	c.planted = append(c.planted, "zzcanarino-"+label)
	return w
}

func (c *canary) mustCall(client *http.Client, request, response proto.Message) {
	c.t.Helper()
	MustCall(c.t, client, c.base, request, response)
}

func (c *canary) sendCommand(client *http.Client, request proto.Message) {
	c.t.Helper()
	receipt := &commandv1.Receipt{}
	c.mustCall(client, request, receipt)
	c.lastSequence = max(c.lastSequence, receipt.Sequence)
}

func (c *canary) awaitViews() {
	c.t.Helper()
	c.mustCall(c.operator, &apiv1.GetInitiativeRequest{
		Workspace: DSM, Initiative: Orari, AtLeastSequence: c.lastSequence,
	}, &apiv1.InitiativeView{})
}

func (c *canary) enter(name string) (client *http.Client, pseudonym string) {
	c.t.Helper()
	invitation, view := &apiv1.InvitationMade{}, &apiv1.MeView{}
	c.mustCall(c.operator, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari}, invitation)

	client = NewPhone()
	c.mustCall(client, &apiv1.EnterRequest{
		Secret: invitation.Secret, Name: name, Constituency: "user", Id: NewID(),
	}, view)
	return client, view.Memberships[0].Participant
}

func (c *canary) fillEveryField() {
	t := c.t
	c.client, c.pseudonym = c.enter(c.plantWord("nome"))
	c.mustCall(c.client, &apiv1.RenameRequest{Name: c.plantWord("altronome")}, &apiv1.MeView{})
	c.mustCall(
		c.client, &apiv1.AskForNewsRequest{Mail: "zzcanarino@example.org", Language: "it"},
		&apiv1.NewsView{},
	)

	ada, adaID := c.enter("Ada Seconda")
	_, bobID := c.enter("Bob Terzo")
	asOperator := func(request proto.Message) { t.Helper(); c.sendCommand(c.operator, request) }
	asPerson := func(request proto.Message) { t.Helper(); c.sendCommand(c.client, request) }

	asOperator(&commandv1.PrepareSession{Workspace: DSM, Session: canarySession, Title: ClearText("Canto")})
	asOperator(&commandv1.ProposeItem{Workspace: DSM, Item: canaryItem, Title: ClearText("Ramo")})
	asOperator(&commandv1.AdmitItem{Workspace: DSM, Item: canaryItem, Reason: ClearText("Serve")})
	asOperator(&commandv1.SetAgenda{Workspace: DSM, Session: canarySession, Items: []string{canaryItem}})
	asOperator(&commandv1.OpenSession{Workspace: DSM, Session: canarySession})
	asOperator(&commandv1.SeatParticipants{
		Workspace: DSM, Session: canarySession,
		Seats: []*eventv1.ParticipantSeated{{Participant: c.pseudonym}, {Participant: adaID}, {Participant: bobID}},
	})
	asPerson(&commandv1.ProposeItem{
		Workspace: DSM, Item: Orari + ":uovo", Title: ClearText(c.plantWord("proposta")), ProposedBy: c.pseudonym,
	})

	contribution := func(kind eventv1.ContributionKind, text string) *commandv1.Contribution {
		return &commandv1.Contribution{By: c.pseudonym, Kind: kind, Seconds: 40, Text: ClearText(text)}
	}

	asPerson(&commandv1.RecordContributions{Workspace: DSM, Item: canaryItem, Session: canarySession,
		Contributions: []*commandv1.Contribution{
			contribution(eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, c.plantWord("parole")),
			contribution(eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE, c.plantWord("consiglio")),
			contribution(eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, "prima"),
		}})
	asPerson(&commandv1.WordContribution{
		Workspace: DSM, Item: canaryItem, Session: canarySession, Number: 3, By: c.pseudonym,
		Text: ClearText(c.plantWord("correzione")),
	})
	asPerson(&commandv1.LinkAttachment{
		Workspace: DSM, Item: canaryItem, By: c.pseudonym, Title: ClearText(c.plantWord("collegamento")),
		Url: ClearText("https://example.org/zzcanarino-indirizzo"),
	})
	c.planted = append(c.planted, "zzcanarino-indirizzo")
	asPerson(&commandv1.ReportUnloggedDecision{
		Workspace: DSM, Initiative: Orari, By: c.pseudonym, Text: ClearText(c.plantWord("altrove")),
	})
	asPerson(&commandv1.TakeTask{
		Workspace: DSM, Initiative: Orari, Participant: c.pseudonym, Text: ClearText(c.plantWord("compito")),
	})
	c.uploadPhoto(c.plantWord("foto"))

	asOperator(&commandv1.PoseDecision{
		Workspace: DSM, Decision: canaryDecision, Item: canaryItem, Question: ClearText("Si canta?"),
	})
	asOperator(&commandv1.WriteCharter{Workspace: DSM, Decision: canaryDecision,
		Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}})
	asOperator(&commandv1.OpenVoting{Workspace: DSM, Decision: canaryDecision})
	asPerson(&commandv1.CastBallots{
		Workspace: DSM, Decision: canaryDecision,
		Ballots: []*eventv1.BallotCast{{Participant: c.pseudonym, Choice: eventv1.Choice_CHOICE_FOR}},
	})
	c.sendCommand(ada, &commandv1.CastBallots{
		Workspace: DSM, Decision: canaryDecision,
		Ballots: []*eventv1.BallotCast{{Participant: adaID, Choice: eventv1.Choice_CHOICE_AGAINST}},
	})
	asOperator(&commandv1.CloseVoting{Workspace: DSM, Decision: canaryDecision})
	asPerson(&commandv1.ContestMinutes{
		Workspace: DSM, Decision: canaryDecision, By: c.pseudonym, Text: ClearText(c.plantWord("contestazione")),
	})
	asOperator(&commandv1.RecordAgreement{
		Workspace: DSM, Decision: canarySession + ":a", Item: canaryItem, Wording: ClearText("Si canta."),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	})
	asPerson(&commandv1.AnswerAgreement{Workspace: DSM, Decision: canarySession + ":a", Participant: c.pseudonym})
	asOperator(&commandv1.CloseSession{Workspace: DSM, Session: canarySession})
}

func (c *canary) uploadPhoto(title string) {
	c.t.Helper()

	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	_ = w.WriteField("command", NewID())
	_ = w.WriteField("text", title)

	f, err := w.CreateFormFile("file", "foto.png")
	if err == nil {
		err = png.Encode(f, image.NewGray(image.Rect(0, 0, 8, 8)))
	}

	if err != nil || w.Close() != nil {
		c.t.Fatal(err)
	}

	r, err := http.NewRequest(http.MethodPost, c.base+"/v1/workspaces/"+DSM+"/sessions/"+canarySession+"/documents",
		&body)
	if err != nil {
		c.t.Fatal(err)
	}

	r.Header.Set("Content-Type", w.FormDataContentType())
	r.Header.Set("Origin", c.base)
	c.readBody(c.client.Do(r))
}

func (c *canary) readBody(r *http.Response, err error) string {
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

// allResponses returns what the server tells about the group: all views, the exported minutes, and the pages without
// JavaScript.
func (c *canary) allResponses() string {
	c.t.Helper()

	c.awaitViews()
	var all strings.Builder
	for _, query := range []struct{ req, answer proto.Message }{
		{&apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari}, &apiv1.InitiativeView{}},
		{&apiv1.GetSessionRequest{Workspace: DSM, Session: canarySession}, &apiv1.SessionView{}},
		{
			&apiv1.ListContributionsRequest{Workspace: DSM, Item: canaryItem, Session: canarySession},
			&apiv1.ListContributionsResponse{},
		},
		{&apiv1.GetDecisionRequest{Workspace: DSM, Decision: canaryDecision}, &apiv1.DecisionView{}},
		{&apiv1.ListGrantsRequest{Workspace: DSM, Initiative: Orari}, &apiv1.ListGrantsResponse{}},
		{&apiv1.ExportMinutesRequest{Workspace: DSM, Session: canarySession}, &apiv1.ExportMinutesResponse{}},
		{&apiv1.ListRolesRequest{Workspace: DSM}, &apiv1.ListRolesResponse{}},
	} {
		c.mustCall(c.operator, query.req, query.answer)
		if x, ok := query.answer.(*apiv1.ExportMinutesResponse); ok {
			all.Write(x.File)
			continue
		}
		text, err := protojson.Marshal(query.answer)
		if err != nil {
			c.t.Fatal(err)
		}
		all.Write(text)
	}

	for _, page := range []string{
		"/w/" + DSM + "/s/" + canarySession + "/minutes", "/w/" + DSM + "/d/" + canaryDecision,
	} {
		all.WriteString(c.readBody(c.operator.Get(c.base + page)))
	}

	return all.String()
}

// checkOwnExport checks that the export of a person's own data has everything that they wrote, and nothing by others.
func (c *canary) checkOwnExport() {
	c.t.Helper()

	for _, name := range []string{"data.html", "data.json"} {
		export := html.UnescapeString(c.readBody(c.client.Get(c.base + "/me/" + name)))
		for _, w := range append(c.planted, "zzcanarino@example.org", "Ramo", "Si canta?", "image/png") {
			if w != "zzcanarino-nome" && !strings.Contains(export, w) {
				c.t.Errorf("%s lacks %s", name, w)
			}
		}

		for _, other := range []string{"Ada Seconda", "Bob Terzo", "Serve"} {
			if strings.Contains(export, other) {
				c.t.Errorf("%s has %s, which another person wrote", name, other)
			}
		}
	}

	if r, err := http.Get(c.base + "/me/data.json"); err != nil || r.StatusCode == http.StatusOK {
		c.t.Errorf("own data without a sign-in = %v, %v; want a refusal", r, err)
	}
}

// searchFiles searches every file below a folder for the planted words: in clear, in base64 at each of its three
// alignments, and in compressed data.
func (c *canary) searchFiles(dir string) {
	c.t.Helper()

	needles := [][]byte{[]byte("zzcanarino")}
	for shift := range 3 {
		whole := base64.StdEncoding.EncodeToString([]byte("xxx"[:shift] + "zzcanarino"))
		// Without the letters that depend on the surrounding bytes.
		needles = append(needles, []byte(whole[4*min(shift, 1):12]))
	}

	search := func(name string, content []byte) {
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
	ForEachFile(c.t, dir, func(path string, content []byte) {
		search(path, content)
		files++
	})
	if files < 5 {
		c.t.Errorf("searched %d files, want at least 5", files)
	}
}

// countKeys counts the keys in a data folder that still decrypt texts of the person.
func (c *canary) countKeys(data string) (n int) {
	c.t.Helper()
	db, err := sqlite.Open(filepath.Join(data, datadir.KeysPart), sqlite.Options{Durable: true, SecureDelete: true})
	if err != nil {
		c.t.Fatal(err)
	}

	err = db.Read().QueryRow(`SELECT count(*) FROM key WHERE subject = ? AND wrapped_dek IS NOT NULL`,
		c.pseudonym).Scan(&n)
	if err = errors.Join(err, db.Close()); err != nil {
		c.t.Fatal(err)
	}

	return n
}

// redactOneText has one text redacted that names another person, one document and one wording. The author of the text
// can read the reason.
func (c *canary) redactOneText() {
	c.t.Helper()

	forget := &commandv1.ForgetContribution{
		Workspace: DSM, Item: canaryItem, Session: canarySession, Number: 2, Reason: ClearText("Nomina una persona"),
	}
	code, _ := Call(c.client, c.base, forget, &commandv1.Receipt{})
	ExpectCode(c.t, "redaction by a participant", code, "gateway/not-permitted")

	c.sendCommand(c.operator, forget)
	c.awaitViews()
	contribution := &apiv1.ListContributionsResponse{}
	c.mustCall(
		c.client, &apiv1.ListContributionsRequest{Workspace: DSM, Item: canaryItem, Session: canarySession}, contribution,
	)

	if x := contribution.Contributions[1]; x.Text != "" || x.WordsGone != apiv1.WordsGone_WORDS_GONE_FORGOTTEN ||
		x.HiddenReason != "Nomina una persona" {
		c.t.Errorf("contribution = %v, want no text, marked as forgotten, with the reason", x)
	}
	if n := c.countSealedFiles(); n != 1 {
		c.t.Fatalf("got %d sealed files, want 1", n)
	}

	c.sendCommand(c.operator, &commandv1.ForgetDocument{
		Workspace: DSM, Session: canarySession, Number: 1, Reason: ClearText("Si vede una persona"),
	})
	if n := c.countSealedFiles(); n != 0 {
		c.t.Errorf("%d files of the document are left, want 0", n)
	}

	wordings := &apiv1.ListWordingsResponse{}
	c.mustCall(c.operator, &apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari, OfSession: canarySession}, wordings)
	i := slices.IndexFunc(wordings.Wordings, func(w *apiv1.ErasableWording) bool { return w.Text == "Si canta?" })
	c.sendCommand(c.operator, &commandv1.ForgetWording{
		Workspace: DSM, Initiative: Orari, Wordings: wordings.Wordings[i].Ids, Reason: ClearText("Offende una persona"),
	})

	ExpectTexts(c.t, "responses", c.allResponses(), "!zzcanarino-consiglio", "!zzcanarino-foto",
		"!Si canta?", "[erased]", "zzcanarino-parole")

	if r, err := c.operator.Get(c.base + "/w/" + DSM + "/s/" + canarySession + "/documents/1"); err != nil ||
		r.StatusCode == http.StatusOK {
		c.t.Errorf("the picture still opens: %v", err)
	} else {
		_ = r.Body.Close()
	}
}

func (c *canary) countSealedFiles() (n int) {
	c.t.Helper()
	ForEachFile(c.t, filepath.Join(c.data, datadir.FilesFolder), func(string, []byte) { n++ })
	return n
}

// importOldMinutes imports old minutes that name the forgotten person. The import is refused, and
// succeeds once name and texts are removed, because the file then changes nothing.
func (c *canary) importOldMinutes(file []byte) {
	c.t.Helper()

	name := WriteFile(c.t, filepath.Join(c.t.TempDir(), "canto.yaml"), file)
	args := []string{"import", name, "--server", c.base, "--data", c.data}
	ExpectCommand(c.t, terminal.ExitRefused, "Nothing was recorded", args...)

	file = regexp.MustCompile(`, "(name|text)": "zzcanarino[^"]*"`).ReplaceAll(file, nil)
	file = regexp.MustCompile(`(?s)"documents": \[.*?\],\s*|,\s*"disputes": \[.*?\]`).ReplaceAll(file, nil)
	WriteFile(c.t, name, file)
	ExpectCommand(c.t, 0, "", args...)
}

func (c *canary) waitUntilForgotten() {
	c.t.Helper()
	Until(c.t, "the record shows the erasure", func() bool {
		view := &apiv1.InitiativeView{}
		c.mustCall(c.operator, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari}, view)
		return slices.ContainsFunc(view.Participants, (*apiv1.ParticipantView).GetForgotten)
	})
}

func (c *canary) figures(asOf time.Time) string {
	c.t.Helper()

	roles := &apiv1.ListRolesResponse{}
	c.mustCall(c.operator, &apiv1.ListRolesRequest{Workspace: DSM, AsOf: timestamppb.New(asOf)}, roles)
	var text strings.Builder
	for _, d := range roles.Decisions {
		fmt.Fprintln(&text, d.Initiative, d.Session, d.Id, d.Outcome)
		for _, j := range d.Roles {
			fmt.Fprintln(&text, j.Participant, j.Role, j.Rule, j.Reason, j.Power, j.Shapley, j.Pivotal, j.Flags, j.Evidence)
		}
	}

	for _, args := range [][]string{{"report", "--format", "json"}, {"export", "--format", "csv", "--out", "-"}} {
		text.WriteString(RunProgram(c.t, append(args, "--server", c.base, "--data", c.data, "--as-of",
			asOf.Format(time.RFC3339))...))
	}

	decision := &apiv1.DecisionView{}
	c.mustCall(c.operator, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: canaryDecision}, decision)
	fmt.Fprintln(&text, decision.Outcome, decision.Tally, len(decision.Electors), len(decision.Ballots))

	// The time of the request differs, and the title of the person's own proposal is erased with them.
	return regexp.MustCompile(`"(known_at|title)":[^\n]*`).ReplaceAllString(text.String(), "")
}

func startCanary(t *testing.T, args ...string) *canary {
	c := &canary{t: t, data: filepath.Join(t.TempDir(), "data")}
	c.args = append([]string{"--data", c.data, "--listen", "127.0.0.1:0", "--demo", "--log-format", "json"}, args...)
	c.cmd, c.base = Serve(t, c.args...)
	c.operator = OperatorClient(t, c.data)
	return c
}

// A forgotten person is in no response or file. The figures of the groups do not change, and a restored
// older backup does not bring the person back.
func TestForgottenPersonStaysForgotten(t *testing.T) {
	t.Parallel()

	mailServer, err := net.Listen("tcp", "127.0.0.1:0") // a mail server that never responds
	if err != nil {
		t.Fatal(err)
	}
	defer mailServer.Close()

	erasureList := filepath.Join(t.TempDir(), "forgotten")
	group := startCanary(t, "--forgotten", erasureList, "--smtp", "smtp://"+mailServer.Addr().String(), "--smtp-from",
		"tavolo@example.org")
	group.fillEveryField()
	before := group.allResponses()

	for _, w := range group.planted {
		if w != "zzcanarino-nome" && !strings.Contains(before, w) { // the first name was replaced
			t.Errorf("%s is in no response before the erasure, so its absence afterwards would prove nothing", w)
		}
	}

	group.checkOwnExport()
	group.redactOneText()

	dir := t.TempDir()
	record, keys := filepath.Join(dir, "record"), filepath.Join(dir, "keys")
	ExpectCommand(t, 0, "", "backup", "--data", group.data, "--to", record, "--keys-to", keys)

	asOf := time.Now().UTC().Truncate(time.Second)
	figures := group.figures(asOf)

	ExpectCommand(t, 0, "Until then",
		"forget", DSM, Orari, "u1", "--reason", "Asked on paper", "--server", group.base, "--data", group.data)

	minutes := &apiv1.ExportMinutesResponse{} // a participant has a copy of them
	group.mustCall(group.operator, &apiv1.ExportMinutesRequest{Workspace: DSM, Session: canarySession}, minutes)
	ExpectTexts(t, "the exported minutes", string(minutes.File), "zzcanarino-parole")
	if group.countKeys(group.data) < 5 {
		t.Fatal("the person has fewer than 5 keys, so their absence afterwards would prove nothing")
	}

	group.mustCall(group.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: group.pseudonym, Reason: "Chiesto per iscritto", AtOnce: true,
	}, &apiv1.ForgetPersonResponse{})
	Until(t, "the person is erased", func() bool { return group.countKeys(group.data) == 0 })
	group.waitUntilForgotten()
	Until(t, "the account is deleted, which follows the keys", func() bool {
		grants := &apiv1.ListGrantsResponse{}
		group.mustCall(group.operator, &apiv1.ListGrantsRequest{Workspace: DSM, Initiative: Orari}, grants)
		return !strings.Contains(grants.String(), "zzcanarino")
	})

	expectErased := func(c *canary, label string) {
		t.Helper()
		text := c.allResponses()
		for _, w := range append(c.planted, "zzcanarino") {
			if strings.Contains(text, w) {
				t.Errorf("%s: a response still contains %s", label, w)
			}
		}
		if !strings.Contains(text, `"forgotten":true`) || !strings.Contains(text, "i cui dati sono stati cancellati") &&
			!strings.Contains(text, "asked to be forgotten") {
			t.Errorf("%s: no response mentions the erasure", label)
		}
	}

	expectErased(group, "after the erasure")
	group.importOldMinutes(minutes.File)
	expectErased(group, "after their old minutes were recorded again")
	group.searchFiles(group.data)

	if diff := cmp.Diff(figures, group.figures(asOf)); diff != "" {
		t.Fatalf("figures after the erasure (-want +got):\n%s", diff)
	}

	pseudonym := &apiv1.MeView{}
	if group.mustCall(group.client, &apiv1.GetMeRequest{}, pseudonym); pseudonym.Account != "" {
		t.Error("the forgotten person is still signed in")
	}

	// The sequences of slips compare what a restore shows. Here the keys must be gone too.
	restored := &canary{t: t, data: filepath.Join(dir, "restored"), planted: group.planted, pseudonym: group.pseudonym}
	ExpectCommand(t, 0, "", "restore", "--from", record, "--keys-from", keys, "--data", restored.data, "--replacement=false")
	_, restored.base = Serve(t, "--data", restored.data, "--listen", "127.0.0.1:0")
	restored.operator = OperatorClient(t, restored.data)
	restored.waitUntilForgotten()
	expectErased(restored, "after a restore")
	if n := restored.countKeys(restored.data); n > 0 {
		t.Errorf("after a restore the person has %d keys, want 0", n)
	}

	group.searchFiles(dir) // the backup, and the folder restored from it
	_ = group.cmd.Process.Kill()
	_ = group.cmd.Wait()

	ExpectTexts(t, "the log", group.cmd.Stderr.(*bytes.Buffer).String(), "!zzcanarino")
	ExpectTexts(t, "the second list of erasures", string(ReadFile(t, erasureList)), group.pseudonym, "!zzcanarino")
}

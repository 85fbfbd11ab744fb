package privacy

import (
	"encoding/hex"
	"maps"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The tests of "Only the wording that stands now" in docs/rules/names.md. Every text that must go contains "zzold".

const (
	wordingSession = Orari + ":wording"
	wordingItem    = Orari + ":laboratorio"
	firstOutcome   = wordingSession + ":first"
	secondOutcome  = wordingSession + ":second"
)

var (
	oldWording = regexp.MustCompile(`zzold`)
	stableNote = regexp.MustCompile(`\[(withdrawn|erased)\]`)
)

// wordingRecord is a public group with an open meeting.
type wordingRecord struct {
	*NodeServer
	inbox    Inbox
	operator *Browser
	people   []string
}

func openWordingRecord(t *testing.T, sessionTitle, itemTitle string) *wordingRecord {
	inbox, mailServer := OpenInbox(t)
	server := StartServer(t, node.Options{AllowLoopback: true, Limits: WithoutRateLimits(), Mail: mailServer})
	r := &wordingRecord{NodeServer: server, inbox: inbox, operator: server.Operator()}

	MustCallAs[commandv1.Receipt](r.operator, &commandv1.FoundWorkspace{Workspace: DSM, Name: ClearText("DSM")})
	r.operator.SendAll(&commandv1.OpenInitiative{Workspace: DSM, Initiative: Orari, Title: ClearText("Orari")})

	seats := &commandv1.SeatParticipants{Workspace: DSM, Session: wordingSession}
	for name, side := range map[string]string{"Ada": "user", "Ivo": "user", "Pia": "professional"} {
		r.people = append(r.people, r.operator.AddByName(name, side))
		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: r.people[len(r.people)-1]})
	}

	r.operator.SendAll(
		&commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true},
		&commandv1.PrepareSession{Workspace: DSM, Session: wordingSession, Title: ClearText(sessionTitle)},
		&commandv1.ProposeItem{Workspace: DSM, Item: wordingItem, Title: ClearText(itemTitle)},
		&commandv1.SetAgenda{Workspace: DSM, Session: wordingSession, Items: []string{wordingItem}},
		&commandv1.OpenSession{Workspace: DSM, Session: wordingSession},
		seats,
	)
	return r
}

func agreeOn(id, wording string) *commandv1.RecordAgreement {
	return &commandv1.RecordAgreement{
		Workspace: DSM, Decision: id, Item: wordingItem, Wording: ClearText(wording),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	}
}

var closeWordingSession = &commandv1.CloseSession{Workspace: DSM, Session: wordingSession}

func (r *wordingRecord) minutesFile() string {
	request := &apiv1.ExportMinutesRequest{Workspace: DSM, Session: wordingSession, WithLaterChanges: true}
	return string(MustCallAs[apiv1.ExportMinutesResponse](r.operator, request).File)
}

func (r *wordingRecord) importMinutes(file string) {
	r.T.Helper()
	r.operator.SendAll(&apiv1.ImportMinutesRequest{File: []byte(file)})
}

// awaitPublished also fills the caches of the feeds and the public pages.
func (r *wordingRecord) awaitPublished(text string) {
	r.T.Helper()
	Until(r.T, "the public feed has "+text, func() bool {
		_, feed := r.Get("", "/public/feed.atom")
		return strings.Contains(string(feed), text)
	})
	r.Browser().ExpectPage("/public/"+DSM, nil, http.StatusOK, text)
}

// readNowAndThen returns everything that a reader gets now, and every query of the past as it was known at a time.
func (r *wordingRecord) readNowAndThen(client *http.Client, then time.Time) map[string]string {
	parameters := map[string][]string{
		"workspace": {DSM}, "initiative": {Orari}, "session": {wordingSession}, "item": {wordingItem},
		"decision": {firstOutcome, secondOutcome}, "who": {"users:strict"}, "words": {"zzold"},
		"file": {"tavolo-data.zip", "tavolo-votes.json", "events.xes"},
	}
	sources := r.ReadEverything(client, "it", parameters)

	forPeople := maps.Clone(sources)
	maps.DeleteFunc(forPeople, func(_, text string) bool { return !isForPeople.MatchString(text) })
	ExpectHidden(r.T, "a reader of Italian", forPeople, stableNote)

	for _, method := range APIMethods() {
		for i, request := range RequestsFor(method.Descriptor.Input(), parameters) {
			if method.ReadOnly() && setKnownAt(request.ProtoReflect(), then) {
				body, _ := protojson.Marshal(request)
				_, data := MustSend(r.T, client, http.MethodPost, r.URL+method.Procedure, string(body), "Origin", r.URL)
				sources["known at, "+method.Procedure+" "+strconv.Itoa(i)] = string(data)
			}
		}
	}
	return sources
}

func setKnownAt(request protoreflect.Message, at time.Time) (hasField bool) {
	fields := request.Descriptor().Fields()
	if field := fields.ByName("known_at"); field != nil {
		request.Set(field, protoreflect.ValueOfMessage(timestamppb.New(at).ProtoReflect()))
		return true
	}

	period := fields.ByName("period")
	return period != nil && period.Message() != nil && setKnownAt(request.Mutable(period).Message(), at)
}

func (r *wordingRecord) rolesKnownAt(reader *Browser, at time.Time) string {
	request := &apiv1.ListRolesRequest{Workspace: DSM, KnownAt: timestamppb.New(at)}
	return protojson.Format(proto.Message(MustCallAs[apiv1.ListRolesResponse](reader, request)))
}

func (r *wordingRecord) association() *http.Client {
	return &http.Client{Transport: Bearer(r.Subscribe(`{}`).Token)}
}

func (r *wordingRecord) deliveries() map[string]string {
	received := r.ReceiveWebhooks(r.Subscribe(`{}`).Subscription.ID)
	Until(r.T, "the webhook has both outcomes", func() bool {
		return received.Has(firstOutcome) && received.Has(secondOutcome)
	})

	_, summary := r.Browser().FollowOnce(r.inbox, DSM, "it")
	ExpectHidden(r.T, "follower", map[string]string{"summary": summary}, stableNote)
	return map[string]string{"webhook": received.String(), "summary": summary}
}

func TestLateChangesReachFollowersWithoutOldWording(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	r.operator.SendAll(agreeOn(firstOutcome, "Si apre zzold-changed."), agreeOn(secondOutcome, "Si chiude zzold-gone."),
		closeWordingSession)
	r.awaitPublished("zzold-gone")
	published := testclock.Now()

	changed := agreeOn(firstOutcome, "Si apre zznew.")
	changed.Corrects = true
	r.operator.SendAll(&commandv1.TakeBackOutcome{Workspace: DSM, Decision: secondOutcome}, changed)

	evaluator := r.operator.Evaluator("Eva")
	ExpectHidden(t, "association", r.readNowAndThen(r.association(), published), oldWording, "zznew",
		"ENTRY_KIND_CORRECTED", "ENTRY_KIND_STRUCK")
	ExpectHidden(t, "evaluator", r.readNowAndThen(evaluator.Client, published), oldWording, "zznew")

	var before []string
	view := MustCallAs[apiv1.SessionView](r.operator, &apiv1.GetSessionRequest{Workspace: DSM, Session: wordingSession})
	for _, change := range view.LateChanges {
		before = append(before, change.Before.GetWording())
	}
	if got, want := strings.Join(before, " "), "Si chiude zzold-gone. Si apre zzold-changed."; got != want {
		t.Errorf("the group reads %q as what stood before, want %q", got, want)
	}
}

func TestOutsidersGetOnlyTheWordingThatStands(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro zzold", "Punto zzold")
	r.operator.SendAll(agreeOn(firstOutcome, "Si apre zzold-corrected."), agreeOn(secondOutcome, "Si chiude zzold-struck."),
		closeWordingSession)
	r.awaitPublished("zzold-struck")
	published := testclock.Now()

	r.operator.SendAll(&commandv1.StrikeDecision{Workspace: DSM, Decision: secondOutcome, Reason: ClearText("Svista")})
	r.importMinutes(strings.NewReplacer("zzold-corrected", "zznew", "zzold", "nuovo").Replace(r.minutesFile()))

	evaluator := r.operator.Evaluator("Eva")
	ExpectHidden(t, "public", r.readNowAndThen(&http.Client{}, published), oldWording, "zznew", "Tolta dal verbale: Un esito")
	ExpectHidden(t, "association", r.readNowAndThen(r.association(), published), oldWording, "zznew", "[withdrawn]")
	ExpectHidden(t, "evaluator", r.readNowAndThen(evaluator.Client, published), oldWording, "zznew", "Punto nuovo")
	ExpectHidden(t, "subscriber", r.deliveries(), oldWording, "zznew")

	ExpectTexts(t, "the evaluator's past", r.rolesKnownAt(evaluator, published), "zznew", "[withdrawn]")
	ExpectTexts(t, "the group's past", r.rolesKnownAt(r.operator, published), "zzold-corrected", "zzold-struck")
}

func TestTakingBackDestroysTheWording(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	r.operator.SendAll(agreeOn(firstOutcome, "Si apre zzold-replaced."), agreeOn(secondOutcome, "Si chiude zzold-undone."),
		&commandv1.TakeTask{
			Workspace: DSM, Initiative: Orari, Decision: secondOutcome, Session: wordingSession, Item: wordingItem,
			Participant: r.people[0], Text: ClearText("Si chiude zzold-undone."),
		})
	recorded := testclock.Now()
	ExpectTexts(t, "the past before", r.rolesKnownAt(r.operator, recorded), "zzold-replaced", "zzold-undone")

	replacement := agreeOn(firstOutcome, "Si apre zznew.")
	replacement.Replace = true
	r.operator.SendAll(replacement, &commandv1.TakeBackOutcome{Workspace: DSM, Decision: secondOutcome}, closeWordingSession)

	ExpectHidden(t, "operator", r.readNowAndThen(r.operator.Client, recorded), oldWording, "zznew", "[erased]")
}

var checkbox = regexp.MustCompile(`name="who" id="[^"]*" value="([^"]*)"[^>]*><label[^>]*>([^<]*)`)

// tick returns the values of the texts on the page of erasures that contain a word.
func tick(page, word string) (values []string) {
	for _, match := range checkbox.FindAllStringSubmatch(page, -1) {
		if strings.Contains(match[2], word) {
			values = append(values, match[1])
		}
	}
	return values
}

func (r *wordingRecord) enter(grant apiv1.Grant, name string) *Browser {
	device := r.Browser()
	device.Enter(r.operator.Invite(grant).Secret, name)
	return device
}

func (r *wordingRecord) roles() (roles []*apiv1.Judgement) {
	for _, d := range MustCallAs[apiv1.ListRolesResponse](r.operator, &apiv1.ListRolesRequest{Workspace: DSM}).Decisions {
		roles = append(roles, d.Roles...)
	}
	return roles
}

func (r *wordingRecord) countErasures(period *apiv1.EvidencePeriod) uint32 {
	request := &apiv1.ListFindingsRequest{Workspace: DSM, Period: period}
	return MustCallAs[apiv1.ListFindingsResponse](r.operator, request).WordingErasures
}

func TestAdministratorErasesAHarmfulWording(t *testing.T) {
	t.Parallel()

	const harmful, meetingPage = "Chi torna da zzold resta fuori.", "/w/" + DSM + "/s/" + wordingSession
	r := openWordingRecord(t, "Incontro zzold", "Punto zzold")
	r.operator.SendAll(
		&commandv1.TakeNotes{Workspace: DSM, Session: wordingSession, Item: wordingItem, Edits: []*commandv1.ParagraphEdit{
			{Paragraph: "a", Text: ClearText(harmful)},
		}},
		agreeOn(firstOutcome, harmful), agreeOn(secondOutcome, "Si apre zzkept."),
		&commandv1.TakeTask{
			Workspace: DSM, Initiative: Orari, Decision: firstOutcome, Session: wordingSession, Item: wordingItem,
			Participant: r.people[0], Text: ClearText(harmful),
		},
		closeWordingSession,
		&commandv1.ApproveMinutes{Workspace: DSM, Session: wordingSession, Participant: r.people[0]},
		&commandv1.ApproveMinutes{Workspace: DSM, Session: wordingSession, Participant: r.people[1]},
	)
	r.awaitPublished("zzold")
	published, oldFile, roles := testclock.Now(), r.minutesFile(), r.roles()
	if found := r.operator.SearchKinds("zzold"); found == "" {
		t.Fatal("the search finds nothing before the erasure, so its silence afterwards would prove nothing")
	}

	facilitator, administrator := r.enter(apiv1.Grant_GRANT_FACILITATE, "Fede"), r.enter(apiv1.Grant_GRANT_ADMINISTER, "Alba")
	facilitator.ExpectPage(meetingPage+"/erase", nil, http.StatusForbidden)
	facilitator.ExpectPage(meetingPage+"/minutes", nil, http.StatusOK, "!/erase")
	administrator.ExpectPage(meetingPage+"/minutes", nil, http.StatusOK, meetingPage+"/erase")

	chosen := tick(administrator.ExpectPage(meetingPage+"/erase", nil, http.StatusOK), "zzold")
	if len(chosen) != 4 {
		t.Fatalf("the page offers %d texts, want the meeting, the item, the wording with its task, and the note", len(chosen))
	}
	administrator.Submit(meetingPage+"/erase", "texts-forget", "", "Chiesto", http.StatusUnprocessableEntity)
	administrator.Submit(meetingPage+"/erase", "texts-forget", strings.Join(chosen[:3], " "), "Chiesto",
		http.StatusUnprocessableEntity, "The notes have the same sentence")
	administrator.Submit(meetingPage+"/erase", "texts-forget", strings.Join(chosen, " "), "Chiesto", http.StatusOK,
		"!zzold", "zzkept")

	ExpectHidden(t, "public", r.readNowAndThen(&http.Client{}, published), oldWording, "zzkept", "Testo cancellato")
	ExpectHidden(t, "association", r.readNowAndThen(r.association(), published), oldWording, "[erased]")
	ExpectHidden(t, "inside", r.readNowAndThen(administrator.Client, published), oldWording, "Testo cancellato", "1 volta")
	ExpectHidden(t, "subscriber", r.deliveries(), oldWording, "Testo cancellato")
	if found := r.operator.SearchKinds("zzold"); found != "" {
		t.Errorf("the search finds %q by an erased word, want nothing", found)
	}
	if d := cmp.Diff(roles, r.roles(), protocmp.Transform()); d != "" {
		t.Errorf("roles after the erasure (-want +got):\n%s", d)
	}

	meeting := MustCallAs[apiv1.SessionView](r.operator, &apiv1.GetSessionRequest{Workspace: DSM, Session: wordingSession})
	if state := meeting.Session.Approval.GetState(); state != apiv1.MinutesState_MINUTES_STATE_APPROVED {
		t.Errorf("the minutes are %v after the erasure, want them still approved", state)
	}

	then := timestamppb.New(published)
	counts := []uint32{
		r.countErasures(&apiv1.EvidencePeriod{To: then}), r.countErasures(&apiv1.EvidencePeriod{From: then}),
		r.countErasures(&apiv1.EvidencePeriod{KnownAt: then}),
	}
	if d := cmp.Diff([]uint32{1, 0, 0}, counts); d != "" {
		t.Errorf("erasures of the meeting's period, of a later one, and as known before (-want +got):\n%s", d)
	}

	// Neither the file from before the erasure nor a correction brings a text back, also after a restart.
	r.Stop()
	r.Start()
	r.operator = r.Operator()
	r.importMinutes(oldFile)
	r.expectRefusedImport(t, strings.Replace(oldFile, "zzkept", "zznew", 1))
	r.importMinutes(strings.Replace(r.minutesFile(), "zzkept", "zznew", 1))
	ExpectTexts(t, "the minutes file", r.minutesFile(), "!zzold", "zznew", "[erased]")
}

func (r *wordingRecord) eraseOldWording() {
	r.T.Helper()

	forget := &commandv1.ForgetWording{Workspace: DSM, Initiative: Orari, Reason: ClearText("Chiesto")}
	listing := &apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari, OfSession: wordingSession}
	for _, wording := range MustCallAs[apiv1.ListWordingsResponse](r.operator, listing).Wordings {
		if oldWording.MatchString(wording.Text) {
			forget.Wordings = wording.Ids
		}
	}
	r.operator.SendAll(forget)
}

func (r *wordingRecord) expectRefusedImport(t *testing.T, file string) {
	t.Helper()

	code := r.operator.Call(&apiv1.ImportMinutesRequest{File: []byte(file), Because: "Errore"}, &commandv1.Receipt{})
	ExpectCode(t, "the file from before the erasure", code, "minutes/outdated")
}

func TestImportRevivesNoErasedWordingOfAStruckDecision(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	r.operator.SendAll(agreeOn(firstOutcome, "Si chiude zzold."), closeWordingSession)
	oldFile := r.minutesFile()
	r.operator.SendAll(&commandv1.StrikeDecision{Workspace: DSM, Decision: firstOutcome, Reason: ClearText("Errore")})
	r.eraseOldWording()

	r.expectRefusedImport(t, oldFile)
	ExpectTexts(t, "the minutes file", r.minutesFile(), "!zzold")
}

func TestImportRevivesNoErasedNameInAStruckDecision(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	ugo := r.operator.AddByName("Ugo Zzferri", "user")
	r.operator.SendAll(agreeOn(firstOutcome, "Ugo Zzferri tiene le chiavi."), closeWordingSession)
	oldFile := strings.Replace(r.minutesFile(), "[…] tiene", "Ugo Zzferri tiene", 1)
	r.operator.SendAll(&commandv1.StrikeDecision{Workspace: DSM, Decision: firstOutcome, Reason: ClearText("Errore")})
	r.eraseUgo(ugo, "wording")

	r.expectRefusedImport(t, oldFile)
	ExpectTexts(t, "the minutes file", r.minutesFile(), "!Zzferri")
}

func TestImportRevertsNoWordingToAnErasedOne(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	r.operator.SendAll(agreeOn(firstOutcome, "Si chiude zzold."), closeWordingSession)
	oldFile := r.minutesFile()
	r.operator.SendAll(&apiv1.ImportMinutesRequest{File: []byte(strings.Replace(oldFile, "zzold", "zznew", 1)), Because: "Errore"})
	r.eraseOldWording()

	r.expectRefusedImport(t, oldFile)
	r.importMinutes(r.minutesFile())
	ExpectTexts(t, "the minutes file", r.minutesFile(), "!zzold", "zznew")

	r.operator.SendAll(&commandv1.StrikeDecision{Workspace: DSM, Decision: firstOutcome, Reason: ClearText("Errore")})
	r.expectRefusedImport(t, oldFile)
}

func TestImportBringsNoFormerNameBack(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	r.operator.SendAll(agreeOn(firstOutcome, "Si chiude."), closeWordingSession)
	oldFile := strings.Replace(r.minutesFile(), `"constituency": "professional"`, `"name": "Pia", "constituency": "professional"`, 1)
	oldFile = strings.Replace(oldFile, `"version": "v`, `"version": "earlier`, 1) // a shown name is part of the version
	ExpectTexts(t, "the file before the change", oldFile, `"Pia"`)

	facilitator := r.enter(apiv1.Grant_GRANT_FACILITATE, "Fede")
	for _, participant := range r.people {
		facilitator.SendAll(&commandv1.NameParticipant{
			Workspace: DSM, Initiative: Orari, Participant: participant, Name: ClearText("Ada Ivo Pia Zznuova"),
		})
	}

	r.importMinutes(oldFile)
	group := MustCallAs[apiv1.InitiativeView](r.operator, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari})
	for _, participant := range r.people {
		ExpectTexts(t, "the name after the import", FindParticipant(group, participant).Name, "Zznuova")
	}
}

func TestForgetWordingDestroysOnlyTheGroupsWordings(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	MustCallAs[commandv1.Receipt](r.operator,
		&commandv1.OpenInitiative{Workspace: DSM, Initiative: "altro", Title: ClearText("Altro gruppo")})
	r.operator.SendAll(closeWordingSession, &commandv1.EndInitiative{Workspace: DSM, Initiative: Orari, Reason: ClearText("Fine")})
	list := func(initiative string) []*apiv1.ErasableWording {
		request := &apiv1.ListWordingsRequest{Workspace: DSM, Initiative: initiative}
		return MustCallAs[apiv1.ListWordingsResponse](r.operator, request).Wordings
	}

	ofOtherGroup := list("altro")[0].Ids
	forget := &commandv1.ForgetWording{Workspace: DSM, Initiative: Orari, Wordings: ofOtherGroup, Reason: ClearText("Chiesto")}
	ExpectCode(t, "another group's title", r.operator.Call(forget, &commandv1.Receipt{}), "initiative/wording-unknown")

	otherKey, _ := hex.DecodeString(ofOtherGroup[0])
	forget.Wordings, forget.Keys = list(Orari)[0].Ids, [][]byte{otherKey}
	r.operator.SendAll(forget, forget)

	got := []any{r.operator.Initiative().Initiative.Title, list("altro")[0].Text, r.countErasures(nil)}
	if d := cmp.Diff([]any{"[erased]", "Altro gruppo", uint32(1)}, got); d != "" {
		t.Errorf("the titles of both groups, and the number of erasures (-want +got):\n%s", d)
	}
}

package meetings

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const notedSession, tripItem, coffeeItem = Orari + ":sera", Orari + ":gita", Orari + ":caffe"

// notedMeeting is an open meeting that Marta facilitates. Ada allows everything, Mino has not been asked, Olga refuses her
// name, and Piero refuses to be quoted.
type notedMeeting struct {
	t        *testing.T
	server   *NodeServer
	operator *Browser
	devices  map[string]*Browser
	ids      map[string]string
	sequence uint64
}

func notedOptions() node.Options { return node.Options{Limits: WithoutRateLimits()} }

func openNotedMeeting(t *testing.T) *notedMeeting {
	e := announceNotedMeeting(t, notedOptions(), nil)
	e.send(e.devices["Marta"], &commandv1.OpenSession{Workspace: DSM, Session: notedSession}, e.everyone(notedSession))
	return e
}

func (e *notedMeeting) everyone(session string) *commandv1.SeatParticipants {
	seats := &commandv1.SeatParticipants{Workspace: DSM, Session: session}
	for _, name := range []string{"Marta", "Ada", "Mino", "Olga", "Piero"} {
		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: e.ids[name]})
	}
	return seats
}

func announceNotedMeeting(t *testing.T, options node.Options, start *timestamppb.Timestamp) *notedMeeting {
	server := StartServer(t, options)
	e := &notedMeeting{t: t, server: server, operator: server.Operator(), devices: map[string]*Browser{}, ids: map[string]string{}}
	e.send(e.operator, &commandv1.FoundWorkspace{Workspace: DSM},
		&commandv1.OpenInitiative{Workspace: DSM, Initiative: Orari, Title: ClearText("Comitato")})

	const name, words = "name_in_minutes", "words_in_minutes"
	e.enter(apiv1.Grant_GRANT_FACILITATE, &apiv1.EnterRequest{Name: "Marta", ConsentsGiven: []string{name, words}})
	for _, person := range []*apiv1.EnterRequest{
		{Name: "Ada", ConsentsGiven: []string{name, words}},
		{Name: "Mino", ConsentsUnasked: []string{name, words}},
		{Name: "Olga", ConsentsGiven: []string{words}, ConsentsRefused: []string{name}},
		{Name: "Piero", ConsentsGiven: []string{name}, ConsentsRefused: []string{words}},
	} {
		e.enter(apiv1.Grant_GRANT_TAKE_PART, person)
	}

	e.send(e.devices["Marta"],
		&commandv1.PrepareSession{Workspace: DSM, Session: notedSession, Title: ClearText("Incontro di febbraio"), StartsAt: start},
		&commandv1.ProposeItem{Workspace: DSM, Item: tripItem, Title: ClearText("Gita"), ProposedBy: e.ids["Ada"]},
		&commandv1.ProposeItem{Workspace: DSM, Item: coffeeItem, Title: ClearText("Caffè")},
		&commandv1.SetAgenda{Workspace: DSM, Session: notedSession, Items: []string{tripItem, coffeeItem}})

	return e
}

func (e *notedMeeting) enter(grant apiv1.Grant, request *apiv1.EnterRequest) {
	request.Secret, request.Id, request.Constituency = e.operator.Invite(grant).Secret, NewID(), "user"
	device := e.server.Browser()
	e.devices[request.Name] = device
	e.ids[request.Name] = MustCallAs[apiv1.MeView](device, request).Memberships[0].Participant
}

// send returns when the views have the commands.
func (e *notedMeeting) send(sender *Browser, commands ...proto.Message) {
	e.t.Helper()
	for _, command := range commands {
		e.sequence = max(e.sequence, MustCallAs[commandv1.Receipt](sender, command).Sequence)
	}
}

func takeNotes(paragraphs ...string) *commandv1.TakeNotes {
	command := &commandv1.TakeNotes{Workspace: DSM, Session: notedSession, Item: tripItem}
	for _, text := range paragraphs {
		command.Edits = append(command.Edits,
			&commandv1.ParagraphEdit{Paragraph: NewID(), After: "the-last", Text: ClearText(text)})
	}
	return command
}

func (e *notedMeeting) notes(reader *Browser, forMinutes bool) string {
	e.t.Helper()
	view := MustCallAs[apiv1.NotesView](reader,
		&apiv1.GetNotesRequest{Workspace: DSM, Session: notedSession, ForMinutes: forMinutes})

	var paragraphs []string
	for _, paragraph := range view.Paragraphs {
		var text strings.Builder
		for _, part := range paragraph.Parts {
			text.WriteString(part.Text)
			if part.Gap != apiv1.NoteGap_NOTE_GAP_UNSPECIFIED {
				text.WriteString(strings.TrimPrefix(part.Gap.String(), "NOTE_GAP_"))
			}
		}
		paragraphs = append(paragraphs, text.String())
	}
	return strings.Join(paragraphs, " | ")
}

func (e *notedMeeting) notebook(reader *Browser) *apiv1.NotebookView {
	e.t.Helper()
	return MustCallAs[apiv1.NotebookView](reader, &apiv1.GetNotebookRequest{Workspace: DSM, Session: notedSession})
}

func (e *notedMeeting) finds(reader *Browser, words string) bool {
	e.t.Helper()
	return len(MustCallAs[apiv1.SearchGroupResponse](reader,
		&apiv1.SearchGroupRequest{Workspace: DSM, Initiative: Orari, Words: words}).Results) > 0
}

func TestNamesInNotesFollowTheirOwners(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, ada := e.devices["Marta"], e.devices["Ada"]
	typed := "Ada propone il lago, Mino il mare, Olga il bosco."
	e.send(marta, takeNotes(typed, "Piero teme il pullman.", "Viene anche Zelinda."))
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Zelinda", ConsentsUnasked: []string{"name_in_minutes"}})
	e.send(marta, &commandv1.SeatParticipants{
		Workspace: DSM, Session: notedSession, Seats: []*eventv1.ParticipantSeated{{Participant: e.ids["Zelinda"]}},
	})

	ExpectCode(t, "the notebook", e.notebook(marta).Paragraphs[0].Text, typed)
	ExpectCode(t, "the projector", e.notes(marta, false),
		"Ada propone il lago, Mino il mare, NAME il bosco. | SENTENCE | Viene anche Zelinda.")
	ExpectCode(t, "the minutes", e.notes(ada, true),
		"Ada propone il lago, NAME il mare, NAME il bosco. | SENTENCE | Viene anche NAME.")

	evaluator := e.operator.Evaluator("Eva")
	ExpectCode(t, "an evaluator's notes", e.notes(evaluator, true), "")
	if e.finds(evaluator, "lago") {
		t.Error("an evaluator finds the notes")
	}
	for words, want := range map[string]bool{"Ada lago": true, "Mino": false, "Olga": false, "pullman": false} {
		if got := e.finds(ada, words); got != want {
			t.Errorf("search for %q finds the notes: %v, want %v", words, got, want)
		}
	}

	// Zelinda joined after her name was typed. Piero's refusal outlasts his erasure.
	for _, name := range []string{"Ada", "Zelinda", "Piero"} {
		MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
			Workspace: DSM, Initiative: Orari, Participant: e.ids[name], Reason: "Chiesto", AtOnce: true,
		})
	}
	Until(t, "the three are erased", func() bool {
		group := e.operator.Initiative()
		return FindParticipant(group, e.ids["Ada"]).Forgotten && FindParticipant(group, e.ids["Zelinda"]).Forgotten &&
			FindParticipant(group, e.ids["Piero"]).Forgotten
	})

	ExpectCode(t, "the projector after the erasures", e.notes(marta, false),
		"NAME propone il lago, Mino il mare, NAME il bosco. | SENTENCE | Viene anche NAME.")
	ExpectCode(t, "the notebook after the erasures", e.notebook(marta).Paragraphs[2].Text, "Viene anche […].")
	if e.finds(marta, "Zelinda") || e.finds(marta, "Ada") {
		t.Error("search finds an erased name")
	}
	ExpectNoPlaintext(t, e.server.Options.Dir, []string{"Zelinda", "pullman", "il bosco"})
}

func TestNoteTakerWritesButReadsNoConsents(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, mino := e.devices["Marta"], e.devices["Mino"]
	ExpectCode(t, "a member's notes", mino.Call(takeNotes("Ciao"), &commandv1.Receipt{}), "gateway/not-permitted")

	e.send(marta, &commandv1.HandOverLead{Workspace: DSM, Session: notedSession, Participant: e.ids["Mino"]})
	e.send(mino, takeNotes("Ada porta il tè."),
		&commandv1.ProposeItem{Workspace: DSM, Item: Orari + ":turni", Title: ClearText("Turni"), ProposedBy: e.ids["Ada"]},
		&commandv1.SetAgenda{Workspace: DSM, Session: notedSession, Items: []string{Orari + ":turni"}, Append: true},
		&commandv1.PostponeItem{Workspace: DSM, Session: notedSession, Item: Orari + ":turni"},
		&commandv1.TakeTask{
			Workspace: DSM, Initiative: Orari, Session: notedSession, Participant: e.ids["Ada"], Text: ClearText("Tè"),
		})

	hints := func(reader *Browser) (all []string) {
		for _, name := range e.notebook(reader).Names {
			all = append(all, name.Text+strings.TrimPrefix(name.InMinutes.String(), "NAME_IN_MINUTES"))
		}
		return all
	}
	ExpectTexts(t, "the facilitator's hints", strings.Join(hints(marta), " "),
		"Ada_SHOWN", "Mino_ANONYMOUS", "Olga_ANONYMOUS", "Piero_SENTENCE_WITHHELD")
	ExpectTexts(t, "the note-taker's hints", strings.Join(hints(mino), " "),
		"Ada_UNSPECIFIED", "Piero_UNSPECIFIED", "!Olga", "!ANONYMOUS")

	live := WatchTopic(t, mino, "notebook:"+notedSession)
	ExpectTexts(t, "the note-taker's live notebook", live.Until("snapshot", "Ada porta"), "!ANONYMOUS", "!Olga")
	e.send(marta, &commandv1.HandOverLead{Workspace: DSM, Session: notedSession})
	live.Until("patch", `"paragraphs":[]`)
}

func TestAStandInIsNotOfferedTheWrongNamesake(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	const name, words = "name_in_minutes", "words_in_minutes"
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Anna Costa", ConsentsGiven: []string{name, words}})
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Anna Verdi", ConsentsRefused: []string{name, words}})
	e.send(e.devices["Marta"], &commandv1.HandOverLead{Workspace: DSM, Session: notedSession, Participant: e.ids["Ada"]})

	ExpectTexts(t, "the stand-in's names", jsonOf(e.notebook(e.devices["Ada"])),
		`"Anna Costa"`, `"Anna C"`, `!"Anna"`, "!Verdi", `!"Anna V"`, "!"+e.ids["Anna Verdi"])
}

// listAgain adds a member under a second name, and merges the two seats.
func (e *notedMeeting) listAgain(member, name string) {
	MustCallAs[apiv1.MergeSeatsResponse](e.operator, &apiv1.MergeSeatsRequest{
		Workspace: DSM, Initiative: Orari, Participant: e.operator.AddByName(name, "user"), With: e.ids[member],
	})
}

func TestAStandInLearnsNoHiddenNameFromAnother(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	ada := e.devices["Ada"]
	e.listAgain("Olga", "Lolita")
	e.send(e.devices["Marta"], &commandv1.HandOverLead{Workspace: DSM, Session: notedSession, Participant: e.ids["Ada"]})
	e.send(ada, takeNotes("Lolita porta il tè."))

	ExpectTexts(t, "the stand-in's notebook", jsonOf(e.notebook(ada)), "porta il tè", "!Olga")
}

func TestAFormerMemberCanStillRefuseHerName(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, rita := e.devices["Marta"], e.operator.AddByName("Rita", "user")
	e.send(marta, takeNotes("Rita porta il tè."),
		&commandv1.EndMembership{Workspace: DSM, Initiative: Orari, Participant: rita, Reason: ClearText("Trasloco")})

	person := "/w/" + DSM + "/i/" + Orari + "/people/" + rita
	marta.ExpectPage(person, nil, http.StatusOK, person+"/answer/minutes", person+"/answer/research")
	for _, step := range []struct{ answer, want string }{{"yes", "Rita"}, {"no", "!Rita"}} {
		marta.ExpectPage(person+"/answer/minutes", url.Values{"command": {NewID()}, "minutes": {step.answer}}, http.StatusOK)
		ExpectTexts(t, "the minutes after a "+step.answer, e.notes(marta, true), step.want)
	}
}

// sendLate sends a command that has waited for a connection, and returns the code of its refusal.
func (e *notedMeeting) sendLate(sender *Browser, ago time.Duration, command proto.Message) string {
	e.t.Helper()
	receipt := &commandv1.Receipt{}
	code, err := TryCall(sender.Client, e.server.URL, command, receipt,
		"Tavolo-Written-In", notedSession, "Tavolo-Written-Ago", strconv.FormatInt(ago.Milliseconds(), 10))
	if err != nil {
		e.t.Fatal(err)
	}
	e.sequence = max(e.sequence, receipt.Sequence)
	e.server.AwaitViews()
	return code
}

func TestOnlyTheLastStandInDeliversAfterTheClose(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, ada, mino := e.devices["Marta"], e.devices["Ada"], e.devices["Mino"]
	e.send(marta,
		&commandv1.HandOverLead{Workspace: DSM, Session: notedSession, Participant: e.ids["Ada"]},
		&commandv1.HandOverLead{Workspace: DSM, Session: notedSession, Participant: e.ids["Mino"]},
		&commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	const refused = "gateway/not-permitted"
	ExpectCode(t, "the last stand-in's notes", e.sendLate(mino, time.Second, takeNotes("Uno")), "")
	ExpectCode(t, "an earlier stand-in's notes", e.sendLate(ada, time.Second, takeNotes("Due")), refused)
	ExpectCode(t, "an agreement", e.sendLate(mino, time.Second, &commandv1.RecordAgreement{
		Workspace: DSM, Decision: notedSession + ":d", Item: tripItem, Wording: ClearText("Al lago"),
	}), refused)
	ExpectCode(t, "a step of another meeting", e.sendLate(mino, time.Second, &commandv1.RecordFollowUp{
		Workspace: DSM, Decision: notedSession + ":d", InSession: Orari + ":altra",
	}), refused)

	code, _ := TryCall(mino.Client, e.server.URL, takeNotes("Tre"), &commandv1.Receipt{})
	ExpectCode(t, "notes that did not wait", code, refused)
}

func TestOfflineEntriesKeepTheirTrueTime(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	task := &commandv1.TakeTask{Workspace: DSM, Initiative: Orari, Session: notedSession, Text: ClearText("Prezzi")}
	session := func() *apiv1.SessionView {
		return MustCallAs[apiv1.SessionView](marta,
			&apiv1.GetSessionRequest{Workspace: DSM, Session: notedSession, AtLeastSequence: e.sequence})
	}

	opened, written := session().Session.OpenedAt.AsTime(), testclock.Now()
	e.send(marta, takeNotes("Uno"), takeNotes("Due"), takeNotes("Tre"))
	sent := testclock.Now()
	ExpectCode(t, "a task", e.sendLate(marta, sent.Sub(written), task), "")
	took := testclock.Now().Sub(sent)
	ExpectCode(t, "a task from before the meeting", e.sendLate(marta, 24*time.Hour, task), "")

	tasks := session().Tasks
	if got := tasks[0].TakenAt.AsTime(); got.Before(written) || got.After(written.Add(took+time.Millisecond)) {
		t.Errorf("the task is dated %v, want %v and at most the %v that sending took", got, written, took)
	}
	if got := tasks[1].TakenAt.AsTime(); !got.Equal(opened) {
		t.Errorf("the task from before the meeting is dated %v, want its opening, %v", got, opened)
	}

	leaving := &commandv1.UnseatParticipant{Workspace: DSM, Session: notedSession, Participant: e.ids["Ada"]}
	ExpectCode(t, "a member's own entry", e.sendLate(e.devices["Ada"], time.Second, leaving), "gateway/needs-connection")
	ExpectCode(t, "a vote", e.sendLate(marta, time.Second,
		&commandv1.OpenVoting{Workspace: DSM, Decision: notedSession + ":d"}), "gateway/needs-connection")
	ExpectCode(t, "an old entry", e.sendLate(marta, 400*24*time.Hour, task), "")
	ExpectCode(t, "a negative age", e.sendLate(marta, -time.Second, task), "gateway/written-malformed")
}

func TestCorrectingALetterShowsNoMoreAboutAnyone(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.send(marta, takeNotes("Ada prpone il lago.", "Piero dcie:", "- la terapia pesa"))
	stale := e.notebook(marta).Paragraphs

	MustCallAs[apiv1.MeView](e.devices["Ada"], &apiv1.RenameRequest{Name: "Gelsomina"})
	erase := func(name string) {
		MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
			Workspace: DSM, Initiative: Orari, Participant: e.ids[name], AtOnce: true, Reason: "Chiesto per iscritto",
		})
	}
	erase("Piero")
	Until(t, "the notebook has the new name and lacks the erased one", func() bool {
		now := e.notebook(marta).Paragraphs
		return now[0].Text == "Gelsomina prpone il lago." && now[1].Text == "[…] dcie:"
	})

	e.send(marta, &commandv1.TakeNotes{Workspace: DSM, Session: notedSession, Item: tripItem, Edits: []*commandv1.ParagraphEdit{
		{Paragraph: stale[0].Id, Base: stale[0].Version, Text: ClearText("Ada propone il lago.")},
		{Paragraph: stale[1].Id, Base: stale[1].Version, Text: ClearText("[…] dice:")},
	}})
	if got, want := e.notes(marta, true), "Gelsomina propone il lago. | SENTENCE | SENTENCE"; got != want {
		t.Errorf("notes = %q, want %q", got, want)
	}
	if e.finds(marta, "terapia") {
		t.Error("search finds the list below a withheld sentence")
	}

	erase("Ada")
	Until(t, "the old name has gone with its owner", func() bool {
		return e.notebook(marta).Paragraphs[0].Text == "[…] propone il lago."
	})
}

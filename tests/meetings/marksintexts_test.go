package meetings

import (
	"bytes"
	"net/http"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// markedText has a dismissed word, a nickname of a member who refuses her name, and a person who is no member. Ada, Olga
// and Piero are members.
func (e *notedMeeting) markedText(first string) *commandv1.Text {
	return &commandv1.Text{Runs: []*commandv1.TextRun{
		{Text: first + " sul fiume "}, {Text: "Ada", NotAName: true}, {Text: " con "},
		{Text: "Lola", Name: &commandv1.NameMark{Participants: []string{e.ids["Olga"]}, Nickname: true}},
		{Text: " e don "}, {Text: "Piero", Name: &commandv1.NameMark{}},
	}}
}

// inRoom is what the group reads of a markedText, and so what its forms send back.
func inRoom(first string) string { return first + " sul fiume Ada con […] e don Piero" }

// expectMarks reads the marks of a text in the notebook, where the member who hid her name has allowed it again.
func (e *notedMeeting) expectMarks(firsts ...string) {
	e.t.Helper()

	view := MustCallAs[apiv1.NotebookView](e.devices["Marta"], &apiv1.GetNotebookRequest{Workspace: DSM, Session: notedSession})
	found := map[string]bool{}
	for _, text := range view.MarkedTexts {
		var notation strings.Builder
		for _, run := range text.Runs {
			notation.WriteString(run.Text)
			if run.NotAName {
				notation.WriteString("!")
			}
			if run.Name != nil {
				notation.WriteString("=" + strings.Join(run.Name.Participants, ","))
			}
		}
		found[notation.String()] = true
	}

	for _, first := range firsts {
		if want := first + " sul fiume Ada! con Lola=" + e.ids["Olga"] + " e don Piero="; !found[want] {
			e.t.Errorf("the notebook lacks %q; it has %v", want, found)
		}
	}
}

func (e *notedMeeting) allowOlgasName() {
	e.send(e.devices["Olga"], &commandv1.StateConsents{
		Workspace: DSM, Initiative: Orari, Participant: e.ids["Olga"],
		Consents: []*eventv1.ConsentStated{
			{Participant: e.ids["Olga"], Consent: "name_in_minutes", Version: 1, Given: true},
		},
	})
}

func fieldsThatMayNameMembers() (fields []protoreflect.FullName) {
	commands := (&commandv1.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("of").Fields()
	for i := range commands.Len() {
		of := commands.Get(i).Message().Fields()
		for j := range of.Len() {
			if proto.GetExtension(of.Get(j).Options(), commandv1.E_MayNameMembers) == true {
				fields = append(fields, of.Get(j).FullName())
			}
		}
	}
	return fields
}

func TestEveryPlainCorrectionKeepsItsMarks(t *testing.T) {
	t.Parallel()

	const (
		outside, request, vote = notedSession + ":d2", notedSession + ":d3", notedSession + ":d4"
		again                  = notedSession + ":d5"
	)
	e := openNotedMeeting(t)
	marta, marked := e.devices["Marta"], e.markedText
	agreement := func(wording, body *commandv1.Text, replace bool) proto.Message {
		return &commandv1.RecordAgreement{
			Workspace: DSM, Decision: notedAgreement, Item: tripItem, Wording: wording, OtherBody: body, Replace: replace,
			LastWord: eventv1.LastWord_LAST_WORD_ADVICE,
		}
	}
	elsewhere := func(wording *commandv1.Text, replace bool) proto.Message {
		return &commandv1.RecordOutsideDecision{
			Workspace: DSM, Decision: outside, Item: tripItem, Wording: wording, Replace: replace, ByManagement: true,
			Hearing: commandv1.Hearing_HEARING_ONLY_TOLD,
		}
	}
	asked := func(wording, body *commandv1.Text, replace bool) proto.Message {
		return &commandv1.RecordMemberRequest{
			Workspace: DSM, Decision: request, Item: tripItem, Wording: wording, OtherBody: body, Replace: replace,
			By: e.ids["Mino"],
		}
	}
	const unsent = notedSession + ":da-mandare"
	explain := func(reason *commandv1.Text) proto.Message {
		return &commandv1.ExplainRequest{Workspace: DSM, Initiative: Orari, Decision: unsent, Reason: reason}
	}
	answer := func(reason *commandv1.Text) proto.Message {
		return &commandv1.RecordFollowUp{
			Workspace: DSM, Decision: request, InSession: notedSession, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO, Reason: reason,
		}
	}

	e.send(marta,
		&commandv1.DescribeSession{Workspace: DSM, Session: notedSession, Title: marked("Serata")},
		&commandv1.DescribeItem{Workspace: DSM, Item: coffeeItem, Title: marked("Gita")},
		&commandv1.TakeTask{Workspace: DSM, Initiative: Orari, Session: notedSession, Text: marked("Chiavi")},
		agreement(marked("Pranzo"), marked("Comitato"), false), elsewhere(marked("Orario"), false),
		asked(marked("Panchina"), marked("Circolo"), false),
		&commandv1.PoseDecision{Workspace: DSM, Decision: vote, Item: coffeeItem, Question: marked("Voto")})
	ExpectTexts(t, "the room", jsonOf(e.room(marta)), inRoom("Serata"), inRoom("Chiavi"), inRoom("Pranzo"))
	if notebook := jsonOf(MustCallAs[apiv1.NotebookView](marta,
		&apiv1.GetNotebookRequest{Workspace: DSM, Session: notedSession})); strings.Contains(notebook, "Lola") {
		t.Error("the notebook has a name that the room does not read")
	}

	// Each of these texts corrects or copies one above, as a form sends it that has read the gap.
	var firsts []string
	plain := func(first string) *commandv1.Text {
		firsts = append(firsts, first)
		return ClearText(inRoom(first))
	}
	corrections := []proto.Message{
		&commandv1.DescribeSession{Workspace: DSM, Session: notedSession, Title: plain("Serate")},
		&commandv1.DescribeItem{Workspace: DSM, Item: coffeeItem, Title: plain("Gite")},
		&commandv1.ChangeTask{Workspace: DSM, Initiative: Orari, Number: 1, Text: plain("Chiave")},
		agreement(plain("Pranzi"), plain("Comitati"), true), elsewhere(plain("Orari"), true),
		asked(plain("Panchine"), plain("Circoli"), true), answer(plain("Motivo")),
		&commandv1.PoseDecision{Workspace: DSM, Decision: vote, Item: coffeeItem, Question: plain("Voti"), Reword: true},
		&commandv1.AmendProposal{Workspace: DSM, Decision: vote, Text: plain("Modifica")},
		&commandv1.PoseDecision{Workspace: DSM, Decision: again, Item: tripItem, Question: plain("Ancora")},
		&commandv1.TakeTask{
			Workspace: DSM, Initiative: Orari, Session: notedSession, Decision: notedAgreement, Text: plain("Impegno"),
		},
		&commandv1.ProposeItem{Workspace: DSM, Item: Orari + ":copia", Title: plain("Punto")},
		&commandv1.PrepareSession{Workspace: DSM, Session: Orari + ":dopo", Title: ClearText(inRoom("Prossima"))},
		&commandv1.RecordMemberRequest{Workspace: DSM, Decision: unsent, Item: tripItem, Wording: ClearText("Sedie")},
		explain(marked("Ragione")), explain(ClearText(inRoom("Ragioni"))),
	}
	e.send(marta, corrections...)
	e.send(marta, &commandv1.SetAgenda{Workspace: DSM, Session: notedSession, Items: []string{Orari + ":copia"}, Append: true})

	e.allowOlgasName()
	e.expectMarks(firsts...)
	next := MustCallAs[apiv1.SessionView](marta, &apiv1.GetSessionRequest{Workspace: DSM, Session: Orari + ":dopo"})
	ExpectTexts(t, "the next meeting", jsonOf(next), "Prossima sul fiume Ada con Lola e don Piero")
	marta.ExpectPage("/w/"+DSM+"/d/"+unsent+"/reason", nil, http.StatusOK, "Ragioni sul fiume Ada con Lola e don Piero")

	tested := map[protoreflect.FullName]bool{
		"tavolo.command.v1.CorrectSession.title":          true, // TestAMinutesFileKeepsMarks
		"tavolo.command.v1.AnswerConfirmation.reason":     true, // the addressee writes it once, and reads no earlier text
		"tavolo.command.v1.AnswerConfirmation.other_body": true,
		"tavolo.command.v1.RecordFollowUp.other_body":     true, // no form shows it for editing
	}
	for _, command := range corrections {
		for field := range command.ProtoReflect().Range {
			tested[field.FullName()] = true
		}
	}
	for _, field := range fieldsThatMayNameMembers() {
		if !tested[field] {
			t.Errorf("no correction fills %s", field)
		}
	}
}

func TestMarksDecideWhatEachReaderGets(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Giuseppe Verdi", ConsentsRefused: []string{"name_in_minutes"}})
	wording := e.markedText("Pranzo")
	wording.Runs = append(wording.Runs, &commandv1.TextRun{Text: ", coro "},
		&commandv1.TextRun{Text: "Giuseppe Verdi", NotAName: true}, &commandv1.TextRun{Text: ", "},
		&commandv1.TextRun{Text: "Mino", Name: &commandv1.NameMark{Participants: []string{NewID()}}})

	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	e.send(marta, &commandv1.RecordAgreement{
		Workspace: DSM, Decision: notedAgreement, Item: tripItem, Wording: wording, LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	}, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	expectReaders := func() {
		t.Helper()
		marta.ExpectPage("/w/"+DSM+"/s/"+notedSession+"/minutes?lang=it", nil, http.StatusOK,
			"Pranzo sul fiume Ada con una persona e don Piero, coro Giuseppe Verdi, una persona")
		Until(t, "the public page has the wording", func() bool {
			body, _, _ := e.server.Browser().Page("/public/"+DSM, nil)
			return strings.Contains(body, "Pranzo sul fiume Ada con […] e […], coro […], […]")
		})
	}
	expectReaders()

	for _, name := range []string{"Ada", "Giuseppe Verdi", "Olga"} {
		MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
			Workspace: DSM, Initiative: Orari, Participant: e.ids[name], Reason: "Chiesto", AtOnce: true,
		})
		Until(t, name+" is erased", func() bool { return FindParticipant(e.operator.Initiative(), e.ids[name]).Forgotten })
	}
	expectReaders()

	// This entry waited in an outbox during the erasure.
	e.send(marta, &commandv1.DescribeItem{Workspace: DSM, Item: coffeeItem, Title: e.markedText("Gita"), InSession: notedSession})
	ExpectTexts(t, "the room", jsonOf(e.room(marta)), inRoom("Gita"))
}

func TestAFormerNameNeitherReturnsNorOutlastsAnErasure(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	describe := func(title string) {
		e.send(marta, &commandv1.DescribeItem{Workspace: DSM, Item: coffeeItem, Title: ClearText(title)})
	}
	describe("Gita con Ada")
	e.send(marta, &commandv1.NameParticipant{Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"], Name: ClearText("Zoe")})
	ExpectTexts(t, "the room", jsonOf(e.room(marta)), "Gita con Zoe", "!con Ada")
	ExpectTexts(t, "the notebook", jsonOf(e.notebook(marta)), "Zoe", "!Ada")
	describe("Gite con Ada")
	ExpectTexts(t, "the room after a correction", jsonOf(e.room(marta)), "Gite con Zoe", "!con Ada")

	MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"], Reason: "Chiesto", AtOnce: true,
	})
	Until(t, "the title loses the name", func() bool { return strings.Contains(jsonOf(e.room(marta)), "Gite con […]") })
}

func TestAMinutesFileKeepsMarks(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.send(e.devices["Marta"],
		&commandv1.DescribeSession{Workspace: DSM, Session: notedSession, Title: e.markedText("Serata")},
		&commandv1.DescribeItem{Workspace: DSM, Item: coffeeItem, Title: e.markedText("Merenda")},
		&commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	file := MustCallAs[apiv1.ExportMinutesResponse](e.operator,
		&apiv1.ExportMinutesRequest{Workspace: DSM, Session: notedSession}).File
	file = bytes.ReplaceAll(bytes.ReplaceAll(file, []byte("Serata"), []byte("Serate")), []byte("Merenda"), []byte("Merende"))
	receipt := MustCallAs[commandv1.Receipt](e.operator,
		&apiv1.ImportMinutesRequest{Name: "verbale.json", File: file, Because: "Refusi", Replace: true})
	e.sequence = receipt.Sequence

	e.allowOlgasName()
	e.expectMarks("Serate", "Merende")
}

package operations

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"image"
	"image/png"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The texts and files that people add, correct and erase during the sequences.

var (
	getNotebook = &apiv1.GetNotebookRequest{Workspace: DSM, Session: slipsSession}
	reason      = ClearText("Nomina una persona")
)

// corrector returns a function that gives a text another wording with the same marker.
func (m *runningMeeting) corrector(text *thing, write func(wording string)) func() {
	marker := m.values[text]
	return func() {
		wording := marker + " " + m.newMarker("corretto")
		write(wording)
		m.set(text, wording, lostByRestore)
	}
}

func (m *runningMeeting) contribute(by person) (e erasable, number uint32) {
	marker := m.newMarker("parole")
	m.recordAs(by.phone, &commandv1.RecordContributions{
		Workspace: DSM, Session: slipsSession, Item: slipsItem, Contributions: []*commandv1.Contribution{{
			By: by.participant, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText(marker),
		}},
	})
	number = ContributionsWithText(m.send(m.operator, getMeeting).(*apiv1.SessionView), marker)[0].Number

	text := m.watchText(marker, getMeeting)
	return erasable{things: []*thing{text}, correct: m.corrector(text, func(wording string) {
		m.recordAs(by.phone, &commandv1.WordContribution{
			Workspace: DSM, Session: slipsSession, Item: slipsItem, Number: number, By: by.participant,
			Text: ClearText(wording),
		})
	})}, number
}

func erasedContribution(m *runningMeeting) erasable {
	e, number := m.contribute(m.electors[0].person)
	e.erase = m.request(nil, &commandv1.ForgetContribution{
		Workspace: DSM, Session: slipsSession, Item: slipsItem, Number: number, Reason: reason,
	})
	return e
}

func withdrawnContribution(m *runningMeeting) erasable {
	speaker := m.electors[1]
	e, number := m.contribute(speaker.person)
	e.erase = m.request(speaker.phone, &commandv1.WithdrawContribution{
		Workspace: DSM, Session: slipsSession, Item: slipsItem, Number: number, By: speaker.participant,
	})
	return e
}

// editParagraph returns the command that writes a paragraph, or removes it if text is nil.
func (m *runningMeeting) editParagraph(id string, text *commandv1.Text) proto.Message {
	edit := &commandv1.ParagraphEdit{Paragraph: id, Text: text}
	for _, paragraph := range m.send(m.operator, getNotebook).(*apiv1.NotebookView).Paragraphs {
		if paragraph.Id == id {
			edit.Base = paragraph.Version
		}
	}
	return &commandv1.TakeNotes{Workspace: DSM, Session: slipsSession, Item: slipsItem, Edits: []*commandv1.ParagraphEdit{edit}}
}

func (m *runningMeeting) writeParagraph() (e erasable, id string) {
	id, marker := NewID(), m.newMarker("appunto")
	write := func(wording string) { m.record(m.editParagraph(id, ClearText(wording))) }
	write(marker)

	text := m.watchText(marker, getNotebook)
	return erasable{things: []*thing{text}, correct: m.corrector(text, write)}, id
}

func erasedParagraph(m *runningMeeting) erasable {
	e, id := m.writeParagraph()
	e.erase = m.request(nil, &commandv1.ForgetNotes{Workspace: DSM, Session: slipsSession, Paragraphs: []string{id}, Reason: reason})
	return e
}

func removedParagraph(m *runningMeeting) erasable {
	e, id := m.writeParagraph()
	e.erase = anew(func() attempt { return m.request(nil, m.editParagraph(id, nil)) })
	return e
}

func (m *runningMeeting) addPhoto(by person) (e erasable, number uint32) {
	marker, picture := m.newMarker("foto"), image.NewGray(image.Rect(0, 0, 8, 8))
	copy(picture.Pix, marker)

	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, err := form.CreateFormFile("file", "foto.png")
	if err == nil {
		err = errors.Join(png.Encode(file, picture), form.WriteField("command", NewID()), form.WriteField("text", marker), form.Close())
	}
	if err != nil {
		m.t.Fatalf("write the form of a photo: %v", err)
	}
	m.repeat(m.postAs(by.phone, "/v1/workspaces/"+DSM+"/sessions/"+slipsSession+"/documents", form.FormDataContentType(), body.String()))

	Until(m.t, "the meeting shows the photo", func() bool {
		for _, document := range m.send(m.operator, getMeeting).(*apiv1.SessionView).Documents {
			if document.Title == marker {
				number = document.Number
			}
		}
		return number > 0
	})

	readFile := photoReader(number)
	sum := readFile(m.newReading())
	if sum == "" {
		m.t.Fatalf("%s does not open after its upload", marker)
	}

	return erasable{things: []*thing{m.watchText(marker, getMeeting), m.watch("file of "+marker, sum, readFile)}}, number
}

// photoReader reads the start of a photo's checksum.
func photoReader(number uint32) func(*reading) string {
	return func(r *reading) string {
		content, status := Get(r.operator, fmt.Sprint(r.base, "/w/", DSM, "/s/", slipsSession, "/documents/", number))
		if status != http.StatusOK {
			return ""
		}
		return fmt.Sprintf("%.8x", sha256.Sum256([]byte(content)))
	}
}

func erasedPhoto(m *runningMeeting) erasable {
	e, number := m.addPhoto(m.electors[0].person)
	e.erase = m.request(nil, &commandv1.ForgetDocument{Workspace: DSM, Session: slipsSession, Number: number, Reason: reason})
	return e
}

func withdrawnPhoto(m *runningMeeting) erasable {
	e, number := m.addPhoto(m.electors[1].person)
	e.erase = m.request(m.electors[1].phone, &commandv1.WithdrawDocument{Workspace: DSM, Session: slipsSession, Number: number})
	return e
}

func erasedTitle(m *runningMeeting) erasable {
	marker, session := m.newMarker("titolo"), Orari+":"+NewID()
	m.record(&commandv1.PrepareSession{Workspace: DSM, Session: session, Title: ClearText(marker)})

	request := &apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari, OfSession: session}
	title := m.send(m.operator, request).(*apiv1.ListWordingsResponse).Wordings[0]
	return erasable{
		things: []*thing{m.watchText(marker, &apiv1.GetSessionRequest{Workspace: DSM, Session: session})},
		erase:  m.request(nil, &commandv1.ForgetWording{Workspace: DSM, Initiative: Orari, Wordings: title.Ids, Reason: reason}),
	}
}

func takenBackOutcome(m *runningMeeting) erasable {
	marker, decision := m.newMarker("accordo"), slipsSession+":"+NewID()
	m.record(&commandv1.RecordAgreement{
		Workspace: DSM, Decision: decision, Item: slipsItem, Wording: ClearText(marker),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	})
	return erasable{
		things: []*thing{m.watchText(marker, getMeeting)},
		erase:  m.request(nil, &commandv1.TakeBackOutcome{Workspace: DSM, Decision: decision}),
	}
}

func (m *runningMeeting) answerDatePoll() (name *thing, session, answer string) {
	marker, session := m.newMarker("Invitata"), Orari+":"+NewID()
	day := time.Now().AddDate(0, 2, 0).Truncate(time.Hour).UTC()
	m.record(
		&commandv1.PrepareSession{Workspace: DSM, Session: session, Title: ClearText("Quando")},
		&commandv1.AskDates{Workspace: DSM, Session: session, StartsAt: []*timestamppb.Timestamp{
			timestamppb.New(day), timestamppb.New(day.AddDate(0, 0, 1)),
		}},
	)

	getPoll := &apiv1.GetSessionRequest{Workspace: DSM, Session: session}
	poll := func() *apiv1.DatesView { return m.send(m.operator, getPoll).(*apiv1.SessionView).Dates }
	link, browser := "/when/"+DSM+"/"+session+"/"+poll().Link, NewPhone()
	page, _ := Get(browser, m.base+link)
	form := url.Values{"command": HiddenFields(page)["command"], "name": {marker}, "can": {day.Format(time.RFC3339)}}
	m.repeat(m.postAs(browser, link, formType, form.Encode()))
	Until(m.t, "the poll shows the answer", func() bool { return len(poll().Answers) > 0 })

	return m.watchText(marker, getPoll), session, poll().Answers[0].Answer
}

func takenBackDatesAnswer(m *runningMeeting) erasable {
	name, session, answer := m.answerDatePoll()
	return erasable{
		things: []*thing{name},
		erase:  m.request(nil, &commandv1.TakeBackDatesAnswer{Workspace: DSM, Session: session, Answer: answer}),
	}
}

func endedDatePoll(m *runningMeeting) erasable {
	name, session, _ := m.answerDatePoll()
	return erasable{things: []*thing{name}, erase: m.request(nil, &commandv1.EndDates{Workspace: DSM, Session: session})}
}

func (m *runningMeeting) openQuestionnaire(anonymity eventv1.Anonymity) *apiv1.ListQuestionnairesRequest {
	id := Orari + ":" + NewID()
	m.record(&commandv1.OpenQuestionnaire{
		Workspace: DSM, Questionnaire: id, Title: ClearText("Il sabato"), ClosesAt: timestamppb.New(time.Now().AddDate(0, 0, 7)),
		Anonymity: anonymity, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: []*commandv1.NewQuestion{DraftQuestion(KindText, 0)},
	})
	return &apiv1.ListQuestionnairesRequest{Workspace: DSM, Initiative: Orari, Questionnaire: id}
}

func (m *runningMeeting) answerByName(by person) (e erasable, questionnaire string) {
	marker, result := m.newMarker("risposta"), m.openQuestionnaire(eventv1.Anonymity_ANONYMITY_NAMED)
	write := func(wording string) {
		m.recordAs(by.phone, &commandv1.SubmitAnswers{
			Workspace: DSM, Questionnaire: result.Questionnaire, Respondent: by.participant,
			Answers: []*commandv1.GivenAnswer{{Question: "q1", Text: ClearText(wording), By: by.participant}},
		})
	}
	write(marker)

	text := m.watchText(marker, result)
	return erasable{things: []*thing{text}, correct: m.corrector(text, write)}, result.Questionnaire
}

func withdrawnAnswer(m *runningMeeting) erasable {
	respondent := m.electors[0]
	e, id := m.answerByName(respondent.person)
	e.erase = m.request(respondent.phone,
		&commandv1.SubmitAnswers{Workspace: DSM, Questionnaire: id, Respondent: respondent.participant})
	return e
}

func erasedAnswers(m *runningMeeting) erasable {
	e, id := m.answerByName(m.electors[1].person)
	m.record(&commandv1.CloseQuestionnaire{Workspace: DSM, Questionnaire: id})
	return erasable{things: e.things, erase: m.request(nil, &commandv1.ForgetAnswers{Workspace: DSM, Questionnaire: id})}
}

func deletedAnswerText(m *runningMeeting) erasable {
	var respondents []person
	for range 10 {
		respondents = append(respondents, m.enter())
	}

	marker, result := m.newMarker("anonima"), m.openQuestionnaire(eventv1.Anonymity_ANONYMITY_TOTALS)
	for i, p := range respondents {
		m.send(p.phone, &commandv1.SubmitSecretAnswers{
			Workspace: DSM, Questionnaire: result.Questionnaire, Respondent: p.participant,
			Answers: []*commandv1.SecretAnswer{{Question: "q1", Words: []string{marker, "Niente"}[min(i, 1)]}},
		})
	}
	m.record(&commandv1.CloseQuestionnaire{Workspace: DSM, Questionnaire: result.Questionnaire})

	var question *apiv1.QuestionView
	Until(m.t, "the result has the texts", func() bool {
		question = m.send(m.operator, result).(*apiv1.ListQuestionnairesResponse).Questionnaires[0].Questions[0]
		return slices.Contains(question.Texts, marker)
	})
	return erasable{
		things: []*thing{m.watchText(marker, result)},
		erase: m.request(nil, &commandv1.DeleteAnswerText{
			Workspace: DSM, Questionnaire: result.Questionnaire, Question: "q1",
			Number: question.TextNumbers[slices.Index(question.Texts, marker)],
		}),
	}
}

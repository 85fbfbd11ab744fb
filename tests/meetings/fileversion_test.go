package meetings

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const (
	filedSession = Orari + ":marzo"
	filedRequest = filedSession + ":d1"
	filedMinutes = `format: tavolo-minutes/1
department: {id: ` + DSM + `}
initiative: {id: ` + Orari + `, title: Comitato}
session: {id: marzo, title: Incontro, opened_at: 2026-03-05, closed_at: 2026-03-05}
participants: [{id: x1, constituency: user, name: Lia}, {id: x2, constituency: family, name: Tobia}]
items:
  - id: pulmino
    title: Il pulmino
    notes: [Serve di sera.]
    contributions: [{by: x1, kind: statement, text: Abito lontano.}]
    decision: {id: d1, question: Chiediamo un pulmino., charter: {rule: {method: agreement}, ratification: merit}}
`
)

var versionKey = regexp.MustCompile(`"version": *"[^"]+",`)

func withoutVersion(file string) string { return versionKey.ReplaceAllString(file, "") }

func openFiledMeeting(t *testing.T) *notedMeeting {
	e := openNotedMeeting(t)
	e.send(e.operator, &apiv1.ImportMinutesRequest{Name: "marzo.yaml", File: []byte(filedMinutes)})
	for _, person := range e.operator.Initiative().Participants {
		e.ids[person.Name] = person.Participant
	}
	return e
}

func (e *notedMeeting) todaysFile() string {
	request := &apiv1.ExportMinutesRequest{Workspace: DSM, Session: filedSession, WithLaterChanges: true}
	return string(MustCallAs[apiv1.ExportMinutesResponse](e.devices["Marta"], request).File)
}

func (e *notedMeeting) tryImport(file string) (code string) {
	return e.devices["Marta"].Call(&apiv1.ImportMinutesRequest{File: []byte(file), Because: "Un refuso."}, &commandv1.Receipt{})
}

func TestOutdatedFileChangesNothing(t *testing.T) {
	t.Parallel()

	type change struct {
		command func(e *notedMeeting) proto.Message
		// keepsFirstFile is true if a file without a version can still correct the meeting.
		keepsFirstFile bool
	}
	for name, c := range map[string]change{
		"an answer": {command: func(*notedMeeting) proto.Message {
			return &commandv1.RecordFollowUp{Workspace: DSM, Decision: filedRequest, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_YES}
		}},
		"a hidden contribution": {command: func(*notedMeeting) proto.Message {
			return &commandv1.HideContribution{
				Workspace: DSM, Item: Orari + ":pulmino", Session: filedSession, Number: 1, Reason: ClearText("Privato."),
			}
		}},
		"the item's new title": {command: func(*notedMeeting) proto.Message {
			return &commandv1.DescribeItem{Workspace: DSM, Item: Orari + ":pulmino", Title: ClearText("I trasporti")}
		}},
		"the group's new title": {command: func(*notedMeeting) proto.Message {
			return &commandv1.DescribeInitiative{Workspace: DSM, Initiative: Orari, Title: ClearText("Consulta")}
		}},
		"a new name": {command: func(e *notedMeeting) proto.Message {
			return &commandv1.NameParticipant{Workspace: DSM, Initiative: Orari, Participant: e.ids["Tobia"], Name: ClearText("Tobi")}
		}},
		"a correction with a version": {command: func(e *notedMeeting) proto.Message {
			return &apiv1.ImportMinutesRequest{File: []byte(strings.Replace(e.todaysFile(), "un pulmino", "un autobus", 1))}
		}},
		"a letter": {keepsFirstFile: true, command: func(*notedMeeting) proto.Message {
			return &commandv1.SendLetter{Workspace: DSM, Initiative: Orari, Letter: "l1", Requests: []string{filedRequest}}
		}},
		"a refused name": {keepsFirstFile: true, command: func(e *notedMeeting) proto.Message {
			return &commandv1.StateConsents{
				Workspace: DSM, Initiative: Orari, Participant: e.ids["Lia"],
				Consents: []*eventv1.ConsentStated{{Participant: e.ids["Lia"], Consent: "name_in_minutes"}},
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			e := openFiledMeeting(t)
			older := e.todaysFile()
			e.send(e.devices["Marta"], c.command(e))
			today := e.todaysFile()
			edited := strings.NewReplacer("di sera", "di notte").Replace

			wantOfUnedited := ""
			if strings.Contains(today, "un autobus") { // they would undo that
				wantOfUnedited = "minutes/outdated"
			}
			ExpectCode(t, "the unedited export", e.tryImport(older), wantOfUnedited)
			ExpectCode(t, "the unedited first file", e.tryImport(filedMinutes), wantOfUnedited)
			ExpectCode(t, "the changed export", e.tryImport(edited(older)), "minutes/outdated")
			if !c.keepsFirstFile {
				ExpectCode(t, "the changed first file", e.tryImport(edited(filedMinutes)), "minutes/outdated")
			}
			if got := e.todaysFile(); got != today {
				t.Fatalf("the record has changed to\n%s\nwant\n%s", got, today)
			}

			accepted := today
			if c.keepsFirstFile {
				accepted = filedMinutes
			}
			ExpectCode(t, "the correction", e.tryImport(edited(accepted)), "")
			if got, want := withoutVersion(e.todaysFile()), withoutVersion(edited(today)); got != want {
				t.Errorf("the corrected record is\n%s\nwant\n%s", got, want)
			}
		})
	}
}

func TestFileWithoutVersionCorrectsApprovedMinutes(t *testing.T) {
	t.Parallel()

	e := openFiledMeeting(t)
	e.send(e.devices["Marta"],
		&commandv1.AdoptMinutes{Workspace: DSM, Session: filedSession, InSession: notedSession, Read: decidertest.LatestMinutes()})

	ExpectTexts(t, "the file as it was approved", e.exported(filedSession), `!"version"`)
	ExpectCode(t, "the correction", e.tryImport(strings.Replace(filedMinutes, "un pulmino", "un autobus", 1)), "")
	ExpectTexts(t, "the corrected file", e.exported(filedSession), "un autobus", `"version"`)
}

func TestCurrentFileCannotOmitAStepThatAMeetingReported(t *testing.T) {
	t.Parallel()

	e := openFiledMeeting(t)
	withoutAnswer := e.todaysFile()
	e.send(e.devices["Marta"], &commandv1.RecordFollowUp{
		Workspace: DSM, Decision: filedRequest, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_YES, InSession: notedSession,
	})

	current := versionKey.ReplaceAllString(withoutAnswer, versionKey.FindString(e.todaysFile()))
	ExpectCode(t, "the import", e.tryImport(current), "minutes/refused")
}

func TestOlderFileBringsNoErasedNameBackIntoTheNotes(t *testing.T) {
	t.Parallel()

	e := openFiledMeeting(t)
	absent := e.operator.AddByName("Teodolinda Marra", "user")
	older := strings.Replace(filedMinutes, "Serve di sera.", "Teodolinda Marra è in reparto.", 1)
	ExpectCode(t, "the note", e.tryImport(older), "")
	MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: absent, Reason: "Lo chiede", AtOnce: true,
	})
	Until(t, "her keys are gone", func() bool { return !strings.Contains(e.server.ImportBaseline("marzo"), "Teodolinda") })

	ExpectCode(t, "the older file", e.tryImport(strings.Replace(older, "è in", "è ancora in", 1)), "minutes/outdated")
}

func TestCurrentFileKeepsTheWordsThatItLacks(t *testing.T) {
	t.Parallel()

	e := openFiledMeeting(t)
	ExpectCode(t, "the words", e.tryImport(strings.NewReplacer(
		"Serve di sera.", "Costa molto. Lia teme il freddo.",
		"contributions: [", "contributions: [{by: x2, kind: proposal, text: Io guido.}, ").Replace(filedMinutes)), "")
	allowWords := func(given bool) {
		e.send(e.operator, &commandv1.StateConsents{
			Workspace: DSM, Initiative: Orari, Participant: e.ids["Lia"],
			Consents: []*eventv1.ConsentStated{{Participant: e.ids["Lia"], Consent: "words_in_minutes", Given: given}},
		})
	}

	allowWords(false)
	ExpectCode(t, "a change beside her sentence", e.tryImport(strings.Replace(e.todaysFile(), "molto", "poco", 1)), "minutes/refused")
	withoutFirst := regexp.MustCompile(`\{[^{}]*Io guido[^{}]*\},`).ReplaceAllString(e.todaysFile(), "")
	ExpectCode(t, "the contribution before hers", e.tryImport(withoutFirst), "")

	allowWords(true)
	ExpectTexts(t, "today's file", e.todaysFile(), "Abito lontano.", "teme il freddo", "!Io guido")
}

func TestOutdatedFileDoesNotStopTheOthers(t *testing.T) {
	t.Parallel()

	folder := t.TempDir()
	data := filepath.Join(folder, "data")
	write := func(name, text string) string { return WriteFile(t, filepath.Join(folder, name), []byte(text)) }
	ExpectCommand(t, 0, "1 meeting recorded", "import", "--data", data, write("marzo.yaml", filedMinutes))

	outdated := write("marzo.yaml", strings.Replace(filedMinutes, "di sera", "di notte", 1)+"version: vprima\n")
	next := write("aprile.yaml", strings.NewReplacer("marzo", "aprile", "03-05", "04-05").Replace(filedMinutes))
	ExpectCommand(t, 2, "marzo.yaml: Nothing was recorded", "import", "--data", data, outdated, next)
	ExpectCommand(t, 0, "1 unchanged", "import", "--data", data, next)
}

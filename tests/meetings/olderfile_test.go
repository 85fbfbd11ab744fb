package meetings

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestUnchangedExportKeepsWordsAllowedSince(t *testing.T) {
	t.Parallel()

	const said = "Io porto i panini."
	e := openNotedMeeting(t)
	allowWords := func(given bool) {
		e.send(e.devices["Piero"], &commandv1.StateConsents{
			Workspace: DSM, Initiative: Orari, Participant: e.ids["Piero"],
			Consents: []*eventv1.ConsentStated{{Participant: e.ids["Piero"], Consent: "words_in_minutes", Given: given}},
		})
	}
	allowWords(true)
	e.send(e.devices["Marta"], &commandv1.RecordContributions{
		Workspace: DSM, Item: tripItem, Session: notedSession,
		Contributions: []*commandv1.Contribution{
			{By: e.ids["Piero"], Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText(said)},
		},
	}, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	allowWords(false)
	older := e.exported(notedSession)
	allowWords(true)

	ExpectTexts(t, "the older file", older, "!"+said)
	if receipt := e.importFile("m.json", older); receipt.Commits != 0 {
		t.Errorf("the import recorded %d commits, want none", receipt.Commits)
	}
	ExpectTexts(t, "today's file", e.exported(notedSession), said)
}

func TestRewordedOutcomeCountsOnceAfterAnExport(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	first, second := e.showOfHands("Si va al mare.", "Olga"), e.showOfHands("Si va al lago.", "Olga")
	second.Decision, second.InPlaceOf = first.Decision+"-2", first.Decision
	e.send(e.devices["Marta"], first, &commandv1.CloseSession{Workspace: DSM, Session: notedSession}, second)

	file := e.exported(notedSession)
	if receipt := e.importFile("m.json", file); receipt.Commits != 0 {
		t.Errorf("the import recorded %d commits, want none", receipt.Commits)
	}

	elsewhere := StartServer(t, notedOptions())
	elsewhere.ImportMinutes([]byte(file))
	roles := MustCallAs[apiv1.ListRolesResponse](elsewhere.Operator(), &apiv1.ListRolesRequest{Workspace: DSM})
	if len(roles.Decisions) != 1 || !strings.HasSuffix(roles.Decisions[0].Id, "-2") {
		t.Errorf("another server counts %d decisions, want only the new wording", len(roles.Decisions))
	}
}

const namesTeodora = `format: tavolo-minutes/1
department: {id: ` + DSM + `}
initiative: {id: ` + Orari + `, title: Comitato}
session: {id: vecchio, title: Incontro, opened_at: 2026-03-05, closed_at: 2026-03-05}
participants: [{id: x1, constituency: user, name: Lia}, {id: x2, constituency: user, name: Teodora}]
items:
  - id: sabato
    title: Il sabato
    notes: [Teodora arriva tardi.]
    contributions:
      - {by: x1, kind: statement, text: Vengo con Teodora.}
      - {by: x1, kind: proposal, text: Andiamo presto.}
    decision: {id: d1, question: Teodora porta il pane., charter: {rule: {method: agreement}}}
`

func TestEditedOlderFileBringsNoErasedNameBack(t *testing.T) {
	t.Parallel()

	const session = Orari + ":vecchio"
	e := openNotedMeeting(t)
	e.send(e.operator, &apiv1.ImportMinutesRequest{Name: "m.yaml", File: []byte(namesTeodora)})
	for _, person := range e.operator.Initiative().Participants {
		e.ids[person.Name] = person.Participant
	}
	MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: e.ids["Teodora"], Reason: "Lo chiede", AtOnce: true,
	})
	Until(t, "Teodora is erased", func() bool { return FindParticipant(e.operator.Initiative(), e.ids["Teodora"]).Forgotten })
	Until(t, "her keys are gone", func() bool { return !strings.Contains(e.server.ImportBaseline("vecchio"), "Teodora") })

	older := strings.Replace(namesTeodora, ", name: Teodora", "", 1) // the list must not name an erased person
	for _, oldNew := range [][]string{
		{"il pane", "il vino"}, {"arriva tardi", "arriva presto"}, {"Vengo con", "Torno con"}, {"id: d1", "id: d2"},
		{"Il sabato", "Il weekend"},
		{"Vengo con Teodora.", "Andiamo presto.", "Andiamo presto.", "Vengo con Teodora."},
	} {
		file := strings.NewReplacer(oldNew...).Replace(older)
		request := &apiv1.ImportMinutesRequest{Name: "m.yaml", File: []byte(file)}
		if code := e.operator.Call(request, &commandv1.Receipt{}); code != "minutes/outdated" {
			t.Errorf("the import after %q = %q, want a refusal", oldNew, code)
		}
	}

	e.importFile("m.yaml", older)
	edits := strings.NewReplacer("Il sabato", "Il weekend",
		"il pane", "il vino", "arriva tardi", "arriva presto", "Vengo con", "Torno con")
	e.importFile("m.json", edits.Replace(e.exported(session)))
	ExpectTexts(t, "the file", e.exported(session),
		"Il weekend", "[…] porta il vino.", "[…] arriva presto.", "Torno con […].", "!Teodora")
}

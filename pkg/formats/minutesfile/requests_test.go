package minutesfile_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	outcomeID   = "csm:s1:d1"
	theOpinion  = "charter: {rule: {method: agreement}, only_advises: true}"
	theDecision = "charter: {rule: {method: agreement}}"
)

// minutesWith returns the minutes of a meeting whose only outcome has these keys.
func minutesWith(t *testing.T, keys string) *minutesfile.File {
	t.Helper()
	f, err := minutesfile.Parse("minutes.yaml", []byte(`
format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: s1, opened_at: 2020-03-05, closed_at: 2020-03-05}
participants: [{id: u1, constituency: user}, {id: p1, constituency: professional}]
items: [{id: i1, title: Bus, decision: {id: d1, question: A shelter, `+keys+`}}]`))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func (record *testRecord) outcome() *decision.State { return record.snapshot().Decisions[0].State }

func (record *testRecord) export() *minutesfile.File {
	f, _ := writeAndParse(record.t, record.snapshot().File(decrypt))
	return f
}

func (record *testRecord) runAs(capacity eventv1.Capacity, participant string, bodies ...proto.Message) {
	record.t.Helper()
	for _, body := range bodies {
		command := decidertest.Command(body)
		command.Actor = &eventv1.Actor{Capacity: capacity, Participant: participant}
		record.execute(command)
	}
}

func (record *testRecord) facilitate(bodies ...proto.Message) {
	record.t.Helper()
	record.runAs(eventv1.Capacity_CAPACITY_FACILITATOR, "p1", bodies...)
}

// correctWith imports a file that changes the record, and checks that a second import does not.
func (record *testRecord) correctWith(t *testing.T, f *minutesfile.File) {
	t.Helper()
	steps := minutesfile.Steps(f, record.recorded(), idsAsPseudonyms(f))
	if len(steps) == 0 {
		t.Fatal("the file changes nothing, want a correction")
	}

	for _, step := range steps {
		step.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
		seal(step.Command.ProtoReflect())
		record.execute(step.Command)
	}
	checkNoSteps(t, "a second import", f, record.recorded())
}

func (record *testRecord) wantActs(t *testing.T, want ...minutesfile.ActKind) {
	t.Helper()
	var got []minutesfile.ActKind
	for _, act := range record.export().Items[0].Decisions[0].Acts {
		got = append(got, act.Kind)
	}
	if !slices.Equal(got, want) {
		t.Errorf("acts = %v, want %v", got, want)
	}
}

func followUp(step eventv1.FollowUpStep, due string) *commandv1.RecordFollowUp {
	return &commandv1.RecordFollowUp{Workspace: "dsm", Decision: outcomeID, Step: step, Due: due}
}

func TestKindsOfOutcomeSurviveImportAndExport(t *testing.T) {
	t.Parallel()

	for keys, kind := range map[string]decision.Kind{
		"member_request: true":                                                                                     decision.KindMemberRequest,
		"charter: {rule: {method: agreement}, matter: plans}":                                                      decision.KindDecision,
		"charter: {matter: group}, stated_outcome: adopted":                                                        decision.KindDecision,
		"asked_by: u1, charter: {to_other_body: true, ratifier: Town}, acts: [{kind: sent}]":                       decision.KindMemberRequest,
		"asked_by: u1, corrected_because: [A slip]":                                                                decision.KindMemberRequest,
		"charter: {rule: {method: agreement}, only_advises: true, to_other_body: true, ratifier: Town}":            decision.KindRequest,
		"charter: {rule: {method: elsewhere}, followed: no}, electorate: [{participant: u1, standing: consulted}]": decision.KindOutside,
	} {
		f := minutesWith(t, keys)
		record := importFile(t, f)
		if got := record.outcome().Kind(); got != kind || record.outcome().Pending() == decision.SendingPending {
			t.Errorf("%s: got a %s that needs %v, want a %s that no meeting must send", keys, got, record.outcome().Pending(), kind)
		}
		checkNoSteps(t, keys, f, record.recorded())

		want, got := f.Items[0].Decisions[0], record.export().Items[0].Decisions[0]
		want.Acts, got.Acts = nil, nil // the export dates them
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: export (-want +got):\n%s", keys, diff)
		}
	}
}

func TestFollowedReadsTheBooleansOfOlderYAML(t *testing.T) {
	t.Parallel()
	f := minutesWith(t, "charter: {rule: {method: elsewhere}, followed: false}, electorate: [{participant: u1, standing: consulted}]")
	if got := f.Items[0].Decisions[0].Charter.Followed; got != minutesfile.FollowedNo {
		t.Errorf("followed = %q, want no", got)
	}
}

func TestFileCorrectsWhoseRequestItWas(t *testing.T) {
	t.Parallel()
	record := importFile(t, minutesWith(t, theOpinion))
	record.facilitate(followUp(eventv1.FollowUpStep_FOLLOW_UP_STEP_NO, ""))

	record.correctWith(t, minutesWith(t, "asked_by: u1"))
	if got := record.outcome(); got.AskedBy != "u1" || got.Progress() != decision.LabelRefused || len(got.Corrected) != 1 {
		t.Errorf("asked by %q, %s, %d corrections; want u1, refused, 1", got.AskedBy, got.Progress(), len(got.Corrected))
	}

	record.correctWith(t, minutesWith(t, theOpinion))
	if got := record.outcome().Kind(); got != decision.KindRequest {
		t.Errorf("kind = %s, want request", got)
	}
}

func TestMemberRequestKeepsItsDisputeInFiles(t *testing.T) {
	t.Parallel()
	record := importFile(t, minutesWith(t, theDecision))
	record.facilitate(&commandv1.ContestMinutes{Workspace: "dsm", Decision: outcomeID, By: "u1", Text: sealedText("Not so")})
	record.correctWith(t, minutesWith(t, "asked_by: u1"))

	checkNoSteps(t, "the export", record.export(), record.recorded())
	if !importFile(t, record.export()).outcome().Disputed {
		t.Error("another record imports the export without its dispute")
	}
}

func TestOlderFileKeepsTheDepartmentsNewName(t *testing.T) {
	t.Parallel()
	f := minutesWith(t, theDecision)
	f.Department.Name = "North"
	record := importFile(t, f)
	for _, name := range []string{"Nord", "North"} { // a file corrects the name, and undoes that
		f.Department.Name = name
		record.correctWith(t, f)
	}

	record.run(&commandv1.DescribeWorkspace{Workspace: "dsm", Name: sealedText("North-East"), Region: "Umbria"})
	checkNoSteps(t, "the original file", f, record.recorded())
}

func TestOlderFileKeepsLaterSteps(t *testing.T) {
	t.Parallel()
	record := importFile(t, minutesWith(t, theOpinion))
	record.facilitate(followUp(eventv1.FollowUpStep_FOLLOW_UP_STEP_YES, "2099-01-01"))
	older := record.export()

	record.facilitate(
		&commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{
			{Participant: "dir", Ref: sealedText("dir"), Constituency: "director"},
		}},
		&commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", Participant: new("dir")},
	)
	record.runAs(eventv1.Capacity_CAPACITY_PARTICIPANT, "dir", &commandv1.AnswerConfirmation{
		Workspace: "dsm", Decision: outcomeID, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART, Reason: sealedText("A bench"),
	})
	record.facilitate(followUp(eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE, ""))
	checkNoSteps(t, "the older export", older, record.recorded())

	older.Items[0].Decisions[0].Charter.Matter = minutesfile.MatterPlans
	record.correctWith(t, older)

	record.wantActs(t, minutesfile.ActFinalAct, minutesfile.ActImplemented)
	answer, done := record.outcome().Acts[0], record.outcome().Acts[1]
	if answer.IsWrittenDown() || decrypt(answer.Words) != "A bench" || done.Actor.Participant != "p1" {
		t.Errorf("answer by %v with the reason %q, done by %v; want the director's, A bench, and p1",
			answer.Actor, decrypt(answer.Words), done.Actor)
	}
}

func TestCurrentFileRemovesTheActsThatItOmits(t *testing.T) {
	t.Parallel()

	act := func(kind eventv1.ActKind) proto.Message {
		return &commandv1.RecordAct{Workspace: "dsm", Decision: outcomeID, Act: &eventv1.ActRecorded{Kind: kind}}
	}
	const begun, refused, done = minutesfile.ActBegun, minutesfile.ActImplementationRefused, minutesfile.ActImplemented
	for name, c := range map[string]struct {
		from, to int
		want     []minutesfile.ActKind
	}{
		"the first":    {1, 3, []minutesfile.ActKind{refused, done}},
		"the last":     {0, 2, []minutesfile.ActKind{begun, refused}},
		"the last two": {0, 1, []minutesfile.ActKind{begun}},
	} {
		t.Run(name, func(t *testing.T) {
			record := importFile(t, minutesWith(t, theDecision))
			record.facilitate(followUp(eventv1.FollowUpStep_FOLLOW_UP_STEP_BEGUN, ""),
				act(eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED), act(eventv1.ActKind_ACT_KIND_IMPLEMENTED))

			f := record.export()
			f.Items[0].Decisions[0].Acts = f.Items[0].Decisions[0].Acts[c.from:c.to]
			record.isFileCurrent = true
			record.correctWith(t, f)
			record.wantActs(t, c.want...)
		})
	}
}

func TestRecordedTasksOutrankTheFile(t *testing.T) {
	t.Parallel()
	f := minutesWith(t, theDecision+", acts: [{kind: implemented, from_tasks: true}]")
	elsewhere := importFile(t, f)
	elsewhere.wantActs(t, minutesfile.ActImplemented)
	checkNoSteps(t, "a record without the tasks", f, elsewhere.recorded())

	record := importFile(t, minutesWith(t, theDecision))
	record.facilitate(&commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Decision: outcomeID, Text: sealedText("Buy it")})
	checkNoSteps(t, "a record whose task is open again", f, record.recorded())
}

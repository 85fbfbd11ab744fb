package group

import (
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/forms"
)

func TestTaskFormSendsOnlyWhatWasChanged(t *testing.T) {
	t.Parallel()

	group := &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{{Participant: "ada"}, {Participant: "enzo"}}}
	page := pageState{Locale: "it", Facilitates: true, NewCommandID: func() string { return "" }}
	shown := &apiv1.TaskView{Number: 1, Text: "Prezzi", Participant: "enzo", Others: []string{"ada", "former"}, Due: "2027-03-04"}
	changedMeanwhile := &apiv1.TaskView{Number: 1, Text: "Orari", Due: "2027-04-01"}

	for name, c := range map[string]struct {
		shown, now        *apiv1.TaskView
		text, people, due string
		want              proto.Message
	}{
		"the text": {shown, changedMeanwhile, "Biglietti", "ada enzo", "2027-03-04",
			&commandv1.ChangeTask{Number: 1, Text: rpc.ClearText("Biglietti")}},
		"the people": {shown, changedMeanwhile, "Prezzi", "", "2027-03-04",
			&commandv1.ChangeTask{Number: 1, People: &commandv1.TaskPeople{}}},
		"the day": {shown, changedMeanwhile, "Prezzi", "ada enzo", "",
			&commandv1.ChangeTask{Number: 1, Due: new("")}},
		"a new task of a decision": {&apiv1.TaskView{}, &apiv1.TaskView{Decision: "g:s:d"}, "Prezzi", "ada enzo", "",
			&commandv1.TakeTask{Text: rpc.ClearText("Prezzi"), Participant: "ada", Others: []string{"enzo"}, Decision: "g:s:d"}},
	} {
		fields := page.taskForm(group, c.shown).Details
		submitted := forms.Submission{
			Act: actionSaveTask, Text: c.text, Subject: c.people, Time: c.due, Initial: fields[len(fields)-1].Value,
		}
		if got := page.taskCommand(c.now, submitted); !proto.Equal(got, c.want) {
			t.Errorf("%s: command = %v, want %v", name, got, c.want)
		}
	}
}

func TestTaskFormWithoutInitialValuesIsShownAgain(t *testing.T) {
	t.Parallel()

	page := pageState{Locale: "it", Facilitates: true, NewCommandID: func() string { return "" }}
	task := &apiv1.TaskView{Number: 1, Text: "Prezzi", Due: "2027-03-04"}
	submitted := forms.Submission{Act: actionSaveTask, Text: "Prezzi e orari"}
	if got := page.taskCommand(task, submitted); got != nil {
		t.Errorf("command = %v, want none", got)
	}

	page.Problem, page.RejectedInput = page.Say("page/stale"), submitted
	fields := page.taskForm(&apiv1.InitiativeView{}, task).Details
	submitted.Time = fields[len(fields)-2].Value
	submitted.Initial = fields[len(fields)-1].Value

	want := &commandv1.ChangeTask{Number: 1, Text: rpc.ClearText("Prezzi e orari")}
	if got := page.taskCommand(task, submitted); !proto.Equal(got, want) {
		t.Errorf("command of the second form = %v, want %v", got, want)
	}
}

func TestRefusedNewTaskKeepsItsPersonAndDay(t *testing.T) {
	t.Parallel()

	page := pageState{Locale: "it", Facilitates: true, NewCommandID: func() string { return "" }}
	page.Problem = page.Say("page/stale")
	page.RejectedInput = forms.Submission{Act: actionSaveTask, Text: "Prezzi", Subject: "ada", Time: "2027-03-04"}

	group := &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{{Participant: "ada"}}}
	fields := page.taskForm(group, &apiv1.TaskView{}).Details
	if who, when := fields[0], fields[1]; !who.Options[0].Chosen || when.Value != "2027-03-04" {
		t.Errorf("the form has the people %v and the day %q, want those that were sent", who.Options, when.Value)
	}
}

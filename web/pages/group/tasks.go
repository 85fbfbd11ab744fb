package group

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/forms"
)

// The actions that the forms on a task's page can perform.
var (
	actionSaveTask = forms.DeclareAct("task-write", forms.TextKeys{
		Title: "page/task-write", TextLabel: "page/task-text", TextHint: "page/task-text-hint", Button: "page/task-save",
		IfEmpty: "page/task-missing",
		Readers: "page/who-reads-named",
	})
	actionTakeTask     = declareButtonAction("task-take", "page/task-take")
	actionFinishTask   = declareButtonAction("task-done", "page/task-done")
	actionGiveTaskBack = declareButtonAction("task-back", "page/task-back")
	actionDropTask     = declareButtonAction("task-drop", "page/task-drop")
	actionReopenTask   = declareButtonAction("task-again", "page/task-again")
)

func declareButtonAction(action, key string) string {
	return forms.DeclareAct(action, forms.TextKeys{Title: key, Button: key})
}

// taskEndByAction maps each form action that ends or releases a task to the reason in the EndTask command.
var taskEndByAction = map[string]eventv1.TaskEnd{
	actionFinishTask: eventv1.TaskEnd_TASK_END_DONE, actionGiveTaskBack: eventv1.TaskEnd_TASK_END_GIVEN_BACK,
	actionDropTask: eventv1.TaskEnd_TASK_END_DROPPED,
}

func (s pageState) today() string { return s.now.In(doc.Rome).Format(time.DateOnly) }

func (req groupRequest) loadTasks(request *apiv1.ListGroupTasksRequest) (*apiv1.ListGroupTasksResponse, error) {
	request.Workspace, request.Initiative, request.AtLeastSequence = req.Workspace, req.groupID, req.http.MinSequence()
	return rpc.ListGroupTasks.Call(req.http.Context(), req.http.API, request)
}

func buildTaskList(req groupRequest) (doc.Page, error) {
	if req.isEvaluator {
		return req.withheldList("page/group-open-tasks"), nil
	}

	showEnded := req.http.URL.Query().Has("ended")
	people, peopleErr := req.loadPeople()
	tasks, tasksErr := req.loadTasks(&apiv1.ListGroupTasksRequest{Page: req.requestedPage(), Ended: showEnded})
	if err := cmp.Or(peopleErr, tasksErr); err != nil {
		return nil, err
	}

	list := req.pagedSection(req.taskRows(people, tasks.Tasks), tasks.Extent, "page/group-no-tasks")
	if showEnded {
		list.HiddenParams = []forms.Option{{Name: "ended"}}
		list.Links = []link{req.pageLink("page/group-open-tasks", "/tasks")}
		return listPage{Title: req.Say("page/group-ended-tasks"), Sections: []section{list}}, nil
	}

	list.Years = nil
	list.Links = []link{{Text: req.Say("page/group-ended-tasks"), Href: req.address("/tasks") + "?ended"}}
	if req.isMember() {
		calendarURL := "/v1/workspaces/" + req.Workspace + "/initiatives/" + req.groupID + "/tasks.ics"
		list.Links = append(list.Links, link{Text: req.Say("page/tasks-calendar"), Href: calendarURL, Icon: "calendar"})
	}

	page := listPage{Title: req.Say("page/group-open-tasks"), Sections: []section{list}}
	if req.canParticipate && !req.hasEnded {
		page.PrimaryButton = req.pageLink("page/task-add", "/tasks/new")
	}

	return page, nil
}

func (s pageState) taskRows(people doc.People, tasks []*apiv1.TaskView) []doc.Row {
	return mapRows(tasks, func(task *apiv1.TaskView) doc.Row { return s.taskRow(people, task) })
}

func (s pageState) taskRow(people doc.People, task *apiv1.TaskView) doc.Row {
	row := doc.Row{Title: s.displayTitle(task.Text), Href: s.address("/tasks/" + doc.Itoa(task.Number))}
	switch {
	case task.Participant == "":
		row.Note = s.Say("page/task-nobody")
	case task.Participant == s.Me && len(task.Others) == 0:
		row.Note = s.Say("page/task-yours")
	default:
		row.Note = people.Names(doc.TaskPeople(task))
	}

	switch {
	case task.End == eventv1.TaskEnd_TASK_END_DONE:
		row.Status = &doc.Status{Text: s.Say("page/task-done"), Tone: "go", Icon: "done"}
	case task.End == eventv1.TaskEnd_TASK_END_DROPPED:
		row.Status = &doc.Status{Text: s.Say("page/task-drop"), Icon: "dash"}
	case task.Due != "" && task.Due < s.today(): // both are yyyy-mm-dd
		row.Status = s.Status("overdue")
	}

	if !followup.IsOpenTask(task.End) {
		row.Note += " · " + s.Date(task.EndedAt)
	} else if task.Due != "" {
		row.Note += " · " + s.Say("page/task-due", "day", s.FormatDay(task.Due))
	}

	return row
}

func (s pageState) doesTask(task *apiv1.TaskView) bool {
	return slices.Contains(doc.TaskPeople(task), s.Me)
}

func (s pageState) formPage(titleKey string) forms.Page {
	return forms.Page{Title: s.Say(titleKey), Problem: s.Problem}
}

// Names for the empty arguments of a form: it applies to no particular object, quotes no text, or starts blank.
const noSubject, noQuote, noInitialValue = "", "", ""

func (s pageState) addUntitledForm(page *forms.Page, act, subject string) *forms.Form {
	form := page.AddForm(s.Locale, s.Viewer, act, subject, noQuote, noInitialValue)
	form.Title = ""
	return form
}

func (s pageState) formValues(act string, initial forms.Submission) forms.Submission {
	if s.Problem != "" && s.RejectedInput.Act == act {
		return s.RejectedInput
	}
	return initial
}

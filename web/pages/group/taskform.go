package group

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file edits a task everywhere but in a meeting's notebook, which must work without a connection.

// loadNewTaskFormPage lets a facilitator assign a task to anyone and, with ?decision=, add it to a decision or a
// request. Other members only take one on themselves. With ?session=, it is a task of that meeting while the meeting is open.
func loadNewTaskFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	req := newGroupRequest(r, reader)
	groupResponse, err := req.loadGroup()
	if err != nil {
		return site.FormPage{}, err
	}

	task, outcome, next := &apiv1.TaskView{}, "", req.address("/tasks")
	if !reader.Facilitates {
		task.Participant = reader.Me
	} else if id := r.URL.Query().Get("decision"); id != "" {
		view, err := req.loadDecision(id)
		if err != nil {
			return site.FormPage{}, err
		}
		task.Decision, outcome, next = id, view.Summary.GetWording(), doc.DecisionAddress(req.Workspace, id)
	}

	if id := r.URL.Query().Get("session"); id != "" && r.InitiativeOf(id).Initiative == req.groupID {
		view, err := rpc.GetSession.Call(r.Context(), r.API, &apiv1.GetSessionRequest{Workspace: req.Workspace, Session: id})
		if err != nil {
			return site.FormPage{}, err
		}
		if next = doc.SessionAddress(req.Workspace, id); view.Session.GetClosedAt() == nil {
			task.Session = id
		}
	}

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page {
			req.Viewer = reader
			page := req.formPage("page/task-add")
			if req.canParticipate {
				page.Forms = []forms.Form{req.taskForm(groupResponse.Group, task)}
				page.Forms[0].Title, page.Forms[0].Quote = "", outcome
			}
			return page.NoteIfEmpty(req.Locale)
		},
		Command: func(form forms.Submission) proto.Message { return req.taskCommand(task, form) },
		Next:    next,
	}, nil
}

func (req groupRequest) loadDecision(id string) (*apiv1.DecisionView, error) {
	return rpc.GetDecision.Call(req.http.Context(), req.http.API,
		&apiv1.GetDecisionRequest{Workspace: req.Workspace, Decision: id, AtLeastSequence: req.http.MinSequence()})
}

// taskForm carries the people in Submission.Subject, and the day in Submission.Time.
func (s pageState) taskForm(group *apiv1.InitiativeView, task *apiv1.TaskView) forms.Form {
	members, _ := splitMembers(group)
	members = append(members, doc.Members(group.GetGuests())...)
	people := doc.TaskPeople(task)
	if s.Facilitates { // a former member has no checkbox, and must not count as unticked
		people = slices.DeleteFunc(people, func(id string) bool {
			return !slices.ContainsFunc(members, func(m *apiv1.ParticipantView) bool { return m.Participant == id })
		})
	}

	initial := url.Values{"text": {task.Text}, "who": people, "when": {task.Due}}
	current := forms.Submission{Text: task.Text, Subject: strings.Join(people, " "), Time: task.Due, Initial: initial.Encode()}
	input := s.formValues(actionSaveTask, current)
	if input.Initial == "" && task.Number != 0 { // its other fields could undo what others have changed since
		current.Text = input.Text
		input = current
	}
	form := s.Form(s.Locale, actionSaveTask, input.Subject, noQuote, current.Text)

	if s.Facilitates && len(members) > 0 {
		names, chosen := doc.NewGroupPeople(s.Locale, doc.MembersAndGuests(group)), strings.Fields(input.Subject)
		who := forms.ExtraField{
			Name: "who", Type: "checkbox",
			Label: s.Say("page/task-who"), Hint: s.Say("page/task-who-hint"),
		}
		for _, member := range members {
			id := member.Participant
			who.Options = append(who.Options,
				forms.Option{Value: id, Text: names.Name(id), Chosen: slices.Contains(chosen, id)})
		}
		form.Details = append(form.Details, who)
	}

	due := forms.Field{Label: s.Say("page/task-when"), Hint: s.Say("page/task-when-hint"), Value: input.Time}
	form.Details = append(form.Details,
		forms.ExtraField{Name: "when", Type: "date", Field: due}, forms.InitialField(input.Initial))

	return form
}

// saveTaskCommand compares the form with what it showed, not with the task, which others may have changed since.
func (s pageState) saveTaskCommand(task *apiv1.TaskView, form forms.Submission) proto.Message {
	text, people := usertext.Line(form.Text), strings.Fields(form.Subject)
	if task.Number == 0 {
		take := &commandv1.TakeTask{
			Workspace: s.Workspace, Initiative: s.groupID, Text: rpc.ClearText(text), Due: form.Time,
			Decision: task.Decision, Session: task.Session,
		}
		if len(people) > 0 {
			take.Participant, take.Others = people[0], people[1:]
		}
		return take
	}

	initial, err := url.ParseQuery(form.Initial)
	if err != nil || form.Initial == "" {
		return nil
	}

	change := &commandv1.ChangeTask{Workspace: s.Workspace, Initiative: s.groupID, Number: task.Number}
	if text != usertext.Line(initial.Get("text")) {
		change.Text = rpc.ClearText(text)
	}
	if !slices.Equal(slices.Sorted(slices.Values(people)), slices.Sorted(slices.Values(initial["who"]))) {
		change.People = &commandv1.TaskPeople{Participants: people}
	}
	if form.Time != initial.Get("when") {
		change.Due = &form.Time
	}
	return change
}

func loadTaskFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	req := newGroupRequest(r, reader)
	taskNumber := parseNumber(r.PathValue("task"))
	groupResponse, groupErr := req.loadGroup()
	response, taskErr := req.loadTasks(&apiv1.ListGroupTasksRequest{Task: taskNumber})
	if err := cmp.Or(groupErr, taskErr); err != nil {
		return site.FormPage{}, err
	}
	if taskNumber == 0 || len(response.Tasks) == 0 {
		return site.FormPage{}, decider.Refuse("gateway/not-found")
	}

	task, outcome := response.Tasks[0], &apiv1.DecisionView{}
	if task.Decision != "" && followup.IsOpenTask(task.End) {
		var err error
		if outcome, err = req.loadDecision(task.Decision); err != nil {
			return site.FormPage{}, err
		}
	}

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page {
			req.Viewer = reader
			return req.taskPage(groupResponse.Group, task, outcome)
		},
		Command: func(form forms.Submission) proto.Message { return req.taskCommand(task, form) },
	}, nil
}

func (s pageState) taskPage(group *apiv1.InitiativeView, task *apiv1.TaskView, outcome *apiv1.DecisionView) forms.Page {
	row := s.taskRow(doc.NewGroupPeople(s.Locale, doc.MembersAndGuests(group)), task)
	page := forms.Page{Kind: s.Say("page/search-task"), Title: row.Title, Problem: s.Problem, Notes: []string{row.Note}}
	if row.Status != nil {
		page.Blocks = []doc.Block{doc.Notice(row.Status.Text)}
	}
	backLink := &doc.Piece{Text: s.Say("page/group-open-tasks"), Href: s.address("/tasks")}
	page.Blocks = append(page.Blocks, doc.Block{Link: backLink})
	if task.Decision != "" {
		page.Links = doc.Line{s.Link("page/task-origin", doc.DecisionAddress(s.Workspace, task.Decision))}
	}

	isOpen, isAssigned := followup.IsOpenTask(task.End), task.Participant != ""
	isAssignedToMe := s.doesTask(task)
	mayManage := isAssignedToMe || s.Facilitates
	addButtonIf := func(allowed bool, act string) {
		if allowed {
			s.addUntitledForm(&page, act, noSubject)
		}
	}

	addButtonIf(isOpen && !isAssigned && s.isMember(), actionTakeTask)
	if isOpen && isAssigned && mayManage {
		form := s.addUntitledForm(&page, actionFinishTask, noSubject)
		if outcome.LastTask == task.Number {
			s.askAboutDecision(form, outcome)
		}
	}
	addButtonIf(isOpen && isAssignedToMe, actionGiveTaskBack)
	addButtonIf(isOpen && s.Facilitates, actionDropTask)
	addButtonIf(!isOpen && mayManage, actionReopenTask)
	if isOpen && mayManage {
		page.Forms = append(page.Forms, s.taskForm(group, task))
	}

	return page
}

// decisionDoneToo is the Subject of a tick whose sender says that the task's decision is done too.
const decisionDoneToo = "decision"

func (s pageState) askAboutDecision(form *forms.Form, outcome *apiv1.DecisionView) {
	form.Title, form.Quote = s.Say("page/task-last"), s.displayTitle(outcome.Summary.GetWording())
	form.Choice = &forms.ChoiceField{Label: form.Title, Cards: true, Options: []forms.Option{
		{Value: "task", Text: s.Say("page/task-done-only")}, {Value: decisionDoneToo, Text: s.Say("page/task-done-both")},
	}}
}

func (s pageState) taskCommand(task *apiv1.TaskView, form forms.Submission) proto.Message {
	if reason, endsTask := taskEndByAction[form.Act]; endsTask {
		return &commandv1.EndTask{
			Workspace: s.Workspace, Initiative: s.groupID, Number: task.Number, End: reason,
			DecisionDone: form.Subject == decisionDoneToo,
		}
	}

	switch form.Act {
	case actionSaveTask:
		return s.saveTaskCommand(task, form)
	case actionTakeTask:
		return &commandv1.ChangeTask{
			Workspace: s.Workspace, Initiative: s.groupID, Number: task.Number,
			People: &commandv1.TaskPeople{Participants: append(doc.TaskPeople(task), s.Me)},
		}
	case actionReopenTask:
		reopen := &commandv1.TakeTask{
			Workspace: s.Workspace, Initiative: s.groupID, Number: task.Number, Participant: task.Participant, Due: task.Due,
		}
		if s.doesTask(task) { // a member speaks only for herself, and the others keep the task
			reopen.Participant = s.Me
		}
		return reopen
	}
	return nil
}

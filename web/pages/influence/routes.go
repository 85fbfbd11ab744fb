// Package influence serves the survey on perceived influence (docs/rules/asking.md). After a meeting, participants
// answer three questions with one tap each, and then see the role that Tavolo computed from the meeting's votes. A
// separate page shows the results for the whole department.
package influence

import (
	"cmp"
	"embed"
	"net/http"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// Routes lists the pages of the survey on perceived influence: the questions and the results.
var Routes = []site.Route{
	{Path: "/w/{workspace}/s/{session}/influence", Get: site.WhileGroupWorks(showFirstQuestion), Post: handleAnswer},
	{Path: "/w/{workspace}/influence", Get: showResults, Post: changeSurvey},
}

//go:embed *.html
var templates embed.FS

func show(r *site.Request, status int, page SurveyPage) error {
	page.Command = site.NewFormID()
	return r.Show(status, page)
}

func loadMeetingInfluence(r *site.Request) (title string, meetingInfluence *apiv1.MeetingInfluence, err error) {
	sessionID := r.PathValue("session")
	request := &apiv1.GetMeetingInfluenceRequest{Workspace: r.Workspace(), Session: sessionID}
	if meetingInfluence, err = rpc.GetMeetingInfluence.Call(r.Context(), r.API, request); err != nil {
		return "", nil, err
	}

	group, err := rpc.GetInitiative.Call(r.Context(), r.API, site.RecentRequest(r.Workspace(), sessionID))
	for _, session := range group.GetSessions() {
		if session.Id == sessionID {
			title = session.Title
		}
	}

	return usertext.Isolate(title), meetingInfluence, err
}

func showFirstQuestion(r *site.Request) error {
	title, meetingInfluence, err := loadMeetingInfluence(r)
	if err != nil {
		return err
	}
	if meetingInfluence.AsksUntil == nil {
		return decider.Refuse("influence/not-asked-now")
	}

	page, _ := questionPage(r.Locale(), title, nil)
	return show(r, http.StatusOK, page)
}

func handleAnswer(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}
	title, _, err := loadMeetingInfluence(r)
	if err != nil {
		return err
	}
	if page, done := questionPage(r.Locale(), title, form); !done {
		return show(r, http.StatusOK, page)
	}

	answers := parseAnswers(form)
	answers.Workspace, answers.Session = r.Workspace(), r.PathValue("session")
	answers.Participant = r.Caller().ParticipantIn(r.InitiativeOf(answers.Session))

	commandID, isFormIDValid := forms.CommandID(form.Get("command"), answers.Session, answers.String())
	if !isFormIDValid {
		page, _ := questionPage(r.Locale(), title, nil)
		page.Problem = r.Say("page/stale")
		return show(r, http.StatusUnprocessableEntity, page)
	}
	if _, err := r.API.Command(r.Context(), answers, commandID); err != nil {
		return err
	}

	// The answers are recorded, so the page must not report a failure of this query.
	var anyMember access.Reader
	roles, _ := rpc.ListRoles.Call(anyMember.HideSides(r.Context()), r.API, &apiv1.ListRolesRequest{
		Workspace: r.Workspace(), Session: answers.Session,
	})
	page := thanksPage(r.Locale(), title, roles.GetDecisions())
	page.Answered = answers.Session
	return show(r, http.StatusOK, page)
}

func showResults(r *site.Request) error { return renderResults(r, http.StatusOK, "") }

func renderResults(r *site.Request, status int, problem string) error {
	request := &apiv1.ListInfluenceRequest{Workspace: r.Workspace(), AtLeastSequence: r.MinSequence()}
	list, err := rpc.ListInfluence.Call(r.Context(), r.API, request)
	if err != nil {
		return err
	}
	department, err := site.LoadDepartment(r)
	if err != nil {
		return err
	}

	page := resultsPage(r.Locale(), cmp.Or(usertext.Isolate(department.Name), department.Id), list.Periods, r.Administers())
	page.Problem = problem
	if r.ReadsEvaluation() {
		page.Links = []doc.Link{{Text: r.Say("page/influence-evidence"), Href: doc.WorkspaceAddress(department.Id, "/audit")}}
	}

	return show(r, status, page)
}

func changeSurvey(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}

	showProblem := func(status int, problem string) error { return renderResults(r, status, problem) }
	var command proto.Message
	if position := form.Get("switch"); position != "" {
		command = &commandv1.SwitchInfluence{Workspace: r.Workspace(), Off: position == "off"}
	} else if months, _ := strconv.Atoi(form.Get("months")); slices.Contains(allowedPeriodMonths, months) {
		closesAt := timestamppb.New(r.Now().AddDate(0, months, 0))
		command = &commandv1.OpenInfluencePeriod{Workspace: r.Workspace(), ClosesAt: closesAt}
	}

	return r.Submit(form, site.FormCommand{
		Command: command, Subject: "influence", Input: form.Get("months") + form.Get("switch"),
		Next: r.URL.Path, ShowProblem: showProblem, RefusedStatus: http.StatusConflict,
	})
}

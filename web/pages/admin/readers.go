package admin

import (
	"cmp"
	"net/http"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// This file serves the page that shows a department's members who its evaluators are, and which pages and files they
// opened.

// EvaluatorsInput is the data for the page that lists a department's evaluators.
type EvaluatorsInput struct {
	Workspace *apiv1.WorkspaceView
	// Initiatives contains the groups that the evaluators opened, by id, for looking up titles. Groups that the caller
	// may not read are omitted.
	Initiatives map[string]*apiv1.InitiativeView
	Evaluators  []Evaluator
}

// Evaluator is a person or a program with read access for evaluating the department, with their entries in the access log.
type Evaluator struct {
	// Program is the name of a program's token, and Name then that of its creator.
	Name, Program string
	// HasAccess is false if the evaluator's access has ended.
	HasAccess bool
	// AccessLog has one entry per page or file that the evaluator viewed, newest first.
	AccessLog []*peoplev1.Opened
}

func evaluatorsPage(loc doc.Locale, input EvaluatorsInput) doc.Document {
	document := departmentPage(loc, "page/readers", input.Workspace, loc.Paragraph("page/readers-what"))
	for i, evaluator := range input.Evaluators {
		accessKey := "page/readers-may"
		if !evaluator.HasAccess {
			accessKey = "page/readers-may-not"
		}
		accessLog := loc.BulletsOr(input.linesByDay(loc, evaluator.AccessLog), "page/readers-nothing")
		title := doc.UserText(nameReader(loc, evaluator.Name, evaluator.Program))
		document.Add(doc.NewSection("reader-"+doc.Itoa(i+1), title, loc.Note(accessKey), accessLog))
	}

	if len(input.Evaluators) == 0 {
		document.Add(loc.Empty("page/readers-none"))
	}

	document.Add(loc.Note("page/readers-kept"))
	return document
}

// nameReader names a program together with its token's creator, who could otherwise hide behind it.
func nameReader(loc doc.Locale, person, program string) string {
	switch {
	case program == "":
		return person
	case person == "":
		return loc.Say("page/readers-program", "program", program)
	}
	return loc.Say("page/readers-program-of", "program", program, "name", person)
}

func (in EvaluatorsInput) linesByDay(loc doc.Locale, accesses []*peoplev1.Opened) (lines []doc.Line) {
	var line doc.Line
	for i, access := range accesses {
		if line == nil {
			line = append(doc.Strong(loc.FormatDay(access.Day)+": "), in.describeAccess(loc, access)...)
		} else {
			line = line.Add("; ", in.describeAccess(loc, access)...)
		}

		if lastOfDay := i+1 == len(accesses) || accesses[i+1].Day != access.Day; lastOfDay {
			lines = append(lines, line.Add("."))
			line = nil
		}
	}

	return lines
}

func (in EvaluatorsInput) describeAccess(loc doc.Locale, entry *peoplev1.Opened) doc.Line {
	group, workspacePath := in.Initiatives[entry.Initiative], "/w/"+in.Workspace.GetId()
	title, href := "", ""
	switch entry.Kind {
	case access.ReadOfGroup:
		title = group.GetInitiative().GetTitle()
	case access.ReadOfMeeting:
		for _, session := range group.GetSessions() {
			if session.Id == entry.About {
				title = cmp.Or(session.Title, loc.Date(doc.SessionStart(session)))
				href = workspacePath + "/s/" + session.Id + "/minutes"
			}
		}
	case access.ReadOfDecision:
		for _, decision := range group.GetDecisions() {
			if decision.Id == entry.About {
				title, href = feedv1.Wording(decision), workspacePath+"/d/"+entry.About+"/page"
			}
		}
	case access.ReadOfExport:
		title = entry.About
	}

	line := loc.Plain(accessTextKeys[entry.Kind])
	if title != "" {
		line = append(line, doc.Piece{Text: " "}, doc.Piece{Text: title, Href: href, Verbatim: href == ""})
	}

	return line
}

// accessTextKeys maps each kind of access log entry to the catalogue key of its description.
var accessTextKeys = map[string]string{
	access.ReadOfStatistics: "page/opened-figures", access.ReadOfFindings: "page/opened-findings",
	access.ReadOfGroup: "page/opened-group", access.ReadOfMeeting: "page/opened-meeting",
	access.ReadOfDecision: "page/opened-decision", access.ReadOfExport: "page/opened-file",
	access.ReadOfPeople: "page/opened-people", access.ReadOfDocument: "page/opened-document",
}

// The caller must be a member of one of the department's groups, or facilitate the department. Entries about groups
// that the caller may not read are omitted.
func showEvaluators(r *site.Request) (err error) {
	caller := r.Caller()
	if !caller.Authenticated() {
		return decider.Refuse("account/signed-out")
	}
	if !caller.Facilitates(access.InitiativeRef{Workspace: r.Workspace()}) && len(ownGroups(r)) == 0 {
		return access.NotPermitted(apipath.AccountServiceListGrants)
	}

	input := EvaluatorsInput{Initiatives: map[string]*apiv1.InitiativeView{}}
	if input.Workspace, err = site.LoadDepartment(r); err != nil {
		return err
	}
	request := &peoplev1.EvaluatorsRequest{Workspace: r.Workspace()}
	list, err := r.API.CallPeople(r.Context(), peoplecall.ListEvaluators, request)
	if err != nil {
		return err
	}

	viewedIDsByGroup := map[string][]string{}
	for _, evaluator := range list.Evaluators {
		evaluatorRow := Evaluator{Name: evaluator.Name, Program: evaluator.Program, HasAccess: evaluator.Reads}
		for _, entry := range evaluator.Opened {
			if groupID := entry.Initiative; groupID != "" {
				groupRef := r.InitiativeOf(groupID)
				// A caller who is only an evaluator of the group may not see this entry.
				mayReadGroup := caller.GrantIn(groupRef) >= apiv1.Grant_GRANT_READ && !caller.Evaluates(groupRef)
				if !mayReadGroup {
					continue
				}
				viewedIDsByGroup[groupID] = append(viewedIDsByGroup[groupID], entry.About)
			}
			evaluatorRow.AccessLog = append(evaluatorRow.AccessLog, entry)
		}
		input.Evaluators = append(input.Evaluators, evaluatorRow)
	}

	for groupID, viewedIDs := range viewedIDsByGroup {
		request := site.RecentRequest(r.Workspace(), groupID)
		request.Including = viewedIDs
		if input.Initiatives[groupID], err = rpc.GetInitiative.Call(r.Context(), r.API, request); err != nil {
			return err
		}
	}

	return r.Show(http.StatusOK, evaluatorsPage(r.Locale(), input))
}

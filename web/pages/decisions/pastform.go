package decisions

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/minutesfile"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file has the page that corrects or removes an outcome of past minutes, also after their approval
// (docs/rules/corrections.md).

const actionCorrectPast, actionRemovePast = "correct-past", "remove-past"

// pastOutcome is an outcome within the minutes file of its meeting.
type pastOutcome struct {
	view   *apiv1.DecisionView
	file   *minutesfile.File
	item   *minutesfile.Item
	fields *pastFields
	// isPublic is true if anyone reads the corrected texts.
	isPublic bool
}

// loadPastOutcome returns nil unless the caller can correct the decision on this page.
func loadPastOutcome(r *site.Request) (*pastOutcome, error) {
	view, group, err := loadDecision(r)
	if err != nil || !view.FromPastMinutes || !r.Caller().Facilitates(r.InitiativeOf(view.Id)) {
		return nil, err
	}

	_, sessionID, localID := decision.Split(view.Id)
	file, err := site.LoadMinutesFile(r, sessionID)
	if err != nil {
		return nil, err
	}

	isVote := view.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && !decision.WithoutVote(view.Charter.GetRule())
	for i := range file.Items {
		item := &file.Items[i]
		for j := range item.Decisions {
			if item.Decisions[j].ID == localID {
				fields := newPastFields(r.Locale(), &item.Decisions[j], isVote, namesByShortID(file, group))
				isPublic := group.GetPublic() && !view.StaysPrivate
				return &pastOutcome{view: view, file: file, item: item, fields: fields, isPublic: isPublic}, nil
			}
		}
	}
	return nil, decider.Refuse("decision/unknown")
}

// namesByShortID prefers the group's list, because a file lacks the names that minutes may not print.
func namesByShortID(file *minutesfile.File, group *apiv1.InitiativeView) map[string]string {
	inGroup := map[string]string{}
	for _, member := range group.Participants {
		inGroup[cmp.Or(member.Ref, member.Participant)] = member.Name
	}

	names := map[string]string{}
	for _, person := range file.Participants {
		names[person.ID] = cmp.Or(inGroup[person.ID], person.Name, person.ID)
	}
	return names
}

// pastPage has no forms if outcome is nil. submitted is the form that was just refused.
func pastPage(r *site.Request, outcome *pastOutcome, submitted url.Values, problem string) forms.Page {
	page := forms.Page{
		Title: r.Say("page/past-correct"), Problem: problem, Notes: []string{r.Say("page/past-only")},
		Links: doc.Line{r.Locale().Link("page/to-decision", decisionPath(r.Workspace(), r.PathValue("decision")))},
	}
	if outcome == nil {
		return page
	}

	page.Notes = []string{r.Say("page/past-how")}
	if outcome.isPublic {
		outcome.fields.hintAtWordings("page/do-reword-public")
	}
	if outcome.fields.keepsVotes {
		page.Notes = append(page.Notes, r.Say("page/past-keeps-votes"))
	} else if outcome.view.Charter.GetSecret() {
		page.Notes = append(page.Notes, r.Say("page/past-secret"))
	}

	withReason := func(form forms.Form, labelKey string) forms.Form {
		reason := forms.Field{Label: r.Say(labelKey), Hint: r.Say("page/past-why-hint"), Required: true}
		if form.Command = site.NewFormID(); submitted.Get("do") == form.Act {
			form.Command, form.Folded, reason.Value = submitted.Get("command"), false, submitted.Get("text")
		}
		form.Details = append(form.Details, forms.ExtraField{Name: "text", Type: "text", Field: reason})
		return form
	}
	correction := forms.Form{
		Act: actionCorrectPast, Details: outcome.fields.inForm(), Button: r.Say("page/past-save"), Primary: true,
	}
	removal := forms.Form{
		Act: actionRemovePast, Title: r.Say("page/past-remove"), Explanation: r.Say("page/past-remove-what"),
		Button: r.Say("page/past-remove-yes"), Folded: true,
	}
	page.Forms = []forms.Form{withReason(correction, "page/past-why"), withReason(removal, "page/past-remove-why")}
	return page
}

func showPastOutcome(r *site.Request) error {
	outcome, err := loadPastOutcome(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, pastPage(r, outcome, nil, ""))
}

func savePastOutcome(r *site.Request) error {
	values, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	outcome, err := loadPastOutcome(r)
	if err != nil {
		return err
	}
	if outcome == nil {
		return r.Show(http.StatusForbidden, pastPage(r, nil, values, ""))
	}

	showProblem := func(status int, problem string) error { return r.Show(status, pastPage(r, outcome, values, problem)) }
	submission := site.FormCommand{Input: values.Encode(), ShowProblem: showProblem}
	id, reason, problem := outcome.view.Id, strings.TrimSpace(values.Get("text")), ""
	switch values.Get("do") {
	case actionRemovePast:
		submission.Command = &commandv1.StrikeDecision{Workspace: r.Workspace(), Decision: id, Reason: rpc.ClearText(reason)}
		submission.Next = "/w/" + r.Workspace() + "/s/" + doc.SessionOf(id) + "/minutes"
	case actionCorrectPast:
		if problem, err = outcome.correct(r, values); err != nil {
			return r.ShowFormError(err, 0, showProblem)
		}
		submission.Send = func(string) (*commandv1.Receipt, error) { return site.CorrectWithFile(r, outcome.file, reason) }
		submission.Next = decisionPath(r.Workspace(), id)
	}

	if problem == "" && reason == "" {
		problem = r.Say("page/past-lacks-why")
	}
	if problem != "" {
		return showProblem(http.StatusUnprocessableEntity, problem)
	}

	submission.RetryPage = pastPage(r, outcome, values, r.Say("page/unsent-what"))
	return r.Submit(values, submission)
}

// correct writes the form into the file, and returns what is wrong with it, or "".
func (o *pastOutcome) correct(r *site.Request, values url.Values) (problem string, err error) {
	votesBefore := votesOf(*o.fields.decision)
	if key := o.fields.read(values); key != "" {
		return r.Say(key), nil
	}
	if votesOf(*o.fields.decision) == votesBefore { // a tidied text leaves even a contradiction as the minutes have it
		return "", nil
	}
	return o.checkVotes(r)
}

// votesOf encodes a decision without its texts, for a comparison.
func votesOf(d minutesfile.Decision) string {
	encoded, _ := json.Marshal(d.WithoutWording()) // it was read from JSON
	return string(encoded)
}

// checkVotes keeps corrected votes from turning the stated result unnoticed. It words the importer's objections anew,
// because those name the keys of a file.
func (o *pastOutcome) checkVotes(r *site.Request) (problem string, err error) {
	d := *o.fields.decision
	stated := d.StatedOutcome
	d.Sources, d.Disputes, d.CorrectedBecause = nil, nil, nil

	alone := *o.file
	alone.Refused, alone.Items = nil, []minutesfile.Item{{ID: o.item.ID, Title: o.item.Title, Decisions: []minutesfile.Decision{d}}}
	encoded := minutesfile.JSON(&alone)

	// A preview goes on after a contradiction, such as more voters than the meeting had people.
	if parsed, err := minutesfile.Parse("corrected.json", encoded); err != nil || len(parsed.Contradictions()) > 0 {
		return r.Say("page/past-numbers-differ"), nil
	}

	preview, err := rpc.PreviewMinutes.Call(r.Context(), r.API, &apiv1.PreviewMinutesRequest{
		Workspace: r.Workspace(), Initiative: o.file.Initiative.ID, File: encoded,
	})
	if decider.CodeOf(err) == "minutes/refused" {
		return r.Say("page/past-numbers-differ"), nil
	}
	if err != nil {
		return "", err
	}

	counted := preview.Decisions[0].Outcome
	if d.IsAdoptedByMinority() { // without a rule, the preview only repeats the stated result
		counted = eventv1.Outcome_OUTCOME_REJECTED
	}
	if stated != "" && !strings.EqualFold(counted.String(), "OUTCOME_"+string(stated)) {
		return r.Say("page/past-result-differs", "result", r.Locale().Label(counted)), nil
	}
	return "", nil
}

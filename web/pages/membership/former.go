package membership

import (
	"net/http"
	"slices"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/formats/doc"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file lets a former member withdraw her consents (docs/rules/ownership.md, section 9). The form shows no earlier
// answer, because another person may have let her device in.

// withdrawable pairs each consent with the text that withdraws it.
var withdrawable = [][2]string{
	{initiative.NameInMinutes, "page/withdraw-name"}, {initiative.WordsInMinutes, "page/withdraw-words"},
	{initiative.CapacityBesideName, "page/withdraw-side"}, {initiative.Research, "page/withdraw-research"},
}

func withdrawalPage(r *site.Request) askPage {
	page := askPage{
		Title: r.Say("page/withdraw"), Lead: []string{r.Say("page/withdraw-what")}, Command: site.NewFormID(),
		Readers: doc.Private(r.Readership(r.PathValue("initiative")).Line(r.Locale(), "page/who-reads-withdrawal")),
		Button:  r.Say("page/person-save"), Links: doc.Line{r.Locale().Link("page/to-start", "/")},
	}
	for _, consent := range withdrawable {
		page.Checkboxes = append(page.Checkboxes, forms.Option{Name: consent[0], Text: r.Say(consent[1])})
	}
	return page
}

func asFormerMember(handle func(r *site.Request, participant string) error) site.Handler {
	return site.SignedIn(func(r *site.Request) error {
		participant, err := site.FormerParticipantID(r)
		switch {
		case err != nil:
			return err
		case participant == "":
			return r.Redirect("/me")
		}
		return handle(r, participant)
	})
}

func showWithdrawal(r *site.Request, _ string) error {
	page := withdrawalPage(r)
	if r.URL.Query().Has("saved") {
		page = askPage{Title: page.Title, Lead: []string{r.Say("page/withdraw-done")}, Links: page.Links}
	}
	return r.Show(http.StatusOK, page)
}

// She has no right in the group any more, so the command bypasses the API's check. It can only refuse.
func saveWithdrawal(r *site.Request, participant string) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	refusals := &commandv1.StateConsents{Workspace: r.Workspace(), Initiative: r.PathValue("initiative"), Participant: participant}
	for _, consent := range slices.DeleteFunc(slices.Clone(withdrawable), func(c [2]string) bool { return !form.Has(c[0]) }) {
		refusals.Consents = append(refusals.Consents,
			&eventv1.ConsentStated{Participant: participant, Consent: consent[0], Version: wordingVersion(consent[0])})
	}
	if len(refusals.Consents) == 0 {
		return withdrawalPage(r).showUnanswered(r)
	}

	id, ok := forms.CommandID(form.Get("command"), participant, form.Encode())
	if !ok {
		return decider.Refuse("gateway/unreadable", "encoding", "form")
	}
	if err := hideFromAdmittedDevices(r, refusals); err != nil {
		return err
	}

	actor := &eventv1.Actor{Participant: participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT, ByCard: r.Caller().HoldsCard}
	_, err = r.API.Send(r.Context(), r.Workspace(),
		&commandv1.Command{Id: id, Actor: actor, Of: &commandv1.Command_StateConsents{StateConsents: refusals}})
	if err != nil {
		return withdrawalPage(r).showRefused(r, err)
	}
	return r.Redirect(r.URL.EscapedPath() + "?saved")
}

// hideFromAdmittedDevices keeps a device that gave the earlier answers from taking the refusals for its own.
func hideFromAdmittedDevices(r *site.Request, refusals *commandv1.StateConsents) error {
	note := &peoplev1.NoteSecretsRequest{}
	for _, refusal := range refusals.Consents {
		note.Secrets = append(note.Secrets, access.ConsentSecret(refusals.Workspace, refusals.Participant, refusal.Consent))
	}
	_, err := r.API.CallPeople(r.Context(), peoplecall.NoteSecrets, note)
	return err
}

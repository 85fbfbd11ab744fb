package membership

import (
	"net/http"
	"net/url"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// mergedWith returns the later names of a member who joined more than once.
func (p roster) mergedWith(member *apiv1.ParticipantView) []*apiv1.ParticipantView {
	return slices.DeleteFunc(slices.Clone(p.group.Participants), func(other *apiv1.ParticipantView) bool {
		return other.MergedInto != member.Participant || other.Forgotten
	})
}

// mergePage offers the similar names first. If the address names a merged participant, it offers to undo that merge.
func (p roster) mergePage(member *apiv1.ParticipantView, address *url.URL) askPage {
	name := p.name(member.Participant)
	for _, other := range p.mergedWith(member) {
		if other.Participant == address.Query().Get("undo") {
			return askPage{
				Title: p.Say("page/split", "name", name, "other", usertext.Isolate(other.Name)),
				Lead:  []string{p.Say("page/split-hint")}, Hidden: []forms.Option{{Name: "split", Value: other.Participant}},
				Button: p.Say("page/split-yes"), Links: p.backTo(member),
			}
		}
	}

	var similar, others []forms.Option
	names := doc.NewGroupPeople(p.Locale, p.group.Participants)
	for _, other := range p.persons() {
		option := forms.Option{Value: other.Participant, Text: names.Name(other.Participant)}
		if slices.Contains(member.Alike, other.Participant) {
			similar = append(similar, option)
		} else if other.Participant != member.Participant {
			others = append(others, option)
		}
	}

	question := radioGroup{Name: "with", Legend: p.Say("page/merge-who", "name", name), Choices: append(similar, others...)}
	return askPage{
		Title: p.Say("page/merge"), Lead: []string{p.Say("page/merge-what")}, Questions: []radioGroup{question},
		Button: p.Say("page/merge-yes"), Links: p.backTo(member),
	}
}

func showMerge(r *site.Request, people roster, member *apiv1.ParticipantView) error {
	return r.Show(http.StatusOK, people.mergePage(member, r.URL))
}

func saveMerge(r *site.Request, people roster, member *apiv1.ParticipantView) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}

	page := people.mergePage(member, r.URL)
	switch {
	case form.Has("split"):
		_, err = rpc.SplitSeats.Call(r.Context(), r.API, &apiv1.SplitSeatsRequest{
			Workspace: people.workspace, Initiative: people.initiative(), Participant: form.Get("split"), From: member.Participant,
		})
	case form.Has("with"):
		_, err = rpc.MergeSeats.Call(r.Context(), r.API, &apiv1.MergeSeatsRequest{
			Workspace: people.workspace, Initiative: people.initiative(), Participant: member.Participant, With: form.Get("with"),
		})
	default:
		return page.showUnanswered(r)
	}
	if err != nil {
		return page.showRefused(r, err)
	}

	return r.Redirect(people.address("/" + member.Participant))
}

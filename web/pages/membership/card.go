package membership

import (
	"encoding/base64"
	"html/template"
	"io"
	"net/http"
	"net/url"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// This file has the printed card, with which a facilitator lets a member sign in.

var cardTemplate = doc.NewTemplate(templates, "card.html")

// cardPage shows a new card, once. The card names neither the group nor a side, because it can be lost.
type cardPage struct {
	Title, Name, Site, Back string
	Words                   []string
	Picture                 template.URL
}

func (p cardPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, cardTemplate, doc.Head{Title: p.Title, Script: true}, p)
}

func (p roster) makeCard(r *site.Request, member *apiv1.ParticipantView) (cardPage, error) {
	card, err := rpc.MakeCard.Call(r.Context(), r.API,
		&apiv1.MakeCardRequest{Workspace: p.workspace, Initiative: p.initiative(), Participant: member.Participant})
	if err != nil {
		return cardPage{}, err
	}
	link, err := url.Parse(card.Link)
	if err != nil {
		return cardPage{}, err
	}

	name := p.name(member.Participant)
	page := cardPage{
		Title: p.Say("page/card-of", "name", name), Name: name, Site: link.Host + link.Path,
		Back:    p.address("/" + member.Participant),
		Picture: template.URL("data:image/png;base64," + base64.StdEncoding.EncodeToString(card.Picture)),
	}
	for _, word := range card.Words {
		page.Words = append(page.Words, p.InLanguage(word.It, word.En))
	}

	return page, nil
}

func (p roster) cardOfferPage(member *apiv1.ParticipantView) askPage {
	return askPage{
		Title: p.Say("page/card-of", "name", p.name(member.Participant)), Button: p.Say("page/card-print"),
		Lead: []string{p.Say("page/card-what")}, Action: p.address("/" + member.Participant + "/card"),
	}
}

func showCardOffer(r *site.Request, people roster, member *apiv1.ParticipantView) error {
	return r.Show(http.StatusOK, people.cardOfferPage(member))
}

func printCard(r *site.Request, people roster, member *apiv1.ParticipantView) error {
	if _, err := r.ReadForm(site.SmallForm); err != nil {
		return err
	}

	page, err := people.makeCard(r, member)
	if err != nil {
		return people.cardOfferPage(member).showRefused(r, err)
	}
	return r.Show(http.StatusOK, page)
}

func showLostPhone(r *site.Request, people roster, member *apiv1.ParticipantView) error {
	name := people.name(member.Participant)
	page := people.cardOfferPage(member)
	page.Title = r.Say("page/person-lost", "name", name)
	page.Lead = []string{r.Say("page/lost-words"), r.Say("page/lost-card"), r.Say("page/lost-old-phone")}
	if len(people.access.Returning) > 0 {
		page.Links = doc.Line{people.Link("page/waiting", people.startAddress())}
	}
	return r.Show(http.StatusOK, page)
}

package membership

import (
	"embed"
	"io"
	"net/http"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site"
)

//go:embed *.html
var templates embed.FS

var personTemplate = doc.NewTemplate(templates, "person.html")

// personPage is what a facilitator reads about one member.
type personPage struct {
	Name  string
	Facts []fact
	// OwnAnswersNote explains why some facts cannot be changed here.
	OwnAnswersNote string
	// Card is the offer of a personal card to a member without a phone, or nil.
	Card *cardOffer
	// Note stands above Rows.
	Note string
	Rows []doc.Row
}

// fact is a line of a summary list. Change is the address at which it is changed, or "".
type fact struct{ Label, Value, Source, Change string }

type cardOffer struct{ Action, Printed string }

func (p personPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, personTemplate, doc.Head{Title: p.Name}, p)
}

func showPerson(r *site.Request, people roster, member *apiv1.ParticipantView) error {
	return r.Show(http.StatusOK, people.personPage(member))
}

func (p roster) personPage(member *apiv1.ParticipantView) personPage {
	name, account, address := p.name(member.Participant), p.accountOf(member), p.address("/"+member.Participant)
	row := func(title, hint, href string) doc.Row {
		return doc.Row{Title: p.Say(title, "name", name), Lines: []string{p.Say(hint)}, Href: href}
	}
	page := personPage{Name: name}
	removal := row("page/person-remove", "page/person-remove-hint", p.membershipAddress(member))

	addAnswer := func(q question) {
		if q.code == showQuestion.code && member.Constituency == "" {
			return
		}

		line := fact{Label: p.Say(q.label), Value: q.answerText(p.Locale, member), Source: p.sourceText(member, q.source(member))}
		if q.isOwn(member) && member.Participant != p.me {
			page.OwnAnswersNote = p.Say("page/person-own-answers", "name", name)
		} else {
			line.Change = address + "/answer/" + q.code
		}
		page.Facts = append(page.Facts, line)
	}

	if member.OrganisationKind() != "" {
		page.Facts = []fact{{Label: p.Say(sideQuestion.label), Value: p.Constituency(member.Constituency)}}
		addAnswer(showQuestion)
		page.Rows = []doc.Row{removal}
		return page
	}

	if !account.GetHasDevice() {
		page.Facts = []fact{{Label: p.Say("page/person-name"), Value: name, Change: address + "/answer/name"}}
	}
	asked := questions
	if member.Guest {
		asked = []question{minutesQuestion}
	}
	for _, q := range asked {
		addAnswer(q)
	}

	if member.Guest {
		page.Note = p.Say("page/guest-is")
		page.Rows = []doc.Row{row("page/guest-admit", "page/guest-admit-hint", p.membershipAddress(member)), p.erasureRow(member)}
		return page
	}
	page.Facts = append(page.Facts, p.rightsFact(member))

	handover := row("page/handover", "page/handover-hint", address+"/handover")
	switch {
	case member.Participant == p.me:
		removal = doc.Row{Title: p.Say("page/leave"), Href: p.membershipAddress(member)}
	case account.GetHasDevice():
		page.Rows = []doc.Row{row("page/person-lost", "page/person-lost-hint", address+"/phone"), handover}
	default:
		page.Card = &cardOffer{Action: address + "/card"}
		if account.GetCardPrintedAt() != nil {
			page.Card.Printed = p.Say("page/card-printed", "day", p.Date(account.CardPrintedAt))
		}
		page.Rows = []doc.Row{row("page/person-year", "page/person-year-hint", address+"/year"), handover}
	}

	for _, other := range p.mergedWith(member) {
		page.Rows = append(page.Rows, doc.Row{
			Title: p.Say("page/split", "name", name, "other", usertext.Isolate(other.Name)),
			Lines: []string{p.Say("page/split-hint")}, Href: address + "/merge?undo=" + other.Participant,
		})
	}
	page.Rows = append(page.Rows, row("page/merge", "page/merge-hint", address+"/merge"), removal, p.erasureRow(member))

	return page
}

// erasureRow has no link for a facilitator who may not erase the member, and says who may.
func (p roster) erasureRow(member *apiv1.ParticipantView) doc.Row {
	if member.Participant == p.me {
		return doc.Row{Title: p.Say("page/privacy-erase"), Href: "/me?show=data#forgetting"}
	}

	row := doc.Row{Title: p.Say("page/person-erase", "name", p.name(member.Participant))}
	if p.caller.AdministersWorkspace(p.workspace) {
		row.Lines = []string{p.Say("page/person-erase-hint")}
		row.Href = erasureAddress(p.workspace, p.initiative(), member.Participant)
	} else {
		row.Lines = []string{p.Say("page/person-erase-who")}
	}
	return row
}

func erasureAddress(workspace, initiative, participant string) string {
	return doc.InitiativeAddress(workspace, initiative, "/settings/erasure") + "?who=" + participant
}

package membership

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// privateRound is a facilitator's way through the members who lack an answer on their side or on research. Each screen
// asks one person one question, and shows no recorded answer (docs/rules/ownership.md, section 6).
type privateRound struct {
	roster
	// back is the page at which the round ends.
	back string
	// previous is the member of the last step, and steps the number of steps so far.
	previous string
	steps    int
	// again is a member who answers anew after a wrong tap.
	again string
	// second is a member who has passed the first of her two questions.
	second string
	// isBeforeVote replaces the question on research by whether the group may know the side. It goes to everyone who shows
	// none, so that being called aside tells nothing.
	isBeforeVote bool
}

func newPrivateRound(people roster, query url.Values) privateRound {
	steps, _ := strconv.ParseUint(query.Get("steps"), 10, 16)
	return privateRound{
		roster: people, back: people.returnAddress(query.Get("back")),
		previous: query.Get("after"), steps: int(steps), again: query.Get("again"), second: query.Get("second"),
		isBeforeVote: query.Has(showQuestion.code),
	}
}

// returnAddress accepts only a page of this workspace, because the parameter may come from anywhere.
func (p roster) returnAddress(back string) string {
	if strings.HasPrefix(back, "/w/"+p.workspace+"/") && !strings.Contains(back, "..") {
		return back
	}
	return p.address("")
}

func (p privateRound) stepAddress() string {
	query := url.Values{"back": {p.back}, "steps": {strconv.Itoa(p.steps)}}
	if p.again != "" {
		query.Set("again", p.again)
	} else if p.previous != "" {
		query.Set("after", p.previous)
	}
	if p.second != "" {
		query.Set("second", p.second)
	}
	if p.isBeforeVote {
		query.Set(showQuestion.code, "1")
	}
	return p.address("/sides") + "?" + query.Encode()
}

func (p privateRound) after(member *apiv1.ParticipantView) privateRound {
	p.previous, p.steps, p.again, p.second = member.Participant, p.steps+1, "", ""
	return p
}

func (p privateRound) atSecond(member *apiv1.ParticipantView) privateRound {
	p.second = member.Participant
	return p
}

func (p privateRound) secondQuestion() question {
	if p.isBeforeVote {
		return showQuestion
	}
	return researchQuestion
}

// restart returns the round without its steps so far.
func (p privateRound) restart() privateRound {
	return privateRound{roster: p.roster, back: p.back, isBeforeVote: p.isBeforeVote}
}

func (p privateRound) questionsBeforeVote(member *apiv1.ParticipantView) []question {
	isAgain, hasSide := member.Participant == p.again, member.Constituency != ""
	switch {
	case member.Participant != p.me && (showQuestion.isOwn(member) || member.SideSource.GetOwn()):
		return nil
	case !isAgain && hasSide && showQuestion.answer(member) == "yes":
		return nil
	case !hasSide && member.Participant == p.second: // she has no side to show
		return nil
	case isAgain, !hasSide:
		return []question{sideQuestion, showQuestion}
	}
	return []question{showQuestion}
}

func (p privateRound) questionsFor(member *apiv1.ParticipantView) (due []question) {
	if p.isBeforeVote {
		return p.questionsBeforeVote(member)
	}

	for _, q := range []question{sideQuestion, researchQuestion} {
		source := q.source(member)
		if source == nil && q.code == sideQuestion.code {
			source = member.ConsentSources[initiative.CapacityBesideName] // the member preferred not to say
		}

		mayReplace := !source.GetOwn() || member.Participant == p.me
		if source == nil || member.Participant == p.again && mayReplace {
			due = append(due, q)
		}
	}
	return due
}

func indexOf(members []*apiv1.ParticipantView, participant string) int {
	return slices.IndexFunc(members, func(member *apiv1.ParticipantView) bool { return member.Participant == participant })
}

func (p privateRound) remaining() []*apiv1.ParticipantView {
	members := p.persons()
	first := max(indexOf(members, p.previous)+1, indexOf(members, p.again))
	return slices.DeleteFunc(members[first:], func(member *apiv1.ParticipantView) bool {
		return len(p.questionsFor(member)) == 0
	})
}

func (p privateRound) page(member *apiv1.ParticipantView, form url.Values) askPage {
	name, next, due := p.name(member.Participant), p.after(member), p.questionsFor(member)
	others := len(next.remaining())
	page := askPage{
		Title: p.Say("page/private-title", "name", name), Command: site.NewFormID(), IsPrivate: true,
		Lead:   []string{p.Say("page/private-step", "number", next.steps, "all", next.steps+others)},
		Hidden: []forms.Option{{Name: "member", Value: member.Participant}},
		Button: p.Say("page/private-next"),
		Links:  doc.Line{{Text: p.Say("page/private-later", "name", name), Href: next.stepAddress()}},
	}
	if others == 0 {
		page.Button, page.Links[0].Href = p.Say("page/person-save"), p.back
	}

	if p.second == member.Participant {
		due, page.Lead = []question{p.secondQuestion()}, append(page.Lead, p.Say("page/question-of", "number", 2, "all", 2))
	}
	if len(due) > 1 {
		due, page.Button = due[:1], p.Say("page/ask-next")
		page.Lead = append(page.Lead, p.Say("page/question-of", "number", 1, "all", 2))
		page.Links = append(doc.Line{p.Link("page/question-skip", p.atSecond(member).stepAddress())}, page.Links...)
	}
	if page.Questions = p.radioGroups(form, due...); len(due) > 0 && due[0].code == sideQuestion.code {
		page.Note = p.Say("page/sides-check")
	}

	if indexOf(p.persons(), p.previous) >= 0 {
		repeated := p.restart()
		repeated.steps, repeated.again = max(p.steps-1, 0), p.previous
		text := p.Say("page/private-again", "name", p.name(p.previous))
		page.Links = append(page.Links, doc.Line{{Text: text, Href: repeated.stepAddress()}}...)
	}

	return page
}

func showPrivateStep(r *site.Request, people roster) error {
	round := newPrivateRound(people, r.URL.Query())
	if len(round.remaining()) == 0 && round.isBeforeVote && round.second != "" { // the last member named no side
		return r.Redirect(round.back)
	}
	if len(round.remaining()) == 0 { // members who were left for later begin a new round
		round = round.restart()
	}
	if members := round.remaining(); len(members) > 0 {
		return r.Show(http.StatusOK, round.page(members[0], nil))
	}

	lead := r.Say("page/private-none")
	if round.isBeforeVote {
		lead = r.Say("page/private-show-none")
	}
	return r.Show(http.StatusOK, askPage{
		Title: r.Say("page/private"), Lead: []string{lead},
		Links: doc.Line{people.Link("page/sides-back", round.back)},
	})
}

// An answer that the member has given on their own device since the page was shown stays.
func savePrivateStep(r *site.Request, people roster) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	round, members := newPrivateRound(people, r.URL.Query()), people.persons()
	i := indexOf(members, form.Get("member"))
	if i < 0 {
		return r.Redirect(round.stepAddress())
	}

	member := members[i]
	page := round.page(member, form)
	if problem := round.problem(form); problem != "" {
		page.Problem = r.Say(problem)
		return r.Show(http.StatusUnprocessableEntity, page)
	}

	_, hasSecond := round.secondQuestion().submitted(form)
	goesOn := !hasSecond && len(round.questionsFor(member)) > 1
	second := round.atSecond(member)

	// A form that is sent again, after Back, corrects its earlier answers.
	round.again = member.Participant
	last := &commandv1.Receipt{}
	for _, q := range round.questionsFor(member) {
		chosen, isAnswered := q.submitted(form)
		if !isAnswered {
			continue
		}

		const isCorrection = true // the round asks those without an answer, so an earlier one is its own
		receipt, err := sendForm(r, form, people.recordAnswer(member, chosen, isCorrection))
		if err != nil {
			return page.showRefused(r, err)
		}
		last.Sequence = max(last.Sequence, receipt.GetSequence())
	}

	if goesOn {
		return r.Redirect(second.stepAddress() + "&at=" + doc.Itoa(last.Sequence))
	}
	if next := round.after(member); len(next.remaining()) > 0 {
		return r.Redirect(next.stepAddress() + "&at=" + doc.Itoa(last.Sequence))
	}
	path, _, _ := strings.Cut(round.back, "?")
	return r.RedirectAfter(last, path)
}

// problem returns the key of the text that says why a form cannot be saved, or "". Either answer is enough.
func (p privateRound) problem(form url.Values) string {
	_, hasSide := sideQuestion.submitted(form)
	_, hasSecond := p.secondQuestion().submitted(form)
	switch {
	case !hasSide && form.Get(sideQuestion.code) == otherSide:
		return "page/side-other-missing"
	case !hasSide && !hasSecond:
		return "page/private-unanswered"
	}
	return ""
}

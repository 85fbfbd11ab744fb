package pages

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// people provides the names of participants on a page. Participants who refuse to be named appear by their short
// id, and the page omits the words of those who refuse that. People enrolled from paper minutes were never asked
// for consent, so nothing of theirs is withheld.
type people struct {
	locale
	byID map[string]*apiv1.ParticipantView
	// anonymous omits all names, because anyone may read the page.
	anonymous bool
	// withinGroup reports that only the group reads the page, and that it is not the minutes. It
	// then also shows the names of people who have not yet answered the question for consent.
	withinGroup bool
	// unnamed omits the names of all participants, because the group chose minutes without names.
	unnamed bool
}

// newPeople returns the names for a page that may leave the group.
func newPeople(l locale, all []*apiv1.ParticipantView) people {
	p := people{locale: l, byID: map[string]*apiv1.ParticipantView{}}
	for _, v := range all {
		p.byID[v.Participant] = v
	}
	return p
}

// newGroupPeople is like newPeople, for a page that only the group reads.
func newGroupPeople(l locale, all []*apiv1.ParticipantView) people {
	p := newPeople(l, all)
	p.withinGroup = true
	return p
}

// name returns the name of a participant as this page may show it.
func (p people) name(id string) string {
	v := p.byID[id]
	switch {
	case !p.anonymous && v.GetForgotten():
		return p.say("page/forgotten")
	case p.anonymous || v == nil || v.Name == "" && v.Ref == "":
		return p.say("page/somebody")
	case v.Name == "" || p.unnamed || p.refusedConsent(v, initiative.NameInMinutes):
		return typed.Own(v.Ref)
	}

	if v.Namesake > 0 { // the same number as in the client
		return typed.Own(v.Name) + " (" + n(v.Namesake) + ")"
	}

	return typed.Own(v.Name)
}

// names lists the names of participants.
func (p people) names(ids []string) string {
	var all []string
	for _, id := range ids {
		all = append(all, p.name(id))
	}
	return p.list(all)
}

// quote returns a participant's words, or a note that they are
// withheld; nil if there are none, and on public pages.
func (p people) quote(by, text string) Line {
	switch {
	case text == "" || p.anonymous:
		return nil
	case p.byID[by] != nil && p.refusedConsent(p.byID[by], initiative.WordsInMinutes):
		return p.Plain("page/words-withheld")
	}
	return ownWords(text)
}

// refusedConsent reports whether a participant refused a consent. For minutes,
// a question that was skipped counts as refused.
func (p people) refusedConsent(v *apiv1.ParticipantView, code string) bool {
	return slices.ContainsFunc(v.Consents, func(c *eventv1.ConsentStated) bool {
		return c.Consent == code && !c.Given && !(p.withinGroup && c.Unasked)
	})
}

// subject returns the name of the person or group that a judgement is about.
func (p people) subject(j *apiv1.Judgement) string {
	of, group := strings.CutPrefix(j.Who, "constituency:")
	switch {
	case j.Participant != "":
		return p.name(j.Participant)
	case j.Who == evidence.Strict, j.Who == evidence.Broad:
		return p.users(j.Who)
	case group:
		return p.constituency(of)
	}

	return j.Who
}

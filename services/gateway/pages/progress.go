package pages

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/territory"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Progress is who has answered a survey of organisations.
type Progress struct {
	Areas, Regions []ProgressLine
	Waiting        []WaitingOrganisation
	// Open reports whether organisations can still answer.
	Open bool
	// Reminders says when Tavolo writes to the others again, or when a person should.
	Reminders string
	// Adds offers to add organisations and to correct addresses. List is the text of that form.
	Adds bool
	List string
}

// ProgressLine is the response rate and the coverage of an area.
type ProgressLine struct{ Area, Answered, Covered string }

// WaitingOrganisation is an organisation that has not answered. Mail says what became of its invitation, and Wrong
// that its address must be corrected.
type WaitingOrganisation struct {
	Name, Mail string
	Wrong      bool
}

// SurveyProgress returns the progress of a survey, or nil if people are asked. mail is the state of the invitations;
// nil for readers who may not see addresses.
func SurveyProgress(lang string, q *apiv1.QuestionnaireView, mail *peoplev1.InviteOrganisationsResponse) *Progress {
	if !OfOrganisations(q) {
		return nil
	}

	l, p := locale(lang), &Progress{}
	var units []questionnaire.Unit
	for _, r := range q.Recipients {
		units = append(units, questionnaire.Unit{
			Area: r.Region, Answered: r.Answered, WithoutTerritory: r.WithoutTerritory, Residents: uint64(r.Residents),
		})
		if !r.Answered {
			p.Waiting = append(p.Waiting, l.waitingOrganisation(r, mail))
		}
	}

	line := func(lines *[]ProgressLine, title string, in func(questionnaire.Unit) bool) {
		c := questionnaire.CoverageOf(units, in)
		one := ProgressLine{Area: title, Answered: l.shareWithPercent(uint64(c.Answered), uint64(c.Listed))}
		if c.Residents > 0 {
			one.Covered = l.shareWithPercent(c.Covered, c.Residents)
		}
		if c.Listed > 0 {
			*lines = append(*lines, one)
		}
	}

	line(&p.Areas, l.say("page/ask-everywhere"), func(questionnaire.Unit) bool { return true })
	for _, area := range surveyAreas.Areas {
		line(&p.Areas, l.inLanguage(area.It, area.En), func(u questionnaire.Unit) bool {
			return regionArea(u.Area) == area.Code
		})
	}

	var regions []string
	for _, u := range units {
		if u.Area != "" && !slices.Contains(regions, u.Area) {
			regions = append(regions, u.Area)
		}
	}

	slices.Sort(regions)
	for _, region := range regions {
		line(&p.Regions, region, func(u questionnaire.Unit) bool { return u.Area == region })
	}

	p.Open = q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	if p.Open {
		p.Reminders = reminderNote(l, q, len(mail.GetOrganisations()) > 0)
	}

	return p
}

// reminderNote says on which days Tavolo sends reminders by e-mail, or else on which a person should.
func reminderNote(l locale, q *apiv1.QuestionnaireView, byMail bool) string {
	var days []string
	for _, day := range questionnaire.Reminders(q.OpenedAt.AsTime(), q.ClosesAt.AsTime()) {
		days = append(days, l.day(day))
	}

	switch {
	case len(days) == 0:
		return ""
	case byMail:
		return l.say("page/ask-reminders-sent", "days", strings.Join(days, ", "))
	}
	return l.say("page/ask-reminders", "days", strings.Join(days, ", "))
}

// waitingOrganisation returns an organisation that has not answered.
func (l locale) waitingOrganisation(r *apiv1.RecipientView, mail *peoplev1.InviteOrganisationsResponse) WaitingOrganisation {
	w := WaitingOrganisation{Name: r.Organisation}
	if mail == nil || !mail.Mail {
		return w
	}

	i := slices.IndexFunc(mail.Organisations, func(o *peoplev1.OrganisationMail) bool { return o.Respondent == r.Respondent })
	if i < 0 {
		w.Mail = l.say("page/mail-none")
		return w
	}

	switch o := mail.Organisations[i]; {
	case o.Wrong:
		w.Mail, w.Wrong = l.say("page/mail-wrong", "address", o.Address), true
	case o.Address == "":
		w.Mail = l.say("page/mail-stopped")
	case o.Sent == 0:
		w.Mail = l.say("page/mail-soon", "address", o.Address)
	default:
		w.Mail = l.say("page/mail-sent", "address", o.Address)
	}

	return w
}

// surveyAreas are the five areas in which the survey of 2025 reported its response rate.
var surveyAreas = func() *territory.Partition {
	built, err := territory.With()
	areas, ok := built.Named(territory.Macro5)
	if err != nil || !ok {
		panic("pages: no partition " + territory.Macro5) // it is built in
	}
	return areas
}()

// regionArea returns the code of a region's area, or "".
func regionArea(region string) string {
	area, _ := surveyAreas.Of(region)
	return area.Code
}

// shareWithPercent writes a part of a whole with its percentage.
func (l locale) shareWithPercent(part, whole uint64) string {
	return l.say("page/ask-people", "n", l.groupThousands(part), "all", l.groupThousands(whole)) + " (" +
		l.formatTenths(questionnaire.Percent(int(part), int(whole))) + " %)"
}

// groupThousands writes a number with separators between thousands, from 10,000 on.
func (l locale) groupThousands(number uint64) string {
	const fewest, digits = 10_000, 3
	text, separator := n(number), l.inLanguage(".", ",")
	for at := len(text) - digits; number >= fewest && at > 0; at -= digits {
		text = text[:at] + separator + text[at:]
	}
	return text
}

// formatTenths writes a percentage that is given in tenths, without its sign.
func (l locale) formatTenths(tenths int) string {
	return l.decimals(questionnaire.FormatPercent(tenths))
}

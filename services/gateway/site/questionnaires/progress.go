package questionnaires

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/territory"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/site/doc"
)

// Progress is who has answered a survey of organisations.
type Progress struct {
	Areas, Regions []ProgressLine
	Waiting        []WaitingOrganisation
	// Open reports whether organisations can still answer.
	Open bool
	// Reminders says when Tavolo writes to the others again, or when a person should.
	Reminders string
	// CanAdd offers to add organisations and to correct addresses. List is the text of that form.
	CanAdd bool
	List   string
}

// ProgressLine is the response rate and the coverage of an area.
type ProgressLine struct{ Area, Answered, Covered string }

// WaitingOrganisation is an organisation that has not answered. Mail says what became of its invitation, and Wrong
// that its address must be corrected.
type WaitingOrganisation struct {
	Name, Mail string
	Wrong      bool
}

// surveyProgress returns the progress of a survey, or nil if people are asked. mail is the state of the invitations;
// nil for readers who may not see addresses.
func surveyProgress(l doc.Locale, q *apiv1.QuestionnaireView, mail *peoplev1.InviteOrganisationsResponse) *Progress {
	if !asksOrganisations(q) {
		return nil
	}

	p := &Progress{}
	var units []questionnaire.Unit
	for _, r := range q.Recipients {
		units = append(units, questionnaire.Unit{
			Area: r.Region, Answered: r.Answered, WithoutTerritory: r.WithoutTerritory, Residents: uint64(r.Residents),
		})
		if !r.Answered {
			p.Waiting = append(p.Waiting, waitingOrganisation(l, r, mail))
		}
	}

	line := func(lines *[]ProgressLine, title string, in func(questionnaire.Unit) bool) {
		c := questionnaire.CoverageOf(units, in)
		one := ProgressLine{Area: title, Answered: shareWithPercent(l, uint64(c.Answered), uint64(c.Listed))}
		if c.Residents > 0 {
			one.Covered = shareWithPercent(l, c.Covered, c.Residents)
		}
		if c.Listed > 0 {
			*lines = append(*lines, one)
		}
	}

	line(&p.Areas, l.Say("page/ask-everywhere"), func(questionnaire.Unit) bool { return true })
	for _, area := range surveyAreas.Areas {
		line(&p.Areas, l.InLanguage(area.It, area.En), func(u questionnaire.Unit) bool {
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
func reminderNote(l doc.Locale, q *apiv1.QuestionnaireView, byMail bool) string {
	var days []string
	for _, day := range questionnaire.Reminders(q.OpenedAt.AsTime(), q.ClosesAt.AsTime()) {
		days = append(days, l.Day(day))
	}

	switch {
	case len(days) == 0:
		return ""
	case byMail:
		return l.Say("page/ask-reminders-sent", "days", strings.Join(days, ", "))
	}
	return l.Say("page/ask-reminders", "days", strings.Join(days, ", "))
}

// waitingOrganisation returns an organisation that has not answered.
func waitingOrganisation(
	l doc.Locale, r *apiv1.RecipientView, mail *peoplev1.InviteOrganisationsResponse,
) WaitingOrganisation {
	w := WaitingOrganisation{Name: r.Organisation}
	if mail == nil || !mail.Mail {
		return w
	}

	i := slices.IndexFunc(mail.Organisations, func(o *peoplev1.OrganisationMail) bool {
		return o.Respondent == r.Respondent
	})
	if i < 0 {
		w.Mail = l.Say("page/mail-none")
		return w
	}

	switch o := mail.Organisations[i]; {
	case o.Wrong:
		w.Mail, w.Wrong = l.Say("page/mail-wrong", "address", o.Address), true
	case o.Address == "":
		w.Mail = l.Say("page/mail-stopped")
	case o.Sent == 0:
		w.Mail = l.Say("page/mail-soon", "address", o.Address)
	default:
		w.Mail = l.Say("page/mail-sent", "address", o.Address)
	}

	return w
}

// surveyAreas are the five areas in which the survey of 2025 reported its response rate.
var surveyAreas = func() *territory.Partition {
	built, err := territory.With()
	areas, ok := built.Named(territory.Macro5)
	if err != nil || !ok {
		panic("site: no partition " + territory.Macro5) // it is built in
	}
	return areas
}()

// regionArea returns the code of a region's area, or "".
func regionArea(region string) string {
	area, _ := surveyAreas.Of(region)
	return area.Code
}

// shareWithPercent writes a part of a whole with its percentage.
func shareWithPercent(l doc.Locale, part, whole uint64) string {
	return l.Say("page/ask-people", "n", groupThousands(l, part), "all", groupThousands(l, whole)) + " (" +
		formatTenths(l, questionnaire.Percent(int(part), int(whole))) + " %)"
}

// groupThousands writes a number with separators between thousands, from 10,000 on.
func groupThousands(l doc.Locale, number uint64) string {
	const fewest, digits = 10_000, 3
	text, separator := doc.Itoa(number), l.InLanguage(".", ",")
	for at := len(text) - digits; number >= fewest && at > 0; at -= digits {
		text = text[:at] + separator + text[at:]
	}
	return text
}

// formatTenths writes a percentage that is given in tenths, without its sign.
func formatTenths(l doc.Locale, tenths int) string {
	return l.Decimals(questionnaire.FormatPercent(tenths))
}

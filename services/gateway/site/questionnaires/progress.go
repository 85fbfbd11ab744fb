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
	// Begun reports that it stopped, to continue later.
	Begun bool
}

// surveyProgress returns the progress of a survey, or nil if people are asked. mail is the state of the invitations;
// nil for readers who may not see addresses.
func surveyProgress(
	loc doc.Locale, view *apiv1.QuestionnaireView, mail *peoplev1.InviteOrganisationsResponse,
) *Progress {
	if !asksOrganisations(view) {
		return nil
	}

	progress := &Progress{}
	var units []questionnaire.Unit
	for _, recipient := range view.Recipients {
		units = append(units, questionnaire.Unit{
			Area: recipient.Region, Answered: recipient.Answered, WithoutTerritory: recipient.WithoutTerritory,
			Residents: uint64(recipient.Residents),
		})
		if !recipient.Answered {
			progress.Waiting = append(progress.Waiting, waitingOrganisation(loc, recipient, mail))
		}
	}

	addLine := func(lines *[]ProgressLine, title string, inArea func(questionnaire.Unit) bool) {
		coverage := questionnaire.CoverageOf(units, inArea)
		line := ProgressLine{Area: title, Answered: shareWithPercent(loc, coverage.Answered, coverage.Listed)}
		if coverage.Residents > 0 {
			line.Covered = shareWithPercent(loc, coverage.Covered, coverage.Residents)
		}
		if coverage.Listed > 0 {
			*lines = append(*lines, line)
		}
	}

	addLine(&progress.Areas, loc.Say("page/ask-everywhere"), func(questionnaire.Unit) bool { return true })
	for _, area := range surveyAreas.Areas {
		addLine(&progress.Areas, loc.InLanguage(area.It, area.En), func(u questionnaire.Unit) bool {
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
		addLine(&progress.Regions, region, func(u questionnaire.Unit) bool { return u.Area == region })
	}

	progress.Open = view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	if progress.Open {
		progress.Reminders = reminderNote(loc, view, len(mail.GetOrganisations()) > 0)
	}

	return progress
}

// reminderNote says on which days Tavolo sends reminders by e-mail, or else on which a person should.
func reminderNote(loc doc.Locale, view *apiv1.QuestionnaireView, byMail bool) string {
	var days []string
	for _, day := range questionnaire.Reminders(view.OpenedAt.AsTime(), view.ClosesAt.AsTime()) {
		days = append(days, loc.Day(day))
	}

	switch {
	case len(days) == 0:
		return ""
	case byMail:
		return loc.Say("page/ask-reminders-sent", "days", strings.Join(days, ", "))
	}
	return loc.Say("page/ask-reminders", "days", strings.Join(days, ", "))
}

// waitingOrganisation returns an organisation that has not answered.
func waitingOrganisation(
	loc doc.Locale, recipient *apiv1.RecipientView, mail *peoplev1.InviteOrganisationsResponse,
) WaitingOrganisation {
	organisation := WaitingOrganisation{Name: recipient.Organisation, Begun: recipient.Begun}
	if mail == nil || !mail.Mail {
		return organisation
	}

	i := slices.IndexFunc(mail.Organisations, func(o *peoplev1.OrganisationMail) bool {
		return o.Respondent == recipient.Respondent
	})
	if i < 0 {
		organisation.Mail = loc.Say("page/mail-none")
		return organisation
	}

	switch mail := mail.Organisations[i]; {
	case mail.Wrong:
		organisation.Mail, organisation.Wrong = loc.Say("page/mail-wrong", "address", mail.Address), true
	case mail.Address == "":
		organisation.Mail = loc.Say("page/mail-stopped")
	case mail.Sent == 0:
		organisation.Mail = loc.Say("page/mail-soon", "address", mail.Address)
	default:
		organisation.Mail = loc.Say("page/mail-sent", "address", mail.Address)
	}

	return organisation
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
func shareWithPercent[T int | uint32 | uint64](loc doc.Locale, part, total T) string {
	share := loc.Say("page/ask-people", "n", groupThousands(loc, uint64(part)), "all", groupThousands(loc, uint64(total)))
	return share + " (" + formatTenths(loc, questionnaire.Percent(int(part), int(total))) + " %)"
}

// groupThousands writes a number with separators between thousands, from 10,000 on.
func groupThousands(loc doc.Locale, number uint64) string {
	const fewest, digits = 10_000, 3
	text, separator := doc.Itoa(number), loc.InLanguage(".", ",")
	for index := len(text) - digits; number >= fewest && index > 0; index -= digits {
		text = text[:index] + separator + text[index:]
	}
	return text
}

// formatTenths writes a percentage that is given in tenths, without its sign.
func formatTenths(loc doc.Locale, tenths int) string {
	return loc.Decimals(questionnaire.FormatPercent(tenths))
}

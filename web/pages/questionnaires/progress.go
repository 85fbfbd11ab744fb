package questionnaires

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// ResponseRates is the template data for the response rate of a survey of organisations, and the list of those that
// have not answered.
type ResponseRates struct {
	Areas, Regions []ProgressLine
	Waiting        []NonRespondent
	// Open reports whether organisations can still answer.
	Open bool
	// ReminderNote says on which days reminders are due.
	ReminderNote string
	// CanAdd is true if the viewer may add organisations to the survey and correct their email addresses.
	CanAdd      bool
	EnteredList string
}

// ProgressLine is one row of the progress table: an area, the share of its organisations that answered, and the share
// of its residents that those organisations serve.
type ProgressLine struct{ Area, Answered, Covered string }

// NonRespondent is an organisation that has not answered a survey yet.
type NonRespondent struct {
	Name string
	// MailStatus describes the delivery state of the email invitation.
	MailStatus string
	// Begun is true if the organisation saved a partial response.
	Begun bool
}

func surveyProgress(
	loc doc.Locale, view *apiv1.QuestionnaireView, invitations *peoplev1.InviteOrganisationsResponse,
) *ResponseRates {
	if !asksOrganisations(view) {
		return nil
	}

	progress := &ResponseRates{}
	var organisations []questionnaire.Unit
	for _, recipient := range view.Recipients {
		organisations = append(organisations, questionnaire.Unit{
			Area: recipient.Region, Answered: recipient.Answered, WithoutTerritory: recipient.WithoutTerritory,
			Residents: uint64(recipient.Residents),
		})
		if !recipient.Answered {
			progress.Waiting = append(progress.Waiting, describeNonRespondent(loc, recipient, invitations))
		}
	}

	progress.Open = view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	if !progress.Open && view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
		// After an anonymous survey has closed, it is no longer known which organisations answered.
		return &ResponseRates{Areas: anonymousAreaProgress(loc, view, organisations)}
	}

	progress.Areas = areaLines(loc, func(includes func(area string) bool) questionnaire.Coverage {
		return responsesInAreas(organisations, includes)
	})

	var regions []string
	for _, organisation := range organisations {
		if organisation.Area != "" && !slices.Contains(regions, organisation.Area) {
			regions = append(regions, organisation.Area)
		}
	}

	slices.Sort(regions)
	for _, region := range regions {
		coverage := questionnaire.CoverageOf(organisations, func(o questionnaire.Unit) bool { return o.Area == region })
		progress.Regions = appendResponseRate(loc, progress.Regions, region, coverage)
	}

	if progress.Open {
		invitedByMail := len(invitations.GetOrganisations()) > 0
		progress.ReminderNote = reminderNote(loc, view, invitedByMail)
	}

	return progress
}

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

func describeNonRespondent(
	loc doc.Locale, recipient *apiv1.RecipientView, invitations *peoplev1.InviteOrganisationsResponse,
) NonRespondent {
	organisation := NonRespondent{Name: recipient.Organisation, Begun: recipient.Begun}
	// Mail is false if the server cannot send email, or if the reader may not see the invitations.
	if !invitations.GetMail() {
		return organisation
	}

	i := slices.IndexFunc(invitations.Organisations, func(o *peoplev1.OrganisationMail) bool {
		return o.Respondent == recipient.Respondent
	})
	if i < 0 {
		organisation.MailStatus = loc.Say("page/mail-none")
		return organisation
	}

	switch invitation := invitations.Organisations[i]; {
	case invitation.Wrong:
		organisation.MailStatus = loc.Say("page/mail-wrong", "address", invitation.Address)
	case invitation.Address == "":
		organisation.MailStatus = loc.Say("page/mail-stopped")
	case !recipient.HasCode:
		organisation.MailStatus = loc.Say("page/mail-code-void", "address", invitation.Address)
	case invitation.Sent == 0:
		organisation.MailStatus = loc.Say("page/mail-soon", "address", invitation.Address)
	default:
		organisation.MailStatus = loc.Say("page/mail-sent", "address", invitation.Address)
	}

	return organisation
}

// anonymousAreaProgress uses the totals that were recorded at closing, because it is no longer known which
// organisations answered.
func anonymousAreaProgress(
	loc doc.Locale, view *apiv1.QuestionnaireView, organisations []questionnaire.Unit,
) (lines []ProgressLine) {
	if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
		return nil
	}
	if len(view.Areas) == 0 && view.Answered > 0 { // older versions and restored backups have no totals per area
		total := questionnaire.Coverage{Answered: int(view.Answered), Listed: len(organisations)}
		return appendResponseRate(loc, nil, loc.Say("page/ask-everywhere"), total)
	}

	return areaLines(loc, func(includes func(area string) bool) questionnaire.Coverage {
		coverage := responsesInAreas(organisations, includes) // supplies the denominators; the loop adds those who answered
		for _, turnout := range view.Areas {
			if includes(turnout.Area) {
				coverage.Answered += int(turnout.Answered)
				coverage.Covered += turnout.Residents
			}
		}
		return coverage
	})
}

// areaLines returns the rows of a survey's table of response rates: one for the whole country, and one per macro area
// (a group of regions). countIn must add up the responses from the areas that its argument accepts.
func areaLines(loc doc.Locale, countIn func(includes func(area string) bool) questionnaire.Coverage) []ProgressLine {
	nationalCounts := countIn(func(string) bool { return true })
	lines := appendResponseRate(loc, nil, loc.Say("page/ask-everywhere"), nationalCounts)
	for _, area := range questionnaire.Areas.Areas {
		areaCounts := countIn(func(code string) bool { return code == area.Code })
		lines = appendResponseRate(loc, lines, loc.InLanguage(area.It, area.En), areaCounts)
	}
	return lines
}

func responsesInAreas(organisations []questionnaire.Unit, includes func(area string) bool) questionnaire.Coverage {
	return questionnaire.CoverageOf(organisations, func(organisation questionnaire.Unit) bool {
		return includes(questionnaire.AreaCode(organisation.Area))
	})
}

func appendResponseRate(
	loc doc.Locale, lines []ProgressLine, area string, counts questionnaire.Coverage,
) []ProgressLine {
	if counts.Listed == 0 {
		return lines
	}

	line := ProgressLine{Area: area, Answered: shareWithPercent(loc, counts.Answered, counts.Listed)}
	if counts.Residents > 0 {
		line.Covered = shareWithPercent(loc, counts.Covered, counts.Residents)
	}
	return append(lines, line)
}

func shareWithPercent[T int | uint32 | uint64](loc doc.Locale, part, total T) string {
	share := loc.Say("page/ask-people", "n", groupThousands(loc, uint64(part)), "all", groupThousands(loc, uint64(total)))
	return share + " (" + formatTenths(loc, questionnaire.TenthsOfPercent(int(part), int(total))) + " %)"
}

// Numbers below 10,000 get no separator.
func groupThousands(loc doc.Locale, number uint64) string {
	const minGrouped, groupSize = 10_000, 3
	text, separator := doc.Itoa(number), loc.InLanguage(".", ",")
	if number < minGrouped {
		return text
	}
	for index := len(text) - groupSize; index > 0; index -= groupSize {
		text = text[:index] + separator + text[index:]
	}
	return text
}

// formatTenths formats a percentage that is given in tenths of a percent, without the % sign. For example, 125 gives
// "12.5".
func formatTenths(loc doc.Locale, tenths int) string {
	return loc.LocalizeDecimal(questionnaire.FormatPercent(tenths))
}

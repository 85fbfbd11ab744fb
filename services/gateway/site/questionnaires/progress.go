package questionnaires

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/site/doc"
)

// Progress is the template data for the response rate of a survey of organisations, and the list of those that have not
// answered.
type Progress struct {
	Areas, Regions []ProgressLine
	Waiting        []WaitingOrganisation
	// Open reports whether organisations can still answer.
	Open bool
	// ReminderNote says on which days reminders are due.
	ReminderNote string
	// CanAdd shows the form that adds organisations and corrects their email addresses. EnteredList is its input.
	CanAdd      bool
	EnteredList string
}

// ProgressLine is one row of the progress table: an area, the share of its organisations that answered, and the share
// of its residents that those organisations serve.
type ProgressLine struct{ Area, Answered, Covered string }

// WaitingOrganisation is an organisation that has not answered a survey yet.
type WaitingOrganisation struct {
	Name string
	// MailStatus describes the delivery state of the email invitation.
	MailStatus string
	// HasWrongAddress is true if the mail server reported that the organisation's address does not exist.
	HasWrongAddress bool
	// Begun is true if the organisation saved a partial response.
	Begun bool
}

// surveyProgress returns the response rates of a survey of organisations, or nil if the questionnaire is addressed to
// individuals. invitations is the delivery state of the emails, or nil if the reader may not see addresses.
func surveyProgress(
	loc doc.Locale, view *apiv1.QuestionnaireView, invitations *peoplev1.InviteOrganisationsResponse,
) *Progress {
	if !asksOrganisations(view) {
		return nil
	}

	progress := &Progress{}
	var organisations []questionnaire.Unit
	for _, recipient := range view.Recipients {
		organisations = append(organisations, questionnaire.Unit{
			Area: recipient.Region, Answered: recipient.Answered, WithoutTerritory: recipient.WithoutTerritory,
			Residents: uint64(recipient.Residents),
		})
		if !recipient.Answered {
			progress.Waiting = append(progress.Waiting, waitingOrganisation(loc, recipient, invitations))
		}
	}

	progress.Open = view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	if !progress.Open && view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
		// After an anonymous survey has closed, it is no longer known which organisations answered.
		return &Progress{Areas: anonymousAreaProgress(loc, view, organisations)}
	}

	progress.Areas = areaLines(loc, func(includes func(area string) bool) questionnaire.Coverage {
		return coverageInAreas(organisations, includes)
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
		progress.Regions = appendProgress(loc, progress.Regions, region, coverage)
	}

	if progress.Open {
		invitedByMail := len(invitations.GetOrganisations()) > 0
		progress.ReminderNote = reminderNote(loc, view, invitedByMail)
	}

	return progress
}

// reminderNote returns a sentence with the dates on which reminders are due, or "" if there are none. If byMail is
// true, the sentence says that Tavolo emails the reminders. Otherwise it says that a person should send them.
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

// waitingOrganisation builds the list entry for an organisation that has not answered. If the server sends email, the
// entry includes the delivery state of the invitation.
func waitingOrganisation(
	loc doc.Locale, recipient *apiv1.RecipientView, invitations *peoplev1.InviteOrganisationsResponse,
) WaitingOrganisation {
	organisation := WaitingOrganisation{Name: recipient.Organisation, Begun: recipient.Begun}
	if !invitations.GetMail() { // the server cannot send email, or the reader may not see the invitations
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
	case invitation.Wrong: // the address does not exist
		organisation.MailStatus = loc.Say("page/mail-wrong", "address", invitation.Address)
		organisation.HasWrongAddress = true
	case invitation.Address == "": // the organisation opted out of emails
		organisation.MailStatus = loc.Say("page/mail-stopped")
	case invitation.Sent == 0:
		organisation.MailStatus = loc.Say("page/mail-soon", "address", invitation.Address)
	default:
		organisation.MailStatus = loc.Say("page/mail-sent", "address", invitation.Address)
	}

	return organisation
}

// anonymousAreaProgress returns the response rates per geographic area of a closed anonymous survey. It uses the totals
// that were recorded at closing, because it is no longer known which organisations answered.
func anonymousAreaProgress(
	loc doc.Locale, view *apiv1.QuestionnaireView, organisations []questionnaire.Unit,
) (lines []ProgressLine) {
	if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
		return nil
	}
	if len(view.Areas) == 0 && view.Answered > 0 { // older versions and restored backups have no totals per area
		total := questionnaire.Coverage{Answered: int(view.Answered), Listed: len(organisations)}
		return appendProgress(loc, nil, loc.Say("page/ask-everywhere"), total)
	}

	return areaLines(loc, func(includes func(area string) bool) questionnaire.Coverage {
		coverage := coverageInAreas(organisations, includes) // supplies the denominators; the loop adds those who answered
		for _, turnout := range view.Areas {
			if includes(turnout.Area) {
				coverage.Answered += int(turnout.Answered)
				coverage.Covered += turnout.Residents
			}
		}
		return coverage
	})
}

// areaLines returns the rows of the progress table: one for the whole country and one per macro area (a group of
// regions). coverageOf takes a filter on area codes, and returns the response figures of the matching areas.
func areaLines(loc doc.Locale, coverageOf func(includes func(area string) bool) questionnaire.Coverage) []ProgressLine {
	nationwide := coverageOf(func(string) bool { return true })
	lines := appendProgress(loc, nil, loc.Say("page/ask-everywhere"), nationwide)
	for _, area := range questionnaire.Areas.Areas {
		inArea := coverageOf(func(code string) bool { return code == area.Code })
		lines = appendProgress(loc, lines, loc.InLanguage(area.It, area.En), inArea)
	}
	return lines
}

// coverageInAreas returns the response figures of the organisations in some macro areas (groups of regions). includes
// selects the areas by their code.
func coverageInAreas(organisations []questionnaire.Unit, includes func(area string) bool) questionnaire.Coverage {
	return questionnaire.CoverageOf(organisations, func(organisation questionnaire.Unit) bool {
		return includes(questionnaire.AreaCode(organisation.Area))
	})
}

// appendProgress appends a row with an area's response rate to the progress table. It skips an area without
// organisations.
func appendProgress(loc doc.Locale, lines []ProgressLine, title string, coverage questionnaire.Coverage) []ProgressLine {
	if coverage.Listed == 0 {
		return lines
	}

	line := ProgressLine{Area: title, Answered: shareWithPercent(loc, coverage.Answered, coverage.Listed)}
	if coverage.Residents > 0 { // also show the share of residents whom the responding organisations serve
		line.Covered = shareWithPercent(loc, coverage.Covered, coverage.Residents)
	}
	return append(lines, line)
}

// shareWithPercent formats a part of a total together with its percentage, as in "3 of 4 (75.0 %)".
func shareWithPercent[T int | uint32 | uint64](loc doc.Locale, part, total T) string {
	share := loc.Say("page/ask-people", "n", groupThousands(loc, uint64(part)), "all", groupThousands(loc, uint64(total)))
	return share + " (" + formatTenths(loc, questionnaire.TenthsOfPercent(int(part), int(total))) + " %)"
}

// groupThousands formats a number with the language's thousands separator. Numbers below 10,000 get no separator.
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
	return loc.Decimals(questionnaire.FormatPercent(tenths))
}

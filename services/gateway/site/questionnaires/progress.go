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

	progress.Open = view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	if !progress.Open && view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
		return &Progress{Areas: releasedAreas(loc, view, units)}
	}

	progress.Areas = areaLines(loc, func(includes func(area string) bool) questionnaire.Coverage {
		return coverageInAreas(units, includes)
	})

	var regions []string
	for _, u := range units {
		if u.Area != "" && !slices.Contains(regions, u.Area) {
			regions = append(regions, u.Area)
		}
	}

	slices.Sort(regions)
	for _, region := range regions {
		coverage := questionnaire.CoverageOf(units, func(u questionnaire.Unit) bool { return u.Area == region })
		progress.Regions = appendProgress(loc, progress.Regions, region, coverage)
	}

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

// releasedAreas returns the response rate and the coverage that the close of a survey without names has recorded.
// Which organisations answered is no longer known.
func releasedAreas(loc doc.Locale, view *apiv1.QuestionnaireView, units []questionnaire.Unit) (lines []ProgressLine) {
	if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
		return nil
	}
	if len(view.Areas) == 0 && view.Answered > 0 { // closed by an earlier version, or after a restore
		total := questionnaire.Coverage{Answered: int(view.Answered), Listed: len(units)}
		return appendProgress(loc, nil, loc.Say("page/ask-everywhere"), total)
	}

	return areaLines(loc, func(includes func(area string) bool) questionnaire.Coverage {
		coverage := coverageInAreas(units, includes)
		for _, turnout := range view.Areas {
			if includes(turnout.Area) {
				coverage.Answered += int(turnout.Answered)
				coverage.Covered += turnout.Residents
			}
		}
		return coverage
	})
}

// areaLines returns a line for all areas together, and one for each.
func areaLines(loc doc.Locale, coverage func(includes func(area string) bool) questionnaire.Coverage) []ProgressLine {
	lines := appendProgress(loc, nil, loc.Say("page/ask-everywhere"), coverage(func(string) bool { return true }))
	for _, area := range questionnaire.Areas.Areas {
		inArea := coverage(func(code string) bool { return code == area.Code })
		lines = appendProgress(loc, lines, loc.InLanguage(area.It, area.En), inArea)
	}
	return lines
}

func coverageInAreas(units []questionnaire.Unit, includes func(area string) bool) questionnaire.Coverage {
	return questionnaire.CoverageOf(units, func(u questionnaire.Unit) bool {
		return includes(questionnaire.AreaCode(u.Area))
	})
}

// appendProgress appends the line of an area, unless no organisation is listed there.
func appendProgress(loc doc.Locale, lines []ProgressLine, title string, c questionnaire.Coverage) []ProgressLine {
	if c.Listed == 0 {
		return lines
	}

	line := ProgressLine{Area: title, Answered: shareWithPercent(loc, c.Answered, c.Listed)}
	if c.Residents > 0 {
		line.Covered = shareWithPercent(loc, c.Covered, c.Residents)
	}
	return append(lines, line)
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

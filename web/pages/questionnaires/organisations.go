package questionnaires

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/textfile"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file parses the list of organisations that a research team pastes or uploads as the recipients of a survey.

// maxProblems is the maximum number of invalid rows for which an error message is shown.
const maxProblems = 20

// listErrorKeys maps each kind of error in a list of organisations to the translation key of its message.
var listErrorKeys = map[questionnaire.ListFault]string{
	questionnaire.NameMissing: "page/list-name", questionnaire.NameTwice: "page/list-twice",
	questionnaire.WrongAddress: "page/list-address", questionnaire.WrongRegion: "page/list-region",
	questionnaire.WrongResidents: "page/list-residents", questionnaire.WrongTerritory: "page/list-territory",
	questionnaire.ResidentsMissing: "page/list-no-residents", questionnaire.UnknownCell: "page/list-unknown",
	questionnaire.NameHasAddress: "page/list-name-address", questionnaire.OnlyName: "page/list-only-name",
	questionnaire.NameColumnMissing: "page/list-no-name-column", questionnaire.HeadingTwice: "page/list-heading-twice",
	questionnaire.PartOfResidents: "page/list-part-of-residents",
}

// maxListLines is the length, with empty lines, above which a list is refused without reading it.
const maxListLines = 20 * questionnaire.MostRecipients

func readOrganisations(loc doc.Locale, text string) (list []questionnaire.Listed, messages []string) {
	if lines := max(strings.Count(text, "\n"), strings.Count(text, "\r")); lines > maxListLines {
		return nil, []string{loc.Say("page/list-long", "n", lines, "most", questionnaire.MostRecipients)}
	}

	text = norm.NFC.String(text) // Macs store a letter and its accent separately
	list, problems := questionnaire.ReadList(slices.Collect(textfile.Rows(text)))
	for _, problem := range problems[:min(len(problems), maxProblems)] {
		message := loc.Say(listErrorKeys[problem.Fault], "row", problem.Row+1, "name", problem.Name, "found", problem.Found)
		messages = append(messages, message)
	}

	if hiddenCount := len(problems) - maxProblems; hiddenCount > 0 {
		messages = append(messages, loc.Say("page/list-more", "n", hiddenCount))
	}
	if slices.ContainsFunc(problems, concernsHeadings) {
		messages = append(messages, loc.Say("page/list-headings"))
	}
	if len(list) > questionnaire.MostRecipients {
		messages = append(messages, loc.Say("page/list-long", "n", len(list), "most", questionnaire.MostRecipients))
	}
	if len(messages) > 0 {
		return nil, messages
	}

	return list, nil
}

func concernsHeadings(problem questionnaire.ListProblem) bool {
	return slices.Contains([]questionnaire.ListFault{
		questionnaire.UnknownCell, questionnaire.NameColumnMissing, questionnaire.HeadingTwice,
	}, problem.Fault)
}

// sharedAddressWarnings returns a warning for each email address that several organisations share. Sharing is allowed,
// because one person may answer for two organisations, but it is often a copy-and-paste mistake.
func sharedAddressWarnings(loc doc.Locale, list []questionnaire.Listed) (warnings []string) {
	namesByAddress := map[string][]string{}
	for _, organisation := range list {
		address := strings.ToLower(organisation.Address)
		namesByAddress[address] = append(namesByAddress[address], organisation.Name)
	}

	for _, address := range slices.Sorted(maps.Keys(namesByAddress)) {
		if names := namesByAddress[address]; address != "" && len(names) > 1 {
			warnings = append(warnings, loc.Say("page/list-same-address", "names", strings.Join(names, ", ")))
		}
	}

	return warnings
}

func sameName(a, b string) bool {
	return strings.EqualFold(strings.Join(strings.Fields(a), " "), strings.Join(strings.Fields(b), " "))
}

func asksOrganisations(view *apiv1.QuestionnaireView) bool {
	isPerson := func(recipient *apiv1.RecipientView) bool { return recipient.Organisation == "" }
	return len(view.Recipients) > 0 && !slices.ContainsFunc(view.Recipients, isPerson)
}

// findDepartmentID returns "" unless exactly one department has the name. For a department that was merged into
// another, it returns the other's id.
func findDepartmentID(name string, departments []*apiv1.WorkspaceView) (id string) {
	for _, department := range departments {
		if sameName(department.Name, name) {
			if id != "" { // the name is ambiguous
				return ""
			}
			id = cmp.Or(department.MergedInto, department.Id)
		}
	}

	return id
}

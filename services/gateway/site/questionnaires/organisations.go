package questionnaires

import (
	"cmp"
	"encoding/csv"
	"maps"
	"slices"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// The list of organisations that a research team pastes or uploads, and who of them has answered.

// maxProblems is the number of wrong rows that a page lists.
const maxProblems = 20

// listFaults are the texts for wrong rows.
var listFaults = map[questionnaire.ListFault]string{
	questionnaire.NameMissing: "page/list-name", questionnaire.NameTwice: "page/list-twice",
	questionnaire.WrongAddress: "page/list-address", questionnaire.WrongRegion: "page/list-region",
	questionnaire.WrongResidents: "page/list-residents", questionnaire.WrongTerritory: "page/list-territory",
	questionnaire.ResidentsMissing: "page/list-no-residents", questionnaire.UnknownCell: "page/list-unknown",
	questionnaire.NameHasAddress: "page/list-name-address",
}

// readOrganisations reads a pasted list, one organisation a line. It returns either all organisations or the problems
// of the list.
func readOrganisations(loc doc.Locale, text string) (list []questionnaire.Listed, messages []string) {
	list, problems := questionnaire.ReadList(splitList(text))
	for _, p := range problems[:min(len(problems), maxProblems)] {
		messages = append(messages, loc.Say(listFaults[p.Fault], "row", p.Row+1, "name", p.Name, "found", p.Found))
	}

	if more := len(problems) - maxProblems; more > 0 {
		messages = append(messages, loc.Say("page/list-more", "n", more))
	}
	if len(list) > questionnaire.MostRecipients {
		messages = append(messages, loc.Say("page/list-long", "n", len(list), "most", questionnaire.MostRecipients))
	}
	if len(messages) > 0 {
		return nil, messages
	}

	return list, nil
}

// sharedAddresses warns of organisations with the same address. One person can answer for two, but often a row was
// copied.
func sharedAddresses(loc doc.Locale, list []questionnaire.Listed) (messages []string) {
	names := map[string][]string{}
	for _, o := range list {
		address := strings.ToLower(o.Address)
		names[address] = append(names[address], o.Name)
	}

	for _, address := range slices.Sorted(maps.Keys(names)) {
		if address != "" && len(names[address]) > 1 {
			messages = append(messages, loc.Say("page/list-same-address", "names", strings.Join(names[address], ", ")))
		}
	}

	return messages
}

// splitList splits pasted lines at tabs or semicolons, and at commas only if they separate addresses or headings. A
// name can contain a comma.
func splitList(text string) (rows [][]string) {
	separator := ';'
	switch {
	case strings.Contains(text, "\t"):
		separator = '\t'
	case strings.Contains(text, ";"):
	case strings.Contains(text, "@"):
		separator = ','
	}

	for line := range strings.Lines(text) {
		r := csv.NewReader(strings.NewReader(strings.TrimRight(line, "\r\n")))
		r.Comma, r.LazyQuotes, r.FieldsPerRecord = separator, true, -1
		cells, _ := r.Read() // an empty line has no cells
		rows = append(rows, cells)
	}

	return rows
}

// joinRows writes the rows of a table as lines that readOrganisations reads.
func joinRows(rows [][]string) string {
	var b strings.Builder
	for _, row := range rows {
		b.WriteString(strings.TrimRight(strings.Join(row, "\t"), "\t") + "\n")
	}
	return b.String()
}

// sameName reports whether two names of organisations differ only in capitals and spaces.
func sameName(a, b string) bool {
	return strings.EqualFold(strings.Join(strings.Fields(a), " "), strings.Join(strings.Fields(b), " "))
}

// asksOrganisations reports whether a questionnaire asks only organisations.
func asksOrganisations(view *apiv1.QuestionnaireView) bool {
	return len(view.Recipients) > 0 && !slices.ContainsFunc(view.Recipients, func(r *apiv1.RecipientView) bool {
		return r.Organisation == ""
	})
}

// matchWorkspace returns the department of this Tavolo with the name of an organisation, or "" if it is not clear.
func matchWorkspace(name string, departments []*apiv1.WorkspaceView) (id string) {
	for _, d := range departments {
		if sameName(d.Name, name) {
			if id != "" {
				return ""
			}
			id = cmp.Or(d.MergedInto, d.Id)
		}
	}

	return id
}

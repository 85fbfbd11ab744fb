package minutesdraft

import (
	"cmp"
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// readLoomioPoll builds the draft of a poll exported from Loomio, or returns nil if the rows are no such export.
// rows[start] is the row "poll". The poll's details, its options and one row per voter follow. If the options are not
// for, against and abstain, the draft has the question, the result and the voters, but no ballots.
func readLoomioPoll(rows [][]string, start int) *apiv1.ReadDocumentResponse {
	hasTitleKey := func(row []string) bool {
		return slices.ContainsFunc(row, func(key string) bool { return strings.EqualFold(key, "title") })
	}
	keyRow := start + slices.IndexFunc(rows[start:], hasTitleKey)
	valueRow := keyRow + 1
	if keyRow < start || valueRow >= len(rows) {
		return nil
	}

	details := map[string]string{}
	for i, key := range rows[keyRow] {
		details[foldedKey(key)] = stringAt(rows[valueRow], i)
	}
	title, line := details["title"], uint32(valueRow+1)
	if title == "" {
		return nil
	}

	decision := &apiv1.GuessedDecision{Words: title, Line: line}
	draft := &apiv1.ReadDocumentResponse{
		Title: &apiv1.Guess{Value: title, Line: line},
		Items: []*apiv1.GuessedItem{{Title: title, Line: line, Decisions: []*apiv1.GuessedDecision{decision}}},
	}
	if day := cmp.Or(firstDayIn(details["closed at"]), firstDayIn(details["created at"])); day != "" {
		draft.Day = &apiv1.Guess{Value: day, Line: line}
	}

	votesRow := slices.IndexFunc(rows, func(row []string) bool { return strings.EqualFold(stringAt(row, 0), "votes") })
	headingRow, lacksVoter := votesRow+1, false
	for i := headingRow + 1; votesRow >= 0 && i < len(rows); i++ {
		name, choices := parseLoomioVote(rows[headingRow], rows[i])
		if name == "" {
			lacksVoter = lacksVoter || len(choices) > 0
			continue
		}

		if len(choices) == 1 {
			ballot := &apiv1.GuessedBallot{Person: uint32(len(draft.People)), Choice: choices[0]}
			decision.How, decision.Ballots = apiv1.HowDecided_HOW_DECIDED_NAMED, append(decision.Ballots, ballot)
		}
		draft.People = append(draft.People, &apiv1.GuessedPerson{Name: name, Line: uint32(i + 1)})
	}

	if lacksVoter { // the other ballots would give wrong totals
		decision.How = apiv1.HowDecided_HOW_DECIDED_COUNTED
		decision.Ballots = nil
	}
	if result := details["outcome statement"]; result != "" && len(decision.Ballots) == 0 {
		decision.Words += ": " + result
	}
	return draft
}

func parseLoomioVote(headings, row []string) (name string, choices []eventv1.Choice) {
	for i, key := range headings {
		cell := stringAt(row, i)
		if foldedKey(key) == "voter name" {
			name = cell
		} else if choice, ok := parseBallot(key); ok && cell != "" && cell != "0" {
			choices = append(choices, choice)
		}
	}
	return name, choices
}

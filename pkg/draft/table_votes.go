package draft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// clearVotes has words that only stand for votes, shortVotes those that can also mean something else.
var clearVotes, shortVotes = map[string]eventv1.Choice{}, map[string]eventv1.Choice{}

func init() {
	add := func(to map[string]eventv1.Choice, c eventv1.Choice, words string) {
		for _, w := range strings.Fields(words) {
			to[w] = c
		}
	}
	add(clearVotes, eventv1.Choice_CHOICE_FOR, "favorevole favorevoli favor for agree accordo consent")
	add(clearVotes, eventv1.Choice_CHOICE_AGAINST,
		"contrario contraria contrari against disagree disaccordo block objection obiezione blocco")
	add(clearVotes, eventv1.Choice_CHOICE_ABSTAIN, "astenuto astenuta astenuti astensione abstain abstained abstention")
	add(shortVotes, eventv1.Choice_CHOICE_FOR, "f sì si s yes y ok true vero")
	add(shortVotes, eventv1.Choice_CHOICE_AGAINST, "c no n false falso")
	add(shortVotes, eventv1.Choice_CHOICE_ABSTAIN, "a")
}

// parseBallot reads a vote from a column heading or a cell that contains nothing else.
func parseBallot(cell string) (eventv1.Choice, bool) {
	cell = strings.ToLower(strings.Trim(cell, " .!"))
	if c, ok := clearVotes[cell]; ok {
		return c, true
	}
	c, ok := shortVotes[cell]
	return c, ok
}

// parseVote reads a vote from a cell. A single tick or cross is a vote for, and an empty box or a dash is no vote.
func parseVote(cell string) (eventv1.Choice, bool) {
	if c, ok := parseBallot(cell); ok {
		return c, true
	}
	bare := strings.ToLower(strings.Trim(cell, " ()[]"))
	return eventv1.Choice_CHOICE_FOR, bare != "" && strings.Trim(bare, "x"+ticks+"☒") == ""
}

var absentCell = lazy(`(?i)^\W*(?:assente|assenti|a\.?g\.?|ass\.?|absent|no|giustificat[oa]|0)\W*$`)

// readVotes returns an item for each column of votes. people has the index of the person in each row, or -1. A vote
// shows that a person was present.
func (t *table) readVotes(people []int) (items []*apiv1.GuessedItem) {
	voted, missing := map[int]bool{}, map[int]bool{}

	for i, c := range t.columns {
		if c.kind == columnChoice && (i == 0 || t.columns[i-1].kind != columnChoice || t.columns[i-1].group != c.group) {
			c = t.mergeChoices(i)
		}
		if c.kind != columnVote {
			continue
		}

		decision := t.readBallots(c, people, missing)
		for _, ballot := range decision.Ballots {
			voted[int(ballot.Person)] = true
		}
		if len(decision.Ballots) > 0 { // a column without any vote has other content
			items = append(items, &apiv1.GuessedItem{
				Title: strings.TrimRight(c.title, "?"), Line: decision.Line, Decisions: []*apiv1.GuessedDecision{decision},
			})
		}
	}

	for _, index := range people {
		if index < 0 {
			continue
		}

		person := t.draft.People[index]
		if voted[index] && person.Absent && !person.ByProxy {
			t.suggest(sentence{int(person.Line), person.Name})
		}
		person.Absent = !voted[index] && (person.Absent || missing[index]) || person.ByProxy
	}

	return items
}

// readBallots reads one column of votes, and adds the people whom it calls absent to missing.
func (t *table) readBallots(c *column, people []int, missing map[int]bool) *apiv1.GuessedDecision {
	decision := &apiv1.GuessedDecision{
		Words: c.title, Line: uint32(t.headLine()), How: apiv1.HowDecided_HOW_DECIDED_NAMED,
	}

	// Without "f" or "c" in the column, "a" may mean "assente" and not "astenuto".
	usesLetters := slices.ContainsFunc(c.cells, func(cell string) bool {
		return strings.EqualFold(cell, "f") || strings.EqualFold(cell, "c")
	})

	for row, person := range people {
		cell := c.cells[row]
		choice, ok := parseVote(cell)

		switch {
		case person < 0:
		case ok && (usesLetters || !strings.EqualFold(strings.Trim(cell, " ."), "a")):
			decision.Ballots = append(decision.Ballots, &apiv1.GuessedBallot{Person: uint32(person), Choice: choice})
		case absentCell().MatchString(cell) || absentHead().MatchString(cell):
			missing[person] = true
		case strings.Trim(cell, dashes+emptyBoxes+" ") != "":
			t.suggestInRow(row, t.draft.People[person].Name+": "+cell)
		}
	}

	return decision
}

// mergeChoices combines columns with ticks under "favorevole", "contrario" or "astenuto" into one column of votes.
func (t *table) mergeChoices(first int) *column {
	c := &column{kind: columnVote, title: t.columns[first].group, cells: make([]string, len(t.columns[first].cells))}
	words := map[eventv1.Choice]string{1: "for", 2: "against", 3: "abstain"}
	var heads []string
	for _, one := range t.columns[first:] {
		if one.kind != columnChoice || one.group != t.columns[first].group {
			break
		}
		heads = append(heads, one.title)
		for row, m := range one.marks {
			switch {
			case m != markYes:
			case c.cells[row] != "": // two answers are not a vote
				c.cells[row] += " + " + one.title
			default:
				c.cells[row] = words[one.choice]
			}
		}
	}
	if c.title == "" {
		c.title = strings.Join(heads, " / ")
	}
	return c
}

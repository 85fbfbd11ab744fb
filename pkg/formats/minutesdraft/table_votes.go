package minutesdraft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// unambiguousVotes maps the words that always mean a vote, such as "against", to their choice. ambiguousVotes maps the
// letters and words that can also mean something else, such as "a" or "yes".
var unambiguousVotes, ambiguousVotes = map[string]eventv1.Choice{}, map[string]eventv1.Choice{}

func init() {
	add := func(to map[string]eventv1.Choice, c eventv1.Choice, words string) {
		for w := range strings.FieldsSeq(words) {
			to[w] = c
		}
	}
	add(unambiguousVotes, eventv1.Choice_CHOICE_FOR, "favorevole favorevoli favor for agree accordo consent")
	add(unambiguousVotes, eventv1.Choice_CHOICE_AGAINST,
		"contrario contraria contrari against disagree disaccordo block objection obiezione blocco")
	add(unambiguousVotes, eventv1.Choice_CHOICE_ABSTAIN,
		"astenuto astenuta astenuti astensione abstain abstained abstention")
	add(ambiguousVotes, eventv1.Choice_CHOICE_FOR, "f si s yes y ok true vero")
	add(ambiguousVotes, eventv1.Choice_CHOICE_AGAINST, "c no n false falso")
	add(ambiguousVotes, eventv1.Choice_CHOICE_ABSTAIN, "a")
}

func parseBallot(cell string) (eventv1.Choice, bool) {
	cell = cellWord(cell)
	if c, ok := unambiguousVotes[cell]; ok {
		return c, true
	}
	c, ok := ambiguousVotes[cell]
	return c, ok
}

// parseVote returns the vote in a cell, if any. A tick or an X is a vote in favour; an empty box or a dash is none.
func parseVote(cell string) (eventv1.Choice, bool) {
	if c, ok := parseBallot(cell); ok {
		return c, true
	}
	bare := strings.ToLower(strings.Trim(cell, " ()[]"))
	return eventv1.Choice_CHOICE_FOR, bare != "" && strings.Trim(bare, "x"+ticks+"☒") == ""
}

// absentCellPattern matches a cell that only says that a person was absent, such as "ass." or "absent".
var absentCellPattern = lazy(`(?i)^\W*(?:assente|assenti|a\.?g\.?|ass\.?|absent|no|giustificat[oa]|0)\W*$`)

// vote returns the vote in a row of a column of votes, if any.
func (c *column) vote(row int) (eventv1.Choice, bool) {
	if cellWord(c.cells[row]) == "a" && !c.usesVoteInitials {
		return 0, false
	}
	return parseVote(c.cells[row])
}

func (c *column) saysAbsent(row int) bool {
	_, isVote := c.vote(row)
	return !isVote && (absentCellPattern().MatchString(c.cells[row]) || absentWordPattern().MatchString(c.cells[row]))
}

func (c *column) isUnclearVote(row int) bool {
	_, isVote := c.vote(row)
	return !isVote && !c.saysAbsent(row) && strings.Trim(c.cells[row], dashes+emptyBoxes+" ") != ""
}

func (t *tableReader) hasVoted(row int) bool {
	return slices.ContainsFunc(t.votes, func(c *column) bool {
		_, isVote := c.vote(row)
		return isVote
	})
}

// missedVotes reports whether a column of votes says that a person was absent, and no other has her vote.
func (t *tableReader) missedVotes(row int) bool {
	return !t.hasVoted(row) && slices.ContainsFunc(t.votes, func(c *column) bool { return c.saysAbsent(row) })
}

func (t *tableReader) voteColumns() (votes []*column) {
	for i, c := range t.columns {
		isAlreadyMerged := i > 0 && t.columns[i-1].kind == columnChoice && t.columns[i-1].upperHeading == c.upperHeading
		if c.kind == columnChoice && !isAlreadyMerged {
			c = t.mergeChoices(i)
		}
		if c.kind == columnVote {
			votes = append(votes, c)
		}
	}
	return votes
}

// readVotes returns an agenda item with a decision for each column of votes in a spreadsheet. The votes in a text, and
// those that are not all clear, are only offered. personByRow has each row's index in draft.People, or -1.
func (t *tableReader) readVotes(personByRow []int) (items []*apiv1.GuessedItem) {
	for _, c := range t.votes {
		switch ballots, isComplete := c.ballots(personByRow); {
		case isComplete && len(ballots) == 0: // a column without any vote has other content
		case !isComplete, t.isRunningText:
			t.voteParts[t.headingLine()] = append(t.voteParts[t.headingLine()], t.partsOfVote(c)...)
		default:
			decision := &apiv1.GuessedDecision{
				Words: c.heading, Line: uint32(t.headingLine()), How: apiv1.HowDecided_HOW_DECIDED_NAMED, Ballots: ballots,
			}
			items = append(items, &apiv1.GuessedItem{
				Title: strings.TrimRight(c.heading, "?"), Line: decision.Line, Decisions: []*apiv1.GuessedDecision{decision},
			})
		}
	}

	return items
}

// partsOfVote words a column of votes as minutes would: the question, and then who voted how.
func (t *tableReader) partsOfVote(c *column) []textPart {
	row := t.rows[t.headingRow]
	question := textPart{sentence: sentence{row.line, c.heading}, block: row, strength: clearSign}
	ballots := textPart{sentence: sentence{row.line, t.wordBallots(c)}, block: row, strength: clearSign, isBallots: true}

	if len(t.votes) == 1 && !mentionsTopic(newPhrase(strings.ToLower(c.heading))) { // such as "Voto"
		return []textPart{ballots}
	}
	ballots.continues = true
	return []textPart{question, ballots}
}

// wordBallots says only that people voted if a vote or its voter is unclear, because the others would give wrong totals.
func (t *tableReader) wordBallots(c *column) string {
	labels := []string{0: "Votazione", choiceFor: "Favorevoli", choiceAgainst: "Contrari", choiceAbstain: "Astenuti"}
	if t.isEnglish {
		labels = []string{0: "Votes", choiceFor: "In favour", choiceAgainst: "Against", choiceAbstain: "Abstained"}
	}

	voters := make([][]string, len(labels))
	for row := range c.cells {
		name := parseName(t.readPerson(row).Name)
		choice, isVote := c.vote(row)
		if (isVote && name == "") || (c.isUnclearVote(row) && name != "" && !totalRowPattern().MatchString(name)) {
			return labels[0]
		}
		if isVote {
			voters[choice] = append(voters[choice], name)
		}
	}

	var lists []string
	for choice, names := range voters {
		if names != nil {
			lists = append(lists, labels[choice]+": "+strings.Join(names, ", "))
		}
	}
	return strings.Join(lists, "; ")
}

// ballots returns the ballots of a column of votes. isComplete is false if a vote is unclear or its voter is not in the
// draft, because the remaining ballots would give wrong totals.
func (c *column) ballots(personByRow []int) (ballots []*apiv1.GuessedBallot, isComplete bool) {
	for row, person := range personByRow {
		switch choice, isVote := c.vote(row); {
		case isVote && person >= 0:
			ballots = append(ballots, &apiv1.GuessedBallot{Person: uint32(person), Choice: choice})
		case isVote, person >= 0 && c.isUnclearVote(row):
			return nil, false
		}
	}
	return ballots, true
}

// mergeChoices merges the adjacent columns for, against and abstain, from the index first on, into one vote column.
func (t *tableReader) mergeChoices(first int) *column {
	heading, rowCount := t.columns[first].upperHeading, len(t.columns[first].cells)
	merged := &column{kind: columnVote, heading: heading, cells: make([]string, rowCount)}
	choiceNames := map[eventv1.Choice]string{choiceFor: "for", choiceAgainst: "against", choiceAbstain: "abstain"}

	var headings []string
	for _, choiceColumn := range t.columns[first:] {
		if choiceColumn.kind != columnChoice || choiceColumn.upperHeading != t.columns[first].upperHeading {
			break
		}
		headings = append(headings, choiceColumn.heading)
		for row, m := range choiceColumn.marks {
			switch {
			case m == markNone, m == markNo:
			case m != markYes, merged.cells[row] != "": // other text, or a second tick, makes the vote unclear
				merged.cells[row] += "?"
			default:
				merged.cells[row] = choiceNames[choiceColumn.choice]
			}
		}
	}
	if merged.heading == "" {
		merged.heading = strings.Join(headings, " / ")
	}
	return merged
}

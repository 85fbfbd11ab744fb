package minutesdraft

import (
	"cmp"
	"errors"
	"strings"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/minutesfile"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	// minutesFilePattern matches the line that identifies a structured minutes file: "format: tavolo-minutes/1".
	minutesFilePattern = lazy(`(?m)^\s*["{]*format["']?:\s*["']?tavolo-minutes/1`)
	// unsupportedKeyPattern matches a YAML or JSON key whose value a draft cannot hold, such as "amendments:".
	unsupportedKeyPattern = lazy(`\b(?:text|rule|charter|acts|options|amendments|proxy|tally_by_constituency` +
		`|refused_because|admitted_because|disputes|lot)["']?:`)
)

// readMinutesFile converts a structured minutes file (see package minutesfile) into a draft. Lines that a draft cannot
// represent are listed in draft.Unused for the user to see. It returns nil if the data is not such a file.
func readMinutesFile(name string, data []byte, lines []string) (*apiv1.ReadDocumentResponse, error) {
	firstLines := strings.Join(lines[:min(len(lines), 20)], "\n")
	if !minutesFilePattern().MatchString(firstLines) {
		return nil, nil
	}
	file, err := minutesfile.Parse(name, data)
	if err != nil {
		return nil, explainParseError(err)
	}

	// The parser keeps no line numbers, so each value is looked up in the text.
	lastMatch := 0
	findLineNumber := func(value string) uint32 { // searches from the previous match, and wraps around
		for n := range lines {
			if index := (lastMatch + n) % len(lines); value != "" && strings.Contains(lines[index], value) {
				lastMatch = index
				return uint32(index + 1)
			}
		}
		return uint32(lastMatch + 1)
	}
	guess := func(value, searchText string) *apiv1.Guess {
		if value == "" {
			return nil
		}
		return &apiv1.Guess{Value: value, Line: findLineNumber(searchText)}
	}

	session, draft := file.Session, &apiv1.ReadDocumentResponse{Session: file.Initiative.ID + ":" + file.Session.ID}
	session.OpenedAt = session.OpenedAt.In(italy.Zone)
	if !session.ClosedAt.IsZero() {
		session.ClosedAt = session.ClosedAt.In(italy.Zone)
	}
	draft.Title, draft.Place = guess(session.Title, session.Title), guess(session.Place, session.Place)
	draft.Day = guess(italy.Day(session.OpenedAt), "opened_at")
	if !session.WholeDay {
		draft.From = guess(session.OpenedAt.Format("15:04"), "opened_at")
		if !session.ClosedAt.IsZero() {
			draft.Until = guess(session.ClosedAt.Format("15:04"), "closed_at")
		}
	}

	indexByID := map[string]uint32{}
	for _, participant := range file.Participants {
		converted := &apiv1.GuessedPerson{
			Name: cmp.Or(participant.Name, participant.ID), Line: findLineNumber(participant.ID),
			Constituency: string(participant.Constituency), Absent: participant.Absent, Excused: participant.Excused,
			WithoutSay: participant.Guest,
		}
		for _, appointed := range participant.Appointed {
			office := eventv1.Office_value["OFFICE_"+strings.ToUpper(string(appointed))]
			converted.Offices = append(converted.Offices, eventv1.Office(office))
		}
		indexByID[participant.ID] = uint32(len(draft.People))
		draft.People = append(draft.People, converted)
	}
	if session.PresentCount != nil {
		unnamedAttendees := int64(0)
		for _, n := range *session.PresentCount {
			unnamedAttendees += n
		}
		draft.Present = uint32(countVoters(draft)) + uint32(unnamedAttendees)
	}

	for _, fileItem := range file.Items {
		item := &apiv1.GuessedItem{Title: fileItem.Title, Line: findLineNumber(fileItem.ID)}
		for _, decision := range fileItem.Decisions {
			item.Decisions = append(item.Decisions, convertDecision(&decision, indexByID, findLineNumber(decision.ID)))
		}
		draft.Items = append(draft.Items, item)
	}

	for n, text := range lines {
		if unsupportedKeyPattern().MatchString(text) {
			draft.Unused = append(draft.Unused, &apiv1.UnusedText{Line: uint32(n + 1), Words: strings.TrimSpace(text)})
		}
	}
	return draft, nil
}

func explainParseError(err error) error {
	var problems minutesfile.Problems
	if errors.As(err, &problems) && len(problems) > 0 && problems[0].Line > 0 {
		return mistakeInLine(problems[0].Line)
	}
	return errBroken
}

func convertDecision(decision *minutesfile.Decision, indexByID map[string]uint32, line uint32) *apiv1.GuessedDecision {
	converted := &apiv1.GuessedDecision{Words: decision.Question, Line: line}
	outcome := decision.StatedOutcome
	for _, voter := range decision.Electorate {
		if voter.Ballot != "" {
			choice := eventv1.Choice_value["CHOICE_"+strings.ToUpper(string(voter.Ballot))]
			ballot := &apiv1.GuessedBallot{Person: indexByID[voter.Participant], Choice: eventv1.Choice(choice)}
			converted.Ballots = append(converted.Ballots, ballot)
		}
	}

	switch {
	case decision.ClaimedConsensus:
		converted.How, outcome = apiv1.HowDecided_HOW_DECIDED_AGREED, decision.ClaimedOutcome
	case decision.Tally != nil:
		converted.How = apiv1.HowDecided_HOW_DECIDED_COUNTED
		converted.Tally = &eventv1.Tally{
			For: uint64(decision.Tally.For), Against: uint64(decision.Tally.Against),
			Abstain: uint64(decision.Tally.Abstain), AbstainUnknown: decision.Tally.AbstainUnknown,
		}
	case len(converted.Ballots) > 0:
		converted.How = apiv1.HowDecided_HOW_DECIDED_NAMED
	}
	converted.Outcome = eventv1.Outcome(eventv1.Outcome_value["OUTCOME_"+strings.ToUpper(string(outcome))])
	return converted
}

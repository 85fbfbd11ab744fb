package minutesfile

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file converts the sources (questionnaires and focus groups) of a minutes file to commands.
// record_sources_export.go converts them back.

// protoByReply converts a group's verdict on questionnaire results from its minutes form to its protobuf form.
var protoByReply = map[Reply]eventv1.AnswerReply{
	ReplyAccepted: eventv1.AnswerReply_ANSWER_REPLY_YES,
	ReplyPartly:   eventv1.AnswerReply_ANSWER_REPLY_PARTLY,
	ReplyRefused:  eventv1.AnswerReply_ANSWER_REPLY_NO,
}

// syncSources compares an agenda item's questionnaires and focus groups (sources) in the file with those in the event
// log. If they differ, it adds a StateSources command, which sets the item's imported sources. item is the file's
// version and recorded is the log's version. Read-only sources (FixedSources) are ignored.
func (p *importPlan) syncSources(item, recorded Item, path string) {
	newSetSourcesCommand := func(sources []Source) *commandv1.StateSources {
		command := &commandv1.StateSources{Workspace: p.workspaceID(), Item: p.itemID(item.ID), Session: p.sessionID()}
		for _, source := range sources {
			// Skip the sources that were run in Tavolo or imported with another session.
			if !slices.Contains(p.baseline.FixedSources[item.ID], source.ID) {
				command.Sources = append(command.Sources, p.sourceCommand(&source))
			}
		}
		return command
	}

	fromFile, fromLog := newSetSourcesCommand(item.Sources), newSetSourcesCommand(recorded.Sources)
	if !proto.Equal(fromFile, fromLog) {
		p.add(path, p.openedAt, fromFile)
	}
}

func (p *importPlan) sourcesForDecision(item *Item, d *Decision) *eventv1.SourcesConsulted {
	sources := item.sourcesFor(d)
	if len(sources) == 0 {
		return nil
	}

	slices.SortFunc(sources, func(a, b Source) int { return strings.Compare(a.ID, b.ID) })
	event := &eventv1.SourcesConsulted{}
	for _, s := range sources {
		event.Sources = append(event.Sources, p.responseCounts(&s))
	}

	return event
}

// correctedSources returns the file's list of the questionnaires and focus groups that informed d, if it differs from
// the recorded list. Otherwise it returns nil.
func (p *importPlan) correctedSources(
	item *Item, d *Decision, recorded *eventv1.SourcesConsulted,
) *eventv1.SourcesConsulted {
	sourcesInFile := p.sourcesForDecision(item, d)
	isNew := func(source *eventv1.ConsultedSource) bool { return !containsSource(recorded.GetSources(), source) }
	addsSource := slices.ContainsFunc(sourcesInFile.GetSources(), isNew)

	// Older versions exported files without sources, so for a live vote a missing source is not a change. An added
	// source is a change. The ledger service will reject that change, because the vote was live.
	wasLiveVote := slices.Contains(p.baseline.HeldHere, d.ID)
	switch {
	case proto.Equal(sourcesInFile, recorded), !addsSource && wasLiveVote:
		return nil
	case sourcesInFile == nil:
		return &eventv1.SourcesConsulted{}
	}

	return sourcesInFile
}

func withSources(steps []Step, sources *eventv1.SourcesConsulted) []Step {
	for _, step := range steps {
		if openVoting := step.Command.GetOpenVoting(); openVoting != nil {
			openVoting.Sources = sources
		}
	}
	return steps
}

// sourceCommand masks small counts in the same way as the ledger service does, so that importing the same file again
// finds no difference.
func (p *importPlan) sourceCommand(source *Source) *commandv1.NewSource {
	command := &commandv1.NewSource{
		People: p.responseCounts(source), Title: plaintext(source.Title), ClosedAt: source.ClosedOn.noonTimestamp(),
	}
	for i, fileQuestion := range source.Questions {
		question := &commandv1.NewQuestion{Kind: fileQuestion.kind(), Text: plaintext(fileQuestion.Text)}
		for _, option := range fileQuestion.Options {
			question.Options = append(question.Options, &commandv1.NewOption{Title: plaintext(option.Title)})
		}

		maskedCounts := fileQuestion.maskedResult(i, fileQuestion.respondentCount(source))
		if maskedCounts != nil {
			command.Results = append(command.Results, maskedCounts)
		} else if question.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
			// A file marks a rating scale only by its counts, so a scale without counts would be exported as free text.
			// Record it as free text too, so that the import and the export agree.
			question.Kind = eventv1.QuestionKind_QUESTION_KIND_TEXT
		}

		command.Questions = append(command.Questions, question)
	}

	if reply := source.Reply; reply != nil {
		command.Reply = &commandv1.NewReply{
			Reply: protoByReply[reply.Outcome], Text: plaintext(reply.Text),
			Due: string(reply.Due), At: reply.GivenOn.noonTimestamp(),
		}
	}

	return command
}

// responseCounts says how many people of each constituency were asked and answered in a questionnaire or focus group.
func (p *importPlan) responseCounts(source *Source) *eventv1.ConsultedSource {
	message := &eventv1.ConsultedSource{
		FromMinutes: true, Answered: uint32(source.Answered.Total), Complete: source.hasFullBreakdown(),
	}
	fullID := p.file.Initiative.ID + ":" + source.ID
	if source.Kind == SourceFocusGroup { // the event log treats a focus group as a session
		message.Session = fullID
	} else {
		message.Questionnaire = fullID
	}

	var employeesInvited, employeesResponding int64
	if employed := source.EmployedUsers; employed != nil {
		employeesInvited = employed.Asked
		if employed.Answered != nil && message.Complete {
			employeesResponding = *employed.Answered
		}
	}

	answeredCounts := source.AnsweredAtLeast
	if source.Answered.By != nil {
		answeredCounts = &source.Answered.By
	}

	message.Asked = constituencyCounts(source.Asked, employeesInvited)
	message.AnsweredBy = constituencyCounts(answeredCounts, employeesResponding)
	message.Respondents = translateIDs(p.pseudonyms, source.Respondents)

	return message
}

func constituencyCounts(headCount *HeadCount, employedUsers int64) (counts []*eventv1.ConstituencyCount) {
	people := headCountMap(headCount)
	for _, code := range slices.Sorted(maps.Keys(people)) {
		entry := &eventv1.ConstituencyCount{Constituency: code, People: people[code]}
		if Constituency(code) == ConstituencyUser {
			entry.Employed = uint32(employedUsers)
		}
		counts = append(counts, entry)
	}

	return counts
}

func (q *SourceQuestion) kind() eventv1.QuestionKind {
	switch {
	case len(q.Ratings) > 0:
		return eventv1.QuestionKind_QUESTION_KIND_SCALE
	case q.Several:
		return eventv1.QuestionKind_QUESTION_KIND_SEVERAL
	case len(q.Options) > 0:
		return eventv1.QuestionKind_QUESTION_KIND_ONE
	}

	return eventv1.QuestionKind_QUESTION_KIND_TEXT
}

// maskedResult returns the question's answer counts, after masking those that could identify a respondent. It returns
// nil if no counts may be published. index is the question's position in its questionnaire.
func (q *SourceQuestion) maskedResult(index int, respondents int64) *eventv1.QuestionResult {
	question := questionnaire.Outline(index, q.kind(), len(q.Options))
	result := &eventv1.QuestionResult{Answered: uint32(respondents)}
	for i, count := range q.counts() {
		people := max(count, 0) // the constants for hidden counts, such as AlmostAll, are negative; use 0
		optionCount := &eventv1.OptionCount{Option: question.Options[i].Code, People: uint32(people)}
		if count == AlmostAll {
			optionCount.Bound = eventv1.CountBound_COUNT_BOUND_ALMOST_ALL
		}
		result.Counts = append(result.Counts, optionCount)
	}

	return question.ReleaseTotal(result)
}

// noonTimestamp returns 12:00 Italian time on the day, which events use when the time of day is unknown. It returns nil
// for an empty Day.
func (d Day) noonTimestamp() *timestamppb.Timestamp {
	day, err := italy.ParseDay(string(d))
	if err != nil {
		return nil
	}
	return timestamppb.New(noon(day))
}

func itemPath(index int) string { return "items[" + strconv.Itoa(index) + "]" }

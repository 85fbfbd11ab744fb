package demo

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/importer"
	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/locale"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// commandBuilder converts the demo scenario into the commands that the group's members would have sent during a year.
type commandBuilder struct {
	scenario
	calendar
	language   Language
	pseudonyms map[string]string // by name

	clock    time.Time // the time at which the next command occurs
	commands []*commandv1.Command
	// itemCount is the number of agenda items so far. The id of each new item is derived from it.
	itemCount int
	// steps holds the steps of the requests so far, and tasks their tasks in the order of their numbers.
	steps []stepOfRequest
	tasks []task
}

const (
	week        = 7 * 24 * time.Hour
	meetingHour = 15 // the hour in UTC at which meetings start, which is late afternoon in Italy
	// commandInterval is the simulated time between two commands. It is chosen so that a meeting lasts about an hour.
	commandInterval = 2 * time.Minute
)

const houseRulesID = Initiative + ":regole"

// text wraps a plaintext string for a command.
var text = importer.ClearText

func optionalText(words string) *commandv1.Text {
	if words == "" {
		return nil
	}
	return text(words)
}

func (b *commandBuilder) buildCommands() []*commandv1.Command {
	b.createGroup()
	for i, meeting := range b.Meetings {
		b.holdMeeting(i, meeting)
	}

	b.answerAsDirector(0)
	b.clock = b.meetingTime(1)
	b.prepareMeeting(len(b.Meetings), b.meetingTime(-1), b.Next)
	b.openQuestionnaire()

	return b.commands
}

// addAs appends a command that the named person sends, and advances the clock. If name is "", the facilitator sends the
// command.
func (b *commandBuilder) addAs(name string, body proto.Message) {
	command := commandv1.NewCommand(body)
	command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	if name != "" {
		command.Actor = &eventv1.Actor{Participant: b.pseudonyms[name], Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	}

	command.OccurredAt = timestamppb.New(b.clock)
	b.clock = b.clock.Add(commandInterval)
	b.commands = append(b.commands, command)
}

func (b *commandBuilder) addAsFacilitator(bodies ...proto.Message) {
	for _, body := range bodies {
		b.addAs("", body)
	}
}

// dateInWeeks returns "" for 0.
func (b *commandBuilder) dateInWeeks(weeks int) string {
	if weeks == 0 {
		return ""
	}
	return b.meetingTime(-weeks).Format(time.DateOnly)
}

func sessionID(meetingIndex int) string { return fmt.Sprint(Initiative, ":s", meetingIndex+1) }

func (b *commandBuilder) meetingTitle(startsAt time.Time) string {
	return b.Title + ", " + locale.DayAndMonth(string(b.language), startsAt)
}

func (b *commandBuilder) createGroup() {
	b.clock = b.meetingTime(b.Meetings[0].WeeksAgo).Add(-2 * week)
	b.addAsFacilitator(
		&commandv1.FoundWorkspace{Workspace: Workspace, Name: text(b.Department), Region: b.Region},
		b.writeNotice(),
		&commandv1.OpenInitiative{
			Workspace: Workspace, Initiative: Initiative, Title: text(b.Group),
			Scope: eventv1.Scope_SCOPE_AREA, Area: eventv1.Area_AREA_REHABILITATION, Stage: eventv1.Stage_STAGE_DELIVER,
		},
	)
	b.enrol(founders)
	b.addAsFacilitator(
		&commandv1.SetPublication{Workspace: Workspace, Initiative: Initiative, Public: true},
		&commandv1.SetStandingRule{
			Workspace: Workspace, Initiative: Initiative, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT},
			LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		},
		&commandv1.NameManagement{
			Workspace: Workspace, Initiative: Initiative, Participant: new(b.pseudonyms[b.Director]),
		},
	)
}

func (b *commandBuilder) prepareMeeting(meetingIndex int, startsAt time.Time, items []agendaItem) (ids []string) {
	for _, item := range items {
		b.itemCount++
		id := fmt.Sprint(Initiative, ":p", b.itemCount)
		ids = append(ids, id)

		b.addAs(item.By, &commandv1.ProposeItem{
			Workspace: Workspace, Item: id, Title: text(item.Title), ProposedBy: b.pseudonyms[item.By], Minutes: 20,
		})
		b.addAsFacilitator(&commandv1.AdmitItem{
			Workspace: Workspace, Item: id, Reason: text(b.Reason),
		})
	}

	b.addAsFacilitator(
		&commandv1.PrepareSession{
			Workspace: Workspace, Session: sessionID(meetingIndex), Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
			Title: text(b.meetingTitle(startsAt)), Place: text(b.Place), StartsAt: timestamppb.New(startsAt), Minutes: 90,
		},
		&commandv1.SetAgenda{Workspace: Workspace, Session: sessionID(meetingIndex), Items: ids},
	)

	return ids
}

func (b *commandBuilder) holdMeeting(meetingIndex int, m meeting) {
	session, startsAt := sessionID(meetingIndex), b.meetingTime(m.WeeksAgo)
	b.answerAsDirector(m.WeeksAgo)
	b.clock = b.meetingTime(m.WeeksAgo + 1)
	itemIDs := b.prepareMeeting(meetingIndex, startsAt, m.Items)
	b.enrol(m.WeeksAgo)

	var attendance []*eventv1.ParticipantSeated
	present := b.attendees(m)
	for _, name := range present {
		attendance = append(attendance, &eventv1.ParticipantSeated{Participant: b.pseudonyms[name]})
	}

	b.clock = startsAt
	b.addAsFacilitator(
		&commandv1.OpenSession{Workspace: Workspace, Session: session},
		&commandv1.SeatParticipants{Workspace: Workspace, Session: session, Seats: attendance},
	)

	b.reportSteps(session, m.WeeksAgo)
	b.reportTasks(session, m.WeeksAgo)

	decisionID := func(i int) string { return fmt.Sprint(session, ":d", i+1) }
	for i, item := range m.Items {
		if item.AdoptsHouseRules {
			b.writeHouseRules(itemIDs[i])
		}

		b.discuss(session, itemIDs[i], item)
		b.takeNotes(session, itemIDs[i], item)
		outcome := decisionID(i)
		if item.Question != "" {
			b.vote(outcome, itemIDs[i], item, present)
		} else if !b.recordOutcome(session, outcome, itemIDs[i], item) {
			outcome = ""
		}
		if item.AdoptsHouseRules {
			b.publishHouseRules(outcome)
		}

		b.assignTasks(session, itemIDs[i], outcome, item.Tasks)
		for _, step := range item.Steps {
			b.steps = append(b.steps, stepOfRequest{step, outcome})
		}
		b.reportSteps(session, m.WeeksAgo) // an answer on the spot
	}
	b.addAsFacilitator(&commandv1.CloseSession{Workspace: Workspace, Session: session})
	// Approve the previous meeting's minutes. This follows CloseSession so that the approval gets this meeting's date.
	if meetingIndex > 0 {
		b.addAsFacilitator(&commandv1.AdoptMinutes{
			Workspace: Workspace, Session: sessionID(meetingIndex - 1), InSession: session,
			Read: &commandv1.MinutesRead{Sequence: math.MaxUint64}, // the script is built before the log has sequences
		})
	}

	for i, item := range m.Items {
		b.answerAgreement(decisionID(i), item, meetingIndex == len(b.Meetings)-1)
	}
}

func (b *commandBuilder) discuss(session, itemID string, item agendaItem) {
	if len(item.Words) == 0 {
		return
	}

	speakers := slices.Sorted(maps.Keys(item.Words))
	otherSpeakers := slices.DeleteFunc(speakers, func(name string) bool { return name == item.By })
	proposerFirst := append([]string{item.By}, otherSpeakers...)
	for _, name := range proposerFirst {
		b.addAs(name, &commandv1.RecordContributions{
			Workspace: Workspace, Session: session, Item: itemID, Contributions: []*commandv1.Contribution{{
				By: b.pseudonyms[name], Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT,
				Seconds: 90, Text: text(item.Words[name]),
			}},
		})
	}
}

func (b *commandBuilder) vote(decision, itemID string, item agendaItem, voters []string) {
	b.addAsFacilitator(&commandv1.PoseDecision{
		Workspace: Workspace, Decision: decision, Item: itemID, Question: text(item.Question),
	})

	charter := &commandv1.WriteCharter{Workspace: Workspace, Decision: decision, Charter: &eventv1.Charter{
		Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Ratification: eventv1.Ratification_RATIFICATION_NONE,
		Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}, Matter: item.matter(),
	}}
	if item.Amended != "" {
		charter.Charter.Rule.Method = eventv1.Method_METHOD_CONSENT
	}
	if len(item.VotingSides) > 0 {
		charter.Charter.Electorate.Constituencies = item.VotingSides
		voters = slices.DeleteFunc(slices.Clone(voters), func(name string) bool {
			return !slices.Contains(item.VotingSides, b.side(name))
		})
	}

	b.addAsFacilitator(charter, &commandv1.OpenVoting{Workspace: Workspace, Decision: decision})
	if item.Amended != "" {
		b.amend(decision, item)
	}

	b.castBallots(decision, item, voters)
	b.addAsFacilitator(&commandv1.CloseVoting{Workspace: Workspace, Decision: decision})
}

// castBallots lets each voter use her phone. The note-taker enters the hands of those without one, with her own ballot.
func (b *commandBuilder) castBallots(decision string, item agendaItem, voters []string) {
	ballotsOf := func(names ...string) *commandv1.CastBallots {
		command := &commandv1.CastBallots{Workspace: Workspace, Decision: decision}
		for _, name := range names {
			ballot := &eventv1.BallotCast{Participant: b.pseudonyms[name], Choice: eventv1.Choice_CHOICE_FOR}
			if slices.Contains(item.Against, name) {
				ballot.Choice = eventv1.Choice_CHOICE_AGAINST
			}
			command.Ballots = append(command.Ballots, ballot)
		}
		return command
	}

	hands := slices.DeleteFunc(slices.Clone(voters), func(name string) bool { return !b.lacksPhone(name) })
	for _, name := range voters {
		switch {
		case name == b.NoteTaker:
			b.addAsNoteTaker(ballotsOf(append(hands, name)...))
		case !b.lacksPhone(name):
			b.addAs(name, ballotsOf(name))
		}
	}
}

func (b *commandBuilder) amend(decision string, item agendaItem) {
	objector := b.pseudonyms[item.Objection.By]
	b.addAs(item.Objection.By, &commandv1.RecordAct{
		Workspace: Workspace, Decision: decision, Reason: text(item.Objection.Text),
		Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, By: objector, Objector: objector},
	})
	b.addAsFacilitator(
		&commandv1.AmendProposal{Workspace: Workspace, Decision: decision, Text: text(item.Amended), Objector: objector},
		&commandv1.BeginRound{Workspace: Workspace, Decision: decision, Round: eventv1.Round_ROUND_CONSENT},
	)
}

func (b *commandBuilder) writeHouseRules(itemID string) {
	b.addAsFacilitator(&commandv1.CreateJointDocument{
		Workspace: Workspace, Jointdocument: houseRulesID, Title: text(b.HouseRules.Title),
	})
	for i, passage := range b.HouseRules.Passages {
		author := b.pseudonyms[passage.By]
		b.addAs(passage.By, &commandv1.WritePassage{
			Workspace: Workspace, Jointdocument: houseRulesID, Text: text(passage.Text), By: author,
		})
		b.addAs(passage.By, &commandv1.TablePassage{
			Workspace: Workspace, Jointdocument: houseRulesID, Passage: uint32(i + 1), Item: itemID, By: author,
		})
	}
}

func (b *commandBuilder) publishHouseRules(decision string) {
	lastChange := uint32(len(b.HouseRules.Passages))
	b.addAsFacilitator(&commandv1.PublishVersion{
		Workspace: Workspace, Jointdocument: houseRulesID, Change: lastChange, Decisions: []string{decision},
	})
}

func (b *commandBuilder) openQuestionnaire() {
	const id = Initiative + ":pranzo"
	open := &commandv1.OpenQuestionnaire{
		Workspace: Workspace, Questionnaire: id, Title: text(b.Questionnaire.Title),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		ClosesAt: timestamppb.New(b.meetingTime(-2)),
	}
	for _, question := range b.Questionnaire.Questions {
		newQuestion := &commandv1.NewQuestion{Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: text(question.Text)}
		for _, option := range question.Options {
			newQuestion.Options = append(newQuestion.Options, &commandv1.NewOption{Title: text(option)})
		}
		open.Questions = append(open.Questions, newQuestion)
	}
	b.addAsFacilitator(open)

	for i, name := range b.Questionnaire.Answered {
		answers := &commandv1.SubmitAnswers{Workspace: Workspace, Questionnaire: id, Respondent: b.pseudonyms[name]}
		for j, question := range b.Questionnaire.Questions {
			option := strconv.Itoa(i%len(question.Options) + 1)
			answers.Answers = append(answers.Answers, &commandv1.GivenAnswer{
				Question: fmt.Sprint("q", j+1), Options: []string{option}, By: b.pseudonyms[name],
			})
		}
		b.addAs(name, answers)
	}
}

func (s scenario) writeNotice() *commandv1.WriteNotice {
	command := &commandv1.WriteNotice{Workspace: Workspace}
	for _, part := range workspace.NoticeParts() {
		if _, code := catalogue.EnumCode(part); s.Notice[code] != "" {
			command.Entries = append(command.Entries, &commandv1.NoticeEntry{Part: part, Value: text(s.Notice[code])})
		}
	}
	return command
}

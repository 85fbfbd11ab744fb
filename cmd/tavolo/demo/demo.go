// Package demo creates the second example department of `tavolo serve --demo`. The department has one invented group,
// which mostly asks and advises, with a recent year of meetings. For `--tour` it also translates both departments, and
// signs four of their people in.
package demo

import (
	"context"
	_ "embed"
	"fmt"
	"time"
	"uuid"

	"github.com/nats-io/nats.go"
	"go.yaml.in/yaml/v3"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/sealing"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// ExampleWorkspace is the id of the first demo department, which has the example minutes.
const ExampleWorkspace = "dsm-esempio"

const (
	Workspace  = "dsm-valle"
	Initiative = "casa"
)

//go:embed year.yaml
var yearFile []byte

// scenario is the invented history of the demo group, as read from year.yaml. It names people by their first names.
type scenario struct {
	Department, Region, Group string
	// Every meeting has the same Title and Place, and admits its items for the same Reason.
	Title, Place, Reason string
	// People maps each constituency (stakeholder group) to the first names of its members.
	People map[string][]string
	// WithoutPhone lists the people who send no command, and get the last short ids. Scripts use the demo's ids and
	// the numbers of its commits, which stay the same if a new person is listed here.
	WithoutPhone []string `yaml:"withoutPhone"`
	// HideSide lists the people who do not show their side to the group.
	HideSide []string `yaml:"hideSide"`
	// FirstMeeting has those who joined late, and LastMeeting those who stopped coming, with that meeting's WeeksAgo.
	FirstMeeting map[string]int `yaml:"firstMeeting"`
	LastMeeting  map[string]int `yaml:"lastMeeting"`
	NoteTaker    string         `yaml:"noteTaker"`
	// Director answers for the management, and attends no meeting.
	Director string
	// Notice has the entries of the privacy notice, by eventv1.NoticePart in lower case, without its prefix.
	Notice   map[string]string
	Meetings []meeting
	// Next lists the agenda items of the demo group's next meeting.
	Next          []agendaItem
	Questionnaire questionnaire
	HouseRules    houseRules `yaml:"houseRules"`
}

// meeting is a past meeting in year.yaml. Absent lists the members who did not attend.
type meeting struct {
	WeeksAgo int `yaml:"weeksAgo"`
	Absent   []string
	Items    []agendaItem
}

// agendaItem is a topic in year.yaml, with its notes and its outcome. By is the name of the person who proposed it.
type agendaItem struct {
	Title, By string
	Words     map[string]string // what each person said, by name
	Notes     []string
	// An item ends with one of these: what the group agreed or asked for, what its proposer asked alone, what the
	// management decided after hearing the group or without, or a question that is put to the vote. Without any of them
	// it is postponed.
	Agreed, Asked, Heard, Told, Question string
	AskedAlone                           string `yaml:"askedAlone"`
	// Matter is an eventv1.Matter in lower case, without its prefix. A request to another body has none.
	Matter string
	// To is the body that is asked, if it is not the management.
	To string
	// Steps say what became of a request.
	Steps []step
	Tasks []task
	// Confirmed and Denied list the members who say whether the agreement happened as recorded.
	Confirmed, Denied []string
	// Amended is the reworded question after a member has objected. If it is set, the demo shows a decision by consent
	// (passed when nobody objects) instead of a majority vote.
	Amended   string
	Objection struct{ By, Text string }
	// VotingSides are the only constituencies that have a vote. If it is empty, everyone who is present has one.
	VotingSides []string `yaml:"votingSides"`
	// Against lists the people who vote against. The other voters are in favour.
	Against []string
	// AdoptsHouseRules marks the item whose decision adopts the group's code of conduct, a jointly written document.
	AdoptsHouseRules bool `yaml:"adoptsHouseRules"`
}

// step is one step in the life of a request. The meeting of that week writes it down, unless the director gives it.
type step struct {
	WeeksAgo int `yaml:"weeksAgo"`
	// Step is a FollowUpStep in lower case, without its prefix.
	Step, Reason string
	ByDirector   bool `yaml:"byDirector"`
	DueInWeeks   int  `yaml:"dueInWeeks"` // from today; 0 means no day
}

// task belongs to its item's outcome, if there is one. It stays open unless the meeting of DoneWeeksAgo ends it.
type task struct {
	Text         string
	By           []string
	DueInWeeks   int `yaml:"dueInWeeks"` // from today; 0 means no day
	DoneWeeksAgo int `yaml:"doneWeeksAgo"`
}

// questionnaire is a sample questionnaire that is still accepting answers when the demo starts.
type questionnaire struct {
	Title     string
	Questions []struct {
		Text    string
		Options []string
	}
	Answered []string
}

// houseRules is the demo group's code of conduct. Each passage is written by one member.
type houseRules struct {
	Title    string
	Passages []struct{ By, Text string }
}

// Record creates the demo department by sending the commands for a year of meetings before now. If the department
// already exists, Record records nothing.
func Record(ctx context.Context, nc *nats.Conn, now time.Time, language Language) error {
	year, err := language.Translate(yearFile)
	if err != nil {
		return err
	}

	builder := commandBuilder{language: language}
	if err := yaml.Unmarshal(year, &builder.scenario); err != nil {
		return err
	}
	builder.calendar = newCalendar(now, builder.Meetings)

	names := builder.names()
	request := &peoplev1.EnrolRequest{Workspace: Workspace, Initiative: Initiative}
	for i := range names {
		request.Refs = append(request.Refs, shortID(i))
	}
	enrolled, err := bus.Call(ctx, nc, peoplecall.Enrol, request)
	if err != nil {
		return err
	}

	builder.pseudonyms = map[string]string{}
	for i, name := range names {
		builder.pseudonyms[name] = enrolled.Participants[i]
	}

	for _, command := range builder.buildCommands() {
		err := send(ctx, nc, command)
		if decider.CodeOf(err) == "workspace/already-founded" {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%T: %w", command.Of, err)
		}
	}

	return nil
}

func send(ctx context.Context, nc *nats.Conn, command *commandv1.Command) error {
	command.Id = uuid.NewV7().String()
	if err := sealing.Seal(ctx, nc, Workspace, command); err != nil {
		return err
	}

	_, err := bus.Call(ctx, nc, ledgercall.Commands(Workspace), &commandv1.CommandBatch{
		Commands: []*commandv1.Command{command},
	})
	return err
}

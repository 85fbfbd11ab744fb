package aggregate_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func byPerson(body proto.Message) proto.Message { return hoursAgo(firstHours, body) }

func byProgram(body proto.Message) proto.Message {
	cmd := hoursAgo(firstHours, body)
	cmd.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_OPERATOR}
	return cmd
}

func TestOnlyAProgramsVoteLeavesAnOpenMeeting(t *testing.T) {
	t.Parallel()
	type steps = []proto.Message
	pose := &commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason}
	amend := &commandv1.AmendProposal{Workspace: "dsm", Decision: d1, Text: reason}
	strike := &commandv1.StrikeDecision{Workspace: "dsm", Decision: d1, Reason: reason}
	task := &commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Session: first, Text: reason}
	title := &commandv1.DescribeItem{Workspace: "dsm", Item: "csm:i1", InSession: first, Title: reason}
	correct := &commandv1.CorrectDecision{Workspace: "dsm", Decision: d1, Reason: reason, Steps: []*commandv1.Command{
		hoursAgo(firstHours, pose), hoursAgo(firstHours, openVoting), hoursAgo(firstHours, closeVoting),
	}}
	release := byProgram(&commandv1.ReleaseVote{Workspace: "dsm", Decision: d1})
	open, end, agree := byProgram(openVoting), byProgram(closeVoting), byProgram(agreement(groupDecides))

	for name, test := range map[string]struct {
		openedByPerson, earlierVersion bool
		steps                          steps
		waits, needsConfirmation       bool
	}{
		"a program's vote":     {steps: steps{byProgram(pose), open, end}},
		"closed by a person":   {steps: steps{byProgram(pose), open, byPerson(closeVoting)}, needsConfirmation: true},
		"beside notes":         {steps: steps{byPerson(noteOn("csm:i1", "a")), byProgram(pose), open, end}, needsConfirmation: true},
		"posed by a person":    {steps: steps{byPerson(pose), open, end}, waits: true, needsConfirmation: true},
		"amended by a person":  {steps: steps{byProgram(pose), byPerson(amend), open, end}, waits: true, needsConfirmation: true},
		"a person's meeting":   {openedByPerson: true, steps: steps{byProgram(pose), open, end}, waits: true, needsConfirmation: true},
		"an agreement":         {steps: steps{agree, release}, waits: true},
		"an earlier agreement": {earlierVersion: true, steps: steps{agree}, waits: true, needsConfirmation: true},
		"published earlier":    {earlierVersion: true, steps: steps{byPerson(pose), open, end, release}, needsConfirmation: true},
		"beside a task":        {steps: steps{byPerson(task), agree}, waits: true, needsConfirmation: true},
		"beside a new title":   {steps: steps{byPerson(title), agree}, waits: true, needsConfirmation: true},
		"corrected by it":      {steps: steps{byProgram(pose), open, end, byProgram(correct)}},
		"corrected by a person": {
			steps: steps{byProgram(pose), open, end, byPerson(correct)}, waits: true, needsConfirmation: true,
		},
		"struck and posed anew": {
			steps: steps{byProgram(pose), open, end, byProgram(strike), byPerson(pose), open, end}, waits: true, needsConfirmation: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			e, opener := plannedEvenings(t), byProgram
			if e.isEarlierVersion = test.earlierVersion; test.openedByPerson {
				opener = byPerson
			}
			e.must(opener(opening(first)), byProgram(arrival("p1", "u1", "u2")))
			e.must(test.steps...)

			if got := e.vote().WordingWaits(e.meeting(first)); got != test.waits {
				t.Errorf("the wording waits: %t, want %t", got, test.waits)
			}

			want := confirmed
			want.Unconfirmed = test.needsConfirmation
			e.must(endIfIdle())
			e.wantEnd(firstHours, want)
		})
	}
}

func TestCommandIDBelongsToOneMethod(t *testing.T) {
	t.Parallel()
	methods := (&commandv1.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("of").Fields()
	used := commandv1.NewCommand(closeVoting).Method()

	vote := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: d1})
	for _, commit := range []*eventv1.Commit{{Id: "of 1.1.0", Version: 1}, {Id: "used", Version: 2, Method: used}} {
		if err := vote.Apply(commit.Version, commit); err != nil {
			t.Fatal(err)
		}
	}

	for i := range methods.Len() {
		for _, id := range []string{"of 1.1.0", "used", "new"} {
			cmd := &commandv1.Command{Id: id}
			cmd.ProtoReflect().Mutable(methods.Get(i))
			err := vote.CheckCommandID(cmd)
			if want := id == "used" && cmd.GetCloseVoting() == nil; (err != nil) != want {
				t.Errorf("%s under the id %q: error %v, want a refusal: %t", methods.Get(i).Name(), id, err, want)
			} else if want {
				decidertest.Answer{T: t, Err: err}.Refused("command/id-reused")
			}
		}
	}
}

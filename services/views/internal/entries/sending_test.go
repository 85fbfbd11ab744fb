package entries

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func sendLetter(id string) proto.Message {
	return live(&commandv1.SendLetter{
		Workspace: "dsm", Initiative: "csm", Letter: id, Requests: []string{viewstest.FirstDecisionID},
	})
}

func takeBackLetter(id string) proto.Message {
	return live(&commandv1.TakeBackLetter{Workspace: "dsm", Initiative: "csm", Letter: id})
}

func TestFeedEntries_TellOfASending(t *testing.T) {
	t.Parallel()

	const id, second = viewstest.FirstDecisionID, "csm:s2"
	const sent, takenBack = "sent waiting", "sending_taken_back unsent"
	reword := func() proto.Message {
		command := askManagement().(*commandv1.Command)
		command.GetRecordAgreement().Wording = viewstest.Sealed("other words")
		command.GetRecordAgreement().Corrects = true
		return command
	}

	type commands = []proto.Message
	for name, test := range map[string]struct {
		steps           commands
		atOnce, atClose []string
	}{
		"a letter": {steps: commands{sendLetter("l1")}, atOnce: []string{sent}},
		"a letter that is taken back, and another": {
			steps:  commands{sendLetter("l1"), takeBackLetter("l1"), sendLetter("l2")},
			atOnce: []string{sent, takenBack, sent},
		},
		"a later letter with new words": {
			steps:  commands{sendLetter("l1"), reword(), sendLetter("l2")},
			atOnce: []string{sent, "corrected waiting", sent},
		},
		"a letter, and a line of news": {steps: commands{sendLetter("l1"), report("", notYet)}, atOnce: []string{sent}},
		"a letter, and a no": {
			steps:  commands{sendLetter("l1"), report("", no)},
			atOnce: []string{sent, "reversed refused"},
		},
		"a program says so": {
			steps:  commands{&commandv1.RequestConfirmation{Workspace: "dsm", Decision: id, Sent: true}},
			atOnce: []string{sent},
		},
		"a program names who answers": {
			steps:  commands{&commandv1.RequestConfirmation{Workspace: "dsm", Decision: id, Confirmer: "p1"}},
			atOnce: []string{sent},
		},
		"a meeting writes it down": {steps: commands{report(second, handedOver)}, atClose: []string{sent}},
		"a meeting undoes it":      {steps: commands{report(second, handedOver), undo(second, handedOver)}},
		"a meeting also has the answer": {
			steps:   commands{report(second, handedOver), report(second, yes)},
			atClose: []string{"followed_up accepted"},
		},
		"the group is public again": {
			steps:  commands{viewstest.Publish(false), sendLetter("l1"), viewstest.Publish(true)},
			atOnce: []string{sent},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			expectEntriesInNextMeeting(t, test.steps, test.atOnce, test.atClose)
		})
	}
}

// expectEntriesInNextMeeting sends steps while the meeting "csm:s2" is open, after a request of the meeting before.
func expectEntriesInNextMeeting(t *testing.T, steps []proto.Message, atOnce, atClose []string) {
	t.Helper()

	const second = "csm:s2"
	server := publicMeeting(t)
	server.UseSideEffects()
	server.Do(askManagement(), closeMeeting("csm:s1"),
		&commandv1.PrepareSession{Workspace: "dsm", Session: second},
		&commandv1.OpenSession{Workspace: "dsm", Session: second})

	server.Do(steps...)
	want := slices.Concat([]string{"recorded unsent"}, atOnce)
	viewstest.Equal(t, "entries during the next meeting", kindsAndLabels(server), want)

	server.Do(closeMeeting(second))
	viewstest.Equal(t, "entries after it", kindsAndLabels(server), slices.Concat(want, atClose))
	expectSameAfterRebuild(t, server)
}

// A rebuild must add no entry behind a subscriber's cursor, and later commits must not make up for it.
func TestFeedEntries_OmitASendingOfAnEarlierVersion(t *testing.T) {
	t.Parallel()

	server := publicMeeting(t)
	server.UseSideEffects()
	server.UseFeedRules(3)
	server.Do(askManagement(), closeMeeting("csm:s1"), sendLetter("l1"), takeBackLetter("l1"), sendLetter("l2"))

	server.UseFeedRules(eventv1.LatestFeedRules)
	server.Do(report("", notYet), viewstest.Publish(false), viewstest.Publish(true))

	viewstest.Equal(t, "entries", kindsAndLabels(server), []string{"recorded unsent"})
	expectSameAfterRebuild(t, server)
}

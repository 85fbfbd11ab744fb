package entries

import (
	"testing"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/views/internal/viewstest"
)

func eraseWording() proto.Message {
	return &commandv1.ForgetWording{
		Workspace: "dsm", Initiative: "csm", Wordings: []string{"77"}, Reason: viewstest.Sealed("r"),
		Keys: [][]byte{[]byte("w")}, Decisions: []string{viewstest.FirstDecisionID},
	}
}

func TestFeedEntries_TellOfAnErasure(t *testing.T) {
	t.Parallel()

	const second = "csm:s2"
	type commands = []proto.Message
	for name, test := range map[string]struct {
		steps           commands
		atOnce, atClose []string
	}{
		"a published wording": {steps: commands{eraseWording()}, atOnce: []string{"text_erased unsent"}},
		"the group is public again": {
			steps:  commands{viewstest.Publish(false), eraseWording(), viewstest.Publish(true)},
			atOnce: []string{"text_erased unsent"},
		},
		"it hides no sending": {
			steps:  commands{viewstest.Publish(false), sendLetter("l1"), eraseWording(), viewstest.Publish(true)},
			atOnce: []string{"sent waiting"},
		},
		"it gives away no step of an open meeting": {
			steps:   commands{report(second, yes), eraseWording()},
			atClose: []string{"followed_up accepted"},
		},
		"the meeting undoes its step": {
			steps:   commands{report(second, yes), eraseWording(), undo(second, yes)},
			atClose: []string{"text_erased unsent"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			expectEntriesInNextMeeting(t, test.steps, test.atOnce, test.atClose)
		})
	}
}

func TestFeedEntries_OmitAnErasureBeforeThePublication(t *testing.T) {
	t.Parallel()

	server := publicMeeting(t)
	server.UseSideEffects()
	server.Do(askManagement(), eraseWording(), closeMeeting("csm:s1"))

	viewstest.Equal(t, "entries", kindsAndLabels(server), []string{"recorded unsent"})
}

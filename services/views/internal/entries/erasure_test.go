package entries

import (
	"encoding/hex"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/views/internal/personal"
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
			atOnce: []string{"sent waiting", "text_erased waiting"},
		},
		"it gives away no step of an open meeting": {
			steps:   commands{report(second, yes), eraseWording()},
			atClose: []string{"followed_up accepted", "text_erased accepted"},
		},
		"a later step tells it too": {
			steps:   commands{report(second, handedOver), eraseWording(), report(second, yes)},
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

func TestErasure_NamesTheDecisionsWhoseEntriesShowTheText(t *testing.T) {
	t.Parallel()

	const second = "csm:s2"
	because := func(key string, step *commandv1.RecordFollowUp) proto.Message {
		step.Reason = viewstest.Sealed(key)
		return step
	}

	type commands = []proto.Message
	for name, test := range map[string]struct {
		steps commands
		want  []string
	}{
		"a published reason": {commands{because("a", report("", no))}, []string{viewstest.FirstDecisionID}},
		"an open meeting has replaced it": {
			commands{because("a", report("", no)), because("b", report(second, yes))}, []string{viewstest.FirstDecisionID},
		},
		"a later entry has replaced it": {
			commands{because("a", report("", no)), because("b", report("", yes))}, []string{viewstest.FirstDecisionID},
		},
		"no entry showed it": {commands{because("a", report("", notYet)), because("b", report("", notYet))}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := viewstest.Meeting(t, Endpoints, personal.Endpoints)
			server.Do(viewstest.Publish(true), askManagement(), closeMeeting("csm:s1"),
				&commandv1.PrepareSession{Workspace: "dsm", Session: second},
				&commandv1.OpenSession{Workspace: "dsm", Session: second})
			server.Do(test.steps...)

			wording := hex.EncodeToString(viewstest.Sealed("a").GetSealed().KeyId)
			found := viewstest.Call(server, query.WordingKeys,
				&apiv1.WordingKeysRequest{Workspace: "dsm", Initiative: "csm", Wordings: []string{wording}})
			viewstest.Equal(t, "decisions", found.Decisions, test.want)
		})
	}
}

package entries

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/feed"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

const (
	handedOver = eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT
	yes        = eventv1.FollowUpStep_FOLLOW_UP_STEP_YES
	inPart     = eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART
	no         = eventv1.FollowUpStep_FOLLOW_UP_STEP_NO
	notYet     = eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET
	stopped    = eventv1.FollowUpStep_FOLLOW_UP_STEP_STOPPED_WAITING
	done       = eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE
)

func report(session string, step eventv1.FollowUpStep) *commandv1.RecordFollowUp {
	return &commandv1.RecordFollowUp{Workspace: "dsm", Decision: viewstest.FirstDecisionID, InSession: session, Step: step}
}

func undo(session string, step eventv1.FollowUpStep) *commandv1.RecordFollowUp {
	command := report(session, step)
	command.Undo = true
	return command
}

func closeMeeting(id string) proto.Message {
	return &commandv1.CloseSession{Workspace: "dsm", Session: id}
}

func publicMeeting(t *testing.T) *viewstest.Server {
	server := viewstest.Meeting(t, features...)
	server.ServePeople("A bus on Saturdays")
	server.Do(viewstest.Publish(true))
	return server
}

// live keeps an outcome from counting as imported, which would not wait for its meeting.
func live(body proto.Message) proto.Message {
	return decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, body)
}

func askManagement() proto.Message {
	return live(&commandv1.RecordAgreement{
		Workspace: "dsm", Decision: viewstest.FirstDecisionID, Item: "csm:i1", Wording: viewstest.Sealed("w"),
		LastWord: eventv1.LastWord_LAST_WORD_ADVICE,
	})
}

func kindsAndLabels(server *viewstest.Server) (result []string) {
	for _, entry := range releasedEntries(server) {
		kind := strings.ToLower(strings.TrimPrefix(entry.Kind.String(), "ENTRY_KIND_"))
		result = append(result, kind+" "+entry.Summary.Label)
	}
	return result
}

func TestFeedEntries_TellWhatRemainsOfAMeetingsSteps(t *testing.T) {
	t.Parallel()

	const second = "csm:s2"
	ownAnswer := viewstest.As("p1", &commandv1.AnswerConfirmation{
		Workspace: "dsm", Decision: viewstest.FirstDecisionID, Step: inPart, Reason: viewstest.Sealed("r"),
	})
	type commands = []proto.Message
	for name, test := range map[string]struct {
		steps           commands
		atOnce, atClose []string
	}{
		"a slip":        {steps: commands{report(second, no), undo(second, no)}},
		"not yet":       {steps: commands{report(second, notYet), report("", notYet)}},
		"a wrong tap":   {commands{report(second, no), report(second, inPart)}, nil, []string{"followed_up accepted_in_part"}},
		"a refusal":     {commands{report(second, no), report("", notYet)}, nil, []string{"reversed refused"}},
		"yes and done":  {commands{report(second, yes), report(second, done)}, nil, []string{"followed_up done"}},
		"no more wait":  {commands{report(second, stopped)}, nil, []string{"followed_up unanswered"}},
		"taken back":    {commands{report("", yes), undo("", yes)}, []string{"followed_up accepted", "corrected waiting"}, nil},
		"replaced":      {commands{report("", yes), report(second, no)}, []string{"followed_up accepted"}, []string{"corrected refused"}},
		"their own":     {commands{report(second, no), ownAnswer}, []string{"followed_up accepted_in_part"}, nil},
		"they correct":  {commands{report("", no), ownAnswer}, []string{"reversed refused", "corrected accepted_in_part"}, nil},
		"arrives later": {commands{ownAnswer, report(second, no)}, []string{"followed_up accepted_in_part"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := publicMeeting(t)
			server.Do(askManagement(), report("csm:s1", handedOver), closeMeeting("csm:s1"),
				&commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", Participant: new("p1")},
				&commandv1.PrepareSession{Workspace: "dsm", Session: second},
				&commandv1.OpenSession{Workspace: "dsm", Session: second})

			server.Do(test.steps...)
			want := slices.Concat([]string{"recorded waiting"}, test.atOnce)
			viewstest.Equal(t, "entries during the meeting", kindsAndLabels(server), want)

			server.Do(closeMeeting(second))
			viewstest.Equal(t, "entries after it", kindsAndLabels(server), slices.Concat(want, test.atClose))

			before := releasedEntries(server)
			server.OpenStore(t.TempDir())
			viewstest.Equal(t, "entries after a rebuild", releasedEntries(server), before)
		})
	}
}

func TestFeedEntries_ReopeningCorrectsNoMinutes(t *testing.T) {
	t.Parallel()

	server, own := publicMeeting(t), askManagement().(*commandv1.Command)
	own.GetRecordAgreement().LastWord = eventv1.LastWord_LAST_WORD_GROUP
	server.Do(own, closeMeeting("csm:s1"), report("", done), report("", notYet))

	headline, _, _ := strings.Cut(feed.Title("en", releasedEntries(server)[2]), ":")
	viewstest.Equal(t, "headline", headline, "Correction (Decided)")
}

func TestFeedEntries_TellOfALongWaitOnce(t *testing.T) {
	t.Parallel()

	server := publicMeeting(t)
	server.Do(askManagement(), closeMeeting("csm:s1"), report("", handedOver))
	server.Now = server.Now.Add(decision.LongWait)
	server.Do(&commandv1.NoteMissedDeadline{Workspace: "dsm", Decision: viewstest.FirstDecisionID, LongWait: true},
		report("", notYet), viewstest.Publish(false), viewstest.Publish(true))

	viewstest.Equal(t, "entries", kindsAndLabels(server), []string{"recorded unsent", "sent waiting", "waited_long waiting"})
}

func TestFeedEntries_HaveAMembersRequestWithoutRoles(t *testing.T) {
	t.Parallel()

	server := publicMeeting(t)
	ask := func(id string, replace bool) proto.Message {
		return live(&commandv1.RecordMemberRequest{
			Workspace: "dsm", Decision: id, Item: "csm:i1", Wording: viewstest.Sealed("w"), By: "u1", Replace: replace,
		})
	}
	server.Do(ask(viewstest.FirstDecisionID, false), ask(viewstest.FirstDecisionID, true), report("csm:s1", inPart),
		ask("csm:s1:slip", false), &commandv1.TakeBackOutcome{Workspace: "dsm", Decision: "csm:s1:slip"})
	viewstest.Equal(t, "entries during the meeting", kindsAndLabels(server), nil)

	server.Do(closeMeeting("csm:s1"))
	viewstest.Equal(t, "entries", kindsAndLabels(server), []string{"recorded accepted_in_part"})

	entry := releasedEntries(server)[0]
	if entry.Summary.Kind != "member_request" || entry.Question == "" || !entry.Became[0].InPart {
		t.Errorf("entry = %v, want a member's request with its wording, granted in part", entry)
	}
	if len(entry.Roles) > 0 || entry.Figures != nil || strings.Contains(entry.String(), "u1") {
		t.Errorf("entry = %v, want no role, figure, outcome or person", entry)
	}
}

func TestFeedEntries_DateAnAnswerWhenItWasGiven(t *testing.T) {
	t.Parallel()

	server := publicMeeting(t)
	server.Do(askManagement(), closeMeeting("csm:s1"))
	answer := report("", yes)
	answer.Day = italy.DayAfter(server.Now, 3)
	server.Now = server.Now.AddDate(0, 0, 20)
	server.Do(live(answer))

	entry := releasedEntries(server)[1]
	viewstest.Equal(t, "day of the entry", italy.Day(entry.OccurredAt.AsTime()), answer.Day)
}

package publishing

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/testkit/testclock"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// recordRequests records two meetings of a public group, and leaves the second open.
func recordRequests(server *NodeServer) {
	const ws, first, second, item = "dsm", "g:s1", "g:s2", "g:i"
	ada, bruno := NewID(), NewID()
	conn, err := server.Node.Dial(bus.Operator)
	if err != nil {
		server.T.Fatal(err)
	}
	server.Room = &bench.Meeting{Workspace: ws, Conn: conn}

	send := func(daysAgo int, bodies ...proto.Message) {
		for _, body := range bodies {
			command := commandv1.NewCommand(body)
			command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
			command.OccurredAt = timestamppb.New(testclock.Now().AddDate(0, 0, -daysAgo))
			if _, err := server.Room.Send(server.T.Context(), command); err != nil {
				server.T.Fatalf("%v: %v", body, err)
			}
		}
	}
	agree := func(id, wording string, lastWord eventv1.LastWord) *commandv1.RecordAgreement {
		return &commandv1.RecordAgreement{
			Workspace: ws, Decision: first + ":" + id, Item: item, Wording: ClearText(wording), LastWord: lastWord,
		}
	}
	report := func(id, session string, step eventv1.FollowUpStep, reason *commandv1.Text) proto.Message {
		return &commandv1.RecordFollowUp{Workspace: ws, Decision: first + ":" + id, InSession: session, Step: step, Reason: reason}
	}

	council := agree("bench", "A bench at the stop", eventv1.LastWord_LAST_WORD_ADVICE)
	council.OtherBody = ClearText("the town council")
	send(250, &commandv1.FoundWorkspace{Workspace: ws, Name: ClearText("DSM Nord")},
		&commandv1.OpenInitiative{Workspace: ws, Initiative: "g", Title: ClearText("Girasole")},
		&commandv1.SetPublication{Workspace: ws, Initiative: "g", Public: true, WithPast: true},
		&commandv1.EnrolParticipants{Workspace: ws, Initiative: "g", Enrolments: []*commandv1.Enrolment{
			{Participant: ada, Constituency: "user", Name: ClearText("Ada Selva")}, {Participant: bruno, Constituency: "user"},
		}},
		&commandv1.PrepareSession{Workspace: ws, Session: first}, &commandv1.ProposeItem{Workspace: ws, Item: item},
		&commandv1.SetAgenda{Workspace: ws, Session: first, Items: []string{item}},
		&commandv1.OpenSession{Workspace: ws, Session: first},
		&commandv1.SeatParticipants{Workspace: ws, Session: first, Seats: []*eventv1.ParticipantSeated{
			{Participant: ada}, {Participant: bruno},
		}},
		agree("desk", "A peer support desk", eventv1.LastWord_LAST_WORD_ADVICE),
		agree("bus", "A bus on Saturdays", eventv1.LastWord_LAST_WORD_MANAGEMENT), council,
		agree("lake", "A trip to the lake", eventv1.LastWord_LAST_WORD_GROUP),
		&commandv1.TakeTask{Workspace: ws, Initiative: "g", Decision: first + ":lake", Text: ClearText("Tickets"), Participant: ada},
		&commandv1.RecordMemberRequest{Workspace: ws, Decision: first + ":key", Item: item, Wording: ClearText("A locker"), By: ada},
		report("desk", first, eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT, nil),
		&commandv1.CloseSession{Workspace: ws, Session: first})
	send(20, report("key", "", eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT, nil),
		report("bench", "", eventv1.FollowUpStep_FOLLOW_UP_STEP_NO, ClearText("The pavement is too narrow")))
	send(0, &commandv1.PrepareSession{Workspace: ws, Session: second}, &commandv1.OpenSession{Workspace: ws, Session: second},
		report("bus", second, eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART, ClearText("Ada Selva drives once a month")),
		&commandv1.ReviewTask{
			Workspace: ws, Initiative: "g", Number: 1, InSession: second, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE,
			DecisionDone: true,
		},
		&commandv1.NoteMissedDeadline{Workspace: ws, Decision: first + ":desk", LongWait: true})
}

func TestPublicChannelsTellRequestsAndTheirAnswers(t *testing.T) {
	t.Parallel()

	texts, mailServer := OpenInbox(t)
	server := StartServer(t, node.Options{Mail: mailServer, Limits: WithoutRateLimits()})
	recordRequests(server)
	awaitPage := func(path, text string) (page string) {
		Until(t, path+" has "+text, func() bool {
			_, data := server.Get("", path, "Accept-Language", "en")
			page = strings.ReplaceAll(string(data), "\r\n ", "")
			return strings.Contains(page, text)
		})
		return page
	}

	const atom = "/public/dsm/feed.atom"
	ExpectTexts(t, "the feed during the meeting", awaitPage(atom, "No answer after 90 days: A peer support desk"),
		"!in part", "!Done")
	server.Record(&commandv1.CloseSession{Workspace: "dsm", Session: "g:s2"})
	feed := awaitPage(atom, "Done: A trip to the lake")

	visitor := server.Browser()
	visitor.ExpectPage("/summaries?department=dsm&lang=en", url.Values{"address": {"anna@example.it"}}, http.StatusOK)
	visitor.ExpectPage(summaryLinkPattern.FindString(texts.Next(t)), url.Values{"do": {"news-confirm"}}, http.StatusOK)

	const firstPart = "2 requests are waiting for an answer."
	_, page, _ := strings.Cut(awaitPage("/public/dsm?group=g", firstPart), "</h1>")
	for channel, text := range map[string]string{
		"the page": page, "the feed": feed, "the summary": texts.Next(t),
		"the calendar": strings.ReplaceAll(awaitPage("/public/dsm/calendar.ics?group=g", "VEVENT"), `\,`, ","),
	} {
		written, waited := "The group wrote down the answer from", "has waited for 8 months"
		if channel == "the feed" { // published entries keep their words
			written, waited = "The group wrote down the answer on", "has waited since"
		}
		ExpectTexts(t, channel, text, "Accepted in part", "drives once a month", written,
			waited, "Request of one member", "for the town council", "The pavement is too narrow",
			"The group decided.", "!Approved", "!Ada", "for the management")

		upToReason, _, _ := strings.Cut(text, "The pavement is too narrow")
		refusal := upToReason[max(0, strings.LastIndex(upToReason, "Request or opinion"), strings.LastIndex(upToReason, "had its say")):]
		ExpectTexts(t, "the town council's refusal in "+channel, refusal, "town council", "!management")
	}

	waiting := awaitPage("/public/dsm?part=waiting", "A locker")
	if desk := strings.Index(waiting, "A peer support desk"); desk < 0 || desk > strings.Index(waiting, "A locker") {
		t.Errorf("the waiting requests do not begin with the longest wait:\n%s", waiting)
	}
	ExpectTexts(t, "the refusals", awaitPage("/public/dsm?label=refused", "A bench"), "!A locker")
	ExpectTexts(t, "a member's request", awaitPage("/w/dsm/d/g:s1:key/page", "A locker"), "!Ada")
}

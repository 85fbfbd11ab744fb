package privacy

import (
	"strings"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// playAttempts plays the sequences with which a stand-in could single out the only service user, and which drawn
// commands would seldom form. None of them may release anything, so the comparison never stops.
func (x *exchange) playAttempts() {
	const workspace, session, item = exchangeWorkspace, exchangeSession, exchangeItem
	const alone, before, after = session + ":sola", session + ":prima", session + ":dopo"
	alba := x.people[firstPerson]
	agreement := func(id string, present ...string) *commandv1.RecordAgreement {
		return &commandv1.RecordAgreement{
			Workspace: workspace, Decision: id, Item: item, Wording: ClearText("Apriamo."), Present: present,
			LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		}
	}
	takeBack := func(id string) proto.Message { return &commandv1.TakeBackOutcome{Workspace: workspace, Decision: id} }
	play := func(sender string, commands ...proto.Message) {
		for _, command := range commands {
			x.play([]step{{sender, command}}, false)
		}
	}

	x.play(x.opening(), false)
	play("stand-in", agreement(alone, alba), agreement(before),
		&commandv1.UnseatParticipant{Workspace: workspace, Session: session, Participant: alba},
		&commandv1.RecordOutsideDecision{
			Workspace: workspace, Decision: after, Item: item, Wording: ClearText("Chiuso."),
			Hearing: commandv1.Hearing_HEARING_HEARD_FIRST,
		})
	x.compareEverythingAbout(alone, after)

	play("stand-in", takeBack(alone), takeBack(after), &commandv1.SeatParticipants{
		Workspace: workspace, Session: session, Seats: []*eventv1.ParticipantSeated{{Participant: alba}},
	})
	play("facilitator", &commandv1.SetStandingRule{
		Workspace: workspace, Initiative: exchangeGroup, LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		Rule: &eventv1.Rule{
			Method: eventv1.Method_METHOD_AGREEMENT, Quorum: &eventv1.Quorum{Constituencies: map[string]uint32{"user": 1}},
		},
	})
	withoutSay := agreement(after)
	withoutSay.WithoutSay = []string{alba}
	for _, attempt := range []proto.Message{
		agreement(alone, alba), withoutSay,
		&commandv1.WriteCharter{Workspace: workspace, Decision: draftVote, Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_GROUP, Constituencies: []string{"user"}},
		}},
		&commandv1.OpenVoting{Workspace: workspace, Decision: draftVote},
		&commandv1.CancelVoting{Workspace: workspace, Decision: draftVote, Reason: ClearText("Un errore.")},
	} {
		x.send(step{"stand-in", attempt})
	}

	play("stand-in", agreement(after, x.people...), &commandv1.CloseSession{Workspace: workspace, Session: session})
	x.compareEverythingAbout(alone, draftVote)
	x.finish(false)
}

// playAbsence closes a meeting that one of the two people has missed, so that one server had a service user more in the
// room. The minutes that the facilitator prints may not differ either.
func (x *exchange) playAbsence() {
	x.isSecondAbsent = true
	x.play(append(x.opening(),
		step{"facilitator", &commandv1.CancelVoting{
			Workspace: exchangeWorkspace, Decision: openVote, Reason: ClearText("Un errore."),
		}},
		step{"facilitator", &commandv1.CloseSession{Workspace: exchangeWorkspace, Session: exchangeSession}},
	), false)

	for _, request := range x.compareEverythingAbout(closedVote, agreed) {
		if strings.Contains(request.path, "/minutes") && !strings.HasSuffix(request.path, ".json") {
			request.reader = "facilitator"
			x.compareSource(request)
		}
	}
	x.finish(false)
}

// compareEverythingAbout compares every query and route that the stand-in can read, public pages and feeds included.
// It returns the requests.
func (x *exchange) compareEverythingAbout(decisions ...string) []source {
	x.t.Helper()

	if x.compare(); x.isOver {
		x.t.Fatalf("the servers differ after %s, want nothing released", x.history[len(x.history)-1])
	}

	parameters := x.parameters()
	parameters["decision"], parameters["session"], parameters["item"] = decisions, []string{exchangeSession}, []string{exchangeItem}
	parameters["who"], parameters["participant"] = parameters["who"][:3], parameters["participant"][2:]
	requests := x.requestsWith(parameters)
	for _, request := range requests {
		request.reader = "stand-in"
		x.compareSource(request)
	}

	return requests
}

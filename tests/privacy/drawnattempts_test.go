package privacy

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// playAttempts plays the sequences with which a stand-in could find the service users, and which drawn commands would
// seldom form. She first marks the known service users absent, so that only a hidden side could satisfy a rule.
func (x *exchange) playAttempts() {
	m := heldMeeting{session: exchangeSession, item: exchangeItem}
	alba := x.idOf["Alba"]
	markAbsent := func(person string) {
		x.play("stand-in", &commandv1.UnseatParticipant{Session: m.session, Participant: person})
	}

	x.play("facilitator", usualRule(withQuorumOfUsers(simpleMajority(), 1)))
	for _, person := range append(slices.Clone(x.shownUsers), x.idOf["hiding member"]) {
		markAbsent(person)
	}
	for _, person := range x.hidden {
		if person != alba && person != x.newcomer {
			x.compareDryRuns()
			markAbsent(person)
		}
	}
	x.compareDryRuns()
	x.compareSome()

	// Of the people whose sides differ, only Alba is left.
	for _, change := range []func(*commandv1.RecordAgreement){
		func(*commandv1.RecordAgreement) {},
		func(c *commandv1.RecordAgreement) { c.Present = []string{alba} },
		func(c *commandv1.RecordAgreement) { c.WithoutSay = []string{alba} },
		func(c *commandv1.RecordAgreement) { c.Hands = &commandv1.ShowOfHands{Against: []string{alba}} },
	} {
		agreement := x.newAgreement(m, eventv1.LastWord_LAST_WORD_GROUP)
		change(agreement)
		x.send(step{"stand-in", agreement})
	}
	for _, charter := range chartersThatCountSides() {
		id := x.newDecision(m)
		x.play("stand-in", &commandv1.PoseDecision{Decision: id, Item: m.item, Question: ClearText("Apriamo?")})
		x.send(step{"stand-in", &commandv1.WriteCharter{Decision: id, Charter: charter}})
		x.send(step{"stand-in", &commandv1.OpenVoting{Decision: id}})
	}

	// Only service users vote on the draft.
	x.play("stand-in", seating(m.session, x.shownUsers[0]), &commandv1.OpenVoting{Decision: draftVote})
	x.send(step{"stand-in", x.drawBallots(draftVote, simpleMajority(), []string{alba})})
	x.send(step{"stand-in", &commandv1.GiveAdvice{
		Decision: draftVote, Advice: []*eventv1.AdviceGiven{{Participant: alba, Advice: eventv1.Choice_CHOICE_FOR}},
	}})
	x.compareSome()
}

func chartersThatCountSides() []*eventv1.Charter {
	ofUsers, secret := usersAlone(true), ofTheRoom(doubleMajority())
	ofUsers.Electorate.Rule, secret.Boxed = eventv1.ElectorateRule_ELECTORATE_RULE_HERE, true
	return []*eventv1.Charter{ofTheRoom(nil), ofTheRoom(doubleMajority()), ofUsers, secret}
}

// compareDryRuns asks what would happen if a vote were opened now, which leaves no trace.
func (x *exchange) compareDryRuns() {
	const workspace, session = exchangeWorkspace, exchangeSession

	x.awaitViews()
	x.compare(apiQuery("stand-in", &apiv1.ListVoteRulesRequest{Workspace: workspace, Session: session}))
	x.compare(apiQuery("stand-in", &apiv1.GetNotebookRequest{Workspace: workspace, Session: session}))
	for _, charter := range chartersThatCountSides() {
		x.compare(apiQuery("stand-in", &apiv1.PowerRequest{Planned: &apiv1.PlannedVote{Workspace: workspace, Session: session, Charter: charter}}))
	}
}

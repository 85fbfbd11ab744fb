package privacy

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Meetings that are imported or written up later record what happened, so their rules count hidden sides too. Their outcomes
// hold in every world, because those who show their sides come, are in favour, and outnumber those who are against.

const importedSession = "casa:febbraio"

const importedMinutes = `format: tavolo-minutes/1
department: {id: riunione-0, name: Una riunione}
initiative: {id: casa, title: La casa}
session: {id: febbraio, kind: meeting, opened_at: %[1]sT16:00:00Z, closed_at: %[1]sT18:00:00Z}
participants: [%[2]s]
items:
  - id: febbraio-1
    title: Il pranzo
    proposed_by: u11
    contributions: [{by: u11, kind: proposal, seconds: 90}]
    decisions:
      - {id: doppia, question: Si cambia, charter: {rule: %[3]s}, electorate: [%[4]s]}
      - {id: quorum, question: Si cambia, charter: {rule: {method: majority, quorum: {constituencies: {user: 2}}}}, electorate: [%[4]s]}
      - {id: utenti, question: Si cambia, charter: {rule: {method: majority}}, electorate: [%[5]s]}
      - id: segreta
        question: Si cambia
        charter: {rule: {method: majority}, secret: true}
        electorate: [%[6]s]
        tally: {for: %[7]d, against: %[8]d, abstain: 0}
        tally_by_constituency: {%[9]s}
`

func (x *exchange) importMeeting() {
	x.sessions = append(x.sessions, importedSession)
	for _, id := range []string{"doppia", "quorum", "utenti", "segreta"} {
		x.decisions = append(x.decisions, importedSession+":"+id)
	}

	people := x.people[:membersWithoutDevice]
	against := []string{pick(x, people[9:11]), people[11]}
	for _, srv := range x.servers {
		srv.do(action{Kind: actionImport, Body: string(srv.minutesFile(people, against))})
	}
}

func (srv *drawnServer) minutesFile(people, against []string) []byte {
	var participants, ballots, ofUsers, tookPart, totals []string
	votesBySide := map[string]map[string]int{}
	for i, person := range people {
		side, ballot := srv.sides[person], "for"
		if slices.Contains(against, person) {
			ballot = "against"
		}
		line := func(rest string) string { return fmt.Sprintf("{participant: u%d, standing: %s}", i+1, rest) }

		ballots, tookPart = append(ballots, line("binding_vote, ballot: "+ballot)), append(tookPart, line("binding_vote, cast: true"))
		if side == "user" {
			ofUsers = append(ofUsers, line("delegated, ballot: "+ballot))
		} else {
			ofUsers = append(ofUsers, line("consulted, advice: "+ballot))
		}

		if side == "" {
			participants = append(participants, fmt.Sprintf("{id: u%d}", i+1))
			continue
		}
		participants = append(participants, fmt.Sprintf("{id: u%d, constituency: %s}", i+1, side))
		if votesBySide[side] == nil {
			votesBySide[side] = map[string]int{}
		}
		votesBySide[side][ballot]++
	}
	for side, votes := range votesBySide {
		totals = append(totals, fmt.Sprintf("%s: {for: %d, against: %d}", side, votes["for"], votes["against"]))
	}

	const bySides = "{method: constituencies, constituencies: [{of: [user]}, {of: [director, family, professional, psw]}]}"
	list := func(entries []string) string { return strings.Join(entries, ", ") }
	return fmt.Appendf(nil, importedMinutes, srv.Options.Clock().AddDate(0, -9, 0).Format(time.DateOnly), list(participants),
		bySides, list(ballots), list(ofUsers), list(tookPart), len(people)-len(against), len(against), list(totals))
}

// writeUpMeeting records a meeting of a group whose usual rule is a double majority with a quorum of service users.
func (x *exchange) writeUpMeeting() {
	const age = 40 * 24 * time.Hour
	alba := x.idOf["Alba"]
	m := x.prepareMeeting("ottobre", slices.Concat(x.shownUsers[2:], x.shownOthers[2:], []string{alba, x.idOf["Bice"], x.idOf["hiding member"]}))
	x.play("facilitator", usualRule(withQuorumOfUsers(doubleMajority(), 2)),
		&commandv1.DescribeSession{Session: m.session, Title: ClearText("Incontro"), StartsAt: timestamppb.New(x.options.Clock().Add(-age))},
		&commandv1.OpenSession{Session: m.session, OnPlannedDay: true})

	hands := x.newAgreement(m, eventv1.LastWord_LAST_WORD_GROUP)
	hands.Hands = &commandv1.ShowOfHands{Against: []string{alba}}
	x.headers = []string{"Tavolo-Written-In", m.session, "Tavolo-Written-Ago", fmt.Sprint(age.Milliseconds())}
	x.play("facilitator", seating(m.session, m.present...), hands, x.newAgreement(m, eventv1.LastWord_LAST_WORD_ADVICE),
		&commandv1.CloseSession{Session: m.session})
	x.headers = nil

	x.play("facilitator", usualRule(&eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT}))
}

func usualRule(rule *eventv1.Rule) *commandv1.SetStandingRule {
	return &commandv1.SetStandingRule{Initiative: exchangeGroup, LastWord: eventv1.LastWord_LAST_WORD_GROUP, Rule: rule}
}

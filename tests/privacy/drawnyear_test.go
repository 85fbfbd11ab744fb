package privacy

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const yearQuestionnaire = "casa:anno"

// heldMeeting is a meeting with one item.
type heldMeeting struct {
	session, item string
	present       []string
}

// playYear holds every meeting of the year but the last.
func (x *exchange) playYear() {
	x.importMeeting()
	x.writeUpMeeting()
	small := x.holdMeetingBeforeWithdrawal()

	charters := x.everyCharter()
	x.random.Shuffle(len(charters), func(i, j int) { charters[i], charters[j] = charters[j], charters[i] })
	half := len(charters) / 2

	full := x.openMeeting("piena", x.drawAttendance(0.8))
	x.play("facilitator", &commandv1.AdoptMinutes{
		Session: small.session, InSession: full.session, Read: decidertest.LatestMinutes(),
	})
	x.holdVotes(full, charters[:half])
	x.voteWithProxies(full)
	x.recordAndCorrect(full)
	x.holdQuestionnaire()

	// The newcomer has never been asked about her side, unless her world gives her one.
	x.play("facilitator", &commandv1.EnrolParticipants{Initiative: exchangeGroup, Enrolments: []*commandv1.Enrolment{{
		Ref: ClearText("n1"), Name: ClearText("Nuova"), DrawnParticipant: x.newcomer, Constituency: sideOf(x.newcomer),
	}}})

	thin := x.openMeeting("rada", append(x.drawAttendance(0.2), x.newcomer))
	x.play("facilitator", &commandv1.AdoptMinutes{
		Session: full.session, InSession: thin.session, Read: decidertest.LatestMinutes(),
	})
	x.holdVotes(thin, charters[half:])
	x.recordAndCorrect(thin)
}

// drawAttendance lets each person come with a chance, and always those on whom the meetings rely.
func (x *exchange) drawAttendance(chance float64) []string {
	present := []string{x.idOf["Alba"], x.idOf["stand-in"], x.idOf["facilitator"], x.withdrawer, x.shownUsers[0], x.shownOthers[0]}
	for _, person := range x.people {
		if !slices.Contains(present, person) && x.random.Float64() < chance {
			present = append(present, person)
		}
	}
	return present
}

func (x *exchange) prepareMeeting(name string, present []string) heldMeeting {
	m := heldMeeting{session: "casa:" + name, item: "casa:tema-" + name, present: present}
	x.sessions = append(x.sessions, m.session)
	x.play("Alba", &commandv1.ProposeItem{Item: m.item, Title: ClearText("Gli orari"), ProposedBy: x.idOf["Alba"]})
	x.play("facilitator", &commandv1.AdmitItem{Item: m.item, Reason: ClearText("Riguarda tutti.")},
		&commandv1.PrepareSession{Session: m.session, Title: ClearText("Incontro")},
		&commandv1.SetAgenda{Session: m.session, Items: []string{m.item}})
	return m
}

func (x *exchange) openMeeting(name string, present []string) heldMeeting {
	// A longer pause would let deadlines pass, which each server notes at its own pace.
	x.awaitFeeds()
	x.hoursPassed.Add(1)

	m := x.prepareMeeting(name, present)
	x.play("facilitator", &commandv1.OpenSession{Session: m.session}, seating(m.session, present...),
		proposal(m.session, m.item, pick(x, present)))
	return m
}

func (x *exchange) newDecision(m heldMeeting) string {
	x.decisions = append(x.decisions, fmt.Sprint(m.session, ":d", len(x.decisions)))
	return x.decisions[len(x.decisions)-1]
}

func seating(session string, people ...string) proto.Message {
	command := &commandv1.SeatParticipants{Session: session}
	for _, person := range people {
		command.Seats = append(command.Seats, &eventv1.ParticipantSeated{Participant: person})
	}
	return command
}

func proposal(session, item, by string) proto.Message {
	return &commandv1.RecordContributions{Item: item, Session: session, Contributions: []*commandv1.Contribution{{
		By: by, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Seconds: 95, Text: ClearText("Apriamo."),
	}}}
}

func (x *exchange) newAgreement(m heldMeeting, lastWord eventv1.LastWord) *commandv1.RecordAgreement {
	return &commandv1.RecordAgreement{Decision: x.newDecision(m), Item: m.item, Wording: ClearText("Apriamo."), LastWord: lastWord}
}

// holdMeetingBeforeWithdrawal has a person who shows her side until the meeting is over. Nothing can take back what
// subscribers got meanwhile. So all vote alike, two others show that they use the services, and no side is large enough
// for its size to be public.
func (x *exchange) holdMeetingBeforeWithdrawal() heldMeeting {
	setConsent := func(isShown bool) {
		for _, srv := range x.servers {
			srv.as(x.withdrawer, sideShown(x.withdrawer, isShown))
		}
	}

	setConsent(true)
	m := x.openMeeting("piccola", slices.Concat(x.shownUsers[3:], x.shownOthers[:1], []string{x.withdrawer, x.idOf["Alba"]}))
	id := x.poseVote(m, &commandv1.WriteCharter{Charter: ofTheRoom(doubleMajority())})
	ballots := x.drawBallots(id, doubleMajority(), m.present)
	for _, ballot := range ballots.Ballots {
		ballot.Choice = eventv1.Choice_CHOICE_FOR
	}
	x.play("facilitator", &commandv1.OpenVoting{Decision: id}, ballots, &commandv1.CloseVoting{Decision: id},
		x.newAgreement(m, eventv1.LastWord_LAST_WORD_GROUP), &commandv1.CloseSession{Session: m.session})
	x.awaitFeeds()
	setConsent(false)

	return m
}

// recordAndCorrect records each kind of outcome that needs no formal vote, and corrects some before the close and after it.
func (x *exchange) recordAndCorrect(m heldMeeting) {
	alba := x.idOf["Alba"]
	agreement, request := x.newAgreement(m, eventv1.LastWord_LAST_WORD_GROUP), x.newAgreement(m, eventv1.LastWord_LAST_WORD_MANAGEMENT)
	hands := x.newAgreement(m, eventv1.LastWord_LAST_WORD_GROUP)
	hands.Hands = &commandv1.ShowOfHands{Against: []string{alba}, ByMajority: true}
	recount := func(against string) proto.Message {
		return &commandv1.RecordAgreement{
			Decision: hands.Decision, Item: m.item, Corrects: true, Hands: &commandv1.ShowOfHands{Against: []string{against}, ByMajority: true},
		}
	}

	x.play("facilitator", agreement, request, hands, recount(x.withdrawer), presenceIn(request.Decision, alba, false),
		&commandv1.RecordOutsideDecision{
			Decision: x.newDecision(m), Item: m.item, Wording: ClearText("Si chiude."), ByManagement: true, Present: []string{alba},
			Hearing: pick(x, []commandv1.Hearing{commandv1.Hearing_HEARING_HEARD_FIRST, commandv1.Hearing_HEARING_ONLY_TOLD}),
		},
		&commandv1.RecordMemberRequest{Decision: x.newDecision(m), Item: m.item, Wording: ClearText("Un tavolo."), By: alba},
		&commandv1.CloseSession{Session: m.session},
		recount(alba), presenceIn(agreement.Decision, x.withdrawer, false),
		&commandv1.RecordFollowUp{Decision: request.Decision, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_YES})
}

func (x *exchange) holdQuestionnaire() {
	x.play("facilitator", &commandv1.OpenQuestionnaire{
		Questionnaire: yearQuestionnaire, Title: ClearText("L'anno"), ClosesAt: x.later(),
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Breakdown: eventv1.Breakdown_BREAKDOWN_TOTAL_FIRST,
		Questions: []*commandv1.NewQuestion{{
			Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: ClearText("Vieni?"),
			Options: []*commandv1.NewOption{{Title: ClearText("Sì")}, {Title: ClearText("No")}},
		}},
	})
	for i, person := range x.people {
		for _, srv := range x.servers { // the answers alternate, because a side that answers alike has no result
			srv.as("", &commandv1.SubmitSecretAnswers{
				Workspace: exchangeWorkspace, Questionnaire: yearQuestionnaire, Respondent: person,
				Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: []string{fmt.Sprint(1 + i%2)}}},
			})
		}
	}
	x.play("facilitator", &commandv1.CloseQuestionnaire{Questionnaire: yearQuestionnaire})
}

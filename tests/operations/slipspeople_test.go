package operations

import (
	"fmt"
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// The slips about people during the sequences: a wrong side, and a person who joined twice.

// agree opens a short meeting of its own, in which these people agree on something.
func (m *runningMeeting) agree(people ...person) (meeting, agreement string) {
	meeting = Orari + ":" + m.newMarker("accordo-")
	seating := &commandv1.SeatParticipants{Workspace: DSM, Session: meeting}
	for _, p := range people {
		seating.Seats = append(seating.Seats, &eventv1.ParticipantSeated{Participant: p.participant})
	}

	m.record(
		&commandv1.PrepareSession{Workspace: DSM, Session: meeting, Title: ClearText("Breve")},
		&commandv1.SetAgenda{Workspace: DSM, Session: meeting, Items: []string{slipsItem}},
		&commandv1.OpenSession{Workspace: DSM, Session: meeting},
		seating,
		&commandv1.RecordAgreement{
			Workspace: DSM, Decision: meeting + ":esito", Item: slipsItem, Wording: ClearText("Si fa."),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		},
	)
	return meeting, meeting + ":esito"
}

// watchSides watches the sides of those who agreed, and how many came.
func (m *runningMeeting) watchSides(meeting, agreement, want string) {
	m.watch("people of "+agreement, want, func(r *reading) string {
		var sides []string
		outcome := query[*apiv1.DecisionView](r, r.operator, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: agreement})
		for _, elector := range outcome.Electors {
			sides = append(sides, elector.Constituency)
		}
		slices.Sort(sides)

		view := query[*apiv1.SessionView](r, r.operator, &apiv1.GetSessionRequest{Workspace: DSM, Session: meeting})
		return fmt.Sprintf("%s, of %d", strings.Join(sides, " "), len(view.Seats))
	})
}

func (o *operation) correctSide() {
	mistaken := o.enter()
	meeting, agreement := o.agree(o.electors[0].person, mistaken)
	o.recordAs(mistaken.phone, &commandv1.DeclareCapacity{
		Workspace: DSM, Initiative: Orari, Participant: mistaken.participant, Constituency: "family",
	})
	o.record(&commandv1.CloseSession{Workspace: DSM, Session: meeting})

	o.watchSides(meeting, agreement, "family user, of 2")
}

func (o *operation) mergeAfterClose() {
	first, duplicate := o.enter(), o.enter()
	meeting, agreement := o.agree(o.electors[0].person, first, duplicate)
	o.record(&commandv1.CloseSession{Workspace: DSM, Session: meeting})
	o.send(o.operator, &apiv1.MergeSeatsRequest{
		Workspace: DSM, Initiative: Orari, Participant: first.participant, With: duplicate.participant,
	})

	o.watchSides(meeting, agreement, "user user, of 2")
}

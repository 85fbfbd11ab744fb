package peopletable

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The kinds of marks. They are part of the API.
const (
	Decisive     = string(role.Decisive)
	Consultative = string(role.Consultative)
	LeftOut      = "left_out"
	DidNotVote   = "did_not_vote"
	Absent       = "absent"
	Other        = string(role.Other)
	Questioned   = "questioned"
)

// The reasons of the kind Absent. The reason of the kind Questioned is Questioned, and all others are a role.Reason.
const (
	NotAtMeeting = "not_at_meeting"
	NotInRoom    = "not_in_room"
)

// Kinds returns the kinds of marks in the order in which they are counted and drawn.
func Kinds() []string {
	return []string{Decisive, Consultative, LeftOut, DidNotVote, Absent, Other, Questioned}
}

// reasonsOfEveryone depend on the decision alone. They also go to people who are on no list, because the absent people
// on a list are mostly those who sent their apologies.
var reasonsOfEveryone = []role.Reason{role.MinutesDisputed, role.DrawnByLot, role.NoRule}

func (p *person) mark(d *Decision) *apiv1.RoleMark {
	judgement := p.judgements[d]
	if len(d.Judgements) > 0 && slices.Contains(reasonsOfEveryone, role.Reason(d.Judgements[0].Reason)) {
		judgement = d.Judgements[0]
	}

	r, reason := cmp.Or(role.Role(judgement.GetRole()), role.None), cmp.Or(role.Reason(judgement.GetReason()), role.NotInvited)
	if reason == role.AdviceAdopted { // with the outcome, it would tell what the person advised
		reason = role.AdviceGiven
	}

	mark := &apiv1.RoleMark{Kind: string(r), Role: string(r), Reason: string(reason)}
	switch isInRoom := p.wasInRoom(d); {
	case r != role.None:
		mark.Rule = judgement.Rule
	case isInRoom && (reason == role.Absent || p.electors[d].GetRecused()):
		mark.Kind = DidNotVote
	case isInRoom:
		mark.Kind = LeftOut
	case WasOnlyTold(d.Summary) && len(d.Vote.Electors) > 0: // coming would have given her no say
		mark.Kind, mark.Reason = LeftOut, string(role.InformedOnly)
	case p.attended(d.Meeting) || p.attended(d.Plenary):
		mark.Kind, mark.Reason = Absent, NotInRoom
	case judgement == nil && p.isAttendanceUnknown(d.Meeting):
		mark.Kind, mark.Role, mark.Reason = Other, Other, string(role.ParticipationUnknown)
	default:
		mark.Kind, mark.Reason = Absent, NotAtMeeting
	}
	return mark
}

// WasOnlyTold reports whether others decided without hearing the group. That leaves out its absent members too.
func WasOnlyTold(summary *feedv1.Summary) bool {
	return summary.GetOutside() != nil && !summary.Outside.Heard
}

func (p *person) wasInRoom(d *Decision) bool {
	if elector := p.electors[d]; elector != nil || !p.attended(d.Meeting) {
		return elector.GetPresent()
	}

	seat := p.seats[d.Meeting]
	if seat.Untimed && d.Vote.IsRecordedWhole() {
		return false
	}

	cameAt, leftAt := seat.CameAt, seat.LeftEarlyAt()
	if cameAt.IsZero() && !seat.Left {
		cameAt = seat.MovedAt
	}
	return !cameAt.After(d.Vote.ClosedAt) && (leftAt.IsZero() || leftAt.After(d.Vote.OpenedAt))
}

func questioned() *apiv1.RoleMark { return &apiv1.RoleMark{Kind: Questioned, Reason: Questioned} }

func count(marks []*apiv1.RoleMark) (counts []*apiv1.MarkCount) {
	byKind := map[string]uint32{}
	for _, mark := range marks {
		byKind[mark.Kind]++
	}

	for _, kind := range Kinds() {
		if n := byKind[kind]; n > 0 {
			counts = append(counts, &apiv1.MarkCount{Kind: kind, Decisions: n})
		}
	}
	return counts
}

package aggregate

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/privacy/sideroles"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func correctAttendance(
	meeting *Aggregate, cmd *commandv1.Command, group *initiative.State, load Load, now time.Time,
) ([]*eventv1.Event, error) {
	correction := cmd.GetCorrectAttendance()
	for _, participant := range correction.Present {
		isDuplicate := group.CanonicalID(participant) != participant
		if isDuplicate || (meeting.Session.Phase == session.Open && group.IsFormer(participant)) {
			return nil, decider.Refuse("initiative/former-member")
		}
	}

	active, err := activeInRoom(meeting, group, correction.ByOutcome.GetParticipant(), load)
	if err != nil {
		return nil, err
	}

	tookPart := func(participant string) bool { return active[participant] }
	events, err := sessionAsWritten(meeting, cmd).CorrectAttendance(
		correction, group.LookUpPerson, tookPart, cmp.Or(cmd.OccurredAt, timestamppb.New(now)))
	if err != nil || correction.ByOutcome == nil {
		return events, err
	}

	changes, err := correctOutcomes(meeting, cmd, events, load, now)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(events, func(e *eventv1.Event) bool {
		return len(changes) == 0 && e.GetAttendanceCorrected() != nil && len(e.GetAttendanceCorrected().Seats) == 0
	}), nil
}

// activeInRoom returns the people whose ballot, advice or words show that they were at the meeting. The ballots that
// the note-taker entered for doubted in shows of hands show nothing, because they follow from the attendance.
func activeInRoom(meeting *Aggregate, group *initiative.State, doubted string, load Load) (map[string]bool, error) {
	active := map[string]bool{}
	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}
		for _, elector := range vote.Decision.Electors {
			person := group.CanonicalID(elector.Participant)
			isAssumed := person == doubted && vote.Decision.ShowOfHands && !vote.Decision.Ballots[elector.Participant].SignedIn()
			if elector.Proxy == nil && !isAssumed && hasVotedOrAdvised(vote.Decision, elector.Participant) {
				active[person] = true
			}
		}
	}

	for _, key := range keysWithin(meeting.Key, Item, meeting.Session.Items) {
		agendaItem, err := load(key)
		if err != nil {
			return nil, err
		}
		for _, contribution := range agendaItem.Item.ContributionsIn(meeting.ID) {
			if !contribution.Beforehand {
				active[group.CanonicalID(contribution.By)] = true
			}
		}
	}

	return active, nil
}

// correctOutcomes returns what a corrected attendance does to the outcomes, which took their people from it. Each
// correction is dated at its outcome, so that no earlier "as of" gives a role to a person who was never there.
func correctOutcomes(
	meeting *Aggregate, cmd *commandv1.Command, ownEvents []*eventv1.Event, load Load, now time.Time,
) (changes []SideEffect, err error) {
	c, err := newPresenceCorrection(meeting, cmd, ownEvents, load, now)
	if err != nil {
		return nil, err
	}

	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}

		events, err := c.eventsOf(vote)
		if err != nil {
			return nil, err
		}
		if len(events) > 0 {
			changes = append(changes, SideEffect{key, events})
		}

		if vote.Decision.IsAdopted() && !vote.after(events).Decision.IsAdopted() {
			dropped, err := takeBackTasks(vote, load, cmp.Or(cmd.OccurredAt, timestamppb.New(now)))
			if err != nil {
				return nil, err
			}
			changes = append(changes, dropped...)
		}
	}

	return changes, nil
}

// presenceCorrection is a CorrectAttendance that its meeting has accepted.
type presenceCorrection struct {
	cmd                  *commandv1.Command
	before, after, group *Aggregate
	room                 decision.Room
	// absent has the people whom it takes off the list.
	absent map[string]bool
	load   Load
	now    time.Time
}

func newPresenceCorrection(
	meeting *Aggregate, cmd *commandv1.Command, ownEvents []*eventv1.Event, load Load, now time.Time,
) (*presenceCorrection, error) {
	groupKey, _ := meeting.InitiativeKey()
	group, groupErr := load(groupKey)
	mark, markErr := afterClose(meeting, cmd, load, now)
	if err := cmp.Or(groupErr, markErr); err != nil {
		return nil, err
	}

	c := &presenceCorrection{
		cmd: cmd, before: meeting, after: meeting.after(ownEvents), group: group, absent: map[string]bool{}, load: load, now: now,
	}
	c.room = roomForCorrection(roomAsWritten(VoteContext(group, c.after), meeting.Session, cmd, now), c.after)
	c.room.AfterClose = mark
	for _, event := range ownEvents {
		for _, seat := range event.GetAttendanceCorrected().GetSeats() {
			c.absent[group.Initiative.CanonicalID(seat.Participant)] = seat.Absent
		}
	}

	for _, presence := range cmd.GetCorrectAttendance().ByOutcome.GetOutcomes() {
		if !slices.Contains(meeting.Session.Votes, presence.Decision) {
			return nil, decider.Refuse("decision/unknown")
		}
		if presence.Present && !c.hasAttended() {
			return nil, decider.Refuse("decision/not-in-the-room", "participant", c.person())
		}
	}
	return c, nil
}

func (c *presenceCorrection) person() string {
	return c.group.Initiative.CanonicalID(c.cmd.GetCorrectAttendance().ByOutcome.GetParticipant())
}

func (c *presenceCorrection) hasAttended() bool {
	return slices.ContainsFunc(c.room.Seats, func(seat decision.Attendance) bool {
		return c.group.Initiative.CanonicalID(seat.Participant) == c.person()
	})
}

func (c *presenceCorrection) eventsOf(vote *Aggregate) ([]*eventv1.Event, error) {
	events, err := c.restatementOf(vote)
	if err == nil {
		err = c.checkSideStaysSecret(vote, vote.after(events))
	}
	if err != nil {
		return nil, err
	}

	change := outcomeChange{cmd: c.cmd, before: c.before, after: c.after, room: c.room, load: c.load, now: c.now}
	if events, err = change.compare(vote, events); err != nil {
		return nil, err
	}

	wasAbsent := func(participant string) bool { return c.absent[c.group.Initiative.CanonicalID(participant)] }
	facts, err := vote.after(events).Decision.RemoveAbsent(wasAbsent)
	return append(events, decider.Events(timestamppb.New(vote.Decision.ClosedAt), facts...)...), err
}

func (c *presenceCorrection) restatementOf(vote *Aggregate) ([]*eventv1.Event, error) {
	stated := c.cmd.GetCorrectAttendance().ByOutcome
	presence := &commandv1.PresenceInOutcome{}
	switch i := slices.IndexFunc(stated.GetOutcomes(), func(p *commandv1.PresenceInOutcome) bool { return p.Decision == vote.ID }); {
	case i >= 0:
		presence = stated.Outcomes[i]
	case stated == nil, c.hasAttended(), len(vote.Decision.Correctable(vote.ID, c.now).GetPeople()) == 0:
		return nil, nil
	}

	return vote.Decision.CorrectPresence(c.person(), presence, c.cmd.Actor, c.room, c.now)
}

// isNewlyListed is false for a person whom a correction after the close had taken off the list.
func (c *presenceCorrection) isNewlyListed() bool {
	isAbsent, isCorrected := c.absent[c.person()]
	removedHer := func(earlier session.AttendanceCorrection) bool {
		return !earlier.Present && c.group.Initiative.CanonicalID(earlier.Participant) == c.person()
	}
	return isCorrected && !isAbsent && !slices.ContainsFunc(c.before.Session.AttendanceCorrections, removedHer)
}

// checkSideStaysSecret refuses to add a person if members could tell her side from what changes, unless she agrees.
// Her seat alone gives her side a role, also in an outcome that she missed. A stand-in in a reopened meeting could tell
// it from the refusal.
func (c *presenceCorrection) checkSideStaysSecret(was, is *Aggregate) error {
	joins := is.Decision.ElectorOf(c.person()).GetPresent() && !was.Decision.ElectorOf(c.person()).GetPresent()
	if !c.before.conduct.wasReleased || was.Decision.Phase != decision.Closed || !joins && !c.isNewlyListed() {
		return nil
	}
	if c.room.StandIn != "" && c.room.StandIn == c.cmd.Actor.GetParticipant() {
		return decider.Refuse("decision/stand-in-picks-present")
	}
	// Her removal has shown already what her return shows, and a wrong tap must not be final.
	wasThere := func(correction decision.Rewrite) bool { return correction.Was.ElectorOf(c.person()).GetPresent() }
	if slices.ContainsFunc(was.Decision.Corrected, wasThere) {
		return nil
	}
	if side, _ := c.group.Initiative.LookUpMember(c.person()); side == (decision.Capacity{}) || was.Decision.AwaitsSides {
		return nil
	}

	agendaItem, err := c.load(Key{Item, was.Decision.Item})
	if err != nil {
		return err
	}
	rolesOf := func(vote, meeting *Aggregate) []sideroles.Role {
		decided := role.NewCase(vote.Decision, agendaItem.Item, meeting.Session, c.now)
		return sideroles.Of(decided, meeting.Session, c.group.Initiative.Public)
	}
	switch {
	case slices.Equal(rolesOf(was, c.before), rolesOf(is, c.after)):
		return nil
	case !c.cmd.GetCorrectAttendance().ByOutcome.GetAcceptsShownSide():
		return decider.Refuse("decision/would-tell-side")
	case decision.CountsSides(was.Decision.Charter.GetRule()):
		return decider.Refuse("decision/side-counted")
	case c.keepsSidePrivate():
		return decider.Refuse("decision/side-kept-private")
	}
	return nil
}

// keepsSidePrivate ignores a no that a facilitator entered, which comes with every side that she enters.
func (c *presenceCorrection) keepsSidePrivate() bool {
	const consent = initiative.CapacityBesideName
	return slices.ContainsFunc(c.group.Initiative.Members, func(m initiative.Member) bool {
		source := m.ConsentSource(consent).Kind
		isOwn := source == initiative.OwnAnswer || source == initiative.CardAnswer
		return m.Participant == c.person() && (m.Forgotten || (isOwn && m.SaysNo(consent)))
	})
}

func hasVotedOrAdvised(vote *decision.State, participant string) bool {
	_, voted := vote.Ballots[participant]
	_, advised := vote.Advice[participant]
	return voted || advised || vote.HasPaper(participant) ||
		slices.Contains(vote.ReportedTotals().GetTookPart(), participant)
}

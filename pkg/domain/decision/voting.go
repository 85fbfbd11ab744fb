package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The vote from opening to close: ballots, advice, reported totals and the outcome.

// openVoting freezes the charter and the electorate, either the stated or the planned one. A charter without a rule
// takes over that of the group.
func openVoting(s *State, c *commandv1.OpenVoting, box *eventv1.Box, actor *eventv1.Actor, in Room, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if s.Phase != Posed {
		return nil, decider.Refuse("decision/already-opened")
	}

	if due := s.Charter.GetDue(); due != "" {
		if err := checkDue(due, at.AsTime()); err != nil { // the date may have passed since the charter was written
			return nil, err
		}
	}

	lines := c.Electors
	if len(lines) == 0 {
		lines = s.Planned
	}

	lines = mergeElectors(s.keepOwnProxies(s.Charter, lines, actor), in)
	opened := &eventv1.VotingOpened{ClosesAt: c.ClosesAt}
	if actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT { // in a live meeting everyone has a name or a seat
		if err := CheckUnnamed(c.Unnamed); err != nil {
			return nil, err
		}
		opened.Unnamed = c.Unnamed
	}

	unnamed := Unnamed(opened.Unnamed)
	if isLive(actor) && admitsArrivals(s.Charter) { // minutes say who was there
		lines, opened.RoomAsOf = s.openingElectorate(lines, in), in.AsOf
	} else if isLive(actor) {
		lines = withoutAbsentHolders(lines, &in)
	}

	electors, err := checkedElectors(s.Charter, lines, unnamed, in.Roll, false)
	if err != nil {
		return nil, err
	}

	if err := s.enterProxies(electors, actor, at.AsTime()); err != nil {
		return nil, err
	}

	if len(electors) == 0 {
		if err := checkFulfillable(s.Charter.GetRule(), unnamed); err != nil {
			return nil, err
		}
	}

	opened.Electors, opened.LotHash, opened.SmallCells = electors, s.Lot.Hash, in.SmallCells.Numbers()
	events := []*eventv1.Event{eventv1.NewEvent(at, opened)}
	rule := s.Charter.GetRule()
	if rests := s.standingRuleEvent(
		in.standingRule(at.AsTime()), slices.Concat(electors, unnamed), in.Chair,
	); rests != nil {
		events, rule = append([]*eventv1.Event{eventv1.NewEvent(at, rests)}, events...), rests.Rule
	}

	if c.Blind {
		if err := checkBlind(s.Charter, rule); err != nil {
			return nil, err
		}
	}

	if s.Charter.GetBoxed() {
		if err := checkBoxedElectors(s.Charter, rule, electors); err != nil {
			return nil, err
		}
		if box == nil || c.Blind != (box.PaperKey != nil) {
			return nil, decider.Refuse("decision/box-missing")
		}
		opened.Box = box
	}

	if c.Sources != nil && !isLive(actor) { // a live vote gets them from its item
		events = append(events, eventv1.NewEvent(at, c.Sources))
	}

	return events, nil
}

// isLive reports whether a command comes from a running meeting, not from imported minutes.
func isLive(actor *eventv1.Actor) bool {
	c := actor.GetCapacity()
	return c != eventv1.Capacity_CAPACITY_UNSPECIFIED && c != eventv1.Capacity_CAPACITY_IMPORT
}

// notePresence records an arrival or departure stated by hand. An arrival joins the electorate if the charter admits
// them.
func (s *State) notePresence(c *commandv1.NotePresence, roll Roll) (proto.Message, error) {
	if s.Standing(c.Participant) == nil {
		if c.Present && admitsArrivals(s.Charter) {
			if line := s.electorFor(c.Participant, true, roll); line != nil {
				return &eventv1.ElectorJoined{Elector: line}, nil
			}
		}
		return nil, decider.Refuse("decision/not-in-electorate", "participant", c.Participant)
	}

	return &eventv1.PresenceNoted{Participant: c.Participant, Present: c.Present}, nil
}

// checkMayVote refuses a participant who may not cast a ballot now. In person, people can vote from the room, if they had
// given a proxy, or after the meeting has ended. While it runs, other absent members have to come in.
func (s *State) checkMayVote(participant string, inPerson bool) error {
	if e := s.Standing(participant); e != nil {
		return s.checkElector(e, inPerson)
	}
	return decider.Refuse("decision/not-in-electorate", "participant", participant)
}

// checkElector is voter for an entry of the electorate.
func (s *State) checkElector(e *eventv1.Elector, inPerson bool) error {
	participant := e.Participant
	switch {
	case !Binding(e.Standing):
		return decider.Refuse("decision/no-vote", "participant", participant)
	case e.Recused:
		return decider.Refuse("decision/recused", "participant", participant)
	case inPerson && (e.Proxy != nil || s.room.canTakePart(participant)):
		return nil
	case !e.Present && e.Proxy == nil:
		return decider.Refuse("decision/absent", "participant", participant)
	case !e.Present && !s.HolderThere(e):
		return decider.Refuse("decision/proxy-holder-left", "participant", participant)
	}

	return nil
}

// mayCastFor reports whether who may cast the ballot of whose: as the same person or as the holder of their proxy.
func (s *State) mayCastFor(who, whose string) bool {
	return who != "" && (who == whose || s.Standing(whose).GetProxy().GetTo() == who)
}

// actorParticipant returns the actor's participant. seated is true for an ordinary participant, who may speak only for
// themselves.
func actorParticipant(actor *eventv1.Actor) (who string, seated bool) {
	return actor.GetParticipant(), actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT
}

// MayVote reports whether the vote accepts a ballot of this participant now.
func (s *State) MayVote(participant string, now time.Time) bool {
	late := !s.ClosesAt.IsZero() && now.After(s.ClosesAt)
	return s.takesBallots() && !late && s.checkMayVote(participant, true) == nil
}

// takesBallots reports whether the vote accepts ballots, regardless of the deadline.
func (s *State) takesBallots() bool {
	return s.Phase == Open && !s.Stopped && (!s.Charter.GetSecret() || s.Box != nil) && !s.Reworded
}

// Awaited lists the voters who may cast an open ballot and have not, in the order of the electorate. It ignores the
// deadline. For secret votes it returns nil, because their voters are unknown here.
func (s *State) Awaited() []string {
	if !s.takesBallots() || s.Box != nil {
		return nil
	}

	var who []string
	for _, e := range s.Electors {
		if _, cast := s.Ballots[e.Participant]; !cast && s.checkElector(e, true) == nil {
			who = append(who, e.Participant)
		}
	}

	return who
}

func giveAdvice(s *State, c *commandv1.GiveAdvice, actor *eventv1.Actor, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if s.Phase != Open {
		return nil, decider.Refuse("decision/not-open")
	}
	if len(c.Advice) == 0 {
		return nil, decider.Refuse("decision/no-ballot")
	}

	var events []*eventv1.Event
	for _, a := range c.Advice {
		e := s.Standing(a.Participant)
		if e == nil {
			return nil, decider.Refuse("decision/not-in-electorate", "participant", a.Participant)
		}
		if e.Standing != eventv1.Standing_STANDING_CONSULTED {
			return nil, decider.Refuse("decision/not-asked", "participant", a.Participant)
		}
		if who, seated := actorParticipant(actor); seated && a.Participant != who {
			return nil, decider.Refuse("decision/not-your-ballot")
		}

		a := proto.CloneOf(a)
		if err := s.checkChoice(a.Participant, a.Advice, &a.Selection); err != nil {
			return nil, err
		}
		if s.Advice[a.Participant].Signed && actor.GetParticipant() != a.Participant {
			return nil, decider.Refuse("decision/own-advice", "participant", a.Participant)
		}

		events = append(events, eventv1.NewEvent(at, a))
	}

	return events, nil
}

func reportTally(s *State, c *commandv1.ReportTally, event func(proto.Message) []*eventv1.Event) ([]*eventv1.Event, error) {
	switch {
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case s.Box != nil:
		return nil, decider.Refuse("decision/counted-here")
	case len(s.Options) > 0 && !(s.fromMinutes && s.Charter.GetSecret()):
		return nil, decider.Refuse("decision/options-need-ballots")
	case !s.Charter.GetSecret() && (!s.fromMinutes || len(s.Ballots) > 0):
		return nil, decider.Refuse("decision/ballots-are-open")
	case !s.Charter.GetSecret() && needsNames(s.Charter.GetRule()):
		return nil, decider.Refuse("decision/totals-need-no-names")
	case s.Secret != nil:
		return nil, decider.Refuse("decision/already-counted")
	}

	t := &eventv1.TallyReported{Total: &eventv1.Tally{}}
	proto.Merge(t, c.Tally)
	weight, byConstituency := uint64(0), map[string]uint64{}
	seen := map[string]bool{}

	for _, id := range t.GetTookPart() {
		if err := s.checkMayVote(id, false); err != nil {
			return nil, err
		}
		if seen[id] {
			return nil, decider.Refuse("decision/elector-twice", "participant", id)
		}
		seen[id] = true
		e := s.Standing(id)
		weight += e.Weight
		byConstituency[e.Constituency] += e.Weight
	}

	if len(t.GetTookPart()) == 0 && sum(t.Total) > 0 { // old minutes may not name the people who took part
		for _, v := range s.Poll().Voters {
			if v.Here {
				weight += v.Weight
				byConstituency[v.Constituency] += v.Weight
			}
		}
	}

	if !fitsWeight(t.Total, weight) {
		return nil, decider.Refuse("decision/more-ballots-than-voters")
	}

	for code, part := range t.GetByConstituency() {
		if !fitsWeight(part, byConstituency[code]) {
			return nil, decider.Refuse("decision/more-ballots-than-voters", "constituency", code)
		}
	}

	if s.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_CONSTITUENCIES {
		for _, rule := range s.Charter.Rule.Constituencies {
			for _, code := range rule.Of {
				if t.ByConstituency[code] == nil && byConstituency[code] > 0 {
					return nil, decider.Refuse("decision/tally-of-constituency-missing", "constituency", code)
				}
			}
		}
	}

	if !partsMatchTotal(t, byConstituency) {
		return nil, decider.Refuse("decision/tally-parts-differ")
	}

	return event(t), nil
}

// partsMatchTotal reports whether the totals by constituency fit the whole: they add up to it if complete, and do not
// exceed it otherwise.
func partsMatchTotal(t *eventv1.TallyReported, tookPart map[string]uint64) bool {
	if len(t.ByConstituency) == 0 {
		return true
	}

	complete := true
	for code := range tookPart {
		complete = complete && t.ByConstituency[code] != nil
	}

	parts := Tally{}
	for _, part := range t.ByConstituency {
		parts = Tally{parts.For + part.For, parts.Against + part.Against, parts.Abstain + part.Abstain}
	}

	whole := Tally{t.Total.For, t.Total.Against, t.Total.Abstain}
	if complete {
		return parts == whole
	}

	return parts.For <= whole.For && parts.Against <= whole.Against && parts.Abstain <= whole.Abstain
}

// fitsWeight reports whether a tally has no more weight than the voters, without overflow.
func fitsWeight(t *eventv1.Tally, weight uint64) bool {
	return t.For <= weight && t.Against <= weight-t.For && t.Abstain <= weight-t.For-t.Against
}

// closeVoting counts the vote. If the decision is adopted, it also records its due date.
func closeVoting(s *State, c *commandv1.CloseVoting, drawn *commandv1.Drawn, actor *eventv1.Actor, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	switch {
	case s.Phase == Closed:
		return nil, nil // closing twice is valid: the clerk and the facilitator may both close the vote
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case s.Reworded:
		return nil, decider.Refuse("decision/amended-since-asked")
	}

	if s.Box != nil && drawn.GetBox() != s.Box.Id {
		if err := s.checkBlindClose(actor); err != nil {
			return nil, err
		}
		return nil, decider.Refuse("decision/box-closed")
	}

	stated := eventv1.Outcome_OUTCOME_UNSPECIFIED
	if s.fromMinutes { // a live meeting cannot state the outcome
		stated = c.GetStated()
	}

	var r Result
	var before []*eventv1.Event
	var told *eventv1.BoxOpened
	switch {
	case s.Box != nil:
		before, r, told = s.countBox(drawn, at)
	case len(s.Options) > 0 && s.fromMinutes && s.Charter.GetSecret():
		var err error
		if r, err = s.statedResult(c); err != nil {
			return nil, err
		}
	default:
		r = s.outcome(stated)
	}

	byDeadline := actor.GetCapacity() == eventv1.Capacity_CAPACITY_CLERK
	closed := &eventv1.VotingClosed{Outcome: r.Outcome, Reason: r.Reason, ByDeadline: byDeadline, Stated: stated, Box: told}
	switch {
	case r.Among != nil:
		closed.Winners, closed.Tied = r.Among.Winners, r.Among.Tied
	case told == nil || told.Telling == eventv1.Telling_TELLING_TOTALS:
		closed.Tally = r.Tally.message()
	}

	events := append(before, eventv1.NewEvent(at, closed))
	if r.Outcome == eventv1.Outcome_OUTCOME_ADOPTED {
		events = append(events, s.dueWhenAdopted(at)...)
	}

	return events, nil
}

// outcome returns the count. If imported minutes lack a rule or votes, it returns the stated or claimed outcome, or
// else follows votes that all go one way.
func (s *State) outcome(stated eventv1.Outcome) Result {
	r := s.count()
	if slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_DEFERRED }) {
		return r
	}

	noRule := s.Charter.GetRule() == nil
	noVotes := r.Reason == eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED && len(s.Ballots) == 0 && s.Secret == nil ||
		// People voted in secret, and their choices are unknown.
		s.fromMinutes && len(s.Secret.GetTookPart()) > 0 && sum(s.Secret.Total) == 0

	switch {
	case stated != eventv1.Outcome_OUTCOME_UNSPECIFIED && (noRule || noVotes):
		r.Outcome, r.Reason = stated, eventv1.OutcomeReason_OUTCOME_REASON_STATED
	case !noRule || !s.fromMinutes:
	case s.Claimed != eventv1.Outcome_OUTCOME_UNSPECIFIED:
		r.Outcome, r.Reason = s.Claimed, eventv1.OutcomeReason_OUTCOME_REASON_CLAIMED
	case r.Tally.For > 0 && r.Tally.Against == 0:
		r.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
	case r.Tally.Against > 0 && r.Tally.For == 0:
		r.Outcome = eventv1.Outcome_OUTCOME_REJECTED
	}

	return r
}

// count computes the outcome of the votes recorded so far.
func (s *State) count() Result {
	p := s.Poll()
	deferred := slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_DEFERRED })
	var r Result
	switch {
	case len(s.Options) > 0:
		r = s.optionOutcome(p)
	case s.Secret != nil:
		r = p.OutcomeOfTotals(s.Secret)
	default:
		r = p.Outcome(func(i int) eventv1.Choice { return s.Choice(p.Voters[i].Participant) })
		if s.Claimed != eventv1.Outcome_OUTCOME_UNSPECIFIED && s.Charter.GetRule() != nil && p.quorate && r.Outcome == eventv1.Outcome_OUTCOME_NO_DECISION {
			r.Outcome, r.Reason = s.Claimed, eventv1.OutcomeReason_OUTCOME_REASON_CLAIMED
		}
	}

	if deferred {
		r.Outcome, r.Reason = eventv1.Outcome_OUTCOME_NO_DECISION, eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
		if r.Among != nil {
			r.Among = &Among{}
		}
	}

	return r
}

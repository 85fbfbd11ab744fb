package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Findings are cases that an auditor should check, with the decisions and the commits that show them. A finding is
// not a verdict and never changes a role.

// Code is a kind of finding. Codes are stable, because clients translate them.
type Code string

// The findings, in display order. Those about a role concern users in the broad view.
const (
	// TokenVote: users voted under a rule that could never make their vote decisive.
	TokenVote Code = "token_vote"
	// Overridden: users decided, and an authority outside reversed or replaced it.
	Overridden Code = "overridden"
	// UnverifiedConsensus: the minutes claim a consensus without recorded assent.
	UnverifiedConsensus Code = "unverified_consensus"
	// ObjectionDismissed: a user's objection was dismissed by a person whom the rule does not authorize.
	ObjectionDismissed Code = "objection_dismissed"
	// AdviceUnanswered: users gave advice or made a proposal that was not answered within AnswerWithin.
	AdviceUnanswered Code = "advice_unanswered"
	// EntitledAbsent: users had a vote and did not take part.
	EntitledAbsent Code = "entitled_absent"
	// ProxyOutside: an uninstructed proxy of another constituency cast the votes of users.
	ProxyOutside Code = "proxy_outside"
	// NotCarriedOut: an adopted decision was formally refused, or is late without an explanation.
	NotCarriedOut Code = "not_carried_out"
	// RuleChanged: the rule was replaced within Shortly before voting opened.
	RuleChanged Code = "rule_changed"
	// PeopleAdded: a voter joined the roll, or changed constituency, within Shortly before voting opened.
	PeopleAdded Code = "people_added"
	// EnteredByStaff: staff of the services entered most of the users' ballots, and the users did not confirm them.
	EnteredByStaff Code = "entered_by_staff"
	// ArrivalTipped: people who arrived during the vote changed which side could pass or stop the proposal.
	ArrivalTipped Code = "arrival_tipped"
	// Rerun: a second vote on an item had another outcome.
	Rerun Code = "rerun"
	// VoteCancelled: an open vote was cancelled before its result was known, or struck from the record at any time.
	VoteCancelled Code = "vote_cancelled"
	// VoteRepeated: the question of an earlier vote was posed again. The outcome does not matter.
	VoteRepeated Code = "vote_repeated"
	// OutcomeDiffers: imported minutes state another outcome than the rule and the votes give.
	OutcomeDiffers Code = "outcome_differs"
	// Rewritten: the rule or the votes of a closed decision were replaced.
	Rewritten Code = "rewritten"
	// UnloggedDecision: a participant reports a decision that is not in the record.
	UnloggedDecision Code = "unlogged_decision"
	// ClosedEarly: a vote was closed before the time that was announced for its end.
	ClosedEarly Code = "closed_early"
	// ReplyMissing: the group has not replied to the respondents of a questionnaire within AnswerWithin after its close.
	ReplyMissing Code = "reply_missing"
)

// Codes lists all codes in display order.
var Codes = []Code{
	TokenVote, Overridden, UnverifiedConsensus, ObjectionDismissed, AdviceUnanswered, EntitledAbsent, ProxyOutside,
	NotCarriedOut, RuleChanged, PeopleAdded, EnteredByStaff, ArrivalTipped, Rerun, VoteCancelled, VoteRepeated,
	OutcomeDiffers, Rewritten, UnloggedDecision, ClosedEarly, ReplyMissing,
}

// Finding is a single finding.
type Finding struct {
	Code Code
	// Decisions are the full ids of the decisions that show it. It is empty for advice on an item without decisions.
	Decisions []string
	// Item is the full id of the item, empty if the finding is about something outside the record.
	Item string
	// Initiative is the id of the initiative.
	Initiative string
	// Groups are the groups concerned, and People the number of persons. Findings do not identify persons.
	Groups []string
	People int
	// At is when the decision was closed or the advice was given.
	At time.Time
	// Evidence lists the sequences of the commits that show it, in ascending order.
	Evidence []uint64
	// Rewrite says who replaced a rule or votes, when and why; nil for other findings.
	Rewrite *Replacement
}

// Findings lists the findings of a period by code and time, as known at an instant.
func (r *Reading) Findings(from, to, asOf time.Time) []Finding {
	var found []Finding
	for _, d := range r.decisions {
		if inPeriod(d.at, from, to) {
			found = append(found, d.found...)
		}
	}

	found = append(found, r.adviceFindings(from, to, asOf)...)
	for _, f := range r.reports {
		if inPeriod(f.At, from, to) && (f.Code != ReplyMissing || asOf.Sub(f.At) > AnswerWithin) {
			found = append(found, f)
		}
	}

	late := r.Implementation(from, to, asOf)
	for _, d := range r.decisions {
		if slices.Contains(late.Refused, d.id) || slices.Contains(late.Overdue, d.id) {
			found = append(found, Finding{Code: NotCarriedOut, Decisions: []string{d.id}, Item: d.item, At: d.at, Evidence: d.actsSeqs})
		}
	}

	for i := range found {
		found[i].Evidence = slices.Compact(slices.Sorted(slices.Values(found[i].Evidence)))
		if found[i].Initiative == "" {
			found[i].Initiative, _, _ = strings.Cut(found[i].Item, ":")
		}
	}

	slices.SortStableFunc(found, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(slices.Index(Codes, a.Code), slices.Index(Codes, b.Code)), a.At.Compare(b.At), slices.Compare(a.Decisions, b.Decisions), cmp.Compare(a.Item, b.Item))
	})

	return found
}

func newFinding(code Code, d *aggregate.Aggregate) Finding {
	return Finding{Code: code, Decisions: []string{d.ID}, Item: d.Decision.Item, At: d.Decision.ClosedAt}
}

// findingsByReason maps reasons of roles to findings.
var findingsByReason = map[role.Reason]Code{
	role.TokenVote: TokenVote, role.Overridden: Overridden, role.UnverifiedConsensus: UnverifiedConsensus, role.ObjectionDismissed: ObjectionDismissed, role.ProxyOutOfConstituency: ProxyOutside,
}

// roleFindings returns findings about the roles of users in one decision, as groups and as individuals.
func roleFindings(d *aggregate.Aggregate, c *role.Case, judged []role.Judgement) []Finding {
	by := map[Code]*Finding{}
	for _, j := range judged {
		user := slices.ContainsFunc(c.Participants, func(p role.Participant) bool {
			return p.ID == j.Who && InView(Broad, decision.Capacity{Constituency: p.Constituency})
		})

		if !user && !UserView(j.Who) {
			continue
		}

		codes := []Code{findingsByReason[j.Reason]}
		if slices.Contains(j.Flags, "entitled_absent") && j.Role != role.Other {
			codes = append(codes, EntitledAbsent)
		}

		for _, code := range codes {
			if code == "" {
				continue
			}

			f := by[code]
			if f == nil {
				made := newFinding(code, d)
				f = &made
				by[code] = f
			}

			if user {
				f.People++
			} else {
				f.Groups = append(f.Groups, j.Who)
			}

			f.Evidence = append(f.Evidence, j.Evidence...)
		}
	}

	var found []Finding
	for _, code := range Codes {
		if by[code] != nil {
			found = append(found, *by[code])
		}
	}

	return found
}

// preparationFindings returns findings about changes shortly before a vote.
func preparationFindings(d *aggregate.Aggregate, b Before) []Finding {
	var found []Finding
	if len(b.Rule) > 0 {
		f := newFinding(RuleChanged, d)
		f.Evidence = append(slices.Clone(b.Rule), d.Decision.OpenedSeq)
		found = append(found, f)
	}

	added := newFinding(PeopleAdded, d)
	for _, e := range d.Decision.Electors {
		came, is := b.Came[e.Participant]
		if !is || !decision.Binding(e.Standing) {
			continue
		}
		added.People++
		added.Evidence = append(added.Evidence, came, d.Decision.OpenedSeq)
		if group := "constituency:" + cmp.Or(e.Constituency, "undeclared"); !slices.Contains(added.Groups, group) {
			added.Groups = append(added.Groups, group)
		}
	}

	if added.People > 0 {
		slices.Sort(added.Groups)
		found = append(found, added)
	}

	return found
}

// ofClose looks at whether people had less time to vote than they were told.
func ofClose(d *aggregate.Aggregate) []Finding {
	s := d.Decision
	if s.ClosesAt.IsZero() || !s.ClosedAt.Before(s.ClosesAt) {
		return nil
	}
	f := newFinding(ClosedEarly, d)
	f.Evidence = []uint64{s.OpenedSeq, s.ClosedSeq}
	return []Finding{f}
}

// isStaff reports whether a participant works for the services. Representatives of users do not count as staff, even
// if the department employs them.
func isStaff(p role.Participant) bool {
	return p.Constituency == "professional" || p.Constituency == "director" || p.EmployedByDepartment && !InView(Broad, decision.Capacity{Constituency: p.Constituency})
}

// ballotFindings returns a finding if staff entered most of the users' ballots.
func ballotFindings(d *aggregate.Aggregate, c *role.Case) []Finding {
	var who map[string]role.Participant // built only if a ballot was entered by another person
	byStaff := func(id string) bool {
		if who == nil {
			who = make(map[string]role.Participant, len(c.Participants))
			for _, p := range c.Participants {
				who[p.ID] = p
			}
		}
		return isStaff(who[id])
	}

	f, cast := newFinding(EnteredByStaff, d), 0
	for _, e := range d.Decision.Electors {
		b, voted := d.Decision.Ballots[e.Participant]
		if !voted || !InView(Broad, decision.Capacity{Constituency: e.Constituency}) {
			continue
		}
		cast++
		if b.Origin == eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED && byStaff(b.EnteredBy) {
			f.People++
			f.Evidence = append(f.Evidence, b.Seq)
		}
	}

	if 2*f.People <= cast {
		return nil
	}

	f.Groups = []string{Broad}
	return []Finding{f}
}

// arrivalFindings returns a finding if people who arrived, or declared their constituency, during the vote changed what
// a side could achieve.
func arrivalFindings(d *aggregate.Aggregate) []Finding {
	s := d.Decision
	if len(s.Joined) == 0 || s.Charter.GetRule() == nil {
		return nil
	}

	var before []*eventv1.Elector
	for _, e := range s.Electors {
		was, came := e, false
		for _, j := range s.Joined {
			if j.Participant == e.Participant {
				was, came = j.Was, came || j.Was == nil
			}
		}
		if !came {
			before = append(before, was)
		}
	}

	with, without := decision.NewPoll(s.Charter.Rule, s.Electors), decision.NewPoll(s.Charter.Rule, before)
	sides := map[string]func(decision.Voter) bool{Broad: func(v decision.Voter) bool { return InView(Broad, decision.Capacity{Constituency: v.Constituency}) }}
	for _, v := range with.Voters {
		sides["constituency:"+cmp.Or(v.Constituency, "undeclared")] = func(o decision.Voter) bool { return o.Constituency == v.Constituency }
	}

	f := newFinding(ArrivalTipped, d)
	for _, name := range slices.Sorted(maps.Keys(sides)) {
		passes, stops := with.Sways(sides[name])
		passed, stopped := without.Sways(sides[name])
		if passes != passed || stops != stopped {
			f.Groups = append(f.Groups, name)
		}
	}

	if len(f.Groups) == 0 {
		return nil
	}

	for _, j := range s.Joined {
		if with.Index(j.Participant) >= 0 {
			f.People++
			f.Evidence = append(f.Evidence, j.Seq)
		}
	}

	f.Evidence = append(f.Evidence, s.OpenedSeq, s.ClosedSeq)
	return []Finding{f}
}

// rerun looks for an earlier vote on the same item with another outcome, and uses the latest one closed before this
// vote opened. The order is that of the events, because old minutes can be recorded in any order. Votes at the same
// time, as in minutes without times, follow the order of the log.
func (d *decisionFacts) rerun(onItem []*decisionFacts) (f Finding, again bool) {
	var last *decisionFacts
	for _, e := range onItem {
		if e != d && e.settled() && happenedBefore(e.at, d.opened, e.closedSeq, d.openedSeq) && (last == nil ||
			happenedBefore(last.at, e.at, last.closedSeq, e.closedSeq)) {
			last = e
		}
	}

	if last == nil || !d.settled() || last.outcome == d.outcome {
		return Finding{}, false
	}

	return Finding{Code: Rerun, Decisions: []string{last.id, d.id}, Item: d.item, At: d.at, Evidence: []uint64{last.closedSeq, d.openedSeq, d.closedSeq}}, true
}

// happenedBefore reports whether event a happened before event b.
func happenedBefore(a, b time.Time, seqA, seqB uint64) bool {
	return a.Before(b) || a.Equal(b) && seqA < seqB
}

func (d *decisionFacts) settled() bool {
	return d.outcome == eventv1.Outcome_OUTCOME_ADOPTED || d.outcome == eventv1.Outcome_OUTCOME_REJECTED
}

// OfUndecided returns the part of a decision that is not closed. It is in no figure, but cancelled and struck votes
// are findings.
func OfUndecided(a *aggregate.Aggregate) Part {
	home, _ := a.InitiativeKey()
	d := a.Decision
	found := removedVoteFindings(a)
	if d.Phase == decision.Cancelled {
		found = append(found, Finding{Code: VoteCancelled, Decisions: []string{a.ID}, Item: d.Item, Initiative: home.ID, At: d.CancelledAt, Evidence: []uint64{d.OpenedSeq, d.CancelledSeq}})
	}
	if len(found) == 0 {
		return Part{}
	}

	return Part{initiative: &initiativePart{id: home.ID, reports: found}}
}

// removedVoteFindings returns findings about votes struck under the id of a decision.
func removedVoteFindings(a *aggregate.Aggregate) (found []Finding) {
	home, _ := a.InitiativeKey()
	for _, r := range a.Decision.Removed {
		found = append(found, Finding{Code: VoteCancelled, Decisions: []string{a.ID}, Item: r.Item, Initiative: home.ID, At: r.At, Evidence: []uint64{r.OpenedSeq, r.Seq}})
	}
	return found
}

// reportFindings returns findings about reported decisions outside the record of an initiative.
func reportFindings(a *aggregate.Aggregate) []Finding {
	var found []Finding
	for _, u := range a.Initiative.Unlogged {
		found = append(found, Finding{Code: UnloggedDecision, Initiative: a.ID, People: 1, At: u.At, Evidence: []uint64{u.Seq}})
	}
	return found
}

// OfQuestionnaire returns the part of a questionnaire. It is in no figure, but a missing reply is a finding once
// AnswerWithin has passed since the close. Without answers, the group owes no reply.
func OfQuestionnaire(a *aggregate.Aggregate) Part {
	q := a.Questionnaire
	answered := len(q.Answers) > 0 || q.Closing.GetAnswered() > 0
	if q.Reply != nil || !answered || q.Phase == questionnaire.Cancelled || q.Phase == questionnaire.Open && !q.Named() {
		return Part{}
	}

	home, _ := a.InitiativeKey()
	return Part{initiative: &initiativePart{id: home.ID, reports: []Finding{{
		Code: ReplyMissing, Initiative: home.ID, Item: q.Item, At: q.ClosesAt, Evidence: []uint64{q.ClosedSeq},
	}}}}
}

// repliesMissing returns the same findings for the questionnaires that minutes state for an item, or nil. Without a
// closing day, the time counts from the session.
func repliesMissing(a *aggregate.Aggregate) *initiativePart {
	home, _ := a.InitiativeKey()
	var found []Finding
	for _, x := range a.Item.StatedSources("") {
		replied := slices.ContainsFunc(a.Item.Stated, func(y questionnaire.Stated) bool {
			return y.People.Questionnaire == x.People.Questionnaire && y.Result.Reply != nil
		})
		if x.People.Questionnaire != "" && x.People.Answered > 0 && !replied {
			found = append(found, Finding{
				Code: ReplyMissing, Initiative: home.ID, Item: a.ID, At: cmp.Or(x.Result.ClosesAt, x.At),
				Evidence: []uint64{x.Result.ClosedSeq},
			})
		}
	}

	if found == nil {
		return nil
	}

	return &initiativePart{id: home.ID, reports: found}
}

// adviceFindings returns one finding for all unanswered advice on an item in a session.
func (r *Reading) adviceFindings(from, to, asOf time.Time) []Finding {
	type place struct{ item, session string }
	by, order, counted := map[place]*Finding{}, []place(nil), map[Advice]bool{}
	for _, a := range r.advice {
		if !a.users.of(Broad) || a.answered || !inPeriod(a.At, from, to) || asOf.Sub(a.At) <= AnswerWithin {
			continue
		}

		at := place{a.Item, a.Session}
		if by[at] == nil {
			order = append(order, at)
			by[at] = &Finding{Code: AdviceUnanswered, Item: a.Item, At: a.At, Decisions: slices.Clone(a.decisions)}
		}

		if who := (Advice{Item: a.Item, Session: a.Session, By: a.By}); !counted[who] {
			counted[who] = true
			by[at].People++
		}

		by[at].Evidence = append(by[at].Evidence, a.Seq)
	}

	var found []Finding
	for _, at := range order {
		found = append(found, *by[at])
	}

	return found
}

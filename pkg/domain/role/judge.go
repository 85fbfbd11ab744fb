package role

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/power"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Constituency codes that the rules refer to. Departments may add others.
const (
	User        = "user"   // users of the mental health service
	Family      = "family" // family members of service users
	PSW         = "psw"    // peer support workers
	Association = "association"
)

// Contribution is something that a participant said or wrote about the agenda item, with the sequence of the commit
// that recorded it.
type Contribution = item.Contribution

// Case is the input of Judge: everything that was recorded about one decision up to the time AsOf. The caller must fold
// only the events up to that time. A Case caches intermediate results, and is not safe for concurrent use.
type Case struct {
	Decision *decision.State
	// Contributions to the decision's item, made up to the close of the vote.
	Contributions []Contribution
	// Replies are all contributions to the item up to AsOf. They are searched for answers to advice, which often come
	// after the close of the vote.
	Replies []Contribution
	// ProposedBy is the id of the participant who proposed the agenda item, or "" if that was not recorded. ProposedSeq
	// is the log sequence of the commit that recorded the proposal.
	ProposedBy  string
	ProposedSeq uint64
	// Participants are the people on the session's attendance list, followed by the members of the electorate who are
	// not on it.
	Participants []Participant
	// AsOf is the time at which the record is read. It determines whether an implementation is overdue.
	AsOf time.Time
	// Erased has the ids of the participants whose personal data was erased. It may be nil.
	Erased map[string]bool
	// DrawnByLot is true if a lot decided the outcome.
	DrawnByLot bool
	// Games caches the voting power computed for yes/no votes, and can be shared between cases. It may be nil.
	Games *power.Memo
	// AllPower removes the work limit on computing voting power in a vote among several options.
	AllPower bool
	// Hurried makes Judge skip voting power that takes long to compute, and set the flag PowerLater instead. Callers
	// that must not block, such as projections, set it. It does not affect the roles.
	Hurried bool
	// OnlyRoles makes Judge omit power and pivotality, and the flags that depend on them.
	OnlyRoles bool
	// Stop ends the computation of power when it is closed; the result is then incomplete. It may be nil.
	Stop <-chan struct{}

	// Everything below is a cache that is filled on first use.
	indexCache           *caseIndex
	parties              []Party
	pollCache            *decision.Poll
	choices              []eventv1.Choice // by index of the voter in the poll
	blocCache            [][]int          // for each bloc of voters who vote together, their indexes in the poll
	voterKindCache       []voterKind
	playerWeightCache    []int64
	brokenMandates       map[string]bool         // names of shared voting instructions whose voters disagreed
	quorateWithoutVoter  map[decision.Voter]bool // whether the quorum is still met without the voter in the key
	reusedFacts          partyFacts              // overwritten for each party, to save allocations
	originalCase         *Case                   // this case under its original voting rule; see UnderOriginalRule
	isOriginalCaseCached bool

	// Power in a yes/no vote.
	gameCache, turnoutGameCache *yesNoGame                          // see electorateGame and newTurnoutGame
	playerIndices               *powerResult[[]power.Index]         // the voting power of each player of gameCache
	jointIndices                map[string]powerResult[power.Index] // the voting power of groups, by encoded voter list
	powerlessAbstainers         map[voterKind]bool                  // results of isPowerlessAtActualTurnout
	// pivotCache says for each voter whether a different ballot would have changed the outcome.
	pivotCache []bool

	// Power in a choice among options.
	powerSteps          int // work spent so far on computing voting power
	personSteps         int // work spent so far on the power of individual voters, including preparation
	powerlessSearches   int // number of calls of searchPowerless so far
	maxPowerlessWeights map[powerlessKey]int64
	soleDeciders        map[int]bool           // results of decidesAlone, by voter index
	powerCache          map[string]optionPower // by the rule and the normalized voters
	powerByKind         map[voterKind]optionPower
	partyPowers         map[string]optionPower // by Party.Who
	pendingParties      []Party                // queue of parties whose power is not computed yet
}

// caseIndex finds the people of a case by participant id. Without it, judging every party would take quadratic time.
type caseIndex struct {
	electors     map[string]*eventv1.Elector
	participants map[string]*Participant
	secretVoters map[string]bool // who cast a secret ballot
}

// index returns the maps that find electors and participants by id. It builds them on first use.
func (c *Case) index() *caseIndex {
	if c.indexCache != nil {
		return c.indexCache
	}

	index := &caseIndex{
		electors:     make(map[string]*eventv1.Elector, len(c.Decision.Electors)),
		participants: make(map[string]*Participant, max(len(c.Participants), len(c.Decision.Electors))),
	}

	// Add placeholders for the voters whom imported minutes count but do not name.
	unnamedCounts := c.Decision.Unnamed()
	for _, e := range decision.Unnamed(unnamedCounts) {
		index.electors[e.Participant] = e
	}
	for _, e := range slices.Backward(c.Decision.Electors) { // backwards, so that the first duplicate wins
		index.electors[e.Participant] = e
	}

	index.indexParticipants(c.Participants)
	if secretVoterIDs := c.Decision.Secret.GetTookPart(); len(secretVoterIDs) > 0 {
		index.secretVoters = make(map[string]bool, len(secretVoterIDs))
		for _, id := range secretVoterIDs {
			index.secretVoters[id] = true
		}
	}

	c.indexCache = index
	return index
}

// indexParticipants adds participants to the index. If an id occurs more than once, the first entry wins.
func (index *caseIndex) indexParticipants(participants []Participant) {
	for i := range slices.Backward(participants) {
		index.participants[participants[i].ID] = &participants[i]
	}
}

// findElector returns the participant's entry in the electorate, or nil.
func (c *Case) findElector(id string) *eventv1.Elector { return c.index().electors[id] }

// tookPartInSecret reports whether the participant cast a secret ballot in this vote.
func (c *Case) tookPartInSecret(id string) bool { return c.index().secretVoters[id] }

// Participant is a person or an organisation that is involved in the session, with the constituency (stakeholder group)
// that they represent.
type Participant struct {
	ID                   string
	Constituency         string
	EmployedByDepartment bool
	// SpeaksFor lists the constituencies that an organisation represents. It is empty for a person, or if unknown.
	SpeaksFor []string
	// Away is true if the participant was expected at the session and did not come.
	Away bool
	// Unnamed is true for people whom the minutes count but do not name. They are judged only as part of groups.
	Unnamed bool
}

// representsOnly reports whether every constituency that the participant represents is in the given list. A person
// represents their own constituency, and an organisation those in SpeaksFor.
func (p *Participant) representsOnly(constituencies []string) bool {
	if len(p.SpeaksFor) == 0 {
		return slices.Contains(constituencies, p.Constituency)
	}
	isUnlisted := func(code string) bool { return !slices.Contains(constituencies, code) }
	return !slices.ContainsFunc(p.SpeaksFor, isUnlisted)
}

// Party is the subject of a Judgement: one person, or a group of participants.
type Party struct {
	// Who identifies the party. It is a participant's id, "users:strict", "users:broad" or "constituency:<code>".
	Who     string
	Members []string
	// Sits lists the constituencies (stakeholder groups) that make up a group, such as "user" and "family". It is empty
	// if the party is one person.
	Sits []string
	// Users is true for the two groups of service users, users:strict and users:broad.
	Users bool
	// Undeclared is true for the group of people who declared no constituency.
	Undeclared bool
	// Group is true for every party that is not a single person.
	Group bool
}

// represents reports whether the party is a group whose constituencies (p.Sits) include the given one.
func (p *Party) represents(constituency string) bool { return slices.Contains(p.Sits, constituency) }

// includesConstituency reports whether the party represents constituency. A group represents the constituencies in
// p.Sits. A party of one person represents only personConstituency, which the caller supplies.
func (p *Party) includesConstituency(constituency, personConstituency string) bool {
	if len(p.Sits) == 0 { // one person
		return constituency == personConstituency
	}
	return p.represents(constituency)
}

// Judgement is the role of one party, with its reason and figures.
type Judgement struct {
	Who            string // see Party.Who
	Role           Role
	Rule           int // ID of the role rule that applied
	Reason         Reason
	RoleAtDecision Role // the role at the close, before later events such as a reversal
	// Power is the absolute Banzhaf index, nil if undefined. Shapley is the Shapley-Shubik index, for persons only.
	Power, Shapley *big.Rat
	// Prevent and Initiate are Coleman's powers to prevent and to initiate action, for groups only; nil if undefined.
	Prevent, Initiate *big.Rat
	Pivotal           Pivotal
	Flags             []string
	// CanStop is true if a single objection or veto from the party is enough to stop the proposal. It is false if that
	// right existed only on paper, for example because nobody was asked for objections.
	CanStop bool
	// Evidence lists the sequences of the commits that prove the judgement, in ascending order.
	Evidence []uint64
}

// Parties returns the parties to judge, in this order: every named participant, service users in the strict and in the
// broad definition, and each constituency that has a participant.
func (c *Case) Parties() []Party {
	if c.parties == nil {
		c.parties = c.listParties()
	}
	return c.parties
}

// listParties builds the result of Parties: each named participant, the two groups of service users, and one group for
// each constituency.
func (c *Case) listParties() []Party {
	parties := make([]Party, 0, len(c.Participants)+8) // the extra capacity is for the groups
	ids := make([]string, len(c.Participants))         // each one-person party slices its Members from this array
	// Party.Sits lists a group's constituencies. The broad group adds families and peer support workers (PSW).
	strictUsers := Party{Who: StrictUsers, Sits: []string{User}, Users: true, Group: true}
	broadUsers := Party{Who: "users:broad", Sits: []string{User, Family, PSW}, Users: true, Group: true}
	groupsByConstituency := map[string]*Party{}

	for i := range c.Participants {
		p := &c.Participants[i]
		ids[i] = p.ID
		if !p.Unnamed {
			parties = append(parties, Party{Who: p.ID, Members: ids[i : i+1 : i+1]})
		}
		if p.representsOnly(strictUsers.Sits) && !p.EmployedByDepartment {
			strictUsers.Members = append(strictUsers.Members, p.ID)
		}
		if p.representsOnly(broadUsers.Sits) {
			broadUsers.Members = append(broadUsers.Members, p.ID)
		}

		code := cmp.Or(p.Constituency, "undeclared")
		if groupsByConstituency[code] == nil {
			groupsByConstituency[code] = &Party{
				Who: "constituency:" + code, Sits: []string{p.Constituency}, Undeclared: p.Constituency == "", Group: true,
			}
		}
		groupsByConstituency[code].Members = append(groupsByConstituency[code].Members, p.ID)
	}

	parties = append(parties, strictUsers, broadUsers)
	for _, code := range slices.Sorted(maps.Keys(groupsByConstituency)) {
		parties = append(parties, *groupsByConstituency[code])
	}

	return parties
}

// Judge returns the role of each party, in the order of c.Parties. The decision must be closed.
func Judge(c *Case) []Judgement {
	parties := c.Parties()
	judgements := make([]Judgement, len(parties))
	for i, p := range parties {
		judgements[i] = c.judge(p)
	}
	return judgements
}

// JudgeOf is like Judge, but only for the party whose Who equals who. known is false if the case has no such party.
func JudgeOf(c *Case, who string) (j Judgement, known bool) {
	for _, p := range c.Parties() {
		if p.Who == who {
			return c.judge(p), true
		}
	}
	return Judgement{}, false
}

// judge returns the final judgement of a party.
func (c *Case) judge(p Party) Judgement { return c.capByOriginalRule(p, c.judgeAsRecorded(p)) }

// judgeAsRecorded judges a party by the first role rule that matches. It uses the voting rule as it is recorded now,
// even if that rule replaced an earlier one.
func (c *Case) judgeAsRecorded(party Party) Judgement {
	facts := c.facts(party)
	judgement := Judgement{Who: party.Who} // Who is the party's id
	for i := range Rules {
		rule := &Rules[i]
		if rule.ID >= firstPostVoteRule && judgement.RoleAtDecision == "" {
			judgement.RoleAtDecision = Decisive // no earlier rule matched, so the role was decisive at the close
		}
		if reason := rule.match(facts); reason != "" {
			judgement.Rule, judgement.Reason, judgement.Role = rule.ID, reason, rule.roleFor(reason)
			break
		}
	}

	judgement.RoleAtDecision = cmp.Or(judgement.RoleAtDecision, judgement.Role)
	if !c.OnlyRoles { // the caller wants voting power too
		facts.addStrength(&judgement)
	}

	facts.addGeneralFlags()
	judgement.Flags = facts.flags
	if len(facts.evidenceSeqs) > 0 {
		slices.Sort(facts.evidenceSeqs)
		judgement.Evidence = slices.Clone(slices.Compact(facts.evidenceSeqs))
	}

	return judgement
}

// addGeneralFlags adds the flags that can accompany any role, such as "abstained" and "outvoted".
func (f *partyFacts) addGeneralFlags() {
	abstained := func(i int) bool { return f.decision.Ballots[f.voterID(i)].Choice == eventv1.Choice_CHOICE_ABSTAIN }
	if f.allActualVoters(abstained) {
		f.addFlag("abstained")
	}

	for _, id := range f.party.Members {
		if !f.party.Group && f.roleCase.participant(id).isEmployedRepresentative() {
			f.addFlag("dual_capacity") // both a representative and an employee
		}
		if e := f.roleCase.findElector(id); e.GetMandate() != "" && f.roleCase.mandateBroken(e.Mandate) {
			f.addFlag("mandate_broken") // voters with the same voting instruction cast different ballots
		}
	}

	if f.party.Group && f.isOutvoted() {
		f.addFlag("outvoted")
	}
	if f.roleCase.ProposedBy != "" && !slices.Contains(f.party.Members, f.roleCase.ProposedBy) {
		f.addFlag("agenda_others") // someone outside the party proposed the item
	}
	if f.isQuorumCritical() {
		f.addFlag("quorum_critical")
	}
	if f.isOverdue() {
		f.addFlag("not_implemented")
	}
	// The group may have more members than are known, because someone declared no constituency.
	isGroupWithKnownMembers := f.party.Group && !f.party.Undeclared && len(f.party.Members) > 0
	if isGroupWithKnownMembers && f.roleCase.hasUndeclaredPerson() {
		f.addFlag("capacity_incomplete")
	}
}

// isEmployedRepresentative reports whether the participant represents service users, families or peer support workers,
// and is also employed by the department. p may be nil.
func (p *Participant) isEmployedRepresentative() bool {
	return p != nil && p.EmployedByDepartment && slices.Contains([]string{User, Family, PSW}, p.Constituency)
}

// isQuorumCritical reports whether a decision was reached, and the quorum would not have been met without the party's
// voters.
func (f *partyFacts) isQuorumCritical() bool {
	if f.outcome == eventv1.Outcome_OUTCOME_NO_DECISION || len(f.voters) == 0 {
		return false
	}
	return !f.roleCase.quorateWithout(f.voters) && f.poll.Quorate(nil) // nil excludes nobody
}

// isOutvoted reports whether the party lost: the weighted majority of its own ballots differs from the outcome.
func (f *partyFacts) isOutvoted() bool {
	if f.roleCase.isMultiOption() {
		return f.successAmongOptions() == "no"
	}
	yes, no := f.ballotWeights()
	return (f.outcome == eventv1.Outcome_OUTCOME_ADOPTED && no > yes) ||
		(f.outcome == eventv1.Outcome_OUTCOME_REJECTED && yes > no)
}

// ballotWeights returns the total weight of the party's open ballots for and against the proposal.
func (f *partyFacts) ballotWeights() (yes, no uint64) {
	for _, i := range f.actualVoters {
		switch f.decision.Choice(f.voterID(i)) {
		case eventv1.Choice_CHOICE_FOR:
			yes += f.poll.Voters[i].Weight
		case eventv1.Choice_CHOICE_AGAINST:
			no += f.poll.Voters[i].Weight
		}
	}

	return yes, no
}

// isOverdue reports whether an adopted decision is past its due date without being implemented, explained or refused.
func (f *partyFacts) isOverdue() bool {
	if f.outcome != eventv1.Outcome_OUTCOME_ADOPTED {
		return false
	}

	dueDate := ""
	for _, act := range f.decision.Acts {
		switch act.Kind {
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
			dueDate = act.Due
			f.addEvidence(act.Seq)
		case eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED,
			eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
			return false
		}
	}

	deadline, err := decision.DueEnd(dueDate) // fails if there is no due date
	return err == nil && !f.roleCase.AsOf.Before(deadline)
}

// poll returns the voters and the voting rule of the decision, and builds them on first use.
func (c *Case) poll() *decision.Poll {
	if c.pollCache == nil {
		c.pollCache = c.Decision.Poll()
	}
	return c.pollCache
}

// choice returns how the poll's voter i voted, or CHOICE_UNSPECIFIED without an open ballot.
func (c *Case) choice(i int) eventv1.Choice {
	if c.choices == nil {
		c.choices = make([]eventv1.Choice, len(c.poll().Voters))
		for j, v := range c.poll().Voters {
			c.choices[j] = c.Decision.Choice(v.Participant)
		}
	}
	return c.choices[i]
}

// votedYesOrNo reports whether the poll's voter i voted for or against, as opposed to abstaining or not voting. If the
// individual choices are unknown (a secret vote, or only totals), it reports whether the voter may have done so.
func (c *Case) votedYesOrNo(i int) bool {
	voter := c.poll().Voters[i]
	switch {
	case c.Decision.OnlyTotals():
		return voter.Here // anyone who was present may have voted
	case c.Decision.Secret != nil:
		return c.tookPartInSecret(voter.Participant)
	}
	return c.choice(i) == eventv1.Choice_CHOICE_FOR || c.choice(i) == eventv1.Choice_CHOICE_AGAINST
}

// participant returns the participant with this id, or nil.
func (c *Case) participant(id string) *Participant { return c.index().participants[id] }

// quorateWithout reports whether the quorum would have been met if the given voters had been absent. For a single voter
// the result is cached by constituency, weight and presence, because nothing else about a voter affects the quorum.
func (c *Case) quorateWithout(voters []int) bool {
	compute := func() bool {
		isExcluded := make(map[int]bool, len(voters))
		for _, i := range voters {
			isExcluded[i] = true
		}
		return c.poll().Quorate(func(i int) bool { return isExcluded[i] })
	}

	if len(voters) != 1 {
		return compute()
	}

	v := c.poll().Voters[voters[0]]
	key := decision.Voter{Constituency: v.Constituency, Here: v.Here, Weight: v.Weight}
	if _, cached := c.quorateWithoutVoter[key]; !cached {
		putLazily(&c.quorateWithoutVoter, key, compute())
	}

	return c.quorateWithoutVoter[key]
}

// putLazily stores a value in *m, and first creates the map if it is nil.
func putLazily[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}

// constituency returns the constituency code of a participant, or "" if it is unknown.
func (c *Case) constituency(id string) string {
	if p := c.participant(id); p != nil {
		return p.Constituency
	}
	return ""
}

// hasUndeclaredPerson reports whether a person of unknown constituency (stakeholder group) was present or had a vote.
// Such a person might belong to any group. Department employees are ignored, and so are organisations that list whom
// they represent.
func (c *Case) hasUndeclaredPerson() bool {
	return slices.ContainsFunc(c.Participants, func(p Participant) bool {
		if p.Constituency != "" || p.EmployedByDepartment || len(p.SpeaksFor) > 0 {
			return false
		}
		if elector := c.findElector(p.ID); elector != nil {
			hasVote := decision.Binding(elector.Standing)
			return elector.Present || hasVote
		}
		return !p.Away
	})
}

// lastReply returns the kind of the latest reply to a contribution, or REPLY_UNSPECIFIED if there is none.
func (c *Case) lastReply(contribution Contribution) eventv1.Reply {
	reply := eventv1.Reply_REPLY_UNSPECIFIED
	for _, r := range c.Replies {
		// r.Answers is the number of the contribution that r replies to.
		if r.Session == contribution.Session && r.Answers == contribution.Number {
			reply = r.Reply
		}
	}
	return reply
}

// StrictUsers is the id (Party.Who) of the group of service users in the narrow sense: participants who represent
// service users and are not employed by the department. Reports show this group first.
const StrictUsers = "users:strict"

// IsStrictUsers reports whether who identifies service users in the strict definition (StrictUsers). Their role is the
// headline result of a report.
func IsStrictUsers(who string) bool { return who == StrictUsers }

// IsGroup reports whether who, a value of Party.Who, identifies a group and not a person.
func IsGroup(who string) bool { return strings.Contains(who, ":") }

package role

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/power"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Constituency codes that the rules refer to. Departments may add others.
const (
	User        = "user"
	Family      = "family"
	PSW         = "psw" // peer support workers
	Association = "association"
)

// Contribution is something that a participant said or wrote about the agenda item, with the sequence of the commit
// that recorded it.
type Contribution = item.Contribution

// Case holds everything that was recorded about one decision up to the time AsOf. The function Judge derives from it
// the role that each person and group had in the decision. The caller must fold only the events up to AsOf. A Case
// caches intermediate results, and is not safe for concurrent use.
type Case struct {
	Decision *decision.State
	// Contributions are what people said or wrote about the agenda item before voting closed.
	Contributions []Contribution
	// Replies is where to look for replies to advice. It holds every contribution to the agenda item up to AsOf,
	// because replies often come after voting has closed.
	Replies []Contribution
	// Turns lists who spoke in rounds on the agenda item before voting closed.
	Turns []item.Turn
	// Activities lists the shows of thumbs and the silent writing on the item in this session, before voting closed.
	Activities []session.Activity
	// ProposedBy is the id of the participant who proposed the agenda item, or "" if that was not recorded.
	ProposedBy string
	// Participants are the people on the session's attendance list, followed by the members of the electorate who are
	// not on it.
	Participants []Participant
	// AsOf is the time that counts as "now", for example to tell whether carrying out the decision is overdue.
	AsOf time.Time
	// Erased has the ids of the participants whose personal data was erased. It may be nil.
	Erased map[string]bool
	// DrawnByLot is true if a random draw determined the outcome.
	DrawnByLot bool
	// Games is an optional cache of voting power for yes/no votes. Several decisions can share it.
	Games *power.Memo
	// AllPower means "compute everyone's voting power, however long that takes". It applies to votes among options.
	AllPower bool
	// Hurried means that the caller, such as a projection, cannot wait. Slow computations of voting power are then
	// skipped, and the result gets the flag PowerLater. The roles stay the same.
	Hurried bool
	// OnlyRoles limits the result to each participant's role. It omits voting power, whether a ballot could have
	// changed the outcome, and the flags that depend on these figures.
	OnlyRoles bool
	// Stop is an optional channel. Closing it cancels the computation of voting power and leaves results incomplete.
	Stop <-chan struct{}

	// Everything below is a cache that is filled on first use.
	peopleIndexCache    *peopleIndex
	partiesCache        []Party
	pollCache           *decision.Poll
	choices             []eventv1.Choice // by index of the voter in the poll
	blocCache           [][]int          // for each bloc of voters who vote together, their indexes in the poll
	voterKindCache      []voterKind
	blocWeightByVoter   []int64                 // total weight of each voter and of those who vote with them
	splitMandates       map[string]bool         // names of shared voting instructions whose voters disagreed
	quorateWithoutVoter map[decision.Voter]bool // by kind of voter: is the quorum met with one of them absent?
	reusedFacts         roleFacts               // buffer that factsAbout overwrites for each person or group
	underOriginalRule   *Case                   // the decision recounted under the voting rule it first had
	originalRuleChecked bool                    // underOriginalRule is computed, even if it is nil

	// Caches for computing voting power in a yes/no vote.
	allVotersGame, actualVotersGame *yesNoGame
	powerByPlayer                   *powerResult[[]power.Index]
	powerByGroup                    map[string]powerResult[power.Index] // joint voting power, by encoded list of voters
	isAbstainerPowerless            map[voterKind]bool                  // cached for each kind of abstaining voter
	// isPivotalByVoter says for each voter whether a different ballot would have changed the outcome.
	isPivotalByVoter []bool

	// Time budgets and caches for computing voting power in a choice among options.
	powerSteps           int                     // computing time spent on voting power, in steps of about 20 ns
	individualPowerSteps int                     // the same for single voters only, plus the time to prepare the input
	powerlessSearches    int                     // how often a search for voters without power has run
	maxPowerlessWeights  map[voterCategory]int64 // the largest voting weight that can never change the result
	soleDeciders         map[int]bool            // results of decidesAlone, by voter index
	powerCache           map[string]optionPower  // by the rule and the normalized voters
	powerByKind          map[voterKind]optionPower
	powerByPartyID       map[string]optionPower
	pendingParties       []Party
}

// peopleIndex finds the people involved in a decision by participant id. Without it, determining everyone's role would
// take quadratic time.
type peopleIndex struct {
	electors         map[string]*eventv1.Elector
	participantsByID map[string]*Participant
	castSecretBallot map[string]bool // by participant id
}

func (c *Case) index() *peopleIndex {
	if c.peopleIndexCache != nil {
		return c.peopleIndexCache
	}

	people := &peopleIndex{
		electors:         make(map[string]*eventv1.Elector, len(c.Decision.Electors)),
		participantsByID: make(map[string]*Participant, max(len(c.Participants), len(c.Decision.Electors))),
	}

	// Add placeholders for the voters whom imported minutes count but do not name.
	for _, e := range decision.Unnamed(c.Decision.Unnamed()) {
		people.electors[e.Participant] = e
	}
	for _, e := range slices.Backward(c.Decision.Electors) { // backwards, so that the first duplicate wins
		people.electors[e.Participant] = e
	}

	people.indexParticipants(c.Participants)
	if secretVoterIDs := c.Decision.ReportedTotals().GetTookPart(); len(secretVoterIDs) > 0 {
		people.castSecretBallot = make(map[string]bool, len(secretVoterIDs))
		for _, id := range secretVoterIDs {
			people.castSecretBallot[id] = true
		}
	}

	c.peopleIndexCache = people
	return people
}

// indexParticipants keeps the first entry of an id that occurs more than once.
func (index *peopleIndex) indexParticipants(participants []Participant) {
	for i := range slices.Backward(participants) {
		index.participantsByID[participants[i].ID] = &participants[i]
	}
}

func (c *Case) findElector(id string) *eventv1.Elector { return c.index().electors[id] }

func (c *Case) tookPartInSecret(id string) bool { return c.index().castSecretBallot[id] }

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
	// Unnamed is true for people whom the minutes count but do not name. They count in their groups, but get no role.
	Unnamed bool

	onlyInElectorate bool
}

// Capacity returns the participant's side and employment, and whom an organisation speaks for.
func (p Participant) Capacity() decision.Capacity {
	return decision.Capacity{
		Constituency: p.Constituency, EmployedByDepartment: p.EmployedByDepartment,
		SpeaksFor: strings.Join(p.SpeaksFor, " "),
	}
}

// Party is a person, or a group of participants, whose role in a decision is determined.
type Party struct {
	// Who identifies the party. It is a participant's id, "users:strict", "users:broad" or "constituency:<code>".
	Who     string
	Members []string
	// Sits is the list of stakeholder groups (constituencies) whose members belong to this group, such as "user" and
	// "family". It is empty for a single person.
	Sits []string
	// Users is true if this is a group of service users, with or without their families and peer support workers.
	Users bool
	// Undeclared is true if this is the group of people who did not say which stakeholder group they represent.
	Undeclared bool
	// Group is true for a group of people, and false for a single person.
	Group bool
	// ByStanding is true for the groups that members read in place of sides.
	ByStanding bool
}

// Constituencies returns the sides that make up a group. It is empty for a person.
func (p Party) Constituencies() []string { return p.Sits }

func (p *Party) represents(constituency string) bool {
	return slices.Contains(p.Constituencies(), constituency)
}

// includesConstituency reports whether constituency (a stakeholder group) is p's own. If p is a group, p.Sits lists its
// constituencies. If p is a person, p does not store one, so the caller passes it as personConstituency.
func (p *Party) includesConstituency(constituency, personConstituency string) bool {
	if len(p.Constituencies()) == 0 {
		return constituency == personConstituency
	}
	return p.represents(constituency)
}

// Judgement is the role that a person or a group had in one decision, with the reason and their voting power.
type Judgement struct {
	Who            string // id of the person or group, such as "constituency:family"
	Role           Role
	Rule           int // ID of the entry of Rules that determined Role
	Reason         Reason
	RoleAtDecision Role // the role at the close, before later events such as a reversal
	// Power is the absolute Banzhaf index, nil if undefined. Shapley is the Shapley-Shubik index, for persons only.
	Power, Shapley *big.Rat
	// Prevent is a group's power to block a proposal, and Initiate its power to pass one (Coleman). Nil if undefined.
	Prevent, Initiate *big.Rat
	Pivotal           Pivotal // whether voting differently could have changed the outcome
	Flags             []string
	// CanStop is true if a single objection or veto from the party is enough to stop the proposal. It is false if that
	// right existed only on paper, for example because nobody was asked for objections.
	CanStop bool
	// Evidence lists the sequences of the commits that prove the judgement, in ascending order.
	Evidence []uint64
}

// Parties returns the people and groups whose roles are determined, in this order: every named participant; service
// users who are not employees; service users together with families and peer support workers; and each constituency
// (stakeholder group) that has a participant. If the decision lacks hidden sides, the groups are those by standing.
func (c *Case) Parties() []Party {
	switch {
	case c.partiesCache != nil:
	case c.lacksHiddenSides():
		c.partiesCache = c.listPartiesByStanding()
	default:
		c.partiesCache = c.listParties()
	}
	return c.partiesCache
}

func (c *Case) listParties() []Party {
	parties := make([]Party, 0, len(c.Participants)+8) // the extra capacity is for the groups
	ids := make([]string, len(c.Participants))         // each one-person party slices its Members from this array
	serviceUsers := Party{Who: StrictUsers, Sits: decision.StrictUsers.Sides(), Users: true, Group: true}
	usersAndAllies := Party{Who: string(decision.BroadUsers), Sits: decision.BroadUsers.Sides(), Users: true, Group: true}
	groupsByConstituency := map[string]*Party{}

	for i := range c.Participants {
		p := &c.Participants[i]
		ids[i] = p.ID
		if !p.Unnamed {
			parties = append(parties, Party{Who: p.ID, Members: ids[i : i+1 : i+1]})
		}
		if decision.StrictUsers.Includes(p.Capacity()) {
			serviceUsers.Members = append(serviceUsers.Members, p.ID)
		}
		if decision.BroadUsers.Includes(p.Capacity()) {
			usersAndAllies.Members = append(usersAndAllies.Members, p.ID)
		}

		code := cmp.Or(p.Constituency, "undeclared")
		if groupsByConstituency[code] == nil {
			groupsByConstituency[code] = &Party{
				Who: "constituency:" + code, Sits: []string{p.Constituency}, Undeclared: p.Constituency == "", Group: true,
			}
		}
		groupsByConstituency[code].Members = append(groupsByConstituency[code].Members, p.ID)
	}

	parties = append(parties, serviceUsers, usersAndAllies)
	for _, code := range slices.Sorted(maps.Keys(groupsByConstituency)) {
		parties = append(parties, *groupsByConstituency[code])
	}

	return parties
}

// Judge returns the role that each person and group had in the decision c, in the order of c.Parties. The decision must
// be closed.
func Judge(c *Case) []Judgement {
	parties := c.Parties()
	judgements := make([]Judgement, len(parties))
	for i, p := range parties {
		judgements[i] = c.deriveRole(p)
	}
	return judgements
}

// JudgeWhere is Judge for the parties that isWanted accepts. A nil isWanted accepts all.
func JudgeWhere(c *Case, isWanted func(who string) bool) (judgements []Judgement) {
	for _, p := range c.Parties() {
		if isWanted == nil || isWanted(p.Who) {
			judgements = append(judgements, c.deriveRole(p))
		}
	}
	return judgements
}

// JudgeOf returns the role that one person or group had in the decision c. who is a participant id or a group id such
// as "constituency:family". known is false if there is no such person or group.
func JudgeOf(c *Case, who string) (j Judgement, known bool) {
	for _, p := range c.Parties() {
		if p.Who == who {
			return c.deriveRole(p), true
		}
	}
	return Judgement{}, false
}

// deriveRole limits the role to the one that the original rule gives, if the voting rule was changed late.
func (c *Case) deriveRole(p Party) Judgement {
	return c.capByOriginalRule(p, c.deriveRoleUnderCurrentRule(p))
}

// deriveRoleUnderCurrentRule returns the role of a person or a group, from the first entry of Rules that matches. It
// uses the decision's current voting rule, even if that replaced an earlier voting rule.
func (c *Case) deriveRoleUnderCurrentRule(party Party) Judgement {
	facts := c.factsAbout(party)
	roleResult := facts.applyRules()
	isLeftOpen := roleResult.Role == None && c.undeclaredMayHaveHadSay(party)
	if isLeftOpen {
		facts = c.factsAbout(party)
		roleResult = Judgement{Who: party.Who, Role: Other, RoleAtDecision: Other, Reason: CapacityUndeclared}
	}

	if !c.OnlyRoles && !party.ByStanding && !isLeftOpen && facts.knowsPower() {
		facts.addPowerFigures(&roleResult)
	}

	facts.addGeneralFlags()
	if party.isSide() && roleResult.Reason != CapacityUndeclared && len(party.Members) > 0 && c.hasUndeclaredPerson() {
		facts.addFlag("capacity_incomplete")
	}
	roleResult.Flags = facts.flags
	if len(facts.evidenceSeqs) > 0 {
		slices.Sort(facts.evidenceSeqs)
		roleResult.Evidence = slices.Clone(slices.Compact(facts.evidenceSeqs))
	}

	return roleResult
}

func (f *roleFacts) applyRules() Judgement {
	result := Judgement{Who: f.personOrGroup.Who}
	for i := range Rules {
		rule := &Rules[i]
		if rule.ID >= firstPostVoteRule && result.RoleAtDecision == "" {
			result.RoleAtDecision = Decisive // no earlier rule matched, so the role was decisive at the close
		}
		if reason := rule.match(f); reason != "" {
			result.Rule, result.Reason, result.Role = rule.ID, reason, rule.roleFor(reason)
			break
		}
	}

	result.RoleAtDecision = cmp.Or(result.RoleAtDecision, result.Role)
	return result
}

func (f *roleFacts) addGeneralFlags() {
	if f.personOrGroup.ByStanding { // the public reads these roles, and the other flags tell what people did
		f.flags = slices.DeleteFunc(f.flags, func(flag string) bool { return flag == "recused" || flag == "entitled_absent" })
		if f.isOverdue() {
			f.addFlag("not_implemented")
		}
		return
	}

	abstained := func(i int) bool { return f.decision.Ballots[f.voterID(i)].Choice == eventv1.Choice_CHOICE_ABSTAIN }
	if f.everyActualVoter(abstained) {
		f.addFlag("abstained")
	}

	for _, id := range f.personOrGroup.Members {
		if !f.personOrGroup.Group && f.input.participant(id).isEmployedRepresentative() {
			f.addFlag("dual_capacity")
		}
		if e := f.input.findElector(id); e.GetMandate() != "" && f.input.isMandateSplit(e.Mandate) {
			f.addFlag("mandate_broken")
		}
	}

	if f.personOrGroup.Group && f.isOutvoted() {
		f.addFlag("outvoted")
	}
	if f.input.ProposedBy != "" && !slices.Contains(f.personOrGroup.Members, f.input.ProposedBy) {
		f.addFlag("agenda_others")
	}
	if f.isQuorumCritical() {
		f.addFlag("quorum_critical")
	}
	if f.isOverdue() {
		f.addFlag("not_implemented")
	}
}

func (p *Participant) isEmployedRepresentative() bool {
	return p != nil && p.EmployedByDepartment && slices.Contains(decision.BroadUsers.Sides(), p.Constituency)
}

// isQuorumCritical reports whether a decision was reached, and the quorum would not have been met without the party's
// voters.
func (f *roleFacts) isQuorumCritical() bool {
	if f.outcome == eventv1.Outcome_OUTCOME_NO_DECISION || len(f.eligibleVoters) == 0 || !f.knowsPower() {
		return false
	}
	return !f.input.quorateWithout(f.eligibleVoters) && f.poll.Quorate(nil)
}

func (f *roleFacts) isOutvoted() bool {
	if f.input.isMultiOption() {
		return f.successAmongOptions() == "no"
	}
	yes, no := f.ballotWeights()
	return (f.outcome == eventv1.Outcome_OUTCOME_ADOPTED && no > yes) ||
		(f.outcome == eventv1.Outcome_OUTCOME_REJECTED && yes > no)
}

func (f *roleFacts) ballotWeights() (yes, no uint64) {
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

// isOverdue also adds the commits that set a due date to f.evidenceSeqs.
func (f *roleFacts) isOverdue() bool {
	if f.outcome != eventv1.Outcome_OUTCOME_ADOPTED {
		return false
	}

	for _, act := range decision.StandingActs(f.decision) {
		if followup.AccountsForDue(act) {
			break
		}
		if act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE {
			f.addEvidence(act.Seq)
		}
	}
	return f.decision.IsOverdue(f.input.AsOf)
}

func (c *Case) poll() *decision.Poll {
	if c.pollCache == nil {
		c.pollCache = c.Decision.Poll()
	}
	return c.pollCache
}

// choice returns CHOICE_UNSPECIFIED if the voter cast no ballot or voted in secret.
func (c *Case) choice(i int) eventv1.Choice {
	if c.choices == nil {
		c.choices = make([]eventv1.Choice, len(c.poll().Voters))
		for j, v := range c.poll().Voters {
			c.choices[j] = c.Decision.Choice(v.Participant)
		}
	}
	return c.choices[i]
}

// votedYesOrNo reports whether the voter may have done so, if the individual choices are unknown (a secret vote, or
// only totals).
func (c *Case) votedYesOrNo(i int) bool {
	voter := c.poll().Voters[i]
	switch {
	case c.Decision.OnlyTotals():
		return voter.Here // anyone who was present may have voted
	case c.Decision.ReportedTotals() != nil:
		return c.tookPartInSecret(voter.Participant)
	}
	return c.choice(i) == eventv1.Choice_CHOICE_FOR || c.choice(i) == eventv1.Choice_CHOICE_AGAINST
}

func (c *Case) participant(id string) *Participant { return c.index().participantsByID[id] }

// quorateWithout reports whether the quorum would have been met if the given voters had been absent. For a single voter
// the result is cached by constituency, weight and presence, because nothing else about a voter affects the quorum.
func (c *Case) quorateWithout(voters []int) bool {
	checkQuorum := func() bool {
		isExcluded := make(map[int]bool, len(voters))
		for _, i := range voters {
			isExcluded[i] = true
		}
		return c.poll().Quorate(func(i int) bool { return isExcluded[i] })
	}

	if len(voters) != 1 {
		return checkQuorum()
	}

	v := c.poll().Voters[voters[0]]
	cacheKey := decision.Voter{CountsFor: v.CountsFor, SideHidden: v.SideHidden, Here: v.Here, Weight: v.Weight}
	if _, cached := c.quorateWithoutVoter[cacheKey]; !cached {
		putLazily(&c.quorateWithoutVoter, cacheKey, checkQuorum())
	}

	return c.quorateWithoutVoter[cacheKey]
}

func putLazily[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}

func (c *Case) constituency(id string) string {
	if p := c.participant(id); p != nil {
		return p.Constituency
	}
	return ""
}

func (c *Case) lastReply(contribution Contribution) eventv1.Reply {
	reply := eventv1.Reply_REPLY_UNSPECIFIED
	for _, r := range c.Replies {
		if r.Session == contribution.Session && r.Answers == contribution.Number {
			reply = r.Reply
		}
	}
	return reply
}

// StrictUsers is the id (Party.Who) of the group of service users in the narrow sense: participants who represent
// service users and are not employed by the department. Reports show this group first.
const StrictUsers = "users:strict"

// IsStrictUsers reports whether who is the id of the group of service users who are not employed by the department. The
// role of this group is the main result of a report.
func IsStrictUsers(who string) bool { return who == StrictUsers }

// IsGroup reports whether who is the id of a group, such as "users:strict". Unlike these, a person's id has no colon.
func IsGroup(who string) bool { return strings.Contains(who, ":") }

package minutesfile

import "slices"

// This file defines the enumerations of a minutes file. The values are listed in the same order as in the JSON schema,
// and error messages use that order too.

// Scope says whether an initiative (a working group or project) concerns the strategy of the whole department or one
// subject area.
type Scope string

const (
	ScopeStrategicPlanning Scope = "strategic_planning"
	ScopeArea              Scope = "area"
)

var scopes = []Scope{ScopeStrategicPlanning, ScopeArea}

// Area is the subject of an initiative.
type Area string

const (
	AreaRehabilitation Area = "rehabilitation"
	AreaCarePathways   Area = "care_pathways"
	AreaNewServices    Area = "new_services"
	AreaStaffTraining  Area = "staff_training"
	AreaOther          Area = "other"
)

var areas = []Area{AreaRehabilitation, AreaCarePathways, AreaNewServices, AreaStaffTraining, AreaOther}

// Stage is the phase that an initiative's work has reached.
type Stage string

const (
	StageCommission Stage = "commission" // the group decides which services are needed
	StageDesign     Stage = "design"
	StageDeliver    Stage = "deliver" // providing a service
	StageAssess     Stage = "assess"
)

var stages = []Stage{StageCommission, StageDesign, StageDeliver, StageAssess}

// SessionKind is the form of a meeting.
type SessionKind string

const (
	SessionMeeting           SessionKind = "meeting"
	SessionPlenary           SessionKind = "plenary"
	SessionWorkingGroup      SessionKind = "working_group"
	SessionFocusGroup        SessionKind = "focus_group"
	SessionReflectiveMeeting SessionKind = "reflective_meeting" // a meeting in which each statement is rated
	SessionAssembly          SessionKind = "assembly"
	SessionPublicEvent       SessionKind = "public_event"
)

var sessionKinds = []SessionKind{SessionMeeting, SessionPlenary, SessionWorkingGroup, SessionFocusGroup,
	SessionReflectiveMeeting, SessionAssembly, SessionPublicEvent}

// Constituency is the stakeholder group that a person belongs to, such as service users or professionals. Its code
// consists of lowercase letters, digits, "-" and "_". Departments can define codes in addition to the constants.
type Constituency string

const (
	ConstituencyUser         Constituency = "user"
	ConstituencyFamily       Constituency = "family"
	ConstituencyPSW          Constituency = "psw" // peer support worker
	ConstituencyProfessional Constituency = "professional"
	ConstituencyDirector     Constituency = "director"
	ConstituencyResearcher   Constituency = "researcher"
	ConstituencyCitizen      Constituency = "citizen"
	ConstituencyAssociation  Constituency = "association"
	ConstituencyInstitution  Constituency = "institution"
)

var constituencies = []Constituency{ConstituencyUser, ConstituencyFamily, ConstituencyPSW, ConstituencyProfessional,
	ConstituencyDirector, ConstituencyResearcher, ConstituencyCitizen, ConstituencyAssociation, ConstituencyInstitution}

// Body is an organisation type, as in "public body". It applies to participants that are organisations, not people.
type Body string

const (
	BodyAssociation Body = "association"
	BodyWard        Body = "ward"
	BodyService     Body = "service"
	BodyCooperative Body = "cooperative"
	BodyInstitution Body = "institution"
	BodyCommittee   Body = "committee"
	BodyOther       Body = "other"
)

var organisationTypes = []Body{BodyAssociation, BodyWard, BodyService, BodyCooperative, BodyInstitution,
	BodyCommittee, BodyOther}

// Office is a function, such as chair or secretary, to which a person was appointed. It does not affect votes.
type Office string

const (
	OfficeFacilitator Office = "facilitator"
	OfficeChair       Office = "chair"
	OfficeSpeaker     Office = "speaker"
	OfficeObserver    Office = "observer"
	OfficeCoordinator Office = "coordinator"
	OfficeSecretary   Office = "secretary"
)

var offices = []Office{OfficeFacilitator, OfficeChair, OfficeSpeaker, OfficeObserver,
	OfficeCoordinator, OfficeSecretary}

// ContributionKind classifies what a participant said or wrote on an agenda item.
type ContributionKind string

const (
	ContributionStatement ContributionKind = "statement"
	ContributionQuestion  ContributionKind = "question"
	ContributionProposal  ContributionKind = "proposal"
	ContributionAdvice    ContributionKind = "advice"
	ContributionObjection ContributionKind = "objection"
	ContributionReport    ContributionKind = "report"
)

var contributionKinds = []ContributionKind{ContributionStatement, ContributionQuestion, ContributionProposal,
	ContributionAdvice, ContributionObjection, ContributionReport}

// Reply is a verdict on a contribution or on questionnaire results: accepted, partly accepted or refused.
type Reply string

const (
	ReplyAccepted Reply = "accepted"
	ReplyPartly   Reply = "partly"
	ReplyRefused  Reply = "refused"
)

var replyValues = []Reply{ReplyAccepted, ReplyPartly, ReplyRefused}

// Method is the voting method of a decision.
type Method string

const (
	MethodMajority       Method = "majority"
	MethodUnanimity      Method = "unanimity"
	MethodConsent        Method = "consent" // a vote against is a reasoned objection
	MethodConsensus      Method = "consensus"
	MethodConstituencies Method = "constituencies"
	MethodSole           Method = "sole" // one person (Rule.Holder) decides alone
	// The following methods are for several options.
	MethodOne      Method = "one"      // everyone chooses one option
	MethodApproval Method = "approval" // everyone chooses all options that they can accept
	MethodDots     Method = "dots"     // everyone distributes dots (points) among the options
	MethodRanked   Method = "ranked"   // everyone ranks the options
	// The following methods have no ballots.
	MethodAgreement Method = "agreement" // those present were asked for objections, and had none
	MethodElsewhere Method = "elsewhere" // someone outside the group decided
)

var (
	// yesNoMethods are the voting methods for yes/no questions.
	yesNoMethods = []Method{MethodMajority, MethodUnanimity, MethodConsent, MethodConsensus,
		MethodConstituencies, MethodSole}
	// optionMethods are the voting methods for choosing among several options.
	optionMethods = []Method{MethodOne, MethodApproval, MethodDots, MethodRanked}
	methods       = slices.Concat(yesNoMethods, optionMethods, []Method{MethodAgreement, MethodElsewhere})
)

// AmongOptions reports whether the method chooses among several options, rather than between yes and no.
func (m Method) AmongOptions() bool { return slices.Contains(optionMethods, m) }

// Counting is the algorithm that determines the winners from ranked ballots.
type Counting string

const (
	CountSchulze Counting = "schulze" // compares each pair of options; one winner
	CountIRV     Counting = "irv"     // eliminates the weakest option in each round; one winner
	CountSTV     Counting = "stv"     // transfers surplus votes of winners to the next option
)

// Call says whether a vote is a repeat. Assemblies that miss their quorum at the "first call" can vote again at a
// "second call" with a lower quorum. The empty value means a first or only vote.
type Call string

// CallSecond marks a repeat vote, known as the "second call". The first vote missed its quorum, so the quorum is lower.
const CallSecond Call = "second"

var repeatVoteMarkers = []Call{CallSecond}

var countingMethods = []Counting{CountSchulze, CountIRV, CountSTV}

// Base is the denominator of a voting threshold: the votes cast, the voters present or all voters.
type Base string

const (
	BaseCast    Base = "cast"    // a majority is measured against the votes for and against only
	BasePresent Base = "present" // votes of everyone present: abstaining has the effect of voting against
	BaseMembers Base = "members" // all votes: staying away has the effect of voting against
)

var bases = []Base{BaseCast, BasePresent, BaseMembers}

// Tie is what happens if the votes for and against are equal.
type Tie string

const (
	TieStatusQuo Tie = "status_quo" // not adopted
	TieChair     Tie = "chair"      // the chair has the casting vote
	TieDefer     Tie = "defer"      // no decision
	TieRunoff    Tie = "runoff"     // a second vote chooses among the tied options
	TieLot       Tie = "lot"        // a random draw chooses among the tied options, or yes or no
)

var tieValues = []Tie{TieStatusQuo, TieChair, TieDefer, TieRunoff, TieLot}

func allowedTies(m Method) []Tie {
	if m.AmongOptions() {
		return []Tie{TieDefer, TieRunoff, TieLot}
	}
	return []Tie{TieStatusQuo, TieChair, TieDefer, TieLot}
}

// Ratification is the approval that a decision needs from an authority outside the electorate.
type Ratification string

const (
	RatificationNone     Ratification = "none"
	RatificationLegality Ratification = "legality" // the authority checks only that the decision is lawful
	RatificationMerit    Ratification = "merit"    // the authority may reject even a lawful decision on its merits
)

var ratifications = []Ratification{RatificationNone, RatificationLegality, RatificationMerit}

// LastWord says who usually decides in the end.
type LastWord string

const (
	LastWordGroup      LastWord = "group"
	LastWordManagement LastWord = "management"
	LastWordAdvice     LastWord = "advice"
	LastWordDepends    LastWord = "depends"
)

var lastWords = []LastWord{LastWordGroup, LastWordManagement, LastWordAdvice, LastWordDepends}

// Standing is a level of voting rights. It says what a person may do in one decision, such as advise, vote or veto.
type Standing string

// The values of Standing. StandingBindingVote and those after it include a vote.
const (
	StandingNone        Standing = "none"         // has no part in the decision
	StandingInformed    Standing = "informed"     // is only told about the decision
	StandingConsulted   Standing = "consulted"    // may only give non-binding advice
	StandingBindingVote Standing = "binding_vote" // the vote counts towards the result
	StandingConsent     Standing = "consent"      // the person's consent is needed, so they may object
	StandingVeto        Standing = "veto"         // can reject the proposal by voting against it
	StandingDelegated   Standing = "delegated"    // the person is a service user, and the users decide
)

var votingRightLevels = []Standing{StandingNone, StandingInformed, StandingConsulted, StandingBindingVote,
	StandingConsent, StandingVeto, StandingDelegated}

// HasVote reports whether a person with these voting rights may cast a ballot.
func (s Standing) HasVote() bool {
	return s == StandingBindingVote || s == StandingConsent || s == StandingVeto || s == StandingDelegated
}

// ElectorateRule determines who has a vote.
type ElectorateRule string

const (
	ElectorateHere   ElectorateRule = "here" // "whoever is here": anyone who attends before voting closes may vote
	ElectorateGroup  ElectorateRule = "group"
	ElectorateListed ElectorateRule = "listed"
)

// electorateRules are the ways to say who may vote: whoever attends, the whole group, or a list of people.
var electorateRules = []ElectorateRule{ElectorateHere, ElectorateGroup, ElectorateListed}

// BallotBy says who entered a ballot: the voter, a proxy holder, or another person.
type BallotBy string

const (
	BallotOwn       BallotBy = "own"       // the voter entered the ballot personally
	BallotProxy     BallotBy = "proxy"     // cast by the holder of their proxy
	BallotConfirmed BallotBy = "confirmed" // entered by another person and confirmed by the voter
	BallotEntered   BallotBy = "entered"   // entered by another person
)

var ballotByValues = []BallotBy{BallotOwn, BallotProxy, BallotConfirmed, BallotEntered}

// Choice is a yes/no vote or an abstention, given as a ballot or as advice.
type Choice string

const (
	ChoiceFor     Choice = "for"
	ChoiceAgainst Choice = "against"
	ChoiceAbstain Choice = "abstain"
)

var choiceValues = []Choice{ChoiceFor, ChoiceAgainst, ChoiceAbstain}

// Outcome is the result of a decision.
type Outcome string

// The values of Outcome. A claimed consensus can only be OutcomeAdopted or OutcomeRejected.
const (
	OutcomeAdopted    Outcome = "adopted"
	OutcomeRejected   Outcome = "rejected"
	OutcomeNoDecision Outcome = "no_decision"
)

var (
	// consensusOutcomes are the possible results of a decision by consensus (the key `claimed_outcome`).
	consensusOutcomes = []Outcome{OutcomeAdopted, OutcomeRejected}
	// statedOutcomes are the allowed values of the key `stated_outcome`, the result as written in the minutes.
	statedOutcomes = []Outcome{OutcomeAdopted, OutcomeRejected, OutcomeNoDecision}
)

// ActKind is the kind of a step that followed a vote, such as an objection, a ratification or the implementation.
type ActKind string

const (
	ActFinalAct                ActKind = "final_act" // an authority's ruling that approves or overrules the vote
	ActDeferred                ActKind = "deferred"
	ActObjectionRaised         ActKind = "objection_raised"
	ActObjectionIntegrated     ActKind = "objection_integrated" // the proposal was changed to resolve an objection
	ActObjectionWithdrawn      ActKind = "objection_withdrawn"
	ActObjectionDismissed      ActKind = "objection_dismissed"
	ActReversed                ActKind = "reversed"
	ActImplementationDue       ActKind = "implementation_due" // a deadline was set
	ActImplemented             ActKind = "implemented"
	ActImplementationRefused   ActKind = "implementation_refused"
	ActImplementationExplained ActKind = "implementation_explained"
	ActImplementationSeen      ActKind = "implementation_seen"
	ActSent                    ActKind = "sent"
	ActNotYet                  ActKind = "not_yet"
	ActStoppedWaiting          ActKind = "stopped_waiting"
	ActPassedOn                ActKind = "passed_on"
	ActBegun                   ActKind = "begun"
	ActCalledOff               ActKind = "called_off"
)

// actKinds lists the types of event in a decision's history. ActFinalAct is an authority's ruling on the vote.
var actKinds = []ActKind{ActFinalAct, ActDeferred, ActObjectionRaised, ActObjectionIntegrated, ActObjectionWithdrawn,
	ActObjectionDismissed, ActReversed, ActImplementationDue, ActImplemented,
	ActImplementationRefused, ActImplementationExplained, ActImplementationSeen, ActSent, ActNotYet, ActStoppedWaiting,
	ActPassedOn, ActBegun, ActCalledOff}

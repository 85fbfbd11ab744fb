// Package role derives the role that each person and each group had in a decision from its record. Its rules are
// version roles/2.
//
// The first matching rule applies. S is a person or a group. B are the members of S with a binding standing (binding
// vote, consent, veto, delegated) who did not recuse themselves. X are those of B who took part. The rules by id:
//
//	R0   the minutes are contested and not settled           -> Other        minutes_disputed
//	R0   the outcome was drawn by lot                        -> Other        drawn_by_lot
//	R0   nobody is known to be of S, somebody said nothing   -> Other        capacity_undeclared
//	R0   only mixed organisations voted, S was not there     -> Other        unattributable
//	R1   S is erased and no snapshot was kept                -> Other        erased
//	R2   no rule was recorded before voting opened           -> Other        no_rule
//	R3   no quorum, tie deferred, item withdrawn or deferred -> Other        no_decision
//	R4   B is empty: what S was asked, gave, said, was told  -> Consultative advice_adopted, advice_given, voice_only; Other participation_unknown; None informed_only, silent, not_invited
//	R5   only totals are known, X may be empty or not        -> Other        participation_unknown
//	R5   X is empty: entitled, took no part                  -> Consultative voice_only; None absent
//	R6   consensus claimed, no assent or call recorded       -> Consultative unverified_consensus
//	R7   every vote of X was an uninstructed proxy outside   -> Consultative proxy_out_of_constituency
//	R8   under this rule X can never change the outcome      -> Consultative token_vote
//	R9   an authority outside decides on the merits          -> Consultative needs_ratification
//	R10  S's objection was set aside by nobody empowered     -> Consultative objection_dismissed
//	R11  reversed or replaced by an authority outside        -> Consultative overridden
//	R12  implementation formally refused                     -> Consultative implementation_refused
//	R13  else                                                -> Decisive     delegated_power, consent, veto, precommitted, through_delegate, binding_vote
//
// R13 makes a vote decisive: S had a real entitlement, used it, and the result stood. No rule depends on who voted
// which way, so the rules also work for secret ballots. The figures beside the role (power, pivotality, margin …) do
// depend on it.
//
// Missing data does not mean absence, because people may not have declared a constituency. If a group has no known
// member, but a person without a declared constituency was present or had a vote, that person may belong to it. The
// group then has the role "other" and is in no figure. If some members are known, the group is judged by them, with
// the flag capacity_incomplete.
//
// Judge depends only on the events up to an instant and on the version of the rules (the invariants a to g of
// roles.md are property tests). Reason codes are stable API: clients translate them and exports print them.
//
// Package catalogue has the sentences for people, package decision counts ballots, and package power computes the
// indices.
package role

import (
	"cmp"
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Version identifies the current role rules. Any change of a rule requires a new version.
const Version = "roles/2"

// FirstVersion identifies the earlier role rules. They differ only in ignoring whether a voting rule was replaced after
// the vote (see RuleRewritten).
const FirstVersion = "roles/1"

// Version returns the oldest version of the role rules that gives the current roles for this decision. That is
// FirstVersion, unless the voting rule was replaced after the time allowed for corrections.
func (c *Case) Version() string {
	if c.UnderOriginalRule() != nil {
		return Version
	}
	return FirstVersion
}

// Role is a participation role in one decision. Its values are stable API.
type Role string

// The four roles, as defined by the national survey on participation that Tavolo's reports follow.
const (
	None         Role = "none"         // took no part in the decision
	Consultative Role = "consultative" // was heard, but did not share in deciding
	Decisive     Role = "decisive"     // shared in deciding
	Other        Role = "other"        // the role cannot be determined
)

// Reason is a stable code for the reason of a role.
type Reason string

// The reasons for the role of a party (the person or group that is being judged). The four blocks belong to the roles
// Other, Consultative, None and Decisive.
const (
	// MinutesDisputed means that the minutes of the decision are contested.
	MinutesDisputed Reason = "minutes_disputed"
	// DrawnByLot means that a random draw broke a tie, so that no person decided.
	DrawnByLot Reason = "drawn_by_lot"
	// CapacityUndeclared means that the party's members are unknown, because people did not declare which stakeholder
	// group they represent (their capacity).
	CapacityUndeclared Reason = "capacity_undeclared"
	// Unattributable means that no service user attended, and all voters were organisations that may also represent
	// other people. The votes therefore cannot be attributed to service users.
	Unattributable Reason = "unattributable"
	// Erased means that the data of all the party's members were erased.
	Erased Reason = "erased"
	// NoRule means that no voting rule was recorded before voting opened.
	NoRule Reason = "no_rule"
	// NoDecision means that there was no quorum, or the question was withdrawn or deferred.
	NoDecision Reason = "no_decision"
	// ParticipationUnknown means that the record does not show whether the party took part, because the minutes or a
	// questionnaire give only totals or only the outcome.
	ParticipationUnknown Reason = "participation_unknown"

	// AdviceAdopted means that the party could only advise, and the final decision followed its advice.
	AdviceAdopted Reason = "advice_adopted"
	// AdviceGiven means that the party could only advise, and did so.
	AdviceGiven Reason = "advice_given"
	// VoiceOnly means that the party spoke in the discussion, but did not vote.
	VoiceOnly Reason = "voice_only"
	// UnverifiedConsensus means that consensus was claimed, but no assent or call for objections was recorded.
	UnverifiedConsensus Reason = "unverified_consensus"
	// ProxyOutOfConstituency means that outsiders cast all votes of the party, as proxies without instructions.
	ProxyOutOfConstituency Reason = "proxy_out_of_constituency"
	// TokenVote means that the party voted, but could never change the outcome under the voting rule.
	TokenVote Reason = "token_vote"
	// NeedsRatification means that the vote was not final: an outside authority could still reject the result on its
	// merits.
	NeedsRatification Reason = "needs_ratification"
	// ObjectionDismissed means that the party's objection was set aside by a person who was not entitled to do so.
	ObjectionDismissed Reason = "objection_dismissed"
	// Overridden means that an outside authority later reversed or replaced the decision.
	Overridden Reason = "overridden"
	// ImplementationRefused means that the implementation of the decision was formally refused.
	ImplementationRefused Reason = "implementation_refused"

	// InformedOnly means that the party was only informed.
	InformedOnly Reason = "informed_only"
	// Silent means that the party was present, had no vote and made no recorded contribution.
	Silent Reason = "silent"
	// NotInvited means that the party had no vote, and was neither present nor informed.
	NotInvited Reason = "not_invited"
	// Absent means that the party was entitled to vote, but took no part.
	Absent Reason = "absent"

	// DelegatedPower means that the power to decide was delegated to the party.
	DelegatedPower Reason = "delegated_power"
	// ByConsent means that the decision needed the party's consent.
	ByConsent Reason = "consent"
	// ByVeto means that the party had a veto.
	ByVeto Reason = "veto"
	// Precommitted means that the authority had promised beforehand to follow the vote.
	Precommitted Reason = "precommitted"
	// ThroughDelegate means that the party voted through a proxy who had instructions or was of the same group.
	ThroughDelegate Reason = "through_delegate"
	// BindingVote means that the party took part in a binding vote.
	BindingVote Reason = "binding_vote"
)

// Rule is one row of the table of role rules in the package comment.
type Rule struct {
	// ID is the rule's number, such as 8 for R8. Several rows can share a number. The special cases that are checked
	// before R1 have 0.
	ID int
	// Says is a one-line description of the rule's condition, such as "the outcome was drawn by lot".
	Says string
	// Gives lists the rule's possible results (a reason and its role), in the order in which the rule tries them.
	Gives []Given
	// match returns the reason for the party's role if the rule applies, and "" otherwise.
	match func(f *partyFacts) Reason
}

// Given is one result that a role rule can give: a reason, and the role that goes with it.
type Given struct {
	Role   Role
	Reason Reason
}

// Rules are the role rules, in the order in which they are tried.
var Rules = []Rule{
	// In the descriptions, S is the person or group being judged, B its members with a binding vote, and X the members
	// of B who took part.
	{0, "the minutes are contested and not settled", gives(Other, MinutesDisputed), func(f *partyFacts) Reason {
		return reasonIf(f.decision.Disputed, MinutesDisputed, f.citing(f.decision.DisputedSeq))
	}},
	{0, "the outcome was drawn by lot", gives(Other, DrawnByLot), func(f *partyFacts) Reason {
		return reasonIf(f.roleCase.DrawnByLot || f.decision.Lot.Seq > 0, DrawnByLot, f.citing(f.decision.Lot.Seq))
	}},
	{0, "nobody is known to be of S, somebody said nothing", gives(Other, CapacityUndeclared),
		func(f *partyFacts) Reason {
			isEmptyGroup := f.party.Group && len(f.party.Members) == 0
			mayHaveUnknownMembers := isEmptyGroup && f.roleCase.hasUndeclaredPerson()
			return reasonIf(f.party.Undeclared || mayHaveUnknownMembers, CapacityUndeclared)
		}},
	{0, "only mixed organisations voted, S was not there", gives(Other, Unattributable), func(f *partyFacts) Reason {
		return reasonIf(f.party.Users && len(f.party.Members) == 0 && f.onlyOrganisationsVoted(), Unattributable)
	}},
	{1, "S is erased and no snapshot was kept", gives(Other, Erased), func(f *partyFacts) Reason {
		return reasonIf(f.allErased(), Erased)
	}},
	{2, "no rule was recorded before voting opened", gives(Other, NoRule), func(f *partyFacts) Reason {
		return reasonIf(f.decision.Charter.GetRule() == nil, NoRule)
	}},
	{3, "no quorum, tie deferred, item withdrawn or deferred", gives(Other, NoDecision), func(f *partyFacts) Reason {
		return reasonIf(
			f.outcome == eventv1.Outcome_OUTCOME_NO_DECISION, NoDecision, f.citingActs(eventv1.ActKind_ACT_KIND_DEFERRED),
		)
	}},
	{4, "B is empty: what S was asked, gave, said, was told", slices.Concat(
		gives(Consultative, AdviceAdopted, AdviceGiven, VoiceOnly), gives(Other, ParticipationUnknown),
		gives(None, InformedOnly, Silent, NotInvited),
	), (*partyFacts).reasonWithoutVote},
	{5, "only totals are known, X may be empty or not", gives(Other, ParticipationUnknown), func(f *partyFacts) Reason {
		return reasonIf(
			len(f.actualVoters) == 0 && f.participationUnknown, ParticipationUnknown, f.citing(f.decision.SecretSeq),
		)
	}},
	{5, "X is empty: entitled, took no part", slices.Concat(gives(Consultative, VoiceOnly), gives(None, Absent)),
		func(f *partyFacts) Reason {
			if len(f.actualVoters) > 0 {
				return ""
			}
			f.addFlag("entitled_absent")
			return cmp.Or(reasonIf(f.contributed(), VoiceOnly), Absent)
		}},
	{6, "consensus claimed, no assent or call recorded", gives(Consultative, UnverifiedConsensus),
		func(f *partyFacts) Reason {
			return reasonIf(
				f.isUnverifiedConsensus(), UnverifiedConsensus, f.citing(f.decision.ClaimedSeq),
				f.withFlag("consensus_unverified"),
			)
		}},
	{7, "every vote of X was an uninstructed proxy outside", gives(Consultative, ProxyOutOfConstituency),
		func(f *partyFacts) Reason {
			return reasonIf(f.allActualVoters(f.hasOutsideProxy), ProxyOutOfConstituency)
		}},
	{8, "under this rule X can never change the outcome", gives(Consultative, TokenVote), func(f *partyFacts) Reason {
		return reasonIf(f.isPowerless(), TokenVote, f.withFlag("zero_power"))
	}},
	{9, "an authority outside decides on the merits", gives(Consultative, NeedsRatification), func(f *partyFacts) Reason {
		return reasonIf(
			f.decision.Charter.GetRatification() == eventv1.Ratification_RATIFICATION_MERIT, NeedsRatification,
			f.citingActs(eventv1.ActKind_ACT_KIND_FINAL_ACT),
		)
	}},
	{10, "S's objection was set aside by nobody empowered", gives(Consultative, ObjectionDismissed),
		func(f *partyFacts) Reason {
			return reasonIf(f.citeMatchingActs(f.dismissesObjection), ObjectionDismissed)
		}},
	{11, "reversed or replaced by an authority outside", gives(Consultative, Overridden), func(f *partyFacts) Reason {
		f.citeMatchingActs(f.flagSuperseded)
		return reasonIf(f.citeMatchingActs(f.overrides), Overridden, f.withFlag("overridden"))
	}},
	{12, "implementation formally refused", gives(Consultative, ImplementationRefused), func(f *partyFacts) Reason {
		wasRefused := f.citeMatchingActs(f.refusesImplementation)
		return reasonIf(wasRefused, ImplementationRefused, f.withFlag("implementation_refused"))
	}},
	{13, "else", gives(Decisive, DelegatedPower, ByConsent, ByVeto, Precommitted, ThroughDelegate, BindingVote),
		(*partyFacts).decisiveReason},
}

// firstPostVoteRule is the ID of the first role rule that depends on events after the vote, such as a reversal.
// Judgement.RoleAtDecision ignores this rule and the following ones.
const firstPostVoteRule = 11

// gives pairs each of the reasons with the role, to build the list of a role rule's possible results (Rule.Gives).
func gives(role Role, reasons ...Reason) []Given {
	results := make([]Given, len(reasons))
	for i, reason := range reasons {
		results[i] = Given{role, reason}
	}
	return results
}

// ruleEffect records a flag or evidence when a rule applies.
type ruleEffect func()

// reasonIf returns "" if a role rule does not apply. Otherwise it runs the effects, which record flags and evidence,
// and returns reason.
func reasonIf(applies bool, reason Reason, effects ...ruleEffect) Reason {
	if !applies {
		return ""
	}
	for _, effect := range effects {
		effect()
	}
	return reason
}

// roleFor returns the role that goes with a reason. It panics if the reason is not among the rule's possible results
// (Gives).
func (r *Rule) roleFor(reason Reason) Role {
	for _, result := range r.Gives {
		if result.Reason == reason {
			return result.Role
		}
	}
	panic("role: cannot find the role for reason " + string(reason) + ": the rule does not list it in Rule.Gives")
}

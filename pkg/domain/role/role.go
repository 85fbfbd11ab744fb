// Package role derives the role that each person and each group had in a decision from its record. Its rules are
// version roles/5.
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
//	R5   X is empty: entitled, took no part                  -> Consultative advice_given, voice_only; None absent
//	R6   consensus claimed, no assent or call recorded       -> Consultative unverified_consensus
//	R7   every vote of X was an uninstructed proxy outside   -> Consultative proxy_out_of_constituency
//	R8   under this rule X can never change the outcome      -> Consultative token_vote
//	R9   an authority outside decides on the merits          -> Consultative needs_ratification, advice_given
//	R10  S's objection was set aside by nobody empowered     -> Consultative objection_dismissed
//	R11  reversed or replaced by an authority outside        -> Consultative overridden
//	R12  implementation formally refused                     -> Consultative implementation_refused
//	R13  else                                                -> Decisive     agreed, only_side_present, delegated_power, consent, veto, precommitted, through_delegate, binding_vote
//
// R13 makes a vote decisive: S had a real entitlement, used it, and the result stood. No rule depends on who voted
// which way, so the rules also work for secret ballots. The figures beside the role (power, pivotality, margin …) do
// depend on it.
//
// Missing data does not mean absence, because people may not have declared a constituency. If a group has no known
// member, but a person without a declared constituency was present or had a vote, that person may belong to it. The
// group then has the role "other" and is in no figure. If some members are known, the group is judged by them, with
// the flag capacity_incomplete. But it is "other" too if they had no say, and such a person may have had one.
//
// Judge depends only on the events up to an instant and on the version of the rules (the invariants a to g of
// roles.md are property tests). Reason codes are stable API: clients translate them and exports print them.
//
// Package catalogue has the sentences for people, package decision counts ballots, and package power computes the
// indices.
package role

import (
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Version identifies the edition of Rules, the table that derives each person's role in a decision. Any
// change to that table requires a new version.
const Version = "roles/5"

// Role is a participation role in one decision. Its values are stable API.
type Role string

// The four roles, as defined by the national survey on participation that Tavolo's reports follow.
const (
	None         Role = "none"
	Consultative Role = "consultative" // was heard, but did not share in deciding
	Decisive     Role = "decisive"     // had a real say in the result, for example a binding vote
	Other        Role = "other"        // undetermined: none of the other three roles can be assigned
)

// Reason is a stable code that explains why a person or a group had their role in a decision, such as "advice_given".
type Reason string

// The reasons for the role of a party (the person or group that is being judged). The four blocks belong to the roles
// Other, Consultative, None and Decisive.
const (
	// MinutesDisputed means that the minutes of the decision are contested.
	MinutesDisputed Reason = "minutes_disputed"
	// DrawnByLot means that a random draw broke a tie, so that no person decided.
	DrawnByLot Reason = "drawn_by_lot"
	// CapacityUndeclared means that a group's members are unknown, because people did not say which group they
	// represent.
	CapacityUndeclared Reason = "capacity_undeclared"
	// Unattributable means that no service user attended, and all voters were organisations that may also represent
	// other people. The votes therefore cannot be attributed to service users.
	Unattributable Reason = "unattributable"
	// Erased means that the role is unknown, because the personal data of the person or of all group members was
	// erased.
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
	// AdviceGiven means that the person or group could only advise, and did so.
	AdviceGiven Reason = "advice_given"
	// VoiceOnly means that the party spoke in the discussion, but did not vote.
	VoiceOnly Reason = "voice_only"
	// UnverifiedConsensus means that consensus was claimed, but no assent or call for objections was recorded.
	UnverifiedConsensus Reason = "unverified_consensus"
	// ProxyOutOfConstituency means that the person or group voted only through proxies who belonged to a different
	// stakeholder group and had no instructions.
	ProxyOutOfConstituency Reason = "proxy_out_of_constituency"
	// TokenVote means a merely symbolic vote: under the voting rule, the person or group could never change the
	// outcome.
	TokenVote Reason = "token_vote"
	// NeedsRatification means that the vote was not final: an outside authority could still reject the result on its
	// merits.
	NeedsRatification Reason = "needs_ratification"
	// ObjectionDismissed means that the person or group objected, and someone set the objection aside without
	// authority.
	ObjectionDismissed Reason = "objection_dismissed"
	// Overridden means that an outside authority later reversed or replaced the decision.
	Overridden Reason = "overridden"
	// ImplementationRefused means that the implementation of the decision was formally refused.
	ImplementationRefused Reason = "implementation_refused"

	// InformedOnly means that the party was only informed.
	InformedOnly Reason = "informed_only"
	// Silent means that the party was present, had no vote and made no recorded contribution.
	Silent Reason = "silent"
	// NotInvited means that the person or group had no vote, and was neither present nor informed.
	NotInvited Reason = "not_invited"
	// Absent means that the party was entitled to vote, but took no part.
	Absent Reason = "absent"

	// Agreed means that the party was asked for objections, and that no one had any.
	Agreed Reason = "agreed"
	// OnlySidePresent means that the minutes claim a consensus, and that everyone in the room belonged to the group.
	OnlySidePresent Reason = "only_side_present"
	// DelegatedPower means that the power to decide was delegated to the person or group.
	DelegatedPower Reason = "delegated_power"
	// ByConsent means that the decision needed the party's consent.
	ByConsent Reason = "consent"
	// ByVeto means that the party had a veto.
	ByVeto Reason = "veto"
	// Precommitted means that whoever has the final say, such as the management, had promised to follow the vote.
	Precommitted Reason = "precommitted"
	// ThroughDelegate means that the person or group voted through a proxy who truly represented them: the proxy had
	// instructions, or belonged to the same stakeholder group.
	ThroughDelegate Reason = "through_delegate"
	// BindingVote means that the party took part in a binding vote.
	BindingVote Reason = "binding_vote"
)

// Rule is a condition that determines someone's role in a decision, such as "they could only advise".
type Rule struct {
	// ID is the rule's number in the package comment, where 8 is written R8. Several rules can share a number. The
	// special cases that are checked first have 0.
	ID int
	// Says is the description of the rule's condition, in one line, such as "the outcome was drawn by lot".
	Says string
	// Gives is the list of results that the rule can produce, in the order in which the rule tries them.
	Gives []Given
	// match tests the rule for a person or a group. It returns the reason for their role, or "" if it does not apply.
	match func(f *roleFacts) Reason
}

// Given is a possible result of a Rule: a role in a decision, and the reason for that role.
type Given struct {
	Role   Role
	Reason Reason
}

// Rules is the table that determines the role of a person or a group in a decision. The first matching entry applies.
var Rules = []Rule{
	// In the descriptions, S is the person or group being judged, B its members with a binding vote, and X the members
	// of B who took part.
	{0, "the minutes are contested and not settled", asRole(Other, MinutesDisputed), func(f *roleFacts) Reason {
		return reasonIf(f.decision.Disputed, MinutesDisputed, f.withEvidence(f.decision.DisputedSeq))
	}},
	{0, "the outcome was drawn by lot", asRole(Other, DrawnByLot), func(f *roleFacts) Reason {
		return reasonIf(f.input.DrawnByLot || f.decision.Lot.Seq > 0, DrawnByLot, f.withEvidence(f.decision.Lot.Seq))
	}},
	{0, "nobody is known to be of S, somebody said nothing", asRole(Other, CapacityUndeclared),
		func(f *roleFacts) Reason {
			hasNoKnownMembers := f.personOrGroup.isSide() && len(f.personOrGroup.Members) == 0
			mayHaveUnknownMembers := hasNoKnownMembers && f.input.hasUndeclaredPerson()
			return reasonIf(f.personOrGroup.Undeclared || mayHaveUnknownMembers, CapacityUndeclared)
		}},
	{0, "only mixed organisations voted, S was not there", asRole(Other, Unattributable), func(f *roleFacts) Reason {
		return reasonIf(
			f.personOrGroup.Users && len(f.personOrGroup.Members) == 0 && f.onlyOrganisationsVoted(), Unattributable,
		)
	}},
	{1, "S is erased and no snapshot was kept", asRole(Other, Erased), func(f *roleFacts) Reason {
		return reasonIf(f.allErased(), Erased)
	}},
	{2, "no rule was recorded before voting opened", asRole(Other, NoRule), func(f *roleFacts) Reason {
		return reasonIf(f.decision.Charter.GetRule() == nil, NoRule)
	}},
	{3, "no quorum, tie deferred, item withdrawn or deferred", asRole(Other, NoDecision), func(f *roleFacts) Reason {
		return reasonIf(
			f.outcome == eventv1.Outcome_OUTCOME_NO_DECISION, NoDecision,
			f.withActsAsEvidence(eventv1.ActKind_ACT_KIND_DEFERRED),
		)
	}},
	{4, "B is empty: what S was asked, gave, said, was told", slices.Concat(
		asRole(Consultative, AdviceAdopted, AdviceGiven, VoiceOnly), asRole(Other, ParticipationUnknown),
		asRole(None, InformedOnly, Silent, NotInvited),
	), (*roleFacts).reasonWithoutVote},
	{5, "only totals are known, X may be empty or not", asRole(Other, ParticipationUnknown), func(f *roleFacts) Reason {
		return reasonIf(
			len(f.actualVoters) == 0 && f.participationUnknown && !f.surelyTookPart(), ParticipationUnknown,
			f.withEvidence(f.decision.SecretSeq),
		)
	}},
	{5, "X is empty: entitled, took no part",
		slices.Concat(asRole(Consultative, AdviceGiven, VoiceOnly), asRole(None, Absent)),
		func(f *roleFacts) Reason {
			if len(f.actualVoters) > 0 || f.surelyTookPart() {
				return ""
			}
			f.addFlag("entitled_absent")
			return f.reasonWithUnusedVote()
		}},
	{6, "consensus claimed, no assent or call recorded", asRole(Consultative, UnverifiedConsensus),
		func(f *roleFacts) Reason {
			return reasonIf(
				f.input.isUnverifiedConsensus() && !f.decidedAlone(), UnverifiedConsensus,
				f.withEvidence(f.decision.ClaimedSeq), f.withFlag("consensus_unverified"),
			)
		}},
	{7, "every vote of X was an uninstructed proxy outside", asRole(Consultative, ProxyOutOfConstituency),
		func(f *roleFacts) Reason {
			return reasonIf(f.everyActualVoter(f.hasOutsideProxy), ProxyOutOfConstituency)
		}},
	{8, "under this rule X can never change the outcome", asRole(Consultative, TokenVote), func(f *roleFacts) Reason {
		return reasonIf(f.knowsPower() && f.isPowerless(), TokenVote, f.withFlag("zero_power"))
	}},
	{9, "an authority outside decides on the merits", asRole(Consultative, NeedsRatification, AdviceGiven),
		func(f *roleFacts) Reason {
			if f.decision.Charter.GetOnlyAdvises() {
				return AdviceGiven
			}
			return reasonIf(
				f.decision.Charter.GetRatification() == eventv1.Ratification_RATIFICATION_MERIT, NeedsRatification,
				f.withActsAsEvidence(eventv1.ActKind_ACT_KIND_FINAL_ACT),
			)
		}},
	{10, "S's objection was set aside by nobody empowered", asRole(Consultative, ObjectionDismissed),
		func(f *roleFacts) Reason {
			return reasonIf(f.addActsAsEvidence(f.dismissesObjection), ObjectionDismissed)
		}},
	{11, "reversed or replaced by an authority outside", asRole(Consultative, Overridden), func(f *roleFacts) Reason {
		f.addActsAsEvidence(f.flagSuperseded)
		return reasonIf(f.addActsAsEvidence(f.overrides), Overridden, f.withFlag("overridden"))
	}},
	{12, "implementation formally refused", asRole(Consultative, ImplementationRefused), func(f *roleFacts) Reason {
		foundRefusal := f.addActsAsEvidence(f.refusesImplementation)
		return reasonIf(foundRefusal, ImplementationRefused, f.withFlag("implementation_refused"))
	}},
	{13, "else", asRole(
		Decisive, Agreed, OnlySidePresent, DelegatedPower, ByConsent, ByVeto, Precommitted, ThroughDelegate, BindingVote,
	), (*roleFacts).decisiveReason},
}

// firstPostVoteRule is the ID of the first entry of Rules that depends on events after the vote, such as a reversal.
// Judgement.RoleAtDecision ignores this entry and the following entries.
const firstPostVoteRule = 11

func asRole(role Role, reasons ...Reason) []Given {
	roleReasonPairs := make([]Given, len(reasons))
	for i, reason := range reasons {
		roleReasonPairs[i] = Given{role, reason}
	}
	return roleReasonPairs
}

// onRuleMatch is a callback that runs when an entry of Rules matches. It records a remark or an event log position.
type onRuleMatch func()

func reasonIf(applies bool, reason Reason, callbacks ...onRuleMatch) Reason {
	if !applies {
		return ""
	}
	for _, callback := range callbacks {
		callback()
	}
	return reason
}

// roleFor panics if r.Gives, the list of the rule's possible results, lacks the reason.
func (r *Rule) roleFor(reason Reason) Role {
	for _, result := range r.Gives {
		if result.Reason == reason {
			return result.Role
		}
	}
	panic("role: a rule returned the reason " + string(reason) + ", but the table Rules defines no role for it")
}

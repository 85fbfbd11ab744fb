package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file defines the preset voting rules that a facilitator can choose by name (docs/rules/decision-rules.md).

// The codes of the preset voting rules. They are part of the API and must not change.
const (
	CommonStanding = "standing" // the group's own default rule
	CommonSimple   = "simple"   // a simple majority of the votes cast
	CommonDouble   = "double"   // a majority of the service users and a majority of the others
	CommonConsent  = "consent"  // adopted if no voter objects
	CommonUsers    = "users"    // only service users vote
)

// CommonRule is a preset voting rule that a facilitator can choose, evaluated for the people now in the meeting.
type CommonRule struct {
	// Code identifies the preset, for example CommonSimple.
	Code string
	// Charter holds the terms of the vote to send in the WriteCharter command. For the group's default rule it has no
	// Rule, because the default is applied when voting opens.
	Charter *eventv1.Charter
	// Rule is the voting rule that would apply if the vote opened now.
	Rule *eventv1.Rule
	// Electors is the electorate that the vote would have if it opened now.
	Electors []*eventv1.Elector
	// Obstacle says why a vote under this rule could not open, and SecretObstacle says why it could not be secret. Each
	// is nil if nothing prevents it.
	Obstacle, SecretObstacle error
}

// CommonRules returns the voting rules that a facilitator can choose from. The group's default rule comes first, if
// there is one, followed by the presets that differ from it. Each preset takes over the quorum of the default rule.
func CommonRules(room Room, now time.Time) (rules []CommonRule) {
	defaultRule := room.defaultRuleAt(now)
	groupRule := &eventv1.Rule{}
	electorate := &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
	if defaultRule != nil {
		groupRule = defaultRule.Rule
		if groupRule.Quorum != nil { // the quorum refers to all members, not only to those present
			electorate.Rule = eventv1.ElectorateRule_ELECTORATE_RULE_GROUP
		}
		charterWithoutRule := &eventv1.Charter{Electorate: electorate}
		rules = append(rules, tryRule(CommonStanding, charterWithoutRule, groupRule, room))
	}

	addPreset := func(code string, rule *eventv1.Rule, electorate *eventv1.Electorate) {
		rule.Quorum, rule.SecondCall = groupRule.Quorum, groupRule.SecondCall // SecondCall: the quorum for a repeat vote
		if code == CommonUsers || !proto.Equal(rule, groupRule) {             // CommonUsers differs by its electorate
			charter := &eventv1.Charter{Rule: rule, Electorate: electorate}
			rules = append(rules, tryRule(code, charter, rule, room))
		}
	}
	addPreset(CommonSimple, simpleMajority(), electorate)
	addPreset(CommonDouble, doubleMajority(room), electorate)
	addPreset(CommonConsent, &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}, electorate)
	addPreset(CommonUsers, simpleMajority(), &eventv1.Electorate{ // only service users vote
		Rule: electorate.Rule, Standing: eventv1.Standing_STANDING_DELEGATED, Constituencies: []string{"user"},
	})

	return rules
}

// tryRule simulates opening a vote under the rule with the people in the meeting (room). It runs the checks of a real
// opening, and returns their errors in the Obstacle fields of the result.
func tryRule(code string, charter *eventv1.Charter, rule *eventv1.Rule, room Room) CommonRule {
	draft := &State{Charter: &eventv1.Charter{Rule: rule, Electorate: charter.Electorate}}
	electors := draft.openingElectorate(nil, room)
	rule = withVotingChair(rule, room.Chair, electors)

	preset := CommonRule{Code: code, Charter: charter, Rule: rule, Electors: electors}
	preset.Obstacle = checkRuleAchievable(rule, electors)

	secretCharter := &eventv1.Charter{Rule: rule, Secret: true, Boxed: true} // the same vote with a secret ballot box
	preset.SecretObstacle = cmp.Or(checkSecret(secretCharter), checkBallotBoxElectors(secretCharter, rule, electors))
	return preset
}

// majorityThreshold returns the threshold "more than half".
func majorityThreshold() *eventv1.Threshold {
	return &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
}

// simpleMajority returns the rule "more votes for than against", under which a tie rejects the proposal.
func simpleMajority() *eventv1.Rule {
	return &eventv1.Rule{
		Method: eventv1.Method_METHOD_MAJORITY, Threshold: majorityThreshold(), Base: eventv1.Base_BASE_CAST,
		Tie: eventv1.Tie_TIE_STATUS_QUO,
	}
}

// doubleMajority returns a rule that needs both a majority of the service users and a majority of all other voters.
func doubleMajority(room Room) *eventv1.Rule {
	var otherConstituencies []string
	for _, member := range room.Members { // also absent members, so that the votes of latecomers count
		if capacity, _ := room.Roll(member); capacity.Constituency != "" && capacity.Constituency != "user" {
			otherConstituencies = append(otherConstituencies, capacity.Constituency)
		}
	}
	if len(otherConstituencies) == 0 {
		otherConstituencies = []string{"professional"} // so that checkRuleAchievable reports a constituency without voters
	}
	slices.Sort(otherConstituencies) // the order of the members would reveal who belongs to which constituency

	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Tie: eventv1.Tie_TIE_STATUS_QUO}
	for _, constituencies := range [][]string{{"user"}, slices.Compact(otherConstituencies)} {
		rule.Constituencies = append(rule.Constituencies, &eventv1.ConstituencyRule{
			Of: constituencies, Threshold: majorityThreshold(), Base: eventv1.Base_BASE_CAST,
		})
	}

	return rule
}

package decision

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file defines the preset voting rules that a facilitator can choose by name (docs/rules/decision-rules.md).

// The codes of the preset voting rules. They are part of the API and must not change.
const (
	PresetGroupDefault   = "standing" // the group's own default rule
	PresetSimpleMajority = "simple"
	PresetDoubleMajority = "double"  // a majority of the service users and a majority of the others
	PresetConsent        = "consent" // adopted if no voter objects
	PresetUsersOnly      = "users"   // service users vote, and the others advise
)

// PresetRule is a ready-made voting rule that a facilitator can choose. It includes a preview of a vote under that rule
// with the meeting's current attendance.
type PresetRule struct {
	// Code identifies the preset, for example PresetSimpleMajority.
	Code string
	// Charter holds the terms of the vote to send in the WriteCharter command. For the group's default rule it has no
	// Rule, because the default is applied when voting opens.
	Charter *eventv1.Charter
	// Rule is the preset's full voting rule, as it would apply if the vote opened now.
	Rule *eventv1.Rule
	// Electors lists who would take part if a vote under this preset opened now.
	Electors []*eventv1.Elector
	// OpenErr says why a vote under this rule could not open, and SecrecyErr says why it could not be secret. Each is
	// nil if nothing prevents it.
	OpenErr, SecrecyErr error
}

// PresetRules returns the voting rules that a facilitator can choose from. The group's default rule comes first, if
// there is one, followed by the presets that differ from it. Every preset uses the same quorum as the default rule.
func PresetRules(room Room, now time.Time) (rules []PresetRule) {
	room = room.byShownSides()
	groupRule, electorate := groupTerms(room, now)
	if groupRule != nil {
		charterWithoutRule := &eventv1.Charter{Electorate: electorate}
		rules = append(rules, previewPreset(PresetGroupDefault, charterWithoutRule, groupRule, room))
	}

	addPreset := func(code string, rule *eventv1.Rule, electorate *eventv1.Electorate) {
		rule.Quorum, rule.SecondCall = groupRule.GetQuorum(), groupRule.GetSecondCall()
		if code == PresetUsersOnly || !proto.Equal(rule, groupRule) { // that preset has other voters
			charter := &eventv1.Charter{Rule: rule, Electorate: electorate}
			rules = append(rules, previewPreset(code, charter, rule, room))
		}
	}
	addPreset(PresetSimpleMajority, simpleMajority(), electorate)
	addPreset(PresetDoubleMajority, doubleMajority(), electorate)
	addPreset(PresetConsent, &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}, electorate)
	addPreset(PresetUsersOnly, simpleMajority(), &eventv1.Electorate{
		Rule: electorate.Rule, Standing: eventv1.Standing_STANDING_DELEGATED, Constituencies: []string{"user"},
		OthersAdvise: true,
	})

	return rules
}

// groupTerms returns the group's standing rule, or nil, and who has a vote under it. A quorum is a share of all members,
// so with one the absent belong to the electorate too.
func groupTerms(room Room, now time.Time) (rule *eventv1.Rule, electorate *eventv1.Electorate) {
	if standing := room.defaultRuleAt(now).forVotes(); standing != nil {
		rule = standing.Rule
	}
	return rule, usualElectorate(rule)
}

func withGroupTerms(c *commandv1.WriteCharter, room Room, now time.Time) *commandv1.WriteCharter {
	if !c.WithGroupTerms {
		return c
	}

	c = proto.CloneOf(c)
	c.Charter = cmp.Or(c.Charter, &eventv1.Charter{})
	groupRule, electorate := groupTerms(room, now)
	c.Charter.Electorate = cmp.Or(c.Charter.Electorate, electorate)
	c.Charter.Electorate.Rule = electorate.Rule
	if rule := c.Charter.Rule; rule != nil {
		rule.Quorum, rule.SecondCall = groupRule.GetQuorum(), groupRule.GetSecondCall()
	}

	return c
}

func previewPreset(code string, charter *eventv1.Charter, rule *eventv1.Rule, room Room) PresetRule {
	simulatedVote := &State{Charter: &eventv1.Charter{Rule: rule, Electorate: charter.Electorate}}
	electors := simulatedVote.openingElectorate(nil, room)
	rule = withVotingChair(rule, room.Chair, electors)

	preset := PresetRule{Code: code, Charter: charter, Rule: rule, Electors: electors}
	preset.OpenErr = checkRuleAchievable(rule, electors)

	secretVoteTerms := &eventv1.Charter{Rule: rule, Secret: true, Boxed: true}
	preset.SecrecyErr = cmp.Or(checkSecret(secretVoteTerms), checkVotersStayAnonymous(secretVoteTerms, rule, electors))
	return preset
}

func majorityThreshold() *eventv1.Threshold {
	return &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
}

func simpleMajority() *eventv1.Rule {
	return &eventv1.Rule{
		Method: eventv1.Method_METHOD_MAJORITY, Threshold: majorityThreshold(), Base: eventv1.Base_BASE_CAST,
		Tie: eventv1.Tie_TIE_STATUS_QUO,
	}
}

func doubleMajority() *eventv1.Rule {
	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Tie: eventv1.Tie_TIE_STATUS_QUO}
	for _, side := range []string{"user", AllOthers} {
		rule.Constituencies = append(rule.Constituencies, &eventv1.ConstituencyRule{
			Of: []string{side}, Threshold: majorityThreshold(), Base: eventv1.Base_BASE_CAST,
		})
	}
	return rule
}

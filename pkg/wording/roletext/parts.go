package roletext

import (
	"cmp"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/outcomesummary"
)

const (
	ruleWithoutVote      = 4
	ruleUnusedVote       = 5
	ruleClaimedConsensus = 6

	partRecused = "recused"
)

type way int

const (
	byVote way = iota
	byAgreement
	byOthers
)

type ruleAndReason struct {
	rule   uint32
	reason role.Reason
}

// parts names the sentence for each result of the rules, by way. A way without a sentence takes that of a vote.
//
// A sentence states only what its rule tested. It does not tell whether advice was followed, which would reveal the
// advice, nor why a side took no part. It must also be true of a director who has the last word.
var parts = map[ruleAndReason][byOthers + 1]string{
	{0, role.MinutesDisputed}:    {"contested"},
	{0, role.DrawnByLot}:         {"lot"},
	{0, role.CapacityUndeclared}: {"side-unknown"},
	{0, role.Unattributable}:     {"only-organisations"},
	{1, role.Erased}:             {"unknown"},
	{2, role.NoRule}:             {"no-rule"},
	{3, role.NoDecision}:         {"no-decision"},

	{4, role.AdviceAdopted}:        {"asked-no-vote", "asked-not-agreeing", "asked"},
	{4, role.AdviceGiven}:          {"asked-no-vote", "asked-not-agreeing", "asked"},
	{4, role.VoiceOnly}:            {"heard-no-vote", "heard-not-agreeing", "heard"},
	{4, role.ParticipationUnknown}: {"unknown"},
	{4, role.InformedOnly}:         {"no-vote-in-group", "not-agreeing", "no-part"},
	{4, role.Silent}:               {"no-vote", "not-agreeing", "no-part"},
	{4, role.NotInvited}:           {"no-vote", "not-agreeing", "no-part"},

	{5, role.ParticipationUnknown}: {"voters-unknown"},
	{5, role.AdviceGiven}:          {"asked-vote-unused", "asked-not-agreeing", "asked"},
	{5, role.VoiceOnly}:            {"heard-vote-unused", "heard-not-agreeing", "heard"},
	{5, role.Absent}:               {"vote-unused", "not-agreeing", "no-part"},

	{6, role.UnverifiedConsensus}:    {"consensus-claimed"},
	{7, role.ProxyOutOfConstituency}: {"proxy-of-other-side"},
	{8, role.TokenVote}:              {"powerless"},
	{9, role.NeedsRatification}:      {"voted-on-request", "agreed-on-request"},
	{9, role.AdviceGiven}:            {"voted-on-opinion", "agreed-on-opinion"},
	{10, role.ObjectionDismissed}:    {"objection-dismissed"},
	{11, role.Overridden}:            {"overridden"},
	{12, role.ImplementationRefused}: {"blocked"},

	{13, role.Agreed}:          {"agreed"},
	{13, role.OnlySidePresent}: {"only-side"},
	{13, role.DelegatedPower}:  {"delegated"},
	{13, role.ByConsent}:       {"voted"}, // under a majority, the standing "consent" stops nothing
	{13, role.ByVeto}:          {"voted-with-veto"},
	{13, role.Precommitted}:    {"voted-with-promise"},
	{13, role.ThroughDelegate}: {"voted-by-proxy"},
	{13, role.BindingVote}:     {"voted"},
}

func (c Case) part() string {
	switch hadNoSay := role.Role(c.Judgement.GetRole()) == role.None; {
	case c.isHiddenByFewBallots(): // also for the absent, who may have voted from home
		return "few-secret-ballots"
	case hadNoSay && c.Absence != "":
		return string(c.Absence)
	case outcomesummary.Has(c.Summary, outcomesummary.AskedAgain):
		return "asked-again"
	case outcomesummary.IsQuestioned(c.Summary):
		return "questioned"
	case c.IsQuestioned:
		return "questioned-before"
	case hadNoSay && c.isRecused():
		return partRecused
	case hadNoSay && c.Judgement.GetWho() == role.Advisers:
		return "advice-unused"
	}

	byWay := parts[ruleAndReason{c.Judgement.GetRule(), c.reason()}]
	return cmp.Or(byWay[c.way()], byWay[byVote])
}

// isHiddenByFewBallots is false for a side, whose sentence stands in approved minutes.
func (c Case) isHiddenByFewBallots() bool {
	return outcomesummary.Has(c.Summary, outcomesummary.FewSecretBallots) &&
		c.Judgement.GetRule() == ruleUnusedVote && !role.IsGroup(c.Judgement.GetWho())
}

func (c Case) way() way {
	switch {
	case c.Summary.GetWay() == decision.WayElsewhere, decision.Kind(c.Summary.GetKind()) == decision.KindOutside:
		return byOthers
	case c.Summary.GetWay() == decision.WayAgreement, outcomesummary.Has(c.Summary, outcomesummary.Claimed):
		return byAgreement
	}
	return byVote
}

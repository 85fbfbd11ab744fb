package access

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file redacts responses for evaluators. An evaluator has read access to a department but is not a member of its
// groups. Evaluators see roles, reasons and statistics. Participants appear to them as "persona 4821", without names,
// contributions or votes.

// evaluatorFields is the allowlist of the API's string fields that evaluators may read, mostly titles, questions, codes
// and ids. clearTextForEvaluator clears all other string fields, so new fields are hidden by default. No one in a
// dispute is listed, because its author and the two outcomes would tell a corrected ballot.
var evaluatorFields = func() map[protoreflect.FullName]bool {
	fields := map[protoreflect.FullName]bool{}
	for message, names := range map[string]string{
		"InitiativeSummary": "id title", "SessionSummary": "id title place", "ItemView": "id title proposed_by reason",
		"WordingView": "title", "StandingRuleView": "source",
		"ParticipantView":  "participant body",
		"ContributionView": "by",
		"DecisionView":     "id item question proposal ratifier repeats arrived undecided removed",
		"DecisionSummary":  "id item question winners tied winner_titles tied_titles awaited implementer due",
		"SideView":         "constituency",
		"QuorumView":       "constituency", "QuorumNowView": "constituency", "ConditionView": "of",
		"InquiryView": "text answer", "CorrectionView": "by reason question_before question_after",
		"UnloggedView": "by text taken_on", // people who report a decision are informed that evaluators read it
		"SessionView":  "current_item approved_by", "FloorView": "speaking hands suggested", "TalkTime": "who",
		"LeadView": "participant", "LeadAsk": "participant among agreed", "LeadChange": "participant",
		"OptionView": "id title", "CircleView": "next", "FormView": "kind item",
		"ConfirmationView": "confirmer due", "MinutesView": "approved_in", "ActView": "other_body",
		"ItemSource": "questionnaire title", // the source's session is omitted, because only the group may read its minutes
	} {
		for name := range strings.FieldsSeq(names) {
			fields[protoreflect.FullName(APIPackage+"."+message+"."+name)] = true
		}
	}

	return fields
}()

// clearContributions removes the text of each contribution to a discussion, because evaluators (outside reviewers) may
// not read it. It also records why the text is missing.
func clearContributions(contributions []*apiv1.ContributionView) {
	for _, c := range contributions {
		if c.Text != "" || c.TextLeftOut {
			c.Text, c.TextLeftOut = "", false
			c.WordsGone = apiv1.WordsGone_WORDS_GONE_OF_GROUP
		}
	}
}

// clearTextForEvaluator recursively clears every string field that is not on the allowlist evaluatorFields. It touches
// only messages of the API package. Nested event messages need no clearing, because their strings are only ids and
// codes.
func clearTextForEvaluator(message protoreflect.Message) {
	for field := range message.Range {
		isAPIString := field.Kind() == protoreflect.StringKind &&
			strings.HasPrefix(string(field.FullName()), APIPackage+".")
		if isAPIString && !evaluatorFields[field.FullName()] {
			message.Clear(field)
		}
	}

	if request, ok := message.Interface().(*feedv1.RequestSummary); ok {
		request.Reason = ""
	}

	for nested := range NestedMessages(message) {
		clearTextForEvaluator(nested)
	}
}

// pseudonymize keeps the participant's activity in the meeting and the kind of organisation, which is not personal
// data.
func pseudonymize(person *apiv1.ParticipantView) {
	person.Ref = pseudonym(person.Number)
	person.Namesake, person.AwaitsRoomQuestion, person.MemberSince = 0, false, nil
	person.Consents, person.EmployedByDepartment = nil, false
	person.SideSource, person.ConsentSources, person.OpenQuestions = nil, nil, 0
}

// hideVoters redacts a decision for evaluators. It removes each voter's side, how they voted or advised, and any counts
// that would reveal an individual vote. It keeps the fact that a participant voted or advised. See readers.md, "What
// evaluators read".
func hideVoters(decision *apiv1.DecisionView) {
	decision.Passages = nil
	WithholdCounts(decision)
	decision.Headcount = countHeads(decision)
	if ballotBox := decision.Box; ballotBox != nil {
		ballotBox.Blind = nil
	}

	for _, ballot := range decision.Ballots {
		ballot.Choice, ballot.Selection, ballot.EnteredBy = eventv1.Choice_CHOICE_UNSPECIFIED, nil, ""
	}

	for _, advice := range decision.Advice {
		advice.Advice, advice.Selection = eventv1.Choice_CHOICE_UNSPECIFIED, nil
	}

	removeObjections(decision)
	removeDisputedBallots(decision)
	decision.LapsedProxies, decision.Tasks, decision.LastTask, decision.Correctable = nil, nil, 0, nil

	for _, elector := range slices.Concat(decision.Electors, decision.PlannedElectors) {
		elector.Mandate = ""
		elector.Constituency, elector.EmployedByDepartment, elector.SpeaksFor = "", false, nil
		if elector.Proxy != nil {
			elector.Proxy.Constituency = ""
		}
	}
}

// countHeads keeps the totals of the lists from which LeaveOutPeople drops entries. It returns nil without an electorate.
func countHeads(decision *apiv1.DecisionView) *apiv1.Headcount {
	electors := export.Electors(decision)
	if len(electors) == 0 {
		return nil
	}

	count := &apiv1.Headcount{
		Voters: uint32(len(export.Voters(decision))), Ballots: uint32(len(decision.Ballots)), Advised: uint32(len(decision.Advice)),
	}
	for _, elector := range electors {
		if elector.Present {
			count.Present++
		}
		if elector.Standing == eventv1.Standing_STANDING_CONSULTED {
			count.Consulted++
		}
	}
	return count
}

// removeObjections removes the objections and the objectors' ids from a decision, because an objection shows that the
// person was against it.
func removeObjections(decision *apiv1.DecisionView) {
	decision.Acts = slices.DeleteFunc(decision.Acts, func(followUp *apiv1.ActView) bool {
		return isObjection(followUp.Act.GetKind())
	})
	for _, followUp := range decision.Acts {
		if followUp.Act != nil {
			followUp.Act.Objector = ""
		}
	}

	if repeatedRound := decision.AskedAgain; repeatedRound != nil {
		repeatedRound.Objections = nil
	}
}

// redactPersonEvidence takes the proof of one person's role, in which an act before the close is their objection. After a
// ballot was corrected, no one's proof cites a ballot, because only that voter's would lack the commit that cast it.
func redactPersonEvidence(explanation *apiv1.WhyResponse) {
	hasCorrectedBallot := slices.ContainsFunc(explanation.Proof, func(commit *apiv1.Proof) bool {
		return slices.Contains(commit.Events, "ballot_corrected")
	})

	var kept []*apiv1.Proof
	isClosed := false
	for _, commit := range explanation.Proof {
		isClosed = isClosed || slices.Contains(commit.Events, "voting_closed")
		commit.Events = slices.DeleteFunc(commit.Events, func(event string) bool {
			return event == "act_recorded" && !isClosed || event == "ballot_cast" && hasCorrectedBallot
		})
		if hasCorrectedBallot {
			commit.Ballots = nil
		}

		if len(commit.Events) > 0 {
			kept = append(kept, commit)
			explanation.Judgement.Evidence = append(explanation.Judgement.Evidence, commit.Sequence)
		}
	}
	explanation.Proof = kept
}

// removeDisputedBallots removes the contents of disputed or corrected ballots, because they show how a person voted.
// The disputes themselves and their outcomes are kept.
func removeDisputedBallots(decision *apiv1.DecisionView) {
	if len(decision.CorrectedBallots) > 0 {
		for _, ballot := range decision.Ballots { // a correction changes the origin of its ballot
			ballot.Origin = eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED
		}
	}

	decision.CorrectedBallots = nil
	for _, dispute := range decision.OpenDisputes {
		dispute.Ballot = nil
	}
}

// isObjection reports whether a recorded action on a decision raises or withdraws an objection. Such actions are hidden
// from evaluators, because an objection reveals a vote and its timestamp would identify the voter.
func isObjection(kind eventv1.ActKind) bool {
	return kind == eventv1.ActKind_ACT_KIND_OBJECTION_RAISED || kind == eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN
}

// WithholdCounts removes a decision's vote counts if they would reveal an individual's vote to a reader outside the
// group. It always removes the votes per option, which only group members may see. The feeds apply the same rule.
func WithholdCounts(decision *apiv1.DecisionView) {
	visibility := export.Count(decision).ForEvaluators(export.Thresholds(decision).Current())

	weightsUnknown := len(decision.Electors) == 0 // the view of a very long meeting omits the voters and their weights
	isRecounted := decision.CorrectedTotals == eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD
	if weightsUnknown || isRecounted {
		visibility = disclosure.Counts{}
	}

	// If a ballot was corrected, the totals before and after the correction would reveal it.
	for _, correction := range decision.RecordCorrections {
		correction.TallyBefore, correction.TallyAfter = nil, nil
	}

	if !visibility.Total {
		isClosedOptionVote := len(decision.Options) > 0 && decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED
		hasVotes := decision.Tally.GetFor()+decision.Tally.GetAgainst()+decision.Tally.GetAbstain() > 0
		decision.CountsWithheld = isClosedOptionVote || hasVotes
		decision.Tally = nil
	}

	if decision.Tally == nil && decision.Summary != nil {
		decision.Summary.Tally = nil
	}

	for _, option := range decision.Options {
		option.Votes, option.Advised = 0, 0
	}

	if decision.Count != nil {
		redactPassConditions(decision, visibility)
	}
}

// redactPassConditions keeps only the required majorities whose counts may be disclosed. decision.Count must not be
// nil.
func redactPassConditions(decision *apiv1.DecisionView, visibility disclosure.Counts) {
	// The list starts with the majorities that the vote needs. Later entries are about individuals, so they are
	// dropped.
	passConditions := decision.Count.Conditions
	majorityCount := min(MajorityCount(decision.Charter.GetRule()), len(passConditions))
	decision.Count.Conditions = slices.DeleteFunc(passConditions[:majorityCount], func(c *apiv1.ConditionView) bool {
		if isPerConstituency := len(c.Of) > 0; isPerConstituency {
			return !visibility.Sides
		}
		return !visibility.Total
	})
}

// voteNeutralRoleFlags lists the annotations on a role in a decision that do not reveal how anyone voted. They depend
// only on the voting rule, attendance or later events. For example, "weak" means little voting power, and
// "agenda_others" means that someone else proposed the item.
var voteNeutralRoleFlags = []string{"recused", "weak", "zero_power", "entitled_absent", "agenda_others",
	"quorum_critical", "consensus_unverified", "capacity_incomplete", "power_estimated", role.PowerLater,
	"overridden", "implementation_refused", "not_implemented", "superseded_by_electorate", role.RuleRewritten}

// hideVotesInRole redacts j, the assessed role of a person or group in a decision, so that it does not reveal how
// people voted. It removes whether their vote decided the outcome (Pivotal), and all annotations (Flags) that depend on
// votes.
func hideVotesInRole(j *apiv1.Judgement) {
	j.Pivotal, j.PivotalWithheld = "", true
	j.Flags = slices.DeleteFunc(j.Flags, func(f string) bool { return !slices.Contains(voteNeutralRoleFlags, f) })
}

// withholdPersonRoles filters the roles that people and groups had in one decision. If an objection was dismissed, it
// keeps only the groups' roles. Otherwise a reader could tell who objected, because the objector has a distinct role.
func withholdPersonRoles(roles []*apiv1.Judgement) []*apiv1.Judgement {
	if !slices.ContainsFunc(roles, isDismissedObjector) {
		return roles
	}
	return slices.DeleteFunc(roles, func(j *apiv1.Judgement) bool { return j.Participant != "" })
}

func isDismissedObjector(j *apiv1.Judgement) bool {
	return j.Participant != "" && j.Reason == string(role.ObjectionDismissed)
}

func removeSensitiveMeasures(strength *apiv1.Strength, aboutPerson bool) {
	if strength == nil {
		return
	}
	strength.Margin, strength.Success = 0, "" // the vote margin and the success depend on how people voted
	if aboutPerson {
		// The power to block and the power to pass a proposal would reveal the person's stakeholder group.
		strength.Prevent, strength.Initiate = "", ""
	}
}

// RestrictRoles rewrites a request for people's roles in decisions according to the reader's rights. Read-only users
// and evaluators get only the roles that were released for research.
func RestrictRoles(reader *Reader, req *apiv1.ListRolesRequest) {
	req.ForResearch = req.ForResearch || reader.IsReadOnly || reader.IsEvaluator

	if req.Who != "" && !role.IsGroup(req.Who) && !reader.maySeePrivateData(req.Who) {
		// Leave the filtering to RedactRoles, which does it after redacting. If the query filtered, the mere presence
		// of a result could reveal something about the person.
		reader.personFilter, req.Who = req.Who, ""
	}
}

// RestrictSession rewrites a request for a meeting according to the reader's rights.
func RestrictSession(reader *Reader, req *apiv1.GetSessionRequest) {
	// With FewSeats, the response has a shortened attendance list, which always includes the participant SeatOf.
	// Readers may ask only for themselves there. Facilitators get the full list anyway.
	req.SeatOf = ""
	req.FewSeats = req.FewSeats && !reader.IsEvaluator // the short list would tell who comes first
	if req.FewSeats && !reader.Facilitates {
		req.SeatOf = reader.participant
	}

	// Always fetch the voter lists for evaluators, because the lists determine which vote counts may be disclosed.
	req.WithoutLists = req.WithoutLists && !reader.IsEvaluator
}

// restrictStatisticsFilter makes a statistics query omit everything that could reveal a vote, unless the reader is a
// facilitator. filter may be nil.
func (r Reader) restrictStatisticsFilter(filter *apiv1.EvidencePeriod) *apiv1.EvidencePeriod {
	if r.Facilitates {
		return filter
	}

	filter = cmp.Or(filter, &apiv1.EvidencePeriod{})
	filter.ForEvaluators = true
	return filter
}

// keepRolesOfPerson filters the list down to the roles of one person, and drops the decisions that have no role left.
// The argument person is a participant id, its alias, or the label that the reader sees, such as "persona 4821".
func keepRolesOfPerson(list *apiv1.ListRolesResponse, person string) {
	for _, decision := range list.Decisions {
		decision.Roles = slices.DeleteFunc(decision.Roles, func(j *apiv1.Judgement) bool {
			isGroup := j.Participant == ""
			matchesPerson := j.Participant == person || j.Who == person || alias(j.Participant) == person
			return isGroup || !matchesPerson
		})
	}

	list.Decisions = slices.DeleteFunc(list.Decisions, func(d *apiv1.DecisionRoles) bool { return len(d.Roles) == 0 })
}

// ProtectObjector keeps evaluators (outside reviewers) from learning who objected to a decision. whyReq asks to explain
// someone's role in the decision, and a person whose objection was overruled has a distinct role. So if the decision
// has an overruled objection, evaluators may not ask about any individual, and get role/persons-withheld.
func (g *Guard) ProtectObjector(ctx context.Context, req *Request, whyReq *apiv1.WhyRequest) error {
	if !req.Reader().IsEvaluator || role.IsGroup(whyReq.Who) {
		return nil
	}

	list, err := bus.Call(ctx, g.Conn, query.ListRoles, &apiv1.ListRolesRequest{
		Workspace: whyReq.Workspace, Decision: whyReq.Decision, AsOf: whyReq.AsOf, KnownAt: whyReq.KnownAt,
		AtLeastSequence: whyReq.AtLeastSequence,
	})
	if err != nil {
		return err
	}

	for _, decision := range list.Decisions {
		if slices.ContainsFunc(decision.Roles, isDismissedObjector) {
			return decider.Refuse("role/persons-withheld")
		}
	}

	return nil
}

// RequireResearch answers an evaluator about a person who stays out of research as about an unknown one.
func (g *Guard) RequireResearch(ctx context.Context, req *Request, whyReq *apiv1.WhyRequest) error {
	if !req.Reader().IsEvaluator || role.IsGroup(whyReq.Who) {
		return nil
	}

	list, err := bus.Call(ctx, g.Conn, query.ListRoles, &apiv1.ListRolesRequest{
		Workspace: whyReq.Workspace, Decision: whyReq.Decision, AsOf: whyReq.AsOf, KnownAt: whyReq.KnownAt,
		Who: whyReq.Who, ForResearch: true,
	})
	if err == nil && len(list.Decisions) == 0 {
		return decider.Refuse("role/not-judged")
	}
	return err
}

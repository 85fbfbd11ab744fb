package entries

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/outcomes/outcomesummary"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/feed"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/projector"
)

// This file builds the content of a feed entry. An entry must not reveal anything about a person, nor any figure about
// a few people, even in combination with other entries or the public page. Once readers have an entry, it cannot be
// taken back.

func (r *decisionSnapshot) buildEntry(workspaceID string, decrypt present.Decrypt) *feedv1.Entry {
	initiativeID, sessionID, _ := decision.Split(r.decisionID)
	lastEvent := slices.MaxFunc(r.commit.Events, func(a, b *eventv1.Event) int {
		return a.OccurredAt.AsTime().Compare(b.OccurredAt.AsTime())
	})

	seq := uint64(r.seq)
	id := func(seq uint64) string { return feed.IDInLine(workspaceID, r.department.LineAt(seq), seq) }
	entry := &feedv1.Entry{
		Id: id(seq), About: id(uint64(r.firstSeq)), Kind: r.kind, Sequence: seq,
		Workspace: workspaceID, Initiative: initiativeID, Session: sessionID, Decision: r.decisionID,
		Scope: r.group.Scope, Area: r.group.Area, Stage: r.group.Stage, Proof: []uint64{seq},
		OccurredAt: lastEvent.OccurredAt, RecordedAt: r.commit.RecordedAt, Page: feed.Page(workspaceID, r.decisionID),
		Department: decrypt(r.department.Name), Group: decrypt(r.group.Title),
	}
	if writtenAt := lastEvent.GetActRecorded().GetWrittenAt(); writtenAt != nil { // Became has the step's own day
		entry.OccurredAt = writtenAt
	}
	if r.isFirst() {
		entry.Kind = feedv1.EntryKind_ENTRY_KIND_RECORDED
	}
	keepsMinutes := projector.IsStep(r.commit) || projector.AnnouncesDenial(r.commit)
	entry.CorrectsStep = entry.Kind == feedv1.EntryKind_ENTRY_KIND_CORRECTED && keepsMinutes

	switch r.vote.Phase {
	case decision.Struck: // withdrawn from the minutes, so the summary has no text
		entry.Summary = outcomesummary.Of(r.vote)
		entry.Summary.DecidedAt = present.Time(r.closedBeforeStrike)
	case decision.Closed:
		entry.Summary = present.Summary(r.vote, entry.OccurredAt.AsTime(), decrypt)
		r.addResult(entry, decrypt)
		r.addRoles(entry)
	case decision.Asked: // the room was not asked, so there is no rule, role or figure
		entry.Summary = present.Summary(r.vote, entry.OccurredAt.AsTime(), decrypt)
		entry.Question, entry.ClosedAt = decrypt(r.vote.Question), present.Time(r.vote.ClosedAt)
		entry.Proof = append(entry.Proof, r.vote.ClosedSeq)
		r.addFollowUps(entry)
	}

	slices.Sort(entry.Proof)
	entry.Proof = slices.Compact(entry.Proof)
	return entry
}

// outcome is unspecified for a member's request and for a struck decision.
func (r *decisionSnapshot) outcome() eventv1.Outcome {
	if r.vote.Phase != decision.Closed {
		return eventv1.Outcome_OUTCOME_UNSPECIFIED
	}
	return r.vote.Final()
}

func (r entryRow) isFirst() bool { return r.seq == r.firstSeq }

func (r *decisionSnapshot) addResult(entry *feedv1.Entry, decrypt present.Decrypt) {
	vote := r.vote
	entry.Question = decrypt(vote.Question)
	entry.OutcomeReason, entry.Undecided = vote.OutcomeReason, vote.NoDecisionReason()
	entry.ClosedAt, entry.Contested = present.Time(vote.ClosedAt), vote.Disputed

	if entry.Rule = r.publishedRule(); entry.Rule != nil {
		r.addRuleNotes(entry.Rule)
		entry.RuleInWords = feed.RuleInWords(entry.Rule)
	}

	for _, option := range present.Options(vote, decrypt) {
		if option.Place > 0 {
			entry.Chosen = append(entry.Chosen, option.Title)
		}
	}

	// Proof lists the log sequences of the commits that the entry is based on. 0 means that a step did not happen.
	for _, seq := range []uint64{vote.PosedSeq, vote.CharterSeq, vote.OpenedSeq, vote.ClosedSeq, vote.DisputedSeq} {
		if seq > 0 {
			entry.Proof = append(entry.Proof, seq)
		}
	}

	r.addFollowUps(entry)
}

func (r *decisionSnapshot) addFollowUps(entry *feedv1.Entry) {
	for _, followUp := range decision.StandingActs(r.vote) {
		isPostponedVote := followUp.Kind == eventv1.ActKind_ACT_KIND_DEFERRED && !followUp.Late
		isPublishedKind := projector.ActEntryKind(followUp.ActRecorded) != feedv1.EntryKind_ENTRY_KIND_UNSPECIFIED
		if isPostponedVote || !isPublishedKind {
			continue
		}

		entry.Proof = append(entry.Proof, followUp.Seq)
		entry.Became = append(entry.Became, &feedv1.Became{
			Kind: followUp.Kind, At: timestamppb.New(followUp.At), Due: followUp.Due, ByElectorate: followUp.ByElectorate,
			SameAsOutcome: followUp.SameAsOutcome, InPart: followUp.InPart,
		})
	}
}

// addRoles adds the roles by standing. Only the first entry about a decision also gets the vote counts, because comparing
// the counts of two entries could reveal someone's ballot.
func (r *decisionSnapshot) addRoles(entry *feedv1.Entry) {
	if r.isFirst() {
		entry.Figures = publishableFigures(r.vote)
		entry.Summary.Tally = entry.Figures.GetTally()
	}

	if r.computedRoles == nil { // this function runs twice per entry (see Decrypter.Build), so keep the roles
		decided := role.NewCase(r.vote, r.agendaItem, r.meeting, entry.OccurredAt.AsTime())
		decided.OnlyRoles = true
		r.computedRoles = role.JudgeWhere(decided, role.IsByStanding)
	}

	entry.RoleRules = role.Version
	for _, computed := range r.computedRoles {
		entry.Roles = append(entry.Roles, &feedv1.GroupRole{
			Who: computed.Who, Role: string(computed.Role), Rule: uint32(computed.Rule), Reason: string(computed.Reason),
			RoleAtDecision: string(computed.RoleAtDecision), Flags: computed.Flags,
		})
	}
}

// publishedRule returns the decision's voting rule for publication, or nil if it has none. It says nothing about a
// person whom the rule names, such as the chair, because members know who that is.
func (r *decisionSnapshot) publishedRule() *feedv1.DecisionRule {
	charter, rule := r.vote.Charter, r.vote.Charter.GetRule()
	if rule == nil {
		return nil
	}

	return &feedv1.DecisionRule{
		Method: rule.Method, Threshold: rule.Threshold, Base: rule.Base, Tie: rule.Tie, Quorum: rule.Quorum,
		Constituencies: rule.Constituencies, MinMembersFor: rule.MinMembersFor,
		Call:   rule.Call, // 2 if the vote is a second attempt, with a lower quorum
		Secret: charter.Secret, Ratification: charter.Ratification, Precommitted: charter.PrecommittedBy != "",
		RolePromised: charter.RolePromised, RoleAsked: charter.RoleAsked,
		ByManagement: rule.ByManagement, OnlyAdvises: charter.OnlyAdvises,
	}
}

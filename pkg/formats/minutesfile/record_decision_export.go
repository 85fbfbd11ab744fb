package minutesfile

import (
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// exportDecision converts a recorded decision to its form in a minutes file, decrypting its texts with decrypt. That
// form is less detailed: ballots have no time, everyone who voted counts as present, and the vote closes at sessionEnd.
func exportDecision(d DecisionRecord, shortIDs map[string]string, decrypt Open, sessionEnd time.Time) Decision {
	exported := Decision{
		ID: localIDOf(d.ID), Question: decrypt(d.Question), Options: exportOptions(d.State, decrypt),
		Charter: exportCharter(d.Charter, shortIDs), Electorate: exportElectorate(d, shortIDs),
		PresentCount: exportHeadCount(d.Unnamed()), StatedOutcome: fromProto[Outcome](d.StatedOutcome),
		Lot: exportLot(d.State), Disputes: exportDisputes(d, shortIDs, decrypt),
		MemberRequest: d.Phase == decision.Asked, AskedBy: shortIDs[d.AskedBy],
	}

	totalsOnly := d.ReportedTotals()
	exported.TallyByConstituency = convertByConstituency[Constituency](totalsOnly.GetByConstituency(), exportTally)
	if total := totalsOnly.GetTotal(); total != nil && len(d.Options) == 0 {
		exported.Tally = new(exportTally(total))
	}

	if d.DeclaredConsensus() != eventv1.Outcome_OUTCOME_UNSPECIFIED {
		exported.ClaimedConsensus, exported.ClaimedOutcome = true, fromProto[Outcome](d.DeclaredConsensus())
	}
	if d.SecretResult() != nil {
		exported.withholdSecretCount(d.State)
	}

	for _, amendment := range d.Amendments {
		if text := decrypt(amendment.Text); text != "" {
			exported.Amendments = append(exported.Amendments, Amendment{
				Text: text, TakesUp: int64(amendment.TakesUp), Objector: shortIDs[amendment.Objector],
			})
		}
	}

	for _, reason := range d.CorrectedBecause {
		if text := decrypt(reason); text != "" {
			exported.CorrectedBecause = append(exported.CorrectedBecause, text)
		}
	}

	for _, act := range d.Acts {
		if !d.Superseded(act) && !followup.IsDoubt(act) { // a later ballot can make an objection obsolete
			exported.Acts = append(exported.Acts, exportAct(act, shortIDs, decrypt, sessionEnd))
		}
	}

	return exported
}

func exportElectorate(d DecisionRecord, shortIDs map[string]string) (electorate []Elector) {
	// A mandate is recorded by its name, but the file needs a valid id.
	mandateIDs := toIDs(mapSlice(d.Electors, (*eventv1.Elector).GetMandate))
	method := d.Charter.GetRule().GetMethod()
	for _, recorded := range d.Electors {
		ballot, advice := d.Ballots[recorded.Participant], d.Advice[recorded.Participant]
		elector := Elector{
			Participant: shortIDs[recorded.Participant], Standing: fromProto[Standing](recorded.Standing),
			Weight: int64(recorded.Weight), Mandate: mandateIDs[recorded.Mandate],
			Present: recorded.Present, Recused: recorded.Recused,
			Cast:   slices.Contains(d.ReportedTotals().GetTookPart(), recorded.Participant),
			Ballot: fromProto[Choice](ballot.Choice), Advice: fromProto[Choice](advice.Choice),
		}
		elector.SideHidden = recorded.SideHidden && decision.CountsSides(d.Charter.GetRule()) // otherwise it changes nothing
		elector.Late, elector.Left = d.Moved(recorded.Participant)

		elector.setPickedOptions(ballot.Selection, method)
		hasBallot := elector.Ballot != "" || elector.pickedOptions()
		if hasBallot {
			elector.BallotBy = fromProto[BallotBy](ballot.Origin)
		}
		elector.setPickedOptions(advice.Selection, method) // advice is stored in the same fields as a ballot

		// Omit a proxy whose holder never attended. It had no effect, and Parse would reject it.
		if proxy := recorded.Proxy; proxy != nil {
			_, holderLeft := d.Moved(proxy.To)
			if hasBallot || d.HolderThere(recorded) || holderLeft {
				elector.Proxy = &Proxy{To: shortIDs[proxy.To], Instructed: proxy.Instructed}
			}
		}

		// Mark as present everyone who voted in person or as a proxy, arrived late, or left early.
		votedInPerson := elector.Proxy == nil && (hasBallot || elector.Cast)
		if votedInPerson || d.holdsUsedProxy(recorded.Participant) || elector.Late || elector.Left {
			elector.Present = true
		}

		electorate = append(electorate, elector)
	}

	return electorate
}

func exportAct(recorded decision.Act, shortIDs map[string]string, decrypt Open, sessionEnd time.Time) Act {
	exported := Act{
		Kind: fromProto[ActKind](recorded.Kind), By: shortIDs[recorded.By], Objector: shortIDs[recorded.Objector],
		AllowedByRule: recorded.AllowedByRule, Owner: shortIDs[recorded.Owner], At: exportActTime(recorded, sessionEnd),
		WholeDay: recorded.WholeDay, Reason: decrypt(recorded.Words), InPart: recorded.InPart,
		FromTasks: recorded.FromTasks,
	}

	if recorded.WrittenAt != nil {
		exported.WrittenAt = recorded.Written().Truncate(time.Second)
	}
	if recorded.ByElectorate {
		exported.By = Electorate
	}
	if recorded.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT {
		exported.SameAsOutcome = new(recorded.SameAsOutcome)
	}
	if recorded.Due != "" && recorded.Kind != eventv1.ActKind_ACT_KIND_SENT { // files hold no letters
		exported.Due, _ = parseDeadline(recorded.Due) // it was validated before it was recorded
	}

	return exported
}

func (d DecisionRecord) holdsUsedProxy(holder string) bool {
	return slices.ContainsFunc(d.Electors, func(e *eventv1.Elector) bool {
		_, hasBallot := d.Ballots[e.Participant]
		return hasBallot && e.Proxy.GetTo() == holder
	})
}

// exportActTime returns the time to export for an act (an event such as an objection or a ratification).
//
// The result of a vote depends on whether an objection was resolved before or after the vote closed. An import closes
// every vote at sessionEnd. So a resolution that came after the vote is exported with a time after sessionEnd, and an
// earlier resolution with a time no later than sessionEnd.
func exportActTime(act decision.Act, sessionEnd time.Time) time.Time {
	switch act.Kind {
	case eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN,
		eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED:
		isAfterVote, isAfterSession := act.Late, act.At.After(sessionEnd)
		switch {
		case isAfterVote && !isAfterSession:
			return sessionEnd.Add(time.Second)
		case !isAfterVote && isAfterSession:
			return sessionEnd
		}
	}

	return act.At
}

func exportTally(t *eventv1.Tally) Tally {
	return Tally{For: int64(t.For), Against: int64(t.Against), Abstain: int64(t.Abstain), AbstainUnknown: t.AbstainUnknown}
}

func exportHeadCount(peopleByConstituency map[string]uint32) *HeadCount {
	if len(peopleByConstituency) == 0 {
		return nil
	}
	return new(HeadCount(convertCounts[Constituency, int64](peopleByConstituency)))
}

func splitConstituencies(codes string) []Constituency { return toConstituencies(strings.Fields(codes)) }

func toConstituencies(codes []string) []Constituency {
	return mapSlice(codes, func(code string) Constituency { return Constituency(code) })
}

func exportCharter(c *eventv1.Charter, shortIDs map[string]string) *Charter {
	if c == nil {
		return nil
	}

	return &Charter{
		Rule: exportRule(c.Rule, shortIDs), Ratification: fromProto[Ratification](c.Ratification), Secret: c.Secret,
		PrecommittedBy: shortIDs[c.PrecommittedBy], Electorate: fromProto[ElectorateRule](c.GetElectorate().GetRule()),
		Confirmer: shortIDs[c.Confirmer], ConfirmWithinDays: int64(c.ConfirmWithinDays),
		ConfirmFromSending: c.ConfirmFromSending, OnlyAdvises: c.OnlyAdvises,
		ToOtherBody: c.ToOtherBody, OpenQuestion: c.OpenQuestion, Followed: fromProto[Followed](c.Followed),
		Matter: fromProto[Matter](c.Matter),
	}
}

func exportRule(r *eventv1.Rule, shortIDs map[string]string) *Rule {
	if r == nil {
		return nil
	}

	rule := &Rule{
		Method: fromProto[Method](r.Method), Threshold: exportThreshold(r.Threshold), Base: fromProto[Base](r.Base),
		Tie: fromProto[Tie](r.Tie), Chair: shortIDs[r.Chair], Holder: shortIDs[r.Holder],
		MinMembersFor: int64(r.MinMembersFor), Requires: toConstituencies(r.Requires),
		MinSupport: exportFraction(r.MinSupport), Dots: int64(r.Dots), Most: int64(r.Most),
		Count: fromProto[Counting](r.Counting), Places: int64(r.Places), ByManagement: r.ByManagement,
		Veto: translateIDs(shortIDs, r.Veto), RequiresFor: translateIDs(shortIDs, r.RequiresFor),
	}
	if rule.Method.AmongOptions() && rule.Tie == "" {
		rule.Tie = TieDefer // the default that Parse fills in for a choice among options
	}

	for _, condition := range r.Constituencies {
		rule.Constituencies = append(rule.Constituencies, ConstituencyRule{
			Of: toConstituencies(condition.Of), Threshold: exportThreshold(condition.Threshold),
			Base: fromProto[Base](condition.Base), MinPresent: int64(condition.MinPresent),
		})
	}

	rule.Quorum = exportQuorum(r.Quorum)
	if repeat := r.SecondCall; repeat != nil {
		rule.SecondCall = &SecondCall{Quorum: exportQuorum(repeat.Quorum), AfterMinutes: int64(repeat.AfterMinutes)}
	}
	if r.Call == decision.SecondCall {
		rule.Call = CallSecond
	}

	return rule
}

func exportQuorum(q *eventv1.Quorum) *Quorum {
	if q == nil {
		return nil
	}

	return &Quorum{
		Count: int64(q.Count), Fraction: exportFraction(q.Fraction), ByWeight: q.ByWeight,
		Constituencies: convertCounts[Constituency, int64](q.Constituencies),
	}
}

func exportThreshold(t *eventv1.Threshold) Threshold {
	switch form := t.GetOf().(type) {
	case *eventv1.Threshold_Majority:
		return Majority
	case *eventv1.Threshold_Votes:
		return Threshold{Kind: ThresholdVotes, Votes: int64(form.Votes)}
	case *eventv1.Threshold_Fraction:
		return Threshold{Kind: ThresholdFraction, Fraction: exportFraction(form.Fraction)}
	}

	return Threshold{}
}

func exportFraction(f *eventv1.Fraction) Fraction {
	if f == nil {
		return Fraction{}
	}
	return Fraction{Num: int64(f.Numerator), Den: int64(f.Denominator)}
}

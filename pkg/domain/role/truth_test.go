package role_test

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// truth gives each sentence the condition under which a reader would call it true. The conditions read the record, and
// never a judgement or a summary.
var truth = map[string]claim{
	"The minutes are contested, so the role cannot be told yet": contested,
	"A lot broke the tie, so no person decided":                 func(s story) bool { return s.DrawnByLot || s.Decision.Lot.Seq > 0 },
	"Not everyone stated a side, so the role of this side cannot be told": func(s story) bool {
		return s.Group && slices.ContainsFunc(s.Participants, func(p role.Participant) bool { return p.Constituency == "" })
	},
	"Only organisations could vote, and the record does not show that they spoke for service users alone": func(s story) bool {
		return !slices.ContainsFunc(s.electors(), func(e *eventv1.Elector) bool { return hasVote(e) && e.Constituency != "association" })
	},
	"No one wrote down beforehand how this was to be decided, so the role cannot be told": lacksRule,
	"Nothing was decided": undecided,
	"The minutes record an agreement, but someone says it was not so": denied,
	"May have had a say, but the record does not show it": func(s story) bool {
		return len(s.Erased) > 0 || len(s.Decision.Sources) > 0 || byManagement(s) && slices.Contains(s.Members, "dir")
	},

	"Was asked for an opinion, but was not among those who could vote": all(voting, asked, not(couldVote)),
	"Was asked for an opinion, but took no part when the group agreed": all(agreeing, asked, not(tookPart)),
	"Was among those who were asked for an opinion":                    asked,
	"Was heard, but was not among those who could vote":                all(voting, heard, not(couldVote)),
	"Was heard, but took no part when the group agreed":                all(agreeing, heard, not(tookPart)),
	"Was heard on this item":                                           heard,
	"Had no vote in the group":                                         all(voting, not(couldVote)),
	"Was not among those who could vote at that moment":                all(voting, not(couldVote)),
	"Took no part when the group agreed":                               all(agreeing, not(tookPart)),
	"Has no recorded part in this decision":                            all(not(tookPart), not(all(groupWasHeard, heard))),
	"Sat this decision out":                                            func(s story) bool { return !s.Group && s.has((*eventv1.Elector).GetRecused) },

	"Could vote, but the minutes do not say who voted":                 all(couldVote, namesNoVoter),
	"Was asked for an opinion and could vote, but no vote is recorded": all(asked, voteUnused),
	"Was heard and could vote, but no vote is recorded":                all(heard, voteUnused),
	"Could vote, but no vote is recorded":                              voteUnused,

	"Counts as present, but the minutes do not show that anyone was asked for objections": all(claimed, tookPart),
	"Gave the vote to someone of another side, without instructions":                      gaveVoteAway,
	"Took part in the vote, but under this rule that vote could never change the result":  all(voted, not(couldTurnResult)),
	"Took part in the vote on a request":                                                  all(voted, request),
	"Took part in the vote on a request or an opinion":                                    all(voted, request),
	"Was there when the group agreed on a request":                                        all(agreeing, tookPart, request),
	"Was there when the group agreed on a request or an opinion":                          all(agreeing, tookPart, request),
	"An objection was set aside by someone who had no right to do so":                     dismissed,
	"Took part in the decision, but it did not stand":                                     all(tookPart, reversed),
	"Took part in the decision, but it was blocked":                                       all(tookPart, blocked),

	"Was there when the group agreed, and could have stopped it": all(agreeing, not(claimed), tookPart, not(request)),
	"Only these people were at the meeting":                      func(s story) bool { return len(s.Members) == len(s.Participants) },
	"Was handed the decision, alone or with others":              stands(eventv1.Standing_STANDING_DELEGATED),
	"Took part in a vote that counted":                           all(voted, not(request)),
	"Took part in the vote, with the right to stop the proposal": all(voted, func(s story) bool { return s.has(s.mayVeto) }),
	"Took part in a vote that those in charge had promised to follow": func(s story) bool {
		return voted(s) && s.Decision.Charter.PrecommittedBy != ""
	},
	"Took part, through a proxy, in a vote that counted": func(s story) bool {
		return voted(s) && !request(s) && s.has(func(e *eventv1.Elector) bool { return e.Proxy != nil })
	},

	"The vote settled the matter":     all(voting, final, not(method(eventv1.Method_METHOD_CONSENT))),
	"The proposal passed":             final,
	"The group had the last word":     all(agreeing, final),
	"The minutes say that all agreed": claimed,
	"The proposal did not pass":       rejected,
	"A veto stopped the proposal":     all(rejected, vetoed),
	"The management decided":          byManagement,
	"Someone else decided":            all(elsewhere, not(byManagement)),
	"One person decided alone":        method(eventv1.Method_METHOD_SOLE),
	"The group was only told":         all(elsewhere, not(groupWasHeard)),

	"The last word is the management's":                         all(toManagement, not(answered)),
	"The last word is the management's, which said yes":         all(toManagement, saidYes, not(inPart)),
	"The last word is the management's, which said yes in part": all(toManagement, inPart),
	"The last word is the management's, which said no":          all(toManagement, answered, not(saidYes)),
	"The last word is the management's, which has answered":     all(toManagement, answered),
	"The last word is another body's":                           all(toOthers, not(answered)),
	"The last word is another body's, which said yes":           all(toOthers, saidYes, not(inPart)),
	"The last word is another body's, which said yes in part":   all(toOthers, inPart),
	"The last word is another body's, which said no":            all(toOthers, answered, not(saidYes)),
	"The last word is another body's, which has answered":       all(toOthers, answered),

	"The management or others later reversed the decision":             reversed,
	"The management or others later refused to carry out the decision": blocked,
	"The group later put another outcome in its place":                 step(eventv1.ActKind_ACT_KIND_REVERSED, (*eventv1.ActRecorded).GetByElectorate),
	"The group later called it off":                                    step(eventv1.ActKind_ACT_KIND_CALLED_OFF, nil),
	"The check of its legality ended with a no":                        all(needsCheck, answered, not(saidYes)),
	"The decision still needs a check of its legality":                 all(needsCheck, not(answered)),

	"the minutes are contested":                                     contested,
	"no rule was written down beforehand":                           lacksRule,
	"nothing was decided":                                           undecided,
	"it is not known who voted":                                     namesNoVoter,
	"the rule left the vote to others":                              all(voting, not(couldVote), stands(eventv1.Standing_STANDING_INFORMED)),
	"there was a right to vote, but no vote is recorded":            voteUnused,
	"the record does not say that objections were invited":          claimed,
	"the proxy had no instructions, and speaks for other people":    gaveVoteAway,
	"under this rule the vote could not change the result":          all(voted, not(couldTurnResult)),
	"the last word on the content was not the group's":              request,
	"the decision was for others to take":                           func(s story) bool { return request(s) || (elsewhere(s) && !(byManagement(s) && s.Who == "dir")) },
	"the objection was set aside by someone with no right to do so": dismissed,
	"the management or others changed or stopped the decision":      all(reversed, not(all(adopted, request, answered, not(saidYes)))),
	"there was a refusal to carry it out":                           blocked,
	"would have been decisive":                                      all(tookPart, not(claimed), not(denied), not(contested)),
}

// story is a record, and the person or side that a sentence is about.
type story struct {
	*role.Case
	role.Party
}

type claim func(story) bool

func all(claims ...claim) claim {
	return func(s story) bool { return !slices.ContainsFunc(claims, func(c claim) bool { return !c(s) }) }
}

func not(c claim) claim { return func(s story) bool { return !c(s) } }

func method(m eventv1.Method) claim {
	return func(s story) bool { return s.Decision.Charter.GetRule().GetMethod() == m }
}

func outcomeIs(o eventv1.Outcome) claim { return func(s story) bool { return s.Decision.Final() == o } }

func stands(standing eventv1.Standing) claim {
	return func(s story) bool { return s.has(func(e *eventv1.Elector) bool { return e.Standing == standing }) }
}

func step(kind eventv1.ActKind, matches func(*eventv1.ActRecorded) bool) claim {
	return func(s story) bool {
		return slices.ContainsFunc(s.Decision.Acts, func(a decision.Act) bool {
			return a.Kind == kind && (matches == nil || matches(a.ActRecorded))
		})
	}
}

var (
	elsewhere  = method(eventv1.Method_METHOD_ELSEWHERE)
	voting     = all(not(elsewhere), not(method(eventv1.Method_METHOD_AGREEMENT)), not(claimed))
	agreeing   = all(not(elsewhere), not(voting), not(denied), not(undecided))
	voted      = all(voting, tookPart)
	voteUnused = all(voting, couldVote, not(tookPart))

	adopted   = outcomeIs(eventv1.Outcome_OUTCOME_ADOPTED)
	rejected  = outcomeIs(eventv1.Outcome_OUTCOME_REJECTED)
	undecided = outcomeIs(eventv1.Outcome_OUTCOME_NO_DECISION)
	final     = all(adopted, not(request), not(reversed), not(blocked), not(method(eventv1.Method_METHOD_SOLE)))

	toOthers     = all(adopted, request, func(s story) bool { return s.Decision.Charter.ToOtherBody })
	toManagement = all(adopted, request, not(toOthers))
	answered     = step(eventv1.ActKind_ACT_KIND_FINAL_ACT, nil)
	saidYes      = step(eventv1.ActKind_ACT_KIND_FINAL_ACT, (*eventv1.ActRecorded).GetSameAsOutcome)
	inPart       = step(eventv1.ActKind_ACT_KIND_FINAL_ACT, (*eventv1.ActRecorded).GetInPart)
	blocked      = step(eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED, nil)
)

func (s story) electors() []*eventv1.Elector {
	return slices.Concat(s.Decision.Electors, decision.Unnamed(s.Decision.Unnamed()))
}

func (s story) includes(id string) bool { return slices.Contains(s.Members, id) }

func (s story) has(matches func(*eventv1.Elector) bool) bool {
	return slices.ContainsFunc(s.electors(), func(e *eventv1.Elector) bool { return s.includes(e.Participant) && matches(e) })
}

func (s story) mayVeto(e *eventv1.Elector) bool {
	return e.Standing == eventv1.Standing_STANDING_VETO || slices.Contains(s.Decision.Charter.Rule.Veto, e.Participant)
}

func hasVote(e *eventv1.Elector) bool {
	return !e.Recused && slices.Contains([]eventv1.Standing{
		eventv1.Standing_STANDING_BINDING_VOTE, eventv1.Standing_STANDING_CONSENT, eventv1.Standing_STANDING_VETO,
		eventv1.Standing_STANDING_DELEGATED,
	}, e.Standing)
}

func couldVote(s story) bool    { return s.has(hasVote) }
func contested(s story) bool    { return s.Decision.Disputed }
func lacksRule(s story) bool    { return s.Decision.Charter.GetRule() == nil }
func denied(s story) bool       { return s.Decision.AnswersCounted.GetAnswers().GetAnyDenied() }
func byManagement(s story) bool { return s.Decision.Charter.GetRule().GetByManagement() }

func needsCheck(s story) bool {
	return s.Decision.Charter.GetRatification() == eventv1.Ratification_RATIFICATION_LEGALITY
}

func request(s story) bool {
	return s.Decision.Charter.GetOnlyAdvises() || s.Decision.Charter.GetRatification() == eventv1.Ratification_RATIFICATION_MERIT
}

func namesNoVoter(s story) bool {
	return len(s.Decision.Ballots)+len(s.Decision.ReportedTotals().GetTookPart()) == 0
}

func claimed(s story) bool {
	return s.Decision.Claimed != 0 && !slices.ContainsFunc(s.Decision.Acts, func(a decision.Act) bool { return a.Objector != "" })
}

func heard(s story) bool {
	return slices.ContainsFunc(s.Contributions, func(c role.Contribution) bool { return s.includes(c.By) })
}

func asked(s story) bool {
	inSides := func(count *eventv1.ConstituencyCount) bool { return slices.Contains(s.Sits, count.Constituency) }
	return stands(eventv1.Standing_STANDING_CONSULTED)(s) || slices.ContainsFunc(s.Decision.Sources, func(source *eventv1.ConsultedSource) bool {
		return slices.ContainsFunc(source.Respondents, s.includes) || slices.ContainsFunc(source.Asked, inSides)
	})
}

func groupWasHeard(s story) bool {
	return slices.ContainsFunc(s.electors(), func(e *eventv1.Elector) bool { return e.Standing == eventv1.Standing_STANDING_CONSULTED })
}

func tookPart(s story) bool {
	totals := s.Decision.ReportedTotals()
	sum := totals.GetTotal().GetFor() + totals.GetTotal().GetAgainst() + totals.GetTotal().GetAbstain()
	presenceCounts := !voting(s) || namesNoVoter(s) && sum > 0
	return s.has(func(e *eventv1.Elector) bool {
		_, hasBallot := s.Decision.Ballots[e.Participant]
		objected := slices.ContainsFunc(s.Decision.Acts, func(a decision.Act) bool { return a.Objector == e.Participant })
		wasThere := presenceCounts && (e.Present || e.Proxy != nil)
		return hasVote(e) && (hasBallot || objected || wasThere || slices.Contains(totals.GetTookPart(), e.Participant))
	})
}

func gaveVoteAway(s story) bool {
	return s.has(func(e *eventv1.Elector) bool {
		return e.Proxy != nil && !e.Proxy.Instructed && s.Decision.ElectorOf(e.Proxy.To).GetConstituency() != e.Constituency
	})
}

// couldTurnResult counts again with all of the party's yeses and noes for, and then against.
func couldTurnResult(s story) bool {
	if len(s.Decision.Options) > 0 {
		return false // TestInvariantsHoldAmongOptions removes such voters
	}

	// R8 misses the power that an abstention gives under this rule (docs/rules/roles.md, "Power in R8").
	rule := s.Decision.Charter.GetRule()
	if rule.GetBase() == eventv1.Base_BASE_MEMBERS && rule.GetTie() == eventv1.Tie_TIE_CHAIR && s.Decision.Tally.GetAbstain() > 0 {
		return false
	}

	poll := s.Decision.Poll()
	passesWith := func(theirs eventv1.Choice) bool {
		return poll.Outcome(func(i int) eventv1.Choice {
			id := poll.Voters[i].Participant
			choice := s.Decision.Choice(id)
			if s.includes(id) && (choice == eventv1.Choice_CHOICE_FOR || choice == eventv1.Choice_CHOICE_AGAINST) {
				return theirs
			}
			return choice
		}).Outcome == eventv1.Outcome_OUTCOME_ADOPTED
	}
	return passesWith(eventv1.Choice_CHOICE_FOR) != passesWith(eventv1.Choice_CHOICE_AGAINST)
}

func vetoed(s story) bool {
	return slices.ContainsFunc(s.electors(), func(e *eventv1.Elector) bool {
		return s.mayVeto(e) && s.Decision.Choice(e.Participant) == eventv1.Choice_CHOICE_AGAINST
	})
}

func dismissed(s story) bool {
	return step(eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED, func(a *eventv1.ActRecorded) bool {
		return s.includes(a.Objector) && !a.AllowedByRule && !a.ByElectorate
	})(s)
}

func reversed(s story) bool {
	return step(eventv1.ActKind_ACT_KIND_REVERSED, func(a *eventv1.ActRecorded) bool { return !a.ByElectorate })(s) ||
		step(eventv1.ActKind_ACT_KIND_FINAL_ACT, func(a *eventv1.ActRecorded) bool { return !a.SameAsOutcome })(s)
}

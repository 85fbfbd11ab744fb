package minutesfile

import (
	"cmp"
	"time"
)

// This file has the object codecs (see keys.go) of a decision and its parts: charter, rule, quorum, electorate, tallies
// and acts. JSON emits the keys in the order of the codecs.

var decisionCodec = objectCodec[Decision]{
	name: "decision",
	fields: []fieldCodec[Decision]{
		idField("id", func(d *Decision) *string { return &d.ID }).asRequired(),
		textField("question", func(d *Decision) *string { return &d.Question }),
		boolField("member_request", false, func(d *Decision) *bool { return &d.MemberRequest }),
		idField("asked_by", func(d *Decision) *string { return &d.AskedBy }),
		decisionSourcesField,
		listField("options", &optionCodec, func(d *Decision) *[]Option { return &d.Options }),
		listField("amendments", &amendmentCodec, func(d *Decision) *[]Amendment { return &d.Amendments }),
		objectField("charter", &charterCodec, func(d *Decision) **Charter { return &d.Charter }),
		listField("electorate", &electorCodec, func(d *Decision) *[]Elector { return &d.Electorate }),
		headCountField("present_count", func(d *Decision) **HeadCount { return &d.PresentCount }),
		objectField("tally", &tallyCodec, func(d *Decision) **Tally { return &d.Tally }),
		constituencyMapField("tally_by_constituency", &tallyCodec,
			func(d *Decision) *map[Constituency]Tally { return &d.TallyByConstituency },
			tallyCodec.read, func(t Tally) *node { return tallyCodec.write(&t) }),
		boolField("claimed_consensus", false, func(d *Decision) *bool { return &d.ClaimedConsensus }),
		enumField("claimed_outcome", consensusOutcomes, "", func(d *Decision) *Outcome { return &d.ClaimedOutcome }),
		enumField("stated_outcome", statedOutcomes, "", func(d *Decision) *Outcome { return &d.StatedOutcome }),
		objectField("lot", &lotCodec, func(d *Decision) **Lot { return &d.Lot }),
		listField("acts", &actCodec, func(d *Decision) *[]Act { return &d.Acts }),
		listField("disputes", &disputeCodec, func(d *Decision) *[]Dispute { return &d.Disputes }),
		textsField("corrected_because", func(d *Decision) *[]string { return &d.CorrectedBecause }),
	},
	afterRead: func(_ *reader, n *node, d *Decision) { d.completeMemberRequest(n) },
}

// constituencyMapField returns the codec for a YAML key whose value is a map keyed by constituency (stakeholder group).
// fieldAddr returns the address of the map within a T. read and write convert one map value. If the map's values are
// objects, child is their codec; otherwise child is nil.
func constituencyMapField[T, V any](
	key string, child anyObjectCodec, fieldAddr func(*T) *map[Constituency]V,
	read func(*reader, *node) V, write func(V) *node,
) fieldCodec[T] {
	return fieldCodec[T]{
		key: key, child: child,
		read: func(r *reader, n *node, into *T) {
			if n.kind != objectNode {
				r.reportBadType(n, "minutes/expects-object")
				return
			}

			values := map[Constituency]V{}
			for _, entry := range n.children {
				if entry.kind == nullNode {
					r.reportInvalid(entry, "minutes/nothing-written", "key", shorten(entry.key))
					continue
				}
				code := r.checkConstituency(entry, entry.key)
				if code != "" && entry.kind != unreadableNode {
					values[Constituency(code)] = read(r, entry)
				}
			}

			if len(values) > 0 {
				*fieldAddr(into) = values
			}
		},
		write: func(from *T) *node {
			if len(*fieldAddr(from)) == 0 {
				return nil
			}
			return newMapNode(*fieldAddr(from), write)
		},
	}
}

var charterCodec = objectCodec[Charter]{
	name:     "charter",
	defaults: Charter{Ratification: DefaultRatification},
	fields: []fieldCodec[Charter]{
		objectField("rule", &ruleCodec, func(c *Charter) **Rule { return &c.Rule }),
		enumField("ratification", ratifications, DefaultRatification,
			func(c *Charter) *Ratification { return &c.Ratification }),
		textField("ratifier", func(c *Charter) *string { return &c.Ratifier }),
		idField("confirmer", func(c *Charter) *string { return &c.Confirmer }),
		numberField("confirm_within_days", 1, 0, func(c *Charter) *int64 { return &c.ConfirmWithinDays }),
		boolField("confirm_from_sending", false, func(c *Charter) *bool { return &c.ConfirmFromSending }),
		boolField("secret", false, func(c *Charter) *bool { return &c.Secret }),
		idField("precommitted_by", func(c *Charter) *string { return &c.PrecommittedBy }),
		enumField("electorate", electorateRules, "", func(c *Charter) *ElectorateRule { return &c.Electorate }),
		boolField("only_advises", false, func(c *Charter) *bool { return &c.OnlyAdvises }),
		boolField("to_other_body", false, func(c *Charter) *bool { return &c.ToOtherBody }),
		boolField("open_question", false, func(c *Charter) *bool { return &c.OpenQuestion }),
		followedField(),
		enumField("matter", matters, "", func(c *Charter) *Matter { return &c.Matter }),
	},
}

var ruleCodec = objectCodec[Rule]{
	name: "rule", beforeRead: flattenMethod,
	fields: []fieldCodec[Rule]{
		enumField("method", methods, "", func(r *Rule) *Method { return &r.Method }).asRequired(),
		thresholdField("threshold", func(r *Rule) *Threshold { return &r.Threshold },
			func(r *Rule) Threshold { return ruleDefaults(*r).Threshold }),
		ruleEnumField("base", bases,
			func(r *Rule) *Base { return &r.Base }, func(r *Rule) Base { return ruleDefaults(*r).Base }),
		ruleEnumField("tie", tieValues,
			func(r *Rule) *Tie { return &r.Tie }, func(r *Rule) Tie { return ruleDefaults(*r).Tie }),
		idField("chair", func(r *Rule) *string { return &r.Chair }),
		idField("holder", func(r *Rule) *string { return &r.Holder }),
		listField("constituencies", &constituencyRuleCodec,
			func(r *Rule) *[]ConstituencyRule { return &r.Constituencies }),
		objectField("quorum", &quorumCodec, func(r *Rule) **Quorum { return &r.Quorum }),
		codesField("veto", nil, readID, func(r *Rule) *[]string { return &r.Veto }),
		codesField("requires_for", nil, readID, func(r *Rule) *[]string { return &r.RequiresFor }),
		numberField("min_members_for", 1, 0, func(r *Rule) *int64 { return &r.MinMembersFor }),
		codesField("requires", nil, readConstituency, func(r *Rule) *[]Constituency { return &r.Requires }),
		fractionField("min_support", func(r *Rule) *Fraction { return &r.MinSupport }),
		numberField("dots", 1, 0, func(r *Rule) *int64 { return &r.Dots }),
		numberField("most", 1, 0, func(r *Rule) *int64 { return &r.Most }),
		enumField("count", countingMethods, "", func(r *Rule) *Counting { return &r.Count }),
		numberField("places", 1, 0, func(r *Rule) *int64 { return &r.Places }),
		objectField("second_call", &secondCallCodec, func(r *Rule) **SecondCall { return &r.SecondCall }),
		enumField("call", repeatVoteMarkers, "", func(r *Rule) *Call { return &r.Call }),
		boolField("by_management", false, func(r *Rule) *bool { return &r.ByManagement }),
	},
	afterRead: func(_ *reader, _ *node, r *Rule) {
		defaults := ruleDefaults(*r)
		if r.Threshold.Kind == ThresholdUnstated {
			r.Threshold = defaults.Threshold
		}
		r.Base = cmp.Or(r.Base, defaults.Base)
		r.Tie = cmp.Or(r.Tie, defaults.Tie)
		if r.Method == MethodDots && r.Most == 0 {
			r.Most = r.Dots
		}
	},
}

// ruleDefaults returns the defaults for the voting method of r: the threshold, its denominator (Base) and the
// tie-break. It leaves a field empty if the method has no default for it.
func ruleDefaults(r Rule) Rule {
	switch r.Method {
	case MethodMajority:
		return Rule{Threshold: Majority, Base: DefaultBase, Tie: DefaultTie}
	case MethodUnanimity:
		return Rule{Base: DefaultBase}
	case MethodConstituencies:
		if r.Threshold.Kind == ThresholdUnstated { // without an overall threshold, no denominator is needed
			return Rule{Tie: DefaultTie}
		}
		return Rule{Base: DefaultBase, Tie: DefaultTie}
	case MethodOne, MethodApproval, MethodDots, MethodRanked:
		return Rule{Tie: TieDefer}
	case MethodConsent, MethodConsensus, MethodSole, MethodAgreement, MethodElsewhere:
	}

	return Rule{}
}

func fractionField[T any](key string, fieldAddr func(*T) *Fraction) fieldCodec[T] {
	return valueField(key, Fraction{}, fieldAddr, readFraction,
		func(f Fraction) *node { return newTextNode(f.String()) })
}

func readFraction(r *reader, n *node) Fraction {
	f, ok := parseFraction(n.value)
	if n.kind != textNode || !ok {
		r.reportBadType(n, "minutes/fraction")
		return Fraction{}
	}
	return f
}

func thresholdField[T any](key string, fieldAddr func(*T) *Threshold, defaultValue func(*T) Threshold) fieldCodec[T] {
	return fieldCodec[T]{
		key:  key,
		read: func(r *reader, n *node, into *T) { *fieldAddr(into) = r.readThreshold(n) },
		write: func(from *T) *node {
			threshold := *fieldAddr(from)
			switch {
			case threshold == defaultValue(from) || threshold.Kind == ThresholdUnstated:
				return nil
			case threshold.Kind == ThresholdVotes:
				return newNumberNode(threshold.Votes)
			default:
				return newTextNode(threshold.String())
			}
		},
	}
}

func (r *reader) readThreshold(n *node) Threshold {
	if n.kind == numberNode {
		if votes := r.readWholeNumber(n, 1); votes > 0 {
			return Threshold{Kind: ThresholdVotes, Votes: votes}
		}
		return Threshold{}
	}

	if n.kind == textNode && n.value == majorityWord {
		return Majority
	}
	if fraction, ok := parseFraction(n.value); ok && n.kind == textNode {
		return Threshold{Kind: ThresholdFraction, Fraction: fraction}
	}

	r.reportBadType(n, "minutes/threshold")
	return Threshold{}
}

// ruleEnumField returns the codec for an enumeration in a voting rule. fieldAddr returns its address within the Rule.
// Writing omits the key if its value equals defaultValue(rule). Reading leaves defaults to ruleCodec.afterRead.
func ruleEnumField[W ~string](
	key string, values []W, fieldAddr func(*Rule) *W, defaultValue func(*Rule) W,
) fieldCodec[Rule] {
	codec := enumField(key, values, "", fieldAddr)
	codec.write = func(from *Rule) *node {
		withDefault := enumField(key, values, defaultValue(from), fieldAddr)
		return withDefault.write(from)
	}
	return codec
}

var constituencyRuleCodec = objectCodec[ConstituencyRule]{
	name: "constituency_rule", inline: true,
	defaults: ConstituencyRule{Threshold: Majority, Base: DefaultBase},
	fields: []fieldCodec[ConstituencyRule]{
		codesField("of", nil, readConstituency, func(c *ConstituencyRule) *[]Constituency {
			return &c.Of
		}).asRequired().withEmptyList(),
		thresholdField("threshold", func(c *ConstituencyRule) *Threshold { return &c.Threshold },
			func(*ConstituencyRule) Threshold { return Majority }),
		enumField("base", bases, DefaultBase, func(c *ConstituencyRule) *Base { return &c.Base }),
		numberField("min_present", 1, 0, func(c *ConstituencyRule) *int64 { return &c.MinPresent }),
	},
}

var quorumCodec = objectCodec[Quorum]{
	name: "quorum", inline: true,
	fields: []fieldCodec[Quorum]{
		fractionField("fraction", func(q *Quorum) *Fraction { return &q.Fraction }),
		numberField("count", 1, 0, func(q *Quorum) *int64 { return &q.Count }),
		constituencyMapField("constituencies", nil, func(q *Quorum) *map[Constituency]int64 { return &q.Constituencies },
			numberReader(1), newNumberNode),
		boolField("by_weight", false, func(q *Quorum) *bool { return &q.ByWeight }),
	},
}

var secondCallCodec = objectCodec[SecondCall]{
	name: "second_call", inline: true,
	fields: []fieldCodec[SecondCall]{
		objectField("quorum", &quorumCodec, func(s *SecondCall) **Quorum { return &s.Quorum }),
		numberField("after_minutes", 1, 0, func(s *SecondCall) *int64 { return &s.AfterMinutes }),
	},
}

var electorCodec = objectCodec[Elector]{
	name: "elector", inline: true,
	defaults: Elector{Standing: DefaultStanding, Weight: DefaultWeight, Present: DefaultPresent},
	fields: []fieldCodec[Elector]{
		idField("participant", func(e *Elector) *string { return &e.Participant }).asRequired(),
		enumField("standing", votingRightLevels, DefaultStanding, func(e *Elector) *Standing { return &e.Standing }),
		numberField("weight", 1, DefaultWeight, func(e *Elector) *int64 { return &e.Weight }),
		idField("mandate", func(e *Elector) *string { return &e.Mandate }),
		objectField("proxy", &proxyCodec, func(e *Elector) **Proxy { return &e.Proxy }),
		enumField("ballot", choiceValues, "", func(e *Elector) *Choice { return &e.Ballot }),
		boolField("present", DefaultPresent, func(e *Elector) *bool { return &e.Present }),
		boolField("recused", false, func(e *Elector) *bool { return &e.Recused }),
		boolField("side_hidden", false, func(e *Elector) *bool { return &e.SideHidden }),
		enumField("advice", choiceValues, "", func(e *Elector) *Choice { return &e.Advice }),
		boolField("cast", false, func(e *Elector) *bool { return &e.Cast }),
		enumField("ballot_by", ballotByValues, "", func(e *Elector) *BallotBy { return &e.BallotBy }),
		boolField("late", false, func(e *Elector) *bool { return &e.Late }),
		boolField("left", false, func(e *Elector) *bool { return &e.Left }),
		optionalField("choices", func(e *Elector) **Choices { return &e.Choices }, readChoices, choicesNode),
		optionalField("ranking", func(e *Elector) **Ranking { return &e.Ranking }, readRanking, rankingNode),
	},
}

var proxyCodec = objectCodec[Proxy]{
	name: "proxy", inline: true,
	fields: []fieldCodec[Proxy]{
		idField("to", func(p *Proxy) *string { return &p.To }).asRequired(),
		boolField("instructed", false, func(p *Proxy) *bool { return &p.Instructed }),
	},
}

// noDefault is passed as the default value of a number field that must always be written. JSON omits a field that
// equals its default, and no valid number equals -1.
const noDefault = -1

var tallyCodec = objectCodec[Tally]{
	name: "tally", inline: true,
	fields: []fieldCodec[Tally]{
		numberField("for", 0, noDefault, func(t *Tally) *int64 { return &t.For }),
		numberField("against", 0, noDefault, func(t *Tally) *int64 { return &t.Against }),
		numberField("abstain", 0, 0, func(t *Tally) *int64 { return &t.Abstain }),
		boolField("abstain_unknown", false, func(t *Tally) *bool { return &t.AbstainUnknown }),
	},
}

var actCodec = objectCodec[Act]{
	name: "act", inline: true,
	fields: []fieldCodec[Act]{
		enumField("kind", actKinds, "", func(a *Act) *ActKind { return &a.Kind }).asRequired(),
		idField("by", func(a *Act) *string { return &a.By }),
		idField("objector", func(a *Act) *string { return &a.Objector }),
		boolField("allowed_by_rule", false, func(a *Act) *bool { return &a.AllowedByRule }),
		optionalField("same_as_outcome", func(a *Act) **bool { return &a.SameAsOutcome },
			readBool, func(same *bool) *node { return newBoolNode(*same) }),
		boolField("in_part", false, func(a *Act) *bool { return &a.InPart }),
		idField("owner", func(a *Act) *string { return &a.Owner }),
		deadlineField("due", func(a *Act) *Deadline { return &a.Due }),
		dayOrTimeField("at", func(a *Act) (*time.Time, *bool) { return &a.At, &a.WholeDay }),
		textField("reason", func(a *Act) *string { return &a.Reason }),
		boolField("from_tasks", false, func(a *Act) *bool { return &a.FromTasks }),
		dateTimeField("written_at", func(a *Act) *time.Time { return &a.WrittenAt }),
	},
}

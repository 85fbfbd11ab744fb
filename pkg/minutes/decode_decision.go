package minutes

import (
	"cmp"
	"time"
)

// This file has the key tables (see keys.go) of a decision and its parts: charter, rule, quorum, electorate, tallies
// and acts. Write emits the keys in the order of the tables.

var decisionKeyTable = object[Decision]{
	name: "decision",
	fields: []field[Decision]{
		idField("id", func(d *Decision) *string { return &d.ID }).asRequired(),
		textField("question", func(d *Decision) *string { return &d.Question }),
		decisionSourcesField,
		listField("options", &optionKeyTable, func(d *Decision) *[]Option { return &d.Options }),
		listField("amendments", &amendmentKeyTable, func(d *Decision) *[]Amendment { return &d.Amendments }),
		objectField("charter", &charterKeyTable, func(d *Decision) **Charter { return &d.Charter }),
		listField("electorate", &electorKeyTable, func(d *Decision) *[]Elector { return &d.Electorate }),
		headCountField("present_count", func(d *Decision) **HeadCount { return &d.PresentCount }),
		objectField("tally", &tallyKeyTable, func(d *Decision) **Tally { return &d.Tally }),
		constituencyMapField("tally_by_constituency", &tallyKeyTable,
			func(d *Decision) *map[Constituency]Tally { return &d.TallyByConstituency },
			tallyKeyTable.read, func(t Tally) *node { return tallyKeyTable.write(&t) }),
		boolField("claimed_consensus", false, func(d *Decision) *bool { return &d.ClaimedConsensus }),
		enumField("claimed_outcome", claimedOutcomes, "", func(d *Decision) *Outcome { return &d.ClaimedOutcome }),
		enumField("stated_outcome", statedOutcomes, "", func(d *Decision) *Outcome { return &d.StatedOutcome }),
		objectField("lot", &lotKeyTable, func(d *Decision) **Lot { return &d.Lot }),
		listField("acts", &actKeyTable, func(d *Decision) *[]Act { return &d.Acts }),
		listField("disputes", &disputeKeyTable, func(d *Decision) *[]Dispute { return &d.Disputes }),
		textsField("corrected_because", func(d *Decision) *[]string { return &d.CorrectedBecause }),
	},
}

// constituencyMapField returns the field (the reader and writer of one key) for a map that is keyed by constituency
// (stakeholder group). child describes the keys of the map's values, and is nil if the values are not objects.
func constituencyMapField[T, V any](
	key string, child keyTable, locate func(*T) *map[Constituency]V, read func(*reader, *node) V, write func(V) *node,
) field[T] {
	return field[T]{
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
				code := r.checkConstituency(entry, entry.key) // "" if invalid
				if code != "" && entry.kind != unreadableNode {
					values[Constituency(code)] = read(r, entry)
				}
			}

			if len(values) > 0 {
				*locate(into) = values
			}
		},
		write: func(from *T) *node {
			if len(*locate(from)) == 0 {
				return nil
			}
			return newMapNode(*locate(from), write)
		},
	}
}

var charterKeyTable = object[Charter]{
	name:     "charter",
	defaults: Charter{Ratification: DefaultRatification},
	fields: []field[Charter]{
		objectField("rule", &ruleKeyTable, func(c *Charter) **Rule { return &c.Rule }),
		enumField("ratification", ratifications, DefaultRatification,
			func(c *Charter) *Ratification { return &c.Ratification }),
		textField("ratifier", func(c *Charter) *string { return &c.Ratifier }),
		idField("confirmer", func(c *Charter) *string { return &c.Confirmer }),
		numberField("confirm_within_days", 1, 0, func(c *Charter) *int64 { return &c.ConfirmWithinDays }),
		boolField("secret", false, func(c *Charter) *bool { return &c.Secret }),
		idField("precommitted_by", func(c *Charter) *string { return &c.PrecommittedBy }),
		enumField("electorate", electorateRules, "", func(c *Charter) *ElectorateRule { return &c.Electorate }),
	},
}

var ruleKeyTable = object[Rule]{
	name: "rule", beforeRead: flattenMethod,
	fields: []field[Rule]{
		enumField("method", methods, "", func(r *Rule) *Method { return &r.Method }).asRequired(),
		thresholdField("threshold", func(r *Rule) *Threshold { return &r.Threshold },
			func(r *Rule) Threshold { return ruleDefaults(*r).Threshold }),
		ruleEnumField("base", bases,
			func(r *Rule) *Base { return &r.Base }, func(r *Rule) Base { return ruleDefaults(*r).Base }),
		ruleEnumField("tie", tieValues,
			func(r *Rule) *Tie { return &r.Tie }, func(r *Rule) Tie { return ruleDefaults(*r).Tie }),
		idField("chair", func(r *Rule) *string { return &r.Chair }),
		idField("holder", func(r *Rule) *string { return &r.Holder }),
		listField("constituencies", &constituencyRuleKeyTable,
			func(r *Rule) *[]ConstituencyRule { return &r.Constituencies }),
		objectField("quorum", &quorumKeyTable, func(r *Rule) **Quorum { return &r.Quorum }),
		codesField("veto", nil, readID, func(r *Rule) *[]string { return &r.Veto }),
		codesField("requires_for", nil, readID, func(r *Rule) *[]string { return &r.RequiresFor }),
		numberField("min_members_for", 1, 0, func(r *Rule) *int64 { return &r.MinMembersFor }),
		codesField("requires", nil, readConstituency, func(r *Rule) *[]Constituency { return &r.Requires }),
		fractionField("min_support", func(r *Rule) *Fraction { return &r.MinSupport }),
		numberField("dots", 1, 0, func(r *Rule) *int64 { return &r.Dots }),
		numberField("most", 1, 0, func(r *Rule) *int64 { return &r.Most }),
		enumField("count", countingMethods, "", func(r *Rule) *Counting { return &r.Count }),
		numberField("places", 1, 0, func(r *Rule) *int64 { return &r.Places }),
		objectField("second_call", &secondCallKeyTable, func(r *Rule) **SecondCall { return &r.SecondCall }),
		enumField("call", callValues, "", func(r *Rule) *Call { return &r.Call }),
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
	case MethodOne, MethodApproval, MethodDots, MethodRanked: // choices among several options
		return Rule{Tie: TieDefer}
	case MethodConsent, MethodConsensus, MethodSole: // no defaults
	}

	return Rule{}
}

// fractionField returns a field for a fraction such as "2/3".
func fractionField[T any](key string, locate func(*T) *Fraction) field[T] {
	return valueField(key, Fraction{}, locate, readFraction, func(f Fraction) *node { return newTextNode(f.String()) })
}

// readFraction reads a fraction such as "2/3". It reports any other value and returns the zero Fraction.
func readFraction(r *reader, n *node) Fraction {
	f, ok := parseFraction(n.value)
	if n.kind != textNode || !ok {
		r.reportBadType(n, "minutes/fraction")
		return Fraction{}
	}
	return f
}

// thresholdField returns a field for a voting threshold. The field is not written if it equals the result of
// defaultValue.
func thresholdField[T any](key string, locate func(*T) *Threshold, defaultValue func(*T) Threshold) field[T] {
	return field[T]{
		key:  key,
		read: func(r *reader, n *node, into *T) { *locate(into) = r.readThreshold(n) },
		write: func(from *T) *node {
			threshold := *locate(from)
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

// readThreshold reads a voting threshold: a number of votes, the word "majority" or a fraction. It reports any other
// value and returns the zero Threshold.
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

// ruleEnumField is like enumField, but computes the default value from the other fields of the voting rule.
func ruleEnumField[W ~string](key string, values []W, locate func(*Rule) *W, defaultValue func(*Rule) W) field[Rule] {
	f := enumField(key, values, "", locate)
	f.write = func(from *Rule) *node {
		withDefault := enumField(key, values, defaultValue(from), locate)
		return withDefault.write(from)
	}
	return f
}

var constituencyRuleKeyTable = object[ConstituencyRule]{
	name: "constituency_rule", inline: true,
	defaults: ConstituencyRule{Threshold: Majority, Base: DefaultBase},
	fields: []field[ConstituencyRule]{
		codesField("of", nil, readConstituency, func(c *ConstituencyRule) *[]Constituency {
			return &c.Of
		}).asRequired().withEmptyList(),
		thresholdField("threshold", func(c *ConstituencyRule) *Threshold { return &c.Threshold },
			func(*ConstituencyRule) Threshold { return Majority }),
		enumField("base", bases, DefaultBase, func(c *ConstituencyRule) *Base { return &c.Base }),
		numberField("min_present", 1, 0, func(c *ConstituencyRule) *int64 { return &c.MinPresent }),
	},
}

var quorumKeyTable = object[Quorum]{
	name: "quorum", inline: true,
	fields: []field[Quorum]{
		fractionField("fraction", func(q *Quorum) *Fraction { return &q.Fraction }),
		numberField("count", 1, 0, func(q *Quorum) *int64 { return &q.Count }),
		constituencyMapField("constituencies", nil, func(q *Quorum) *map[Constituency]int64 { return &q.Constituencies },
			numberReader(1), newNumberNode),
		boolField("by_weight", false, func(q *Quorum) *bool { return &q.ByWeight }),
	},
}

var secondCallKeyTable = object[SecondCall]{
	name: "second_call", inline: true,
	fields: []field[SecondCall]{
		objectField("quorum", &quorumKeyTable, func(s *SecondCall) **Quorum { return &s.Quorum }),
		numberField("after_minutes", 1, 0, func(s *SecondCall) *int64 { return &s.AfterMinutes }),
	},
}

var electorKeyTable = object[Elector]{
	name: "elector", inline: true,
	defaults: Elector{Standing: DefaultStanding, Weight: DefaultWeight, Present: DefaultPresent},
	fields: []field[Elector]{
		idField("participant", func(e *Elector) *string { return &e.Participant }).asRequired(),
		enumField("standing", standings, DefaultStanding, func(e *Elector) *Standing { return &e.Standing }),
		numberField("weight", 1, DefaultWeight, func(e *Elector) *int64 { return &e.Weight }),
		idField("mandate", func(e *Elector) *string { return &e.Mandate }),
		objectField("proxy", &proxyKeyTable, func(e *Elector) **Proxy { return &e.Proxy }),
		enumField("ballot", choiceValues, "", func(e *Elector) *Choice { return &e.Ballot }),
		boolField("present", DefaultPresent, func(e *Elector) *bool { return &e.Present }),
		boolField("recused", false, func(e *Elector) *bool { return &e.Recused }),
		enumField("advice", choiceValues, "", func(e *Elector) *Choice { return &e.Advice }),
		boolField("cast", false, func(e *Elector) *bool { return &e.Cast }),
		enumField("ballot_by", ballotByValues, "", func(e *Elector) *BallotBy { return &e.BallotBy }),
		boolField("late", false, func(e *Elector) *bool { return &e.Late }),
		boolField("left", false, func(e *Elector) *bool { return &e.Left }),
		optionalField("choices", func(e *Elector) **Choices { return &e.Choices }, readChoices, choicesNode),
		optionalField("ranking", func(e *Elector) **Ranking { return &e.Ranking }, readRanking, rankingNode),
	},
}

var proxyKeyTable = object[Proxy]{
	name: "proxy", inline: true,
	fields: []field[Proxy]{
		idField("to", func(p *Proxy) *string { return &p.To }).asRequired(),
		boolField("instructed", false, func(p *Proxy) *bool { return &p.Instructed }),
	},
}

// noDefault is passed as the default value of a number field that must always be written. Write omits a field that
// equals its default, and no valid number equals -1.
const noDefault = -1

var tallyKeyTable = object[Tally]{
	name: "tally", inline: true,
	fields: []field[Tally]{
		numberField("for", 0, noDefault, func(t *Tally) *int64 { return &t.For }),
		numberField("against", 0, noDefault, func(t *Tally) *int64 { return &t.Against }),
		numberField("abstain", 0, 0, func(t *Tally) *int64 { return &t.Abstain }),
		boolField("abstain_unknown", false, func(t *Tally) *bool { return &t.AbstainUnknown }),
	},
}

var actKeyTable = object[Act]{
	name: "act", inline: true,
	fields: []field[Act]{
		enumField("kind", actKinds, "", func(a *Act) *ActKind { return &a.Kind }).asRequired(),
		idField("by", func(a *Act) *string { return &a.By }),
		idField("objector", func(a *Act) *string { return &a.Objector }),
		boolField("allowed_by_rule", false, func(a *Act) *bool { return &a.AllowedByRule }),
		optionalField("same_as_outcome", func(a *Act) **bool { return &a.SameAsOutcome },
			readBool, func(same *bool) *node { return newBoolNode(*same) }),
		idField("owner", func(a *Act) *string { return &a.Owner }),
		deadlineField("due", func(a *Act) *Deadline { return &a.Due }),
		dayOrTimeField("at", func(a *Act) (*time.Time, *bool) { return &a.At, &a.WholeDay }),
		textField("reason", func(a *Act) *string { return &a.Reason }),
	},
}

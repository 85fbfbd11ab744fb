package minutesdraft

import (
	"slices"
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file reads what a sentence says about the result of a proposal. It does not judge who decided, or when: a person
// says that.

// verbUse is one deciding verb in a sentence, with what the words before it add.
type verbUse struct {
	verb
	isNegated    bool
	hasAuxiliary bool // "è approvato", as opposed to the adjective in "progetto approvato"
}

var (
	// ambiguousNouns are verb forms that can also be nouns: "la delibera", "Nomina del segretario".
	ambiguousNouns = newWordSet("delibera nomina ratifica scelta scelte")
	// particles give a verb another meaning: "carried out", "si passa al".
	particles = newWordSet("out on over forward away around to al alla all ai a ad")

	// refuseOrDelayWords show that a motion refuses or delays something, as in "approved the postponement".
	refuseOrDelayWords = newWordSet("rinvio rinviare rimandare riparlarne ritiro rigetto diniego respingere rigettare",
		"postpone defer postponement deferral deny reject decline refuse withdraw tabled deferred postponed")

	// openResultPattern matches the words which show that a proposal was neither adopted nor rejected.
	openResultPattern = lazy(`(?i)\b(?:n[éè]\s|ne'\s|neither\b|nor\b|numero legale|quorum|(?:in)?quorate|non ancora|not yet)`)
	// nearUnanimityPattern matches "quasi all'unanimità" and "not unanimously".
	nearUnanimityPattern = lazy(`(?i)\b(?:quasi|pressoché|non|senza|almost|nearly|not)\W+(?:(?:all|l|è)\W+)?unanim`)
)

func findVerbs(p phrase) (uses []verbUse) {
	hasProposal := proposalNouns.anyIn(p.words) || claimsUnanimity(p) || !parseTotals(p).isEmpty()

	for i, word := range p.words {
		found, ok := verbs[word]
		before, after := p.at(i-1), p.at(i+1)
		isNoun := ambiguousNouns[word] && (articles[before] || prepositions[before] || (i == 0 && after != "di"))
		hasParticle := particles[after] && p.at(i+2) != "unanimità"
		hasOtherMeaning := found.class == ambiguousVerb && (hasParticle || !hasProposal)
		if !ok || isNoun || hasOtherMeaning || found.form == infinitive {
			continue
		}

		use := verbUse{verb: found}
		for start := i - 1; auxiliaries[p.at(start)] || verbModifiers[p.at(start)]; start-- {
			use.hasAuxiliary = use.hasAuxiliary || auxiliaries[p.at(start)]
			use.isNegated = use.isNegated || p.at(start) == "non" || p.at(start) == "not"
		}
		uses = append(uses, use)
	}

	return uses
}

// statesResult reports whether a text states a decision or a vote. Such a text cannot be a title.
func statesResult(text string) bool {
	p := newPhrase(text)
	totals := parseTotals(p)
	needsNoAuxiliary := !totals.isEmpty() || claimsUnanimity(p) || !mentionsTopic(p)
	isStatement := func(use verbUse) bool {
		isFinite := use.form == presentTense || (use.form == englishPast && groupNouns.anyIn(p.words))
		return isFinite || use.hasAuxiliary || needsNoAuxiliary
	}

	hasLabel := decisionLabels[p.at(0)] && p.at(1) == ":" && len(p.words) > 2
	return totals.isVote() || hasLabel || everyoneAgrees(p) || slices.ContainsFunc(findVerbs(p), isStatement)
}

func isDecisionLabel(text string) bool { return decisionLabels[foldedKey(text)] }

// readOutcome returns the outcome that a decision's words state, which is unspecified if they state none. isClear is
// false if the words can be read in two ways.
func readOutcome(p phrase) (outcome eventv1.Outcome, isClear bool) {
	stated, decides := statedOutcomes(p)
	switch {
	case len(stated) > 1:
		return eventv1.Outcome_OUTCOME_UNSPECIFIED, false
	case len(stated) == 1:
		outcome = stated[0]
	case decides || claimsUnanimity(p):
		outcome = adopted
	}

	adoptsRefusalOrDelay := outcome == adopted && (refuseOrDelayWords.anyIn(p.words) || p.hasAny("to table"))
	mayOnlyLackUnanimity := outcome == rejected && p.hasAny("ma", "bensì", "but") // "not unanimously, but by majority"
	hasLimitedUnanimity := claimsUnanimity(p) && limitsUnanimity(p)
	isUnclear := adoptsRefusalOrDelay || mayOnlyLackUnanimity || hasLimitedUnanimity || openResultPattern().MatchString(p.text)
	return outcome, !isUnclear
}

// statedOutcomes returns the different outcomes that the words state. decides is set if a verb such as "decided" occurs,
// which gives an outcome only where no other verb does.
func statedOutcomes(p phrase) (stated []eventv1.Outcome, decides bool) {
	for _, use := range findVerbs(p) {
		switch {
		case use.class == decideToVerb && use.isNegated:
			stated = append(stated, postponed)
		case use.class == decideToVerb:
			decides = true
		case !use.isNegated:
			stated = append(stated, use.outcome)
		case use.outcome == adopted:
			stated = append(stated, rejected)
		}
	}

	if p.hasAny("di rinviare", "di rimandare", "di soprassedere", "to defer", "to postpone") {
		stated = append(stated, postponed)
	}
	if p.hasAny("parere favorevole", "parere positivo") {
		decides = true
	}
	if p.hasAny("esprime parere contrario", "esprime parere negativo", "esprime parere sfavorevole") {
		stated = append(stated, rejected)
	}

	slices.Sort(stated)
	return slices.Compact(stated), decides
}

func everyoneAgrees(p phrase) bool {
	return p.hasAny("tutti d accordo", "tutte d accordo", "d accordo tutti", "ok per tutti", "tutti favorevoli",
		"tutte favorevoli", "favorevoli tutti", "bene a tutti", "all agreed", "everyone agreed", "all in favour")
}

func claimsUnanimity(p phrase) bool {
	return everyoneAgrees(p) || strings.Contains(strings.ToLower(p.text), "unanim") ||
		p.hasAny("da tutti", "tutti insieme", "di comune accordo", "per consenso", "by all", "by consensus")
}

func limitsUnanimity(p phrase) bool {
	return p.hasAny("eccezione", "eccetto", "tranne", "salvo", "astiene", "non partecipa", "non tutti", "meno uno",
		"meno una", "quasi tutti", "quasi tutte", "almost all", "nearly all", "except",
		"apart from", "abstained", "not all") || nearUnanimityPattern().MatchString(p.text)
}

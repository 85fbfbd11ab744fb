package minutesdraft

import (
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file lists the words of decisions.

const (
	adopted   = eventv1.Outcome_OUTCOME_ADOPTED
	rejected  = eventv1.Outcome_OUTCOME_REJECTED
	postponed = eventv1.Outcome_OUTCOME_NO_DECISION // a postponed matter is recorded as not decided
)

// verbClass groups verbs by how much context they need to state a decision.
type verbClass int

const (
	verdictVerb   verbClass = iota // needs no further words: "approved", "rejected", "postponed"
	decideToVerb                   // needs an action after it: "decided to buy a tent"
	ambiguousVerb                  // has everyday meanings too, so it needs a vote or a motion nearby: "passed"
)

// verbForm is the grammatical form of a verb.
type verbForm int

const (
	presentTense   verbForm = iota // "approva", "passes"
	pastParticiple                 // the Italian past participle: "approvato" (approved)
	infinitive
	englishPast // the English past tense, which is spelt like the participle
)

// verb describes one form of a verb that reports a decision, such as "approved", and the outcome that it expresses.
type verb struct {
	class   verbClass
	form    verbForm
	outcome eventv1.Outcome
}

// verbs maps each inflected form of the Italian and English deciding verbs to its description.
var verbs = func() map[string]verb {
	all := map[string]verb{}
	add := func(class verbClass, outcome eventv1.Outcome, form verbForm, stems string, endings ...string) {
		for stem := range strings.FieldsSeq(stems) {
			for _, ending := range endings {
				all[stem+ending] = verb{class, form, outcome}
			}
		}
	}

	for _, group := range []struct {
		class   verbClass
		outcome eventv1.Outcome
		// regular has the stems of Italian verbs in -are. present and participle have the two stems of the other
		// Italian verbs. english has whole past forms.
		regular, present, participle, english string
	}{
		{verdictVerb, adopted, "approv ratific", "elegg rielegg", "elett rielett", "approved ratified"},
		{verdictVerb, rejected, "bocci rigett", "resping", "respint", "rejected defeated"},
		{verdictVerb, postponed, "rinvi rimand", "", "", "deferred postponed"},
		{
			decideToVerb, adopted, "deliber concord",
			"decid stabilisc convien scegli dispon", "decis stabilit convenut scelt",
			"agreed decided resolved",
		},
		{
			ambiguousVerb, adopted, "accett adott nomin pass", "accogli", "accolt",
			"carried passed adopted accepted elected",
		},
		{ambiguousVerb, rejected, "", "", "", "failed lost"},
	} {
		add(group.class, group.outcome, presentTense, group.regular, "a", "ano")
		add(group.class, group.outcome, pastParticiple, group.regular, "ato", "ata", "ati", "ate")
		add(group.class, group.outcome, infinitive, group.regular, "are")
		add(group.class, group.outcome, presentTense, group.present, "e", "ono")
		add(group.class, group.outcome, infinitive, group.present, "ere")
		add(group.class, group.outcome, pastParticiple, group.participle, "o", "a", "i", "e")
		add(group.class, group.outcome, englishPast, group.english, "")
	}

	add(verdictVerb, adopted, infinitive, "approve", "")
	add(verdictVerb, rejected, infinitive, "reject refuse", "")
	add(verdictVerb, postponed, infinitive, "defer postpone soprassedere", "")
	add(ambiguousVerb, adopted, presentTense, "passes carries", "")
	add(ambiguousVerb, rejected, presentTense, "fails", "")
	return all
}()

var (
	auxiliaries = newWordSet("è sono viene vengono risulta risultano stato stata stati state ha hanno abbiamo sarà saranno",
		"verrà verranno sarebbe sia siano venga vengano fosse era erano aveva avevano fu essere va vanno può deve",
		"is are was were been has have did be being had will would should could may must")

	// verbModifiers are adverbs, negations and pronouns that can stand before a verb: "the board then duly approved".
	verbModifiers = newWordSet("si non not lo la li le ne quindi dunque pertanto poi infine inoltre così anche",
		"all unanimità unanimemente unanime unanimously then therefore also further duly")

	// groupNouns name a group that can decide.
	groupNouns = newWordSet("assemblea gruppo presenti partecipanti soci consiglio direttivo comitato consulta conferenza",
		"collegio commissione giunta tavolo coordinamento cda équipe equipe",
		"team meeting group members board committee council forum panel")

	proposalNouns = newWordSet("proposta proposte mozione emendamento verbale punto",
		"motion proposal amendment resolution minutes")

	decisionLabels = newWordSet("decisione deciso decision resolved resolution agreed")
)

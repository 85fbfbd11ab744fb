package minutesdraft

import (
	"cmp"
	"slices"
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file reads a person's constituency (stakeholder group) and offices from a description, never from the name.

// constituencyWords maps job and role words to the code of a constituency (stakeholder group). The first match wins.
var constituencyWords = []struct {
	words pattern
	code  string
}{
	{lazy(`(?i)\b(?:esp|utenti? espert[oi]|supporto tra pari|facilitatori? sociali?|peer)\b`), "psw"},
	{lazy(`(?i)\bass\.|\b(?:associazion\w*|coop\w*|volontari\w*|onlus|odv|aps|association)\b`), "association"},
	{lazy(`(?i)\b(?:utent[ei]|usagers?|ospit[ei]|service users?|users?)\b`), "user"},
	{
		lazy(`(?i)\b(?:familiar[ei]|famigli[ae]|genitor[ei]|mamma|madre|padre|sorella|fratello|carers?|relatives?` +
			`|family)\b`),
		"family",
	},
	{lazy(`(?i)\b(?:direttor[ei]|direttric[ei]|direzione|primario|director)\b`), "director"},
	{
		lazy(`(?i)\b(?:comune|regione|provincia|assessor[ei]|sindac[oa]|municip\w*|ministero|prefettura` +
			`|istituzion[ei]|council(?:lor)?)\b`),
		"institution",
	},
	{lazy(`(?i)\b(?:ricercator[ei]|ricercatric[ei]|universit\w+|researchers?)\b`), "researcher"},
	{
		lazy(`(?i)\b(?:operator[ei]|operatric[ei]|op\.|infermier\w*|medic[oi]|psichiatr\w*|psicolog\w*|educat\w*` +
			`|assistent[ei] social[ei]|oss|terapist\w*|tecnic[oi]|professionist[ai]|dsm|csm|ulss|asl|ausl|nurse|staff` +
			`|professionals?)\b`),
		"professional",
	},
	{lazy(`(?i)\b(?:cittadin[oiae]|citizens?)\b`), "citizen"},
}

func constituencyIn(description string) string {
	for _, candidate := range constituencyWords {
		if candidate.words().MatchString(description) {
			return candidate.code
		}
	}
	return ""
}

// vagueRolePattern matches a role word with several meanings. For example, a "director" can be any board member, the
// Italian "ospite" means a resident in care or a visitor, and "family commitments" is a reason for an absence.
var vagueRolePattern = lazy(`(?i)\b(?:director|council(?:lor)?|staff|ospit[ei]|universit\pL+|association|family \pL+)`)

// servesSidePattern matches a description that has the word for service users or families, but may not mean one of
// them: "responsabile utenti", "carer support worker", "non utente".
var servesSidePattern = lazy(`(?i)^\W*(?:non|not|responsabile|referente|coordinat\pL+|sportello|ufficio|servizio|area)\b` +
	`|^\W*(?:service )?(?:users?|carers?)'? (?:support|lead|involvement|liaison|officer|manager|worker|co-?ordinator)`)

// certainConstituencyIn is like constituencyIn, but returns "" if the description has an ambiguous role word, or if its
// first two words name no stakeholder group.
func certainConstituencyIn(description string) string {
	words := strings.Fields(description)
	firstTwoWords := strings.Join(words[:min(len(words), 2)], " ")
	if vagueRolePattern().MatchString(description) || constituencyIn(firstTwoWords) == "" {
		return ""
	}

	side := constituencyIn(description)
	if side != "user" && side != "family" {
		return side
	}
	if namesSeveralSides(description) || servesSidePattern().MatchString(description) {
		return ""
	}

	// Other roles are often described by the people whom they serve: "madre di un utente", "operatrice gruppo utenti".
	return cmp.Or(constituencyIn(words[0]), constituencyIn(firstTwoWords))
}

// namesSeveralSides reports whether a description joins different sides, as "utenti e familiari" does.
func namesSeveralSides(description string) bool {
	sides := wordSet{}
	for part := range strings.SplitSeq(conjunctionPattern().ReplaceAllString(description, "/"), "/") {
		if side := constituencyIn(part); side != "" {
			sides[side] = true
		}
	}
	return len(sides) > 1
}

// officeTitlePatterns match the offices of the meeting itself: "presidente", but not "presidente dell'associazione".
var officeTitlePatterns = map[eventv1.Office]pattern{
	eventv1.Office_OFFICE_CHAIR: officeTitlePattern(
		`(?:presidente|chair(?:man|woman|person)?)(?: della (?:seduta|riunione)| dell'assemblea)?`),
	eventv1.Office_OFFICE_SECRETARY: officeTitlePattern(
		`segretari[oa](?: verbalizzante)?|verbalizzante|secretary|minute[- ]taker`),
	eventv1.Office_OFFICE_FACILITATOR: officeTitlePattern(`facilitat(?:ore|rice)|moderat(?:ore|rice)|facilitator`),
	eventv1.Office_OFFICE_COORDINATOR: officeTitlePattern(`coordinat(?:ore|rice)|coordinator`),
}

// officeElsewherePattern matches a description that also names another group, as in "Chair, Finance Committee".
var officeElsewherePattern = lazy(`,.*\p{Lu}\pL+ \p{Lu}`)

func officeTitlePattern(titles string) pattern {
	return lazy(`(?i)^\W*(?:(?:il|la|the) )?(?:` + titles + `)\W*$`)
}

func officesIn(description string) (offices []eventv1.Office) {
	isSeparator := func(r rune) bool { return strings.ContainsRune(",;/", r) }

	withCommas := conjunctionPattern().ReplaceAllString(description, ",")
	for _, part := range strings.FieldsFunc(withCommas, isSeparator) {
		for office, title := range officeTitlePatterns {
			if title().MatchString(part) && !slices.Contains(offices, office) {
				offices = append(offices, office)
			}
		}
	}

	return offices
}

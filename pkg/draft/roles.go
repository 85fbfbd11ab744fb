package draft

import (
	"slices"
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file reads a person's constituency (stakeholder group) and offices from the words that describe the person, and
// never from the name.

// constituencyWords maps the words for a person's function to the code of a constituency (stakeholder group). The first
// matching entry wins.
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

// constituencyIn returns the code of the stakeholder group that a person's description refers to, or "".
func constituencyIn(description string) string {
	for _, candidate := range constituencyWords {
		if candidate.words().MatchString(description) {
			return candidate.code
		}
	}
	return ""
}

// vagueRole matches the words that name a stakeholder group only in some bodies. For example, a director can be any
// member of a board, an "ospite" can be a guest, and "family commitments" is a reason for an absence.
var vagueRole = lazy(`(?i)\b(?:director|council(?:lor)?|staff|ospit[ei]|universit\pL+|association|family \pL+)`)

// certainConstituencyIn is like constituencyIn, but the word for the group must be one of the first two words of the
// description, and must not be vague.
func certainConstituencyIn(description string) string {
	words := strings.Fields(description)
	if vagueRole().MatchString(description) || constituencyIn(strings.Join(words[:min(len(words), 2)], " ")) == "" {
		return ""
	}
	return constituencyIn(description)
}

// officeTitles match the titles of offices in the meeting itself. They do not match offices elsewhere, such as
// "presidente dell'associazione".
var officeTitles = map[eventv1.Office]pattern{
	eventv1.Office_OFFICE_CHAIR: officeTitle(
		`(?:presidente|chair(?:man|woman|person)?)(?: della (?:seduta|riunione)| dell'assemblea)?`),
	eventv1.Office_OFFICE_SECRETARY: officeTitle(
		`segretari[oa](?: verbalizzante)?|verbalizzante|secretary|minute[- ]taker`),
	eventv1.Office_OFFICE_FACILITATOR: officeTitle(`facilitat(?:ore|rice)|moderat(?:ore|rice)|facilitator`),
	eventv1.Office_OFFICE_COORDINATOR: officeTitle(`coordinat(?:ore|rice)|coordinator`),
}

// officeElsewhere matches a description that also names another group, as in "Chair, Finance Committee".
var officeElsewhere = lazy(`,.*\p{Lu}\pL+ \p{Lu}`)

// officeTitle returns a pattern that matches a text consisting only of one of the titles, with an optional article.
func officeTitle(titles string) pattern {
	return lazy(`(?i)^\W*(?:(?:il|la|the) )?(?:` + titles + `)\W*$`)
}

// officesIn returns the offices that a description lists.
func officesIn(description string) (offices []eventv1.Office) {
	isSeparator := func(r rune) bool { return strings.ContainsRune(",;/", r) }

	for _, part := range strings.FieldsFunc(conjunction().ReplaceAllString(description, ","), isSeparator) {
		for office, title := range officeTitles {
			if title().MatchString(part) && !slices.Contains(offices, office) {
				offices = append(offices, office)
			}
		}
	}

	return offices
}

package draft

import (
	"strings"
	"unicode"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Recognition of decisions: sentences with typical words for decisions, and the votes.

var (
	decides = lazy(`(?i)\b(si (?:decide|delibera|approva|stabilisce|concorda|conviene)|(?:si è|è stato|è stata|viene|vengono|sono stati) (?:deciso|decisa|stabilit\w|approvat\w|concordat\w|elett\w|respint\w|accolt\w|accettat\w|bocciat\w)` +
		`|decid(?:e|ono) (?:di|che|all)|delibera(?:no)?\b|approva(?:no)?\b|approvat[oaie]\b|accolt[oaie]\b|(?:abbiamo|hanno|ha) (?:deciso|approvato|scelto|stabilito|accettato)\b|accett(?:a|ano)\b|respint[oaie]|respinge|bocciat[oaie]|(?:ri)?elett[oaie]\b|(?:ri)?elegg(?:e|ono)|tutti d'accordo|ok per tutti|^\W*(?:decisione|deciso|delibera|decision)\s*:` +
		`|(?:it was|was|were) (?:agreed|decided|resolved|approved|carried|rejected|elected)|(?:all|everyone|members|we) agreed|agreed (?:to|that|by)|resolved (?:to|that)|carried|approved|parere (?:favorevole|contrario|sfavorevole|negativo))`)
	agreed = lazy(
		`(?i)unanim|tutti d'accordo|ok per tutti|d'accordo tutti|all agreed|everyone agreed|by consensus|per consenso|it was agreed|were agreed|si concorda|si conviene|di comune accordo|deciso tutti insieme|approvat[oaie] da tutti|approved by all`,
	)
	refuses = lazy(`(?i)respin|bocci|\bnon\s+(?:(?:è|sono|viene|vengono|si|ha|hanno|stat[oaie]|ancora|l'assemblea)\s+)*(?:approv|accett|accol|pass[ao]|raggiunge la maggioranza)` +
		`|parere (?:contrario|sfavorevole|negativo)|rejected|defeated|not\s+(?:been\s+)?(?:carried|approved|agreed|adopted|accepted)|did not (?:agree|approve|carry|pass)`)
	postponed = lazy(
		`(?i)(?:\brinvi(?:a|ano)\b|non (?:si )?raggiung\pL+ un accordo|(?:viene|è|sono|è stat[oa]) rinviat[oaie]|si decide di rinviare|deferred|postponed)`,
	)
	planned = lazy(
		`(?i)\b(?:propone|chiede|vorrebbe|dovrebbe|potrebbe|da approvare|si vot(?:erà|a la prossima)|deciderà|approverà)\b`,
	)
	sides4           = `(vot\pL+ contro|contro\s?[:.,;)]|voti? (?:favorevol[ei]|contrari[o]?|astenuti)|favorevol[ei]|a favore|contrar[ioae]+|astenut[oiae]|astension[ei]|in favou?r|for|against|abstentions?|abstained)`
	voted            = lazy(`(?i)\b` + sides4 + `(?:$|[^\pL])`)
	numberBeforeWord = lazy(
		`(?i)([\pL\d]+)\s+(?:vot[oi]\s+|persone\s+|soci\s+|people\s+)?` + sides4 + `(?:$|[^\pL])`,
	)
	numberAfterWord = lazy(`(?i)\b` + sides4 + `\s*(?:n\.?|:|=|\(|-)?\s*([\pL\d]+)`)
	outOf           = lazy(`(?i)\bcon\s+([\pL\d]+)\s+(?:voti|preferenze)\s+su\s+([\pL\d]+)`)
	yesAndNo        = lazy(
		`(?i)([\pL\d]+)\s+(?:s[iì]|yes)[^\pL]+(?:e\s+|and\s+)?([\pL\d]+)\s+no(?:$|[^\pL])`,
	)
	none = lazy(`(?i)nessun[oa]?\s+(?:voto\s+)?(contrari|astenut|astension)`)
)

// sentences splits a paragraph into sentences. It does not split after abbreviations such as "dott." or "n.".
func sentences(s string) (all []string) {
	r, from := []rune(s), 0
	for i := 0; i+2 < len(r); i++ {
		if !strings.ContainsRune(".!?", r[i]) || r[i+1] != ' ' || !unicode.IsUpper(r[i+2]) && !strings.ContainsRune(`"«`, r[i+2]) {
			continue
		}
		word := i
		for word > from && unicode.IsLetter(r[word-1]) {
			word--
		}
		if short := strings.ToLower(string(r[word:i])); r[i] == '.' && (i-word == 1 || strings.Contains(" dott sig sigg prof art avv ing pag dr ssa ra ", " "+short+" ")) {
			continue
		}
		all, from = append(all, strings.TrimSpace(string(r[from:i+1]))), i+2
	}
	return append(all, strings.TrimSpace(string(r[from:])))
}

// decisionIn returns the decision in a sentence, or nil if there is none.
func decisionIn(d *apiv1.ReadDocumentResponse, s string, line int) *apiv1.GuessedDecision {
	said := decides().MatchString(s) || refuses().MatchString(s)
	x := &apiv1.GuessedDecision{Words: s, Line: uint32(line)}
	counts := readVotes(d, opinion().ReplaceAllString(s, ""), x)
	switch {
	case postponed().MatchString(s):
		x.Outcome = eventv1.Outcome_OUTCOME_NO_DECISION
		return x
	case !said && !counts, !counts && planned().MatchString(s):
		return nil
	case refuses().MatchString(s):
		x.Outcome = eventv1.Outcome_OUTCOME_REJECTED
	case said:
		x.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
	}
	if x.How == apiv1.HowDecided_HOW_DECIDED_UNSPECIFIED && agreed().MatchString(s) {
		x.How = apiv1.HowDecided_HOW_DECIDED_AGREED
	}
	// "All agree, except Bruno Sasso, who abstains."
	if x.How == apiv1.HowDecided_HOW_DECIDED_AGREED && exception().MatchString(s) {
		x.Doubts = append(x.Doubts, apiv1.Doubt_DOUBT_WORDS_UNCLEAR)
	}
	// In "with three abstentions", all others voted for.
	if x.How == apiv1.HowDecided_HOW_DECIDED_COUNTED && x.Tally.For == 0 && x.Outcome == eventv1.Outcome_OUTCOME_ADOPTED {
		if there := uint64(peoplePresent(d)); there > x.Tally.Against+x.Tally.Abstain {
			x.Tally.For = there - x.Tally.Against - x.Tally.Abstain
		}
	}
	return x
}

var exception = lazy(`(?i)\b(?:eccezione|eccetto|tranne|salvo|si (?:è )?astien\pL+|except|apart from)\b`)

// opinion matches "parere favorevole", which is an opinion and not a vote.
var opinion = lazy(`(?i)\bparere (?:favorevole|contrario)\b`)

// peoplePresent returns the known number of people present.
func peoplePresent(d *apiv1.ReadDocumentResponse) int {
	n := 0
	for _, p := range d.People {
		if !p.Absent || p.ByProxy {
			n++
		}
	}
	return max(n, int(d.Present))
}

func parseChoice(word string) eventv1.Choice {
	word = strings.TrimPrefix(strings.TrimPrefix(strings.ToLower(word), "voti "), "voto ")
	switch {
	case strings.Contains(word, "contr"), word == "against":
		return eventv1.Choice_CHOICE_AGAINST
	case strings.HasPrefix(word, "ast"), strings.HasPrefix(word, "abst"):
		return eventv1.Choice_CHOICE_ABSTAIN
	}
	return eventv1.Choice_CHOICE_FOR
}

// readVotes reads totals, or each person's vote, into the decision. It reports whether it found any.
func readVotes(d *apiv1.ReadDocumentResponse, s string, x *apiv1.GuessedDecision) bool {
	t, counted := &eventv1.Tally{}, map[eventv1.Choice]bool{}
	found := false
	put := func(c eventv1.Choice, n uint64) {
		found, counted[c] = true, true
		switch c {
		case eventv1.Choice_CHOICE_FOR:
			t.For = n
		case eventv1.Choice_CHOICE_AGAINST:
			t.Against = n
		case eventv1.Choice_CHOICE_ABSTAIN:
			t.Abstain = n
		}
	}
	if m := outOf().FindStringSubmatch(s); m != nil {
		n, ok := number(m[1])
		if all, known := number(m[2]); ok && known && n <= all {
			put(eventv1.Choice_CHOICE_FOR, n)
		}
	}
	if m := yesAndNo().FindStringSubmatch(s); m != nil {
		yes, ok := number(m[1])
		no, too := number(m[2])
		if ok && too {
			put(eventv1.Choice_CHOICE_FOR, yes)
			put(eventv1.Choice_CHOICE_AGAINST, no)
			return finishCount(x, t, true)
		}
	}
	word := voted().FindStringIndex(s)
	if word == nil {
		return finishCount(x, t, found)
	}
	first, second, order := numberBeforeWord, numberAfterWord, [2]int{1, 2}
	// The word precedes its number.
	if m := numberBeforeWord().FindStringSubmatchIndex(s); m == nil || !isNumber(s[m[2]:m[3]]) || m[4] > word[0] {
		first, second, order = numberAfterWord, numberBeforeWord, [2]int{2, 1}
	}
	read := func(re pattern, n, of int) {
		for _, m := range re().FindAllStringSubmatch(s, -1) {
			if v, ok := number(m[n]); ok && !(strings.EqualFold(m[of], "for") && !agreedCount().MatchString(s)) {
				put(parseChoice(m[of]), v)
			}
		}
	}
	read(first, order[0], order[1])
	if !found {
		read(second, order[1], order[0])
	}
	if m := none().FindStringSubmatch(s); m != nil {
		put(parseChoice(m[1]), 0)
	}
	if !found && readNamedVotes(d, s, x) {
		return true
	}
	if found { // "favorevoli 5, contrario Carlo Neri"
		for _, v := range votersIn(d, s) {
			if !counted[v.choice] && len(v.people) > 0 {
				put(v.choice, uint64(len(v.people)))
			}
		}
	}
	return finishCount(x, t, found)
}

// agreedCount identifies sentences in which the English word "for" is a vote: "5 for, 2 against".
var agreedCount = lazy(`(?i)against|abst`)

func isNumber(s string) bool {
	_, ok := number(s)
	return ok
}

func finishCount(x *apiv1.GuessedDecision, t *eventv1.Tally, found bool) bool {
	if found {
		x.How, x.Tally = apiv1.HowDecided_HOW_DECIDED_COUNTED, t
	}
	return found
}

// voters are the people who are named with one choice.
type voters struct {
	choice eventv1.Choice
	people []int // indexes in the draft
}

// votersIn finds the known people after each word for a choice.
func votersIn(d *apiv1.ReadDocumentResponse, s string) (all []voters) {
	at := voted().FindAllStringSubmatchIndex(s, -1)
	for i, m := range at {
		end := len(s)
		if i+1 < len(at) {
			end = at[i+1][0]
		}
		v := voters{choice: parseChoice(s[m[2]:m[3]])}
		list := strings.TrimLeft(s[m[3]:end], " :(")
		for _, word := range []string{"di ", "sono ", "è ", "by "} {
			list = strings.TrimPrefix(list, word)
		}
		for _, p := range peopleIn(strings.TrimRight(list, " .)"), 0) {
			if who := find(d, p.Name); who >= 0 {
				v.people = append(v.people, who)
			}
		}
		all = append(all, v)
	}
	return all
}

// readNamedVotes reads each person's vote: "favorevoli: Ada, Bruno; contrario Carlo". If only votes against and
// abstentions are named, all others voted for.
func readNamedVotes(d *apiv1.ReadDocumentResponse, s string, x *apiv1.GuessedDecision) bool {
	ballots, stated := map[int]eventv1.Choice{}, false
	for _, v := range votersIn(d, s) {
		for _, who := range v.people {
			ballots[who], stated = v.choice, stated || v.choice == eventv1.Choice_CHOICE_FOR
		}
	}
	if len(ballots) == 0 {
		return false
	}
	for i, p := range d.People {
		c, named := ballots[i]
		if !named && !stated && !p.Absent {
			c, named = eventv1.Choice_CHOICE_FOR, true
		}
		if named {
			x.Ballots = append(x.Ballots, &apiv1.GuessedBallot{Person: uint32(i), Choice: c})
		}
	}
	x.How = apiv1.HowDecided_HOW_DECIDED_NAMED
	return true
}

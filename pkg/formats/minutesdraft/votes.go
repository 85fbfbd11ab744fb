package minutesdraft

import (
	"cmp"
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	choiceFor     = eventv1.Choice_CHOICE_FOR
	choiceAgainst = eventv1.Choice_CHOICE_AGAINST
	choiceAbstain = eventv1.Choice_CHOICE_ABSTAIN
)

var (
	forWords     = newWordSet("favorevole favorevoli favore favour favor ayes yeas")
	againstWords = newWordSet("contrario contraria contrari contrarie contro against opposed opposing nays noes")
	abstainWords = newWordSet("astenuto astenuta astenuti astenute astensione astensioni astiene astengono",
		"abstention abstentions abstained abstaining abstain")

	// fillersBeforeChoice may stand between a number and a word such as "against": "5 votes against".
	fillersBeforeChoice = newWordSet("voto voti vote votes voted voting persone soci people members a in si")
	// fillersAfterChoice may stand between the word and a number that follows it: "against: 5".
	fillersAfterChoice = newWordSet(": = ( - – n nr . ° voto voti votes")
)

// votes holds the totals and the named voters of one vote. A choice without an entry in counts has an unknown total.
type votes struct {
	counts         map[eventv1.Choice]uint64
	votersByChoice map[eventv1.Choice][]int // the voters of each choice, as indexes into the draft's people
	// unclear is set if the text has two numbers for one choice, or a voter who is in no attendance list.
	unclear bool
	// unlisted has the names of the voters who are in no attendance list.
	unlisted []string
}

func newVotes() votes {
	return votes{counts: map[eventv1.Choice]uint64{}, votersByChoice: map[eventv1.Choice][]int{}}
}

func (v votes) isEmpty() bool { return len(v.counts) == 0 && len(v.votersByChoice) == 0 && !v.unclear }

func (v votes) mentions(choice eventv1.Choice) bool {
	_, counted := v.counts[choice]
	return counted || len(v.votersByChoice[choice]) > 0
}

// overlaps reports whether both have a total for the same choice.
func (v votes) overlaps(other votes) bool {
	for choice := range other.counts {
		if v.mentions(choice) {
			return true
		}
	}
	return false
}

// isVote reports whether v has the votes in favour, and also the votes against or the abstentions. A sentence with only
// one total, such as "3 were in favour", may only report opinions.
func (v votes) isVote() bool {
	return v.mentions(choiceFor) && (v.mentions(choiceAgainst) || v.mentions(choiceAbstain))
}

// merge sets v.unclear if the two give one choice different totals, as two votes in one passage do.
func (v *votes) merge(other votes) {
	for choice, count := range other.counts {
		if earlier, ok := v.counts[choice]; ok && earlier != count {
			v.unclear = true
		}
		v.counts[choice] = count
	}

	for choice, people := range other.votersByChoice {
		v.votersByChoice[choice] = append(v.votersByChoice[choice], people...)
	}
	v.unclear, v.unlisted = v.unclear || other.unclear, append(v.unlisted, other.unlisted...)
}

func (v votes) ballots() (ballots []*apiv1.GuessedBallot) {
	for choice, people := range v.votersByChoice {
		for _, person := range people {
			ballots = append(ballots, &apiv1.GuessedBallot{Person: uint32(person), Choice: choice})
		}
	}

	slices.SortFunc(ballots, func(a, b *apiv1.GuessedBallot) int {
		return cmp.Or(cmp.Compare(a.Person, b.Person), cmp.Compare(a.Choice, b.Choice))
	})
	return ballots
}

// tally returns the totals, or nil if the votes for or against are unknown. A missing total counts as 0 only if the
// text says that the vote was unanimous.
func (v votes) tally(unanimous bool) *eventv1.Tally {
	count := func(choice eventv1.Choice) uint64 {
		if n, ok := v.counts[choice]; ok {
			return n
		}
		return uint64(len(v.votersByChoice[choice]))
	}

	tally := &eventv1.Tally{For: count(choiceFor), Against: count(choiceAgainst), Abstain: count(choiceAbstain)}
	isAgainstKnown := v.mentions(choiceAgainst) || unanimous
	if v.unclear || !v.mentions(choiceFor) || !isAgainstKnown {
		return nil
	}

	tally.AbstainUnknown = !v.mentions(choiceAbstain) && !unanimous
	return tally
}

func (v votes) partialTally() *apiv1.PartialTally {
	if v.unclear {
		return nil
	}

	totalOrNil := func(choice eventv1.Choice) *uint64 {
		if count, ok := v.counts[choice]; ok {
			return &count
		}
		return nil
	}
	return &apiv1.PartialTally{
		For: totalOrNil(choiceFor), Against: totalOrNil(choiceAgainst), Abstain: totalOrNil(choiceAbstain),
	}
}

// choiceWord is an occurrence of a word such as "against" in a phrase.
type choiceWord struct {
	choice                    eventv1.Choice
	index                     int
	numberBefore, numberAfter int // the positions of the numbers next to the word, or -1
}

func parseTotals(p phrase) votes { return parseVotes(p, nil) }

// mentionsVotes reports whether a text has totals, or names people after a word such as "contrari".
func mentionsVotes(p phrase) bool { return !parseVotes(p, &roster{}).isEmpty() }

func parseVotes(p phrase, people *roster) votes {
	found := newVotes()
	choiceWords := findChoiceWords(p)

	// Try totals like "carried 5-2". In "9 voti contro 4" (9 votes to 4), "contro" only separates the numbers.
	lacksChoiceWords := len(choiceWords) == 0 || (len(choiceWords) == 1 && p.at(choiceWords[0].index) == "contro")
	if lacksChoiceWords && found.readScore(adoptionScorePattern().FindStringSubmatch(p.text)) {
		return found
	}

	hasTotal := found.readTotals(p, choiceWords)

	// A choice without a total can be followed by the names of its voters.
	for i, word := range choiceWords {
		namesStart, namesEnd := p.spans[word.index][1], len(p.text)
		if i+1 < len(choiceWords) {
			namesEnd = p.spans[choiceWords[i+1].index][0]
		}
		if !hasTotal[word.index] && people != nil {
			found.readVoters(word.choice, p.text[namesStart:namesEnd], people)
		}
	}

	return found
}

// readTotals pairs each word such as "against" with the number before it ("5 against") or after it ("against 5"), and
// records the totals. It sets v.unclear if the pairing is ambiguous, or if one choice gets two different numbers. It
// returns the token positions of the words that got a total.
func (v *votes) readTotals(p phrase, choiceWords []choiceWord) (hasTotal map[int]bool) {
	numberFirstCount, numberLastCount := 0, 0
	for _, word := range choiceWords {
		if word.numberBefore >= 0 {
			numberFirstCount++
		}
		if word.numberAfter >= 0 {
			numberLastCount++
		}
	}
	numbersFirst := numberFirstCount > numberLastCount
	if numberFirstCount == numberLastCount && len(choiceWords) > 0 { // both orders fit, so a colon decides
		isLabel := func(word choiceWord) bool { return p.at(word.index+1) == ":" }
		hasUnambiguousNumber := func(word choiceWord) bool {
			return word.numberBefore < 0 || word.numberAfter < 0 || isLabel(word)
		}
		numbersFirst = !isLabel(choiceWords[0])
		v.unclear = len(choiceWords) > 1 && !slices.ContainsFunc(choiceWords, hasUnambiguousNumber)
	}

	isNumberUsed, hasTotal := map[int]bool{}, map[int]bool{} // both by token position
	// Try the more common order first. The other order is used only for the numbers that remain.
	for _, takesBefore := range []bool{numbersFirst, !numbersFirst} {
		for _, word := range choiceWords {
			position := word.numberAfter
			if takesBefore {
				position = word.numberBefore
			}
			if position < 0 || isNumberUsed[position] || hasTotal[word.index] {
				continue
			}

			count, _ := parseNumber(p.at(position))
			if earlier, ok := v.counts[word.choice]; ok && earlier != count {
				v.unclear = true
			}
			v.counts[word.choice] = count
			isNumberUsed[position], hasTotal[word.index] = true, true
		}
	}
	return hasTotal
}

// scoreExpr matches the totals of a vote without words for the choices: "5-2", "9 a 4", "3/2/1".
// A number with a leading zero belongs to a date or an hour.
const scoreExpr = countExpr + `(?: vot\pL+)?(?: ?[-–/:] ?| (?:a|to|contro) )` + countExpr + `(?: ?[-–/:] ?` + countExpr + `)?`

const countExpr = `(0|[1-9]\d{0,2})`

// scoreEndExpr matches what follows totals, unlike "3-4 persone" or "5/3/2026".
const scoreEndExpr = `(?: (?:vot\pL+|a favore|in favou?r))?\)?(?:[.;,:](?:\s|$)|\s*$| (?:e|ed|and|con|with|\() ?)`

var (
	// adoptionScorePattern matches totals such as "carried 5-2". It omits "defeated 5-2", where 5 may be either side.
	adoptionScorePattern = lazy(`(?i)\b(?:carried|passed|passes|carries|approved|approvat[oaie]|passa)[ ,(]+` +
		`(?:(?:by|on|with) a vote of |by |con |per )?` + scoreExpr + `\)?(?:[.;,]|$)`)
	// scorePatterns match totals where words say that they are votes: directly after a word for a vote or its result,
	// after "by" or its like, or after the colon of "Si vota la tenda:".
	scorePatterns = []pattern{
		lazy(`(?i)\b(?:vot[eio]s?|voted|votazione|esito|risultato|result|carrie[ds]|pass(?:a|at[ao]|e[ds])|approvat[oaie]` +
			`|approved|adopted|accolt[ao]|respint[oaie]|bocciat[oaie]|rejected|defeated|fail(?:s|ed)|lost|vinc?[et]o?|finisce` +
			`|finit[ao]|elett[oa]|elected|con|per|by|vote of)[ ,:(]+` + scoreExpr + scoreEndExpr),
		lazy(`(?i)\b(?:si vota|si è votato|votiamo|ai voti|votazione|voted? on)\b[^:\d]*: ` + scoreExpr + scoreEndExpr),
	}
	// schedulePattern matches a text that ends in a word for hours, days or ages.
	schedulePattern = lazy(`(?i)\b(?:orari[oi]?|ore|hours?|times?|giorni|days?|date|dat[ae]|età|ages?|turn[oi])\W+(?:\pL+\W+)?$`)
	// rejectionPattern matches a word for a lost vote, such as "defeated" or "respinta".
	rejectionPattern = lazy(`(?i)\b(?:respin|bocci|rigett|non (?:è |viene )?(?:approv|pass)` +
		`|reject|defeat|fail|lost|not (?:carr|pass))`)
	// votingWordPattern matches a sign that the numbers of a sentence are votes, such as "voted" or "carried".
	votingWordPattern = lazy(`(?i)\b(?:vot|approv|pass|carri|vinc|vint|finisce|finit|elett|elect|adopt|accolt` +
		`|motion|mozione|propost)`)
)

// readScore records totals such as "5-2" from the three groups of scoreExpr. It reports false if match is nil.
func (v *votes) readScore(match []string) bool {
	if match == nil {
		return false
	}

	for i, choice := range []eventv1.Choice{choiceFor, choiceAgainst, choiceAbstain} {
		if count, ok := parseNumber(match[i+1]); ok {
			v.counts[choice] = count
		}
	}
	return true
}

// readLooseTotals reads totals such as "9 to 4" in a sentence that the user has confirmed as a decision. It
// does nothing if v already has votes in favour. After a rejection, the larger number counts as the votes against.
func (v *votes) readLooseTotals(text string) {
	isRejected := rejectionPattern().MatchString(text)
	isAboutVote := isRejected || votingWordPattern().MatchString(text)
	if v.mentions(choiceFor) || !isAboutVote {
		return
	}
	hasScore := slices.ContainsFunc(scorePatterns, func(score pattern) bool {
		at := score().FindStringSubmatchIndex(text)
		return at != nil && !namesSchedule(text[:at[2]]) && v.readScore(score().FindStringSubmatch(text))
	})
	if !hasScore {
		return
	}

	if isRejected && v.counts[choiceFor] > v.counts[choiceAgainst] {
		v.counts[choiceFor], v.counts[choiceAgainst] = v.counts[choiceAgainst], v.counts[choiceFor]
	}
}

// namesSchedule reports whether the numbers after a text may be hours or days: "Si vota l'orario: 9-12".
func namesSchedule(before string) bool {
	return strings.HasSuffix(strings.TrimSpace(before), ":") && schedulePattern().MatchString(before)
}

// unaccentedYesPattern matches totals in which "si" means yes, and is not the Italian pronoun: "SI 5 NO 3".
var unaccentedYesPattern = lazy(`(?i)\bsi\W{1,3}\d+\W{1,3}no\W{1,3}\d|\d si\W{1,3}(?:e )?\d+ no\b`)

func findChoiceWords(p phrase) (choiceWords []choiceWord) {
	isLabelAndValue := len(p.words) == 3 && strings.Contains(":=-–", p.at(1)) // the whole phrase is like "For: 5"
	hasAgainst := againstWords.anyIn(p.words)
	hasPlainSi := unaccentedYesPattern().MatchString(p.text)
	isYes := func(word string) bool { return word == "sì" || word == "yes" || (word == "si" && hasPlainSi) }
	hasYes := slices.ContainsFunc(p.words, isYes)

	for i, word := range p.words {
		indexBefore, indexAfter := numberBeside(p, i, -1, fillersBeforeChoice),
			numberBeside(p, i, 1, fillersAfterChoice)
		followsHeadCount := p.at(indexBefore-1) == "presenti" || p.at(indexBefore-1) == "votanti"
		if followsHeadCount && indexAfter >= 0 { // "presenti 12, favorevoli 9" (12 present, 9 in favour)
			indexBefore = -1
		}
		hasNumber := indexBefore >= 0 || indexAfter >= 0
		// "For" and "no" are everyday words, so they count only with their opposite, or as a label.
		mayMeanFor := isYes(word) || (word == "for" && (hasAgainst || isLabelAndValue))
		mayMeanAgainst := word == "no" && (hasYes || isLabelAndValue) && !abstainWords[p.at(i+1)]

		var choice eventv1.Choice
		switch {
		case p.at(i-1) == "parere": // "parere favorevole" is an opinion, not a vote
			continue
		case word == "si" && abstainWords[p.at(i+1)]: // the pronoun, as in "2 si astengono"
			continue
		case forWords[word], mayMeanFor && hasNumber:
			choice = choiceFor
		case againstWords[word], mayMeanAgainst && hasNumber:
			choice = choiceAgainst
		case abstainWords[word], word == "ast" && hasNumber && (hasYes || hasAgainst):
			choice = choiceAbstain
		default:
			continue
		}

		if articles[p.at(indexAfter)] || p.at(indexAfter) == "no" { // in "contro una proposta", "una" is no number
			indexAfter = -1
		}
		choiceWords = append(choiceWords, choiceWord{
			choice: choice, index: i, numberBefore: indexBefore, numberAfter: indexAfter,
		})
	}

	return choiceWords
}

// numberBeside returns the position of the number before (step -1) or after (step 1) the word at an index, or -1 if
// there is none. It looks past the words in skipped.
func numberBeside(p phrase, index, step int, skipped wordSet) int {
	index += step
	for skipped[p.at(index)] {
		index += step
	}

	// The number can be repeated in words: "12 (dodici) voti".
	if step < 0 && p.at(index) == ")" && p.at(index-2) == "(" {
		index--
	}
	if !isNumber(p.at(index)) {
		return -1
	}
	return index
}

// readVoters records the voters whose names follow a choice, as in "contrari: Ada Riva, Bruno Sasso". A name that is in
// no attendance list makes the vote unclear.
func (v *votes) readVoters(choice eventv1.Choice, list string, people *roster) {
	list = strings.TrimLeft(list, " :(")
	for _, word := range []string{"di ", "sono ", "è ", "by "} {
		list = strings.TrimPrefix(list, word)
	}
	if leadingName(list) == "" {
		return
	}

	for _, entry := range splitEntries(strings.TrimRight(list, " .)")) {
		name := leadingName(entry)
		if index, ok := people.find(name); ok {
			v.votersByChoice[choice] = append(v.votersByChoice[choice], index)
		} else if name != "" && !voteFillers[strings.ToLower(name)] {
			v.unclear, v.unlisted = true, append(v.unlisted, name)
		}
	}
}

// voteFillers are the words that report a vote or its result without saying what the vote was about.
var voteFillers = newWordSet(articleList, prepositionList, "voto voti vota votano votato votazione votanti presenti",
	"esito risultato n nr e ed si sì no yes and vote votes voted voting result ok tutti tutte accordo sono genitori",
	"esprime parere assemblea maggioranza alzata mano palese all everyone by majority",
	"assente assenti espressi seguente seguenti absent roll call")

func mentionsTopic(p phrase) bool {
	mayListVoters := len(findChoiceWords(p)) > 0

	for i, word := range p.words {
		_, isVerb := verbs[word]
		isChoice := forWords[word] || againstWords[word] || abstainWords[word] || word == "ast"
		isVoterName := mayListVoters && i > 0 && startsUpper(p.textFrom(i))
		isFunctionWord := voteFillers[word] || verbModifiers[word] || auxiliaries[word]
		isGenericNoun := proposalNouns[word] || groupNouns[word]
		isShort := len(word) <= 2 // initials, or the mark of a list such as "ii"

		isAboutVote := isVerb || isChoice || isVoterName || isNumber(word)
		isFiller := isFunctionWord || isGenericNoun || isShort || isPunctuation(word)
		if !isAboutVote && !isFiller {
			return true
		}
	}
	return false
}

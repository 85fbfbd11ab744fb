package draft

import (
	"cmp"
	"slices"
	"strings"
)

// Decisions can be worded in any way, so the search for suggestions does not rely on the grammar that fills in
// decisions. It uses independent signs: a deciding word, the meeting as the subject of an action, the lines of an
// election, and the position of a sentence under a heading or next to another suggestion.

// resolving is the part of a pattern that matches the verb of a formal resolution.
const resolving = `(?:resolve[ds]|agree[ds]|decide[ds]|deliber(?:a|ato)|decide|deciso|stabilisce)`

// The parts of decidingWord.
const (
	italianDeciding = `deci[ds]|vot[aio]|approv|d'accord|accord(?:at|ano|a\b)|astien|asten|contrari|favorevol|a favore` +
		`|rinvi|rimand|deliber(?:a|ano|iamo|at\pL|are)\b|unanim|concord|conven[gu]|convien|stabili[str]|sce[lg][tl]` +
		`|(?:ri)?ele(?:tt[oaie]\b|gg)|nomin[ae]|mozion|opt[ai]|incaric|mandato a|(?:ri)?conferm(?:at|an|a\b)|acconsent` +
		`|autorizz|fissa(?:t|no|\b)|si impegn|istitui[str]|accolt|accogli|accett[ai]|respin|bocci|rifiut|ratific|adott` +
		`|design(?:a|ano|at[oaie])\b|stanzi[ao]|obiezion|via libera|maggioranza|posticip|slitt|ammess[oaie]\b|proclam` +
		`|acclam|preferit|annull[ai]|sospe(?:s[oaie]\b|nd)|aggiorna(?:t[oa])? a|affid(?:a|ano|at\pL)\b|demand[ao]t` +
		`|assegnat|prorog|revoc[ah]|scartat|pattui|vinc(?:e|ono|itor\pL|itrice)\b|conclu[sd]\pL+ (?:di|che)\b` +
		`|(?:ha|hanno|abbiamo|stat\pL|viene|vengono) (?:definit|dispost)`
	englishDeciding = `acclaim|confirm(?:ed|s)|second(?:ed|s\b|er|\W*(?:by\b|:|$))|select(?:ed|s)|authori[sz]|in favou?r` +
		`|agree(?:[ds]|ing)?\b|in agreement|agreement (?:that|was)|vot(?:e|ing)|motion|move(?:[ds]| to| that)\b|resolv` +
		`|resolution|postpon|defer|object(?:s|ed|ing|ion)|consensus|elect(?:ed|s)\b|appoint|tabled|to table` +
		`|carrie[ds]|adopt(?:s|ed|ing)?\b|accept(?:s|ed|ing)?\b|ratif|endors|reject|den(?:y|ies|ied)\b|refus|declin` +
		`|granted|grants (?:the|an?)\b|unopposed|co-?opt|cho(?:se|oses)|opt(?:ed|s)\b|settle[ds] on|go(?:es)? ahead|go with` +
		`|sign(?:ed|s) off|true (?:and \pL+ )?record|ayes?\b|nem\.? con|pass(?:ed|es)\b|fail(?:ed|s)\b|defeat|withdr[ae]w` +
		`|winners?\b|w(?:ins|on)(?:[^\pL']|$)|victor(?:y|ious)|successful candidate|propose[drs]\b|abst[ae]i?n|oppose[ds]` +
		`|concur|assent(?:ed|s)\b|resched|cancel(?:l?ed|s)|shelve[ds] |put off|on hold|held over|carry over|waive[ds]` +
		`|awarded|allocate[ds]|sworn|majority|okay(?:ed)?\b|ok'd|lgtm|veto|uph[eo]ld|overturn|rescind|delegated|mandated` +
		`|designate[ds] (?:as|to)|refer(?:s|red)? (?:\pL+ ){0,2}back|referral|(?:is|are|was|were|be) referred` +
		`|refer(?:s|red)? (?:\pL+ ){0,2}to (?:the )?(?:\pL+ ){0,2}(?:\pL*committee|board|council|group)`
)

var (
	// decidingWord matches the words for deciding, voting, electing, assenting, refusing and referring. A stem stands for
	// all its inflections. A word is spelt out only if its other forms mostly mean something else ("grant", "second").
	decidingWord = lazy(`(?i)\b(?:` + italianDeciding + `|` + englishDeciding + `)`)

	// conclusionWording matches the phrases that end a discussion without a deciding verb: an assent, the lack of an
	// objection, or an arrangement from now on.
	conclusionWording = lazy(`(?i)\b(?:(?:dopo|al termine d)\pL*\b.{1,25}(?:discussione|confronto|dibattito)|nulla osta|assenso` +
		`|consenso|nessuno si oppone|si far(?:à|anno)|d'ora in (?:poi|avanti)|invariat|(?:sarà|diventa) (?:il|la) nuov` +
		`|(?:after|following) (?:\pL+ ){0,2}(?:discussion|debate)|(?:no ?one|nobody|none) (?:was )?(?:against|opposed)` +
		`|(?:all|everyone|members|were) (?:\pL+ )?(?:happy|content)` +
		`|takes? over as|from now on|will (?:stay|remain) (?:at|as)|re-?elect|m/s/[cp]\b` +
		`|henceforth|with (?:immediate )?effect|effective immediately|d'ora innanzi|con effetto (?:immediato|da)` +
		`|a decorrere da|going forward|\bis (?:now |our |the )+(?:new )?(?:president|chair|secretary|treasurer|coordinator)` +
		`|(?:will|to) (?:be|serve|continue|remain|stay on|take over)(?: on)? (?:as|the new|our)\b` +
		`|adoption of|on board\b|unless (?:\pL+ ){0,4}concerns|si riserva` +
		`|(?:form(?:ed)?|set up|establish(?:ed)?) an? (?:\pL+ )?(?:\pL*committee|working group)` +
		`|no (?:further )?action|(?:at|to|until) (?:a later|a future|another) (?:date|meeting))` +
		`|^\W*(?:outcome|result|conclusion|esito|risultat[oi]|conclusione)\W*:`)

	// resolutionClause matches the start of a clause that depends on an earlier "Resolved": "b) That the clerk write …".
	resolutionClause = lazy(`^(?:\(?\w{1,4}[.)]\s*)?That (?:the |an? |all |no |\p{Lu}|\pL+ be )`)
	// opensClauses matches a line after which the clauses of a resolution follow: "Resolved", "It was agreed that",
	// "Resolved as follows:", or "Resolved: a) to …" with the first clause.
	opensClauses = lazy(`(?i)^\W*(?:it was )?` + resolving + `\W*$|\b` + resolving +
		`(?: (?:that|to|di)$|[^.]{0,30}(?::\W*$|\s\(?[ai1][.)] ))`)

	// commitment matches a sentence in which the group says what it will do: "We will …", "The fee will be raised".
	commitment = lazy(`(?i)\b(?:we|board|committee|council|club|group)(?:'ll| will| shall| won't| (?:is|are) going to)\b` +
		`|\b(?:will|shall) (?:not |now |no longer )?be \pL+ed\b|\b(?:verr(?:à|anno)|sar(?:à|anno)) \pL+[aiu]t[oaie]\b`)

	// bareVerdict matches a line that is only a word in capitals with the ending of a result: "RESCHEDULED".
	bareVerdict = lazy(`^\W*\p{Lu}{3,}(?:ED|AT[OA])\W*$`)

	// courtesy matches the verbs of thanks and reminders, which often follow the decision of an agenda item.
	courtesy = lazy(`(?i)\b(?:ringrazi|ricorda)`)

	// splitDecidingWord matches deciding words in a text without its spaces, because a PDF can have spaces inside words.
	splitDecidingWord = lazy(`(?i)approved|approvat|unanim|resolvedth|wasagreed|decided|deciso`)

	// impersonalAction matches a clause without a named subject in which the meeting can act: "Si sposta la riunione",
	// "Viene creato un gruppo", "It was proposed". One of its groups is the verb.
	impersonalAction = lazy(`(?i)(?:^\W*|[,:;] )(?:(?:quindi|pertanto|infine|inoltre|dunque),? )?` +
		`(?:si(?: è| sono)?|viene|vengono|(?:è|sono) stat[oaie]) (?:(?:quindi|pertanto|infine|inoltre|poi) )?(\pL+)` +
		`|\bit was (?:also |then |therefore )?(\pL+ed) (?:to|that)\b`)

	// reportingVerb matches the verbs with which a meeting talks or listens, and forms of "to be".
	reportingVerb = lazy(`^(?:discu|parl|present|illustr|ricord|ringrazi|prend|pres[oa]|apr|apert|chiu|conclu|riuni` +
		`|svol|ten[ug]|tien|tratt|esamin|analizz|segnal|sottoline|evidenzi|inform|comunic|rifer|legg|lett|passa` +
		`|osserv|not|rilev|constat|precis|spieg|chie[ds]|richie[ds]|ricev|affront|valut|consider|auspic|sper|può|pot` +
		`|inizi|cominci|è$|sono$|report|review|receiv|thank|hear|met$|meet|talk|ask|mention|explain|stated|advis|felt` +
		`|suggest|point|hope|welcom|soffer|riport|dà$|reso$|open|clos|start|end|began|commenc|adjourn|held|call` +
		`|acknowledg|observ|attend|only$|was$|were$|is$|are$|had$)`)

	// closingFormula matches the formulas with which minutes end, which have deciding words but decide nothing.
	closingFormula = lazy(`(?i)\blett[oa]\W+(?:e )?(?:approvat|confermat)\pL\W+(?:e|ed|il presente)\b|\bda deliberare\b` +
		`|\batt[ao] a deliberare|\bvote of thanks\b|\bno (?:\pL+ )?(?:business|declarations?)\b|^\W*next meeting\W*:`)
	// pageFooter matches a line that ends in a page number.
	pageFooter = lazy(`(?i)\b(?:pag(?:e|ina|\.)? ?\d+(?: (?:di|of) [\d?]+)?|\d+ (?:di|of) \d+)$`)

	// electionWord matches the words that announce an election, including the offices that are usually elected.
	electionWord = lazy(`(?i)\b(?:elect|elez|candida|nomin|ballot|scrutin|spoglio|vot[eia]|chair|president|secretary` +
		`|segretari|treasurer|tesorier)`)
	// electing matches the words for the election itself.
	electing = lazy(`(?i)\b(?:elect(?:ion|ed|ing)|elez|elett|nominat|slate|new (?:board|committee|officers)|voted)`)
	// electedOfficer matches a line with an office and a name: "Treasurer: Ann Reed", "Ann Reed is Treasurer".
	electedOfficer = lazy(`(?i:chair|president|secretar|segretari|treasurer|tesorier|officer|director|member|consiglier)` +
		`\pL*\W+\p{Lu}|\p{Lu}\pL+\W+(?:(?:is|are|as|for|the) )*(?i:vice|chair|president|secretar|treasurer|tesorier)`)
	// candidateVotes matches a line with a candidate and a number of votes: "Ada Riva: 21".
	candidateVotes = lazy(`^\p{Lu}[\pL'. ]{1,40}?(?:\(.*\))?[\s:,–-]+` +
		`(?:voti:? )?[1-9]\d{0,2}(?: (?:vot\pL+|preferenze))?\W?$`)
)

// suggestDecision suggests a sentence as a decision, unless a filled-in or suggested decision already has its words.
// The sentence can also be suggested as a list of people: "All others present were in favour."
func (b *builder) suggestDecision(s sentence) {
	const maxFormula = 280 // bytes; a longer text has more than the closing formula

	key := foldedKey(s.text)
	if key == "" || closingFormula().MatchString(s.text) && len(s.text) < maxFormula {
		return
	}

	// Only the latest sentences of the line are compared, so that the time stays linear in a very long paragraph.
	const maxCompared = 30
	earlier := b.decisionLines[s.line]
	hasWords := func(text string) bool { return strings.Contains(foldedKey(text), key) }
	if slices.Contains(earlier, s.text) ||
		slices.ContainsFunc(earlier[max(0, len(earlier)-maxCompared):], hasWords) {
		return
	}

	b.decisionLines[s.line] = append(earlier, s.text)
	delete(b.covered, s)
	b.suggestAs(maybeDecision, s)
}

// suggestCandidate suggests the sentences of a candidate that lacks the evidence to be filled in.
func (b *builder) suggestCandidate(found *candidate) {
	for _, s := range found.sentences {
		b.suggestDecision(s)
	}
}

// suggestDecisions suggests the sentences that may be decisions and are not filled in.
func (b *builder) suggestDecisions(doc outline, meeting body) {
	for _, s := range doc.underDecisions {
		if len(b.decisionLines[s.line]) == 0 {
			b.suggestDecision(s)
		}
	}

	b.suggestByWords(doc, meeting)
	b.suggestElections(doc.allBlocks)
	b.suggestContinuations(doc)
	if !b.isEnglish { // English minutes have many items, and almost all end in a note
		b.suggestItemEndings(doc)
	}
}

// suggestContinuations suggests the lines that complete a decision: the other part of a sentence that a line break has
// split, and the clauses of the list that the decision opens.
func (b *builder) suggestContinuations(doc outline) {
	const maxEntries = 8 // of a list after any other colon, which often holds only details

	remainingClauses := 0
	var firstClause block

	for i := 1; i < len(doc.allBlocks); i++ {
		above, below := doc.allBlocks[i-1], doc.allBlocks[i]
		decisions, isSplit := b.decisionLines[above.line], doc.continuedLines[above.line]
		endsInDecision := len(decisions) > 0 && strings.HasSuffix(above.text, decisions[len(decisions)-1])
		isEntry := below.kind != blockParagraph || listMark().MatchString(below.text)

		switch {
		case len(decisions) > 0 && opensClauses().MatchString(above.text):
			remainingClauses, firstClause = maxDecisionList, below
		case endsInDecision && strings.HasSuffix(above.text, ":"):
			remainingClauses, firstClause = max(remainingClauses, maxEntries), below
		case isSplit: // the list goes on after a wrapped clause
		case !isEntry, below.kind != firstClause.kind, len(below.bullet) < len(firstClause.bullet):
			remainingClauses = 0
		}

		isClause := remainingClauses > 0 && below.kind != blockHeading
		remainingClauses--
		if sentences := below.sentences(); len(sentences) > 0 && (isClause || isSplit && endsInDecision) {
			b.suggestDecision(sentences[0])
		}
	}
}

// suggestByWords suggests the sentences with a deciding word or an action of the meeting. It searches the blocks and
// not the sections, so that it also finds a decision in a line that was mistaken for a heading, a list or an annex.
func (b *builder) suggestByWords(doc outline, meeting body) {
	annexLines := map[int]bool{}
	for _, part := range doc.sections {
		for _, s := range part.sentences {
			annexLines[s.line] = part.kind == sectionAnnex
		}
	}

	for _, next := range doc.allBlocks {
		for _, s := range (block{line: next.line, text: cmp.Or(joinFilled(next.cells, ": "), next.text)}).sentences() {
			p := newPhrase(s.text)
			isRecital := recitalWords[p.at(0)] && strings.HasSuffix(s.text, ";")
			hasWord := decidingWord().MatchString(s.text) || conclusionWording().MatchString(s.text) ||
				splitDecidingWord().MatchString(strings.ReplaceAll(s.text, " ", "")) || bareVerdict().MatchString(s.text)
			isTopic := topicTitle().MatchString(s.text) && len(s.text) <= maxPlainHeading && !isResult(s.text)

			switch {
			case isRecital, isTopic:
			case annexLines[s.line]:
				if hasWord && (isResult(s.text) || proposalWording().MatchString(s.text) || !hasSubject(p)) {
					b.suggestDecision(s)
				}
			case hasWord, resolutionClause().MatchString(s.text), commitment().MatchString(s.text), meetingActs(p, meeting):
				b.suggestDecision(s)
			}
		}
	}
}

// topicTitle matches a title that announces a decision without giving its result: "Approvazione del bilancio".
var topicTitle = lazy(`(?i)^\W*(?:(?:approvazione|elezion[ei]|scelta|approval of|election of)\b[^:–-]*|\pL+ approval` +
	`|(?:\pL+ )?(?:delle )?(?:decision[eis]|delibera|deliberazion[ei]|mozione|votes)(?: prese| made| n\. \d+)?)\W*$`)

// meetingActs reports whether the meeting, or nobody in particular, is the subject of a verb that does more than report
// a discussion: "Il consiglio istituisce …", "The board instructed …", "Si sposta …".
func meetingActs(p phrase, meeting body) bool {
	if match := impersonalAction().FindStringSubmatch(p.text); match != nil &&
		!reportingVerb().MatchString(strings.ToLower(match[1]+match[2])) {
		return true
	}

	for i, word := range p.words {
		start := i
		if articles[p.at(i-1)] {
			start--
		}
		isListLabel := presentWords[word] && start == i
		if !isGroupNoun(word) || !meeting.isMeeting(word) || isListLabel || !isSign(p.at(start-1)) {
			continue
		}

		verb := i + 1
		for auxiliaries[p.at(verb)]&auxPassive == 0 &&
			(auxiliaries[p.at(verb)] != 0 || verbModifiers[p.at(verb)] || bodyNouns[p.at(verb)]) {
			verb++
		}
		isVerb := verb < len(p.words) && startsLower(p.text[p.spans[verb][0]:]) && !prepositions[p.at(verb)]
		if isVerb && !reportingVerb().MatchString(p.at(verb)) {
			return true
		}
	}
	return false
}

// suggestElections suggests the lines that give the votes of a candidate or the holder of an office, if a word for an
// election stands shortly above.
func (b *builder) suggestElections(blocks []block) {
	const maxDistance = 4 // blocks between the word and a line, or between two lines

	distance, isElection := maxDistance, false
	for _, next := range blocks {
		distance++
		name, _, _ := strings.Cut(next.asSentence().text, ":")
		isCandidate := candidateVotes().MatchString(next.asSentence().text) && leadingName(name) != "" &&
			months[cellAt(foldedWords(name), 0)] == 0 && !pageFooter().MatchString(next.text)

		isElected := isElection && electedOfficer().MatchString(next.text)
		if (isCandidate || isElected) && distance <= maxDistance {
			b.suggestDecision(next.asSentence())
			distance = 0
		} else if electionWord().MatchString(next.text) {
			isElection = electing().MatchString(next.text) || isElection && distance <= maxDistance
			distance = 0
		}
	}
}

// suggestItemEndings suggests the last sentence of each agenda item that has neither a decision nor a suggested one,
// because a decision in unusual words mostly stands there. It skips reports, and lines that are not whole sentences.
func (b *builder) suggestItemEndings(doc outline) {
	const minWords = 5 // fewer words are a signature or a note

	lastByItem, hasDecision := map[int]sentence{}, map[int]bool{}
	for _, part := range doc.sections {
		if part.kind != sectionDiscussion {
			continue
		}

		for _, s := range part.sentences {
			hasDecision[part.item] = hasDecision[part.item] || len(b.decisionLines[s.line]) > 0
			isFormality := meetingEnd().MatchString(s.text) || pageFooter().MatchString(s.text) || courtesy().MatchString(s.text)
			if len(strings.Fields(s.text)) >= minWords && !isFormality {
				lastByItem[part.item] = s
			}
		}
	}

	for item, title := range doc.items {
		last := lastByItem[item]
		if !hasDecision[item] && !reportTitle().MatchString(title.text) && !startsLower(last.text) && !b.covered[last] {
			b.suggestDecision(last)
		}
	}
}

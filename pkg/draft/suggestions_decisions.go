package draft

import (
	"cmp"
	"slices"
	"strings"
)

// Decisions can be worded in any way, so suggestions rest on independent signs: wording, the meeting as the subject of
// an action, and the position of a sentence.

// resolvingVerbExpr is the part of a pattern that matches the verb of a formal resolution.
const resolvingVerbExpr = `(?:resolve[ds]|agree[ds]|decide[ds]|deliber(?:a|ato)|decide|deciso|stabilisce)`

// answerExpr is the part of a pattern that matches a yes or no that stands alone, unlike "no" in "no news".
const answerExpr = `(?:(?:yes|yeah|yep|nope|nah|sì)(?:\PL|$)|(?:no|si|ok|sure|certo|probably not|not now)\s*(?:[,.!;(]|$))`

// Word stems that hint at a decision. decidingWordPattern combines the two languages.
const (
	italianDecidingExpr = `deci[ds]|vot[aio]|approv|d'accord|accord(?:at|ano|a\b)|astien|asten|contrari|favorevol|a favore` +
		`|rinvi|rimand|deliber(?:a|ano|iamo|at\pL|are)\b|unanim|concord|conven[gu]|convien|stabili[str]|sce[lg][tl]` +
		`|(?:ri)?ele(?:tt[oaie]\b|gg)|nomin[ae]|mozion|opt[ai]|incaric|mandato a|(?:ri)?conferm(?:at|an|a\b)|acconsent` +
		`|autorizz|fissa(?:t|no|\b)|si impegn|istitui[str]|accolt|accogli|accett[ai]|respin|bocci|rifiut|ratific|adott` +
		`|design(?:a|ano|at[oaie])\b|stanzi[ao]|obiezion|via libera|maggioranza|posticip|slitt|ammess[oaie]\b|proclam` +
		`|acclam|preferit|annull[ai]|sospe(?:s[oaie]\b|nd)|aggiorna(?:t[oa])? a|affid(?:a|ano|at\pL)\b|demand[ao]t` +
		`|assegnat|prorog|revoc[ah]|scartat|pattui|vinc(?:e|ono|itor\pL|itrice)\b|conclu[sd]\pL+ (?:di|che)\b` +
		`|(?:ha|hanno|abbiamo|stat\pL|viene|vengono) (?:definit|dispost|destinat|rinnovat|programmat|ritirat|indett)` +
		`|dispone di \pL+re\b|aderi(?:sce|amo|re|r)|conce(?:de|ss[oa])\b|conferi(?:sc|t|re)|devol[uv]|erogare|cooptat|subentr` +
		`|espuls|decadut|accanton|soprass[ie]|differit[oa]|avall|alzata di mano|esprim\pL+ parere|propone\b` +
		`|delegat[oa] a\b|preval(?:s|e\b)|fa(?:nno|tt[oa])? propri|spostat[oa] a|negat[oa]\b|riparl|il via a`
	// englishDecidingExpr matches English words such as "agreed", "motion" and "elected".
	englishDecidingExpr = `acclaim|confirm(?:ed|s)|second(?:ed|s\b|er|\W*(?:by\b|:|$))|select(?:ed|s)|authori[sz]|in favou?r` +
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
	// decidingWordPattern matches a word for deciding, voting, electing, assenting, refusing or referring, such as
	// "approved". Most entries are stems. Exact forms are listed where the stem is too broad: "elected", not
	// "electric".
	decidingWordPattern = lazy(`(?i)\b(?:` + italianDecidingExpr + `|` + englishDecidingExpr + `)`)

	// conclusionPattern matches a phrase that often accompanies a decision, such as "after discussion" or "from now
	// on".
	conclusionPattern = lazy(`(?i)\b(?:(?:dopo|al termine d)\pL*\b.{1,25}(?:discussione|confronto|dibattito)|si riserva` +
		`|d'ora in(?: poi| avanti|nanzi)|invariat|con effetto (?:immediato|da)|a decorrere da|(?:resta|rimane) (?:in carica|com|a \d)` +
		`|(?:after|following) (?:\pL+ ){0,2}(?:discussion|debate)|from now on|henceforth|going forward|m/s/[cp]\b` +
		`|with (?:immediate )?effect|effective immediately|will (?:stay|remain|continue)|keep\w* (?:\pL+ ){1,2}(?:as is|the same)` +
		`|(?:form(?:ed)?|set up|establish(?:ed)?) an? (?:\pL+ )?(?:\pL*committee|working group)|adoption of` +
		`|no (?:further )?(?:action|change)|(?:at|to|until) (?:a later|a future|another) (?:date|meeting)` +
		`|(?:revisit|come back to|leave|push(?:ed)?|punt)\b.{0,30}(?:for now|later|next (?:meeting|week|month|time))` +
		`|(?:spend|budget(?:ed)?|up to|donate|set aside|reimburse)(?: \pL+){0,2} \\?[$£€]|(?:date|time) (?:is |was )?set` +
		`|finali[sz]ed|to be the best)|: [$£€]\d+ for ` +
		`|^\W*(?:outcome|result|conclusion|esito|risultat[oi]|conclusione)\W*:`)

	// informalYesNoPattern matches everyday words for agreeing or refusing: "we are fine with that", "not worth it".
	informalYesNoPattern = lazy(`(?i)\b(?:nulla osta|assenso|consenso|nessuno si oppone|va(?:nno)? bene|ok (?:per|a)|piace\b|salta\b|ci (?:ri)?vediamo` +
		`|tutti (?:sono )?(?:content|convint)|lascia\pL* (?:perdere|stare)|non se ne fa|niente da (?:fare|obiettare)` +
		`|(?:cool|fine|ok|good|happy|comfortable) with|(?:all|everyone|members|were) (?:\pL+ )?(?:happy|content|likes?)\b` +
		`|(?:sounds?|looks?) (?:good|great|fine)|works for (?:us|all|everyone)|go for it|green.?light|thumbs up|on board\b` +
		`|(?:no ?one|nobody|none) (?:was )?against|unless (?:\pL+ ){0,4}concerns|(?:received|general|broad|full) support` +
		`|not (?:going to (?:do|happen)|doing|worth)|we(?:'re| are) doing|we (?:do not|don't) want|let'?s \pL|scrapp?(?:ed)?\b)`)

	// appointmentPattern matches a sentence that gives someone a position, such as "Ann is now an officer".
	appointmentPattern = lazy(`(?i)\b(?:(?:is|are|becomes?|will be) (?:(?:now|also|officially|our|new) )+(?:\pL+ ){0,2}` +
		`(?:officer|member|president|vp\b|chair|secretary|treasurer|coordinator|director|head|lead|rep\b)` +
		`|(?:is|will be) (?:the )?(?:president|chair|secretary|treasurer|coordinator|in charge)|tak(?:es?|ing) (?:over|the lead)` +
		`|(?:will|to) (?:be|serve|continue|remain|stay on)(?: on)? (?:as|the new|our)\b|re-?elect|(?:been|was) assigned` +
		`|(?:sarà|diventa|è) (?:(?:il|la) (?:nuov|referent)|soci[oa]\b)|nuov[oai] (?:soci|president|segretari|tesorier)` +
		`|assume (?:la carica|il ruolo)|entra(?:no)? (?:nel|a far parte))`)

	// leadingYesNoPattern matches a sentence that starts with a bare yes or no: "b. No, too dear".
	leadingYesNoPattern = lazy(`(?i)^\W*(?:\w{1,3}[.)]\s*)?` + answerExpr)
	// trailingYesNoPattern matches a proposal and its yes or no in one line, such as "New kettle -- yes".
	trailingYesNoPattern = lazy(`(?i)\pL.*(?:\s\\?[-–—]+|[?:>→])\s*` + answerExpr)
	// openQuestionPattern matches a question about what the group should do: "Shall we buy a kettle?".
	openQuestionPattern = lazy(`(?i)\b(?:(?:should|shall|can|will) we|do we want|vogliamo|facciamo|possiamo)\b.*\?\W*$`)

	// resolutionClausePattern matches the start of a clause of a resolution: "b) That the clerk write", "Di aprire".
	resolutionClausePattern = lazy(`^(?:\(?\w{1,4}[.)]\s*)?(?:That (?:the |an? |all |no |\p{Lu}|\pL+ be )` +
		`|D[iI] (?i:\pL+[aei]re)\b)`)
	// clausesIntroPattern matches a line that introduces the clauses of a resolution: "Resolved", "It was agreed that",
	// "Resolved as follows:", or "Resolved: a) to buy" with the first clause.
	clausesIntroPattern = lazy(`(?i)^\W*(?:it was )?` + resolvingVerbExpr + `\W*$|\b` + resolvingVerbExpr +
		`(?: (?:that|to|di)$|[^.]{0,30}(?::\W*$|\s\(?[ai1][.)] ))`)

	// commitmentPattern matches a statement of what the group will do: "We will pay", "It will be raised".
	commitmentPattern = lazy(`(?i)\b(?:we|board|committee|council|club|group)(?:'ll| will| shall| won't|(?: is| are|'re) going to)\b` +
		`|\b\pL{2,}[aeir]remo\b|\bsi \pL+r(?:à|anno)|\b(?:andiamo|procediamo|facciamo|teniamo|compriamo|prendiamo)\b` +
		`|\b(?:will|shall) (?:not |now |no longer )?be (?:\pL+ed|paid|bought|kept)\b` +
		`|\b(?:verr(?:à|anno)|sar(?:à|anno)) \pL+[aiu]t[oaie]\b`)

	// capitalParticiplePattern matches a line that is only a past participle in capitals, such as "RESCHEDULED".
	capitalParticiplePattern = lazy(`^\W*\p{Lu}{3,}(?:ED|AT[OA])\W*$`)

	// thanksOrReminderPattern matches the Italian verbs "ringrazia" (thanks) and "ricorda" (reminds).
	thanksOrReminderPattern = lazy(`(?i)\b(?:ringrazi|ricorda)`)

	// unspacedDecidingWordPattern matches words such as "was agreed" in a text whose spaces were removed. A PDF can
	// have stray spaces inside words.
	unspacedDecidingWordPattern = lazy(`(?i)approved|approvat|unanim|resolvedth|wasagreed|decided|deciso`)

	// impersonalActionPattern matches an action without a named subject, and captures its verb: "Si sposta la
	// riunione", "Viene creato un gruppo", "It was proposed that".
	impersonalActionPattern = lazy(`(?i)(?:^\W*|[,:;] )(?:(?:quindi|pertanto|infine|inoltre|dunque),? )?` +
		`(?:si(?: è| sono)?|viene|vengono|(?:è|sono) stat[oaie]) (?:(?:quindi|pertanto|infine|inoltre|poi) )?(\pL+)` +
		`|\bit was (?:also |then |therefore )?(\pL+ed) (?:to|that)\b`)

	// reportingVerbPattern matches a verb that only narrates the meeting, such as "discussed", "heard" or "was".
	reportingVerbPattern = lazy(`^(?:discu|parl|present|illustr|ricord|ringrazi|prend|pres[oa]|apr|apert|chiu|conclu|riuni` +
		`|svol|ten[ug]|tien|tratt|esamin|analizz|segnal|sottoline|evidenzi|inform|comunic|rifer|legg|lett|passa` +
		`|osserv|not|rilev|constat|precis|spieg|chie[ds]|richie[ds]|ricev|affront|valut|consider|auspic|sper|può|pot` +
		`|inizi|cominci|è$|sono$|report|review|receiv|thank|hear|met$|meet|talk|ask|mention|explain|stated|advis|felt` +
		`|suggest|point|hope|welcom|soffer|riport|dà$|reso$|open|clos|start|end|began|commenc|adjourn|held|call` +
		`|acknowledg|observ|attend|only$|was$|were$|is$|are$|had$)`)

	// stockPhrasePattern matches a stock phrase that sounds like a decision but is not, such as "vote of thanks".
	stockPhrasePattern = lazy(`(?i)\blett[oa]\W+(?:e )?(?:approvat|confermat)\pL\W+(?:e|ed|il presente)\b|\bda deliberare\b` +
		`|\batt[ao] a deliberare|\bvote of thanks\b|\bno (?:\pL+ )?(?:business|declarations?)\b|^\W*next meeting\W*:`)
	// pageFooterPattern matches a line that ends in a page number, such as "Minutes of May, page 2".
	pageFooterPattern = lazy(`(?i)\b(?:pag(?:e|ina|\.)? ?\d+(?: (?:di|of) [\d?]+)?|\d+ (?:di|of) \d+)$`)

	// electionHintPattern matches a word for an election, a vote or an elected office, such as "treasurer".
	electionHintPattern = lazy(`(?i)\b(?:elect|elez|candida|nomin|ballot|scrutin|spoglio|vot[eia]|chair|president|secretary` +
		`|segretari|treasurer|tesorier)`)
	// electionPattern matches a word for the election itself, such as "elected".
	electionPattern = lazy(`(?i)\b(?:elect(?:ion|ed|ing)|elez|elett|nominat|slate|new (?:board|committee|officers)|voted)`)
	// electedOfficerPattern matches a line with an office and a name: "Treasurer: Ann Reed", "Ann Reed is Treasurer".
	electedOfficerPattern = lazy(`(?i:chair|president|secretar|segretari|treasurer|tesorier|officer|director|member|consiglier)` +
		`\pL*\W+\p{Lu}|\p{Lu}\pL+\W+(?:(?:is|are|as|for|the) )*(?i:vice|chair|president|secretar|treasurer|tesorier)`)
	// candidateVotesPattern matches a line with a candidate and a number of votes: "Ada Riva: 21".
	candidateVotesPattern = lazy(`^\p{Lu}[\pL'. ]{1,40}?(?:\(.*\))?[\s:,–-]+` +
		`(?:voti:? )?[1-9]\d{0,2}(?: (?:vot\pL+|preferenze))?\W?$`)
)

// suggestDecision offers a sentence to the user as a possible decision. It skips a stock phrase such as "vote of
// thanks", and a sentence that is already known as a decision in its line.
func (b *draftBuilder) suggestDecision(s sentence) {
	const maxStockPhrase = 280 // bytes; a longer text says more than the stock phrase

	key := foldedKey(s.text)
	isOnlyStockPhrase := stockPhrasePattern().MatchString(s.text) && len(s.text) < maxStockPhrase
	if key == "" || isOnlyStockPhrase {
		return
	}

	// Only the latest sentences of the line are compared, so that the time stays linear in a very long paragraph.
	const maxCompared = 30
	knownInLine := b.decisionTextsByLine[s.line]
	recentInLine := knownInLine[max(0, len(knownInLine)-maxCompared):]
	containsSentence := func(text string) bool { return strings.Contains(foldedKey(text), key) }
	if slices.Contains(knownInLine, s.text) || slices.ContainsFunc(recentInLine, containsSentence) {
		return
	}

	b.decisionTextsByLine[s.line] = append(knownInLine, s.text)
	delete(b.isHandled, s) // allows the suggestion even if the sentence was already suggested as a list of people
	b.suggestAs(decisionSuggestion, s)
}

func (b *draftBuilder) suggestCandidate(doubtful *decisionCandidate) {
	for _, s := range doubtful.sentences {
		b.suggestDecision(s)
	}
}

func (b *draftBuilder) suggestDecisions(doc outline, meeting meetingGroup) {
	for _, s := range doc.decisionHints {
		if len(b.decisionTextsByLine[s.line]) == 0 {
			b.suggestDecision(s)
		}
	}

	b.suggestByWording(doc, meeting)
	b.suggestRequests(doc)
	b.suggestElections(doc.allBlocks)
	b.suggestAnswers(doc.allBlocks)
	b.suggestContinuations(doc)
	if !b.isEnglish { // in English minutes, the last sentence of an item is almost never a decision
		b.suggestItemEndings(doc)
	}
}

// suggestContinuations suggests the lines that complete a decision: the rest of a sentence after a line break, and the
// entries of a list below a line such as "Resolved as follows:".
func (b *draftBuilder) suggestContinuations(doc outline) {
	const maxEntries = 8 // for a list below any other decision that ends in ":"; such lists often hold only details

	entriesLeft := 0
	var firstEntry block

	for i := 1; i < len(doc.allBlocks); i++ {
		above, below := doc.allBlocks[i-1], doc.allBlocks[i]
		decisionsAbove, isLineWrapped := b.decisionTextsByLine[above.line], doc.continuesBelow[above.line]
		aboveEndsInDecision := len(decisionsAbove) > 0 &&
			strings.HasSuffix(above.text, decisionsAbove[len(decisionsAbove)-1])
		isEntry := below.kind != blockParagraph || listMarkPattern().MatchString(below.text)

		switch {
		case len(decisionsAbove) > 0 && clausesIntroPattern().MatchString(above.text):
			entriesLeft, firstEntry = maxDecisionListLines, below
		case aboveEndsInDecision && strings.HasSuffix(above.text, ":"):
			entriesLeft, firstEntry = max(entriesLeft, maxEntries), below
		case isLineWrapped:
		case !isEntry, below.kind != firstEntry.kind, len(below.bullet) < len(firstEntry.bullet):
			entriesLeft = 0
		}

		isInList := entriesLeft > 0 && below.kind != blockHeading
		entriesLeft--
		continuesWrappedDecision := isLineWrapped && aboveEndsInDecision
		if sentences := below.sentences(); len(sentences) > 0 && (isInList || continuesWrappedDecision) {
			b.suggestDecision(sentences[0])
		}
	}
}

// suggestByWording suggests each sentence that has a word such as "approved", or says that the meeting does something.
// It searches all lines, so that it also finds a decision that was mistaken for a heading, a list or an annex.
func (b *draftBuilder) suggestByWording(doc outline, meeting meetingGroup) {
	annexLines := map[int]bool{}
	for _, part := range doc.sections {
		for _, s := range part.sentences {
			annexLines[s.line] = part.kind == sectionAnnex
		}
	}

	for _, next := range doc.allBlocks {
		text := cmp.Or(joinFilled(next.cells, ": "), next.text)
		for _, s := range (block{line: next.line, text: text}).sentences() {
			p := newPhrase(s.text)
			isPreamble := preambleWords[p.at(0)] && strings.HasSuffix(s.text, ";") // "Whereas …;"
			isOnlyTitle := decisionTitlePattern().MatchString(s.text) && len(s.text) <= maxBareHeadingLength &&
				!statesResult(s.text)

			switch {
			case isPreamble, isOnlyTitle:
			case annexLines[s.line]: // annexes quote rules, so they also need a result, a motion or a lone "Approved"
				if hasDecidingWording(s.text) &&
					(statesResult(s.text) || proposalPattern().MatchString(s.text) || !mentionsTopic(p)) {
					b.suggestDecision(s)
				}
			case hasDecidingWording(s.text), resolutionClausePattern().MatchString(s.text),
				commitmentPattern().MatchString(s.text), meetingActs(p, meeting),
				len(b.decisionTextsByLine[s.line]) > 0 && advicePattern().MatchString(s.text):
				b.suggestDecision(s)
			}
		}
	}
}

func hasDecidingWording(text string) bool {
	wordings := []pattern{
		decidingWordPattern, conclusionPattern, informalYesNoPattern, appointmentPattern, capitalParticiplePattern,
	}
	matchesText := func(wording pattern) bool { return wording().MatchString(text) }
	withoutSpaces := strings.ReplaceAll(text, " ", "")
	return slices.ContainsFunc(wordings, matchesText) || unspacedDecidingWordPattern().MatchString(withoutSpaces)
}

// suggestAnswers suggests informal decisions: a "Yes" or "No" together with the sentence before it, a line such as "New
// kettle -- yes", and the reply to a question such as "Shall we buy a kettle?".
func (b *draftBuilder) suggestAnswers(blocks []block) {
	var previous sentence
	for _, next := range blocks {
		for _, s := range next.sentences() {
			isAboutAttendance := attendanceWordPattern().MatchString(s.text) || strings.Contains(foldedKey(s.text), "quorum")
			isReply := openQuestionPattern().MatchString(previous.text) && !strings.HasSuffix(s.text, "?")

			switch {
			case isAboutAttendance, next.kind == blockHeading:
			case leadingYesNoPattern().MatchString(s.text):
				b.suggestDecision(previous)
				b.suggestDecision(s)
			case isReply, trailingYesNoPattern().MatchString(s.text):
				b.suggestDecision(s)
			}
			previous = s
		}
	}
}

// decisionTitlePattern matches a title that announces a decision without giving its result: "Approval of the budget".
var decisionTitlePattern = lazy(`(?i)^\W*(?:(?:approvazione|elezion[ei]|scelta|approval of|election of)\b[^:–-]*|\pL+ approval` +
	`|(?:\pL+ )?(?:delle )?(?:decision[eis]|delibera|deliberazion[ei]|mozione|votes)(?: prese| made| n\. \d+)?)\W*$`)

// meetingActs reports whether a sentence says that the meeting does something, as in "The board instructed …" or the
// impersonal "It was proposed that …". Verbs that only narrate, such as "discussed", do not count.
func meetingActs(p phrase, meeting meetingGroup) bool {
	if match := impersonalActionPattern().FindStringSubmatch(p.text); match != nil {
		verb := strings.ToLower(match[1] + match[2]) // one of the two groups is empty
		if !reportingVerbPattern().MatchString(verb) {
			return true
		}
	}

	for i, word := range p.words {
		start := i
		if articles[p.at(i-1)] {
			start--
		}
		isListLabel := presentWords[word] && start == i // "Presenti", as opposed to "I presenti"
		namesGroup := isGroupNoun(word) || meeting.isBody(word)
		refersToMeeting := namesGroup && meeting.isMeeting(word) && !isListLabel
		if !refersToMeeting || !isPunctuation(p.at(start-1)) {
			continue
		}

		verbIndex := i + 1
		for canPrecedeActiveVerb(p.at(verbIndex)) {
			verbIndex++
		}
		isVerb := verbIndex < len(p.words) && startsLower(p.textFrom(verbIndex)) && !prepositions[p.at(verbIndex)]
		if isVerb && !reportingVerbPattern().MatchString(p.at(verbIndex)) {
			return true
		}
	}
	return false
}

func canPrecedeActiveVerb(word string) bool {
	isPassive := auxiliaries[word]&auxPassive != 0
	return !isPassive && (auxiliaries[word] != 0 || verbModifiers[word] || groupNouns[word])
}

// suggestElections suggests lines that look like election results. "Ada Riva: 21" must closely follow a hint such as
// "vote" or "treasurer". "Treasurer: Ann Reed" could be a mere signature, so it also needs a word such as "elected".
func (b *draftBuilder) suggestElections(blocks []block) {
	const maxDistance = 4 // blocks between the word and a line, or between two lines

	linesSinceHint, isInElection := maxDistance, false
	for _, next := range blocks {
		linesSinceHint++
		name, _, _ := strings.Cut(next.asSentence().text, ":")
		isDateOrFooter := months[stringAt(foldedWords(name), 0)] != 0 || pageFooterPattern().MatchString(next.text)
		hasNameAndVotes := candidateVotesPattern().MatchString(next.asSentence().text) && leadingName(name) != ""
		isCandidate := hasNameAndVotes && !isDateOrFooter

		isElected := isInElection && electedOfficerPattern().MatchString(next.text)
		if (isCandidate || isElected) && linesSinceHint <= maxDistance {
			b.suggestDecision(next.asSentence())
			linesSinceHint = 0
		} else if electionHintPattern().MatchString(next.text) {
			continuesElection := isInElection && linesSinceHint <= maxDistance
			isInElection = continuesElection || electionPattern().MatchString(next.text)
			linesSinceHint = 0
		}
	}
}

// suggestItemEndings suggests the last sentence of each agenda item in which no decision was found, because a decision
// in unusual words mostly stands at the end of its item. It skips reports and sentence fragments.
func (b *draftBuilder) suggestItemEndings(doc outline) {
	const minWords = 5 // fewer words are a signature or a note

	lastSentenceByItem, hasDecision := map[int]sentence{}, map[int]bool{}
	for _, part := range doc.sections {
		if part.kind != sectionDiscussion {
			continue
		}

		for _, s := range part.sentences {
			hasDecision[part.item] = hasDecision[part.item] || len(b.decisionTextsByLine[s.line]) > 0
			isBoilerplate := meetingEndPattern().MatchString(s.text) || pageFooterPattern().MatchString(s.text) ||
				thanksOrReminderPattern().MatchString(s.text)
			if wordCount(s.text) >= minWords && !isBoilerplate {
				lastSentenceByItem[part.item] = s
			}
		}
	}

	for item, title := range doc.items {
		last := lastSentenceByItem[item]
		mayHaveMissedDecision := !hasDecision[item] && !reportTitlePattern().MatchString(title.text)
		if mayHaveMissedDecision && !startsLower(last.text) && !b.isHandled[last] {
			b.suggestDecision(last)
		}
	}
}

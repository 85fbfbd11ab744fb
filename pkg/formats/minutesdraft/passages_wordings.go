package minutesdraft

// This file has the wordings by which passages_signs.go finds what may be a decision.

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

	// resolutionIntroPattern matches a line whose last word introduces a list of resolutions: "L'assemblea DELIBERA".
	resolutionIntroPattern = lazy(`(?i)\b(?:delibera|decide|stabilisce)\W*$`)
	// resolutionStartPattern matches the start of a resolution in an Italian list: "di approvare" (to approve).
	resolutionStartPattern = lazy(`^\W*[dD]i (?:non )?\p{Ll}+r(?:e|si)\b`)
	// resolutionClausePattern matches the start of a clause of a resolution: "b) That the clerk write", "Di aprire".
	resolutionClausePattern = lazy(`^(?:\(?\w{1,4}[.)]\s*)?(?:That (?:the |an? |all |no |\p{Lu}|\pL+ be )` +
		`|D[iI] (?i:\pL+[aei]re)\b)`)
	// clausesIntroPattern matches a line that introduces the clauses of a resolution: "Resolved", "It was agreed that",
	// "Resolved as follows:", or "Resolved: a) to buy" with the first clause.
	clausesIntroPattern = lazy(`(?i)^\W*(?:it was )?` + resolvingVerbExpr + `\W*$|\b` + resolvingVerbExpr +
		`(?: (?:that|to|di)$|[^.]{0,30}(?::\W*$|\s\(?[ai1][.)] ))`)

	// proposalPattern matches the words that put a proposal, such as "moved" or "motion to".
	proposalPattern = lazy(`(?i)\b(?:motion(?:ed)? (?:to|was|by|that|made)|made a motion|moved?|moves|proposed|propone)\b`)
	// procedurePattern matches the words of voting procedure, such as "seconded" or "in favour".
	procedurePattern = lazy(`(?i)\bsecond(?:ed|s)?\b|\bin favou?r\b|\bai voti\b|\bvotazione\b`)
	// ballotPattern matches the words which say that people voted, also if the votes are in no form that Tavolo reads.
	ballotPattern = lazy(`(?i)\b(?:(?:si|hanno|abbiamo)(?: è| sono)? vot\pL+|votiamo|votano|voti|votazione|scrutinio` +
		`|ballottaggio|alzata di mano|maggioranza|preferenze|vot(?:ed|es)|show of hands|majority|motion|mozione)\b`)

	// decisionTitlePattern matches a title that announces a decision without giving its result: "Approval of the budget".
	decisionTitlePattern = lazy(`(?i)^\W*(?:(?:approvazione|elezion[ei]|scelta|approval of|election of)\b[^:–-]*|\pL+ approval` +
		`|(?:\pL+ )?(?:delle )?(?:decision[eis]|delibera|deliberazion[ei]|mozione|votazion[ei]|votes)(?: prese| made| n\. \d+)?)\W*$`)
	// reportTitlePattern matches the title of an agenda item that only gives information, such as "Treasurer's report".
	reportTitlePattern = lazy(`(?i)\b(?:reports?|updates?|correspondence|matters arising|announcements|news|comunicazioni` +
		`|aggiornament[oi]|notizie|e-?mail votes)\b`)

	// commitmentPattern matches a statement of what the group will do: "We will pay", "It will be raised".
	commitmentPattern = lazy(`(?i)\b(?:we|board|committee|council|club|group)(?:'ll| will| shall| won't|(?: is| are|'re) going to)\b` +
		`|\b\pL{2,}[aeir]remo\b|\bsi \pL+r(?:à|anno)|\b(?:andiamo|procediamo|facciamo|teniamo|compriamo|prendiamo)\b` +
		`|\b(?:will|shall) (?:not |now |no longer )?be (?:\pL+ed|paid|bought|kept)\b` +
		`|\b(?:verr(?:à|anno)|sar(?:à|anno)) \pL+[aiu]t[oaie]\b`)

	// capitalParticiplePattern matches a line that is only a past participle in capitals, such as "RESCHEDULED".
	capitalParticiplePattern = lazy(`^\W*\p{Lu}{3,}(?:ED|AT[OA])\W*$`)

	// thanksOrReminderPattern matches the Italian verbs "ringrazia" (thanks) and "ricorda" (reminds).
	thanksOrReminderPattern = lazy(`(?i)\b(?:ringrazi|ricorda)`)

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

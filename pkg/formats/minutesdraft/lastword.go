package minutesdraft

import eventv1 "tavolo/proto/tavolo/event/v1"

const authorityExpr = `(?:dirett(?:ore|rice)|direzione|dirigente|primari[oa]|azienda|director|manage(?:r|ment)|head of \pL+)`

var (
	advicePattern = lazy(`(?i)\b(?:esprim|espress|d[àa]|dato|rende|formula)\pL*\b.{0,40}\bparere\b|\bparere (?:consultivo|non vincolante)` +
		`|\b(?:scelta|decisione)(?: finale)? (?:spett|compet|rest|è rimess)\pL* a|\b(?:deciderà|decideranno) (?:il|la|l')` +
		`|\b` + authorityExpr + ` (?:deciderà|will decide|decides)|\braccomanda(?:no|re)? a` +
		`|\b(?:gives?|gave|issue[ds]?|express(?:e[ds])?) (?:an?|its) (?:\pL+ )?opinion|\b(?:recommend(?:s|ed)?|advise[ds]?) (?:to )?the ` +
		`(?:board|council|` + authorityExpr + `)|\bdecision (?:rests|lies) with`)
	confirmationPattern = lazy(`(?i)\b(?:salvo|previa|in attesa d\pL*|serve|subordinat[oa] a\pL*|sottopost[oa] a\pL*|subject to|pending` +
		`|needs?|requires?)\W.{0,25}(?:approvazione|conferma|ratifica|autorizzazione|via libera|approval|confirmation|sign.off)` +
		`.{0,25}` + authorityExpr + `|\b(?:subject to|pending|needs?) (?:the )?` + authorityExpr + `(?:'s)? (?:approval|confirmation)` +
		`|\b` + authorityExpr + ` (?:deve|dovrà|must|has to) (?:conferm|approv|ratific|confirm)`)
)

func lastWordIn(text string) eventv1.LastWord {
	switch {
	case confirmationPattern().MatchString(text):
		return eventv1.LastWord_LAST_WORD_MANAGEMENT
	case advicePattern().MatchString(text):
		return eventv1.LastWord_LAST_WORD_ADVICE
	}
	return eventv1.LastWord_LAST_WORD_UNSPECIFIED
}

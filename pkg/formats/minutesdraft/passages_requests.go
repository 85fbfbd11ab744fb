package minutesdraft

// A request and a decision of others are outcomes too. A person says which kind each one is.

var (
	// groupRequestPattern matches a request of the meeting itself: "Si chiede al Comune", "The group asks the trust".
	groupRequestPattern = lazy(`(?i)\b(?:si|gruppo|consulta|comitato|tavolo|assemblea|consiglio|presenti|utenti|familiari)` +
		`(?: ha| hanno| è)? (?:(?:ri)?chie(?:de|dono|sto)|sollecita(?:no|to)?)\b|\b(?:ri)?chiediamo\b` +
		`|\b(?:we|group|committee|forum|panel|members|users|carers) (?:ask(?:s|ed)?|request(?:s|ed)?|urge[ds]?)\b`)
	// otherRequestPattern matches a request of one member, or one without a subject: "Nora chiede che", "Raj asked for".
	otherRequestPattern = lazy(`(?i)\b(?:chiede|ha chiesto|viene (?:ri)?chiesto) (?:che|al|alla|all')\b` +
		`|\b(?:asks|asked) (?:for|that)\b`)
	// outsideDecisionPattern matches a report that someone has decided: "Il direttore ha deciso".
	outsideDecisionPattern = lazy(`(?i)\b(?:ha|hanno) (?:deciso|stabilito|disposto) (?:di|che)\b|\b(?:has|have) decided\b` +
		`|\b(?:prend(?:e|iamo|ono)|preso) atto della (?:decisione|scelta)|\b` + authorityExpr + ` (?:comunica|annuncia|announced?s?) (?:che|that)\b` +
		`|\b` + authorityExpr + ` decided\b|\b(?:note[ds]|(?:take[sn]?|took) note of) the (?:\S+ )?decision\b`)
	// otherDayPattern matches a reference to an earlier time: "l'anno scorso", "last month".
	otherDayPattern = lazy(`(?i)\bscors[oa]\b|\blast (?:time|week|month|year|meeting)\b`)
)

func reportsRequestOrOutsideDecision(text string) bool {
	isRequest := groupRequestPattern().MatchString(text) || otherRequestPattern().MatchString(text)
	return (isRequest || outsideDecisionPattern().MatchString(text)) && !otherDayPattern().MatchString(text)
}

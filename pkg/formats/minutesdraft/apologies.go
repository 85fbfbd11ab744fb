package minutesdraft

var (
	// apologyPattern matches a word for an announced absence, or a cell with only its abbreviation: "A.G.".
	apologyPattern = lazy(`(?i)\b(?:giustificat[oaie]|giust|scusat[oaie]|apologies|regrets|excused)\b|^(?:a\.?)?g\.?$`)
	// noApologyPattern matches the opposite, such as "non giustificato" or "without apologies".
	noApologyPattern = lazy(`(?i)\b(?:non?|not|senza|without|ingiustificat[oaie]|unexcused)\b`)
)

// statesApology reports whether the words that call a person absent also say that she sent apologies.
func statesApology(text string) bool {
	return apologyPattern().MatchString(text) && !noApologyPattern().MatchString(text)
}

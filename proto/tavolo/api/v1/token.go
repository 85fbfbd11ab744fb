package apiv1

// NeedsInitiative reports whether a token with this right is limited to one initiative.
func (r TokenRight) NeedsInitiative() bool {
	return r == TokenRight_TOKEN_RIGHT_MINUTES || r == TokenRight_TOKEN_RIGHT_FACILITATE
}

package access

// Reader is the recipient of a response, whose rights determine what is redacted. For live updates, which many people
// share, only Audience is set.
type Reader struct {
	Audience
	caller       Caller
	participant  string // the reader's participant id, or ""
	personFilter string // a participant id or pseudonym by which RedactRoles filters its list, or ""
	// withholdsSecrets is true if the reader gets their own side and consents only as other members do (secrets.go).
	withholdsSecrets bool
}

// maySeePrivateData reports whether the reader may see a participant's private data, such as their consents and
// stakeholder group. Only facilitators and the participant themselves may.
func (r Reader) maySeePrivateData(participant string) bool {
	return r.Facilitates || r.isSelf(participant) && !r.withholdsSecrets
}

func (r Reader) isSelf(participant string) bool {
	return r.participant != "" && participant == r.participant
}

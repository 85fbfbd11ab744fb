package access

// Reader is the person, or the audience of a live document, for whom a response is redacted.
type Reader struct {
	Audience
	caller      Caller
	participant string // the reader's participant id, or ""
	onlyPerson  string // the person whose roles the reader requested, or ""
}

// maySee reports whether the reader may see what a participant stated about themselves.
func (r Reader) maySee(participant string) bool {
	return r.Facilitates || r.participant != "" && participant == r.participant
}

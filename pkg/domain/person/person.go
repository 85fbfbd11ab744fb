package person

import "slices"

// Person has the answers that hold for all seats of one person.
type Person struct {
	Side Side
	// SideSeat is the seat under which a merged person has stated Side. Only its consent can show that side.
	SideSeat string
	// Consents has one answer for each code, and the caller must not modify it.
	Consents []Consent
	// IsErased is true if the seat that was asked for is erased, or the person's first seat. That ends all consents.
	IsErased bool
}

// Consent returns the answer to a consent, and false if there is no entry, as for the people of past minutes.
func (p Person) Consent(code string) (Consent, bool) {
	if i := slices.IndexFunc(p.Consents, func(c Consent) bool { return c.Code == code }); i >= 0 {
		return p.Consents[i], true
	}
	return Consent{}, false
}

// Gives reports whether she has said yes.
func (p Person) Gives(code string) bool {
	consent, _ := p.Consent(code)
	return consent.Given && !p.IsErased
}

// SaysNo reports whether she was asked and has refused, or is erased.
func (p Person) SaysNo(code string) bool {
	consent, hasEntry := p.Consent(code)
	return p.IsErased || (hasEntry && consent.IsNo())
}

// Refuses is like SaysNo, but also holds if she is listed as not asked yet.
func (p Person) Refuses(code string) bool {
	consent, hasEntry := p.Consent(code)
	return p.IsErased || (hasEntry && !consent.Given)
}

// SaysNo is Person.SaysNo for the person of a seat.
func (d *Directory) SaysNo(id, code string) bool { return d.PersonOf(id).SaysNo(code) }

// Refuses is Person.Refuses for the person of a seat.
func (d *Directory) Refuses(id, code string) bool { return d.PersonOf(id).Refuses(code) }

// ShowsSide reports whether the person of a seat lets the group know her side.
func (d *Directory) ShowsSide(id string) bool { return d.PersonOf(id).Gives(SideConsent) }

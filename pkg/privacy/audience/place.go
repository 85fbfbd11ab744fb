package audience

import (
	"regexp"
	"strings"
)

// This file recognises a meeting's place that could let a stranger into a call.

const (
	webAddress = `https?://|\bwww\.|\w\w\.([a-z]{2,3}|[\w-]+\.[a-z]+)/\w|\w\w\.(com|eu|io|it|net|org|si|us)\b|\bt\.me/`
	// Any word beside the mention of a call can be its room, its user name or its passcode.
	mentionOfCall = `\b(discord|gotomeeting|jitsi|lifesize|meet|on-?line|remoto|skype|teams|telegram|webex|whatsapp|zoom)\b|` +
		`\bvideo ?(call|chiamat|confer)|\b[a-z]{3}-[a-z]{4}-[a-z]{3}\b`
	labelOfCode = `\b(cod|codice|code|credenziali|id|pass|passcode|passw|password|pss?w|pwd?)\b|\bp\.?i\.?n\b\D{0,20}\d{3}|` +
		`\b(chiave|parola) (d\W|di )(accesso|ordine)|\bparola (chiave|segreta)`
	// These numbers are unlike a date, and unlike a house number beside a postal code.
	numberToDial = `\d{6}|\d\d[ .-]\d{3,4}[ .-]\d{2,4}\b|(\+|\b[038])([ ./–-]*\d){8}|\b(tel|telefono|cell|phone)\W*\d`
)

var (
	signOfAccess    = regexp.MustCompile(`(?i)` + strings.Join([]string{webAddress, mentionOfCall, labelOfCode, numberToDial}, "|"))
	postalCodeLabel = regexp.MustCompile(`(?i)cod(\.|ice) ?(di avviamento )?postale|(post|postal|zip) code`)
)

func givesAccess(place string) bool {
	place = strings.Join(strings.Fields(place), " ") // a pasted invitation has no-break spaces
	return signOfAccess.MatchString(postalCodeLabel.ReplaceAllString(place, ""))
}

package audience

import (
	"regexp"
	"strings"
)

// This file recognises a meeting's place that could let a stranger into a call.

const (
	webAddress = `https?://|\bwww\.|\w\w\.([a-z]{2,4}|[\w-]+\.[a-z]+)/\w|\w\w\.(com|eu|io|it|net|org|si|us)\b|\bt\.me/`
	// Any word beside the mention of a call can be its room, its user name or its passcode.
	mentionOfCall = `\b(a distanza|call|collegamento web|on[ -]?line|remoto|telematic\w|virtual\w?|webinar)\b|` +
		`\b(audio|tele|video)[ -]?(call|chiamat|collegament|confer|riunion)|\b[a-z]{3}-[a-z]{4}-[a-z]{3}\b`
	nameOfService = `\b(bigbluebutton|discord|facetime|gotomeeting|hangouts?|jitsi|lifesize|(g|google)?meet|messenger|signal|skype|` +
		`(ms)?teams|telegram|webex|whatsapp|whereby|zoom)\b`
	labelOfCode = `\b(cod|codice|code|credenziali|id|pass|passcode|passw|password|pss?w|pwd?)\b|\bp\.?i\.?n\b\D{0,20}\d{3}|` +
		`\b(chiave|parola) (d\W|di )(accesso|ordine)|\bparola (chiave|segreta)`
	// These numbers are unlike a date, and unlike a house number beside a postal code.
	numberToDial = `\d{6}|\d\d[ .-]\d{3,4}[ .-]\d{2,4}\b|(\+|\b[08]\d|\b3\d\d)([ ./()-]*\d){7}|` +
		`\(0\d{1,3}\) ?\d|\b(tel|telefono|cell|phone)\W*\d`
)

var (
	signOfAccess = regexp.MustCompile(
		`(?i)` + strings.Join([]string{webAddress, mentionOfCall, nameOfService, labelOfCode, numberToDial}, "|"))
	// A pasted invitation has no-break spaces and other dashes.
	anySpaces, anyDash = regexp.MustCompile(`[\s\pZ]+`), regexp.MustCompile(`\p{Pd}`)
	postalCodeLabel    = regexp.MustCompile(`(?i)cod(\.|ice) ?(di avviamento )?postale|(post|postal|zip) code`)
)

func givesAccess(place string) bool {
	place = anyDash.ReplaceAllString(anySpaces.ReplaceAllString(place, " "), "-")
	return signOfAccess.MatchString(postalCodeLabel.ReplaceAllString(place, ""))
}

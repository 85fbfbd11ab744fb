package doc

// Voice says how a page addresses its reader. The zero value is that of members' pages, which say "tu".
type Voice int

// Impersonal is the voice for an office.
const Impersonal Voice = 1

// impersonalKeys replaces the texts that the frame and the forms add to every page.
var impersonalKeys = map[string]string{
	"page/draft-discard":        "page/impersonal-draft-discard",
	"page/draft-restored":       "page/impersonal-draft-restored",
	"page/form-unconfirmed":     "page/impersonal-form-unconfirmed",
	"page/frame-account-notice": "page/impersonal-account-notice",
	"page/frame-person":         "page/impersonal-person",
	"page/frame-profile":        "page/impersonal-profile",
	"page/frame-where":          "page/impersonal-where",
	"page/frame-words":          "page/impersonal-words",
	"page/group-ended":          "page/impersonal-group-ended",
	"page/unsent-texts":         "page/impersonal-unsent-texts",
}

// Key returns the key of a text in this voice.
func (v Voice) Key(key string) string {
	if impersonal, ok := impersonalKeys[key]; ok && v == Impersonal {
		return impersonal
	}
	return key
}

package questionnaires

import (
	"bytes"
	"compress/flate"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"time"

	"tavolo/services/gateway/site"
)

// Answers that have not been submitted yet are kept in encrypted cookies in the respondent's browser. This gives each
// question its own URL, which survives the back button, a reload and a lost connection. The server stores nothing that
// could link these answers to a person.

const (
	// maxCookieBytes limits the value of one cookie. Two such cookies stay below the 8 kB that proxies accept in a
	// header.
	maxCookieBytes = 3500
	// maxDraftBytes is the maximum size of the unsubmitted answers in the cookies, after decompression.
	maxDraftBytes = 1 << 20
	// idleTimeout is the period of inactivity after which a different person may be using the device.
	idleTimeout = 30 * time.Minute

	// codeCookie is the name of the cookie that stores the access code that the respondent entered. noCode is its value
	// after the code was discarded.
	codeCookie, noCode = "tavolo-code", "-"
)

// draftCookies lists the names of the cookies across which the draft answers are split.
var draftCookies = []string{"tavolo-unsent", "tavolo-unsent-2"}

// draftAnswers is a respondent's progress through a questionnaire before the answers are submitted.
type draftAnswers struct {
	// Answers contains the form values so far, keyed by question code.
	Answers url.Values
	// Concealed lists the codes of the questions whose answers will be submitted but are no longer displayed, in case
	// another person is using the device.
	Concealed []string
	// Index is the position of the current question. Problem and Notes are messages to show on that question's page.
	Index   int
	Problem string
	Notes   []string // informational messages, such as a greeting
	SavedAt time.Time
}

// markAnswersHidden marks all answers so far as hidden, because another person may be using the device. They will still
// be submitted.
func (u *draftAnswers) markAnswersHidden() {
	u.Concealed, u.Problem = slices.Sorted(maps.Keys(u.Answers)), ""
}

// draftCookieCipher returns the cipher that encrypts the respondent's unsubmitted answers in cookies. The key is
// derived from the questionnaire and the respondent's identity, so that another respondent cannot decrypt them.
func (p *respondent) draftCookieCipher() (cipher.AEAD, error) {
	identity := fmt.Appendf(nil, "unsent\n%s\n%s\n%s\n%s\n%x", p.workspace, p.view.Id, p.id, p.deviceID, site.HashCode(p.code))
	key := sha256.Sum256(identity)
	block, err := aes.NewCipher(key[:])
	if err != nil {
		return nil, fmt.Errorf("create the cipher that encrypts draft answers in cookies: %w", err)
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// draftFromCookies returns the draft answers from the browser's cookies. It returns nil if the cookies are missing,
// damaged, or belong to another respondent.
func (p *respondent) draftFromCookies(r *site.Request) *draftAnswers {
	var encoded string
	for _, name := range draftCookies {
		if cookie, err := r.Cookie(name); err == nil {
			encoded += cookie.Value
		}
	}

	encrypted, _ := base64.RawURLEncoding.DecodeString(encoded) // damaged data fails decryption below
	aead, err := p.draftCookieCipher()
	if err != nil {
		return nil
	}
	compressed, err := aead.Open(nil, nil, encrypted, nil)
	if err != nil {
		return nil
	}

	var draft draftAnswers
	decompressor := flate.NewReader(bytes.NewReader(compressed))
	err = json.NewDecoder(io.LimitReader(decompressor, maxDraftBytes)).Decode(&draft)
	if err != nil || draft.Index < 0 || draft.Index >= len(p.view.Questions) {
		return nil
	}

	return &draft
}

// saveDraftInCookies compresses and encrypts the unsubmitted answers into cookies. It returns false if the cookies will
// not come back with the next request. That happens if the browser rejects cookies, or if the answers exceed about
// 10,000 characters.
func (p *respondent) saveDraftInCookies(r *site.Request, draft *draftAnswers) (bool, error) {
	draft.SavedAt = time.Now()
	var compressed bytes.Buffer
	compressor, err := flate.NewWriter(&compressed, flate.DefaultCompression)
	if err == nil {
		err = json.NewEncoder(compressor).Encode(draft)
	}
	if err == nil {
		err = compressor.Close()
	}
	if err != nil {
		return false, fmt.Errorf("compress unsubmitted answers for a cookie: %w", err)
	}

	aead, err := p.draftCookieCipher()
	if err != nil {
		return false, err
	}
	encrypted := aead.Seal(nil, nil, compressed.Bytes(), nil)
	encoded := base64.RawURLEncoding.EncodeToString(encrypted)
	if len(encoded) > maxCookieBytes*len(draftCookies) {
		return false, nil
	}

	lifetime := max(time.Until(p.view.ClosesAt.AsTime()), idleTimeout)
	for _, name := range draftCookies {
		part := encoded[:min(len(encoded), maxCookieBytes)]
		encoded = encoded[len(part):]
		setCookie(r, name, part, lifetime)
	}
	if p.code != "" {
		setCookie(r, codeCookie, base64.RawURLEncoding.EncodeToString([]byte(p.code)), idleTimeout)
	}

	return p.acceptsCookies, nil
}

// discardDraftAnswers deletes the cookies with the unsubmitted answers. On the page for access codes, it also forgets
// the entered code.
func discardDraftAnswers(r *site.Request) {
	for _, name := range draftCookies {
		setCookie(r, name, "", 0)
	}
	if r.PathValue("questionnaire") == "" { // only the page for access codes has no questionnaire in its URL
		forgetCode(r)
	}
}

// forgetCode removes the stored access code, so that the respondent must enter it again. The cookie itself stays,
// because its presence shows that the browser accepts cookies.
func forgetCode(r *site.Request) { setCookie(r, codeCookie, noCode, 24*time.Hour) }

// rememberedCode returns the access code that was entered on this device, or "" if there is none.
func rememberedCode(r *site.Request) string {
	cookie, err := r.Cookie(codeCookie)
	if err != nil {
		return ""
	}
	code, _ := base64.RawURLEncoding.DecodeString(cookie.Value) // noCode gives ""
	return string(code)
}

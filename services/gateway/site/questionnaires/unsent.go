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
	// maxUnsentBytes is the maximum size of the unsubmitted answers in the cookies, after decompression.
	maxUnsentBytes = 1 << 20
	// idleTimeout is the period of inactivity after which a different person may be using the device.
	idleTimeout = 30 * time.Minute

	// codeCookie is the name of the cookie that stores the access code that the respondent entered. noCode is its value
	// after the code was discarded.
	codeCookie, noCode = "tavolo-code", "-"
)

// unsentCookies lists the names of the cookies across which the unsent answers are split.
var unsentCookies = []string{"tavolo-unsent", "tavolo-unsent-2"}

// unsentAnswers is a respondent's progress through a questionnaire before the answers are submitted.
type unsentAnswers struct {
	// Answers contains the form values so far, keyed by question code.
	Answers url.Values
	// Concealed lists the codes of the questions whose answers will be submitted but are no longer displayed, in case
	// another person is using the device.
	Concealed []string
	// Index is the position of the current question. Problem and Notes are messages to show on that question's page.
	Index   int
	Problem string
	Notes   []string
	SavedAt time.Time
}

// conceal marks all answers so far as hidden, because another person may be using the device. They will still be
// submitted.
func (u *unsentAnswers) conceal() {
	u.Concealed, u.Problem = slices.Sorted(maps.Keys(u.Answers)), ""
}

// unsentCipher returns the cipher that encrypts the respondent's unsubmitted answers in cookies. The key is derived
// from the questionnaire and the respondent's identity, so that another respondent cannot decrypt them.
func (p *respondent) unsentCipher() (cipher.AEAD, error) {
	identity := fmt.Appendf(nil, "unsent\n%s\n%s\n%s\n%s\n%x", p.workspace, p.view.Id, p.id, p.deviceID, site.HashCode(p.code))
	key := sha256.Sum256(identity)
	block, err := aes.NewCipher(key[:])
	if err != nil {
		return nil, fmt.Errorf("create cipher for unsent answers: %w", err)
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// unsentFromCookies returns the unsent answers from the browser's cookies. It returns nil if the cookies are missing,
// damaged, or belong to another respondent.
func (p *respondent) unsentFromCookies(r *site.Request) *unsentAnswers {
	var encoded string
	for _, name := range unsentCookies {
		if cookie, err := r.Cookie(name); err == nil {
			encoded += cookie.Value
		}
	}

	encrypted, _ := base64.RawURLEncoding.DecodeString(encoded) // damaged data fails decryption below
	aead, err := p.unsentCipher()
	if err != nil {
		return nil
	}
	compressed, err := aead.Open(nil, nil, encrypted, nil)
	if err != nil {
		return nil
	}

	var unsent unsentAnswers
	decompressor := flate.NewReader(bytes.NewReader(compressed))
	err = json.NewDecoder(io.LimitReader(decompressor, maxUnsentBytes)).Decode(&unsent)
	if err != nil || unsent.Index < 0 || unsent.Index >= len(p.view.Questions) {
		return nil
	}

	return &unsent
}

// saveUnsent compresses and encrypts the unsubmitted answers into cookies. It returns false if the cookies will not
// come back with the next request. That happens if the browser rejects cookies, or if the answers exceed about 10,000
// characters.
func (p *respondent) saveUnsent(r *site.Request, unsent *unsentAnswers) (bool, error) {
	unsent.SavedAt = time.Now()
	var compressed bytes.Buffer
	compressor, err := flate.NewWriter(&compressed, flate.DefaultCompression)
	if err == nil {
		err = json.NewEncoder(compressor).Encode(unsent)
	}
	if err == nil {
		err = compressor.Close()
	}
	if err != nil {
		return false, fmt.Errorf("compress unsubmitted answers for a cookie: %w", err)
	}

	aead, err := p.unsentCipher()
	if err != nil {
		return false, err
	}
	encrypted := aead.Seal(nil, nil, compressed.Bytes(), nil)
	encoded := base64.RawURLEncoding.EncodeToString(encrypted)
	if len(encoded) > maxCookieBytes*len(unsentCookies) {
		return false, nil
	}

	lifetime := max(time.Until(p.view.ClosesAt.AsTime()), idleTimeout)
	for _, name := range unsentCookies {
		part := encoded[:min(len(encoded), maxCookieBytes)]
		encoded = encoded[len(part):]
		setCookie(r, name, part, lifetime)
	}
	if p.code != "" {
		setCookie(r, codeCookie, base64.RawURLEncoding.EncodeToString([]byte(p.code)), idleTimeout)
	}

	return p.acceptsCookies, nil
}

// discardUnsent deletes the cookies with the unsubmitted answers. On the page for access codes, it also forgets the
// entered code.
func discardUnsent(r *site.Request) {
	for _, name := range unsentCookies {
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

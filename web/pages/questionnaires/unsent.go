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
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/text/usertext"
	"tavolo/services/gateway/site"
)

// Answers that have not been submitted yet are kept in encrypted cookies in the respondent's browser. This gives each
// question its own URL, which survives the back button, a reload and a lost connection. The server stores nothing that
// could link these answers to a person.
//
// By default nginx accepts 4 kB of headers in a response, and 8 kB of cookies in a request. So a response sets only what
// has changed. The answers are layers, each replacing some of those below: the answers already sent with a name, the
// parts (cookies that are written once), and the head (a cookie that is written each time).

const (
	// maxHeadBytes is the size above which the head's answers move into a new part.
	maxHeadBytes = 1100
	// maxResponseCookieBytes limits the values that one response sets, and maxCookieBytes all of them together.
	maxResponseCookieBytes, maxCookieBytes = 2300, 7000
	// maxDraftBytes is the maximum size of the unsubmitted answers in the cookies, after decompression.
	maxDraftBytes = 1 << 20
	// idleTimeout is the period of inactivity after which a different person may be using the device.
	idleTimeout = 30 * time.Minute

	// codeCookie is the name of the cookie that stores the access code that the respondent entered. noCode is its value
	// after the code was discarded.
	codeCookie, noCode = "tavolo-code", "-"
)

const headCookie, partCookiePrefix = "tavolo-unsent", "tavolo-unsent-part-"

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
	Notes   []string
	SavedAt time.Time
	// Base is the fingerprint of the sent answers from which the draft began.
	Base string `json:",omitempty"`
	// Parts is the number of part cookies below the head.
	Parts int `json:",omitempty"`
}

func (p *respondent) newDraft() *draftAnswers {
	return &draftAnswers{Answers: withChanges(p.sentAnswers, nil), Base: fingerprint(p.sentAnswers)}
}

// isOutdated reports whether the draft would replace answers that the respondent sent after she began it.
func (p *respondent) isOutdated(draft *draftAnswers) bool {
	sent := fingerprint(p.sentAnswers)
	return sent != "" && sent != draft.Base && sent != fingerprint(draft.Answers)
}

// fingerprint ignores the white space that is dropped when answers are sent.
func fingerprint(answers url.Values) string {
	if len(answers) == 0 {
		return ""
	}

	normalized := url.Values{}
	for code, values := range answers {
		normalized.Set(code, usertext.Line(strings.Join(values, " ")))
	}
	hash := sha256.Sum256([]byte(normalized.Encode()))
	return base64.RawURLEncoding.EncodeToString(hash[:12])
}

func changesSince(earlier, answers url.Values) url.Values {
	changes := url.Values{}
	for code := range earlier {
		if len(answers[code]) == 0 {
			changes[code] = nil
		}
	}
	for code, values := range answers {
		if !slices.Equal(values, earlier[code]) {
			changes[code] = values
		}
	}
	return changes
}

func withChanges(earlier, changes url.Values) url.Values {
	answers := url.Values{}
	maps.Copy(answers, earlier)
	maps.Copy(answers, changes)
	maps.DeleteFunc(answers, func(_ string, values []string) bool { return len(values) == 0 })
	return answers
}

// markAnswersHidden marks all answers so far as hidden, because another person may be using the device. They will still
// be submitted.
func (u *draftAnswers) markAnswersHidden() {
	u.Concealed, u.Problem = slices.Sorted(maps.Keys(u.Answers)), ""
}

// draftCookieCipher derives its key from the questionnaire and the respondent's identity, so that another respondent
// cannot decrypt the cookies.
func (p *respondent) draftCookieCipher() (cipher.AEAD, error) {
	identity := fmt.Appendf(nil, "unsent\n%s\n%s\n%s\n%s\n%x", p.workspace, p.view.Id, p.id, p.deviceID, site.HashCode(p.code))
	key := sha256.Sum256(identity)
	block, err := aes.NewCipher(key[:])
	if err != nil {
		return nil, fmt.Errorf("create the cipher that encrypts draft answers in cookies: %w", err)
	}
	return cipher.NewGCMWithRandomNonce(block)
}

func (p *respondent) encodeCookie(value any) (string, error) {
	var compressed bytes.Buffer
	compressor, err := flate.NewWriter(&compressed, flate.BestCompression)
	if err == nil {
		err = json.NewEncoder(compressor).Encode(value)
	}
	if err == nil {
		err = compressor.Close()
	}
	if err != nil {
		return "", fmt.Errorf("compress unsubmitted answers for a cookie: %w", err)
	}

	aead, err := p.draftCookieCipher()
	if err != nil {
		return "", err
	}
	return base64.RawURLEncoding.EncodeToString(aead.Seal(nil, nil, compressed.Bytes(), nil)), nil
}

// decodeCookie reports false if the cookie is missing, damaged, or belongs to another respondent.
func (p *respondent) decodeCookie(encoded string, value any) bool {
	encrypted, _ := base64.RawURLEncoding.DecodeString(encoded) // damaged data fails decryption below
	aead, err := p.draftCookieCipher()
	if err != nil {
		return false
	}
	compressed, err := aead.Open(nil, nil, encrypted, nil)
	if err != nil {
		return false
	}

	decompressed := io.LimitReader(flate.NewReader(bytes.NewReader(compressed)), maxDraftBytes)
	return json.NewDecoder(decompressed).Decode(value) == nil
}

func cookieValue(r *site.Request, name string) string {
	if cookie, err := r.Cookie(name); err == nil {
		return cookie.Value
	}
	return ""
}

func partCookie(index int) string { return partCookiePrefix + strconv.Itoa(index) }

// storedDraft is what the cookies of a request contain.
type storedDraft struct {
	// head is nil if there is no draft.
	head *draftAnswers
	// below has the answers of all layers below the head.
	below            url.Values
	parts, partBytes int
}

func (p *respondent) readCookies(r *site.Request) storedDraft {
	head := &draftAnswers{}
	isReadable := p.decodeCookie(cookieValue(r, headCookie), head)
	if !isReadable || head.Index < 0 || head.Index >= len(p.view.Questions) {
		return storedDraft{below: p.sentAnswers}
	}

	stored := storedDraft{head: head, below: p.sentAnswers, parts: head.Parts}
	for i := range head.Parts {
		var changes url.Values
		encoded := cookieValue(r, partCookie(i))
		// A part expires before the head if the close was postponed. Its questions are then unanswered.
		if p.decodeCookie(encoded, &changes) {
			stored.below = withChanges(stored.below, changes)
		}
		stored.partBytes += len(encoded)
	}

	return stored
}

// The sent answers must be loaded first.
func (p *respondent) draftFromCookies(r *site.Request) *draftAnswers {
	stored := p.readCookies(r)
	if stored.head != nil {
		stored.head.Answers = withChanges(stored.below, stored.head.Answers)
	}
	return stored.head
}

// saveDraftInCookies returns false if the draft will not come back with the next request. That happens if the browser
// rejects cookies, or if the unsent answers exceed about 9,000 characters.
func (p *respondent) saveDraftInCookies(r *site.Request, draft *draftAnswers) (bool, error) {
	stored := p.readCookies(r)
	head := *draft
	head.Answers, head.Parts, head.SavedAt = changesSince(stored.below, draft.Answers), stored.parts, r.Now()
	encodedHead, err := p.encodeCookie(head)
	if err != nil {
		return false, err
	}

	var newPart string
	if len(encodedHead) > maxHeadBytes && len(head.Answers) > 0 {
		if newPart, err = p.encodeCookie(head.Answers); err != nil {
			return false, err
		}
		head.Answers, head.Parts = nil, head.Parts+1
		if encodedHead, err = p.encodeCookie(head); err != nil {
			return false, err
		}
	}
	if size := len(encodedHead) + len(newPart); size > maxResponseCookieBytes || size+stored.partBytes > maxCookieBytes {
		return false, nil
	}

	cookies := map[string]string{headCookie: encodedHead}
	for i := range stored.parts {
		cookies[partCookie(i)] = cookieValue(r, partCookie(i))
	}
	if newPart != "" {
		cookies[partCookie(stored.parts)] = newPart
	}
	replaceDraftCookies(r, cookies, max(p.view.ClosesAt.AsTime().Sub(r.Now()), idleTimeout))
	if p.code != "" {
		setCookie(r, codeCookie, base64.RawURLEncoding.EncodeToString([]byte(p.code)), idleTimeout)
	}

	return p.acceptsCookies, nil
}

// replaceDraftCookies sets only the cookies that differ from those of the request, and deletes those left over.
func replaceDraftCookies(r *site.Request, cookies map[string]string, lifetime time.Duration) {
	for name, value := range cookies {
		if value != cookieValue(r, name) {
			setCookie(r, name, value, lifetime)
		}
	}
	for _, cookie := range r.Cookies() {
		if strings.HasPrefix(cookie.Name, headCookie) && cookies[cookie.Name] == "" {
			setCookie(r, cookie.Name, "", 0)
		}
	}
}

// discardDraftAnswers deletes the cookies with the unsubmitted answers. On the page for access codes, it also forgets
// the entered code.
func discardDraftAnswers(r *site.Request) {
	replaceDraftCookies(r, nil, 0)
	if r.PathValue("questionnaire") == "" { // only the page for access codes has no questionnaire in its URL
		forgetCode(r)
	}
}

// The cookie itself stays, because its presence shows that the browser accepts cookies.
func forgetCode(r *site.Request) { setCookie(r, codeCookie, noCode, 24*time.Hour) }

func rememberedCode(r *site.Request) string {
	code, _ := base64.RawURLEncoding.DecodeString(cookieValue(r, codeCookie)) // noCode gives ""
	return string(code)
}

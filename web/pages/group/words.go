package group

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"net/url"

	"tavolo/pkg/text/usertext"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site"
)

// Search words can contain a person's name, so they must not appear in clear in a URL. The search form is therefore
// sent with POST, and the handler redirects to a URL that contains the words in encrypted form. The browser's back
// button and pagination then work as with any other URL.

// encryptedWordsParam is the name of the query parameter that holds the encrypted search words.
const encryptedWordsParam = "find"

// maxSearchCharacters is the longest search text that the views service accepts. Longer input is truncated.
const maxSearchCharacters = 200

// searchWordsCipher returns the cipher for the search words in a URL. Its key is derived from the caller's device token
// and account. Every gateway instance can therefore decrypt the words, but someone who reads a proxy's log cannot, and
// neither can the next user of a shared device.
func searchWordsCipher(r *site.Request) cipher.AEAD {
	secret := "search\n" + r.AccessContext().Token + "\n" + r.Header.Get("Authorization") + "\n" + r.Caller().Account
	block, _ := aes.NewCipher(access.HashSecret(secret)) // cannot fail, because a SHA-256 hash is a valid key
	aead, _ := cipher.NewGCMWithRandomNonce(block)       // cannot fail for an AES cipher

	return aead
}

func redirectToResults(r *site.Request) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	query := url.Values{}
	for _, filter := range []string{"year", "state", "label"} {
		if value := form.Get(filter); value != "" {
			query.Set(filter, value)
		}
	}

	if characters := []rune(usertext.Line(form.Get("words"))); len(characters) > 0 {
		truncated := string(characters[:min(len(characters), maxSearchCharacters)])
		encrypted := searchWordsCipher(r).Seal(nil, nil, []byte(truncated), nil)
		query.Set(encryptedWordsParam, base64.RawURLEncoding.EncodeToString(encrypted))
	}

	resultsURL := &url.URL{Path: r.URL.Path, RawQuery: query.Encode()}
	return r.Redirect(resultsURL.String())
}

func encryptedSearchQuery(r *site.Request) string {
	return "?" + url.Values{encryptedWordsParam: {r.URL.Query().Get(encryptedWordsParam)}}.Encode()
}

// decryptSearchWords returns "" if the URL has no search words, or if they were encrypted for a different user or
// device.
func decryptSearchWords(r *site.Request) string {
	sealed, _ := base64.RawURLEncoding.DecodeString(r.URL.Query().Get(encryptedWordsParam)) // invalid input makes Open fail
	words, _ := searchWordsCipher(r).Open(nil, nil, sealed, nil)

	return string(words)
}

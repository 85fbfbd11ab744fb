package files

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/decider"
	"tavolo/pkg/feed"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// clientNetwork returns the network prefix of the client's address (feed.Network).
func clientNetwork(r *http.Request) string {
	address, ok := access.ParseAddress(access.FromContext(r.Context()).Remote)
	if !ok {
		return ""
	}
	return feed.Network(address.String())
}

// feedTokenHash returns the hash of the token in a request. Refusal: feeds/token-missing.
func feedTokenHash(r *http.Request) ([]byte, error) {
	token, err := readFeedToken(r)
	if err != nil {
		return nil, err
	}
	return access.HashSecret(token), nil
}

// readFeedToken returns the token itself. Refusal: feeds/token-missing.
func readFeedToken(r *http.Request) (string, error) {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if strings.EqualFold(scheme, "Basic") {
		_, token, _ = r.BasicAuth()
	} else if !strings.EqualFold(scheme, "Bearer") {
		token = ""
	}

	if token = strings.TrimSpace(token); token == "" {
		return "", decider.Refuse("feeds/token-missing")
	}

	return token, nil
}

// feedParameters parses the parameters of a page. cursorName is "after" or "before". It refuses unknown parameters,
// because ignoring a filter would give a wrong result.
func feedParameters(r *http.Request, cursorName string) (from uint64, limit uint32, lang string, err error) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	allowedNames := []string{cursorName, "limit", "lang"}
	if err != nil {
		return 0, 0, "", unknownParameter(allowedNames)
	}

	limit, lang = defaultPageSize, reply.Language(r.Header)
	for name, values := range query {
		number, parseErr := strconv.ParseUint(values[0], 10, 63)
		switch {
		case len(values) != 1 || !slices.Contains(allowedNames, name):
			return 0, 0, "", unknownParameter(allowedNames)
		case name == "lang" && slices.Contains(catalogue.Languages(), values[0]):
			lang = values[0]
		case name == cursorName && parseErr == nil:
			from = number
		case name == "limit" && parseErr == nil && number > 0:
			limit = uint32(min(number, maxPageSize))
		default:
			return 0, 0, "", badParameter(name)
		}
	}

	return from, limit, lang, nil
}

func feedSite(r *http.Request, authority string) feed.Site {
	return feed.Site{Base: access.FromContext(r.Context()).Base, Authority: authority}
}

// isTokenInvalid reports whether the token is no longer valid. After any other error the
// stream retries, because the feeds service or NATS may be briefly unavailable.
func isTokenInvalid(err error) bool { return strings.HasPrefix(decider.CodeOf(err), "feeds/token-") }

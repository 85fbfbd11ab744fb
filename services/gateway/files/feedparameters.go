package files

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/text/catalogue"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// ClientNetwork returns the network prefix of the client's IP address, or "" if the address is unknown. The feeds
// service uses it to limit the requests for summaries by e-mail.
func ClientNetwork(r *http.Request) string {
	address, ok := access.ParseAddress(access.FromContext(r.Context()).Remote)
	if !ok {
		return ""
	}
	return feed.Network(address.String())
}

func feedTokenHash(r *http.Request) ([]byte, error) {
	token, err := readFeedToken(r)
	if err != nil {
		return nil, err
	}
	return access.HashSecret(token), nil
}

// readFeedToken returns the feed token from the Authorization header, where it is either a bearer token or the password
// of Basic authentication. Without a token it refuses with feeds/token-missing.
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

// Unknown parameters are refused, because silently ignoring what was meant as a filter would give a wrong result. The
// caller reads the parameters in filterNames itself.
func feedParameters(
	r *http.Request, cursorName string, filterNames ...string,
) (cursor uint64, limit uint32, lang string, err error) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	allowedNames := append([]string{cursorName, "limit", "lang"}, filterNames...)
	if err != nil {
		return 0, 0, "", unknownParameter(allowedNames)
	}

	limit, lang = defaultPageSize, reply.Language(r.Header)
	for name, values := range query {
		if len(values) != 1 || !slices.Contains(allowedNames, name) {
			return 0, 0, "", unknownParameter(allowedNames)
		}

		number, parseErr := strconv.ParseUint(values[0], 10, 63)
		isNumber := parseErr == nil
		switch {
		case slices.Contains(filterNames, name):
		case name == "lang" && slices.Contains(catalogue.Languages(), values[0]):
			lang = values[0]
		case name == cursorName && isNumber:
			cursor = number
		case name == "limit" && isNumber && number > 0:
			limit = uint32(min(number, maxPageSize))
		default:
			return 0, 0, "", badParameter(name)
		}
	}

	return cursor, limit, lang, nil
}

func feedSite(r *http.Request, authority string) feed.Site {
	return feed.Site{Base: access.FromContext(r.Context()).Base, Authority: authority}
}

// isTokenInvalid reports whether err means that a feed token is unknown, expired or revoked. Unlike an outage of the
// feeds service or NATS, such an error is not worth retrying.
func isTokenInvalid(err error) bool { return strings.HasPrefix(decider.CodeOf(err), "feeds/token-") }

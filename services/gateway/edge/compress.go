package edge

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"

	"tavolo/pkg/storage/lrucache"
	"tavolo/services/gateway/reply"
)

// This file compresses pages, feeds and tables. The length of a compressed body reveals whether two parts of it are
// alike. An attacker who can inject text into a response and see its length can therefore guess a secret in it (BREACH).
// These responses stay uncompressed:
//
//   - responses to forms, which repeat what was typed, and show new tokens, invitations and codes;
//   - responses with a secret link, because they also contain titles and answers that other people wrote;
//   - a group's list of people, which shows confidential constituencies next to names that people chose;
//   - a questionnaire's file of single answers, which has them next to such names;
//   - responses to a signed-in browser whose address another site may have chosen.

// compressedTypes are the media types of pages, feeds, and the tables whose format has no compression of its own.
var compressedTypes = []string{
	"text/html", "text/calendar", "application/atom+xml", "application/feed+json", "application/json",
	"text/csv", "application/x-spss-sav",
}

// secretLinkPatterns match URLs that grant access to whoever knows them, and the JSON field in which the API returns
// such a secret. Each pattern begins with a literal, which keeps the search fast.
var secretLinkPatterns = []*regexp.Regexp{
	regexp.MustCompile(`/ask/[^/"\s]+/[^/"\s]+/[^/"\s]`), regexp.MustCompile(`/when/[^/"\s]+/[^/"\s]+/[^/"\s]`),
	regexp.MustCompile(`/news/[^/"\s]`), regexp.MustCompile(`/enter#[^"\s]`), regexp.MustCompile(`"link":"[^"]`),
	regexp.MustCompile(`/confirm/[^/"\s]+/[^/"\s]+/[^/"\s]`),
}

// pathsWithNames matches the addresses that have confidential data next to names that people chose.
var pathsWithNames = regexp.MustCompile(`/people(/|$)|/answers\.\w+$`)

var gzipWriters = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

// maxGzippedBodies and maxGzippedBytes limit the number and the size of the entries in gzippedByETag, to 16 MiB in all.
const maxGzippedBodies, maxGzippedBytes = 64, 256 << 10

// gzippedByETag caches compressed bodies. An ETag is a hash of its body (reply.WriteWithETag), so no entry can become
// outdated.
var gzippedByETag = lrucache.New[string, []byte](maxGzippedBodies)

// Compress returns the body gzipped and sets the matching headers. It returns the body unchanged if it is small or of
// another media type, if the client does not accept gzip, or if compression could leak a secret.
func (w *responseWriter) Compress(body []byte) []byte {
	header := w.Header()
	mediaType, _, _ := strings.Cut(header.Get("Content-Type"), ";")
	if len(body) < reply.MinBytesToCompress || !slices.Contains(compressedTypes, mediaType) {
		return body
	}

	if vary := header.Get("Vary"); !strings.Contains(vary, "Accept-Encoding") {
		header.Set("Vary", vary+", Accept-Encoding")
	}
	if !acceptsGzip(w.request) || mayRevealSecret(w.request, body) {
		return body
	}

	compressed := gzipCached(header.Get("ETag"), body)
	header.Set("Content-Encoding", "gzip")

	return compressed
}

// If the body has an ETag, the result is cached under it, because feed readers and visitors of public pages request the
// same body again and again.
func gzipCached(etag string, body []byte) []byte {
	if compressed, isCached := gzippedByETag.Get(etag); isCached {
		return compressed
	}

	var compressed bytes.Buffer
	writer := gzipWriters.Get().(*gzip.Writer)
	defer gzipWriters.Put(writer)
	writer.Reset(&compressed)
	_, _ = writer.Write(body) // writing to a buffer cannot fail
	_ = writer.Close()

	if etag != "" && compressed.Cap() <= maxGzippedBytes {
		gzippedByETag.Add(etag, compressed.Bytes())
	}

	return compressed.Bytes()
}

func acceptsGzip(r *http.Request) bool {
	for encoding := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		name, weight, hasWeight := strings.Cut(strings.ReplaceAll(encoding, " ", ""), ";q=")
		if strings.EqualFold(name, "gzip") {
			isZeroWeight := hasWeight && strings.Trim(weight, "0.") == "" // "0", "0.0" and so on
			return !isZeroWeight
		}
	}

	return false
}

// mayRevealSecret reports whether compressing a response could leak a secret through its length (the BREACH attack).
func mayRevealSecret(r *http.Request, body []byte) bool {
	isFormResponse := r.Method != http.MethodGet && r.Method != http.MethodHead
	if isFormResponse || pathsWithNames.MatchString(r.URL.Path) {
		return true
	}

	fetchSite := r.Header.Get("Sec-Fetch-Site")
	mayBeCrossSite := fetchSite != "same-origin" && fetchSite != "none"
	mayBeSignedIn := r.Header.Get("Cookie") != ""
	// Another site can make a signed-in browser request a page with text of its choice in the query string.
	if mayBeSignedIn && mayBeCrossSite && hasFreeText(r) {
		return true
	}

	return slices.ContainsFunc(secretLinkPatterns, func(link *regexp.Regexp) bool { return link.Match(body) })
}

// harmlessQueryPattern matches query strings that contain only a language or an event log position, such as
// lang=it&at=42.
var harmlessQueryPattern = regexp.MustCompile(`^((lang=(it|en|it-x-facile)|at=\d+)&?)*$`)

// hasFreeText reports whether the query string of a request may contain text that an attacker chose. That matters
// because every page repeats its query string in its links to other languages.
func hasFreeText(r *http.Request) bool { return !harmlessQueryPattern.MatchString(r.URL.RawQuery) }

package privacy

import (
	"regexp"
	"strings"
	"testing"
)

// Random parts are what differs between any two servers: ids of commands, receipts, hashes and keys, instants from the
// system clock and their digests in forms, and what libraries write in the order of a map.
var (
	// shortRandomParts is slow on long texts. Its matches contain none of pieceEnds.
	shortRandomParts = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|([0-9a-f]{4} ){3}[0-9a-f]{4}|` +
		`\b[0-9a-f]{16,}\b|[A-Za-z0-9+/]{10,}=+|\d\d:\d\d(:\d\d(\.\d+)?Z)?|\b[A-Z2-7]{26}\b|when:[0-9a-f]{8}`)
	// longRandomParts each begin with a fixed text, which is found quickly.
	longRandomParts = []*regexp.Regexp{
		regexp.MustCompile(`tavolo/riunione-0(?s:.{0,400}?— tavolo.{0,60}?[\w+/&#;]{60,}=*)`),
		regexp.MustCompile(`data:image/svg&#43;xml;base64,[^"]*`),
		regexp.MustCompile(`<numFmt .*?</numFmt>`),
		regexp.MustCompile(`protobuf\.Struct", ?"value": ?"[^"]*"`),
	}
)

const pieceEnds = "\n,<"

func maskShortParts(text string) string { return shortRandomParts.ReplaceAllString(text, "RANDOM") }

// withoutRandomParts returns two texts that are equal if a and b differ only in random parts. It applies mask to the
// pieces that differ, up to the first real difference.
func withoutRandomParts(a, b string, mask func(piece string) string) (string, string) {
	if a == b {
		return a, b
	}
	for _, part := range longRandomParts {
		a, b = part.ReplaceAllString(a, "RANDOM"), part.ReplaceAllString(b, "RANDOM")
	}

	var common strings.Builder
	for a != "" && b != "" {
		pieceOfA, restOfA := cutPiece(a)
		pieceOfB, restOfB := cutPiece(b)
		if pieceOfA != pieceOfB {
			pieceOfA, pieceOfB = mask(pieceOfA), mask(pieceOfB)
		}
		if pieceOfA != pieceOfB {
			a, b = pieceOfA+restOfA, pieceOfB+restOfB
			break
		}

		common.WriteString(pieceOfA)
		a, b = restOfA, restOfB
	}

	return common.String() + a, common.String() + b
}

func cutPiece(text string) (piece, rest string) {
	if end := strings.IndexAny(text, pieceEnds); end >= 0 {
		return text[:end+1], text[end+1:]
	}
	return text, ""
}

func TestComparisonsIgnoreOnlyRandomParts(t *testing.T) {
	const text = `{"at":"10:30","side":"user"}` + "\n<numFmt a,b></numFmt>"
	for other, wantSame := range map[string]bool{
		text: true,
		strings.Replace(text, "10:30", "11:45", 1):                   true,
		strings.Replace(text, "a,b", "b,a", 1):                       true,
		strings.NewReplacer("10", "11", "user", "psw").Replace(text): false,
		strings.Replace(text, ",", "\n", 1):                          false,
		text + ",":                                                   false,
		"":                                                           false,
	} {
		if a, b := withoutRandomParts(text, other, maskShortParts); (a == b) != wantSame {
			t.Errorf("got %q and %q, want them equal: %v", a, b, wantSame)
		}
	}
}

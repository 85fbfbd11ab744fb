package minutesfile

import (
	"regexp"
	"slices"
	"strings"

	"tavolo/pkg/text/alphabet"
)

// italianWords maps words that authors often write by mistake, mostly Italian, to the words that minutes files require.
var italianWords = map[string]string{
	"utente": "user", "utenti": "user", "familiare": "family", "familiari": "family", "famiglia": "family",
	"esp": "psw", "operatore": "professional", "operatrice": "professional", "operatori": "professional",
	"professionista": "professional", "professionisti": "professional", "direttore": "director", "direttrice": "director",
	"ricercatore": "researcher", "ricercatrice": "researcher", "cittadino": "citizen", "cittadina": "citizen",
	"cittadini": "citizen", "associazione": "association", "associazioni": "association", "istituzione": "institution",
	"ente": "institution", "families": "family", "favorevole": "for", "contrario": "against", "contraria": "against",
	"astenuto": "abstain", "astenuta": "abstain", "yes": "for", "no": "against", "sì": "for", "si": "for",
	"maggioranza": "majority", "unanimità": "unanimity", "consenso": "consensus",
	"questionario": "questionnaire", "sondaggio": "questionnaire", "survey": "questionnaire", "fonti": "sources",
}

var otherWordForUser = regexp.MustCompile(`^(service[-_]?users?|patients?|pazient[ei])$`)

// MeantConstituency returns the standard side of which code looks like a misspelling, or "".
func MeantConstituency(code string) string {
	if slices.Contains(standardConstituencies, code) {
		return ""
	}
	if otherWordForUser.MatchString(code) {
		return "user"
	}
	return closestWord(code, standardConstituencies)
}

// suggestWord bounds the work of closestWord: it returns "" once the file has maxCollectedProblems problems.
func (r *reader) suggestWord(input string, candidates []string) string {
	if len(r.problems) >= maxCollectedProblems {
		return ""
	}
	return closestWord(input, candidates)
}

// closestWord returns the candidate that the author probably meant by input, or "" if none is close. It ignores case,
// "-", "_" and a plural "s", recognizes Italian words, and allows more typing errors in longer words.
func closestWord(input string, candidates []string) string {
	if len(input) > MaxIDLength {
		return ""
	}

	normalInput := normalizeWord(input)
	translation := italianWords[strings.ToLower(input)]
	best, bestTypos := "", 0
	for _, candidate := range candidates {
		normalCandidate := normalizeWord(candidate)
		if normalInput == normalCandidate || translation == candidate || normalInput == normalCandidate+"s" {
			return candidate
		}

		typos := alphabet.Distance(normalInput, normalCandidate)
		isClosestSoFar := best == "" || typos < bestTypos
		if isClosestSoFar && typos <= allowedTypos(len(normalCandidate)) {
			best, bestTypos = candidate, typos
		}
	}

	return best
}

var separatorRemover = strings.NewReplacer("_", "", "-", "", " ", "")

func normalizeWord(s string) string { return separatorRemover.Replace(strings.ToLower(s)) }

// allowedTypos returns how many typing errors are tolerated in a word of the given length. Short words get no
// tolerance, because they are too similar to each other.
func allowedTypos(length int) int {
	switch {
	case length <= 3:
		return 0
	case length <= 6:
		return 1
	}
	return 2
}

func (r *reader) reportUnknownKey(n *node, validKeys []string) {
	args := []string{"key", shorten(n.key), "keys", strings.Join(validKeys, ", ")}
	if suggestion := r.suggestWord(n.key, validKeys); suggestion != "" {
		args = append(args, "near", suggestion)
	} else if objects := objectNamesByKey[n.key]; len(objects) > 0 && len(objects) <= maxObjectsInHint {
		args = append(args, "belongs", strings.Join(objects, ", "))
	}
	r.reportInvalid(n, "minutes/unknown-key", args...)
}

// maxObjectsInHint limits the hint "this key belongs in …" to keys that are valid in at most this many kinds of object.
const maxObjectsInHint = 2

// objectNamesByKey says where each YAML key of a minutes file is valid. For example, "opened_at" maps to ["session"].
var objectNamesByKey = map[string][]string{}

func init() {
	visitedCodecs := map[anyObjectCodec]bool{}
	var walk func(anyObjectCodec)
	walk = func(codec anyObjectCodec) {
		if visitedCodecs[codec] {
			return
		}
		visitedCodecs[codec] = true
		codec.forEachKey(func(objectName, key string, _ bool, _ []string, child anyObjectCodec) {
			objectNamesByKey[key] = append(objectNamesByKey[key], objectName)
			if child != nil {
				walk(child)
			}
		})
	}

	walk(&fileCodec)
}

package reply

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/text/catalogue"
)

// expectedCodes maps a Connect code to the stable codes that it must stand for. For
// refusals by domain rules, a few examples represent all.
var expectedCodes = map[string]string{
	"unavailable": `bus/unavailable eventlog/unavailable eventlog/storage projection/not-yet
		projection/not-followed projection/stopped projection/not-stored projection/disconnected gateway/write-failed
		sqlite/checkpoint-busy gateway/busy gateway/exports-busy evidence/being-prepared gateway/stopping
		gateway/behind feeds/not-ready eventlog/no-room sqlite/no-room gateway/views-behind clock/unconfirmed
		eventlog/files-gone figures/busy query/busy`,
	"deadline_exceeded": `bus/timeout gateway/too-slow`,
	"unknown": `bus/internal gateway/internal eventlog/unknown-outcome eventlog/drift eventlog/hole
		eventlog/version-gap eventlog/unknown-event projection/hole projection/rewritten projection/poisoned
		projection/position-moved projection/view projection/not-empty people/answer-incomplete people/kek-damaged
		people/kek-expired people/kek-missing people/kek-wrong people/key-file-open people/keys-missing
		people/request-unreadable sqlite/damaged sqlite/log-damaged sqlite/open-to-others sqlite/other-schema
		vault/does-not-open vault/unknown-version clerk/timer-unreadable clerk/timers-drift clerk/timers-unavailable
		evidence/part-unreadable command/text-in-clear feeds/key-damaged feeds/key-file-open feeds/key-missing`,
	"aborted": `eventlog/conflict`,
	"resource_exhausted": `gateway/file-too-large gateway/too-large gateway/too-fast gateway/too-many-sockets
		gateway/too-many-values gateway/too-many-subscriptions account/too-many-tries feeds/too-fast
		feeds/too-many-streams feeds/follow-too-fast feeds/followers-full`,
	"unauthenticated": `account/signed-out account/token-unknown account/other-person feeds/token-missing
		feeds/token-unknown`,
	"permission_denied": `gateway/wrong-host gateway/cross-origin gateway/not-permitted gateway/for-oneself
		gateway/without-seat account/shut-out account/grant-beyond-own feeds/token-revoked feeds/token-expired
		session/document-of-another visit/administers visit/leads visit/member visit/not-evaluator visit/not-yours
		evidence/figures-by-side citation/not-permitted`,
	"not_found": `gateway/not-found gateway/no-day gateway/dates-link gateway/confirm-link gateway/demo-link
		workspace/unknown initiative/unknown
		session/unknown item/unknown decision/unknown account/invitation-unknown account/person-unknown
		account/device-unknown feeds/unknown session/document-gone session/document-lost`,
	"unimplemented": `gateway/method-not-allowed gateway/no-import`,
	"invalid_argument": `bus/too-large
		id/malformed initiative/constituency-malformed decision/act-without-kind
		item/reason-missing command/empty query/unreadable gateway/command-id gateway/unreadable
		gateway/content-type gateway/not-a-socket feeds/days-out-of-range feeds/days-and-until-revoked feeds/label-too-long feeds/scope-too-large
		feeds/webhook-url feeds/webhook-address feeds/replay-too-many account/name-missing account/name-too-long
		account/hours-out-of-range account/invitation-for-one
		eventlog/malformed eventlog/too-large people/id-malformed people/text-empty
		people/text-too-long people/too-many-words people/answer-too-large vault/not-text session/document-too-large
		session/document-kind session/document-damaged`,
	"failed_precondition": `decision/not-open decision/too-late decision/recused workspace/already-founded
		session/closed account/invitation-ended eventlog/id-reused eventlog/no-workspace feeds/subscription-ended
		command/id-reused bus/response-too-large`,
}

func TestRefusalsMapToConnectCodes(t *testing.T) {
	t.Parallel()

	catalogued, expected := catalogue.Codes("en"), map[string]string{}
	for want, codes := range expectedCodes {
		for code := range strings.FieldsSeq(codes) {
			expected[code] = want
			if !slices.Contains(catalogued, code) {
				t.Errorf("%s is missing in the catalogue, want only existing codes here", code)
			}
			if got := statusForCode(code).code.String(); got != want {
				t.Errorf("statusForCode(%s) = %s, want %s", code, got, want)
			}
		}
	}

	for code := range connectStatuses {
		if expected[code] == "" {
			t.Errorf("%s is in connectStatuses, want it also in expectedCodes", code)
		}
	}
}

// Services can fail with codes that the table does not list yet. They must map
// to a code that allows a retry, not to a wrong request.
func TestInternalFailuresAllowARetry(t *testing.T) {
	t.Parallel()

	retryable := []string{"unavailable", "deadline_exceeded", "unknown", "aborted"}
	requestFaults := strings.Fields(expectedCodes["invalid_argument"] + " " + expectedCodes["failed_precondition"] +
		" " + expectedCodes["resource_exhausted"])
	seen := 0

	for _, code := range append(
		catalogue.Codes("en"), "eventlog/not-thought-of", "people/unknown", "projection/not-thought-of",
	) {
		area, _, _ := strings.Cut(code, "/")
		if !slices.Contains([]string{"bus", "clerk", "eventlog", "people", "projection", "sqlite", "vault"}, area) ||
			slices.Contains(requestFaults, code) {
			continue
		}
		seen++
		if got := statusForCode(code).code.String(); !slices.Contains(retryable, got) {
			t.Errorf("statusForCode(%s) = %s, want one of %v", code, got, retryable)
		}
	}

	if seen < 40 {
		t.Errorf("checked %d codes, want at least 40", seen)
	}
	if got := statusForCode("nonsense").code.String(); got != "failed_precondition" {
		t.Errorf("statusForCode without an area = %s, want failed_precondition", got)
	}
}

func TestLanguageFromAcceptLanguage(t *testing.T) {
	t.Parallel()
	for accept, want := range map[string]string{
		"": "it", "it": "it", "en": "en", "en-US,en;q=0.9,it;q=0.8": "en", "it-IT,it;q=0.9,en;q=0.8": "it",
		"de,en;q=0.5": "en", "de": "it", "*": "it",
		"it-x-facile": "it-x-facile", "it-X-Facile,it;q=0.9": "it-x-facile", "it-x-altro": "it",
		"EN": "en", "en;q=0": "it", "it;q=0.1, en;q=0.2": "en", "en;q=nonsense,it": "it", "en;q=NaN": "it", "english": "it",
		",;,=": "it", "en ; q=1": "en",
	} {
		if got := Language(http.Header{"Accept-Language": {accept}}); got != want {
			t.Errorf("Language(%q) = %s, want %s", accept, got, want)
		}
	}
}

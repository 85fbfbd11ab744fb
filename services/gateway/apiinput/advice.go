package apiinput

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
)

// A refusal's own sentence is written for a person at a screen. This file replaces the advice that a program cannot
// follow. The web client is not affected, because it words a refusal from its code.

// programSentences maps a code to the text that replaces its sentence.
var programSentences = map[string]string{
	"account/back-full":              "program/back-full",
	"decision/absent":                "program/absent",
	"decision/not-in-electorate":     "program/not-in-electorate",
	"gateway/for-oneself":            "program/for-oneself",
	"gateway/message":                "program/message",
	"gateway/not-a-socket":           "program/not-a-socket",
	"gateway/too-many-sockets":       "program/too-many-sockets",
	"gateway/too-many-subscriptions": "program/too-many-subscriptions",
	"gateway/topic":                  "program/topic",
	"initiative/already-enrolled":    "program/already-enrolled",
	"role/not-judged":                "program/not-judged",
	"session/not-here":               "program/not-here",
	"token/not-allowed":              "program/token-limited",
}

// staleScreenCodes give the cause in their first sentence, and then advise reloading or leaving a page.
var staleScreenCodes = strings.Fields(`
	account/back-unknown account/consent-malformed account/device-unknown account/handover-unknown
	account/person-unknown ballots/codes-shown ballots/paper-invalid command/unreadable decision/no-box
	decision/no-claim decision/no-inquiry decision/not-blind decision/option-unknown decision/paper-malformed
	decision/step-does-not-fit decision/unknown feeds/unknown initiative/task-unknown initiative/unknown
	initiative/wording-unknown item/no-words-to-hide item/unknown jointdocument/not-its-command
	jointdocument/passage-unknown options/ballot-length query/unreadable questionnaire/already-open
	questionnaire/answer-malformed questionnaire/no-such-text questionnaire/not-a-participant
	questionnaire/not-its-command questionnaire/with-names questionnaire/without-names session/no-such-document
	session/unknown themes/done visit/not-yours`)

// headerCauses lists the codes that a header causes, with the texts for a request that lacks it and for one that has it.
var headerCauses = map[string]struct{ header, ifMissing, ifSent string }{
	"account/other-person": {"Tavolo-Person", "program/other-person", "program/other-person"},
	"account/signed-out":   {"Authorization", "program/signed-out", "program/needs-account"},
	"gateway/cross-origin": {"Origin", "program/origin-missing", "program/origin-other"},
}

// Describe returns the message for a program's author, and the detail that names the field or header at fault. general is
// the refusal's own sentence, and say translates a key.
func Describe(
	err error, request http.Header, general string, say func(key string, args map[string]string) string,
) (message string, detail map[string]any) {
	refusal, isRefusal := errors.AsType[*decider.Refusal](err)
	if !isRefusal {
		return general, map[string]any{}
	}

	if cause, ok := headerCauses[refusal.Code]; ok {
		key := cause.ifSent
		if request.Get(cause.header) == "" {
			key = cause.ifMissing
		}
		return say(key, nil), headerDetail(cause.header)
	}

	if refusal.Code == "account/token-unknown" {
		if sent := request.Get("Authorization"); sent != "" && !strings.HasPrefix(sent, "Bearer ") {
			general = say("program/bearer-missing", nil)
		}
		return general, headerDetail("Authorization")
	}

	if key, ok := programSentences[refusal.Code]; ok {
		general = say(key, refusal.Args)
	} else if slices.Contains(staleScreenCodes, refusal.Code) {
		cause, _, _ := strings.Cut(general, ". ")
		general = cause + ". " + say("program/read-again", nil)
	}

	if fault, ok := errors.AsType[*Fault](err); ok {
		return fault.Sentence(general, say), fault.Detail()
	}
	return general, map[string]any{}
}

func headerDetail(header string) map[string]any {
	return map[string]any{"field": header, "expected": "header"}
}

package requestanswers_test

import (
	"regexp"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/text/catalogue"
	. "tavolo/tests/gatewaytest"
)

// personal leaves out the imperatives that every Italian program has on its buttons, such as "Invia".
var personal = regexp.MustCompile(`(?i)\b(tu|te|ti|tu[aoe]|tuoi|hai|sei|puoi|devi|vuoi|ho|mi|rispondo|voi|vostr[aeio]|potete|` +
	`(scegli|scrivi|chiedi|leggi|guarda|riprova|butta)(l[aoe])?|invial[aoe]|entra in|your?|my)\b`)

func wantImpersonal(t *testing.T, name, text string) {
	t.Helper()
	if words := personal.FindAllString(text, -1); words != nil {
		t.Errorf("%s says %q, want no person", name, words)
	}
}

func TestPagesAndTheirFrameAddressNoPerson(t *testing.T) {
	server, down := startWithRequests(t), startWithRequests(t)
	server.RefuseCommands("decision/already-answered")
	Refuse(down, query.ListOutcomes, "projection/not-yet")
	stale, edited := twoAnswers(), twoAnswers()
	edited.Set("_form", "0 reason/orari.s.garden:0")
	stale.Del("command")

	for _, lang := range catalogue.Languages() {
		inLanguage := "?lang=" + lang
		for name, page := range map[string]Response{
			"list":          server.Get(linkPage+inLanguage, Anonymous...).WantOK(),
			"member's list": server.Get(memberPage+inLanguage, Ada...).WantOK(),
			"single page":   server.Get("/confirm/dsm/orari:s:bus/secret" + inLanguage).WantOK(),
			"receipt":       server.Get(linkPage + inLanguage + "&sent=orari:s:sunday").WantOK(),
			"ended link":    server.Submit(linkPage+"x"+inLanguage, edited).WantBody("No water"),
			"refusal":       server.Submit(linkPage+inLanguage, twoAnswers()).WantBody(lang[:2] + ": decision/already-answered"),
			"stale form":    server.Submit(linkPage+inLanguage, stale),
			"outage":        down.Submit(linkPage+inLanguage, twoAnswers()),
		} {
			wantImpersonal(t, name+" in "+lang, page.Body)
		}
	}

	server.Get("/w/dsm/s/orari:s/change?lang=it", Ada...).WantBody(catalogue.Pages.Say("it", "page/frame-profile"))
}

func TestTextsForTheManagementAddressNoPerson(t *testing.T) {
	for _, key := range catalogue.Pages.Codes("it") {
		if strings.HasPrefix(key, "page/impersonal-") || strings.HasPrefix(key, "page/confirm-") && key != "page/confirm-vote" {
			for _, lang := range catalogue.Languages() {
				wantImpersonal(t, key+" in "+lang, catalogue.Pages.Say(lang, key))
			}
		}
	}

	for _, code := range []string{
		"account/other-person", "account/signed-out", "decision/already-answered", "decision/answer-does-not-fit",
		"decision/answer-without-reason", "decision/answered-signed-in", "decision/awaits-no-answer",
		"decision/due-date-missing", "decision/due-date-past", "decision/not-yours-to-confirm",
		"decision/refusal-without-reason", "decision/step-of-another", "decision/step-without-body", "gateway/busy",
		"gateway/confirm-link", "gateway/internal", "gateway/too-fast", "gateway/too-large", "initiative/ended",
		"people/text-too-long", "projection/not-yet",
	} {
		wantImpersonal(t, code, catalogue.Sentence(code, catalogue.Italian, nil))
	}
}

package meetings

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httputil"
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func (g *askingGroup) askForTexts(id string, count int) {
	g.T.Helper()
	questions := make([]*commandv1.NewQuestion, count)
	for i := range questions {
		questions[i] = DraftQuestion(KindText, 0)
	}
	g.ask(id, eventv1.Anonymity_ANONYMITY_NAMED, questions...)
}

// secondDevice returns a browser with the same sign-in, but none of the cookies of questionnaires.
func (g *askingGroup) secondDevice(first *Browser) *Browser {
	second, home := g.Browser(), g.open(first, "/help").Address
	cookies := slices.DeleteFunc(first.Client.Jar.Cookies(home), func(c *http.Cookie) bool {
		return c.Name == "tavolo-language"
	})
	second.Client.Jar.SetCookies(home, cookies)
	return second
}

func testOwnWordsComeBack(g *askingGroup) {
	const id = "casa:pausa"
	g.askForTexts(id, 3)

	page := g.open(g.ada, "/ask/W/"+id)
	page.Answer("next", "Il giardino")
	page.Answer("stop", "La cucina")
	page.Expect("Non hai ancora finito")
	page.ExpectNo("Le tue risposte sono arrivate")

	page.Do("continue")
	if got := page.Question(); got != 2 {
		g.T.Fatalf("continues at question %d, want the third", got+1)
	}
	page.Answer("skip")
	page.Expect("Le tue risposte sono arrivate")

	page.Do("change")
	page.Expect("Il giardino</textarea>")
	page.Do("next")
	page.Expect("La cucina</textarea>")
}

func testOutdatedDraft(g *askingGroup) {
	const id, outdated = "casa:due-posti", "Poi hai inviato altre risposte"
	g.askForTexts(id, 2)
	expectSent := func(sent, unsent string) {
		g.T.Helper()
		result := g.open(g.gino, "/w/W/q/"+id)
		result.Expect(sent)
		result.ExpectNo(unsent)
	}

	phone := g.open(g.ada, "/ask/W/"+id)
	phone.Answer("next", "Dal telefono")
	computer := g.open(g.secondDevice(g.ada), "/ask/W/"+id)
	computer.Answer("next", "Dal computer")
	computer.Answer("next", "Finito")

	g.open(g.ada, "/ask/W/"+id).Expect(outdated)
	phone.Answer("next", "Scritto tardi")
	phone.Expect(outdated)
	expectSent("Dal computer", "Dal telefono")

	phone.Do("review")
	phone.Expect("Dal telefono</textarea>")
	phone.Do("next")
	phone.Expect("Scritto tardi</textarea>")
	expectSent("Dal computer", "Dal telefono")
	phone.Do("next")
	expectSent("Dal telefono", "Dal computer")
}

// headerLimits refuses what nginx refuses by default. Caddy and HAProxy allow more.
type headerLimits struct{}

func (headerLimits) RoundTrip(request *http.Request) (*http.Response, error) {
	if size := len(request.Header.Get("Cookie")); size > 8000 {
		return nil, fmt.Errorf("request with %d bytes of cookies", size)
	}
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if head, _ := httputil.DumpResponse(response, false); len(head) > 4096 {
		return nil, fmt.Errorf("response with %d bytes of headers", len(head))
	}
	return response, nil
}

func testLongAnswersFitProxies(g *askingGroup) {
	random := rand.New(rand.NewPCG(1, 2))
	for i, c := range []struct {
		questions, characters int
		alphabet              string
		survivesClosing       bool
	}{
		{5, 950, "abcdefghilmnopqrstuvz", true}, {12, 2000, "abcdefghilmnopqrstuvzàèìòù", false},
		{25, 150, "abcdefghilmnopqrstuvz", true}, {3, 2000, "ابتثجحخدذرزسشصضطظعغفقكلمنهوي的一是不了人我在有他", false},
	} {
		id, letters := fmt.Sprint("casa:lungo-", i), []rune(c.alphabet)
		g.askForTexts(id, c.questions)
		device := g.secondDevice(g.ada)
		device.Client.Transport = headerLimits{}

		var answers []string
		page := g.open(device, "/ask/W/"+id)
		for n := range c.questions {
			if n == c.questions-1 && c.survivesClosing {
				page = g.open(device, "/ask/W/"+id)
				page.Do("resume")
			}

			var answer strings.Builder
			for range c.characters {
				answer.WriteRune(pickOne(random, letters))
			}
			answers = append(answers, answer.String())
			page.Answer("next", answer.String())
		}
		page.Expect("Le tue risposte sono arrivate")

		page.Do("change")
		page.Expect(answers...)
	}
}

func testOneLanguage(g *askingGroup) {
	const list = "/w/W/i/casa/questions"
	lia := g.Enter("GRANT_TAKE_PART", "Lia")
	expectLanguage := func(want string) {
		g.T.Helper()
		if got := MustCallAs[apiv1.MeView](lia, &apiv1.GetMeRequest{}).Language; got != want {
			g.T.Errorf("language of the account = %q, want %q", got, want)
		}
		g.open(g.secondDevice(lia), list).Expect(`<html lang="` + want + `">`)
	}

	page := g.open(lia, list)
	toItalian := Attribute(page.First("a", "hreflang", "it"), "href")
	page.Visit(Attribute(page.First("a", "hreflang", "en"), "href"))
	expectLanguage("en")

	g.open(lia, list+"?lang=it").Expect(`<html lang="it">`)
	g.open(lia, toItalian)
	page.Visit("?lang=it")
	expectLanguage("en")

	page.Visit(toItalian)
	expectLanguage("it")
}

package draft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

var (
	anyDigit   = lazy(`(?:^|[^\pL\d])\d`)
	titledName = lazy(`(?i:\b(?:dott|prof|sig|avv|ing|dr|mr|mrs|ms)[\pL.]*)\s+\p{Lu}\p{Ll}`)
	wholeName  = lazy(`(?:^|[^\pL.])((?:\p{Lu}\.\s?)+\p{Lu}\p{Ll}[\pL']*|\p{Lu}[\p{Ll}']+\s+\p{Lu}[\pL']+)`)
	// capitals matches a name in capitals within a sentence.
	capitals = lazy(`\p{Ll}.*\p{Lu}{3,}[\s']+\p{Lu}{3,}`)
	// aboutVotes matches words that a decision could have, also where the sentence as a whole is not understood.
	aboutVotes = lazy(`(?i)\b(?:deci[ds]|vot[aio]|votaz|approv|d'accord|d’accord|un accordo|astien|asten|contrar|favorevol` +
		`|accett|accolg|rinvi|agree|vote|motion|postpone|defer|object)`)
	noPerson = lazy(`^(?:Comune|Centro|Consiglio|Comitato|Azienda|Asl|Ospedale|Casa|Piano|Sala|Regione|Via|Piazza|Ordine` +
		`|Servizi\pL*|Dipartimento|Il|La|Lo|Gli|Le|The|Un|Una|Si|Dopo|Del\pL*|Al\pL*|Sul\pL*|Per)\b`)
	anyClock    = lazy(`(?i)((?:(?:alle|dalle|ore|h\.?|at|from)\s+)*)` + clock)
	smallNumber = lazy(`(?i)^(?:due|tre|quattro|cinque|sei|sette|otto|nove|dieci` +
		`|two|three|four|five|six|seven|eight|nine|ten)$`)
	leadingMark = lazy(`(?i)^\W*(?:(?:punto|item)\s+)?(?:n\.?\s*)?\d{1,3}\s*(?:[.):°-]|$)`)
)

// hasInformation reports whether a text has information that a draft should contain: a number, a name or a decision.
func hasInformation(text string) bool {
	for _, re := range []pattern{anyDigit, titledName, capitals, decides, refuses, postponed, aboutVotes} {
		if re().MatchString(text) {
			return true
		}
	}
	if voted().MatchString(text) && !strings.Contains(text, " for ") {
		return true
	}
	for _, m := range wholeName().FindAllStringSubmatch(text, -1) {
		if !noPerson().MatchString(m[1]) {
			return true
		}
	}
	return slices.ContainsFunc(strings.Fields(text), func(w string) bool {
		n, ok := number(w)
		return ok && n > 10 || smallNumber().MatchString(strings.Trim(w, ".,;:()"))
	})
}

// listUnused lists the sentences with information that the draft does not contain.
func (p *proseReader) listUnused(lines []string) {
	own := map[uint32]bool{p.d.Title.GetLine(): true} // lines that are titles
	var words []string
	for _, i := range p.d.Items {
		own[i.Line] = true
		for _, x := range i.Decisions {
			words = append(words, x.Words)
		}
	}
	for n, l := range lines {
		if p.tables[n+1] {
			continue
		}
		bare := strings.TrimSpace(strings.ReplaceAll(headedLine().ReplaceAllString(strings.TrimSpace(l), "$1"), "**", ""))
		for _, s := range sentences(bare) {
			said := strings.TrimSpace(leadingMark().ReplaceAllString(s, ""))
			decided := func(words string) bool { return strings.Contains(words, said) }
			if said == "" || p.used[s] || p.used[said] || slices.ContainsFunc(words, decided) {
				continue
			}
			if own[uint32(n+1)] && (s == bare || !hasInformation(p.withoutKnown(said))) {
				continue
			}
			if hasInformation(p.withoutKnown(said)) {
				p.d.Unused = append(p.d.Unused, &apiv1.UnusedText{Line: uint32(n + 1), Words: s})
			}
		}
	}
}

// withoutKnown removes from a sentence what the draft contains: people, day, times and the number of people present.
func (p *proseReader) withoutKnown(s string) string {
	for _, re := range []pattern{isoDay, shortDay, wordsDay, monthDay, spelledOut} {
		s = re().ReplaceAllStringFunc(s, func(day string) string {
			if p.d.Day != nil && dayIn(day) == p.d.Day.Value {
				return " "
			}
			return day
		})
	}
	s = anyClock().ReplaceAllStringFunc(s, func(at string) string {
		m := anyClock().FindStringSubmatch(at)
		if h := formatTime(m[2], m[3], m[4]); h != "" && m[1]+m[3]+m[4] != "" && (h == p.d.From.GetValue() ||
			h == p.d.Until.GetValue()) {
			return " "
		}
		return at
	})
	for _, g := range []*apiv1.Guess{p.d.Place, p.d.Title} {
		if g.GetValue() != "" {
			s = strings.ReplaceAll(s, g.Value, " ")
		}
	}
	for _, i := range p.d.Items {
		s = strings.ReplaceAll(s, i.Title, " ")
	}
	known := map[string]bool{}
	for _, x := range p.d.People {
		for _, w := range strings.Fields(plain(x.Name)) {
			known[w] = true
		}
	}
	return dropWords(s, func(w string) bool {
		n, ok := number(w)
		return known[plain(w)] || ok && n > 0 && n == uint64(p.d.Present)
	})
}

// dropWords removes the words that the draft contains. A partially removed name no longer counts as a name.
func dropWords(s string, has func(string) bool) string {
	var kept []string
	for _, w := range strings.Fields(s) {
		if has(strings.Trim(w, " .,;:()[]\"“”")) || has(strings.Trim(w, " ,;:()[]\"“”")) {
			w = "·"
		}
		kept = append(kept, w)
	}
	return strings.Join(kept, " ")
}

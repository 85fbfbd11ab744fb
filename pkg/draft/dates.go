package draft

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Recognition of dates, times and numbers.

var months = map[string]time.Month{}

func init() {
	for i, names := range []string{
		"gennaio gen january jan", "febbraio feb february", "marzo mar march", "aprile apr april", "maggio mag may", "giugno giu june jun", "luglio lug july jul", "agosto ago august aug",
		"settembre set sett september sep sept", "ottobre ott october oct", "novembre nov november", "dicembre dic december dec",
	} {
		for _, name := range strings.Fields(names) {
			months[name] = time.Month(i + 1)
		}
	}
}

var (
	isoDay   = lazy(`\b((?:19|20)\d\d)[-./](\d{1,2})[-./](\d{1,2})\b`)
	shortDay = lazy(`\b(\d{1,2})[-./](\d{1,2})[-./]((?:19|20)?\d\d)\b`)
	wordsDay = lazy(`(?i)\b(\d{1,2})(?:°|º|st|nd|rd|th)?\s+(?:of\s+)?([a-z]{3,9})\.?,?\s+((?:19|20)\d\d)\b`)
	monthDay = lazy(`(?i)\b([a-z]{3,9})\s+(\d{1,2})(?:st|nd|rd|th)?,?\s+((?:19|20)\d\d)\b`)
	clock    = `(\d{1,2})(?:[:.,]([0-5]\d))?(?:\s*([ap]\.?m\b))?`
	beganAt  = lazy(
		`(?i)(?:alle|dalle|ore|inizi\w*|apert\w*|at|from|(?:19|20)\d\d,)[:\s]+(?:ore\s+|h\.?\s*)?` + clock,
	)
	fromUntil = lazy(
		`(?i)(?:dalle|ore|from|h\.?)\s+(?:ore\s+)?` + clock + `\s*(?:alle|-|–|to|until)\s*(?:ore\s+)?` + clock,
	)
	endedAt = lazy(`(?i)(?:termina|terminat|conclud|conclus|chiude|chius|scioglie|sciolt|è tolta|ended|closed)\S*\s.{0,40}?(?:alle|ore|at)\s+(?:ore\s+|h\.?\s*)?` + clock + `|\bfine\s*:\s*` + clock +
		`|\b(?:alle|at)\s+(?:ore\s+)?` + clock + `\s+(?:la|il|l'|the)\s*(?:seduta|riunione|assemblea|incontro|meeting)\s+(?:è tolta|è sciolta|termina|si chiude|si conclude|si scioglie|ended|closed)`)
	hourWords  = lazy(`(?i)\b(?:ore|alle|dalle|inizi\w*|from|at)\b|\d\s*[ap]\.?m\b`)
	spelledOut = lazy(`(?i)\banno\s+(\pL+|\d{4})\b.*?\b(\d{1,2})\s+del mese di\s+(\pL+)`)
)

// dayIn returns the first valid date in a text as yyyy-mm-dd, or "".
func dayIn(text string) string {
	at, day := len(text)+1, ""
	try := func(re pattern, year, month, date int) {
		for _, m := range re().FindAllStringSubmatchIndex(text, -1) {
			part := func(i int) string { return text[m[2*i]:m[2*i+1]] }
			y, _ := strconv.Atoi(part(year))
			if y < 100 {
				y += 2000
			}
			d, _ := strconv.Atoi(part(date))
			mo, err := strconv.Atoi(part(month))
			if err != nil {
				mo = int(months[strings.ToLower(part(month))])
			}
			t := time.Date(y, time.Month(mo), d, 0, 0, 0, 0, time.UTC)
			if mo >= 1 && mo <= 12 && t.Day() == d && m[0] < at {
				at, day = m[0], t.Format(time.DateOnly)
				return
			}
		}
	}
	if m := spelledOut().FindStringSubmatch(text); m != nil {
		n, inWords := strings.CutPrefix(strings.ToLower(m[1]), "duemila")
		if year, ok := number(n); ok && inWords {
			m[1] = strconv.FormatUint(2000+year, 10)
		}
		text = m[2] + " " + m[3] + " " + m[1]
	}
	try(isoDay, 1, 2, 3)
	try(shortDay, 3, 2, 1)
	try(wordsDay, 3, 2, 1)
	try(monthDay, 3, 1, 2)
	return day
}

// formatTime converts matched hours, minutes and am/pm to hh:mm. It returns "" if the time is invalid.
func formatTime(h, m, half string) string {
	n, err := strconv.Atoi(h)
	if err != nil || n > 24 {
		return ""
	}
	if strings.HasPrefix(strings.ToLower(half), "p") && n < 12 {
		n += 12
	}
	if m == "" {
		m = "00"
	}
	return fmt.Sprintf("%02d:%s", n%24, m)
}

// numberWords maps number words up to a hundred to their value.
var numberWords = func() map[string]uint64 {
	all := map[string]uint64{"un": 1, "una": 1, "nessuno": 0, "nessuna": 0, "nessun": 0, "zero": 0, "none": 0, "nobody": 0, "no": 0}
	small := strings.Fields("zero uno due tre quattro cinque sei sette otto nove dieci undici dodici tredici quattordici quindici sedici diciassette diciotto diciannove")
	for i, w := range small {
		all[w] = uint64(i)
	}
	for i, w := range strings.Fields("venti trenta quaranta cinquanta sessanta settanta ottanta novanta") {
		ten := uint64(10 * (i + 2))
		all[w] = ten
		for n := 1; n < 10; n++ {
			stem := w
			if n == 1 || n == 8 {
				stem = w[:len(w)-1]
			}
			all[stem+small[n]] = ten + uint64(n)
		}
	}
	for i, w := range strings.Fields("one two three four five six seven eight nine ten eleven twelve") {
		all[w] = uint64(i + 1)
	}
	return all
}()

// number reads a number in digits or words.
func number(s string) (n uint64, ok bool) {
	s = strings.ToLower(strings.Trim(s, " .,;:()"))
	if n, err := strconv.ParseUint(s, 10, 32); err == nil && n <= 100_000 {
		return n, true
	}
	n, ok = numberWords[strings.ReplaceAll(s, "é", "e")]
	return n, ok
}

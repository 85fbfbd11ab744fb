package draft

import "strings"

// mark is the meaning of a cell about attendance, or about one of several answers.
type mark int

const (
	markNone    mark = iota // empty, a dash or an empty box
	markYes                 // a tick, a cross, "presente"
	markNo                  // "assente", FALSE
	markProxy               // voted by proxy
	markUnclear             // other text
)

const (
	emptyBoxes = "☐□▢❏❐❑❒◻⬜"
	ticks      = "✓✔☑✅√🗸🗹"
	crosses    = "✗✘✕✖☒⌧❌×🗷"
	dashes     = "-–—−_./"
)

var markWords = map[string]mark{}

func init() {
	for m, words := range map[mark]string{
		markYes: "sì si s yes y true vero 1 p pr pres presente presenti present ok firmato signed",
		markNo: "no n false falso 0 a ag ng g ass assente assenti giust giustificato giustificata ingiustificato " +
			"ingiustificata absent excused apologies",
		markProxy: "d delega proxy",
	} {
		for _, w := range strings.Fields(words) {
			markWords[w] = m
		}
	}
}

// marksOf reads the cells of one column. If the column has ticks, crosses mean no.
func marksOf(cells []string) []mark {
	all, hasTicks := make([]mark, len(cells)), strings.ContainsAny(strings.Join(cells, ""), ticks)
	for i, c := range cells {
		c = strings.ToLower(strings.TrimSpace(c))
		bare := strings.ReplaceAll(strings.Trim(c, " ()[]"), ".", "")
		switch said, known := markWords[bare]; {
		case strings.Trim(c, " ()[]"+emptyBoxes+dashes) == "":
		case strings.Trim(c, " ()[]"+ticks) == "":
			all[i] = markYes
		case strings.Trim(c, " ()[]x"+crosses) == "":
			all[i] = markYes
			if hasTicks {
				all[i] = markNo
			}
		case known:
			all[i] = said
		case absentHead().MatchString(c):
			all[i] = markNo
		case proxied().MatchString(c):
			all[i] = markProxy
		case rowPresent().MatchString(c):
			all[i] = markYes
		default:
			all[i] = markUnclear
		}
	}
	return all
}

// option is an answer with a checkbox.
type option struct {
	words  string
	ticked bool
}

// optionsIn reads a text with checkboxes before or after each answer: "☒ presente ☐ assente". It returns nil if
// there are no checkboxes.
func optionsIn(text string) (all []option) {
	const boxes = emptyBoxes + ticks + crosses
	text = strings.TrimSpace(text)
	if strings.Trim(text, " "+boxes) == "" || !strings.ContainsAny(text, boxes) {
		return nil
	}
	after, from, last := !strings.ContainsRune(boxes, []rune(text)[0]), 0, rune(0)
	put := func(box rune, words string) {
		if words = strings.Trim(words, " ,;:"); words != "" && box != 0 {
			all = append(all, option{words, !strings.ContainsRune(emptyBoxes, box)})
		}
	}
	for i, c := range text {
		if !strings.ContainsRune(boxes, c) {
			continue
		}
		if after {
			last = c
		}
		put(last, text[from:i])
		last, from = c, i+len(string(c))
	}
	if !after {
		put(last, text[from:])
	}
	return all
}

// ticked returns the ticked answers of a text with checkboxes, or the unchanged text if it has none.
func ticked(text string) string {
	all := optionsIn(text)
	if all == nil {
		return text
	}
	var words []string
	for _, o := range all {
		if o.ticked {
			words = append(words, o.words)
		}
	}
	return strings.Join(words, " ")
}

// dingbats maps characters of Microsoft's symbol fonts to boxes and ticks.
var dingbats = map[string]map[byte]rune{
	"wingdings": {0x6f: '☐', 0x71: '☐', 0x72: '☐', 0xa8: '☐',
		0x78: '☒', 0xfb: '✗', 0xfc: '✓', 0xfd: '☒', 0xfe: '☑'},
	"wingdings 2": {0x2a: '☐', 0x30: '☐', 0xa3: '☐',
		0x4f: '✗', 0x50: '✓', 0x51: '☒', 0x52: '☑', 0x53: '☒', 0x54: '☒'},
	"webdings": {0x61: '✓', 0x63: '☐', 0x72: '✗'},
}

// dingbat returns the Unicode character for a character of a symbol font, whose code may be in the private use area
// from U+F000.
func dingbat(font string, c rune) (rune, bool) {
	if c >= 0xf000 && c <= 0xf0ff {
		c -= 0xf000
	}
	if c > 0xff {
		return 0, false
	}
	sign, ok := dingbats[strings.ToLower(strings.Trim(font, `'" `))][byte(c)]
	return sign, ok
}

// toUnicode converts text in a symbol font to Unicode.
func toUnicode(font, text string) string {
	if dingbats[strings.ToLower(strings.Trim(font, `'" `))] == nil {
		return text
	}
	return strings.Map(func(c rune) rune {
		if sign, ok := dingbat(font, c); ok {
			return sign
		}
		return c
	}, text)
}

// privateToUnicode converts characters of the private use area to Unicode if the font is unknown, as in copied text.
func privateToUnicode(text string) string {
	return strings.Map(func(c rune) rune {
		if c < 0xf000 || c > 0xf0ff {
			return c
		}
		for _, font := range []string{"wingdings", "wingdings 2"} {
			if sign, ok := dingbat(font, c); ok {
				return sign
			}
		}
		return c
	}, text)
}

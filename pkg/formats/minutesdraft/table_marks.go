package minutesdraft

import "strings"

// cellMark is what a table cell says about attendance or about one answer, such as yes or no.
type cellMark int

const (
	markNone cellMark = iota // empty, a dash or an empty box
	markYes                  // a tick, a cross, "presente"
	markNo                   // "assente", FALSE
	markProxy
	markUnclear // other text
)

const (
	emptyBoxes = "☐□▢❏❐❑❒◻⬜"
	ticks      = "✓✔☑✅√🗸🗹"
	crosses    = "✗✘✕✖☒⌧❌×🗷"
	dashes     = "-–—−_./"
)

// maxMarkWords is the most words that a cell may have to count as a mark of presence, as in "presente in video".
const maxMarkWords = 3

// attendsRemotelyPattern matches a note that a person attended online, such as "remotely".
var attendsRemotelyPattern = lazy(`(?i)\b(?:(?:video|tele)conferenza|online|da remoto|remote(?:ly)?)\b`)

// markWords maps the words and abbreviations of attendance cells to their meaning.
var markWords = map[string]cellMark{}

func init() {
	for m, words := range map[cellMark]string{
		markYes: "si s yes y true vero 1 p pr pres presente presenti present ok firmato signed",
		markNo: "no n false falso 0 a ag ng g ass assente assenti giust giustificato giustificata ingiustificato " +
			"ingiustificata absent excused apologies",
		markProxy: "d delega proxy",
	} {
		for w := range strings.FieldsSeq(words) {
			markWords[w] = m
		}
	}
}

// cellWord returns a cell in the form of markWords and the words of votes. People who cannot type "SÌ" write "SI'".
func cellWord(cell string) string {
	return wordSpellings.Replace(strings.ToLower(strings.Trim(cell, " .!()[]'`")))
}

var wordSpellings = strings.NewReplacer(".", "", "ì", "i", "í", "i")

// parseMarks returns the meaning of each cell of a column. A cross means yes, unless the column also has ticks.
func parseMarks(cells []string) []cellMark {
	marks, hasTicks := make([]cellMark, len(cells)), strings.ContainsAny(strings.Join(cells, ""), ticks)
	for i, cell := range cells {
		cell = strings.ToLower(strings.TrimSpace(cell))
		switch meaning, isKnown := markWords[cellWord(cell)]; {
		case strings.Trim(cell, " ()[]"+emptyBoxes+dashes) == "":
		case strings.Trim(cell, " ()[]"+ticks) == "":
			marks[i] = markYes
		case strings.Trim(cell, " ()[]x"+crosses) == "":
			marks[i] = markYes
			if hasTicks {
				marks[i] = markNo
			}
		case isKnown:
			marks[i] = meaning
		case absentWordPattern().MatchString(cell):
			marks[i] = markNo
		case votesByProxyPattern().MatchString(cell):
			marks[i] = markProxy
		case wordCount(cell) > maxMarkWords:
			marks[i] = markUnclear
		case presentWordPattern().MatchString(cell), attendsRemotelyPattern().MatchString(cell):
			marks[i] = markYes
		default:
			marks[i] = markUnclear
		}
	}
	return marks
}

// option is an answer with a checkbox.
type option struct {
	text   string
	ticked bool
}

// parseOptions returns the answers of a text that has a checkbox before or after each answer, such as "☒ presente ☐
// assente". It returns nil if the text has no checkboxes, or nothing else.
func parseOptions(text string) (options []option) {
	const boxes = emptyBoxes + ticks + crosses
	text = strings.TrimSpace(text)
	if strings.Trim(text, " "+boxes) == "" || !strings.ContainsAny(text, boxes) {
		return nil
	}

	boxFollowsAnswer := !strings.ContainsRune(boxes, []rune(text)[0])
	answerStart, currentBox := 0, rune(0) // currentBox is 0 before the first box
	addOption := func(box rune, words string) {
		if words = strings.Trim(words, " ,;:"); words != "" && box != 0 {
			options = append(options, option{text: words, ticked: !strings.ContainsRune(emptyBoxes, box)})
		}
	}

	for i, c := range text {
		if !strings.ContainsRune(boxes, c) {
			continue
		}
		if boxFollowsAnswer {
			currentBox = c
		}
		addOption(currentBox, text[answerStart:i])
		currentBox, answerStart = c, i+len(string(c))
	}
	if !boxFollowsAnswer {
		addOption(currentBox, text[answerStart:])
	}
	return options
}

func tickedText(text string) string {
	options := parseOptions(text)
	if options == nil {
		return text
	}
	var tickedAnswers []string
	for _, o := range options {
		if o.ticked {
			tickedAnswers = append(tickedAnswers, o.text)
		}
	}
	return strings.Join(tickedAnswers, " ")
}

package notetext

import (
	"slices"
	"strings"
	"unicode"

	commandv1 "tavolo/proto/tavolo/command/v1"
)

// mark stands for a name in the text of a Paragraph.
const mark = "\uFFFC"

// Ellipsis stands for a missing name or sentence where no language is known, such as in a minutes file.
const Ellipsis = "[…]"

// Paragraph is a text whose names are kept apart from it.
type Paragraph struct {
	// Text has U+FFFC in place of each name.
	Text string
	// Names has one entry for each U+FFFC, in order.
	Names []Name
}

// Name is a name in a paragraph.
type Name struct {
	// Typed is empty if the name was erased.
	Typed  string
	People []string
}

// Cut takes the members' names out of a typed text.
func (n *Names) Cut(typed string) Paragraph {
	return n.CutMore(Paragraph{Text: strings.ReplaceAll(typed, mark, "")})
}

// CutMore takes out the names that p still contains, because their owners got them after p was written.
func (n *Names) CutMore(p Paragraph) Paragraph {
	var text strings.Builder
	var names []Name
	for i, piece := range strings.Split(p.Text, mark) {
		if i > 0 {
			text.WriteString(mark)
			names = append(names, p.name(i-1))
		}

		copied := 0
		n.each(piece, func(start, end int, form *Form) {
			text.WriteString(piece[copied:start] + mark)
			names = append(names, Name{Typed: piece[start:end], People: form.People})
			copied = end
		})
		text.WriteString(piece[copied:])
	}

	return Paragraph{Text: text.String(), Names: names}
}

func (p Paragraph) name(i int) Name {
	if i < len(p.Names) {
		return p.Names[i]
	}
	return Name{}
}

// Fill sets the text and the names of an edit. Equal names share an entry, because each entry costs a key.
func (p Paragraph) Fill(edit *commandv1.ParagraphEdit) {
	edit.Text, edit.Names = clearText(p.Text), nil
	for position, name := range p.Names {
		for _, person := range name.People {
			i := slices.IndexFunc(edit.Names, func(entry *commandv1.NameInParagraph) bool {
				return entry.Participant == person && entry.Name.GetClear() == name.Typed
			})
			if i < 0 {
				i = len(edit.Names)
				edit.Names = append(edit.Names, &commandv1.NameInParagraph{Participant: person, Name: clearText(name.Typed)})
			}
			edit.Names[i].Positions = append(edit.Names[i].Positions, uint32(position))
		}
	}
}

func clearText(text string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}

// Typed returns the text with its names, as its writer may read it.
func (p Paragraph) Typed() string {
	var text strings.Builder
	for i, piece := range strings.Split(p.Text, mark) {
		if i > 0 {
			if typed := p.name(i - 1).Typed; typed != "" {
				text.WriteString(typed)
			} else {
				text.WriteString(Ellipsis)
			}
		}
		text.WriteString(piece)
	}
	return text.String()
}

// Privacy is how much a member allows. A greater value allows less.
type Privacy int

const (
	Named     Privacy = iota // the name is shown
	Anonymous                // the name is left out
	Withheld                 // so are the sentences about the member
)

// Strictest returns the privacy of a name that can mean any of these people.
func Strictest(people []string, privacyOf func(person string) Privacy) (strictest Privacy) {
	for _, person := range people {
		strictest = max(strictest, privacyOf(person))
	}
	return strictest
}

// Part is a piece of a paragraph that readers see, or a gap.
type Part struct {
	Text string
	// Gap is Anonymous in place of a name, and Withheld in place of sentences.
	Gap Privacy
}

// Show returns what readers see of p. A withheld sentence takes the following ones with it, up to the next that names
// another member, because "She also says …" has no name.
func (n *Names) Show(p Paragraph, privacyOf func(person string) Privacy) (parts []Part) {
	p = n.CutMore(p)
	add := func(part Part) {
		last := len(parts) - 1
		switch {
		case part == Part{}:
		case last >= 0 && part.Gap == Named && parts[last].Gap == Named:
			parts[last].Text += part.Text
		default:
			parts = append(parts, part)
		}
	}

	next, withholding := 0, false
	for _, sentence := range splitSentences(p.Text) {
		pieces := strings.Split(sentence, mark)
		names := p.Names[next : next+len(pieces)-1]
		next += len(names)

		wasWithholding := withholding
		if len(names) > 0 {
			withholding = slices.ContainsFunc(names, func(name Name) bool {
				return Strictest(name.People, privacyOf) == Withheld
			})
		}
		switch {
		case withholding && !wasWithholding:
			add(Part{Gap: Withheld})
			continue
		case withholding:
			continue
		case wasWithholding:
			add(Part{Text: " "})
		}

		add(Part{Text: pieces[0]})
		for i, name := range names {
			if name.Typed == "" || Strictest(name.People, privacyOf) != Named {
				add(Part{Gap: Anonymous})
			} else {
				add(Part{Text: n.current(name)})
			}
			add(Part{Text: pieces[i+1]})
		}
	}

	return parts
}

func (n *Names) current(name Name) string {
	typed := splitWords(name.Typed)
	for _, person := range name.People {
		now, isKnown := n.nameByID[person]
		if !isKnown || slices.ContainsFunc(formsOf(now), func(form *Form) bool { return sameWords(form.words, typed) }) {
			return name.Typed
		}
	}
	if len(name.People) == 0 {
		return name.Typed
	}
	return n.nameByID[name.People[0]]
}

// Plain joins parts to one text, with Ellipsis in the gaps.
func Plain(parts []Part) string {
	var text strings.Builder
	for _, part := range parts {
		if part.Gap == Named {
			text.WriteString(part.Text)
		} else {
			text.WriteString(Ellipsis)
		}
	}
	return text.String()
}

// splitSentences does not cut when in doubt, so that more is withheld rather than less.
func splitSentences(text string) (sentences []string) {
	start, ended := 0, false
	for i, r := range text {
		switch {
		case unicode.IsSpace(r):
			ended = ended || endsSentence(text[start:i])
		case ended && !unicode.IsLower(r):
			sentences = append(sentences, text[start:i])
			start, ended = i, false
		default:
			ended = false
		}
	}
	return append(sentences, text[start:])
}

func endsSentence(text string) bool {
	text = strings.TrimRight(text, `"'»”’)`)
	stem, hasStop := strings.CutSuffix(text, ".")
	if !hasStop {
		return strings.HasSuffix(text, "!") || strings.HasSuffix(text, "?") || strings.HasSuffix(text, "…")
	}

	lastWord := fold(stem[len(strings.TrimRightFunc(stem, unicode.IsLetter)):])
	return len(lastWord) != 1 && !abbreviations[lastWord]
}

var abbreviations = wordSet(`dott ssa sig ra sigg prof avv ing dr mr mrs ms st art es inf ass`)

// Fills reports whether whole is the text with gaps, with anything in place of each Ellipsis. A text that is only a gap
// matches only itself.
func Fills(whole, withGaps string) bool {
	pieces := strings.Split(withGaps, Ellipsis)
	if len(pieces) == 1 || withGaps == Ellipsis {
		return whole == withGaps
	}

	rest, hasStart := strings.CutPrefix(whole, pieces[0])
	rest, hasEnd := strings.CutSuffix(rest, pieces[len(pieces)-1])
	for _, piece := range pieces[1 : len(pieces)-1] {
		var found bool
		if _, rest, found = strings.Cut(rest, piece); !found {
			return false
		}
	}

	return hasStart && hasEnd
}

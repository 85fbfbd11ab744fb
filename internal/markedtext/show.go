package markedtext

import (
	"slices"
	"strings"
)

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

// Parts is a text as a reader gets it.
type Parts []Part

// Hide returns t without the names for which isHidden holds. It keeps every sentence, because the group must be able to
// read what it decided.
func (t Text) Hide(isHidden func(name Run) bool) Parts { return Parts(nil).addText(t, isHidden) }

// Show returns a paragraph of the notes as its members allow. A withheld sentence takes the following ones with it, up
// to the next that names another member, because "She also says …" has no name.
func (t Text) Show(privacyOf func(person string) Privacy) (parts Parts) {
	isHidden := func(name Run) bool { return Strictest(name.People, privacyOf) != Named }
	isWithheld := func(name Run) bool { return Strictest(name.People, privacyOf) == Withheld }

	withholding := false
	for _, sentence := range t.Sentences() {
		wasWithholding := withholding
		if names := sentence.Names(); len(names) > 0 {
			withholding = slices.ContainsFunc(names, isWithheld)
		}

		switch {
		case withholding && !wasWithholding:
			parts = append(parts, Part{Gap: Withheld})
		case withholding:
		case wasWithholding:
			parts = parts.addWords(" ").addText(sentence, isHidden)
		default:
			parts = parts.addText(sentence, isHidden)
		}
	}

	return parts
}

func (p Parts) addText(t Text, isHidden func(name Run) bool) Parts {
	for _, run := range t {
		last := len(p) - 1
		switch {
		case !run.IsName || run.Typed != "" && !isHidden(run):
			p = p.addWords(run.Typed)
		case last > 0 && p[last-1].Gap == Anonymous && p[last].Gap == Named && strings.Trim(p[last].Text, " ") == "":
			p = p[:last] // the previous name goes on
		default:
			p = append(p, Part{Gap: Anonymous})
		}
	}
	return p
}

func (p Parts) addWords(words string) Parts {
	if last := len(p) - 1; last >= 0 && p[last].Gap == Named {
		p[last].Text += words
		return p
	}
	return append(p, Part{Text: words})
}

// String joins the parts, with Ellipsis in the gaps.
func (p Parts) String() string {
	var text strings.Builder
	for _, part := range p {
		if part.Gap == Named {
			text.WriteString(part.Text)
		} else {
			text.WriteString(Ellipsis)
		}
	}
	return text.String()
}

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

package markedtext

import (
	"strings"
	"unicode"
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
	Gap   Privacy
	Style Style
}

// Parts is a text as a reader gets it.
type Parts []Part

// Hide returns t without the names for which isHidden holds. It keeps every sentence, because the group must be able to
// read what it decided.
func (t Text) Hide(isHidden func(name Run) bool) Parts { return Parts(nil).addText(t, isHidden) }

// Show returns a paragraph of the notes as its members and its writer allow. A withheld sentence takes the following ones
// with it, up to the next that names another member, because "She also says …" has no name.
func (t Text) Show(privacyOf func(person string) Privacy) (parts Parts) {
	isHidden := func(name Run) bool { return Strictest(name.People, privacyOf) != Named }

	// The address of a link would tell whose name it has.
	hiddenLinks := map[string]bool{}
	for _, name := range t.Names() {
		hiddenLinks[name.Style.Link] = hiddenLinks[name.Style.Link] || name.Typed == "" || isHidden(name)
	}

	var quoted Text // since the last withheld words
	withholding, lostSpace := false, false
	for _, sentence := range t.Sentences() {
		if people := sentence.People(); len(people) > 0 {
			withholding = Strictest(people, privacyOf) == Withheld
		}

		for _, run := range sentence {
			if withholding || run.Style.KeptOut {
				parts, quoted = parts.addText(quoted, isHidden), nil
				if len(parts) == 0 || parts[len(parts)-1].Gap != Withheld {
					parts = append(parts, Part{Gap: Withheld})
				}
				lostSpace = strings.TrimRightFunc(run.Typed, unicode.IsSpace) != run.Typed
				continue
			}

			if lostSpace {
				parts, lostSpace = parts.addWords(Run{Typed: " "}), false
			}
			if hiddenLinks[run.Style.Link] {
				run.Style.Link = ""
			}
			quoted = append(quoted, run)
		}
	}

	return parts.addText(quoted, isHidden)
}

func (p Parts) addText(t Text, isHidden func(name Run) bool) Parts {
	for _, run := range t.WithGaps(isHidden) {
		if run.isGap() {
			p = append(p, Part{Gap: Anonymous, Style: run.Style})
		} else {
			p = p.addWords(run)
		}
	}
	return p
}

func (p Parts) addWords(run Run) Parts {
	if last := len(p) - 1; last >= 0 && p[last].Gap == Named && p[last].Style == run.Style {
		p[last].Text += run.Typed
		return p
	}
	return append(p, Part{Text: run.Typed, Style: run.Style})
}

// IsWithheld reports whether nothing of a paragraph is shown.
func (p Parts) IsWithheld() bool { return len(p) == 1 && p[0].Gap == Withheld }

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

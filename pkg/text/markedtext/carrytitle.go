package markedtext

import (
	"strings"

	"tavolo/pkg/text/locale"
)

// addTitle adds the title that a gap hid from the writer of t, unless she has typed one herself.
func (t Text) addTitle(name token) Text {
	earlier := name.preceding.lastWords()
	hidden := findTitle(earlier, name.run.Typed)
	shown := strings.TrimSuffix(earlier, hidden.typed()) + hidden.preposition
	if lastField(t.lastWords()) != lastField(shown) {
		t = t.withoutRepeatedParticle(name.run.Typed)
	}

	now, words := t.lastWords(), Run{Style: Style{Bold: name.lead.Style.Bold}}
	switch {
	case hidden.typed() == "", name.run.isGap(), !strings.HasSuffix(shown, findTitle(now, name.run.Typed).typed()):
		return t
	case hidden.article == "", lastField(now) == lastField(shown) && strings.HasSuffix(now, hidden.preposition):
		return t.dropEnd(len(hidden.preposition)).add(words.with(hidden.typed()))
	}

	rest, article := joinArticle(now, hidden.column)
	return t.dropEnd(len(now) - len(rest)).add(words.with(article + hidden.words))
}

// joinArticle fits an article to the text before it: "Parliamo di " and "il" give "Parliamo " and "del ".
func joinArticle(text string, column int) (rest, article string) {
	if rest, forms := cutPreposition(text); column < len(forms) {
		return rest, spellLike(text[len(rest):], forms[column])
	}

	model := "il"
	if last := lastField(text); last == "" || locale.EndsSentence(last) {
		model = "Il"
	}
	return text, spellLike(model, titleWords.Articles[""][column])
}

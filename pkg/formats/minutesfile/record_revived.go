package minutesfile

import (
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/placeholder"
)

// This file keeps an import from bringing back what was erased in a text that no longer stands, and so is not among
// those with which the file is compared.

// PastErasures has every version of a field of which a replaced or struck version was erased, or has the gap of an
// erased name. Its keys come from fieldKey.
type PastErasures map[string][]string

// fieldKey names a field of the group, the meeting, an item or a decision. All amendments of a decision are one field,
// and so are the reasons of its steps.
func fieldKey(kind, id, field string) string { return kind + " " + id + " " + field }

// PastErasures returns the value for Recorded.PastErasures. isErased reports whether an administrator erased a text.
func (r *Record) PastErasures(decrypt Open, isErased func(decider.Words) bool) PastErasures {
	versions, hasErasure := PastErasures{}, map[string]bool{}
	r.eachVersion(func(key string, sealed decider.Words, state versionState) {
		text := decrypt(sealed)
		switch {
		case text == "":
			return
		case placeholder.IsErased(text) && state == replaced && !isErased(sealed): // a typing error that left no trace
			return
		case state != standing && (placeholder.IsErased(text) || strings.Contains(text, markedtext.Ellipsis)):
			hasErasure[key] = true
		}
		versions[key] = append(versions[key], text)
	})

	for key := range versions {
		if !hasErasure[key] {
			delete(versions, key)
		}
	}
	return versions
}

type versionState int

const (
	standing versionState = iota
	replaced
	struck
)

func (r *Record) eachVersion(visit func(key string, sealed decider.Words, state versionState)) {
	if r.Initiative != nil {
		key := fieldKey("group", "", "title")
		visit(key, r.Initiative.Title, standing)
		for _, former := range r.Initiative.FormerDescriptions {
			visit(key, former.Title, replaced)
		}
	}

	for _, item := range r.Items {
		key := fieldKey("item", localIDOf(item.ID), "title")
		visit(key, item.Title, standing)
		for _, earlier := range item.Wordings {
			visit(key, earlier.Title, replaced)
		}
	}

	if r.Session != nil {
		visit(fieldKey("meeting", "", "title"), r.Session.Title, standing)
		visit(fieldKey("meeting", "", "place"), r.Session.Place, standing)
		for _, sealed := range r.Session.ReplacedTexts {
			visit(fieldKey("meeting", "", sealed.Field), sealed, replaced)
		}
	}

	for _, d := range r.Decisions {
		visitAll := func(texts []decider.Words, state versionState) {
			for _, sealed := range texts {
				visit(fieldKey("decision", localIDOf(d.ID), sealed.Field+d.OptionOf(sealed)), sealed, state)
			}
		}
		visitAll(d.StandingTexts(), standing)
		visitAll(d.OutdatedTexts(), replaced)
		visitAll(d.StruckTexts(), struck)
	}
}

func revivedErasures(f *File, recorded *Recorded) (problems Problems) {
	if len(recorded.PastErasures) == 0 {
		return nil
	}

	kept := normalize(f)
	keepErasedTexts(kept, recorded)
	checkTitle := func(path, key, text string) {
		if recorded.PastErasures.mayRevive(key, text) {
			problems = append(problems, f.problemAt(path, "minutes/erased-title"))
		}
	}

	checkTitle("initiative.title", fieldKey("group", "", "title"), kept.Initiative.Title)
	checkTitle("session.title", fieldKey("meeting", "", "title"), kept.Session.Title)
	checkTitle("session.place", fieldKey("meeting", "", "place"), kept.Session.Place)
	for i, item := range kept.Refused {
		checkTitle("refused_items["+strconv.Itoa(i)+"].title", fieldKey("item", item.ID, "title"), item.Title)
	}

	for i, item := range kept.Items {
		checkTitle(itemPath(i)+".title", fieldKey("item", item.ID, "title"), item.Title)
		for j, d := range item.Decisions {
			if recorded.PastErasures.mayReviveIn(d) {
				problems = append(problems, f.problemAt(f.DecisionPath(i, j)+".id", "minutes/erased-decision"))
			}
		}
	}
	return problems
}

func (e PastErasures) mayReviveIn(d Decision) bool {
	textsByField := map[string][]string{
		"question": {d.Question},
		"text":     mapSlice(d.Amendments, func(amendment Amendment) string { return amendment.Text }),
		"reason":   mapSlice(d.Acts, func(act Act) string { return act.Reason }),
	}
	for _, option := range d.Options {
		textsByField["title"+option.ID] = []string{option.Title}
	}
	if d.Charter != nil {
		textsByField["ratifier"] = []string{d.Charter.Ratifier}
	}

	for field, texts := range textsByField {
		if slices.ContainsFunc(texts, func(text string) bool { return e.mayRevive(fieldKey("decision", d.ID, field), text) }) {
			return true
		}
	}
	return false
}

// mayRevive holds for any unknown text beside an erased version, because that is not known any more. An export can have
// gaps for refused names where the record has the names.
func (e PastErasures) mayRevive(key, text string) bool {
	isKnown := func(version string) bool { return markedtext.Fills(version, text) }
	if text == "" || text == markedtext.Ellipsis || placeholder.IsErased(text) || slices.ContainsFunc(e[key], isKnown) {
		return false
	}

	return slices.ContainsFunc(e[key], func(version string) bool {
		return placeholder.IsErased(version) || version == markedtext.Ellipsis || markedtext.Fills(text, version) ||
			hideDifferentNames(text, version)
	})
}

// hideDifferentNames reports whether two texts with gaps can be the same text, which depends only on their ends.
func hideDifferentNames(a, b string) bool {
	piecesA, piecesB := strings.Split(a, markedtext.Ellipsis), strings.Split(b, markedtext.Ellipsis)
	if len(piecesA) == 1 || len(piecesB) == 1 {
		return false
	}

	firstA, firstB, lastA, lastB := piecesA[0], piecesB[0], piecesA[len(piecesA)-1], piecesB[len(piecesB)-1]
	beginAlike := strings.HasPrefix(firstA, firstB) || strings.HasPrefix(firstB, firstA)
	return beginAlike && (strings.HasSuffix(lastA, lastB) || strings.HasSuffix(lastB, lastA))
}

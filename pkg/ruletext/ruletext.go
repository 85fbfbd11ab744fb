// Package ruletext describes the rule of a decision in sentences. Pages and feeds use the same ones.
package ruletext

import (
	"embed"
	"io/fs"
	"maps"
	"slices"
	"strconv"

	"tavolo/pkg/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

//go:embed words/*.json
var files embed.FS

var texts = func() catalogue.Book {
	own, err := fs.Sub(files, "words")
	if err != nil {
		panic("ruletext: " + err.Error()) // only for an invalid path, and this one is valid
	}
	return catalogue.Open(own)
}()

// language is a language code with a method that returns texts in that language.
type language string

func (l language) say(key string, pairs ...string) string {
	args := map[string]string{}
	for i := 0; i+1 < len(pairs); i += 2 {
		args[pairs[i]] = pairs[i+1]
	}
	return texts.Sentence(key, string(l), args)
}

// Threshold says how many votes are needed, and of what.
func Threshold(lang string, t *eventv1.Threshold, base eventv1.Base) string {
	needed := language(lang).say("rule/majority")
	switch of := t.GetOf().(type) {
	case *eventv1.Threshold_Votes:
		return language(lang).say("rule/at-least-votes", "n", number(of.Votes))
	case *eventv1.Threshold_Fraction:
		needed = language(lang).say("rule/at-least-share", "share", share(of.Fraction))
	}

	if base == eventv1.Base_BASE_UNSPECIFIED {
		base = eventv1.Base_BASE_CAST
	}

	list, code := catalogue.Coded(base)
	label := language(lang).say(list + "/" + code)
	return needed + " " + language(lang).say("rule/base", "base", label)
}

// Conditions says what a proposal needs besides the threshold. veto and requires name people or constituencies, and
// are empty if the rule has no such condition.
func Conditions(lang, veto, requires string, membersFor uint32) (sentences []string) {
	if veto != "" {
		sentences = append(sentences, language(lang).say("rule/veto", "who", veto))
	}
	if requires != "" {
		sentences = append(sentences, language(lang).say("rule/requires", "who", requires))
	}
	if membersFor > 0 {
		sentences = append(sentences, language(lang).say("rule/members-for", "n", number(membersFor)))
	}

	return sentences
}

// Quorum says who must be present. It returns nil without a quorum.
func Quorum(lang string, q *eventv1.Quorum, constituency func(code string) string) (sentences []string) {
	byCount, byShare := "rule/quorum-count", "rule/quorum-share"
	if q.GetByWeight() {
		byCount, byShare = "rule/quorum-weight", "rule/quorum-weight-share"
	}
	if q.GetCount() > 0 {
		sentences = append(sentences, language(lang).say(byCount, "n", number(q.Count)))
	}
	if f := q.GetFraction(); f != nil {
		sentences = append(sentences, language(lang).say(byShare, "share", share(f)))
	}

	for _, code := range slices.Sorted(maps.Keys(q.GetConstituencies())) {
		sentences = append(sentences, Present(lang, constituency(code), q.Constituencies[code]))
	}

	return sentences
}

// Present says how many people of a constituency must be present.
func Present(lang, who string, n uint32) string {
	return language(lang).say("rule/quorum-of", "who", who, "n", number(n))
}

func share(f *eventv1.Fraction) string { return number(f.Numerator) + "/" + number(f.Denominator) }

func number[N uint32 | uint64](n N) string { return strconv.FormatUint(uint64(n), 10) }

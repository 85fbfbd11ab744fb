package item_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/item"
)

func TestSuggest(t *testing.T) {
	t.Parallel()

	perspective := map[string]string{"u1": "user", "u2": "user", "f1": "family", "p1": "professional", "p2": "professional", "x1": "", "x2": ""}
	for name, c := range map[string]struct {
		hands         []string
		seconds       map[string]uint64
		byPerspective map[string]item.Heard
		who           string
		because       item.Because
	}{
		"no hand":                         {},
		"one hand":                        {hands: []string{"p1"}, seconds: map[string]uint64{"p1": 900}, who: "p1", because: item.OnlyHand},
		"no speaking times":               {hands: []string{"p1", "u1"}, who: "p1", because: item.FirstToAsk},
		"a perspective heard less":        {hands: []string{"p1", "u1"}, byPerspective: map[string]item.Heard{"professional": {60, 1}, "user": {30, 1}}, who: "u1", because: item.PerspectiveHeardLess},
		"less for each of them":           {hands: []string{"u1", "p1"}, byPerspective: map[string]item.Heard{"professional": {90, 9}, "user": {30, 2}}, who: "p1", because: item.PerspectiveHeardLess},
		"as much for each of them":        {hands: []string{"u1", "p1"}, byPerspective: map[string]item.Heard{"professional": {90, 9}, "user": {20, 2}}, who: "u1", because: item.FirstToAsk},
		"a person heard less":             {hands: []string{"u1", "u2"}, seconds: map[string]uint64{"u1": 20, "u2": 10}, who: "u2", because: item.PersonHeardLess},
		"perspective before person":       {hands: []string{"p1", "u1", "u2"}, seconds: map[string]uint64{"u1": 20, "u2": 10}, byPerspective: map[string]item.Heard{"professional": {60, 1}, "user": {30, 2}}, who: "u2", because: item.PerspectiveHeardLess},
		"person among equal perspectives": {hands: []string{"p1", "u1"}, seconds: map[string]uint64{"p1": 20, "u1": 10}, byPerspective: map[string]item.Heard{"professional": {20, 1}, "user": {40, 2}}, who: "u1", because: item.PersonHeardLess},
		"from outside the room":           {hands: []string{"f1", "u1"}, byPerspective: map[string]item.Heard{"family": {10, 0}, "user": {40, 3}}, who: "f1", because: item.PerspectiveHeardLess},
		"people without a constituency":   {hands: []string{"x2", "u1", "x1"}, seconds: map[string]uint64{"x2": 5}, byPerspective: map[string]item.Heard{"user": {40, 3}, "": {5, 2}}, who: "x1", because: item.PerspectiveHeardLess},
		"not side against side":           {hands: []string{"f1", "u1"}, byPerspective: map[string]item.Heard{"family": {0, 1}, "user": {40, 1}, "professional": {900, 1}}, who: "f1", because: item.PerspectiveHeardLess},
		"quiet person, loud perspective":  {hands: []string{"p2", "u1"}, seconds: map[string]uint64{"u1": 30}, byPerspective: map[string]item.Heard{"professional": {900, 2}, "user": {30, 1}}, who: "u1", because: item.PerspectiveHeardLess},
	} {
		who, because := item.SuggestSpeaker(c.hands, item.Spoken{Perspective: perspective, Seconds: c.seconds, Heard: c.byPerspective})
		if who != c.who || because != c.because {
			t.Errorf("%s: %q because %q, want %q because %q", name, who, because, c.who, c.because)
		}
	}
}

func drawSpeakers(t *rapid.T) ([]string, item.Spoken) {
	s := item.Spoken{Perspective: map[string]string{}, Seconds: map[string]uint64{}, Heard: map[string]item.Heard{}}
	var people []string
	for i := range rapid.IntRange(1, 8).Draw(t, "people") {
		p := fmt.Sprint("p", i)
		code := rapid.SampledFrom([]string{"user", "family", "professional", ""}).Draw(t, "perspective")
		people = append(people, p)
		s.Perspective[p], s.Seconds[p] = code, rapid.Uint64Range(0, 3).Draw(t, "seconds")*30
		h := s.Heard[code]
		s.Heard[code] = item.Heard{Seconds: h.Seconds + s.Seconds[p], People: h.People + rapid.IntRange(0, 1).Draw(t, "in the room")}
	}

	hands := rapid.Permutation(people).Draw(t, "order")
	return hands[:rapid.IntRange(0, len(hands)).Draw(t, "hands")], s
}

func heardLess(s item.Spoken, a, b string) bool { // compares the time per person without fractions
	x, y := s.Heard[s.Perspective[a]], s.Heard[s.Perspective[b]]
	return x.Seconds*uint64(max(y.People, 1)) < y.Seconds*uint64(max(x.People, 1))
}

// Every suggestion must have these properties:
//
//   - It is one of the raised hands if there are any, and the same for the same input.
//   - No raised hand belongs to a perspective with less time per person, or to a person of the same perspective
//     with less time.
//   - The order of the hands only matters among people who are equal in both respects.
func TestSuggestionIsFair(t *testing.T) {
	t.Parallel()

	orderMattered := 0
	decidertest.Draws(t, 1, func(t *rapid.T) {
		hands, s := drawSpeakers(t)
		who, because := item.SuggestSpeaker(hands, s)
		if (who == "") != (len(hands) == 0) || who != "" && !slices.Contains(hands, who) || (because == "") != (who == "") {
			t.Fatalf("Suggest(%v) = %q, %q, want one of the hands with a reason", hands, who, because)
		}
		if again, why := item.SuggestSpeaker(slices.Clone(hands), s); again != who || why != because {
			t.Fatalf("second Suggest = %q, %q, want %q, %q again", again, why, who, because)
		}

		for _, h := range hands {
			if heardLess(s, h, who) {
				t.Fatalf("Suggest(%v) = %s, want the perspective of %s, which was heard less: %+v", hands, who, h, s)
			}
			if s.Perspective[h] == s.Perspective[who] && s.Seconds[h] < s.Seconds[who] {
				t.Fatalf("Suggest(%v) = %s, want %s of the same perspective, who has spoken less: %+v", hands, who, h, s)
			}
		}

		if len(hands) == 0 {
			return
		}

		other, _ := item.SuggestSpeaker(rapid.Permutation(hands).Draw(t, "another order"), s)
		if heardLess(s, who, other) || heardLess(s, other, who) || s.Seconds[other] != s.Seconds[who] {
			t.Fatalf("Suggest in another order = %s, want %s or an equal: %+v", other, who, s)
		}
		if other != who {
			orderMattered++
		}
	}, func() string {
		if orderMattered == 0 {
			return "the order of the hands never mattered"
		}
		return ""
	})
}

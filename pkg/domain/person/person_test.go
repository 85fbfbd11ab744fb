package person_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"tavolo/pkg/domain/person"
)

const name = "name_in_minutes"

// play folds steps such as "a own yes", "b entered side user", "merge b a", "split b" and "erase a". The seats are a, b
// and c. During a merge, only an own answer says which seat gave it.
func play(code string, steps ...string) *person.Directory {
	d := &person.Directory{}
	for _, id := range []string{"a", "b", "c"} {
		d.AddSeat(id)
	}

	for _, step := range steps {
		words := strings.Fields(step)
		source := person.Source{Kind: person.EnteredAnswer}
		if words[1] == "own" {
			source = person.Source{Kind: person.OwnAnswer, Seat: words[0]}
		}

		switch {
		case words[0] == "merge":
			d.Link(words[1], words[2])
		case words[0] == "split":
			d.Unlink(words[1])
		case words[0] == "erase":
			d.EraseSeat(words[1])
		case words[1] == "unasked":
			d.RecordConsent(words[0], person.Consent{Code: code, Unasked: true})
		case words[2] == "side":
			d.RecordSide(words[0], person.Side{Constituency: words[3], Source: source})
		default:
			d.RecordConsent(words[0], person.Consent{Code: code, Given: words[2] == "yes", Source: source})
		}
	}
	return d
}

func answerOf(d *person.Directory, id, code string) string {
	switch p := d.PersonOf(id); {
	case p.Gives(code):
		return "yes"
	case p.SaysNo(code):
		return "no"
	}
	return "none"
}

func TestConsentOfAPerson(t *testing.T) {
	for title, c := range map[string]struct{ steps, wantOfA, wantOfB string }{
		"the only answer holds":                   {"a unasked, b own yes, merge b a", "yes", "yes"},
		"a no goes before an earlier yes":         {"a own yes, b entered no, merge b a", "no", "no"},
		"an own no goes before an entered yes":    {"b own no, a entered yes, merge b a", "no", "no"},
		"an own yes goes before an entered no":    {"a entered no, b own yes, merge b a", "yes", "yes"},
		"the first seat's no stays":               {"a own no, b own yes, merge b a", "no", "no"},
		"the first seat's later yes holds":        {"b own no, a own yes, merge b a", "yes", "no"},
		"she changes her mind on her new phone":   {"a own no, merge b a, b own yes", "yes", "yes"},
		"a third seat does not undo that":         {"a own no, merge b a, b own yes, merge c a", "yes", "yes"},
		"a split gives back each answer":          {"a own no, merge b a, b own yes, split b", "no", "yes"},
		"an entered no holds for both":            {"a entered yes, b entered yes, merge b a, a entered no, split b", "no", "no"},
		"an entered yes holds during the merge":   {"a entered no, merge b a, a entered yes", "yes", "yes"},
		"an entered yes holds for neither":        {"a entered no, merge b a, a entered yes, split b", "no", "none"},
		"an entered no does not weaken her own":   {"b own no, merge b a, a entered no, a entered yes", "no", "no"},
		"an erased first seat ends all consents":  {"b own yes, merge b a, erase a", "no", "no"},
		"a split frees a seat from an erased one": {"b own yes, merge b a, erase a, split b", "no", "yes"},
		"an erased seat gives no consent":         {"b own yes, merge b a, erase b", "none", "no"},
	} {
		t.Run(title, func(t *testing.T) {
			d := play(name, strings.Split(c.steps, ", ")...)
			if a, b := answerOf(d, "a", name), answerOf(d, "b", name); a != c.wantOfA || b != c.wantOfB {
				t.Errorf("after %s: a has %s and b %s, want %s and %s", c.steps, a, b, c.wantOfA, c.wantOfB)
			}
		})
	}
}

func TestSideOfAPerson(t *testing.T) {
	for title, c := range map[string]struct {
		steps, want string
		isShown     bool
	}{
		"the only side holds":                      {"b own side user, merge b a", "user", false},
		"her own goes before an entered one":       {"a entered side family, b own side user, merge b a", "user", false},
		"then the first seat's":                    {"a own side family, b own side user, merge b a", "family", false},
		"she corrects it on her new phone":         {"a own side family, merge b a, b own side user", "user", false},
		"a split gives the first seat's back":      {"a own side family, merge b a, b own side user, split b", "family", false},
		"a consent shows its own seat's side":      {"b own side user, b own yes, merge b a", "user", true},
		"a consent does not show another's":        {"a entered side user, a entered yes, b own side user, merge b a", "user", false},
		"nor one that another seat states later":   {"a own side user, a own yes, merge b a, b own side family", "family", false},
		"a later no of the other seat hides it":    {"a own side user, a own yes, b own no, merge b a", "user", false},
		"an erased seat leaves no side to another": {"b own side user, merge b a, erase b", "", false},
	} {
		t.Run(title, func(t *testing.T) {
			d := play(person.SideConsent, strings.Split(c.steps, ", ")...)
			if side, isShown := d.PersonOf("a").Side.Constituency, d.ShowsSide("a"); side != c.want || isShown != c.isShown {
				t.Errorf("after %s: the side is %q and shown %t, want %q and %t", c.steps, side, isShown, c.want, c.isShown)
			}
		})
	}
}

func TestLaterSeatKeepsItsOwnNo(t *testing.T) {
	for _, steps := range []string{"b own no, a own yes, merge b a", "b own no, merge b a, a own yes"} {
		d := play(name, strings.Split(steps, ", ")...)
		if first, later := answerOf(d, "a", name), answerOf(d, "b", name); first != "yes" || later != "no" {
			t.Errorf("after %s: %s and %s, want yes for the first seat, and no for the later one", steps, first, later)
		}
	}
}

func TestSurvivingSeatGetsNoSideOfAnErasedOne(t *testing.T) {
	if got := play(name, "a own side user", "merge b a", "erase a").PersonOf("b").Side.Constituency; got != "" {
		t.Errorf("the side is %q, want none", got)
	}
}

func TestSplitSeatsHaveTheirOwnAnswers(t *testing.T) {
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 171))
		pick := func(values ...string) string { return values[random.IntN(len(values))] }

		var withMerges, without []string
		for range 12 {
			answer := pick("a", "b", "c") + " own " + pick("yes", "no", "side user", "side family")
			withMerges = append(withMerges, answer, pick("merge b a", "merge c a", "merge c b", "split b", "split c"))
			without = append(without, answer)
		}

		code := pick(name, person.SideConsent)
		split, apart := play(code, append(withMerges, "split b", "split c")...), play(code, without...)
		for _, id := range []string{"a", "b", "c"} {
			isSameSide := split.PersonOf(id).Side.Constituency == apart.PersonOf(id).Side.Constituency
			if !isSameSide || answerOf(split, id, code) != answerOf(apart, id, code) {
				t.Fatalf("after %q, %s has %+v, want %+v", withMerges, id, split.PersonOf(id), apart.PersonOf(id))
			}
		}
	}
}

func TestLatestNoHoldsForEverySeat(t *testing.T) {
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 172))
		pick := func(values ...string) string { return values[random.IntN(len(values))] }
		answer := func(values ...string) string {
			return pick("a", "b", "c") + pick(" own ", " entered ") + pick(values...)
		}

		var steps []string
		for range 6 {
			steps = append(steps, answer("yes", "no"), pick("merge b a", "merge c b", "split b", "split c"))
		}
		steps = append(steps, answer("no"), "merge b a", "merge c b")

		if got := answerOf(play(name, steps...), pick("a", "b", "c"), name); got != "no" {
			t.Fatalf("after %q, the person has %s, want no", steps, got)
		}
	}
}

func TestEarlierStateTakesLaterRefusals(t *testing.T) {
	earlier := play(name, "a own yes", "b own yes", "c own yes")
	earlier.TakeRefusalsFrom(play(name, "a own yes", "b own yes", "c own yes", "merge b a", "b own no"))

	for id, want := range map[string]string{"a": "no", "b": "no", "c": "yes"} {
		if got := answerOf(earlier, id, name); got != want {
			t.Errorf("%s has %s, want %s", id, got, want)
		}
	}
}

func TestCloneLeavesItsOriginal(t *testing.T) {
	original := play(name, "a own yes")
	clone := original.Clone()
	clone.Link("b", "a")
	clone.RecordConsent("a", person.Consent{Code: name})

	if got := answerOf(original, "a", name); got != "yes" || len(original.Merged()) > 0 {
		t.Errorf("the original has %s and the merges %v, want yes and none", got, original.Merged())
	}
}

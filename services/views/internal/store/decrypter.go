package views

import (
	"context"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/typed"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

const (
	// wordsMax and requestBytes limit the texts in one request to the people service. A response is no longer than
	// its request, and both must stay well below bus.MaxPayload.
	wordsMax, requestBytes = 5000, 4 << 20
	// openedBytes limits the text in a response shown on a screen. Texts beyond it are cut after cutCharacters, so
	// that every text keeps its beginning. Files and pages of contributions are never cut.
	openedBytes, cutCharacters = 4 << 20, 200
)

// decrypter decrypts all names and texts that leave the views, for pages, files, feeds and live updates. It checks
// whether their owners allow that (see withheld).
//
// It collects the sealed texts of a response and has the people service decrypt them with as few requests as
// possible. It stores no decrypted text; the tables of the views hold only sealed ones.
type decrypter struct {
	v         *Views
	ws        string
	positions map[textKey]int
	wanted    []*peoplev1.SealedWords
	opened    []string
	home      *initiative.State // the members' consents
	group     bool              // for members of the group, who heard the words
	all       bool              // for comparisons that show the text to no person
	most      int               // limit for the text in bytes, 0: none
	bytes     int               // decrypted so far
}

func (v *Views) words(ws string) *decrypter {
	return &decrypter{v: v, ws: ws, positions: map[textKey]int{}}
}

// withConsents sets the initiative whose current consents apply, whichever past state is read.
func (w *decrypter) withConsents(home *initiative.State) *decrypter {
	w.home = home
	return w
}

// forGroup also shows words of people who were not asked for consent yet, because the group heard them. Minutes,
// files and feeds omit these words.
func (w *decrypter) forGroup() *decrypter {
	w.group = true
	return w
}

// unrestricted also decrypts words that people may not see, for the comparison with an imported file.
func (w *decrypter) unrestricted() *decrypter {
	w.all = true
	return w
}

// withheld reports whether a text must not be shown: its speaker refuses that, or the facilitator has hidden it.
// Without the consents, no words with an owner are shown.
func (w *decrypter) withheld(t decider.Words) bool {
	if w.all || t.Of == "" && !t.Hidden {
		return false
	}

	refuses := (*initiative.State).Refuses
	if w.group {
		refuses = (*initiative.State).SaysNo
	}

	return t.Hidden || w.home == nil || refuses(w.home, t.Of, initiative.WordsInMinutes)
}

// clampSeconds cuts texts once the response has this many bytes of text.
func (w *decrypter) atMost(bytes int) *decrypter {
	w.most = bytes
	return w
}

// request adds texts to decrypt. It ignores duplicates.
func (w *decrypter) request(texts ...decider.Words) {
	for _, t := range texts {
		if t.Sealed == nil || w.withheld(t) {
			continue
		}
		if _, asked := w.position(t); asked {
			continue
		}
		w.positions[textKey{t.Commit, t.Field, string(t.Sealed.KeyId)}] = len(w.wanted)
		w.wanted = append(w.wanted, &peoplev1.SealedWords{Commit: t.Commit, Field: t.Field, Sealed: t.Sealed})
	}
}

// textKey identifies a sealed text, which can only be decrypted in its own place.
type textKey struct{ commit, field, keyID string }

// position returns the index of a text in wanted.
func (w *decrypter) position(t decider.Words) (at int, asked bool) {
	at, asked = w.positions[textKey{t.Commit, t.Field, string(t.Sealed.KeyId)}]
	return at, asked
}

// open decrypts the texts added since the last call.
func (w *decrypter) open(ctx context.Context) error {
	for len(w.opened) < len(w.wanted) {
		part := w.wanted[len(w.opened):]
		part = part[:fitting(part)]

		answer := &peoplev1.OpenResponse{}
		if err := bus.Request(ctx, w.v.conn, "people.open", &peoplev1.OpenRequest{Workspace: w.ws, Words: part}, answer); err != nil {
			return err
		}
		if len(answer.Words) != len(part) {
			return decider.Refuse("people/answer-incomplete")
		}

		for _, o := range answer.Words {
			// Texts stored before the gateway removed control characters may still have some.
			w.opened = append(w.opened, w.truncate(typed.Text(o.Text)))
		}
	}

	return nil
}

// fitting returns how many of these texts fit into one request, at least one.
func fitting(wanted []*peoplev1.SealedWords) int {
	bytes := 0
	for i, x := range wanted {
		if bytes += proto.Size(x); i > 0 && (i == wordsMax || bytes > requestBytes) {
			return i
		}
	}
	return len(wanted)
}

// truncate shortens a text that exceeds the limit, and adds its length to the total.
func (w *decrypter) truncate(text string) string {
	if w.most > 0 && w.bytes+len(text) > w.most {
		if letters := []rune(text); len(letters) > cutCharacters {
			text = string(letters[:cutCharacters]) + "…"
		}
	}
	w.bytes += len(text)
	return text
}

// get returns a decrypted text, or "" if it is missing, withheld or erased.
func (w *decrypter) get(t decider.Words) string {
	if t.Sealed == nil || w.withheld(t) {
		return ""
	}
	if at, asked := w.position(t); asked && at < len(w.opened) {
		return w.opened[at]
	}
	return ""
}

// twice calls build two times: first to collect the needed texts, then with the decrypted ones.
func (w *decrypter) twice(ctx context.Context, build func(open func(decider.Words) string)) error {
	build(func(t decider.Words) string { w.request(t); return "" })
	if err := w.open(ctx); err != nil {
		return err
	}
	build(w.get)
	return nil
}

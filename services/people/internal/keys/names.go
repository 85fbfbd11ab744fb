package keys

import (
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"tavolo/pkg/text/markedtext"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/valid"
)

// A text that names members is encrypted as a cutText, so that erasing a member destroys the name and keeps the rest.
// Its plaintext is cutTextPrefix and JSON. No typed text begins like that, because control characters are removed.
const cutTextPrefix = "\x01names/1\x01"

type cutText struct {
	// Pieces are the parts of the text before, between and after the names.
	Pieces []string `json:"pieces"`
	// Order has the index in Names of the name that follows each piece but the last.
	Order []int        `json:"order"`
	Names []sealedName `json:"names"`
}

// sealedName has one copy for each member whom the name can mean. It is gone once one of them is erased.
type sealedName struct {
	// Kept is a name without participants. It stays with its text, and is marked only to hide it from outsiders.
	Kept string `json:"kept,omitempty"`
	// NotAName and Chosen are what the writer said of Kept. An earlier version ignores them, and hides it from outsiders.
	// With Participants, Chosen marks a nickname.
	NotAName bool `json:"not_a_name,omitempty"`
	Chosen   bool `json:"chosen,omitempty"`

	Initiative   string     `json:"initiative"`
	Participants []string   `json:"participants"`
	Copies       []nameCopy `json:"copies"`
}

type nameCopy struct {
	KeyID      []byte `json:"key"`
	Version    uint32 `json:"version"`
	Ciphertext []byte `json:"ciphertext"`
}

func hasValidNames(text *peoplev1.Words) bool {
	var previousEnd uint32
	for _, name := range text.Names {
		if name.Start < previousEnd || name.End <= name.Start || int(name.End) > len(text.Text) ||
			!utf8.ValidString(text.Text[name.Start:name.End]) || !valid.ID(name.Initiative) ||
			name.NotAName && len(name.Participants) > 0 {
			return false
		}
		for _, participant := range name.Participants {
			if !valid.UUID(participant) {
				return false
			}
		}
		previousEnd = name.End
	}
	return true
}

func sealNames(text *peoplev1.Words, seal func(owner, name string) (*eventv1.Sealed, error)) (string, error) {
	if len(text.Names) == 0 {
		return text.Text, nil
	}

	var cut cutText
	var copied uint32
	indexByMark := map[string]int{}
	for _, name := range text.Names {
		typed := text.Text[name.Start:name.End]
		mark := fmt.Sprintf("%q %q %t %t", typed, name.Participants, name.NotAName, name.Chosen)
		if _, isSealed := indexByMark[mark]; !isSealed {
			entry := sealedName{
				Initiative: name.Initiative, Participants: name.Participants, NotAName: name.NotAName, Chosen: name.Chosen,
			}
			if len(name.Participants) == 0 {
				entry.Kept = typed
			}
			for _, owner := range name.Participants {
				sealed, err := seal(owner, typed)
				if err != nil {
					return "", err
				}
				entry.Copies = append(entry.Copies, nameCopy{sealed.KeyId, sealed.Version, sealed.Ciphertext})
			}
			indexByMark[mark], cut.Names = len(cut.Names), append(cut.Names, entry)
		}

		cut.Pieces, cut.Order = append(cut.Pieces, text.Text[copied:name.Start]), append(cut.Order, indexByMark[mark])
		copied = name.End
	}
	cut.Pieces = append(cut.Pieces, text.Text[copied:])

	encoded, err := json.Marshal(cut)
	return cutTextPrefix + string(encoded), err
}

func parseCutText(plaintext string) *cutText {
	encoded, isCut := strings.CutPrefix(plaintext, cutTextPrefix)
	cut := &cutText{}
	if !isCut || json.Unmarshal([]byte(encoded), cut) != nil || len(cut.Pieces) != len(cut.Order)+1 {
		return nil
	}

	for _, i := range cut.Order {
		if i < 0 || i >= len(cut.Names) {
			return nil
		}
	}
	return cut
}

// sealedNames returns all copies of the names, which were encrypted for the same place in the log as their text.
func (c *cutText) sealedNames(text *peoplev1.SealedWords) (names []*peoplev1.SealedWords) {
	for _, name := range c.Names {
		for _, sealed := range name.Copies {
			names = append(names, &peoplev1.SealedWords{
				Commit: text.Commit, Field: text.Field,
				Sealed: &eventv1.Sealed{KeyId: sealed.KeyID, Version: sealed.Version, Ciphertext: sealed.Ciphertext},
			})
		}
	}
	return names
}

func (c *cutText) join(nameByKey map[string]string) *peoplev1.OpenedWords {
	opened := &peoplev1.OpenedWords{}
	var text strings.Builder
	text.WriteString(c.Pieces[0])
	for position, i := range c.Order {
		name, start := c.Names[i], text.Len()
		if typed := name.typed(nameByKey); typed == "" {
			text.WriteString(markedtext.Ellipsis)
		} else {
			text.WriteString(typed)
			opened.Names = append(opened.Names, &peoplev1.NameInText{
				Start: uint32(start), End: uint32(text.Len()), Initiative: name.Initiative, Participants: name.Participants,
				NotAName: name.NotAName, Chosen: name.Chosen,
			})
		}
		text.WriteString(c.Pieces[position+1])
	}

	opened.Text = text.String()
	return opened
}

func (n sealedName) typed(nameByKey map[string]string) (typed string) {
	typed = n.Kept
	for _, sealed := range n.Copies {
		if typed = nameByKey[string(sealed.KeyID)]; typed == "" {
			break
		}
	}
	return typed
}

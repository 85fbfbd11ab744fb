package doc

import "strings"

// Readers is the line above a form's button that says who reads the entry, and whether with the member's name
// (docs/rules/promises.md). The client's counterpart is parts/readers.tsx.
type Readers struct {
	// Lead is the first sentence, which is bold.
	Lead, Rest string
	// IsNamed is true if the group reads the entry with her name.
	IsNamed bool
}

// Named returns the line for an entry that the group reads with the member's name.
func Named(sentences ...string) *Readers {
	readers := Private(sentences...)
	readers.IsNamed = true
	return readers
}

// Private returns the line for an entry that the group does not read, or reads without her name.
func Private(sentences ...string) *Readers {
	text := strings.TrimSpace(strings.Join(sentences, " "))
	if lead, rest, hasMore := strings.Cut(text, ". "); hasMore {
		return &Readers{Lead: lead + ".", Rest: rest}
	}
	return &Readers{Lead: text}
}

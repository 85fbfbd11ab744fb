package live

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"unicode/utf16"
)

// Changes of a document line by line: a merge patch in which an object in place of a list describes the changes of
// the list. One more raised hand is one more line, however long the document.
//
// {"floor":{"hands":{"put":[["p-1","p-2"]],"sum":-1234}}}
// inserts the line p-2 after the line p-1
// {"seats":{"by":"participant","in":{"p-7":{"present":false}},"sum":99}}
// applies a merge patch to the line whose participant is p-7
// {"seats":{"by":"participant","gone":["p-7"],"put":[["",{…}]],"sum":5}}
// removes a line and inserts another at the beginning ("")
//
// The client applies gone, put and in, in this order. Inserting an existing line moves it. So a client that
// applies a change twice gets the same lines, as with merge patches; sum proves that their order is the same too
// (orderChecksum). If it differs, the client requests the whole document.

// lineKeys maps a list to the field that identifies its lines. A list without such a field is sent whole, and so
// is a list in which most lines change. A list of texts needs none.
var lineKeys = map[string]string{
	"items": "id", "decisions": "id", "sessions": "id", "seats": "participant", "participants": "participant",
	"electors": "participant", "plannedElectors": "participant",
	"ballots": "participant", "advice": "participant", "contributions": "number", "attachments": "number",
	"documents": "number", "talk": "who", "sides": "constituency",
}

// lineChange describes the changes of a list.
type lineChange struct {
	By       string         `json:"by,omitempty"`
	Removed  []string       `json:"gone,omitempty"`
	Inserted [][]any        `json:"put,omitempty"` // the preceding line, then the lines to insert after it
	Patched  map[string]any `json:"in,omitempty"`
	Sum      int32          `json:"sum"`
}

// linePatch is like mergePatch, but describes the changes of a list as a lineChange.
func linePatch(from, to map[string]any) map[string]any {
	changes := map[string]any{}
	for name := range from {
		if _, ok := to[name]; !ok {
			changes[name] = nil
		}
	}

	for name, now := range to {
		before, ok := from[name]
		if !ok {
			changes[name] = now
			continue
		}
		if change, differs := valueChange(name, before, now); differs {
			changes[name] = change
		}
	}

	return changes
}

func valueChange(name string, before, now any) (change any, differs bool) {
	if sharesMemory(before, now) {
		return nil, false
	}

	switch is := now.(type) {
	case map[string]any:
		if was, ok := before.(map[string]any); ok {
			inner := linePatch(was, is)
			return inner, len(inner) > 0
		}
	case []any:
		if was, ok := before.([]any); ok {
			return listChange(lineKeys[name], was, is)
		}
	}

	return now, !reflect.DeepEqual(before, now)
}

// listChange returns the changes of a list whose lines are identified by a field or by themselves.
func listChange(by string, was, is []any) (change any, differs bool) {
	old, oldKnown := indexLines(by, was)
	now, known := indexLines(by, is)
	if !oldKnown || !known {
		return is, !reflect.DeepEqual(was, is)
	}

	c := lineChange{By: by, Patched: map[string]any{}}
	var stay []string // the remaining old lines in their order
	for _, id := range old.ids {
		if _, still := now.at[id]; still {
			stay = append(stay, id)
		} else {
			c.Removed = append(c.Removed, id)
		}
	}

	put := linesToInsert(stay, now)
	for i, id := range now.ids {
		at, was := old.at[id]
		switch {
		case was && !put[id]:
			if inner, differs := valueChange("", old.lines[at], is[i]); differs {
				c.Patched[id] = inner
			}
		case i > 0 && put[now.ids[i-1]]:
			last := &c.Inserted[len(c.Inserted)-1]
			*last = append(*last, is[i])
		case i > 0:
			c.Inserted = append(c.Inserted, []any{now.ids[i-1], is[i]})
		default:
			c.Inserted = append(c.Inserted, []any{"", is[i]})
		}
	}

	switch {
	case len(c.Removed)+len(c.Inserted)+len(c.Patched) == 0:
		return nil, false
	case len(c.Removed)+len(put) >= len(is):
		return is, true
	}

	c.Sum = orderChecksum(now.ids)
	return c, true
}

// lines is a list with an index of its unique lines.
type lines struct {
	ids   []string
	at    map[string]int
	lines []any
}

// indexLines indexes the lines of a list; ok is false if their ids are not unique.
func indexLines(by string, list []any) (l lines, ok bool) {
	l = lines{at: make(map[string]int, len(list)), lines: list}
	for i, line := range list {
		id := line
		if object, is := line.(map[string]any); is {
			id = object[by]
		}

		var text string
		switch id := id.(type) {
		case string:
			text = id
		case json.Number:
			text = id.String()
		}

		if _, twice := l.at[text]; twice || text == "" {
			return l, false
		}

		l.at[text], l.ids = i, append(l.ids, text)
	}

	return l, true
}

// linesToInsert returns the lines to insert: the new ones, and as few of the others as possible. Lines in the longest
// subsequence with unchanged order stay in place.
func linesToInsert(stay []string, now lines) map[string]bool {
	put := make(map[string]bool)
	for _, id := range now.ids {
		put[id] = true
	}

	// Patience sorting: ends holds the smallest end for each length of a
	// subsequence; before links back through it.
	var ends []int
	before := make([]int, len(stay))
	for i, id := range stay {
		length, _ := slices.BinarySearchFunc(ends, now.at[id], func(end, at int) int { return now.at[stay[end]] - at })
		before[i] = -1
		if length > 0 {
			before[i] = ends[length-1]
		}
		if length == len(ends) {
			ends = append(ends, i)
		} else {
			ends[length] = i
		}
	}

	if len(ends) > 0 {
		for i := ends[len(ends)-1]; i >= 0; i = before[i] {
			delete(put, stay[i])
		}
	}

	return put
}

// orderChecksum returns a checksum of the lines and their order. Clients compute the same one: over the UTF-16 units of
// the ids, joined with commas.
func orderChecksum(ids []string) (sum int32) {
	for _, unit := range utf16.Encode([]rune(strings.Join(ids, ","))) {
		sum = sum*31 + int32(unit)
	}
	return sum
}

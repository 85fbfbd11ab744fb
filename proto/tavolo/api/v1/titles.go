package apiv1

import "cmp"

// Titles gives what options are called, and the id of one whose words are gone.
func Titles(ids, titles []string) []string {
	names := make([]string, len(ids))
	for i, id := range ids {
		if i < len(titles) {
			id = cmp.Or(titles[i], id)
		}
		names[i] = id
	}

	return names
}

package apiv1

import "cmp"

// Titles returns the title of each option, or its id if the title was erased.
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

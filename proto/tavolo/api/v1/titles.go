package apiv1

// Titles returns a display name for each option id: the title at the same index, or the id itself if that title is
// missing or was erased.
func Titles(ids, titles []string) []string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = id
		if i < len(titles) && titles[i] != "" {
			names[i] = titles[i]
		}
	}

	return names
}

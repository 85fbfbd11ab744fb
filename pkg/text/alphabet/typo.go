package alphabet

// Distance returns the number of insertions, deletions, substitutions and swaps of adjacent letters between two
// words (optimal string alignment).
func Distance(a, b string) int {
	// Three rows of the distance matrix. In iteration i, row[j] is the distance between a[:i] and b[:j].
	rowBeforeLast, lastRow, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range lastRow {
		lastRow[j] = j
	}

	for i := 1; i <= len(a); i++ {
		row[0] = i
		for j := 1; j <= len(b); j++ {
			substitutionCost := 1
			if a[i-1] == b[j-1] {
				substitutionCost = 0
			}
			row[j] = min(lastRow[j]+1, row[j-1]+1, lastRow[j-1]+substitutionCost)
			isSwap := i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1]
			if isSwap {
				row[j] = min(row[j], rowBeforeLast[j-2]+1)
			}
		}

		rowBeforeLast, lastRow, row = lastRow, row, rowBeforeLast
	}

	return lastRow[len(b)]
}

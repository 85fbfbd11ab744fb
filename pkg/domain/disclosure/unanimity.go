package disclosure

// Readers often know who voted, answered or proposed. A count of all or of none then tells something about each of these
// people, however many they are. A count that is one away reads alike, or the missing number would prove the same.

// AlmostAll reports whether a count is all of a total, or all but one.
func AlmostAll[N ~int | ~uint32](count, total N) bool { return count+1 >= total }

// AlmostNone reports whether a count is none or one, so that AlmostAll holds for the rest.
func AlmostNone[N ~int | ~uint32](count N) bool { return count <= 1 }

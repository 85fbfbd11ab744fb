package minutesdraft

import "testing"

func TestEveryPatternCompiles(t *testing.T) {
	t.Parallel()
	for _, p := range allPatterns {
		p()
	}
}

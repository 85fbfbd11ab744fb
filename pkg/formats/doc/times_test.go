package doc

import (
	"testing"
	"time"
)

func TestDayIsTheItalianOne(t *testing.T) {
	afterMidnightInItaly := time.Date(2026, time.December, 28, 23, 16, 0, 0, time.UTC)

	if got, want := Locale("en").Day(afterMidnightInItaly), "29 December 2026"; got != want {
		t.Errorf("Day(%v) = %q, want %q", afterMidnightInItaly, got, want)
	}
}

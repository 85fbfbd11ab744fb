package monitor

import (
	"testing"
	"time"
)

func TestSettings_NoticeOnlyAnotherHost(t *testing.T) {
	var settings Settings
	for _, start := range []struct {
		publicURL, wantFormer string
		wantMoved             bool
	}{
		{"", "", false},
		{"http://a.example:8420", "", false},
		{"https://a.example", "", false},
		{"", "", false},
		{"https://b.example", "https://a.example", true},
		{"https://b.example", "https://a.example", false},
		{"https://a.example", "", false},
	} {
		var moved bool
		settings, moved = Settings{PublicURL: start.publicURL}.WithURLHistory(settings, time.Now())
		if moved != start.wantMoved || settings.FormerURL != start.wantFormer {
			t.Errorf("start at %q: moved %t from %q, want %t from %q",
				start.publicURL, moved, settings.FormerURL, start.wantMoved, start.wantFormer)
		}
	}
}

func TestNextHome_MovesOnlyWhenConfirmed(t *testing.T) {
	for _, test := range []struct{ home, publicURL, confirmed, want string }{
		{"localhost", "https://a.example", "", "a.example"},
		{"a.example", "http://A.example:80/", "", "a.example"},
		{"a.example", "https://a.example:8443", "", "a.example"},
		{"a.example", "", "", "a.example"},
		{"a.example", "https://test.example", "https://a.example", "a.example"},
		{"a.example", "https://b.example", "b.example", "b.example"},
		{"a.example", "", "localhost", "localhost"},
	} {
		if got := NextHome(test.home, test.publicURL, test.confirmed); got != test.want {
			t.Errorf("home after %+v = %s", test, got)
		}
	}
}

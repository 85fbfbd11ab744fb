package sampledata_test

import (
	"encoding/json"
	"testing"

	"tavolo/cmd/tavolo/sampledata"
)

func TestHistory_EndsWithTheSameMeetingsWhateverItsLength(t *testing.T) {
	const groups = 2
	short := sampledata.History{Years: 1, Groups: groups, Seed: 1, LastYear: 2025}.Make()
	long := sampledata.History{Years: 3, Groups: groups, Seed: 1, LastYear: 2025}.Make()
	if got, want := len(long), 3*12*groups; got != want {
		t.Fatalf("three years have %d meetings, want %d", got, want)
	}

	for i, meeting := range long[len(long)-len(short):] {
		got, _ := json.Marshal(meeting.Meetings[0].File)
		want, _ := json.Marshal(short[i].Meetings[0].File)
		if string(got) != string(want) {
			t.Errorf("meeting %d of the last year = %s, want %s", i, got, want)
		}
	}
}

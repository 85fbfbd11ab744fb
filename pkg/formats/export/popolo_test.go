package export_test

import (
	"bytes"
	"encoding/json"
	"testing"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/formats/export"
)

func TestWritePopolo_OmitsUnknownAbstentions(t *testing.T) {
	t.Parallel()

	vote := export.Vote{
		Workspace: "dsm", Initiative: "csm", Session: "csm:s1", Decision: "csm:s1:d1", Outcome: "adopted",
		Told: disclosure.Figures{Tally: &disclosure.Tally{For: 17, Against: 13}},
	}
	for unknown, want := range map[bool][]string{false: {"yes", "no", "abstain"}, true: {"yes", "no"}} {
		vote.AbstainUnknown = unknown

		var out bytes.Buffer
		if err := export.WritePopolo(&out, &export.Published{Votes: []export.Vote{vote}}); err != nil {
			t.Fatal(err)
		}

		var file struct {
			VoteEvents []struct{ Counts []struct{ Option string } } `json:"vote_events"`
		}
		if err := json.Unmarshal(out.Bytes(), &file); err != nil {
			t.Fatal(err)
		}

		var got []string
		for _, count := range file.VoteEvents[0].Counts {
			got = append(got, count.Option)
		}
		assertEqual(t, "counted options", got, want)
	}
}

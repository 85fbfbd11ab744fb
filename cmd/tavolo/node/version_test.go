package node

import (
	"testing"

	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/domain/decider"
)

func TestCheckVersion_RefusesOnlyNewerData(t *testing.T) {
	options := Options{Dir: t.TempDir(), Version: "1.9.0"}
	contract := options.programVersion().Contract
	if contract == 0 {
		t.Fatal("the contract has no fields, want those of the events")
	}

	for last, want := range map[monitor.Version]string{
		{}:                                     "",
		{Release: "1.9.0", Contract: contract}: "",
		{Release: "1.8.0", Contract: contract + 1}: "",
		{Release: "1.9.0", Contract: contract - 1}: "",
		{Release: "1.9.0", Contract: contract + 1}: "folder/newer-version",
		{Release: "1.10.0", Contract: contract}:    "folder/newer-version",
	} {
		if err := last.Write(options.Dir); err != nil {
			t.Fatal(err)
		}
		if got := decider.CodeOf(options.CheckVersion()); got != want {
			t.Errorf("CheckVersion after %v = %q, want %q", last, got, want)
		}
	}
}

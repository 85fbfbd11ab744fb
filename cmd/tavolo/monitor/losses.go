package monitor

import (
	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/domain/decider"
)

// RefusedStart is the note of a start that stopped because data are lost. A service has no terminal, so the note carries
// the question to the operator, and the answer back to the next start.
type RefusedStart struct {
	Refusal *decider.Refusal `json:"refusal"`
	// Accepted has the losses that the operator has accepted since the last successful start.
	Accepted datadir.AcceptedLosses `json:"accepted"`
}

// ReadRefusedStart returns the note in a data folder, or the zero value if there is none.
func ReadRefusedStart(dataDir string) RefusedStart {
	return RefusedStartFile.readJSON[RefusedStart](dataDir)
}

// Write stores the note in a data folder.
func (r RefusedStart) Write(dataDir string) error { return RefusedStartFile.writeJSON(dataDir, r) }

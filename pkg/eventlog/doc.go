// Package eventlog stores the event log of each workspace as a JetStream stream. Each message is one commit, which
// holds the events of one accepted command.
//
//	Append(commit, after) ──► group of concurrent commits ──► LOG_<workspace>, subject log.<workspace>.<aggregate>.<id>
//	Load ──► the commits of one aggregate, gapless versions          Read ──► all commits, gapless sequences
//
// The package guarantees that:
//
//   - When Append returns a sequence, the commit is on disk exactly once, with exactly these bytes (INV-01).
//   - After CodeUnknownOutcome or CodeStorage, the commit may be in the log, at most once. After any other error it is
//     not (INV-05).
//   - If several writers have seen the same last commit of an aggregate, one succeeds and the others get CodeConflict.
//   - Sequences are 1..n without a gap. A reader that finds a gap, a wrong version or an unknown event stops with an
//     error (INV-02).
//   - Appending the same commit again returns the original sequence, even after a lost acknowledgement, a server
//     restart or the end of the deduplication window.
//
// Other packages define what commits mean (pkg/domain), who may write them (pkg/bus allows only the ledger), and the
// projections.
//
// What follows a log or proves it belongs in the folders below this one: projections, handlers and checkpoints.
package eventlog

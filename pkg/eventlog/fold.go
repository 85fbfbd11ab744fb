package eventlog

import eventv1 "tavolo/proto/tavolo/event/v1"

// State is what the commits of one aggregate are folded into.
type State interface {
	Apply(seq uint64, commit *eventv1.Commit) error
}

// Fold applies commits to a state in their order. After an error, the state has only the commits before the failed one.
func Fold(state State, commits []Recorded) error {
	for _, recorded := range commits {
		if err := state.Apply(recorded.Seq, recorded.Commit); err != nil {
			return err
		}
	}
	return nil
}

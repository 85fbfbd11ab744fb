package power

import "fmt"

// Codes of the refusals of this package. They are stable: clients translate them, tests compare them.
const (
	CodeNoPlayers         = "power/no-players"
	CodeNoConditions      = "power/no-conditions"
	CodeWeightsMismatch   = "power/weights-mismatch" // a player with more or fewer weights than there are conditions
	CodeNegativeWeight    = "power/negative-weight"
	CodeWeightsTooHeavy   = "power/weights-too-heavy"   // the weights of a condition sum beyond a 64-bit integer
	CodeQuotaNotPositive  = "power/quota-not-positive"  // a quota of 0 or less, so that no yes vote is needed
	CodeQuotaOutOfReach   = "power/quota-out-of-reach"  // a quota above the sum of all weights
	CodeTooManyConditions = "power/too-many-conditions" // more than maxConditions conditions
	CodeTooLarge          = "power/too-large"           // the exact count would take too much memory or time
	CodeNoSuchPlayer      = "power/no-such-player"
)

// Error is the error type of this package. Code is stable and meant for programs. Text tells people what happened and
// what to do next.
type Error struct {
	Code string
	Text string
}

// Error returns the code followed by the text.
func (e *Error) Error() string { return e.Code + ": " + e.Text }

func refuse(code, format string, args ...any) error {
	return &Error{Code: code, Text: fmt.Sprintf(format, args...)}
}

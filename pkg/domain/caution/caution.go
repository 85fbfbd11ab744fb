// Package caution has the one list of caution codes, for package evidence, which raises cautions, and package
// workspace, which records the answers to them.
package caution

// Codes lists the codes of all cautions, the most serious first.
var Codes = []string{
	"users_absent", "outvoted", "few_users", "light_votes", "abstained", "denied", "same_meeting", "decided_alone",
	"unrecorded", "left_out", "one_meeting", "totals_only", "relabelled", "side_changed",
}

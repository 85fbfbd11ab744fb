// Package roletext puts the reason for a role into words, alike for the API and the command line.
package roletext

import (
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Reason returns the reason for a role. say translates a key of the catalogue.
func Reason(why *apiv1.WhyResponse, say func(key string) string) string {
	switch reason := why.Judgement.GetReason(); {
	case reason == "":
		return ""
	case !why.Absent:
		return say("reason/" + reason)
	case role.Reason(reason) == role.NotInvited: // whose sentence leaves open whether the person was there
		return say("why/absent")
	default:
		return say("why/absent") + " " + say("reason/"+reason)
	}
}

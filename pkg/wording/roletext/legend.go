package roletext

import (
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Legend returns WhyResponse.sentence, which says what a code means and may not fit the case. say translates a key of the
// catalogue.
func Legend(why *apiv1.WhyResponse, say func(key string) string) string {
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

// AsApproved returns the key of the legend and the flags that stand beside a role in minutes that version 1.4.0 or an
// earlier one approved. Their words must not change.
func AsApproved(judgement *apiv1.Judgement) (key string, flags []string) {
	key = "reason/" + judgement.Reason
	if role.Reason(judgement.Reason) == role.VoiceOnly {
		key = "page/voice-only-formerly"
	}
	return key, role.Observations(judgement.Flags, judgement.CanStop)
}

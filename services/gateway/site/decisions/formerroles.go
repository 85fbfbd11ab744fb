package decisions

import (
	"slices"

	"tavolo/internal/requeststage"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// formerRoleReason is RoleReason in minutes that version 1.4.0 or an earlier one approved. Its words must not change.
func (b Builder) formerRoleReason(judgement *apiv1.Judgement) string {
	if b.WasAskedAgain() {
		return b.Say("page/part-they-asked-again")
	}

	key := "reason/" + judgement.Reason
	if role.Reason(judgement.Reason) == role.VoiceOnly {
		key = "page/voice-only-formerly"
	}

	flags := slices.DeleteFunc(slices.Clone(role.Observations(judgement.Flags, judgement.CanStop)), func(flag string) bool {
		return flag == "not_implemented" && !requeststage.Of(b.Decision.GetSummary()).IsToBeDone()
	})
	return b.Say(key) + b.whyUndecided(judgement) + b.remarks(judgement, flags)
}

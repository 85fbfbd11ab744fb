package gateway

import (
	"errors"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/ops/health"
	"tavolo/pkg/storage/failedwrites"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// feedsDamageCodes leaves out the failures of the bus, which the check of the services reports.
var feedsDamageCodes = []string{"feeds/key-damaged", "feeds/key-missing", "upkeep/feeds-unreadable"}

// failingStores returns a failed check for each service that cannot write, for each view that has stopped, and for
// damage in the feeds.
func (r *rollCall) failingStores() (problems []health.Matter) {
	for _, failure := range r.failedWrites {
		problems = append(problems, health.Matter{Of: "disk", Todo: true, Says: failure})
	}
	for _, view := range r.progress.GetStandings() {
		if view.ErrorCode() != "" {
			problems = append(problems, health.Matter{Of: "views", Todo: true, Says: explainStoppedView(view)})
		}
	}
	if damage, ok := errors.AsType[*decider.Refusal](r.feedsDamage); ok && slices.Contains(feedsDamageCodes, damage.Code) {
		problems = append(problems, health.Matter{Of: "disk", Todo: true, Says: damage})
	}
	return problems
}

func explainStoppedView(view *apiv1.Standing) *decider.Refusal {
	workspace, cause, file := view.Workspace, view.ErrorCode(), "views/"+view.Workspace+".db"
	switch cause {
	case "sqlite/damaged":
		return decider.Refuse("upkeep/view-damaged", "workspace", workspace)
	case projection.CodeNotStored:
		return decider.Refuse(failedwrites.Code, "service", bus.Views, "store", file)
	case eventlog.CodeUnknownEvent:
		return decider.Refuse("upkeep/view-needs-update", "workspace", workspace, "cause", cause)
	case eventlog.CodeHole, projection.CodeHole, projection.CodeRewritten:
		return decider.Refuse("upkeep/view-record-changed", "workspace", workspace, "cause", cause, "file", file)
	}
	return decider.Refuse("upkeep/view-stopped", "workspace", workspace, "cause", cause, "file", file)
}

// isFaultOfOneWorkspace is false for the faults of the disk and the connection, which all views share.
func isFaultOfOneWorkspace(code string) bool {
	return code != "" && code != projection.CodeNotStored && code != projection.CodeDisconnected
}

// withoutStore keeps the server's paths and the ids of departments out of /readyz, which anyone may read.
func withoutStore(err error) error {
	if failure, ok := err.(*decider.Refusal); ok && failure.Code == failedwrites.Code {
		return decider.Refuse("gateway/write-failed", "service", failure.Args["service"])
	}

	switch decider.CodeOf(err) {
	case failedwrites.CodeDamagedRecord:
		return decider.Refuse("gateway/record-damaged")
	case failedwrites.CodeLostBallots:
		return decider.Refuse("ballots/missing")
	}
	return err
}

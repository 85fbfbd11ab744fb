package present

import (
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// SignVisit adds the names under a visit to its view.
func SignVisit(view *apiv1.VisitView, visit *initiative.Visit, decrypt Decrypt) {
	view.Evaluator, view.Organisation = decrypt(visit.Evaluator), decrypt(visit.Organisation)
	view.RightGivenBy, view.RightGivenByOperator = decrypt(visit.RightGivenBy), visit.RightGivenByOperator
}

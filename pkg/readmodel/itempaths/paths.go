// Package itempaths redacts the paths of agenda items as the API carries them (docs/rules/figures.md, "The path"), so
// that a department shows the same whether it is on this server or in a signed file.
package itempaths

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// WithholdSides removes from one department's path who raised the items.
func WithholdSides(path *apiv1.Path) {
	if path != nil {
		path.Users, path.Others = nil, nil
	}
}

// WithholdSmall prepares one department's path for readers outside it. If a side raised some items, but fewer than the
// threshold for small cells, the path could tell one person's story, and both sides are withheld.
func WithholdSmall(path *apiv1.Path, threshold int) {
	if HasSmallSide(path, threshold) {
		WithholdSides(path)
	}
}

// HasSmallSide reports whether service users or the others raised some items, but fewer than the threshold.
func HasSmallSide(path *apiv1.Path, threshold int) bool {
	isSmall := func(steps []*apiv1.PathStep) bool { return Raised(steps) > 0 && int(Raised(steps)) < threshold }
	return isSmall(path.GetUsers()) || isSmall(path.GetOthers())
}

// Raised returns the number of items with which the steps begin.
func Raised(steps []*apiv1.PathStep) uint32 {
	if len(steps) == 0 {
		return 0
	}
	return steps[0].Reached
}

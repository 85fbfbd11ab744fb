package evaluation

import (
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func pathMessage(path *evidence.Path) *apiv1.Path {
	return &apiv1.Path{
		All: stepMessages(&path.All), Users: stepMessages(&path.Users), Others: stepMessages(&path.Others),
	}
}

func stepMessages(funnel *evidence.Funnel) (steps []*apiv1.PathStep) {
	for _, step := range evidence.Steps {
		count := funnel.At(step)
		steps = append(steps, &apiv1.PathStep{
			Code: string(step), Reached: uint32(count.Reached), Waiting: uint32(count.Waiting), Lost: uint32(count.Lost),
		})
	}
	return steps
}

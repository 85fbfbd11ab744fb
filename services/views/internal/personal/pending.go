package personal

import (
	"context"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

// listNoWordings lets the service start while no wording can be erased yet.
func listNoWordings(context.Context, *store.Workspace, *apiv1.ListWordingsRequest) (*apiv1.ListWordingsResponse, error) {
	return &apiv1.ListWordingsResponse{}, nil
}

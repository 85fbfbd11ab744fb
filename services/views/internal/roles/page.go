package roles

import (
	"fmt"
	"math"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

const (
	maxPageSize = 1000
	// maxPageBytes ends a page of large votes early.
	maxPageBytes = bus.MaxPayload / 2
	// maxListBytes keeps a list without pages within one message. The bus cannot send it in parts, because it repeats the
	// query for each part, and each response states another moment.
	maxListBytes = bus.MaxPayload - 64<<10
)

// position is a decision's place in the list. Unlike an offset, it stays valid when earlier decisions come or go.
type position struct {
	workspace          string
	closedAt, firstSeq int64
}

func (r decisionRow) position(workspace string) position {
	return position{workspace: workspace, closedAt: r.closedAt, firstSeq: r.firstSeq}
}

const tokenFormat = "%d.%d.%s"

func (p position) token() string {
	return fmt.Sprintf(tokenFormat, p.closedAt, p.firstSeq, p.workspace)
}

// page says where a list begins, and how much more it may hold.
type page struct {
	after               position // zero for the first page
	rowsLeft, bytesLeft int
}

func wholeList() *page { return &page{rowsLeft: math.MaxInt, bytesLeft: math.MaxInt} }

func requestedPage(req *apiv1.ListRolesRequest) (*page, error) {
	p := &page{rowsLeft: math.MaxInt, bytesLeft: maxListBytes}
	if req.PageSize > 0 {
		p.rowsLeft, p.bytesLeft = int(min(req.PageSize, maxPageSize)), maxPageBytes
	}
	if req.PageToken == "" {
		return p, nil
	}

	_, err := fmt.Sscanf(req.PageToken, tokenFormat, &p.after.closedAt, &p.after.firstSeq, &p.after.workspace)
	if err != nil || req.Workspace != "" && req.Workspace != p.after.workspace {
		return nil, decider.Refuse("query/page-token")
	}
	return p, nil
}

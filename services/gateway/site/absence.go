package site

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// LoadOwnAbsence returns the sentence that tells a member that they missed a meeting. It is "" if they attended, or if
// the meeting has no attendance list.
func LoadOwnAbsence(r *Request, session, participant string) (string, error) {
	meeting, err := rpc.GetSession.Call(r.Context(), r.API,
		&apiv1.GetSessionRequest{Workspace: r.Workspace(), Session: session, WithoutLists: true})
	if err != nil || len(meeting.Seats) == 0 {
		return "", err
	}

	key := "page/own-absent"
	for _, seat := range meeting.Seats {
		switch {
		case seat.Participant != participant && seat.MergedInto != participant:
		case !seat.Absent:
			return "", nil
		case seat.Excused:
			key = "page/own-excused"
		}
	}

	return r.Say(key), nil
}

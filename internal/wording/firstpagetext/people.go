package firstpagetext

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (w Writer) subject() string {
	if w.Broad {
		return w.say("page/first-users-broad")
	}
	return w.say("page/first-users")
}

// onlyPeersDecided reports whether peer support workers had the decisive role that the row's word denies service users.
func onlyPeersDecided(row *apiv1.MatterRow) bool {
	return (row.Word == "none" || row.Word == "consultative") && row.PeersDecided > 0 && 2*row.PeersDecided >= row.Decisions
}

// PeersSentence names the matters in which mostly peer support workers decided, and service users did not.
func (w Writer) PeersSentence(rows []*apiv1.MatterRow) string {
	var matters []eventv1.Matter
	for _, row := range rows {
		if onlyPeersDecided(row) {
			matters = append(matters, row.Matter)
		}
	}
	if len(matters) == 0 {
		return ""
	}
	return w.say("page/first-says-peers", "on", w.onMatters(matters))
}

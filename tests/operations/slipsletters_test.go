package operations

import (
	"crypto/sha256"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// erasedRequest rewords a request after its letter. The letter's link shows both wordings, until the new one is erased.
func erasedRequest(m *runningMeeting) erasable {
	sent, reworded, secret := m.newMarker("spedita"), m.newMarker("cambiata"), NewID()
	request := &commandv1.RecordAgreement{
		Workspace: DSM, Decision: slipsSession + ":" + NewID(), Item: slipsItem, Wording: ClearText(sent),
		LastWord: eventv1.LastWord_LAST_WORD_ADVICE,
	}
	hash := sha256.Sum256([]byte(secret))
	m.record(request, &commandv1.SendLetter{
		Workspace: DSM, Initiative: Orari, Letter: NewID(), Requests: []string{request.Decision}, LinkHash: hash[:],
	})
	request.Wording, request.Corrects = ClearText(reworded), true
	m.record(request)

	watchAtLink := func(marker string) *thing {
		return m.watch(marker, marker, func(r *reading) string {
			if page, _ := Get(r.operator, r.base+"/confirm/"+DSM+"/"+Orari+"/requests/"+secret); strings.Contains(page, marker) {
				return marker
			}
			return ""
		})
	}

	erasure := &commandv1.ForgetWording{Workspace: DSM, Initiative: Orari, Reason: reason}
	list := m.send(m.operator, &apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari, OfSession: slipsSession})
	for _, wording := range list.(*apiv1.ListWordingsResponse).Wordings {
		if wording.Text == reworded {
			erasure.Wordings = wording.Ids
		}
	}
	return erasable{things: []*thing{watchAtLink(sent), watchAtLink(reworded)}, erase: m.request(nil, erasure)}
}

package report

import (
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/forms"
	"tavolo/web/pages/internal/tabs"
)

// invitationHours is as long as on the page of a department's rights.
const invitationHours = 7 * 24

// invitation is the form that invites one evaluator to all departments that a territory has on this server.
type invitation struct {
	Departments             []string
	Action, Person, LastDay string
	Problem                 string
	// Passkey says what the browser must do about a passkey before it sends the form again.
	Passkey string
	Link    []doc.Block
}

// newInvitation returns nil unless the caller may invite to each of the departments.
func newInvitation(s *tabs.Selection) *invitation {
	form := &invitation{
		Action: s.Links.Page(tabs.Data), Person: s.Caller().Account, LastDay: italy.Day(s.Now().AddDate(1, 0, 0)),
	}
	for _, department := range s.Territory.Departments {
		if department.SignedAt != nil {
			continue
		}
		if !s.Caller().Facilitates(access.InitiativeRef{Workspace: department.Id}) {
			return nil
		}
		form.Departments = append(form.Departments, department.Id)
	}

	if len(form.Departments) == 0 {
		return nil
	}
	return form
}

func (form *invitation) send(s *tabs.Selection) (link string, err error) {
	endsAt, isDay := forms.Submission{Time: form.LastDay}.EndOfDay()
	if !isDay {
		return "", decider.Refuse("account/last-day")
	}

	made, err := rpc.Invite.Call(s.Context(), s.API, &apiv1.InviteRequest{
		Workspace: form.Departments[0], Also: form.Departments[1:], Grant: apiv1.Grant_GRANT_READ,
		Hours: invitationHours, Uses: 1, RightEndsAt: endsAt,
	})
	return made.GetLink(), err
}

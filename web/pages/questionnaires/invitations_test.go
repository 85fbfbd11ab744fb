package questionnaires

import (
	"testing"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func TestOrganisation_IsInvitedAgainOnlyIfItNeedsACode(t *testing.T) {
	t.Parallel()

	const address = "a@example.it"
	for name, test := range map[string]struct {
		storedAddress string
		hasCode       bool
		wantStatus    string
		wantMessages  int
	}{
		"it has its code":           {address, true, "Invitata: " + address, 0},
		"a restore voided its code": {address, false, "Il suo codice non vale più", 1},
		"its address has changed":   {"old@example.it", true, "Invitata: old@example.it", 1},
		"it has opted out":          {"", false, "Non vuole altri messaggi", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			recipient := &apiv1.RecipientView{Respondent: "#1", Organisation: "DSM A", HasCode: test.hasCode}
			invitations := []*peoplev1.OrganisationMail{{Respondent: "#1", Address: test.storedAddress, Sent: 1}}

			shown := describeNonRespondent("it", recipient, &peoplev1.InviteOrganisationsResponse{Mail: true, Organisations: invitations})
			doctest.WantTexts(t, "status", shown.MailStatus, test.wantStatus)

			list := []questionnaire.Listed{{Name: "DSM A", Address: address}}
			doctest.Want(t, "messages", len(addressesToInvite(list, []*apiv1.RecipientView{recipient}, invitations)), test.wantMessages)
		})
	}
}

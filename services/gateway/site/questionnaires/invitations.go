package questionnaires

import (
	"net/url"
	"slices"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/draft"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// The organisations of a survey and their invitations by e-mail. The log has names and regions; the people service has
// the addresses.

// readList reads the organisations of a form. The rows of an uploaded table replace the pasted lines.
func readList(loc doc.Locale, form url.Values, file []byte) (list []questionnaire.Listed, problems []string) {
	if file != nil {
		rows, err := draft.Rows(file)
		if err != nil {
			return nil, []string{loc.Say("page/list-file")}
		}
		form.Set("organisations", joinRows(rows))
	}
	return readOrganisations(loc, form.Get("organisations"))
}

func hasAddresses(list []questionnaire.Listed) bool {
	return slices.ContainsFunc(list, func(listed questionnaire.Listed) bool { return listed.Address != "" })
}

// newOrganisations returns the organisations of a list for a command, with their departments in this Tavolo as far as
// the caller may see them.
func newOrganisations(r *site.Request, list []questionnaire.Listed) (organisations []*commandv1.NewOrganisation) {
	// After an error the comparison with the record is missing, not the survey.
	departments, _ := rpc.ListWorkspaces.Call(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})

	for _, listed := range list {
		organisations = append(organisations, &commandv1.NewOrganisation{
			Name: rpc.ClearText(listed.Name), Region: listed.Region, Residents: listed.Residents,
			WithoutTerritory: listed.WithoutTerritory, Department: matchWorkspace(listed.Name, departments.GetWorkspaces()),
		})
	}

	return organisations
}

// loadInvitations returns the state of the invitations of a questionnaire.
func loadInvitations(r *site.Request, id string) (*peoplev1.InviteOrganisationsResponse, error) {
	request := &peoplev1.InviteOrganisationsRequest{Workspace: r.Workspace(), Questionnaire: id}
	return rpc.CallPeople(r.Context(), r.API, peoplecall.InviteOrganisations, request)
}

// storeAddresses gives the people service the addresses and codes for invitations and reminders.
func storeAddresses(r *site.Request, id string, addresses []*peoplev1.OrganisationAddress) error {
	_, err := rpc.CallPeople(r.Context(), r.API, peoplecall.InviteOrganisations, &peoplev1.InviteOrganisationsRequest{
		Workspace: r.Workspace(), Questionnaire: id, Language: string(r.Locale()), Addresses: addresses,
	})
	return err
}

// invite sends invitations to the organisations of a list with a new or a corrected address. The log has all of them
// at minSequence. The same command id sends them once.
func invite(r *site.Request, id string, minSequence uint64, commandID string, list []questionnaire.Listed) error {
	if !hasAddresses(list) {
		return nil
	}

	invitations, err := loadInvitations(r, id)
	if err != nil || !invitations.Mail {
		return err
	}
	view, err := loadByID(r, id, minSequence)
	if err != nil {
		return err
	}

	var respondents []string
	var addresses []*peoplev1.OrganisationAddress
	for _, recipient := range view.Recipients {
		i := slices.IndexFunc(list, func(listed questionnaire.Listed) bool {
			return sameName(listed.Name, recipient.Organisation)
		})
		if recipient.Organisation == "" || i < 0 || list[i].Address == "" {
			continue
		}

		invited := slices.ContainsFunc(invitations.Organisations, func(mail *peoplev1.OrganisationMail) bool {
			return mail.Respondent == recipient.Respondent && mail.Address == list[i].Address
		})
		if !invited {
			respondents = append(respondents, recipient.Respondent)
			addresses = append(addresses, &peoplev1.OrganisationAddress{
				Respondent: recipient.Respondent, Address: list[i].Address,
			})
		}
	}
	if len(addresses) == 0 {
		return nil
	}

	codes, err := giveCodes(r, id, commandID, respondents)
	if err != nil {
		return err
	}
	for _, address := range addresses {
		address.Code = codes[address.Respondent]
	}

	return storeAddresses(r, id, addresses)
}

// replaceSentCodes puts newly printed codes into later reminders, because the earlier ones no longer work.
func replaceSentCodes(r *site.Request, id string, codes map[string]string) error {
	invitations, err := loadInvitations(r, id)
	if err != nil {
		return err
	}

	var addresses []*peoplev1.OrganisationAddress
	for _, mail := range invitations.Organisations {
		if code := codes[mail.Respondent]; code != "" && mail.Address != "" && !mail.Wrong {
			addresses = append(addresses, &peoplev1.OrganisationAddress{
				Respondent: mail.Respondent, Address: mail.Address, Code: code,
			})
		}
	}
	if len(addresses) == 0 {
		return nil
	}

	return storeAddresses(r, id, addresses)
}

// giveCodes creates codes for respondents of a questionnaire. The same command id gives the same codes.
func giveCodes(r *site.Request, id, commandID string, respondents []string) (map[string]string, error) {
	command := r.NewCommand(commandID, r.Caller().Actor(r.InitiativeOf(id)))
	command.Of = &commandv1.Command_GiveAnswerCodes{GiveAnswerCodes: &commandv1.GiveAnswerCodes{
		Workspace: r.Workspace(), Questionnaire: id, Respondents: respondents,
	}}
	return site.GiveCodes(r, command, respondents)
}

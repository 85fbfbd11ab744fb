package questionnaires

import (
	"net/url"
	"slices"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// This file handles the organisations that a survey is sent to, and their email invitations. The event log stores the
// organisations' names and regions. The people service stores their email addresses.

func parseOrganisationsForm(
	r *site.Request, form url.Values, file []byte,
) (list []questionnaire.Listed, problems []string) {
	if file != nil {
		text, err := r.Uploads.List(r.Context(), file)
		if exceedsReader(err) {
			return nil, []string{r.Say("page/list-file-large")}
		}
		if decider.CodeOf(err) == "draft/hidden-rows" {
			return nil, []string{r.Say("page/list-file-hidden")}
		}
		if err != nil {
			return nil, []string{r.Say("page/list-file")}
		}
		form.Set("organisations", text)
	}
	return readOrganisations(r.Locale(), form.Get("organisations"))
}

func hasAddresses(list []questionnaire.Listed) bool {
	return slices.ContainsFunc(list, func(listed questionnaire.Listed) bool { return listed.Address != "" })
}

// newOrganisations converts a parsed list of organisations for use in a command. If the caller can see a department (a
// workspace on this server) with the same name as an organisation, the organisation is linked to that department.
func newOrganisations(r *site.Request, list []questionnaire.Listed) (organisations []*commandv1.NewOrganisation) {
	// Load the departments to match by name. An error is ignored, because a match is optional: it only lets the results
	// compare an organisation's answers with its recorded decisions.
	departments, _ := rpc.ListWorkspaces.Call(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})

	for _, entry := range list {
		organisations = append(organisations, &commandv1.NewOrganisation{
			Name: rpc.ClearText(entry.Name), Region: entry.Region, Residents: entry.Residents,
			WithoutTerritory: entry.WithoutTerritory, Department: findDepartmentID(entry.Name, departments.GetWorkspaces()),
		})
	}

	return organisations
}

// loadInvitations calls InviteOrganisations without addresses, which sends nothing.
func loadInvitations(r *site.Request, questionnaireID string) (*peoplev1.InviteOrganisationsResponse, error) {
	request := &peoplev1.InviteOrganisationsRequest{Workspace: r.Workspace(), Questionnaire: questionnaireID}
	return r.API.CallPeople(r.Context(), peoplecall.InviteOrganisations, request)
}

func storeAddresses(r *site.Request, questionnaireID string, addresses []*peoplev1.OrganisationAddress) error {
	_, err := r.API.CallPeople(r.Context(), peoplecall.InviteOrganisations, &peoplev1.InviteOrganisationsRequest{
		Workspace: r.Workspace(), Questionnaire: questionnaireID, Language: string(r.Locale()), Addresses: addresses,
	})
	return err
}

// invite does nothing if the server cannot send email. Calling it again with the same commandID sends no duplicates.
func invite(
	r *site.Request, questionnaireID string, minSequence uint64, commandID string, list []questionnaire.Listed,
) error {
	if !hasAddresses(list) {
		return nil
	}

	invitations, err := loadInvitations(r, questionnaireID)
	if err != nil || !invitations.Mail {
		return err
	}
	// minSequence makes the query wait until newly added organisations are visible.
	view, err := loadByID(r, questionnaireID, minSequence)
	if err != nil {
		return err
	}

	addresses := addressesToInvite(list, view.Recipients, invitations.Organisations)
	if len(addresses) == 0 {
		return nil
	}

	var respondents []string
	for _, address := range addresses {
		respondents = append(respondents, address.Respondent)
	}
	codes, err := giveCodes(r, questionnaireID, commandID, respondents)
	if err != nil {
		return err
	}
	for _, address := range addresses {
		address.Code = codes[address.Respondent]
	}

	return storeAddresses(r, questionnaireID, addresses)
}

func addressesToInvite(
	list []questionnaire.Listed, recipients []*apiv1.RecipientView, invitations []*peoplev1.OrganisationMail,
) (addresses []*peoplev1.OrganisationAddress) {
	for _, recipient := range recipients {
		i := slices.IndexFunc(list, func(listed questionnaire.Listed) bool {
			return sameName(listed.Name, recipient.Organisation)
		})
		if recipient.Organisation == "" || i < 0 || list[i].Address == "" {
			continue
		}

		email := list[i].Address
		needsNoMessage := slices.ContainsFunc(invitations, func(invitation *peoplev1.OrganisationMail) bool {
			hasOptedOut, hasItsCode := invitation.Address == "", invitation.Address == email && recipient.HasCode
			return invitation.Respondent == recipient.Respondent && (hasOptedOut || hasItsCode)
		})
		if !needsNoMessage {
			addresses = append(addresses, &peoplev1.OrganisationAddress{Respondent: recipient.Respondent, Address: email})
		}
	}
	return addresses
}

// replaceSentCodes puts newly printed access codes into future reminder emails. codes is keyed by respondent id. It
// must be called after printing, because a new code invalidates the code that was mailed earlier.
func replaceSentCodes(r *site.Request, questionnaireID string, codes map[string]string) error {
	invitations, err := loadInvitations(r, questionnaireID)
	if err != nil {
		return err
	}

	var addresses []*peoplev1.OrganisationAddress
	for _, invitation := range invitations.Organisations {
		isDeliverable := invitation.Address != "" && !invitation.Wrong
		if code := codes[invitation.Respondent]; code != "" && isDeliverable {
			addresses = append(addresses, &peoplev1.OrganisationAddress{
				Respondent: invitation.Respondent, Address: invitation.Address, Code: code,
			})
		}
	}
	if len(addresses) == 0 {
		return nil
	}

	return storeAddresses(r, questionnaireID, addresses)
}

// A retry with the same commandID returns the same codes.
func giveCodes(r *site.Request, questionnaireID, commandID string, respondents []string) (map[string]string, error) {
	command := r.NewCommand(commandID, r.Caller().Actor(r.InitiativeOf(questionnaireID)))
	command.Of = &commandv1.Command_GiveAnswerCodes{GiveAnswerCodes: &commandv1.GiveAnswerCodes{
		Workspace: r.Workspace(), Questionnaire: questionnaireID, Respondents: respondents,
	}}
	return site.GiveCodes(r, command, respondents)
}

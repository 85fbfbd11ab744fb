package admin

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/workspace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

func showPersonalDataPage(r *site.Request) error {
	input, err := loadPersonalDataInput(r)
	if err != nil {
		return err
	}
	if len(input.KindsWithoutRule()) == 0 {
		return r.Show(http.StatusOK, personalDataPage(r.Locale(), input))
	}

	viewer, err := site.LoadViewer(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, suggestedRetentionPage(r.Locale(), viewer, input))
}

// Administrators get the whole log. Other members get only the entries about their own groups.
func loadPersonalDataInput(r *site.Request) (input DataInput, err error) {
	if !r.Caller().Authenticated() {
		return input, decider.Refuse("account/signed-out")
	}

	input = DataInput{CanChange: r.Administers(), Initiatives: map[string]*apiv1.InitiativeView{}}
	retentionReq := &apiv1.GetRetentionRequest{Workspace: r.Workspace(), AtLeastSequence: r.MinSequence()}
	accessLogReq := &peoplev1.LookedRequest{Workspace: r.Workspace()}
	if groups := ownGroups(r); !input.CanChange && len(groups) > 0 {
		// To be authorized, a member must name one of their groups (initiatives). Any group will do.
		retentionReq.Initiative = groups[len(groups)-1]
		accessLogReq.Initiatives = groups
	}

	if input.Retention, err = rpc.GetRetention.Call(r.Context(), r.API, retentionReq); err != nil {
		return input, err
	}
	if input.Workspace, err = site.LoadDepartment(r); err != nil {
		return input, err
	}
	// Take the groups' titles from the department, because loading a group would itself be logged as an access.
	for _, initiative := range input.Workspace.Initiatives {
		input.Initiatives[initiative.Id] = &apiv1.InitiativeView{Initiative: initiative}
	}

	if !input.CanChange && len(accessLogReq.Initiatives) == 0 {
		return input, nil // a caller without groups may see no log entries
	}
	accessLog, err := r.API.CallPeople(r.Context(), peoplecall.ListAdminAccesses, accessLogReq)
	for _, entry := range accessLog.GetLooked() {
		input.Accesses = append(input.Accesses, AdministratorAccess{Name: entry.Name, Program: entry.Program, Opened: entry.Opened})
	}

	return input, err
}

func loadSuggestedRetention(r *site.Request, _ forms.Viewer) (site.FormPage, error) {
	commandsFor := func(form forms.Submission) (commands []proto.Message) {
		if form.Act != actionAcceptRetention {
			return nil
		}
		defaultPeriods, kindSlugs := workspace.Suggested(), strings.Fields(form.Subject)
		for _, kind := range workspace.RetainedKinds() {
			if slices.Contains(kindSlugs, dataKindSlug(kind)) {
				commands = append(commands, &commandv1.StateRetention{
					Workspace: r.Workspace(), Data: kind, Months: defaultPeriods.For(kind), Basis: rpc.ClearText(defaultPeriods.Basis),
				})
			}
		}
		return commands
	}

	input, err := loadPersonalDataInput(r)
	return site.FormPage{
		Page: func(viewer forms.Viewer) forms.Page { return suggestedRetentionPage(r.Locale(), viewer, input) },
		// The handler first calls Before, and then sends the single command that Command returns. So Before sends all
		// commands except the last.
		Before: func(form forms.Submission, send site.SendCommand) error {
			commands := commandsFor(form)
			for _, command := range commands[:len(commands)-1] {
				if err := send(command); err != nil {
					return err
				}
			}
			return nil
		},
		Command: func(form forms.Submission) proto.Message {
			if commands := commandsFor(form); len(commands) > 0 {
				return commands[len(commands)-1]
			}
			return nil
		},
	}, err
}

func loadRetentionFormPage(r *site.Request, _ forms.Viewer) (site.FormPage, error) {
	if !r.Administers() {
		return site.FormPage{}, site.NotPermitted(&commandv1.StateRetention{})
	}
	// The privacy threshold for small counts shares this URL pattern, with its action name in place of {data}.
	if r.PathValue("data") == actionSetThreshold {
		return loadThresholdFormPage(r)
	}

	kinds := workspace.RetainedKinds()
	isRequested := func(kind eventv1.PersonalData) bool { return dataKindSlug(kind) == r.PathValue("data") }
	kindIndex := slices.IndexFunc(kinds, isRequested)
	parsedMonths, err := strconv.ParseUint(r.PathValue("months"), 10, 32)
	if kindIndex < 0 || err != nil {
		return site.FormPage{}, decider.Refuse("gateway/not-found")
	}
	kind, months := kinds[kindIndex], uint32(parsedMonths)

	preview, err := rpc.GetRetention.Call(r.Context(), r.API, &apiv1.GetRetentionRequest{
		Workspace: r.Workspace(), Data: kind, Months: months, AtLeastSequence: r.MinSequence(),
	})
	return site.FormPage{
		Page: func(viewer forms.Viewer) forms.Page { return retentionPage(r.Locale(), viewer, preview, kind, months) },
		Command: func(form forms.Submission) proto.Message {
			if form.Act != actionSetRetention {
				return nil
			}
			return &commandv1.StateRetention{
				Workspace: r.Workspace(), Data: kind, Months: months, Basis: rpc.ClearText(form.Text),
			}
		},
	}, err
}

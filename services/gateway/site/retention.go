package site

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/workspace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

// The page /w/{workspace}/data shows the members of a department the retention periods of personal data and the
// accesses by administrators. Below it, a page for each period that administrators can set explains the effect.

// DataPage shows retention periods and accesses. It offers the suggested periods to administrators who have decided
// nothing yet.
func (st *Site) DataPage(w http.ResponseWriter, r *http.Request) error {
	in, err := st.personalData(r)
	if err != nil {
		return err
	}

	if len(in.Undecided()) == 0 {
		return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc { return pages.Data(lang, in) })
	}

	reader, err := st.pageReader(r)
	if err != nil {
		return err
	}

	return st.showActs(w, r, http.StatusOK, pages.DataActs(access.PageLanguage(w, r), reader, in))
}

// SuggestedRetentionForm accepts the suggested periods.
func SuggestedRetentionForm(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	data, err := st.personalData(r)

	commands := func(f pages.SubmittedForm) (all []proto.Message) {
		suggested := workspace.Suggested()
		for _, kind := range workspace.Retained() {
			if f.Do == pages.DoRetainSuggested && slices.Contains(strings.Fields(f.Who), pages.DataCode(kind)) {
				all = append(all, &commandv1.StateRetention{
					Workspace: in.Workspace, Data: kind, Months: suggested.For(kind), Basis: rpc.ClearText(suggested.Basis),
				})
			}
		}
		return all
	}

	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage { return pages.DataActs(lang, in, data) },
		first: func(_ string, f pages.SubmittedForm, send sendCommand) error {
			all := commands(f)
			for _, c := range all[:len(all)-1] {
				if err := send(c); err != nil {
					return err
				}
			}
			return nil
		},
		command: func(f pages.SubmittedForm) proto.Message {
			if all := commands(f); len(all) > 0 {
				return all[len(all)-1]
			}
			return nil
		},
	}, err
}

// personalData returns the retention periods and accesses. Members of single groups get only the accesses to those,
// administrators all.
func (st *Site) personalData(r *http.Request) (in pages.DataInput, err error) {
	ctx, c, ws := r.Context(), access.CallerFrom(r.Context()), r.PathValue("workspace")
	if !c.Authenticated() {
		return in, decider.Refuse("account/signed-out")
	}

	in, ask := pages.DataInput{
		CanChange: c.GrantIn(access.InitiativeRef{Workspace: ws}) >= apiv1.Grant_GRANT_ADMINISTER,
		Workspace: &apiv1.WorkspaceView{Id: ws}, Initiatives: map[string]*apiv1.InitiativeView{},
	}, &apiv1.GetRetentionRequest{Workspace: ws, AtLeastSequence: minimumSequence(r)}
	looked := &peoplev1.LookedRequest{Workspace: ws}

	if !in.CanChange {
		for _, m := range c.Memberships {
			if m.Workspace == ws && m.Initiative != "" {
				ask.Initiative, looked.Initiatives = m.Initiative, append(looked.Initiatives, m.Initiative)
			}
		}
	}

	if in.Retention, err = rpc.GetRetention.Call(ctx, st.API, ask); err != nil {
		return in, err
	}

	if in.Workspace, err = st.workspaceOf(ctx, ws); err != nil {
		return in, err
	}

	// Titles only, because loading the initiatives would log further accesses.
	for _, i := range in.Workspace.Initiatives {
		in.Initiatives[i.Id] = &apiv1.InitiativeView{Initiative: i}
	}

	if in.CanChange || len(looked.Initiatives) > 0 {
		answer, err := rpc.CallPeople(ctx, st.API, peoplecall.ListAdminAccesses, looked)
		if err != nil {
			return in, err
		}

		for _, x := range answer.Looked {
			in.Looked = append(in.Looked, pages.AdministratorAccess{
				Name: x.Name, At: x.Opened.At,
				Opened: pages.Opened{
					Day: x.Opened.Day, Initiative: x.Opened.Initiative, Kind: x.Opened.Kind, About: x.Opened.About,
				},
			})
		}
	}

	return in, nil
}

// workspaceOf returns the department as the caller may see it.
func (st *Site) workspaceOf(ctx context.Context, ws string) (*apiv1.WorkspaceView, error) {
	all, err := rpc.ListWorkspaces.Call(ctx, st.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return nil, err
	}

	if at := slices.IndexFunc(all.Workspaces, func(x *apiv1.WorkspaceView) bool { return x.Id == ws }); at >= 0 {
		return all.Workspaces[at], nil
	}

	return &apiv1.WorkspaceView{Id: ws}, nil
}

// smallCellsForm sets the threshold for small counts.
func smallCellsForm(st *Site, r *http.Request, ws string) (formPage, error) {
	threshold, err := strconv.ParseUint(r.PathValue("months"), 10, 32)
	if err != nil || disclosure.CheckThreshold(int(threshold)) != nil {
		return formPage{}, decider.Refuse("gateway/not-found")
	}

	of, err := st.workspaceOf(r.Context(), ws)
	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage {
			return pages.SmallCellsActs(lang, in, of, uint32(threshold))
		},
		command: func(f pages.SubmittedForm) proto.Message {
			if f.Do != pages.DoSmallCells {
				return nil
			}
			return &commandv1.SetSmallCells{Workspace: ws, Threshold: uint32(threshold)}
		},
	}, err
}

// RetentionForm sets the retention period of one kind of data, or the threshold for small counts.
func RetentionForm(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	c, ws := access.CallerFrom(r.Context()), in.Workspace
	if c.GrantIn(access.InitiativeRef{Workspace: ws}) < apiv1.Grant_GRANT_ADMINISTER {
		return formPage{}, decider.Refuse("gateway/not-permitted", "method", "StateRetention")
	}
	if r.PathValue("data") == pages.DoSmallCells {
		return smallCellsForm(st, r, ws)
	}

	kinds := workspace.Retained()
	at := slices.IndexFunc(kinds, func(data eventv1.PersonalData) bool {
		return pages.DataCode(data) == r.PathValue("data")
	})

	months, err := strconv.ParseUint(r.PathValue("months"), 10, 32)
	if at < 0 || err != nil {
		return formPage{}, decider.Refuse("gateway/not-found")
	}

	view, err := rpc.GetRetention.Call(r.Context(), st.API, &apiv1.GetRetentionRequest{
		Workspace: ws, Data: kinds[at], Months: uint32(months), AtLeastSequence: minimumSequence(r),
	})

	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage {
			return pages.RetentionActs(lang, in, view, kinds[at], uint32(months))
		},
		command: func(f pages.SubmittedForm) proto.Message {
			if f.Do != pages.DoRetain {
				return nil
			}
			return &commandv1.StateRetention{
				Workspace: ws, Data: kinds[at], Months: uint32(months), Basis: rpc.ClearText(f.Text),
			}
		},
	}, err
}

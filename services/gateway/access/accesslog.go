package access

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/pages"
)

// Log of accesses. What evaluators open is listed for the groups concerned, at
// /w/{workspace}/readers: who, on which day, what. What administrators open in groups that they do
// not belong to is listed at /w/{workspace}/data (site/retention.go). The people service stores both.

// openedByEvaluator maps a query to what an evaluator opens with it. All other queries are about figures.
var openedByEvaluator = map[string]string{
	"GetDecision": pages.OpenedDecision, "Why": pages.OpenedDecision, "GetSession": pages.OpenedMeeting,
	"ListContributions": pages.OpenedMeeting, "GetInitiative": pages.OpenedGroup,
	"ListFindings": pages.OpenedFindings,
}

// OpenedByAdministrator maps a query to what an administrator opens with it. Responses to other queries name no person.
var OpenedByAdministrator = map[string]string{
	"GetDecision": pages.OpenedDecision, "GetSession": pages.OpenedMeeting, "ListContributions": pages.OpenedMeeting,
	"ExportMinutes": pages.OpenedMeeting, "GetInitiative": pages.OpenedGroup,
	"ListGrants": pages.OpenedPeople, "SetGrant": pages.OpenedPeople,
}

// ReadsAsAdministrator reports whether the caller reads an initiative only as
// administrator of the workspace, without belonging to the group.
func (c Caller) ReadsAsAdministrator(h InitiativeRef) bool {
	return c.Account != "" && h.Initiative != "" &&
		c.GrantIn(InitiativeRef{Workspace: h.Workspace}) > apiv1.Grant_GRANT_READ &&
		!slices.ContainsFunc(c.Memberships, func(m *apiv1.Membership) bool {
			return m.Workspace == h.Workspace && m.Initiative == h.Initiative
		})
}

// accessLog remembers what was logged today, so that each access is logged once.
type accessLog struct {
	mu     sync.Mutex // guards the fields below
	day    string
	logged map[string]bool
}

// maxLoggedAccesses limits the entries in memory. Beyond this limit openings clears
// them. The same accesses are then logged again, which has no effect.
const maxLoggedAccesses = 50_000

// notLogged returns the accesses that were not logged today.
func (o *accessLog) notLogged(account string, all []*peoplev1.Opened) []*peoplev1.Opened {
	o.mu.Lock()
	defer o.mu.Unlock()
	if today := time.Now().UTC().Format(time.DateOnly); o.day != today || len(o.logged) > maxLoggedAccesses {
		o.day, o.logged = today, map[string]bool{}
	}
	return slices.DeleteFunc(all, func(x *peoplev1.Opened) bool { return o.logged[accessKey(account, x)] })
}

func (o *accessLog) markLogged(account string, all []*peoplev1.Opened) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, x := range all {
		o.logged[accessKey(account, x)] = true
	}
}

func accessKey(account string, x *peoplev1.Opened) string {
	return strings.Join(
		[]string{account, x.Workspace, x.Initiative, x.Kind, x.About, strconv.FormatBool(x.Administers)}, "\n",
	)
}

// LogQuery logs a query of an evaluator, and one of an
// administrator about people in a group that is not theirs.
func (g *Guard) LogQuery(ctx context.Context, c Caller, m *Method, req proto.Message) {
	if c.Account == "" {
		return
	}

	name, about := string(m.Descriptor.Name()), ""
	switch q := req.(type) {
	case interface{ GetDecision() string }:
		about = q.GetDecision()
	case interface{ GetSession() string }:
		about = q.GetSession()
	}

	if name == "GetRetention" { // retention periods are not personal data
		return
	}

	kind := openedByEvaluator[name]
	var all []*peoplev1.Opened
	for _, h := range Targets(req.ProtoReflect()) {
		if OpenedByAdministrator[name] != "" && c.ReadsAsAdministrator(h) {
			all = append(all, &peoplev1.Opened{
				Workspace: h.Workspace, Initiative: h.Initiative, Kind: OpenedByAdministrator[name], About: about,
				Administers: true,
			})
		}
	}

	if kind == "" {
		kind, about = pages.OpenedFigures, ""
	}

	for _, h := range Targets(req.ProtoReflect()) {
		if h.Workspace == "" || !c.Evaluates(h) {
			continue
		}
		x := &peoplev1.Opened{Workspace: h.Workspace, Initiative: h.Initiative, Kind: kind, About: about}
		if kind == pages.OpenedFigures || kind == pages.OpenedFindings {
			x.Initiative = "" // figures are visible to the whole department, and so is this access
		}
		all = append(all, x)
	}

	g.LogAccess(ctx, c, all...)
}

// LogAccess sends accesses to the people service. If that fails, the reader still gets the
// response and the next access is logged again, because a full disk must not block reading.
func (g *Guard) LogAccess(ctx context.Context, c Caller, all ...*peoplev1.Opened) {
	if all = g.accessLog.notLogged(c.Account, all); len(all) == 0 {
		return
	}

	if err := bus.Request(
		ctx, g.Conn, "people.opened", &peoplev1.OpenedRequest{Account: c.Account, Opened: all}, &peoplev1.OpenedResponse{},
	); err != nil {
		g.Logger.Warn("gateway: what an evaluator or administrator opened is not noted", "error", err)
		return
	}

	g.accessLog.markLogged(c.Account, all)
}

package access

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Log of accesses. What evaluators open is listed for the groups concerned, at
// /w/{workspace}/readers: who, on which day, what. What administrators open in groups that they do
// not belong to is listed at /w/{workspace}/data (site/admin). The people service stores both.

// Kinds of entry in the access log.
const (
	LogFigures  = "figures"
	LogFindings = "findings"
	LogGroup    = "group"
	LogMeeting  = "meeting"
	LogDecision = "decision"
	LogFile     = "file"
	// Only administrators open these.
	LogPeople   = "people"
	LogDocument = "document"
)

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

// LogRead logs the request of an evaluator, and that of an administrator about people in a group that is not theirs.
func (g *Guard) LogRead(ctx context.Context, req *Request) {
	caller, method := req.sender, req.Method
	if caller.Account == "" || method.LogEvaluator == "" && method.LogAdministrator == "" {
		return
	}

	subject := ""
	switch message := req.Message.(type) {
	case interface{ GetDecision() string }:
		subject = message.GetDecision()
	case interface{ GetSession() string }:
		subject = message.GetSession()
	}

	var entries []*peoplev1.Opened
	for _, target := range req.Targets {
		entry := &peoplev1.Opened{Workspace: target.Workspace, Initiative: target.Initiative, About: subject}
		switch {
		case method.LogAdministrator != "" && caller.ReadsAsAdministrator(target):
			entry.Kind, entry.Administers = method.LogAdministrator, true
		case method.LogEvaluator == "" || target.Workspace == "" || !caller.Evaluates(target):
			continue
		case method.LogEvaluator == LogFigures: // the whole department sees the figures, and so this entry
			entry = &peoplev1.Opened{Workspace: target.Workspace, Kind: LogFigures}
		case method.LogEvaluator == LogFindings:
			entry.Kind, entry.Initiative = LogFindings, ""
		default:
			entry.Kind = method.LogEvaluator
		}
		entries = append(entries, entry)
	}

	g.LogAccess(ctx, caller, entries...)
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

package access

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/italy"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// This file writes the access log, which the people service stores. The page /w/{workspace}/readers shows a group which
// evaluator opened which of its pages on which day. The page /w/{workspace}/data lists when administrators read groups
// that they are not members of. A program is listed with the evaluators or, if it facilitates, with the administrators.

// Kinds of entry in the access log.
const (
	ReadOfStatistics = "figures"
	ReadOfFindings   = "findings"
	ReadOfGroup      = "group"
	ReadOfMeeting    = "meeting"
	ReadOfDecision   = "decision"
	ReadOfExport     = "file"
	// Only administrators cause the next two kinds of entry, because evaluators cannot open the pages.
	ReadOfPeople   = "people"
	ReadOfDocument = "document"
)

// ReadsAsAdministrator reports whether the caller can read the target initiative (a group) only because they administer
// the workspace, without being a member of the group. A facilitating program reads by an administrator's right too.
func (c Caller) ReadsAsAdministrator(target InitiativeRef) bool {
	if c.isFacilitatingProgram() {
		return c.Facilitates(target)
	}
	if c.Account == "" || target.Initiative == "" {
		return false
	}
	isMember := c.MembershipIn(target) != nil
	workspaceGrant := c.GrantIn(InitiativeRef{Workspace: target.Workspace})
	return !isMember && workspaceGrant > apiv1.Grant_GRANT_READ // mere read access makes the caller an evaluator instead
}

// ReadsAsLoggedEvaluator reports whether the caller evaluates the target, and the groups see what the caller reads.
func (c Caller) ReadsAsLoggedEvaluator(target InitiativeRef) bool {
	return (c.Account != "" || c.isEvaluatingProgram()) && target.Workspace != "" && c.Evaluates(target)
}

// accessLog records which accesses were already logged today, so that each access is sent to the people service only
// once a day.
type accessLog struct {
	mu     sync.Mutex      // guards the fields below
	day    string          // the current day, as YYYY-MM-DD
	logged map[string]bool // the accesses that were sent on that day, keyed by accessLogKey
}

// maxLoggedAccesses is the maximum number of entries that accessLog remembers. Beyond it accessLog forgets them all, so
// some accesses are sent twice, which is harmless.
const maxLoggedAccesses = 50_000

// dropAlreadyLogged filters the access log entries in place, and returns those that were not yet logged today for the
// reader, which is an account or a token. It first resets the set of logged entries if the day has changed
// or the set is full.
func (l *accessLog) dropAlreadyLogged(reader string, entries []*peoplev1.Opened, now time.Time) []*peoplev1.Opened {
	l.mu.Lock()
	defer l.mu.Unlock()

	today := italy.Day(now)
	if l.day != today || len(l.logged) > maxLoggedAccesses {
		l.day, l.logged = today, map[string]bool{}
	}

	return slices.DeleteFunc(entries, func(entry *peoplev1.Opened) bool { return l.logged[accessLogKey(reader, entry)] })
}

func (l *accessLog) markLogged(reader string, entries []*peoplev1.Opened) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, entry := range entries {
		l.logged[accessLogKey(reader, entry)] = true
	}
}

func accessLogKey(reader string, entry *peoplev1.Opened) string {
	return strings.Join([]string{
		reader, entry.Workspace, entry.Initiative, entry.Kind, entry.About, strconv.FormatBool(entry.Administers),
	}, "\n")
}

// LogRead writes a request to the access log if the caller is an outsider: an evaluator (a read-only reviewer) or an
// administrator who is not a member. The log lets a group see who read its data. Each method declares which of these
// outsiders it logs.
func (g *Guard) LogRead(ctx context.Context, req *Request) {
	caller := req.sender
	evaluatorLogKind, adminLogKind := req.Method.EvaluatorLogKind, req.Method.AdminLogKind // "" means do not log
	targets := req.Targets
	if caller.isFacilitatingProgram() && req.Method.ReadOnly() {
		// No one watches a program, so each of its queries is logged, also one that does not name its only group.
		group := caller.Memberships[0]
		targets = []InitiativeRef{{Workspace: group.Workspace, Initiative: group.Initiative}}
		adminLogKind = cmp.Or(adminLogKind, ReadOfGroup)
	}
	if evaluatorLogKind == "" && adminLogKind == "" {
		return
	}

	if facts, ok := req.Message.(*apiv1.GetFactsRequest); ok && facts.NamedCases > 0 {
		evaluatorLogKind = ReadOfFindings
	}

	subjectID := ""
	switch message := req.Message.(type) {
	case interface{ GetDecision() string }:
		subjectID = message.GetDecision()
	case interface{ GetSession() string }:
		subjectID = message.GetSession()
	}

	var entries []*peoplev1.Opened
	for _, target := range targets {
		entry := &peoplev1.Opened{Workspace: target.Workspace, Initiative: target.Initiative, About: subjectID}
		switch {
		case adminLogKind != "" && caller.ReadsAsAdministrator(target):
			entry.Kind, entry.Administers = adminLogKind, true
		case evaluatorLogKind == "" || !caller.ReadsAsLoggedEvaluator(target):
			continue
		case evaluatorLogKind == ReadOfStatistics: // statistics cover the whole workspace, so the entry names no group
			entry = &peoplev1.Opened{Workspace: target.Workspace, Kind: ReadOfStatistics}
		case evaluatorLogKind == ReadOfFindings: // audit findings also cover the whole workspace
			entry.Kind, entry.Initiative = ReadOfFindings, ""
		default:
			entry.Kind = evaluatorLogKind
		}
		entries = append(entries, entry)
	}

	g.LogAccess(ctx, caller, entries...)
}

// LogAccess sends access log entries to the people service, skipping those that were already sent today. If sending
// fails, it only logs a warning, because a full disk must not block reading. The entries are then sent again on the
// next access.
func (g *Guard) LogAccess(ctx context.Context, caller Caller, entries ...*peoplev1.Opened) {
	if len(entries) == 0 { // as for every member, whose requests must not wait for the lock
		return
	}

	reader := cmp.Or(caller.Account, caller.APITokenID)
	if entries = g.accessLog.dropAlreadyLogged(reader, entries, g.Now()); len(entries) == 0 {
		return
	}

	_, err := bus.Call(ctx, g.Conn, peoplecall.RecordAccess, &peoplev1.OpenedRequest{
		Account: caller.Account, Token: caller.APITokenID, Opened: entries,
	})
	if err != nil {
		g.Logger.Warn("gateway: failed to write the access log", "error", err)
		return
	}

	g.accessLog.markLogged(reader, entries)
}

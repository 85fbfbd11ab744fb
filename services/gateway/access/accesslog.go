package access

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// This file writes the access log, which the people service stores. The page /w/{workspace}/readers shows a group which
// evaluator opened which of its pages on which day. The page /w/{workspace}/data lists when administrators read groups
// that they are not members of.

// Kinds of entry in the access log.
const (
	LogFigures  = "figures"
	LogFindings = "findings"
	LogGroup    = "group"
	LogMeeting  = "meeting"
	LogDecision = "decision"
	LogFile     = "file"
	// These kinds are logged only for administrators, because evaluators cannot open such pages.
	LogPeople   = "people"
	LogDocument = "document"
)

// ReadsAsAdministrator reports whether the caller can read the target initiative (a group) only because they administer
// the workspace, without being a member of the group.
func (c Caller) ReadsAsAdministrator(target InitiativeRef) bool {
	if c.Account == "" || target.Initiative == "" {
		return false
	}
	isMember := c.MembershipIn(target) != nil
	workspaceGrant := c.GrantIn(InitiativeRef{Workspace: target.Workspace})
	return !isMember && workspaceGrant > apiv1.Grant_GRANT_READ // mere read access makes the caller an evaluator instead
}

// accessLog records which accesses were already logged today, so that each access is sent to the people service only
// once a day.
type accessLog struct {
	mu     sync.Mutex      // guards the fields below
	day    string          // the current UTC date, as YYYY-MM-DD
	logged map[string]bool // the accesses that were sent on that day, keyed by accessKey
}

// maxLoggedAccesses is the maximum number of entries that accessLog remembers. Beyond it accessLog forgets them all, so
// some accesses are sent twice, which is harmless.
const maxLoggedAccesses = 50_000

// notLogged returns the entries that were not yet logged today for the account. It filters the slice in place.
func (l *accessLog) notLogged(account string, entries []*peoplev1.Opened) []*peoplev1.Opened {
	l.mu.Lock()
	defer l.mu.Unlock()

	today := time.Now().UTC().Format(time.DateOnly)
	if l.day != today || len(l.logged) > maxLoggedAccesses { // start afresh
		l.day, l.logged = today, map[string]bool{}
	}

	return slices.DeleteFunc(entries, func(entry *peoplev1.Opened) bool { return l.logged[accessKey(account, entry)] })
}

// markLogged records that the entries were sent to the people service.
func (l *accessLog) markLogged(account string, entries []*peoplev1.Opened) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, entry := range entries {
		l.logged[accessKey(account, entry)] = true
	}
}

func accessKey(account string, entry *peoplev1.Opened) string {
	return strings.Join([]string{
		account, entry.Workspace, entry.Initiative, entry.Kind, entry.About, strconv.FormatBool(entry.Administers),
	}, "\n")
}

// LogRead writes a request to the access log, which tells a group which outsiders read its data. The outsiders are
// evaluators (read-only reviewers) and administrators who are not members. Each method declares whether it logs them.
func (g *Guard) LogRead(ctx context.Context, req *Request) {
	caller := req.sender
	evaluatorKind, administratorKind := req.Method.LogEvaluator, req.Method.LogAdministrator // "" means do not log
	isLoggedMethod := evaluatorKind != "" || administratorKind != ""
	if caller.Account == "" || !isLoggedMethod {
		return
	}

	subjectID := "" // the id of the decision or meeting that is read, if any
	switch message := req.Message.(type) {
	case interface{ GetDecision() string }:
		subjectID = message.GetDecision()
	case interface{ GetSession() string }:
		subjectID = message.GetSession()
	}

	var entries []*peoplev1.Opened
	for _, target := range req.Targets {
		entry := &peoplev1.Opened{Workspace: target.Workspace, Initiative: target.Initiative, About: subjectID}
		switch {
		case administratorKind != "" && caller.ReadsAsAdministrator(target):
			entry.Kind, entry.Administers = administratorKind, true
		case evaluatorKind == "" || target.Workspace == "" || !caller.Evaluates(target):
			continue // the method does not log evaluators, or the caller is not an evaluator here
		case evaluatorKind == LogFigures: // statistics cover the whole workspace, so the entry names no group
			entry = &peoplev1.Opened{Workspace: target.Workspace, Kind: LogFigures}
		case evaluatorKind == LogFindings: // audit findings also cover the whole workspace
			entry.Kind, entry.Initiative = LogFindings, ""
		default:
			entry.Kind = evaluatorKind
		}
		entries = append(entries, entry)
	}

	g.LogAccess(ctx, caller, entries...)
}

// LogAccess sends access log entries to the people service, skipping those that were already sent today. If sending
// fails, it only logs a warning, because a full disk must not block reading. The entries are then sent again on the
// next access.
func (g *Guard) LogAccess(ctx context.Context, caller Caller, entries ...*peoplev1.Opened) {
	entries = g.accessLog.notLogged(caller.Account, entries)
	if len(entries) == 0 {
		return
	}

	_, err := bus.Call(ctx, g.Conn, peoplecall.RecordAccess, &peoplev1.OpenedRequest{
		Account: caller.Account, Opened: entries,
	})
	if err != nil {
		g.Logger.Warn("gateway: failed to write the access log", "error", err)
		return
	}

	g.accessLog.markLogged(caller.Account, entries)
}

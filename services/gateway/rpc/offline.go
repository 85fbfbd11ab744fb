package rpc

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// A client sends these headers with a command that waited for a connection. The second holds an age in milliseconds,
// not a time, because a device's clock can be wrong. A ballot has only the second.
const (
	headerWrittenIn  = "Tavolo-Written-In"
	headerWrittenAgo = "Tavolo-Written-Ago"
)

// headerWrittenBefore holds a time of this server's clock, in Unix milliseconds, by which a ballot was chosen. Unlike
// an age, it still holds after the network has delayed the request.
const headerWrittenBefore = "Tavolo-Written-Before"

// maxAge only keeps the age within a time.Duration. The ledger dates no entry before its meeting.
const maxAge = 100 * 365 * 24 * time.Hour

func writtenOffline(c *methodConfig) { c.acceptsOffline = true }

// castOffline lets a ballot state its age. That orders the voter's choices, and never gets a ballot past the close.
func castOffline(c *methodConfig) { c.acceptsAge = true }

// outlastsLead is not for attendance and outcomes. Once the end is confirmed, people rely on them, and only a
// facilitator corrects them.
func outlastsLead(c *methodConfig) { c.OutlastsLead = true }

type offlineEntry struct {
	session   string
	writtenAt time.Time
}

type (
	offlineEntryKey struct{}
	ballotAgeKey    struct{}
)

func (api *API) withOfflineEntry(ctx context.Context, method *Method, header http.Header) (context.Context, error) {
	session, ago := header.Get(headerWrittenIn), header.Get(headerWrittenAgo)
	switch {
	case session == "" && method.acceptsAge:
		return api.WithBallotAge(ctx, header)
	case session == "" && ago == "":
		return ctx, nil
	case !method.acceptsOffline:
		return ctx, decider.Refuse("gateway/needs-connection")
	}

	age, err := parseAge(ago)
	if err != nil || session == "" {
		return ctx, decider.Refuse("gateway/written-malformed")
	}
	return context.WithValue(ctx, offlineEntryKey{}, offlineEntry{session, api.Now().Add(-age)}), nil
}

// WithBallotAge gives the ballots that are sent with the returned context the greatest age that the headers state.
func (api *API) WithBallotAge(ctx context.Context, header http.Header) (context.Context, error) {
	age, err := parseAge(cmp.Or(header.Get(headerWrittenAgo), "0"))
	if before := header.Get(headerWrittenBefore); err == nil && before != "" {
		var unixMilli uint64
		unixMilli, err = strconv.ParseUint(before, 10, 48)
		age = max(age, api.Now().Sub(time.UnixMilli(int64(unixMilli))))
	}
	if err != nil {
		return ctx, decider.Refuse("gateway/written-malformed")
	}

	return context.WithValue(ctx, ballotAgeKey{}, age), nil
}

func parseAge(text string) (time.Duration, error) {
	milliseconds, err := strconv.ParseUint(text, 10, 63)
	return time.Duration(min(int64(milliseconds), maxAge.Milliseconds())) * time.Millisecond, err
}

// dateOfflineEntry gives cmd its true time. A participant's own commands keep the time of their arrival, so that no one
// can date their attendance before a vote.
func (api *API) dateOfflineEntry(ctx context.Context, req *access.Request, cmd *commandv1.Command) error {
	cmd.WrittenByStandIn = req.IsFromStandIn()
	if age, ok := ctx.Value(ballotAgeKey{}).(time.Duration); ok {
		cmd.WaitedMs = uint64(age.Milliseconds())
	}

	entry, ok := ctx.Value(offlineEntryKey{}).(offlineEntry)
	if !ok {
		return nil
	}
	if !api.Guard.Leads(ctx, req, entry.session) {
		return decider.Refuse("gateway/needs-connection")
	}

	cmd.WrittenIn, cmd.OccurredAt = entry.session, timestamppb.New(entry.writtenAt)
	return api.leaveOutErased(ctx, cmd)
}

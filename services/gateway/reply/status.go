package reply

import (
	"net/http"
	"slices"
	"strings"

	"connectrpc.com/connect"

	"tavolo/pkg/bus"
)

// Stable error codes map to Connect codes, so that programs that know only Connect can decide whether to correct
// a request or to retry. All responses use them: RPCs, addresses below /v1/, pages and files.
//
// unavailable         a service cannot process the request and did nothing: retry
// deadline_exceeded   it timed out and may have been processed: retry, a command with the same id
// unknown             a service failed: retry in the same way
// aborted             another request came first: read the new state, then retry
// resource_exhausted  too many requests: wait, then retry; or the request is too large
// anything else       the result stays the same until the request, the record or a grant changes

// connectStatus is the Connect code and the HTTP status of a stable error code.
type connectStatus struct {
	code connect.Code
	// httpOverride is the HTTP status for non-Connect responses. If it is 0, the status is derived from code.
	httpOverride int
}

// connectStatuses maps error codes to their status. It lists only the exceptions to the general rules in statusForCode.
var connectStatuses = map[string]connectStatus{
	bus.CodeUnavailable:              {connect.CodeUnavailable, 0},
	bus.CodeTimeout:                  {connect.CodeDeadlineExceeded, 0},
	bus.CodeResponseTooLarge:         {connect.CodeFailedPrecondition, 0}, // a retry would get the same
	bus.CodeTooLarge:                 {connect.CodeInvalidArgument, http.StatusRequestEntityTooLarge},
	"clock/unconfirmed":              {connect.CodeUnavailable, 0},
	"eventlog/unavailable":           {connect.CodeUnavailable, 0},
	"eventlog/storage":               {connect.CodeUnavailable, 0},
	"eventlog/no-room":               {connect.CodeUnavailable, 0},
	"eventlog/files-gone":            {connect.CodeUnavailable, 0},
	"eventlog/too-large":             {connect.CodeInvalidArgument, 0},
	"command/id-reused":              {connect.CodeFailedPrecondition, 0},
	"eventlog/id-reused":             {connect.CodeFailedPrecondition, 0},
	"eventlog/no-workspace":          {connect.CodeFailedPrecondition, 0},
	"projection/not-yet":             {connect.CodeUnavailable, 0},
	"projection/not-followed":        {connect.CodeUnavailable, 0},
	"projection/stopped":             {connect.CodeUnavailable, 0},
	"projection/not-stored":          {connect.CodeUnavailable, 0},
	"projection/disconnected":        {connect.CodeUnavailable, 0},
	"sqlite/checkpoint-busy":         {connect.CodeUnavailable, 0},
	"sqlite/no-room":                 {connect.CodeUnavailable, 0},
	"people/answer-too-large":        {connect.CodeInvalidArgument, 0},
	"people/text-empty":              {connect.CodeInvalidArgument, 0},
	"people/text-too-long":           {connect.CodeInvalidArgument, 0},
	"people/too-many-words":          {connect.CodeInvalidArgument, 0},
	"vault/not-text":                 {connect.CodeInvalidArgument, 0},
	"evidence/being-prepared":        {connect.CodeUnavailable, 0},
	"evidence/part-unreadable":       {connect.CodeUnknown, 0},
	"command/text-in-clear":          {connect.CodeUnknown, 0}, // the gateway should have encrypted it
	CodeInternal:                     {connect.CodeUnknown, 0},
	"gateway/behind":                 {connect.CodeUnavailable, 0},
	"query/busy":                     {connect.CodeUnavailable, 0},
	"figures/busy":                   {connect.CodeUnavailable, 0},
	"gateway/busy":                   {connect.CodeUnavailable, 0},
	"gateway/exports-busy":           {connect.CodeUnavailable, 0},
	"gateway/stopping":               {connect.CodeUnavailable, 0},
	"gateway/write-failed":           {connect.CodeUnavailable, 0},
	"gateway/views-behind":           {connect.CodeUnavailable, 0},
	"gateway/too-fast":               {connect.CodeResourceExhausted, 0},
	"gateway/file-too-large":         {connect.CodeResourceExhausted, http.StatusRequestEntityTooLarge},
	"gateway/too-many-values":        {connect.CodeResourceExhausted, http.StatusRequestEntityTooLarge},
	"gateway/too-large":              {connect.CodeResourceExhausted, http.StatusRequestEntityTooLarge},
	"gateway/too-slow":               {connect.CodeDeadlineExceeded, http.StatusRequestTimeout},
	"gateway/too-many-subscriptions": {connect.CodeResourceExhausted, 0},
	"gateway/too-many-sockets":       {connect.CodeResourceExhausted, 0},
	"gateway/not-found":              {connect.CodeNotFound, 0},
	"gateway/no-day":                 {connect.CodeNotFound, 0},
	"gateway/demo-link":              {connect.CodeNotFound, 0},
	"gateway/dates-link":             {connect.CodeNotFound, 0},
	"gateway/confirm-link":           {connect.CodeNotFound, 0},
	"gateway/method-not-allowed":     {connect.CodeUnimplemented, http.StatusMethodNotAllowed},
	"gateway/no-import":              {connect.CodeUnimplemented, 0},
	"gateway/content-type":           {connect.CodeInvalidArgument, http.StatusUnsupportedMediaType},
	"gateway/not-a-socket":           {connect.CodeInvalidArgument, http.StatusUpgradeRequired},
	"gateway/wrong-host":             {connect.CodePermissionDenied, http.StatusMisdirectedRequest},
	"gateway/cross-origin":           {connect.CodePermissionDenied, 0},
	"gateway/not-permitted":          {connect.CodePermissionDenied, 0},
	"gateway/for-oneself":            {connect.CodePermissionDenied, 0},
	"evidence/figures-by-side":       {connect.CodePermissionDenied, 0},
	"citation/not-permitted":         {connect.CodePermissionDenied, 0},
	"visit/administers":              {connect.CodePermissionDenied, 0},
	"visit/leads":                    {connect.CodePermissionDenied, 0},
	"visit/member":                   {connect.CodePermissionDenied, 0},
	"visit/not-evaluator":            {connect.CodePermissionDenied, 0},
	"visit/not-yours":                {connect.CodePermissionDenied, 0},
	"gateway/without-seat":           {connect.CodePermissionDenied, 0},
	"account/signed-out":             {connect.CodeUnauthenticated, 0},
	"account/token-unknown":          {connect.CodeUnauthenticated, 0},
	"account/other-person":           {connect.CodeUnauthenticated, 0},
	"account/too-many-tries":         {connect.CodeResourceExhausted, 0},
	"account/invitation-unknown":     {connect.CodeNotFound, 0},
	"account/person-unknown":         {connect.CodeNotFound, 0},
	"account/device-unknown":         {connect.CodeNotFound, 0},
	"account/shut-out":               {connect.CodePermissionDenied, 0},
	"account/grant-beyond-own":       {connect.CodePermissionDenied, 0},
	"account/name-too-long":          {connect.CodeInvalidArgument, 0},
	"account/hours-out-of-range":     {connect.CodeInvalidArgument, 0},
	"account/invitation-for-one":     {connect.CodeInvalidArgument, 0},
	"session/document-too-large":     {connect.CodeInvalidArgument, http.StatusRequestEntityTooLarge},
	"session/document-kind":          {connect.CodeInvalidArgument, http.StatusUnsupportedMediaType},
	"session/document-damaged":       {connect.CodeInvalidArgument, 0},
	"session/document-gone":          {connect.CodeNotFound, 0},
	"session/document-lost":          {connect.CodeNotFound, 0},
	"session/document-of-another":    {connect.CodePermissionDenied, 0},
	"feeds/token-missing":            {connect.CodeUnauthenticated, 0},
	"feeds/token-unknown":            {connect.CodeUnauthenticated, 0},
	"feeds/token-revoked":            {connect.CodePermissionDenied, 0},
	"feeds/token-expired":            {connect.CodePermissionDenied, 0},
	"feeds/too-fast":                 {connect.CodeResourceExhausted, 0},
	"feeds/follow-too-fast":          {connect.CodeResourceExhausted, 0},
	"feeds/followers-full":           {connect.CodeResourceExhausted, 0},
	"feeds/too-many-streams":         {connect.CodeResourceExhausted, 0},
	"feeds/not-ready":                {connect.CodeUnavailable, 0},
	"feeds/key-damaged":              {connect.CodeUnknown, 0},
	"feeds/key-file-open":            {connect.CodeUnknown, 0},
	"feeds/key-missing":              {connect.CodeUnknown, 0},
	"feeds/label-too-long":           {connect.CodeInvalidArgument, 0},
	"feeds/days-out-of-range":        {connect.CodeInvalidArgument, 0},
	"feeds/days-and-until-revoked":   {connect.CodeInvalidArgument, 0},
	"feeds/scope-too-large":          {connect.CodeInvalidArgument, 0},
	"feeds/webhook-url":              {connect.CodeInvalidArgument, 0},
	"feeds/webhook-address":          {connect.CodeInvalidArgument, 0},
	"feeds/replay-too-many":          {connect.CodeInvalidArgument, 0},
}

// internalCodePrefixes lists the error code prefixes of internal services and storage. A client can do nothing about
// such an error except retry, so these codes map to connect.CodeUnknown unless connectStatuses lists them.
var internalCodePrefixes = []string{"bus", "clerk", "eventlog", "people", "projection", "sqlite", "vault"}

// Codes that are not in connectStatuses are classified by their area and name. The default is FailedPrecondition: the
// request is valid, but not allowed in the current state.
func statusForCode(code string) connectStatus {
	if listed, ok := connectStatuses[code]; ok {
		return listed
	}

	prefix, codeName, _ := strings.Cut(code, "/")
	isMalformed := strings.HasSuffix(codeName, "malformed")
	// Codes such as "initiative/standing-rule-without-source" report a missing field.
	reportsMissingField := strings.Contains(codeName, "-without-") || strings.HasSuffix(codeName, "-missing")
	isValidationError := slices.Contains([]string{"command", "query", "id", "minutes", "gateway"}, prefix)
	switch {
	case codeName == "conflict":
		return connectStatus{code: connect.CodeAborted}
	case slices.Contains(internalCodePrefixes, prefix) && !isMalformed:
		return connectStatus{code: connect.CodeUnknown}
	case codeName == "unknown":
		return connectStatus{code: connect.CodeNotFound}
	case isValidationError, reportsMissingField, isMalformed:
		return connectStatus{code: connect.CodeInvalidArgument}
	default:
		return connectStatus{code: connect.CodeFailedPrecondition}
	}
}

// IsTemporary reports whether an error code describes a temporary failure, so that the same request may succeed later.
func IsTemporary(code string) bool {
	switch status := statusForCode(code); status.code {
	case connect.CodeUnavailable, connect.CodeDeadlineExceeded, connect.CodeUnknown, connect.CodeAborted:
		return true
	case connect.CodeResourceExhausted: // a rate limit passes, but a request that is too large stays too large
		return status.httpOverride != http.StatusRequestEntityTooLarge
	default:
		return false
	}
}

// httpStatusByConnectCode maps a Connect code to the HTTP status that the Connect protocol defines for it.
var httpStatusByConnectCode = map[connect.Code]int{
	connect.CodeInvalidArgument:    http.StatusBadRequest,
	connect.CodeFailedPrecondition: http.StatusBadRequest,
	connect.CodeNotFound:           http.StatusNotFound,
	connect.CodeAborted:            http.StatusConflict,
	connect.CodePermissionDenied:   http.StatusForbidden,
	connect.CodeUnauthenticated:    http.StatusUnauthorized,
	connect.CodeResourceExhausted:  http.StatusTooManyRequests,
	connect.CodeUnimplemented:      http.StatusNotImplemented,
	connect.CodeUnknown:            http.StatusInternalServerError,
	connect.CodeUnavailable:        http.StatusServiceUnavailable,
	connect.CodeDeadlineExceeded:   http.StatusGatewayTimeout,
}

// Status returns the HTTP status for an error code in a non-Connect response.
func Status(code string) int {
	status := statusForCode(code)
	if status.httpOverride != 0 {
		return status.httpOverride
	}
	return httpStatusByConnectCode[status.code]
}

package rpc

import (
	"bytes"
	"io"
	"net/http"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesdraft"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
)

// upload describes the file that a request carries.
type upload struct {
	maxBytes int64
	// growth is edge.BodyLimit.Growth.
	growth int64
}

var (
	// A minutes file becomes a syntax tree, then commands, then events.
	minutesUpload  = upload{maxBytes: minutesfile.MaxBytes, growth: 200}
	documentUpload = upload{maxBytes: minutesdraft.MaxBytes}
)

// powerValueBytes pays for the response of Power, which has 7 MB for 2,000 electors and is copied several times.
const powerValueBytes = 5 << 10

// BodyLimit returns the limit of the method's requests for a caller who is signed in.
func (m *Method) BodyLimit(limits edge.Limits) edge.BodyLimit {
	limit := edge.BodyLimit{Bytes: edge.BodyBytes, Timeout: limits.BodyTimeout, Message: m.Descriptor.Input()}
	switch {
	case m.upload.maxBytes > 0:
		limit.Bytes = m.upload.maxBytes * 3 / 2 // base64 adds a third, and some encoders escape its signs
		limit.FileBytes, limit.Growth, limit.Timeout = m.upload.maxBytes, m.upload.growth, limits.ImportTimeout
	case hasLists(m.Descriptor.Input()):
		limit.Bytes = edge.ListBodyBytes
	}

	if m.Procedure == apipath.RoleServicePower {
		limit.ValueBytes = powerValueBytes
	}
	return limit
}

// hasLists reports whether a request type has a repeated message field, such as a list of ballots. Such requests grow
// with the size of the meeting.
func hasLists(request protoreflect.MessageDescriptor) bool {
	fields := request.Fields()
	for i := range fields.Len() {
		if field := fields.Get(i); field.IsList() && field.Message() != nil {
			return true
		}
	}

	return false
}

// admit checks what the headers tell about a request and its caller, and then replaces the body with a copy in memory.
func (api *API) admit(w http.ResponseWriter, r *http.Request, method *Method, limit edge.BodyLimit) error {
	if err := edge.CheckAPIRequest(w, r, method.ReadOnly()); err != nil {
		return err
	}

	caller := access.CallerFrom(r.Context())
	switch {
	case method.IsOpenTo(caller) && !caller.Authenticated():
		limit.Bytes = edge.SmallBodyBytes
	case !caller.Authenticated():
		return decider.Refuse("account/signed-out")
	case limit.FileBytes > 0 && caller.HighestGrant() < method.Grant:
		return access.NotPermitted(method.Procedure)
	}

	if r.Method == http.MethodGet {
		if r.URL.Query().Get("compression") == "gzip" {
			return api.Edge.HoldMost(w, r)
		}
		return nil
	}

	body, err := api.Edge.Read(w, r, limit)
	if err == nil {
		r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	}
	return err
}

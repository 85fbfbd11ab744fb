package reply

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"connectrpc.com/connect"
	"google.golang.org/protobuf/types/known/structpb"

	"tavolo/pkg/bus"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/decider"
)

// Responses for refusals and errors. Programs that know Connect use its code and the HTTP status, programs that
// know Tavolo the stable code in the header Tavolo-Code and in the detail, and people a sentence in their
// language. Nothing else of an error reaches the client.

const (
	HeaderCode        = "Tavolo-Code"
	HeaderCorrelation = "Tavolo-Correlation"
	// CodeInternal is the code of every unexpected error.
	CodeInternal = "gateway/internal"
)

// deniedCodes are refusals of requests that go beyond the rights of their sender. They are logged. Refusals of secrets
// are not among them, because the people service logs these.
var deniedCodes = []string{
	"account/grant-beyond-own", "account/other-person", "account/own-right", "account/passkey-missing",
	"account/passkey-needed", "account/token-unknown", "account/too-many-tries", "gateway/not-permitted",
	"token/expired", "token/not-allowed", "token/withdrawn",
}

// RefusalFor returns the refusal in an error's chain. For any other error it logs the error and returns an internal one.
// It also logs refused access, without the person: a log must not show who belongs to a group.
func (rp *Replies) RefusalFor(ctx context.Context, err error) *decider.Refusal {
	var r *decider.Refusal
	if errors.As(err, &r) {
		if slices.Contains(deniedCodes, r.Code) {
			rp.Logger.Info("gateway: access refused", "code", r.Code, "correlation", bus.Correlation(ctx))
		}
		return r
	}

	if errors.Is(err, context.DeadlineExceeded) {
		return decider.Refuse(bus.CodeTimeout, "service", bus.Gateway)
	}

	rp.Logger.Error("gateway: request failed", "correlation", bus.Correlation(ctx), "error", err)
	return decider.Refuse(CodeInternal)
}

// SentenceFor returns the text of a refusal in a language.
func (rp *Replies) SentenceFor(r *decider.Refusal, lang string) string {
	text := r.Code
	if text == "gateway/unreadable" && r.Args["field"] != "" {
		text = "gateway/unreadable-field"
	}
	if s := rp.Sentence(text, lang, r.ArgsIn(lang)); s != "" {
		return s
	}

	return r.Code
}

// ConnectError converts an error to a Connect error.
func (rp *Replies) ConnectError(ctx context.Context, h http.Header, err error) *connect.Error {
	r, lang := rp.RefusalFor(ctx, err), Language(h)
	e := connect.NewError(statusForCode(r.Code).code, errors.New(rp.SentenceFor(r, lang)))
	e.Meta().Set(HeaderCode, r.Code)
	e.Meta().Set("Content-Language", lang)

	if d, err := detail(r); err == nil {
		e.AddDetail(d)
	}

	return e
}

// detail repeats the code and its arguments in the body, for clients that do not see headers.
func detail(r *decider.Refusal) (*connect.ErrorDetail, error) {
	args := map[string]any{}
	for k, v := range r.Args {
		args[k] = v
	}

	s, err := structpb.NewStruct(map[string]any{"code": r.Code, "args": args})
	if err != nil {
		return nil, err
	}

	return connect.NewErrorDetail(s)
}

// Refuse writes a refusal outside Connect, in the same format.
func (rp *Replies) Refuse(w http.ResponseWriter, r *http.Request, err error) {
	type wireDetail struct {
		Type  string          `json:"type"`
		Value string          `json:"value"`
		Debug json.RawMessage `json:"debug,omitempty"`
	}
	type wire struct {
		Code    string       `json:"code"`
		Message string       `json:"message"`
		Details []wireDetail `json:"details"`
	}

	if rp.Refused != nil {
		rp.Refused(r, err)
	}

	e := rp.ConnectError(r.Context(), r.Header, err)
	body := wire{Code: e.Code().String(), Message: e.Message()}
	for _, d := range e.Details() {
		debug := json.RawMessage(nil)
		if m, err := d.Value(); err == nil {
			debug, _ = EncodeJSON(m) // omitted if it cannot be encoded, because value contains the same
		}
		body.Details = append(body.Details, wireDetail{d.Type(), base64.RawStdEncoding.EncodeToString(d.Bytes()), debug})
	}

	maps.Copy(w.Header(), e.Meta())
	WriteJSON(w, Status(e.Meta().Get(HeaderCode)), body)
}

// Language returns the supported language that Accept-Language prefers, the first one if
// several rank equally, and Italian if none is supported. It ignores the region of a
// language, except for easy Italian, which only its full tag selects.
func Language(h http.Header) string {
	languages := catalogue.Languages()
	best, liking := catalogue.Italian, 0.0
	for _, item := range strings.Split(h.Get("Accept-Language"), ",") {
		tag, params, _ := strings.Cut(item, ";")
		q := 1.0
		if value, ok := strings.CutPrefix(strings.TrimSpace(params), "q="); ok {
			var err error
			if q, err = strconv.ParseFloat(value, 64); err != nil {
				continue
			}
		}

		lang := strings.ToLower(strings.TrimSpace(tag))
		if !slices.Contains(languages, lang) {
			lang, _, _ = strings.Cut(lang, "-")
		}
		if slices.Contains(languages, lang) && q > liking {
			best, liking = lang, q
		}
	}

	return best
}

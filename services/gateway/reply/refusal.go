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
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/catalogue"
	"tavolo/services/gateway/apiinput"
)

// An error response (a refusal) contains a Connect code and HTTP status for generic clients, a translated message for
// people, and a stable Tavolo error code for programs. That code is in both the Tavolo-Code header and the error
// details.

const (
	// HeaderCode is the response header with the error code, such as "gateway/not-found".
	HeaderCode = "Tavolo-Code"
	// HeaderCorrelation is the response header with the id that identifies the request in the server's log.
	HeaderCorrelation = "Tavolo-Correlation"
	// CodeInternal is the code of every unexpected error.
	CodeInternal = "gateway/internal"
)

// deniedCodes lists the error codes for denied access, which RefusalFor logs. Wrong invitation codes and recovery
// phrases are not included, because the people service logs those.
var deniedCodes = []string{
	"account/grant-beyond-own", "account/other-person", "account/own-right", "account/passkey-missing",
	"account/passkey-needed", "account/token-unknown", "account/too-many-tries", "gateway/not-permitted",
	"token/expired", "token/not-allowed", "token/withdrawn",
}

// RefusalFor converts err to a Refusal, which is an error with a stable code that may be sent to the client. Unexpected
// errors are logged and become gateway/internal.
func (rp *Replies) RefusalFor(ctx context.Context, err error) *decider.Refusal {
	if refusal, ok := errors.AsType[*decider.Refusal](err); ok {
		trace := TraceOf(ctx)
		trace.refusal.Store(refusal)

		// Do not log who the caller is, because the log must not reveal who belongs to a group.
		if slices.Contains(deniedCodes, refusal.Code) && !trace.IsSecret() {
			rp.Logger.Info("gateway: access refused", "code", refusal.Code, "correlation", bus.Correlation(ctx))
		}
		return refusal
	}

	if errors.Is(err, context.DeadlineExceeded) {
		return decider.Refuse(bus.CodeTimeout, "service", bus.Gateway)
	}

	rp.Logger.Error("gateway: unexpected error", "correlation", bus.Correlation(ctx), "error", err)
	return decider.Refuse(CodeInternal)
}

// SentenceFor returns the translated message of a refusal, or its error code if there is no translation.
func (rp *Replies) SentenceFor(refusal *decider.Refusal, lang string) string {
	if sentence := rp.Sentence(refusal.Code, lang, refusal.ArgsIn(lang)); sentence != "" {
		return sentence
	}

	return refusal.Code
}

// Describe is SentenceFor for a program. refusal is that of err, and the detail names the field or header at fault.
func (rp *Replies) Describe(
	err error, refusal *decider.Refusal, lang string, request http.Header,
) (message string, detail map[string]any) {
	say := func(key string, args map[string]string) string { return rp.Sentence(key, lang, args) }
	return apiinput.Describe(err, request, rp.SentenceFor(refusal, lang), say)
}

// ConnectError converts err to a Connect error. The message is in the language that the request's header asks for, and
// the stable error code is in the metadata and the details. Both message and details name a field that is at fault.
func (rp *Replies) ConnectError(ctx context.Context, header http.Header, err error) *connect.Error {
	refusal, lang := rp.RefusalFor(ctx, err), Language(header)
	message, detail := rp.Describe(err, refusal, lang, header)
	if strings.Contains(header.Get("Accept"), "text/html") { // a person has followed a link, or sent a form
		message = rp.SentenceFor(refusal, lang)
	}

	connectErr := connect.NewError(statusForCode(refusal.Code).code, errors.New(message))
	connectErr.Meta().Set(HeaderCode, refusal.Code)
	connectErr.Meta().Set("Content-Language", lang)

	if errorDetail, err := newDetail(refusal, detail); err == nil {
		connectErr.AddDetail(errorDetail)
	}

	return connectErr
}

func newDetail(refusal *decider.Refusal, detail map[string]any) (*connect.ErrorDetail, error) {
	args := map[string]any{}
	for name, value := range refusal.Args {
		args[name] = value
	}

	detail["code"], detail["args"] = refusal.Code, args
	fields, err := structpb.NewStruct(detail)
	if err != nil {
		return nil, err
	}

	return connect.NewErrorDetail(fields)
}

// Refuse writes err to a plain HTTP response, in the same JSON format that Connect uses for errors.
func (rp *Replies) Refuse(w http.ResponseWriter, r *http.Request, err error) {
	type wireDetail struct {
		Type  string          `json:"type"`
		Value string          `json:"value"`
		Debug json.RawMessage `json:"debug,omitempty"`
	}
	type wireError struct {
		Code    string       `json:"code"`
		Message string       `json:"message"`
		Details []wireDetail `json:"details"`
	}

	if rp.OnRefusal != nil {
		rp.OnRefusal(r, err)
	}

	connectErr := rp.ConnectError(r.Context(), r.Header, err)
	body := wireError{Code: connectErr.Code().String(), Message: connectErr.Message()}
	for _, detail := range connectErr.Details() {
		var debugJSON json.RawMessage
		if value, err := detail.Value(); err == nil {
			debugJSON, _ = EncodeJSON(value) // on an error omit Debug, which is only a readable copy of Value
		}
		encoded := base64.RawStdEncoding.EncodeToString(detail.Bytes())
		body.Details = append(body.Details, wireDetail{Type: detail.Type(), Value: encoded, Debug: debugJSON})
	}

	maps.Copy(w.Header(), connectErr.Meta())
	WriteJSON(w, Status(connectErr.Meta().Get(HeaderCode)), body)
}

// Language returns the supported language that the Accept-Language header ranks highest, or Italian if there is none.
// On a tie the first one wins. Region subtags are ignored. Easy-to-read Italian is selected only by its full tag,
// it-x-facile.
func Language(header http.Header) string {
	supported := catalogue.Languages()
	best, bestQuality := catalogue.Italian, 0.0
	for item := range strings.SplitSeq(header.Get("Accept-Language"), ",") {
		tag, params, _ := strings.Cut(item, ";")
		quality := 1.0
		if value, ok := strings.CutPrefix(strings.TrimSpace(params), "q="); ok {
			var err error
			if quality, err = strconv.ParseFloat(value, 64); err != nil {
				continue
			}
		}

		lang := strings.ToLower(strings.TrimSpace(tag))
		if !slices.Contains(supported, lang) {
			lang, _, _ = strings.Cut(lang, "-") // for example, en-gb becomes en
		}
		if slices.Contains(supported, lang) && quality > bestQuality {
			best, bestQuality = lang, quality
		}
	}

	return best
}

package site_test

import (
	"net/http"
	"net/url"
	"testing"

	"tavolo/services/gateway/site"
	. "tavolo/tests/gatewaytest"
)

// The privacy notice stands for every form that uses Submit, because it has both a text and a page for retries.
func submitNotice(server *Server, formID string) Response {
	form := url.Values{"command": {formID}, "controller": {"Casa Verde"}}
	return server.Submit("/w/dsm/privacy/edit", form, "Authorization", "Bearer "+OperatorToken)
}

func TestSubmit_KeepsInputAndIDAfterFailure(t *testing.T) {
	t.Parallel()

	server, formID := Start(t), site.NewFormID()
	for code, retryAfter := range map[string]string{"workspace/notice-blank": "", "bus/unavailable": "5"} {
		server.RefuseCommands(code)
		submitNotice(server, formID).For(code).WantHeader("Retry-After", retryAfter).
			WantBody("Casa Verde", formID, `role="alert"`)
	}
}

func TestSubmit_ReplacesMalformedID(t *testing.T) {
	t.Parallel()

	server := Start(t)
	shownAgain := submitNotice(server, "1").WantStatus(http.StatusUnprocessableEntity).WantBody("Casa Verde")
	server.WantCommands(0)

	submitNotice(server, shownAgain.FormIDs()[0]).WantOK()
	server.WantCommands(1)
}

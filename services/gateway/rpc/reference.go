package rpc

import (
	"cmp"
	"net/http"
	"sync"

	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway/apidoc"
	"tavolo/services/gateway/reply"
)

// Reference returns the handlers that serve the API documentation, keyed by URL path. Each document is generated on its
// first request, to keep startup fast.
func (api *API) Reference() map[string]http.Handler {
	cached := func(contentType string, generate func() ([]byte, error)) http.Handler {
		document := sync.OnceValues(generate)
		return api.Replies.Serve(func(w http.ResponseWriter, _ *http.Request) error {
			data, err := document()
			if err == nil {
				reply.WriteBytes(w, http.StatusOK, contentType, data)
			}
			return err
		})
	}

	servicePages := sync.OnceValues(func() (map[string][]byte, error) { return apidoc.ServicePages(Aliases) })
	serveServicePage := func(w http.ResponseWriter, r *http.Request) error {
		pages, err := servicePages()
		page, exists := pages[r.PathValue("service")]
		if !exists {
			return cmp.Or[error](err, decider.Refuse("gateway/not-found"))
		}

		reply.WriteBytes(w, http.StatusOK, "text/html; charset=utf-8", page)
		return nil
	}

	return map[string]http.Handler{
		"/docs/{service}": api.Replies.Serve(serveServicePage),
		"/openapi.json":   cached("application/json", func() ([]byte, error) { return apidoc.OpenAPI(api.Version, Aliases) }),
		"/asyncapi.json":  cached("application/json", func() ([]byte, error) { return apidoc.AsyncAPI(api.Version) }),
		"/contract.binpb": cached("application/protobuf", func() ([]byte, error) { return apidoc.Contract(), nil }),
		"/docs": cached("text/html; charset=utf-8", func() ([]byte, error) {
			return apidoc.Page(api.Version, Aliases)
		}),
		"/docs.css": cached("text/css; charset=utf-8", func() ([]byte, error) { return apidoc.Style(), nil }),
	}
}

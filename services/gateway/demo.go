package gateway

import (
	"context"
	"net/http"

	"tavolo/services/gateway/site"
)

// DemoPath is followed by the secret of a link of the demo.
const DemoPath = "/demo/"

// DemoLink returns the device token and the first page of the invented person whose link has this secret. browserToken
// is the token that the browser has now, or "".
type DemoLink func(ctx context.Context, secret, browserToken string) (token, page string, err error)

func (g *Gateway) openDemoLink(r *site.Request) error {
	reqCtx := r.AccessContext()
	token, page, err := g.options.DemoLink(r.Context(), r.PathValue("secret"), reqCtx.UnverifiedToken)
	if err != nil {
		return err
	}

	reqCtx.SetToken(token)
	http.SetCookie(r.Writer, reqCtx.Cookie)
	http.Redirect(r.Writer, r.Request, page, http.StatusSeeOther)
	return nil
}

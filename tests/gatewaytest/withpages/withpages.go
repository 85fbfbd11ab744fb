// Package withpages gives the gateways of package gatewaytest all pages. A test imports it for that effect alone.
package withpages

import (
	"context"

	"tavolo/services/gateway"
	"tavolo/services/gateway/site"
	"tavolo/tests/gatewaytest"
	"tavolo/web/pages"
	"tavolo/web/pages/questionnaires"
)

func init() {
	gatewaytest.AddPages = func(options *gateway.Options) {
		options.Pages, options.Assets = pages.Routes(options.Documents != nil), pages.Assets()

		options.Uploads.List = func(_ context.Context, file []byte) (string, error) { return questionnaires.ReadList(file) }
		options.Uploads.LimeSurvey = func(_ context.Context, file []byte, choices site.LimeSurveyOptions) (site.LimeSurveyImport, error) {
			return questionnaires.ReadLimeSurvey(file, choices)
		}
	}
}

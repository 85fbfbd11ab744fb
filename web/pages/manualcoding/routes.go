// Package manualcoding serves the pages for manual coding, in the sense of qualitative research. Evaluators judge the role of
// service users in a sample of decisions, and compare their judgements with Tavolo's. Two group members independently
// assign themes to free-text answers, and compare their results. The people service stores the codings.
package manualcoding

import (
	"embed"

	"tavolo/pkg/privacy/audience"
	"tavolo/services/gateway/site"
)

// Routes lists the HTTP routes of this package.
var Routes = []site.Route{
	{Path: "/w/{workspace}/coding", Get: showSample, Post: handleSampleForm},
	{Path: "/v1/workspaces/{workspace}/coding.csv", Kind: site.FileRoute, Get: downloadSample},
	{Path: "/w/{workspace}/q/{questionnaire}/themes/{question}", Get: showThemes, Post: handleThemesForm},
	{Path: "/w/{workspace}/q/{questionnaire}/themes/{question}/texts.txt", Readers: audience.Minutes, Get: downloadTexts},
	{Path: "/w/{workspace}/s/{session}/themes", Get: showThemes, Post: handleThemesForm},
	{Path: "/w/{workspace}/s/{session}/themes/texts.txt", Readers: audience.Minutes, Get: downloadTexts},
}

//go:embed *.html
var templates embed.FS

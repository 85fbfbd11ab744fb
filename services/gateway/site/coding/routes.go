// Package coding serves the pages on which people judge by hand and then compare: evaluators the role of users in a
// sample of decisions, and two members of a group the themes in texts. The people service stores what they enter.
package coding

import (
	"embed"

	"tavolo/services/gateway/site"
)

// Routes are the addresses of this package.
var Routes = []site.Route{
	{Path: "/w/{workspace}/coding", Get: showSample, Post: takeSampleForm},
	{Path: "/v1/workspaces/{workspace}/coding.csv", Kind: site.File, Get: downloadSample},
	{Path: "/w/{workspace}/q/{questionnaire}/themes/{question}", Get: showThemes, Post: takeThemesForm},
	{Path: "/w/{workspace}/q/{questionnaire}/themes/{question}/texts.txt", Get: downloadTexts},
	{Path: "/w/{workspace}/s/{session}/themes", Get: showThemes, Post: takeThemesForm},
	{Path: "/w/{workspace}/s/{session}/themes/texts.txt", Get: downloadTexts},
}

//go:embed *.html
var templates embed.FS

// Package decisions serves the pages about one decision: its overview, the ballot, and the forms that change or
// dispute it. Its Builder also renders the sections about decisions in a meeting's minutes.
//
// Public pages contain no names, and their figures reveal nothing about small groups (see public.go).
package decisions

import (
	"embed"

	"tavolo/services/gateway/site"
)

// Routes lists the pages for reading, changing and voting on a decision.
var Routes = []site.Route{
	// A doubt is posted to the page itself, so that a browser's history has no address that tells of it.
	{Path: "/w/{workspace}/d/{decision}/page", Get: showDecision, Post: recordHappened},
	{Path: "/w/{workspace}/d/{decision}", Get: showDecisionByShortURL, Post: recordHappened},
	{Path: "/w/{workspace}/d/{decision}/why", Get: site.SignedIn(showRoleExplanations)},
	{Path: "/w/{workspace}/d/{decision}/happened", Get: site.SignedIn(showHappened), Post: recordHappened},
	site.FormPageRoute("/w/{workspace}/d/{decision}/change", loadChangeFormPage),
	{Path: "/w/{workspace}/d/{decision}/correct", Get: site.SignedIn(showPastOutcome), Post: savePastOutcome},
	{Path: "/w/{workspace}/d/{decision}/ballot", Get: showBallot, Post: castBallot, RefusePost: showBallotError},
	{Path: "/w/{workspace}/d/{decision}/ballot/recorded", Get: showRecordedBallots},
}

//go:embed *.html
var templates embed.FS

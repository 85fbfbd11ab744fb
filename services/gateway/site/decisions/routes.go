// Package decisions serves the pages about one decision: its overview, the ballot, printed codes for secret votes, and
// the forms that change or dispute it. Its Builder also renders the sections about decisions in a meeting's minutes.
//
// Public pages contain no names, and their figures reveal nothing about small groups (see public.go).
package decisions

import (
	"embed"

	"tavolo/services/gateway/site"
)

// Routes lists the pages for reading, changing and voting on a decision.
var Routes = []site.Route{
	{Path: "/w/{workspace}/d/{decision}/page", Get: showDecision},
	{Path: "/w/{workspace}/d/{decision}", Get: showDecisionByShortURL},
	{Path: "/w/{workspace}/d/{decision}/why", Get: site.SignedIn(showRoleExplanations)},
	{Path: "/w/{workspace}/d/{decision}/happened", Get: site.SignedIn(showHappened), Post: recordHappened},
	site.FormPageRoute("/w/{workspace}/d/{decision}/change", loadChangeFormPage),
	{Path: "/w/{workspace}/d/{decision}/ballot", Get: showBallot, Post: castBallot, RefusePost: showBallotError},
	{Path: "/w/{workspace}/d/{decision}/ballot/recorded", Get: showRecordedBallots},
	{Path: "/w/{workspace}/d/{decision}/codes", Get: redirectFromCodes, Post: issueOrRevokeCodes},
	// This URL is read aloud at meetings, so it exists in both languages.
	{Path: "/vote", Get: showCodeEntry, Post: voteWithCode},
	{Path: "/voto", Get: showCodeEntry, Post: voteWithCode},
}

//go:embed *.html
var templates embed.FS

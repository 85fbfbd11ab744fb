// Package report serves the evaluation of a department or a territory: its tabs except People, Table 3, and its report
// as a printable page and as a file. The views compute the figures, and this package lays them out. It names no
// member, and never adds the roles of several matters together.
package report

import (
	"embed"
	"slices"

	"tavolo/pkg/privacy/audience"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/tabs"
)

//go:embed *.html
var templates embed.FS

const departmentPath = "/w/{workspace}/audit"

// Routes lists the pages and files of this package.
var Routes = slices.Concat(territoryRoutes("/territory"), territoryRoutes("/territory/{list}/{code}"), []site.Route{
	{Path: departmentPath, Get: tabs.Handle(showOverview)},
	{Path: departmentPath + proposalsPage, Get: tabs.Handle(showProposals)},
	{Path: departmentPath + tabs.Decisions, Get: tabs.Handle(showDecisions), Post: tabs.Handle(showDecisions)},
	fileRoute(departmentPath+decisionsFile, tabs.Handle(downloadDecisions)),
	site.FormPageRoute(departmentPath+answerPage, loadAnswerPage),
	{Path: departmentPath + tabs.Groups, Get: tabs.Handle(showGroups)},
	{Path: departmentPath + tabs.Data, Get: tabs.Handle(showDepartmentData)},
	{Path: departmentPath + tabs.Changes, Get: tabs.Handle(showChanges)},
	{Path: table3Path, Get: showTable3},

	{Path: "/w/{workspace}/report", Get: showDepartmentReport},
	fileRoute("/v1/workspaces/{workspace}/report.docx", downloadDepartmentReport("docx")),
	fileRoute("/v1/workspaces/{workspace}/report.odt", downloadDepartmentReport("odt")),
	{Path: "/report", Get: showTerritoryReport},
	fileRoute("/v1/report.docx", downloadTerritoryReport("docx")),
	fileRoute("/v1/report.odt", downloadTerritoryReport("odt")),
})

func territoryRoutes(path string) []site.Route {
	return []site.Route{
		{Path: path, Get: tabs.Handle(showTerritoryOverview)},
		{Path: path + tabs.Decisions, Get: tabs.Handle(showDecisions), Post: tabs.Handle(showDecisions)},
		fileRoute(path+departmentsFile, tabs.Handle(downloadDepartments)),
		fileRoute(path+decisionsFile, tabs.Handle(downloadDecisions)),
		{Path: path + tabs.Data, Get: tabs.Handle(showTerritoryData), Post: tabs.Handle(inviteEvaluator)},
	}
}

func fileRoute(path string, get site.Handler) site.Route {
	return site.Route{Path: path, Kind: site.FileRoute, Readers: audience.ReportData, Get: get}
}

// Package jointdocument serves the pages for joint documents, which a group writes together passage by passage (see
// docs/rules/joint-documents.md). It covers drafts, revision histories, published versions with their endorsements, and
// downloads. It also serves the pages for a group's organisations and delegates, and for the working groups of a
// plenary meeting.
package jointdocument

import "tavolo/services/gateway/site"

// downloadURLPattern is the URL pattern of a joint document's download, without the file extension.
const downloadURLPattern = "/v1/workspaces/{workspace}/jointdocuments/{jointdocument}/text."

// Routes lists the HTTP routes of the pages on joint documents, organisations and working groups.
var Routes = []site.Route{
	site.FormPageRoute("/w/{workspace}/i/{initiative}/texts", loadListFormPage),
	site.FormPageRoute("/w/{workspace}/t/{jointdocument}", loadDraftFormPage),
	site.FormPageRoute("/w/{workspace}/t/{jointdocument}/passages/{passage}", loadPassageFormPage),
	site.FormPageRoute("/w/{workspace}/t/{jointdocument}/passages/{passage}/history", loadHistoryFormPage),
	{Path: downloadURLPattern + "docx", Kind: site.FileRoute, Get: downloadAs("docx")},
	{Path: downloadURLPattern + "odt", Kind: site.FileRoute, Get: downloadAs("odt")},
	site.FormPageRoute("/w/{workspace}/t/{jointdocument}/{version}", loadVersionFormPage),
	organisationsRoute(),
	site.FormPageRoute("/w/{workspace}/s/{session}/groups", loadWorkingGroupsFormPage),
}

func organisationsRoute() site.Route {
	route := site.FormPageRoute("/w/{workspace}/i/{initiative}/organisations", loadOrganisationFormPage)
	route.Get = site.ListOfMembers(route.Get)
	return route
}

// Package requestanswers serves the pages on which a request gets its answer (docs/rules/requests.md). The management
// answers as a member or through a secret link, all waiting requests at once or one of them.
package requestanswers

import "tavolo/services/gateway/site"

// Routes lists the HTTP routes of this package.
var Routes = []site.Route{
	answerRoute("/w/{workspace}/i/{initiative}/requests", loadAllAsMember),
	answerRoute("/confirm/{workspace}/{initiative}/requests/{link}", loadAllByLink),
	answerRoute("/w/{workspace}/d/{decision}/confirm", loadOneAsMember),
	answerRoute("/confirm/{workspace}/{decision}/{link}", loadOneByLink),
}

package minutes

import (
	"net/url"

	"tavolo/pkg/formats/doc"
)

// missingSidesLinks leads a facilitator to the question, and back to the minutes.
func (b builder) missingSidesLinks() doc.Line {
	missing := b.current().GetMissingSides()
	if missing == 0 || !b.input.Reader.Facilitates || b.groupHasEnded() {
		return nil
	}

	back := url.Values{"back": {b.path("/minutes")}}
	href := doc.InitiativeAddress(b.input.Workspace, b.input.Initiative.GetInitiative().GetId(), "/people/sides")
	return doc.Line{{Text: b.Say("page/sides-missing-ask", "n", missing), Href: href + "?" + back.Encode()}}
}

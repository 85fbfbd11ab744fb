package access

import (
	"tavolo/pkg/domain/decider"
)

// On a shared device, a page can stay open in another tab, or come back with the back button, after a different person
// has signed in. Each page therefore sends the id of its account, so that it cannot act as the new person.

const (
	// headerPageAccount is the HTTP header in which a page sends the id of the account that it was rendered for. The
	// header is optional, because API clients and older versions of the web client do not send it.
	headerPageAccount = "Tavolo-Person"
	// FieldPerson is the form field or query parameter in which a page sends the id of the account that it was rendered
	// for. Forms without JavaScript and links to a person's own data use it.
	FieldPerson = "person"
)

// CheckPageAccount checks that a request comes from a page of the account that is now signed in, which matters on
// shared devices. pageAccount is the account that the page was rendered for. If the two differ, it returns
// account/other-person.
func (rc *RequestContext) CheckPageAccount(pageAccount string) error {
	// A signed-out device passes here, and is left to the method's own authorization.
	if pageAccount == "" || rc.Account == "" || pageAccount == rc.Account {
		return nil
	}
	return decider.Refuse("account/other-person")
}

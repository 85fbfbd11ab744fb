package forms

import (
	"net/url"
	"strings"
	"testing"
)

func TestFieldsThatKeepADraft(t *testing.T) {
	t.Parallel()

	address := &url.URL{Path: "/propose"}
	for field, want := range map[string]struct{ ofMember, ofVisitor bool }{
		`<textarea name="a"></textarea>`:               {true, true},
		`<textarea name="a" data-no-draft></textarea>`: {false, false},
		`<textarea name="a" readonly></textarea>`:      {false, false},
		`<input name="a" type="text">`:                 {true, false},
		`<input name="a" autocomplete="off">`:          {false, false},
		`<input name="a" type="search">`:               {false, false},
		`<input name="a" type="password">`:             {false, false},
	} {
		for account, want := range map[string]bool{"ada": want.ofMember, "": want.ofVisitor} {
			opts := RewriteOptions{Lang: "en", RequestURL: address, PageURL: address, Drafts: Drafts{Account: account}}
			page := RewriteForms([]byte(`<body><form method="post">`+field+`</form></body>`), opts)
			if got := strings.Contains(string(page), "data-draft="); got != want {
				t.Errorf("%s of account %q has a draft: got %t, want %t", field, account, got, want)
			}
		}
	}
}

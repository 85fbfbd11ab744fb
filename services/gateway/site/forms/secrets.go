package forms

// A template marks a form with data-secret if its answers must not reach the device's disk. A browser writes there what
// it needs to restore a tab: the state of the fields, and the body of the request that led to the page.

// passwordField makes Chromium leave a request's body out of its files. With JavaScript, web/client/src/pagesecrets.ts sends
// the form without a navigation.
const passwordField = `<noscript hidden><input type="password" value="-" disabled hidden></noscript>`

// protectSecretForms also gives data-secret the text that the script shows while an answer waits.
func (m *markup) protectSecretForms(opts RewriteOptions) {
	for _, form := range m.forms {
		if form.isSecret() {
			form.setAttr("autocomplete", "off")
			form.setAttr("data-secret", opts.Lang.Say("page/unsent")+". "+opts.Lang.Say("page/keep-open"))
			form.htmlAfter += passwordField
		}
	}
}

func (f *markupForm) isSecret() bool { return f.hasAttr("data-secret") }

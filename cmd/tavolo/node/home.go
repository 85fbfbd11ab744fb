package node

import (
	"fmt"

	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/ops/outgoing"
)

// CheckAddress holds everything outgoing if the data folder is a test copy, or belongs to another address, because it
// may then be one. confirmedURL is the value of --confirm-address.
func (o *Options) CheckAddress(t *terminal.Terminal, confirmedURL string) {
	address := monitor.Address(o.PublicURL)
	if confirmedURL != "" && monitor.Address(confirmedURL) != address {
		t.Warn("cli/serve-confirm-address-ignored", "value", confirmedURL, "address", address)
	}

	o.home = monitor.NextHome(monitor.ReadHome(o.Dir), o.PublicURL, confirmedURL)
	o.Hold = outgoing.Hold(o.home != address || monitor.IsTestCopy(o.Dir))
	if o.Mail != nil {
		o.Mail.Hold = o.Hold
	}
	if o.Hold {
		_, _ = fmt.Fprintln(t.Err, terminal.Explain(monitor.HoldWarning(o.Dir, o.PublicURL)))
	}
}

// saveHome stores what CheckAddress decided. On a full disk the next start decides the same from the settings.
func (o Options) saveHome() {
	if o.home == "" {
		return
	}
	if err := monitor.WriteHome(o.Dir, o.home); err != nil {
		o.Logger.Warn("serve: failed to save the address of this installation", "error", err)
	}
}

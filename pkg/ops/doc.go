// Package ops groups what keeps a running server safe and observed. Health checks, metrics and the guards on outgoing
// requests belong here.
package ops

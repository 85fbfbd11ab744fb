// Package examples has the minutes of a small invented group, as its secretary would write them. `tavolo serve
// --demo` records them, and the README audits them.
package examples

import "embed"

// Minutes are the files, in the order in which the group met.
//
//go:embed *.yaml
var Minutes embed.FS

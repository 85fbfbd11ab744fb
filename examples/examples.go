// Package examples has the minutes of a small invented group, as its secretary would write them. `tavolo serve
// --demo` records them. The folders projection and association have programs that read the log and a feed.
package examples

import "embed"

// Minutes are the files, in the order in which the group met.
//
//go:embed *.yaml
var Minutes embed.FS

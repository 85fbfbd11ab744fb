// Package figures groups what is counted for evaluators: each person's part, the paths of agenda items, and the signed
// files of other servers. Its own functions say which version of the rules a citation follows.
package figures

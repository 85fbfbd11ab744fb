// Package apipath has the HTTP path of each method of the API. Package apiv1connect has the same constants, but its
// clients take half a minute to compile.
package apipath

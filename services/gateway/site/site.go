// Package site serves pages that need no JavaScript, their forms, and the page of a session with its first responses.
// Package pages renders them; their queries run with the rights of the reader.
package site

import (
	"net/http"

	"github.com/nats-io/nats.go"

	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Config is what the pages need from the gateway.
type Config struct {
	Conn    *nats.Conn
	Limits  edge.Limits
	Replies *reply.Replies
	Guard   *access.Guard
	Edge    *edge.Edge
	API     *rpc.API
	Files   *files.Files
	// Style is the address of the style sheet; "" for none.
	Style string
	// ReadersURL is the NATS address for feed readers; "" for none.
	ReadersURL string
	// Web serves the client.
	Web http.HandlerFunc
}

// Site serves pages.
type Site struct {
	Config
	paperKey []byte // key from which the codes on paper ballots are derived
}

// New returns the pages.
func New(c Config) *Site {
	return &Site{Config: c, paperKey: []byte(access.NewSecret(access.TokenBytes))}
}

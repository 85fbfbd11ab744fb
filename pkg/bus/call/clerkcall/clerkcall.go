// Package clerkcall declares the one request to the clerk, which otherwise acts only on timers.
package clerkcall

import (
	"google.golang.org/protobuf/types/known/emptypb"

	"tavolo/pkg/bus/call"
)

// Service describes the NATS API of the clerk.
var Service = &call.Service{Prefix: "clerk", Unreadable: "query/unreadable"}

// Ping shows that a clerk is running.
var Ping = call.Declare[*emptypb.Empty, *emptypb.Empty](Service, "ping")

// Package transport groups what carries messages: the requests between services, each declared once, the router of
// their handlers, and the hold on everything that leaves a test system.
package transport

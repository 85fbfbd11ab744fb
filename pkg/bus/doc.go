// Package bus connects the services of Tavolo over NATS. The NATS server is either embedded in the program (package
// natsserver) or external, with the same subjects, users and permissions in both modes.
//
//	service ──Call─────► cmd.<workspace>, query.<name>, people.<name> ──Serve──► service
//	views   ──publish──► changed.<workspace>.<topic>       ──► gateway
//	people  ──publish──► left.<device>                     ──► gateway
//	herald  ──publish──► feed.<subscription>.>             ──► external feed readers (readers.go)
//	ledger  ──publish──► log.<workspace>.<aggregate>.<id>  ──► stream LOG_<workspace> (package eventlog)
//
// Each service has its own NATS user, and grants.go lists the subjects that each user may publish and subscribe to. A
// service can do only what its grant allows (INV-26).
//
// The packages eventlog and clerk define the streams and the contents of their messages.
//
// The declarations of all requests between services belong in the folder call, and their handlers in the services.
package bus

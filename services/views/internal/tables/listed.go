package tables

// The values of the state column for sessions in the "listed" table, which feeds the paged lists.
const (
	SessionPrepared  = "prepared"
	SessionUndated   = "undated" // planned, but without a date; lists sort it by when it was created
	SessionOpen      = "open"
	SessionClosed    = "closed"
	SessionCalledOff = "called_off"
)

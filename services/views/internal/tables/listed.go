package tables

// The values of the state column for sessions in the "listed" table, which feeds the paged lists.
const (
	SessionPrepared  = "prepared"
	SessionUndated   = "undated" // prepared, without a date; its row has the time of its preparation
	SessionOpen      = "open"
	SessionClosed    = "closed"
	SessionCalledOff = "called_off"
)

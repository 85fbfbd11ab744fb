package query

// NoSeats, as the SeatOf of GetSession, asks for no attendance list, whose names are most of the cost. Only services can
// send it, because the gateway ignores the SeatOf of a client.
const NoSeats = "-"

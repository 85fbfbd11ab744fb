package views

import (
	"context"
	"log/slog"

	"tavolo/pkg/bus"
	"tavolo/pkg/storage/sqlq"
)

// QueryLogMessage is the message of the debug log line for each query. The line has these attributes: "query" is the
// query's subject, "correlation" is the id of the request, "rows" is the number of rows read, and "scans" lists the SQL
// statements that scanned a whole table.
const QueryLogMessage = "views: answered query"

// withQueryLog returns the handler unwrapped if debug logging is disabled.
func withQueryLog(logger *slog.Logger, endpoint bus.Endpoint) bus.Handler {
	if !logger.Enabled(context.Background(), slog.LevelDebug) {
		return endpoint.Handler
	}

	return func(ctx context.Context, data []byte) ([]byte, error) {
		var reads sqlq.Reads
		countingCtx := sqlq.CountReads(ctx, &reads)
		response, err := endpoint.Handler(countingCtx, data)

		rowCount, scanningStatements := reads.Totals()
		logger.Debug(QueryLogMessage, "query", endpoint.Method.Subject, "correlation", bus.Correlation(ctx),
			"rows", rowCount, "scans", scanningStatements)
		return response, err
	}
}

package health

import (
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// durationBuckets, in seconds, reach from a cached answer to the timeout between services.
var durationBuckets = []float64{0.005, 0.025, 0.1, 0.5, 2.5, 10}

// Requests counts a gateway's requests since its start. It is safe for concurrent use.
type Requests struct {
	all, errors *prometheus.CounterVec
	durations   *prometheus.HistogramVec
}

// NewRequests returns counters at zero.
func NewRequests() *Requests {
	return &Requests{
		all: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "tavolo_requests_total", Help: "Number of requests, by method of the API or pattern of the route.",
		}, []string{"method"}),
		errors: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "tavolo_request_errors_total", Help: "Number of refusals (status 4xx) and failures (5xx).",
		}, []string{"method", "status"}),
		durations: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "tavolo_request_duration_seconds", Help: "Time until the response was written, except for sockets and streams.",
			Buckets: durationBuckets,
		}, []string{"method"}),
	}
}

// Count adds a request. method must come from the routing table and never from the request, because it becomes a label.
func (r *Requests) Count(method string, status int, took time.Duration) {
	r.all.WithLabelValues(method).Inc()
	if status >= http.StatusBadRequest {
		r.errors.WithLabelValues(method, strconv.Itoa(status)).Inc()
	}
	if status != http.StatusSwitchingProtocols {
		r.durations.WithLabelValues(method).Observe(took.Seconds())
	}
}

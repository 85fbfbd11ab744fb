package health

import (
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// metric is a Prometheus gauge that is computed from a State. These have no labels, because labels could reveal ids.
type metric struct {
	name, help string
	// value returns the gauge's value. If ok is false, the metric is omitted.
	value func(State) (v float64, ok bool)
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

// unixSeconds returns 0 for the zero time, so that monitoring treats "never" as very old.
func unixSeconds(t time.Time) float64 {
	if t.IsZero() {
		return 0
	}
	return float64(t.Unix())
}

// metrics are the gauges that the /metrics endpoint serves.
var metrics = []metric{
	{"tavolo_todo", "Number of checks on /status that need the operator's attention.",
		func(s State) (float64, bool) { return float64(len(s.Todo())), true }},
	{"tavolo_recording", "1 if commands can be stored in the event log.",
		func(s State) (float64, bool) { return oneIf(s.Refused == nil), true }},
	{"tavolo_disk_free_bytes", "Free space on the disk that holds the event log.",
		func(s State) (float64, bool) { return float64(s.Disk.Free), s.Disk.Whole > 0 }},
	{"tavolo_disk_size_bytes", "Total size of the disk that holds the event log.",
		func(s State) (float64, bool) { return float64(s.Disk.Whole), s.Disk.Whole > 0 }},
	{"tavolo_disk_lasts_seconds",
		"Estimated time until the disk is full. Absent if free space is not shrinking or there is too little history.",
		func(s State) (float64, bool) { return s.Disk.Lasts.Seconds(), s.Disk.Lasts > 0 }},
	{"tavolo_clock_behind_seconds", "How far the system clock lags behind the latest recorded event.",
		func(s State) (float64, bool) { return s.ClockBehind.Seconds(), true }},
	{"tavolo_views_behind_seconds", "Age of the oldest view that has not caught up with the event log.",
		func(s State) (float64, bool) { return s.ViewsBehind.Seconds(), true }},
	{"tavolo_backup_timestamp_seconds", "Time of the last successful tavolo backup, or 0 if there was none.",
		func(s State) (float64, bool) { return unixSeconds(s.Backup), true }},
	{"tavolo_restore_drill_timestamp_seconds", "Time of the last successful tavolo restore --drill, or 0.",
		func(s State) (float64, bool) { return unixSeconds(s.Drill), true }},
	{"tavolo_pages_used_ratio", "Number of open pages divided by the limit (--max-pages).",
		func(s State) (float64, bool) { return s.Pages, true }},
	{"tavolo_mail_failing",
		"1 if e-mail fails, or the server rejects a queued one or all recipients. Absent if no mail server is configured.",
		func(s State) (float64, bool) { return oneIf(s.Mail.Failing()), s.Mail.Set }},
	{"tavolo_push_failing",
		"1 if the last push notification failed or a push service rejects a queued one. Absent if none was sent.",
		func(s State) (float64, bool) {
			return oneIf(s.Push.Failing()), s.Push.Failing() || !s.Push.Sent.IsZero()
		}},
	{"tavolo_certificate_expires_timestamp_seconds",
		"Expiry time of the TLS certificate that Tavolo serves. Absent if it serves none.",
		func(s State) (float64, bool) { return unixSeconds(s.Certificate), !s.Certificate.IsZero() }},
	{"tavolo_witness_broken",
		"Number of other departments' logs that contradict the checkpoints stored here. Absent if none are stored.",
		func(s State) (float64, bool) { return float64(s.Witness.Broken), s.Witness.Kept > 0 }},
}

// failingCheck has only labels that are constants of the program, and none of a message's arguments.
var failingCheck = prometheus.NewDesc("tavolo_check_failing",
	"Number of problems on /status, by check and by code of the message. Absent while a check passes.",
	[]string{"check", "code"}, nil)

// stateCollector is a prometheus.Collector that gets a fresh State for each scrape.
type stateCollector struct {
	state func() State
	descs []*prometheus.Desc // parallel to metrics
}

func (c *stateCollector) Describe(ch chan<- *prometheus.Desc) {
	ch <- failingCheck
	for _, d := range c.descs {
		ch <- d
	}
}

func (c *stateCollector) Collect(ch chan<- prometheus.Metric) {
	state := c.state()
	for i, metric := range metrics {
		if value, ok := metric.value(state); ok {
			ch <- prometheus.MustNewConstMetric(c.descs[i], prometheus.GaugeValue, value)
		}
	}

	problems := map[[2]string]float64{}
	for _, problem := range state.Todo() {
		problems[[2]string{problem.Of, problem.Says.Code}]++
	}
	for labels, count := range problems {
		ch <- prometheus.MustNewConstMetric(failingCheck, prometheus.GaugeValue, count, labels[:]...)
	}
}

// Metrics returns an HTTP handler that serves the server's health, the counted requests and the process's own metrics
// in the Prometheus text format. It calls state for each request.
func (r *Requests) Metrics(state func() State) http.Handler {
	collector := &stateCollector{state: state}
	for _, metric := range metrics {
		collector.descs = append(collector.descs, prometheus.NewDesc(metric.name, metric.help, nil, nil))
	}

	registry := prometheus.NewRegistry()
	registry.MustRegister(collector, collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	registry.MustRegister(r.all, r.errors, r.durations)
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{DisableCompression: true}) // the reverse proxy compresses
}

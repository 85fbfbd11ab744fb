package upkeep

import (
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// metric defines a metric of a State. Metrics have no labels, because labels could reveal ids.
type metric struct {
	name, help string
	// value returns the value; ok is false if there is none.
	value func(State) (v float64, ok bool)
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

// unixSeconds returns a time in Unix seconds, or 0 for never, so that an alert on its age fires.
func unixSeconds(t time.Time) float64 {
	if t.IsZero() {
		return 0
	}
	return float64(t.Unix())
}

var metrics = []metric{
	{"tavolo_todo", "How many things on /status need somebody.",
		func(s State) (float64, bool) { return float64(len(s.Todo())), true }},
	{"tavolo_recording", "1 when what people do is recorded.",
		func(s State) (float64, bool) { return oneIf(s.Refused == nil), true }},
	{"tavolo_disk_free_bytes", "Room for the record.",
		func(s State) (float64, bool) { return float64(s.Disk.Free), s.Disk.Whole > 0 }},
	{"tavolo_disk_size_bytes", "Size of that disk.",
		func(s State) (float64, bool) { return float64(s.Disk.Whole), s.Disk.Whole > 0 }},
	{"tavolo_disk_lasts_seconds",
		"How long it lasts at the pace of the last weeks. Absent: it does not get less, or was not looked at for " +
			"long enough.",
		func(s State) (float64, bool) { return s.Disk.Lasts.Seconds(), s.Disk.Lasts > 0 }},
	{"tavolo_clock_behind_seconds", "By how much the clock is behind the record.",
		func(s State) (float64, bool) { return s.ClockBehind.Seconds(), true }},
	{"tavolo_views_behind_seconds", "How old the oldest page is that does not show everything recorded.",
		func(s State) (float64, bool) { return s.ViewsBehind.Seconds(), true }},
	{"tavolo_backup_timestamp_seconds", "When tavolo backup last ended well. 0: never.",
		func(s State) (float64, bool) { return unixSeconds(s.Backup), true }},
	{"tavolo_restore_drill_timestamp_seconds", "When tavolo restore --drill last ended well. 0: never.",
		func(s State) (float64, bool) { return unixSeconds(s.Drill), true }},
	{"tavolo_pages_used_ratio", "Share of the pages that can be open at once (--max-pages).",
		func(s State) (float64, bool) { return s.Pages, true }},
	{"tavolo_mail_failing",
		"1 when the last letter could not go out, or a server refuses one. Absent: no mail server is set.",
		func(s State) (float64, bool) { return oneIf(s.Mail.Failing()), s.Mail.Set }},
	{"tavolo_push_failing",
		"1 when the last browser notice could not go out, or a push service refuses one. Absent: none was sent.",
		func(s State) (float64, bool) {
			return oneIf(s.Push.Failing()), s.Push.Failing() || !s.Push.Sent.IsZero()
		}},
	{"tavolo_certificate_expires_timestamp_seconds",
		"When the certificate ends that Tavolo shows. Absent: it shows none.",
		func(s State) (float64, bool) { return unixSeconds(s.Certificate), !s.Certificate.IsZero() }},
	{"tavolo_standby_complete",
		"1 when the second machine has a copy of everything. Absent: the services have no standby.",
		func(s State) (float64, bool) { return oneIf(s.Standby.Complete), s.Standby.Set }},
	{"tavolo_witness_broken", "Records of others that do not continue what is kept of them here. Absent: none are kept.",
		func(s State) (float64, bool) { return float64(s.Witness.Broken), s.Witness.Kept > 0 }},
}

// stateCollector collects a State once per scrape.
type stateCollector struct {
	state func() State
	descs []*prometheus.Desc // parallel to metrics
}

func (c *stateCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range c.descs {
		ch <- d
	}
}

func (c *stateCollector) Collect(ch chan<- prometheus.Metric) {
	s := c.state()
	for i, metric := range metrics {
		if v, ok := metric.value(s); ok {
			ch <- prometheus.MustNewConstMetric(c.descs[i], prometheus.GaugeValue, v)
		}
	}
}

// Metrics serves the metrics of a State and of the process in the text format of Prometheus.
func Metrics(state func() State) http.Handler {
	c := &stateCollector{state: state}
	for _, metric := range metrics {
		c.descs = append(c.descs, prometheus.NewDesc(metric.name, metric.help, nil, nil))
	}

	registry := prometheus.NewRegistry()
	registry.MustRegister(c, collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{DisableCompression: true}) // the reverse proxy compresses
}

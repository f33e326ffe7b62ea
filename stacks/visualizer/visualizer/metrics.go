package main

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"
)

// metric is a gauge with all its samples, in Prometheus' text format:
// https://prometheus.io/docs/instrumenting/exposition_formats/
type metric struct {
	name, help string
	samples    []sample
}

type sample struct {
	// labels contains alternating names and values.
	labels []string
	value  float64
}

func (m *metric) add(value int, labels ...string) { m.addFloat(float64(value), labels...) }

func (m *metric) addFloat(value float64, labels ...string) {
	m.samples = append(m.samples, sample{labels: labels, value: value})
}

// addTime adds a time as seconds since 1970; 0 for nil.
func (m *metric) addTime(moment *time.Time, labels ...string) {
	if moment == nil {
		m.add(0, labels...)
		return
	}
	m.addFloat(float64(moment.Unix()), labels...)
}

func (m metric) isEmpty() bool { return len(m.samples) == 0 }

var nodeStates = []string{"ready", "down", "disconnected", "unknown"}

// Metrics returns all metrics. While the swarm can't be read, those about its state are omitted: old values would make
// it look healthy.
func (s *Snapshot) Metrics() []metric {
	lastRead := metric{
		name: "swarm_last_read_timestamp_seconds",
		help: "When the swarm was last read without an error, in seconds since 1970; 0 if never.",
	}
	if s.ReadAt.IsZero() {
		lastRead.add(0)
	} else {
		lastRead.addFloat(float64(s.ReadAt.UnixMilli()) / 1000)
	}
	metrics := []metric{lastRead, s.alarmMetric()}
	if s.State == nil || s.StaleSince != nil {
		return metrics
	}
	return slices.Concat(metrics, s.State.nodeMetrics(), s.State.serviceMetrics(), s.State.reportMetrics())
}

// alarmMetric returns the number of alarms of each kind. Kinds without alarms have the value 0, so that alerting rules
// always have a value to compare.
func (s *Snapshot) alarmMetric() metric {
	alarms := metric{name: "swarm_alarms", help: "Current alarms by kind; /alarms lists them."}
	counts := map[string]int{}
	for _, alarm := range s.Alarms() {
		counts[alarm.Kind]++
	}
	for _, kinds := range [][]string{stateAlarms, problemAlarms} {
		for _, kind := range kinds {
			alarms.add(counts[kind], "kind", kind)
		}
	}
	return alarms
}

func (s *State) nodeMetrics() []metric {
	nodes := metric{name: "swarm_nodes", help: "Nodes by role and state."}
	counts := map[[2]string]int{}
	for _, node := range s.Nodes {
		counts[[2]string{node.Role, node.State}]++
	}
	for _, role := range []string{"manager", "worker"} {
		for _, state := range nodeStates {
			nodes.add(counts[[2]string{role, state}], "role", role, "state", state)
		}
	}
	managers := metric{name: "swarm_managers", help: "Managers, reachable or not."}
	reachable := metric{name: "swarm_managers_reachable", help: "Managers that are reachable for the other managers."}
	quorum := metric{name: "swarm_managers_quorum", help: "How many managers have to be reachable for a quorum."}
	managers.add(s.Summary.Managers.Total)
	reachable.add(s.Summary.Managers.Reachable)
	quorum.add(s.Summary.Managers.Needed)
	return []metric{nodes, managers, reachable, quorum}
}

func (s *State) serviceMetrics() []metric {
	desired := metric{name: "swarm_service_tasks_desired", help: "How many tasks a service should run; without jobs."}
	running := metric{
		name: "swarm_service_tasks_running",
		help: "Running tasks of a service, without those on nodes that are down.",
	}
	for _, service := range s.Services {
		if service.job() {
			continue
		}
		labels := []string{"service", service.Name, "stack", service.Stack}
		desired.add(service.Desired, labels...)
		running.add(service.Running, labels...)
	}
	return []metric{desired, running}
}

// reportMetrics has what the nodes have found themselves; nothing if they send no reports.
func (s *State) reportMetrics() []metric {
	size := metric{name: "swarm_node_disk_size_bytes", help: "Size of a node's disk."}
	free := metric{name: "swarm_node_disk_free_bytes", help: "Free room on a node's disk."}
	certificate := metric{
		name: "swarm_node_certificate_end_timestamp_seconds",
		help: "When a node's certificate ends, in seconds since 1970. Swarm renews it long before.",
	}
	backup := metric{
		name: "swarm_node_backup_timestamp_seconds",
		help: "When a node's last backup ended, in seconds since 1970; 0 if there was none.",
	}
	failures := metric{name: "swarm_node_backup_failures", help: "Volumes and folders that the last backup couldn't save."}
	for _, node := range s.Nodes {
		if node.report == nil {
			continue
		}
		for _, disk := range node.report.Disks {
			size.addFloat(float64(disk.Size), "node", node.Name, "path", disk.Path)
			free.addFloat(float64(disk.Free), "node", node.Name, "path", disk.Path)
		}
		if own := node.report.Certificate; own != nil {
			certificate.addTime(&own.Until, "node", node.Name)
		}
		if last := node.report.Backup; last != nil {
			backup.addTime(last.Finished, "node", node.Name)
			failures.add(last.Failures, "node", node.Name)
		}
	}
	return slices.DeleteFunc([]metric{size, free, certificate, backup, failures}, metric.isEmpty)
}

func serveMetrics(w http.ResponseWriter, snapshot *Snapshot) {
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	for _, metric := range snapshot.Metrics() {
		writeMetric(w, metric)
	}
}

func writeMetric(w io.Writer, metric metric) {
	fmt.Fprintf(w, "# HELP %s %s\n# TYPE %s gauge\n", metric.name, metric.help, metric.name)
	for _, sample := range metric.samples {
		labels := []string{}
		for i := 0; i < len(sample.labels); i += 2 {
			labels = append(labels, fmt.Sprintf(`%s="%s"`, sample.labels[i], escapeLabel.Replace(sample.labels[i+1])))
		}
		name := metric.name
		if len(labels) > 0 {
			name += "{" + strings.Join(labels, ",") + "}"
		}
		fmt.Fprintf(w, "%s %v\n", name, sample.value)
	}
}

var escapeLabel = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

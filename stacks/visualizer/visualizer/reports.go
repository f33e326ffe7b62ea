package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"sync"
	"time"
)

const (
	// DefaultReportInterval is short compared to the time in which a disk fills.
	DefaultReportInterval = time.Minute
	reportTimeout         = 5 * time.Second
	maxReport             = 1 << 20
	// connectionsAtOnce limits the open connections in large swarms.
	connectionsAtOnce = 32
)

// Reports asks the nodes for their reports, and keeps the last one of each: a node that doesn't answer for a moment has
// the same problems as before.
type Reports struct {
	// Address is host:port. The host's name has an address for each node, like `tasks.node-report` in swarm's DNS.
	Address  string
	Interval time.Duration

	mu   sync.Mutex
	last map[string]NodeReport
}

// Run asks regularly until ctx is cancelled. Without an address, it returns at once.
func (r *Reports) Run(ctx context.Context) {
	for r.Address != "" && ctx.Err() == nil {
		r.Refresh(ctx)
		wait := r.Interval
		if len(r.Last()) == 0 {
			// The containers on the nodes start at the same time as the visualizer.
			wait = min(wait, reportTimeout)
		}
		pause(ctx, wait)
	}
}

// Last returns the last reports by node id.
func (r *Reports) Last() map[string]NodeReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.last)
}

// Refresh asks all nodes once.
func (r *Reports) Refresh(ctx context.Context) {
	host, port, err := net.SplitHostPort(r.Address)
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 2*reportTimeout)
	defer cancel()
	addresses, err := net.DefaultResolver.LookupHost(ctx, host)
	if err != nil {
		return // no such service yet, or none of its tasks runs
	}
	askAll(addresses, func(address string) {
		if report, err := fetchReport(ctx, net.JoinHostPort(address, port)); err == nil {
			r.keep(report)
		}
	})
}

// askAll calls ask for each item, several at a time, and waits for all.
func askAll[T any](items []T, ask func(T)) {
	places := make(chan struct{}, connectionsAtOnce)
	var all sync.WaitGroup
	for _, item := range items {
		all.Go(func() {
			places <- struct{}{}
			defer func() { <-places }()
			ask(item)
		})
	}
	all.Wait()
}

func (r *Reports) keep(report NodeReport) {
	r.mu.Lock()
	defer r.mu.Unlock()
	full := map[string]bool{}
	for _, disk := range r.last[report.NodeID].Disks {
		full[disk.Path] = disk.Full
	}
	for i := range report.Disks {
		disk := &report.Disks[i]
		disk.markFull(full[disk.Path])
	}
	if r.last == nil {
		r.last = map[string]NodeReport{}
	}
	r.last[report.NodeID] = report
}

// addReports adds what the nodes have found themselves.
func (s *State) addReports(reports map[string]NodeReport, now time.Time) {
	for i := range s.Nodes {
		if report, found := reports[s.Nodes[i].ID]; found {
			s.Nodes[i].report = &report
			s.Nodes[i].Problems = report.Problems(now)
		}
	}
}

// reportClient uses no proxy: the nodes are in the same overlay network.
var reportClient = &http.Client{Timeout: reportTimeout, Transport: &http.Transport{DisableKeepAlives: true}}

func fetchReport(ctx context.Context, address string) (NodeReport, error) {
	var report NodeReport
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/report", nil)
	if err != nil {
		return report, err
	}
	response, err := reportClient.Do(request)
	if err != nil {
		return report, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return report, fmt.Errorf("status %d", response.StatusCode)
	}
	return report, json.NewDecoder(io.LimitReader(response.Body, maxReport)).Decode(&report)
}

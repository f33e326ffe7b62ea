package main

import (
	"bufio"
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"
)

// browser reads the stream of snapshots, as an open page does.
type browser struct {
	t         *testing.T
	snapshots chan Snapshot
	raw       chan string
	leave     context.CancelFunc
}

func openBrowser(t *testing.T, url string) *browser {
	t.Helper()
	ctx, leave := context.WithCancel(context.Background())
	t.Cleanup(leave)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/events", nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	b := &browser{t: t, snapshots: make(chan Snapshot, 100), raw: make(chan string, 100), leave: leave}
	go func() {
		defer response.Body.Close()
		lines := bufio.NewScanner(response.Body)
		lines.Buffer(nil, 1<<20)
		event := ""
		for lines.Scan() {
			if name, ok := strings.CutPrefix(lines.Text(), "event: "); ok {
				event = name
			}
			data, ok := strings.CutPrefix(lines.Text(), "data: ")
			var snapshot Snapshot
			if ok && event == "state" && json.Unmarshal([]byte(data), &snapshot) == nil {
				b.raw <- data
				b.snapshots <- snapshot
			}
		}
	}()
	return b
}

func (b *browser) next() Snapshot {
	b.t.Helper()
	select {
	case snapshot := <-b.snapshots:
		return snapshot
	case <-time.After(5 * time.Second):
		b.t.Fatal("no snapshot within 5 s")
		return Snapshot{}
	}
}

// until waits for a snapshot for which wanted returns true.
func (b *browser) until(what string, wanted func(Snapshot) bool) Snapshot {
	b.t.Helper()
	deadline := time.After(5 * time.Second)
	for {
		select {
		case snapshot := <-b.snapshots:
			if wanted(snapshot) {
				return snapshot
			}
		case <-deadline:
			b.t.Fatalf("not within 5 s: %s", what)
		}
	}
}

// expectNone fails the test if a snapshot arrives.
func (b *browser) expectNone(during time.Duration) {
	b.t.Helper()
	select {
	case <-b.snapshots:
		b.t.Fatal("a snapshot was sent although nothing had changed")
	case <-time.After(during):
	}
}

func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(5 * time.Second); !condition(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("not within 5 s: %s", what)
		}
	}
}

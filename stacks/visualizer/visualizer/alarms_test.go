package main

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestAlarms(t *testing.T) {
	engine := newFakeEngine(t)
	url := serveVisualizer(t, engine)
	expect := func(status int, lines ...string) {
		t.Helper()
		time.Sleep(testIntervals.Minimum)
		response, body := get(t, url+"/alarms")
		if response.StatusCode != status {
			t.Errorf("got %s: %s", response.Status, body)
		}
		for _, line := range lines {
			if !strings.Contains(body, line+"\n") {
				t.Errorf("%q is missing from:\n%s", line, body)
			}
		}
	}
	expect(http.StatusOK, "ok")

	engine.change(taskState("failed"))
	expect(http.StatusServiceUnavailable, "service home_httpd: 2 of 3 tasks run")

	engine.change(func(objects map[string]any) {
		node := objects["nodes"].([]any)[0].(map[string]any)
		node["Status"] = map[string]any{"State": "down", "Message": "heartbeat failure"}
	})
	expect(http.StatusServiceUnavailable, "is down: heartbeat failure")

	engine.setError(http.StatusServiceUnavailable, "The swarm does not have a leader.")
	expect(http.StatusServiceUnavailable, "The swarm has no quorum: The swarm does not have a leader.")
}

func TestAlarmIfOneMoreFailureWouldLoseQuorum(t *testing.T) {
	for _, test := range []struct {
		total, reachable int
		alarm            bool
	}{{1, 1, false}, {2, 2, false}, {3, 3, false}, {3, 2, true}, {5, 4, false}, {5, 3, true}} {
		state := &State{}
		managers := &state.Summary.Managers
		managers.Total, managers.Reachable, managers.Needed = test.total, test.reachable, test.total/2+1
		if got := len((&Snapshot{State: state}).Alarms()) == 1; got != test.alarm {
			t.Errorf("%d of %d managers reachable: alarm %t, want %t", test.reachable, test.total, got, test.alarm)
		}
	}
}

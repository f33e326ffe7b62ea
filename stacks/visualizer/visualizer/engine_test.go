package main

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
)

func TestErrorsOfTheEngineAreExplained(t *testing.T) {
	for _, test := range []struct {
		name, message, kind, fix string
		status                   int
	}{
		// These messages were recorded from Docker 20.10.
		{"a worker", "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. " +
			"Please run this command on a manager node or promote the current node to a manager.",
			"not-manager", "node.role==manager", 503},
		{"an engine outside of any swarm", "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" " +
			"to connect this node to swarm and try again.", "not-manager", "node.role==manager", 503},
		{"a locked manager", "Swarm is encrypted and needs to be unlocked before it can be used. " +
			"Please use \"docker swarm unlock\" to unlock it.", "locked", "docker swarm unlock", 503},
		{"no leader", "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few " +
			"managers are online. Make sure more than half of the managers are online.", "no-quorum", "more than half", 500},
		{"anything else", "rpc error: code = DeadlineExceeded desc = context deadline exceeded",
			"refused", "dockerd's log", 500},
	} {
		t.Run(test.name, func(t *testing.T) {
			engine := newFakeEngine(t)
			engine.setError(test.status, test.message)
			_, err := NewEngine(engine.socket).Read(context.Background())
			var problem *Problem
			if !errors.As(err, &problem) {
				t.Fatalf("not a problem: %v", err)
			}
			if problem.Kind != test.kind || !strings.Contains(problem.Fix, test.fix) ||
				!strings.Contains(problem.Detail, test.message) {
				t.Errorf("got %+v", problem)
			}
			if got := engine.count("/tasks"); got != 0 {
				t.Errorf("%d further requests after an error", got)
			}
		})
	}
}

func TestProblemsHaveTheFixUnderBothNames(t *testing.T) {
	text, err := json.Marshal(Snapshot{Problem: noQuorum("detail")})
	if err != nil {
		t.Fatal(err)
	}
	var decoded struct{ Problem map[string]string }
	if err := json.Unmarshal(text, &decoded); err != nil {
		t.Fatal(err)
	}
	if problem := decoded.Problem; problem["fix"] == "" || problem["cure"] != problem["fix"] ||
		problem["kind"] != "no-quorum" || problem["detail"] != "detail" {
		t.Errorf("got %s", text)
	}
}

func TestAMissingSocketIsNamed(t *testing.T) {
	_, err := NewEngine("/nowhere/docker.sock").Read(context.Background())
	if err == nil || strings.Count(err.Error(), "/nowhere/docker.sock") != 2 {
		t.Errorf("want the socket in detail and fix, got %v", err)
	}
}

func TestTheAPIVersionFollowsTheEngine(t *testing.T) {
	fake := newFakeEngine(t)
	engine := NewEngine(fake.socket)
	for _, version := range []string{"1.43", "1.52"} {
		fake.setVersion(version)
		if _, err := engine.Read(context.Background()); version == "1.43" && err != nil {
			t.Fatal(err)
		}
	}
	// The first read after an upgrade still uses the old version and fails.
	if _, err := engine.Read(context.Background()); err != nil {
		t.Errorf("the version was not requested again: %v", err)
	}
}

func TestACancelledReadIsNoProblemOfTheEngine(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if _, err := NewEngine(newFakeEngine(t).socket).Read(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// Problem explains why the page can't show the current state of the swarm. The page shows it unchanged.
type Problem struct {
	// Kind is one of engine, not-manager, locked, no-quorum, refused.
	Kind   string    `json:"kind"`
	Title  string    `json:"title"`
	Detail string    `json:"detail"`
	Fix    string    `json:"fix"`
	Since  time.Time `json:"since"`
}

// MarshalJSON adds the fix under its earlier name, `cure`, for other programs that read /state.
func (p Problem) MarshalJSON() ([]byte, error) {
	type fields Problem
	return json.Marshal(struct {
		fields
		Cure string `json:"cure"`
	}{fields(p), p.Fix})
}

func (p *Problem) Error() string {
	return fmt.Sprintf("%s: %s. %s", p.Title, p.Detail, p.Fix)
}

func engineUnreachable(socket string, cause error) *Problem {
	return &Problem{
		Kind:   "engine",
		Title:  "The Docker engine does not answer",
		Detail: cause.Error(),
		Fix: fmt.Sprintf("Check that dockerd runs on the visualizer's machine and that its socket is mounted at %s. "+
			"This page reconnects by itself.", socket),
	}
}

// engineRefused returns the problem for an error of the Engine API. The API has no codes for these errors, so they are
// recognized by their texts, from moby's daemon/cluster/errors.go and swarmkit's raft package.
func engineRefused(path string, status int, message string) *Problem {
	switch {
	case strings.Contains(message, "does not have a leader"):
		return noQuorum(message)
	case strings.Contains(message, "needs to be unlocked"):
		return &Problem{
			Kind:   "locked",
			Title:  "This manager is locked",
			Detail: message,
			Fix:    "Run `docker swarm unlock` on the visualizer's machine.",
		}
	case strings.Contains(message, "not a swarm manager"), strings.Contains(message, "not part of a swarm"):
		return &Problem{
			Kind:   "not-manager",
			Title:  "This engine is not a swarm manager",
			Detail: message,
			Fix:    "Run the visualizer on a manager: constraint `node.role==manager`.",
		}
	default:
		return &Problem{
			Kind:   "refused",
			Title:  "The Docker engine answered with an error",
			Detail: fmt.Sprintf("GET %s: status %d: %s", path, status, message),
			Fix:    "Read dockerd's log on the visualizer's machine. This page tries again by itself.",
		}
	}
}

func noQuorum(detail string) *Problem {
	return &Problem{
		Kind:   "no-quorum",
		Title:  "The swarm has no quorum",
		Detail: detail,
		Fix: "Start the managers that are down: more than half of all managers are needed. Until then, tasks keep " +
			"running, but nothing is moved, restarted or changed.",
	}
}

package main

import (
	"regexp"
	"slices"
	"time"
)

// The rules for crash loops and restarts are those of `status`; see core/swarm/services.
const (
	// loopLength is the number of failures in a row that make a crash loop.
	loopLength = 3
	// loopSpan is the time within which these failures have to be.
	loopSpan = 10 * time.Minute
	// rebootTime is about how long a node takes to restart and report. A task with a shorter life has ended by itself.
	rebootTime = time.Minute
	// scheduleDelay is the restart delay from which it is a schedule, and not a pause after a failure.
	scheduleDelay = time.Minute
)

// powerCut matches the errors that Docker reports after a power cut for the containers that ran.
var powerCut = regexp.MustCompile(`non-zero exit \(255\)|No such container`)

// slot identifies a place in a service that should have one running task: by number, or by node for a global service.
type slot struct {
	number int
	nodeID string
}

// history contains the tasks of one slot that swarm still keeps, the newest first.
type history []Task

// historiesOf groups the tasks of one service by their slots.
func historiesOf(service apiService, tasks []Task, now time.Time) map[slot]history {
	histories := map[slot]history{}
	for _, task := range tasks {
		place := slot{number: task.Slot}
		if isGlobal(service) {
			place = slot{nodeID: task.NodeID}
		}
		histories[place] = append(histories[place], task)
	}
	for _, own := range histories {
		slices.SortFunc(own, newestFirst)
		own.markCrashLoop(updateStartOf(service), now)
	}
	return histories
}

func newestFirst(a, b Task) int {
	if order := b.createdAt.Compare(a.createdAt); order != 0 {
		return order
	}
	if newer(a, b) {
		return -1
	}
	return 1
}

// markCrashLoop gives the phase Starting to a task that runs right after three failures, until it has run twice as long
// as these tasks lived, by their median. Failures from before the service's last update are those of another version.
func (h history) markCrashLoop(updateStart, now time.Time) {
	if h[0].Phase != Running || len(h) <= loopLength {
		return
	}
	earlier := h[1 : 1+loopLength]
	lives := []time.Duration{}
	for _, task := range earlier {
		if task.Phase != Failed || task.endedWithItsNode() || task.createdAt.Before(updateStart) {
			return
		}
		lives = append(lives, task.life)
	}
	slices.Sort(lives)
	if earlier[0].Since.Sub(earlier[loopLength-1].Since) < loopSpan && now.Sub(h[0].Since) < 2*lives[loopLength/2] {
		h[0].Phase = Starting
	}
}

func (t Task) endedWithItsNode() bool { return t.life >= rebootTime && powerCut.MatchString(t.Error) }

func (h history) has(phase Phase) bool {
	return slices.ContainsFunc(h, func(task Task) bool { return task.Phase == phase })
}

// attempts returns the tasks since the last one that got to run, and didn't end by itself. Older failures are overcome.
func (h history) attempts() history {
	for i, task := range h {
		if task.Phase != Pending && task.Phase != Starting && !task.Phase.ended() {
			return h[:i]
		}
	}
	return h
}

// lastEnded returns the newest task that has failed or completed.
func (h history) lastEnded() (task Task, found bool) {
	i := slices.IndexFunc(h, func(task Task) bool { return task.Phase.ended() })
	if i < 0 {
		return Task{}, false
	}
	return h[i], true
}

// hasDoneItsWork returns true if the slot's program has ended without an error, and isn't meant to run now: its restart
// policy only restarts failures, or has a delay that is a schedule.
func (h history) hasDoneItsWork(policy apiRestartPolicy) bool {
	last, _ := h.lastEnded()
	if last.Phase != Complete {
		return false
	}
	if policy.Condition != "" && policy.Condition != "any" {
		return h[0].Phase == Complete
	}
	return policy.Delay >= scheduleDelay && h[0].Desired == "ready" && h[0].Phase != Lost
}

func (h history) unfinished() history {
	return slices.DeleteFunc(slices.Clone(h), func(task Task) bool { return task.Phase == Gone || task.Phase.ended() })
}

// visible returns the tasks that the page shows: all that haven't ended, and the one that ended last, if that was
// recently or no task has run in its place.
func (h history) visible(now time.Time) []Task {
	visible := h.unfinished()
	last, hasEnded := h.lastEnded()
	_, isUnresolved := h.attempts().lastEnded()
	if !hasEnded || now.Sub(last.Since) > recently && (!isUnresolved || h.has(Running)) {
		return visible
	}
	for _, task := range h {
		if task.Phase == last.Phase {
			last.Endings++
		}
	}
	return append(visible, last)
}

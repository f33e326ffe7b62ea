package main

import (
	"slices"
	"time"
)

// AlarmTracker compares consecutive snapshots of the swarm and decides which alarms are sent to receivers. It doesn't
// read the clock: the caller passes the time.
//
// An alarm is sent once it has been active for Grace, and is resolved once it has been inactive for Grace. Shorter
// interruptions don't reset the time for which it was active, so that a task that keeps crashing and restarting also
// causes an alarm.
type AlarmTracker struct {
	Grace time.Duration

	tracked    map[alarmKey]*trackedAlarm
	lastUpdate time.Time
	// hasUpdate is true after the first snapshot, hasState after the first one of a swarm that could be read.
	hasUpdate, hasState bool
}

type alarmKey struct{ kind, id string }

type trackedAlarm struct {
	alarm     Alarm
	since     time.Time
	activeFor time.Duration
	// inactiveSince is zero while the alarm is active.
	inactiveSince time.Time
	sent          bool
	found         bool
}

// AlarmEvent is an alarm that has begun or is resolved.
type AlarmEvent struct {
	Alarm
	Since time.Time `json:"since"`
	// Until is nil while the alarm is active.
	Until *time.Time `json:"until,omitempty"`
	// Found is true if the alarm was already active when the visualizer started. An earlier visualizer may have sent
	// it.
	Found bool `json:"found,omitempty"`
}

// Update returns what is to be sent after a new snapshot: first the resolved alarms, then the new ones.
func (t *AlarmTracker) Update(snapshot *Snapshot, now time.Time) []AlarmEvent {
	unreadable := snapshot.Problem != nil
	first := !t.hasUpdate || (!unreadable && !t.hasState)
	elapsed := now.Sub(t.lastUpdate)
	if t.tracked == nil {
		t.tracked = map[alarmKey]*trackedAlarm{}
	}
	begun, active := []AlarmEvent{}, map[alarmKey]bool{}
	for _, alarm := range snapshot.Alarms() {
		key := alarmKey{alarm.Kind, alarm.id}
		active[key] = true
		one := t.tracked[key]
		switch {
		case one == nil:
			one = &trackedAlarm{since: now, found: first}
			t.tracked[key] = one
		case alarm.progress != one.alarm.progress:
			one.activeFor = 0
		default:
			one.activeFor += elapsed
		}
		one.alarm, one.inactiveSince = alarm, time.Time{}
		if !one.sent && one.activeFor >= t.Grace {
			one.sent = true
			begun = append(begun, AlarmEvent{Alarm: alarm, Since: one.since, Found: one.found})
		}
	}
	resolved := t.resolve(active, unreadable, now)
	t.lastUpdate, t.hasUpdate, t.hasState = now, true, t.hasState || !unreadable
	return append(resolved, begun...)
}

// resolve removes the alarms that have been inactive for long enough, and returns those that were sent. While the swarm
// can't be read, alarms about its nodes and services stay as they are, as their state is unknown.
func (t *AlarmTracker) resolve(active map[alarmKey]bool, unreadable bool, now time.Time) []AlarmEvent {
	resolved := []AlarmEvent{}
	for key, one := range t.tracked {
		if active[key] || (unreadable && slices.Contains(stateAlarms, key.kind)) {
			continue
		}
		if one.inactiveSince.IsZero() {
			one.inactiveSince = now
		}
		if now.Sub(one.inactiveSince) < t.Grace {
			continue
		}
		delete(t.tracked, key)
		if one.sent {
			until := one.inactiveSince
			resolved = append(resolved, AlarmEvent{Alarm: one.alarm, Since: one.since, Until: &until, Found: one.found})
		}
	}
	slices.SortFunc(resolved, func(a, b AlarmEvent) int {
		if naturalLess(a.Text, b.Text, a.id, b.id) {
			return -1
		}
		return 1
	})
	return resolved
}

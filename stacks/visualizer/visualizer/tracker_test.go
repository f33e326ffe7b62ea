package main

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
)

// snapshotOf returns a swarm in which the named services have too few running tasks. web+a means that the service web is
// being updated, and a is its newest task. With the word unreachable, the engine doesn't answer.
func snapshotOf(words []string) *Snapshot {
	snapshot := &Snapshot{State: &State{}}
	for _, word := range words {
		if word == "unreachable" {
			return &Snapshot{Problem: &Problem{Kind: "engine", Title: "unreachable"}}
		}
		name, newest, updating := strings.Cut(word, "+")
		service := Service{ID: name, Name: name, Mode: "replicated", Desired: 1}
		if updating {
			service.Update = "updating"
			snapshot.State.Tasks = append(snapshot.State.Tasks,
				Task{ID: newest, ServiceID: name, Phase: Running, Since: noon})
		}
		snapshot.State.Services = append(snapshot.State.Services, service)
	}
	return snapshot
}

func TestAlarmsAreSentOnceWhenTheyBeginAndOnceWhenTheyAreResolved(t *testing.T) {
	for _, test := range []struct {
		name string
		// snapshots are seconds after noon and the services with an alarm.
		snapshots []string
		sent      []string
	}{
		{"one that stays active", []string{"0", "10 web", "20 web", "69 web", "70 web", "80 web", "200 web"},
			[]string{"70 web since 10"}},
		{"one that is resolved", []string{"0", "10 web", "70 web", "100", "110", "160", "300"},
			[]string{"70 web since 10", "160 web until 100"}},
		{"a task that was replaced within the grace time", []string{"0", "10 web", "30 web", "50", "200"}, nil},
		{"two replacements, each short", []string{"0", "10 web", "30 web", "40", "50 web", "60 web", "70", "200"}, nil},
		{"a task that crashes again and again",
			[]string{"0", "10 web", "30 web", "40", "50 web", "70 web", "80", "90 web", "110 web", "120", "130 web"},
			[]string{"90 web since 10"}},
		{"a rolling update that makes progress", []string{"0", "10 web+a", "60 web+a", "65 web+b", "120 web+b", "121 web+c", "180"},
			nil},
		{"a rolling update that hangs", []string{"0", "10 web+a", "60 web+b", "120 web+b"}, []string{"120 web since 10"}},
		{"one that exists at the start, and one that begins later",
			[]string{"0 web", "10 web db", "60 web db", "70 web db"},
			[]string{"60 web since 0, found", "70 db since 10"}},
		{"an engine that doesn't answer doesn't change other alarms",
			[]string{"0", "10 web", "70 web", "80 unreachable", "140 unreachable", "200 unreachable", "210 web", "270 web"},
			[]string{"70 web since 10", "140 engine since 80", "270 engine until 210"}},
		{"one that is found when an engine answers for the first time",
			[]string{"0 unreachable", "10 web", "70 web"}, []string{"70 web since 10, found"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			tracker := AlarmTracker{Grace: time.Minute}
			var sent []string
			for _, snapshot := range test.snapshots {
				words := strings.Fields(snapshot)
				seconds, err := time.ParseDuration(words[0] + "s")
				if err != nil {
					t.Fatal(err)
				}
				for _, one := range tracker.Update(snapshotOf(words[1:]), noon.Add(seconds)) {
					name := one.Name
					if name == "" {
						name = one.Kind
					}
					line := fmt.Sprintf("%s %s since %.0f", words[0], name, one.Since.Sub(noon).Seconds())
					if one.Until != nil {
						line = fmt.Sprintf("%s %s until %.0f", words[0], name, one.Until.Sub(noon).Seconds())
					} else if one.Found {
						line += ", found"
					}
					sent = append(sent, line)
				}
			}
			if !reflect.DeepEqual(sent, test.sent) {
				t.Errorf("got %q, want %q", sent, test.sent)
			}
		})
	}
}

func TestWithoutGraceTimeAlarmsAreSentAtOnce(t *testing.T) {
	tracker := AlarmTracker{}
	if events := tracker.Update(snapshotOf([]string{"web"}), noon); len(events) != 1 {
		t.Errorf("first snapshot: %v", events)
	}
	if events := tracker.Update(snapshotOf(nil), noon.Add(time.Second)); len(events) != 1 || events[0].Until == nil {
		t.Errorf("after it is resolved: %v", events)
	}
}

package main

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// A scheduled job is a service whose labels have its schedule and the report of its runs; see
// core/swarm/schedules/marks.ts.
const (
	betweenRuns = "node.id==between-runs"
	// lateLimit is how late a run may start.
	lateLimit = 10 * time.Minute
)

// apiScheduleLabels are all empty for a service without a schedule. Times are seconds since 1970.
type apiScheduleLabels struct {
	Schedule  string `json:"pulumi-swarm.schedule"`
	TimeZone  string `json:"pulumi-swarm.schedule.time-zone"`
	Suspended string `json:"pulumi-swarm.schedule.suspended"`
	Due       string `json:"pulumi-swarm.run.due"`
	Result    string `json:"pulumi-swarm.run.result"`
	At        string `json:"pulumi-swarm.run.at"`
	Reason    string `json:"pulumi-swarm.run.reason"`
	Missed    string `json:"pulumi-swarm.run.missed"`
}

// Schedule is when a job runs, and how that has gone.
type Schedule struct {
	Expression string `json:"expression"`
	TimeZone   string `json:"timeZone"`
	// State is one of scheduled, running, complete, failed, missed, suspended.
	State string `json:"state"`
	// Problem stays until a run has completed.
	Problem string `json:"problem,omitempty"`
}

func isScheduled(service apiService) bool { return service.Spec.Labels.Schedule != "" }

// isBetweenRuns is true for a scheduled job that doesn't run now, and for the task that swarm keeps pending meanwhile.
func (s apiTaskSpec) isBetweenRuns() bool {
	return slices.Contains(s.Placement.Constraints, betweenRuns)
}

// addSchedule makes a service a scheduled job, which has converged unless it is running or has a problem.
func (s *Service) addSchedule(object apiService, now time.Time) {
	labels := object.Spec.Labels
	schedule := &Schedule{Expression: labels.Schedule, TimeZone: labels.TimeZone, State: "scheduled"}
	due, isPlanned := timeOf(labels.Due)
	at, _ := timeOf(labels.At)
	missed, hasMissed := timeOf(labels.Missed)
	switch {
	case labels.Suspended != "":
		schedule.State = "suspended"
	case !isPlanned && now.Sub(object.UpdatedAt) > lateLimit:
		schedule.State, schedule.Problem = "missed", "no manager follows its schedule"
	case isPlanned && now.Sub(due) > lateLimit:
		schedule.State, schedule.Problem = "missed", fmt.Sprintf("the run of %s is missing", due.Format(clockFormat))
	case labels.Result == "failed":
		schedule.State, schedule.Problem = "failed", fmt.Sprintf("failed at %s: %s", at.Format(clockFormat), labels.Reason)
	case hasMissed:
		schedule.State, schedule.Problem = "missed", fmt.Sprintf("the run of %s was missed", missed.Format(clockFormat))
	case labels.Result == "complete":
		schedule.State = "complete"
	}
	if !object.Spec.TaskTemplate.isBetweenRuns() {
		schedule.State = "running"
	} else if schedule.Problem == "" {
		s.Desired, s.Cause = s.Running, ""
	}
	s.Schedule, s.Status = schedule, ""
	s.Converged = schedule.Problem == "" && s.Running >= s.Desired
}

func timeOf(seconds string) (time.Time, bool) {
	number, err := strconv.ParseInt(seconds, 10, 64)
	return time.Unix(number, 0).UTC(), err == nil
}

package main

import (
	"fmt"
	"testing"
	"time"
)

// scheduledJob returns a job in its second run, or after it. It was last updated an hour before noon.
func scheduledJob(t *testing.T, constraint string, labels ...any) apiService {
	text := `"pulumi-swarm.schedule":"@hourly","pulumi-swarm.schedule.time-zone":"UTC"`
	for i := 0; i < len(labels); i += 2 {
		value := labels[i+1]
		if before, isTime := value.(time.Duration); isTime {
			value = noon.Add(-before).Unix()
		}
		text += fmt.Sprintf(`,"pulumi-swarm.%s":"%v"`, labels[i], value)
	}
	return fill[apiService](t, fmt.Sprintf(`{"ID":"web","UpdatedAt":"2026-01-02T11:00:00Z",
		"UpdateStatus":{"State":"updating"},"Spec":{"Name":"report","Labels":{%s},"Mode":{"Replicated":{"Replicas":1}},
		"TaskTemplate":{"ForceUpdate":2,"Placement":{"Constraints":[%q]}}}}`, text, constraint))
}

func TestAFailedOrMissedRunIsAnAlarm(t *testing.T) {
	const running, later = "node.id!=between-runs", -time.Hour
	failed := []any{"run.due", later, "run.result", "failed", "run.at", time.Minute, "run.reason", "n1: exit (3)"}
	missed := []any{"run.due", later, "run.result", "complete", "run.missed", time.Hour}
	for _, test := range []struct {
		name, constraint string
		labels           []any
		state, alarm     string
	}{
		{"before the first run", betweenRuns, []any{"run.due", later}, "scheduled", ""},
		{"complete", betweenRuns, []any{"run.due", later, "run.result", "complete"}, "complete", ""},
		{"late", betweenRuns, []any{"run.due", 10 * time.Minute}, "scheduled", ""},
		{"suspended", betweenRuns, []any{"schedule.suspended", "true"}, "suspended", ""},
		{"failed", betweenRuns, failed, "failed", "failed at 2026-01-02 11:59:00 UTC: n1: exit (3)"},
		{"running after a failure", running, failed, "running", "failed at 2026-01-02 11:59:00 UTC: n1: exit (3)"},
		{"missed", betweenRuns, missed, "missed", "the run of 2026-01-02 11:00:00 UTC was missed"},
		{"hanging", running, []any{"run.due", time.Hour}, "running", "the run of 2026-01-02 11:00:00 UTC is missing"},
		{"without timers", betweenRuns, nil, "missed", "no manager follows its schedule"},
	} {
		state := NewState(Objects{Services: []apiService{scheduledJob(t, test.constraint, test.labels...)}}, noon)
		got, want := "", ""
		for _, alarm := range (&Snapshot{State: state}).Alarms() {
			got += alarm.Kind + ", " + alarm.Text
		}
		if test.alarm != "" {
			want = "job, job report: " + test.alarm
		}
		if job := state.Services[0]; got != want || job.Schedule.State != test.state {
			t.Errorf("%s: got %q and %q, want %q and %q", test.name, job.Schedule.State, got, test.state, want)
		}
	}
}

func TestAScheduledJobShowsOnlyItsLastRun(t *testing.T) {
	earlier, last := task(t, 1, "1 a shutdown failed 2h"), task(t, 2, "1 a shutdown complete 1h")
	waiting := task(t, 3, "1 - running pending 1h")
	earlier.Spec.ForceUpdate, last.Spec.ForceUpdate, waiting.Spec.ForceUpdate = 1, 2, 2
	waiting.Spec.Placement.Constraints = []string{betweenRuns}
	job := scheduledJob(t, betweenRuns, "run.due", -time.Hour, "run.result", "complete")
	state := NewState(Objects{Services: []apiService{job}, Tasks: []apiTask{earlier, last, waiting}}, noon)
	if len(state.Tasks) != 1 || state.Tasks[0].ID != last.ID {
		t.Errorf("tasks: %+v", state.Tasks)
	}
	if got := state.Services[0]; got.Mode != "replicated-job" || got.Running != 1 || !got.Converged || got.Update != "" {
		t.Errorf("service: %+v", got)
	}
}

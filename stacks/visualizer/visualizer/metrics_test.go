package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

func TestMetrics(t *testing.T) {
	engine := newFakeEngine(t)
	url := serveVisualizer(t, engine)
	expect := func(wanted, unwanted []string) {
		t.Helper()
		time.Sleep(testIntervals.Minimum)
		response, body := get(t, url+"/metrics")
		if got := response.Header.Get("Content-Type"); got != "text/plain; version=0.0.4; charset=utf-8" {
			t.Errorf("type: %s", got)
		}
		for _, line := range wanted {
			if !strings.Contains(body, "\n"+line+"\n") {
				t.Errorf("%s is missing from:\n%s", line, body)
			}
		}
		for _, text := range unwanted {
			if strings.Contains(body, text) {
				t.Errorf("%s is in:\n%s", text, body)
			}
		}
	}
	engine.change(taskState("failed"))
	expect([]string{
		"# TYPE swarm_nodes gauge",
		`swarm_nodes{role="manager",state="ready"} 3`,
		`swarm_nodes{role="worker",state="down"} 0`,
		"swarm_managers_reachable 3",
		"swarm_managers_quorum 2",
		`swarm_service_tasks_desired{service="home_httpd",stack="home"} 3`,
		`swarm_service_tasks_running{service="home_httpd",stack="home"} 2`,
		`swarm_alarms{kind="service"} 1`,
		`swarm_alarms{kind="engine"} 0`,
	}, []string{"hunter2", "swarm_last_read_timestamp_seconds 0"})

	engine.stop()
	expect([]string{`swarm_alarms{kind="engine"} 1`}, []string{"swarm_nodes", "swarm_last_read_timestamp_seconds 0"})
}

func TestLabelsOfMetricsAreEscaped(t *testing.T) {
	var text strings.Builder
	one := metric{name: "a", help: "b"}
	one.add(1, "name", "x\"\\\n")
	writeMetric(&text, one)
	if want := `a{name="x\"\\\n"} 1` + "\n"; !strings.HasSuffix(text.String(), want) {
		t.Errorf("got %s, want %s", text.String(), want)
	}
}

func TestTheAlertingRulesOnlyUseExistingMetrics(t *testing.T) {
	rules, err := os.ReadFile("prometheus-rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	state := NewState(Objects{}, noon)
	metrics := map[string]bool{}
	for _, metric := range (&Snapshot{State: state, ReadAt: noon}).Metrics() {
		metrics[metric.name] = true
	}
	used := regexp.MustCompile(`\bswarm_\w+`).FindAllString(string(rules), -1)
	if len(used) < 10 {
		t.Fatalf("the rules use %q", used)
	}
	for _, name := range used {
		if !metrics[name] {
			t.Errorf("there is no metric %s", name)
		}
	}
	kinds := regexp.MustCompile(`kind="([\w-]+)"`).FindAllStringSubmatch(string(rules), -1)
	for _, kind := range kinds {
		if !strings.Contains(" "+strings.Join(append(stateAlarms, problemAlarms...), " ")+" ", " "+kind[1]+" ") {
			t.Errorf("there is no kind of alarm %s", kind[1])
		}
	}
}

package main

import (
	"sort"
	"strings"
	"time"
)

func isGlobal(service apiService) bool {
	return service.Spec.Mode.Global != nil || service.Spec.Mode.GlobalJob != nil
}

func isJob(service apiService) bool {
	return service.Spec.Mode.ReplicatedJob != nil || service.Spec.Mode.GlobalJob != nil
}

func runsToCompletion(service apiService) bool { return isJob(service) || isScheduled(service) }

func (s Service) isPaused() bool { return strings.HasSuffix(s.Update, "paused") }

func (s Service) job() bool { return s.Mode == "replicated-job" || s.Mode == "global-job" }

// isEarlierRun returns true if the task belongs to an earlier run of its job.
func isEarlierRun(task apiTask, service apiService) bool {
	if isScheduled(service) {
		return task.Spec.ForceUpdate != service.Spec.TaskTemplate.ForceUpdate
	}
	return isJob(service) && service.JobStatus != nil && task.JobIteration != nil &&
		task.JobIteration.Index < service.JobStatus.JobIteration.Index
}

func serviceOf(object apiService, histories map[slot]history, nodes []apiNode, now time.Time) Service {
	service := Service{
		ID:    object.ID,
		Name:  object.Spec.Name,
		Stack: object.Spec.Labels.Stack,
		Mode:  modeOf(object),
		Image: imageOf(object.Spec.TaskTemplate.ContainerSpec.Image),
		Ports: portsOf(object),
	}
	service.Update, service.UpdateMessage = updateOf(object, now)
	service.judge(object, histories, nodes)
	if isScheduled(object) {
		service.addSchedule(object, now)
	}
	return service
}

func modeOf(service apiService) string {
	mode := "replicated"
	if isGlobal(service) {
		mode = "global"
	}
	if runsToCompletion(service) {
		return mode + "-job"
	}
	return mode
}

// updateStartOf returns when the service's last update began; zero if swarm knows of none.
func updateStartOf(service apiService) time.Time {
	if service.UpdateStatus == nil {
		return time.Time{}
	}
	return service.UpdateStatus.StartedAt
}

func updateOf(object apiService, now time.Time) (update, message string) {
	status := object.UpdateStatus
	// Each run of a scheduled job is an update for swarm.
	if status == nil || isScheduled(object) {
		return "", ""
	}
	switch status.State {
	case "updating":
		update = "updating"
	case "paused":
		update = "paused"
	case "rollback_started":
		update = "rolling back"
	case "rollback_paused":
		update = "rollback paused"
	case "rollback_completed":
		if now.Sub(status.CompletedAt) < recently {
			update = "rolled back"
		}
	}
	if update == "" {
		return "", ""
	}
	return update, status.Message
}

func portsOf(object apiService) []Port {
	ports := []Port{}
	for _, port := range object.Endpoint.Ports {
		ports = append(ports, Port{
			Published: port.PublishedPort,
			Target:    port.TargetPort,
			Protocol:  port.Protocol,
			Mode:      port.PublishMode,
		})
	}
	sort.SliceStable(ports, func(i, j int) bool { return ports[i].Published < ports[j].Published })
	return ports
}

// imageOf splits a reference such as registry.lab:5000/swarm/httpd:1@sha256:...
func imageOf(reference string) Image {
	name, digest, _ := strings.Cut(reference, "@")
	last := name[strings.LastIndex(name, "/")+1:]
	short, tag, tagged := strings.Cut(last, ":")
	switch {
	case tagged, reference == "":
		return Image{Name: short, Tag: tag, Reference: name}
	case digest == "":
		return Image{Name: short, Tag: "latest", Reference: name}
	default:
		return Image{Name: short, Reference: reference}
	}
}

// naturalLess returns true if a comes before b in natural order, such as node2 before node10. Equal names are sorted by
// id.
func naturalLess(a, b, idA, idB string) bool {
	x, y := a, b
	for x != "" && y != "" {
		headX, digitsX, restX := cutNumber(x)
		headY, digitsY, restY := cutNumber(y)
		if headX != headY {
			return headX < headY
		}
		if len(digitsX) != len(digitsY) {
			return len(digitsX) < len(digitsY)
		}
		if digitsX != digitsY {
			return digitsX < digitsY
		}
		x, y = restX, restY
	}
	if x != y {
		return x == ""
	}
	if a != b {
		return a < b
	}
	return idA < idB
}

// cutNumber cuts "node10-b" into "node", "10" (without leading zeros) and "-b".
func cutNumber(text string) (head, digits, rest string) {
	const numerals = "0123456789"
	start := strings.IndexAny(text, numerals)
	if start < 0 {
		return text, "", ""
	}
	end := start
	for end < len(text) && strings.Contains(numerals, text[end:end+1]) {
		end++
	}
	return text[:start], strings.TrimLeft(text[start:end], "0"), text[end:]
}

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"time"
)

// Objects contains all nodes, services and tasks of the swarm, as returned by a manager's Engine API.
//
// Only the fields of the types below are decoded. Environment variables, secrets, configs, mounts, commands and own
// labels of services are omitted on purpose, so that the visualizer can't reveal them.
type Objects struct {
	Nodes    []apiNode
	Services []apiService
	Tasks    []apiTask
}

// https://docs.docker.com/reference/api/engine/ (Node, Service, Task) describes the fields.

type apiNode struct {
	ID   string
	Spec struct {
		Labels       map[string]string
		Role         string
		Availability string
	}
	Description struct {
		Hostname  string
		Platform  struct{ Architecture, OS string }
		Resources struct{ NanoCPUs, MemoryBytes int64 }
		Engine    struct {
			EngineVersion string
			Labels        map[string]string
		}
	}
	Status        struct{ State, Message, Addr string }
	ManagerStatus *struct {
		Leader       bool
		Reachability string
		Addr         string
	}
}

type apiService struct {
	ID        string
	UpdatedAt time.Time
	Spec      struct {
		Name   string
		Labels struct {
			Stack string `json:"com.docker.stack.namespace"`
			// Fresh marks the temporary service of `exec --fresh`.
			Fresh             *string `json:"pulumi-swarm.fresh"`
			StoppedForUpdate  string  `json:"pulumi-swarm.halted"`
			StoppedForVolumes string  `json:"pulumi-swarm.replicas-before-stop"`
			apiScheduleLabels
		}
		TaskTemplate apiTaskSpec
		Mode         struct {
			Replicated    *struct{ Replicas int }
			Global        *struct{}
			ReplicatedJob *struct{ TotalCompletions int }
			GlobalJob     *struct{}
		}
	}
	Endpoint struct {
		Ports []struct {
			Protocol      string
			TargetPort    int
			PublishedPort int
			PublishMode   string
		}
	}
	UpdateStatus *struct {
		State       string
		Message     string
		StartedAt   time.Time
		CompletedAt time.Time
	}
	JobStatus *struct{ JobIteration apiVersion }
}

type apiTask struct {
	ID           string
	ServiceID    string
	NodeID       string
	Slot         int
	CreatedAt    time.Time
	UpdatedAt    time.Time
	DesiredState string
	Spec         apiTaskSpec
	JobIteration *apiVersion
	Status       struct {
		Timestamp       time.Time
		State           string
		Message         string
		Err             string
		ContainerStatus struct{ ContainerID string }
	}
}

type apiTaskSpec struct {
	ContainerSpec struct {
		Image  string
		Labels siteNames
	}
	Placement     struct{ Constraints []string }
	RestartPolicy apiRestartPolicy
	ForceUpdate   uint64
}

type apiRestartPolicy struct {
	Condition string
	Delay     time.Duration
}

type apiVersion struct{ Index uint64 }

// decodeEach decodes a JSON array one element at a time, so that a long answer is never in memory as text.
func decodeEach[T any](body io.Reader) ([]T, error) {
	decoder := json.NewDecoder(body)
	if start, err := decoder.Token(); err != nil {
		return nil, err
	} else if start == nil {
		return nil, nil
	} else if start != json.Delim('[') {
		return nil, fmt.Errorf("expected a list, got %v", start)
	}
	var all []T
	for decoder.More() {
		var one T
		if err := decoder.Decode(&one); err != nil {
			return nil, err
		}
		all = append(all, one)
	}
	_, err := decoder.Token()
	return all, err
}

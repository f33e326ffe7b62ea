package main

import "testing"

func TestConstraintsMatchAsInSwarm(t *testing.T) {
	node := fill[apiNode](t, `{"ID":"n1","Spec":{"Role":"worker","Labels":{"Zone":"a"}},"Status":{"Addr":"10.0.0.5"},
		"Description":{"Hostname":"node1","Platform":{"OS":"linux","Architecture":"aarch64"},
		"Engine":{"Labels":{"disk":"ssd"}}}}`)
	for constraint, want := range map[string]bool{
		"node.id==n1":                 true,
		"Node.Hostname == NODE1":      true,
		"node.role != manager":        true,
		"node.role==manager":          false,
		"node.platform.os==linux":     true,
		"node.platform.arch==aarch64": true,
		"node.labels.Zone==A":         true,
		"node.labels.zone==a":         false,
		"node.labels.gpu!=yes":        true,
		"engine.labels.disk==ssd":     true,
		"node.ip==10.0.0.5":           true,
		"node.ip==10.0.0.0/24":        true,
		"node.ip!=10.0.0.0/24":        false,
		"node.ip!=nonsense":           false,
		"node.colour!=red":            false,
	} {
		if got := matchesConstraints(node, []string{constraint}); got != want {
			t.Errorf("%s: got %t", constraint, got)
		}
	}
}

package main

import (
	"net/netip"
	"strings"
)

// matchesConstraints returns true if a node meets all placement constraints, such as `node.labels.zone == a`. Source:
// swarmkit manager/constraint.
func matchesConstraints(node apiNode, constraints []string) bool {
	for _, constraint := range constraints {
		if !matchesConstraint(node, constraint) {
			return false
		}
	}
	return true
}

func matchesConstraint(node apiNode, constraint string) bool {
	key, value, wantsEqual := strings.Cut(constraint, "==")
	if !wantsEqual {
		key, value, _ = strings.Cut(constraint, "!=")
	}
	isEqual, isValid := compare(node, strings.TrimSpace(key), strings.TrimSpace(value))
	return isValid && isEqual == wantsEqual
}

// compare compares a property of a node with a value. As in swarm, case only matters for the names of labels.
func compare(node apiNode, key, value string) (isEqual, isValid bool) {
	lower := strings.ToLower(key)
	var actual string
	switch {
	case lower == "node.ip":
		return isInNetwork(addressOf(node), value)
	case lower == "node.id":
		actual = node.ID
	case lower == "node.hostname":
		actual = node.Description.Hostname
	case lower == "node.role":
		actual = node.Spec.Role
	case lower == "node.platform.os":
		actual = node.Description.Platform.OS
	case lower == "node.platform.arch":
		actual = node.Description.Platform.Architecture
	case strings.HasPrefix(lower, "node.labels."):
		actual = node.Spec.Labels[key[len("node.labels."):]]
	case strings.HasPrefix(lower, "engine.labels."):
		actual = node.Description.Engine.Labels[key[len("engine.labels."):]]
	default:
		return false, false
	}
	return strings.EqualFold(actual, value), true
}

// isInNetwork compares an address with a network, or with another address.
func isInNetwork(address, network string) (isInside, isValid bool) {
	own, _ := netip.ParseAddr(address)
	if other, err := netip.ParseAddr(network); err == nil {
		return own == other, true
	}
	prefix, err := netip.ParsePrefix(network)
	return prefix.Contains(own), err == nil
}

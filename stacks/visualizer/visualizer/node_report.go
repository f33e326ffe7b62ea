package main

import (
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// NodeReport has what no manager knows about a node, as the node itself finds it. A part that can't be read is missing.
type NodeReport struct {
	NodeID string `json:"nodeId"`
	Disks  []Disk `json:"disks"`
	// Certificate is the one that the node shows to the others.
	Certificate *Certificate `json:"certificate,omitempty"`
	// Backup is nil if the node has no schedule of backups.
	Backup *Backup `json:"backup,omitempty"`
}

// Certificate is valid between these times. Swarm renews it after half of that time to four fifths of it.
type Certificate struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

// Backup is the last one of a node. Its program is provider/backup/scripts/program/.
type Backup struct {
	// Finished is nil if there was none yet.
	Finished *time.Time `json:"finished,omitempty"`
	Failures int        `json:"failures"`
	// Due is when the next one is to begin; nil if that is unknown.
	Due *time.Time `json:"due,omitempty"`
}

const (
	backupSettings = "etc/pulumi-swarm/backup/settings"
	backupState    = "var/lib/pulumi-swarm/backup"
	dockerSettings = "etc/docker/daemon.json"
	defaultDocker  = "/var/lib/docker"
	certificate    = "swarm/certificates/swarm-node.crt"
)

// ReadNode reports on the machine whose files are mounted at root.
func ReadNode(root, nodeID string) NodeReport {
	return NodeReport{
		NodeID:      nodeID,
		Disks:       disksBelow(root),
		Certificate: readCertificate(filepath.Join(root, dockerFolder(root), certificate)),
		Backup:      readBackup(root),
	}
}

// ReportHandler answers GET /report.
func ReportHandler(root, nodeID string) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /report", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(ReadNode(root, nodeID))
	})
	return mux
}

func dockerFolder(root string) string {
	var daemon struct {
		DataRoot string `json:"data-root"`
	}
	text, err := os.ReadFile(filepath.Join(root, dockerSettings))
	if err != nil || json.Unmarshal(text, &daemon) != nil || daemon.DataRoot == "" {
		return defaultDocker
	}
	return daemon.DataRoot
}

// readCertificate reads the first certificate of a file; the others are those of its authorities.
func readCertificate(file string) *Certificate {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil
	}
	block, _ := pem.Decode(text)
	if block == nil {
		return nil
	}
	parsed, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return nil
	}
	return &Certificate{From: parsed.NotBefore, Until: parsed.NotAfter}
}

func readBackup(root string) *Backup {
	if _, err := os.Stat(filepath.Join(root, backupSettings)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	backup := &Backup{}
	state := filepath.Join(root, backupState)
	if text, err := os.ReadFile(filepath.Join(state, "due")); err == nil {
		if seconds, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil {
			due := time.Unix(seconds, 0).UTC()
			backup.Due = &due
		}
	}
	text, err := os.ReadFile(filepath.Join(state, "result"))
	if err != nil {
		return backup
	}
	// The time, the number of failures, and then a line for each volume and folder.
	lines := strings.SplitN(string(text), "\n", 3)
	if len(lines) < 2 {
		return backup
	}
	finished, err := time.Parse(time.RFC3339, lines[0])
	failures, countErr := strconv.Atoi(lines[1])
	if err == nil && countErr == nil {
		backup.Finished, backup.Failures = &finished, failures
	}
	return backup
}

// NodeProblem is something that is wrong on a node although swarm calls it ready.
type NodeProblem struct {
	// Kind is one of disk, certificate, backup.
	Kind string `json:"kind"`
	Text string `json:"text"`
	// place distinguishes problems of one kind.
	place string
}

// Problems returns what is wrong on the node.
func (r *NodeReport) Problems(now time.Time) []NodeProblem {
	problems := []NodeProblem{}
	add := func(kind, place, format string, values ...any) {
		problems = append(problems, NodeProblem{Kind: kind, Text: fmt.Sprintf(format, values...), place: place})
	}
	for _, disk := range r.Disks {
		if disk.Full {
			add("disk", disk.Path, "the disk at %s is nearly full: %s", disk.Path, disk.room())
		}
	}
	if own := r.Certificate; own != nil && own.Until.Sub(now) < own.Until.Sub(own.From)/certificateShare {
		add("certificate", "", "its certificate ends at %s, and swarm hasn't renewed it", own.Until.UTC().Format(clockFormat))
	}
	if backup := r.Backup; backup != nil {
		switch {
		case backup.Due != nil && now.Sub(*backup.Due) > backupDelay:
			add("backup", "", "the backup of %s is missing", backup.Due.UTC().Format(clockFormat))
		case backup.Finished != nil && backup.Failures > 0:
			add("backup", "", "the backup of %s failed; `journalctl -u swarm-backup` tells why",
				backup.Finished.UTC().Format(clockFormat))
		}
	}
	return problems
}

const (
	// A certificate is close to its end in the last tenth of its time. Swarm renews it before the last fifth.
	certificateShare = 10
	// The first backup of a large volume takes hours.
	backupDelay = 12 * time.Hour
)

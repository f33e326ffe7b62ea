package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"syscall"
)

// Disk is a file system on a disk of a node.
type Disk struct {
	Path      string `json:"path"`
	Size      uint64 `json:"size"`
	Free      uint64 `json:"free"`
	Files     uint64 `json:"files"`
	FreeFiles uint64 `json:"freeFiles"`
	// Full is decided by markFull.
	Full bool `json:"-"`
}

// A disk is nearly full if less than a tenth is free, and less than 10 GB: a tenth of a large disk is enough for long.
// Many small files can fill a disk that has room.
const (
	fullShare   = 10
	enoughBytes = 10e9
	// A disk that was full has to have this many times more room before it isn't any more. Else it could be reported
	// again and again.
	fullMargin = 1.2
)

// markFull sets Full. wasFull is its last value.
func (d *Disk) markFull(wasFull bool) {
	margin := 1.0
	if wasFull {
		margin = fullMargin
	}
	free := float64(d.Free) / margin
	d.Full = free < float64(d.Size)/fullShare && free < enoughBytes || d.fewFiles(margin)
}

func (d *Disk) fewFiles(margin float64) bool {
	return float64(d.FreeFiles)/margin < float64(d.Files)/fullShare
}

func (d *Disk) room() string {
	if d.fewFiles(1) {
		return fmt.Sprintf("room for only %d more files", d.FreeFiles)
	}
	return fmt.Sprintf("%.1f of %.1f GB free", float64(d.Free)/1e9, float64(d.Size)/1e9)
}

// disksBelow lists the file systems below a folder, each once.
func disksBelow(root string) []Disk {
	disks := []Disk{}
	file, err := os.Open("/proc/self/mountinfo")
	if err != nil {
		return disks
	}
	defer file.Close()
	for _, mount := range mountsBelow(file, root) {
		var status syscall.Statfs_t
		if syscall.Statfs(mount, &status) != nil || status.Blocks == 0 {
			continue
		}
		path := strings.TrimPrefix(mount, strings.TrimSuffix(root, "/"))
		if path == "" {
			path = "/"
		}
		block := uint64(status.Bsize)
		disks = append(disks, Disk{
			Path: path,
			// As in `df`: without what only root may use.
			Size:      (status.Blocks - status.Bfree + status.Bavail) * block,
			Free:      status.Bavail * block,
			Files:     status.Files,
			FreeFiles: status.Ffree,
		})
	}
	return disks
}

// mountsBelow returns where file systems on disks are mounted, from a text like /proc/self/mountinfo (`man 5 proc`).
func mountsBelow(mountinfo io.Reader, root string) []string {
	mounts, devices := []string{}, map[string]bool{}
	lines := bufio.NewScanner(mountinfo)
	for lines.Scan() {
		before, after, _ := strings.Cut(lines.Text(), " - ")
		fields, system := strings.Fields(before), strings.Fields(after)
		if len(fields) < 5 || len(system) < 3 {
			continue
		}
		device, mount := fields[2], unescapeMount.Replace(fields[4])
		source, options := system[1], strings.Split(system[2], ",")
		onDisk := strings.HasPrefix(source, "/dev/") || system[0] == "zfs"
		below := mount == root || strings.HasPrefix(mount, strings.TrimSuffix(root, "/")+"/")
		// Read-only file systems, such as snap packages, are always full.
		if !onDisk || !below || devices[device] || slices.Contains(options, "ro") {
			continue
		}
		devices[device] = true
		mounts = append(mounts, mount)
	}
	return mounts
}

var unescapeMount = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

package main

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// machine has the files of a machine that a report is about.
type machine struct {
	t    *testing.T
	root string
}

func newMachine(t *testing.T) machine { return machine{t, t.TempDir()} }

func (m machine) write(path, text string) {
	m.t.Helper()
	file := filepath.Join(m.root, path)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		m.t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		m.t.Fatal(err)
	}
}

// newCertificate returns a certificate of 90 days, of which some are left.
func newCertificate(t *testing.T, days int) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	end := time.Now().Add(time.Duration(days) * 24 * time.Hour)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: end.Add(-90 * 24 * time.Hour), NotAfter: end}
	encoded, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{encoded}, PrivateKey: key}
}

func (m machine) certify(docker string, days int) {
	m.t.Helper()
	encoded := newCertificate(m.t, days).Certificate[0]
	m.write(filepath.Join(docker, certificate), string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: encoded})))
}

// backUp writes what the program for backups leaves behind.
func (m machine) backUp(finished, due time.Duration, failures int) {
	m.write(backupSettings, "")
	m.write(backupState+"/result", fmt.Sprintf("%s\n%d\nvolume shop: failed: hunter2\n",
		time.Now().Add(finished).UTC().Format(time.RFC3339), failures))
	m.write(backupState+"/due", fmt.Sprintf("%d\n", time.Now().Add(due).Unix()))
}

func TestProblemsOfANode(t *testing.T) {
	const hour = time.Hour
	for _, test := range []struct {
		name    string
		prepare func(m machine)
		wanted  string
	}{
		{"nothing is set up", func(machine) {}, ""},
		{"a new certificate", func(m machine) { m.certify("/var/lib/docker", 80) }, ""},
		{"a certificate that swarm renews soon", func(m machine) { m.certify("/var/lib/docker", 19) }, ""},
		{"an old certificate", func(m machine) { m.certify("/var/lib/docker", 8) }, "certificate its certificate ends at"},
		{"another folder of Docker", func(m machine) {
			m.write(dockerSettings, `{ "data-root": "/srv/docker" }`)
			m.certify("/srv/docker", 8)
		}, "certificate its certificate ends at"},
		{"a backup", func(m machine) { m.backUp(-20*hour, 4*hour, 0) }, ""},
		{"a backup that is being made", func(m machine) { m.backUp(-30*hour, -6*hour, 0) }, ""},
		{"a missing backup", func(m machine) { m.backUp(-37*hour, -13*hour, 0) }, "backup the backup of"},
		{"a failed backup", func(m machine) { m.backUp(-hour, 23*hour, 1) }, "failed; `journalctl -u swarm-backup`"},
		{"no backup yet", func(m machine) { m.write(backupSettings, ""); m.write(backupState+"/due", "1\n") }, "is missing"},
		{"backups that have ended", func(m machine) {
			m.backUp(-hour, -99*hour, 1)
			_ = os.Remove(filepath.Join(m.root, backupSettings))
		}, ""},
		{"damaged files", func(m machine) {
			m.write("/var/lib/docker/"+certificate, "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")
			m.write(dockerSettings, "{")
			m.write(backupSettings, "")
			m.write(backupState+"/result", "yesterday\nsome\n")
			m.write(backupState+"/due", "soon")
		}, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			m := newMachine(t)
			test.prepare(m)
			report := ReadNode(m.root, "id")
			text := ""
			for _, problem := range report.Problems(time.Now()) {
				text += problem.Kind + " " + problem.Text + "\n"
			}
			if (test.wanted == "") != (text == "") || !strings.Contains(text, test.wanted) {
				t.Errorf("got %q, want %q", text, test.wanted)
			}
			if strings.Contains(text, "hunter2") {
				t.Errorf("it has the message of a backup, which may contain a secret: %s", text)
			}
		})
	}
}

func TestReportsOfNodesAreShownAsAlarmsAndMetrics(t *testing.T) {
	m := newMachine(t)
	m.backUp(-time.Hour, 23*time.Hour, 2)
	m.certify("/var/lib/docker", 80)
	engine := newFakeEngine(t)
	id := engine.objects["nodes"].([]any)[0].(map[string]any)["ID"].(string)
	node := httptest.NewServer(ReportHandler(m.root, id))
	t.Cleanup(node.Close)
	watcher := &Watcher{
		Engine:    NewEngine(engine.socket),
		Intervals: testIntervals,
		Reports:   Reports{Address: strings.TrimPrefix(node.URL, "http://")},
	}
	page := httptest.NewServer(NewHandler(watcher, NewHub(watcher.Run)))
	t.Cleanup(page.Close)

	if response, body := get(t, page.URL+"/alarms"); response.StatusCode != http.StatusOK {
		t.Errorf("before the first report: %s", body)
	}
	watcher.Reports.Refresh(context.Background())
	// A node that doesn't answer any more has the same problems as before.
	node.Close()
	watcher.Reports.Refresh(context.Background())
	time.Sleep(testIntervals.Minimum)
	if response, body := get(t, page.URL+"/alarms"); response.StatusCode != http.StatusServiceUnavailable ||
		!strings.Contains(body, ": the backup of ") {
		t.Errorf("after it: %s %s", response.Status, body)
	}
	_, metrics := get(t, page.URL+"/metrics")
	for _, line := range []string{
		`swarm_alarms{kind="backup"} 1`, `swarm_alarms{kind="disk"} 0`, `swarm_node_backup_failures{node="`,
		`swarm_node_certificate_end_timestamp_seconds{node="`,
	} {
		if !strings.Contains(metrics, line) {
			t.Errorf("%s is missing from:\n%s", line, metrics)
		}
	}
}

func TestDisksOfAMachine(t *testing.T) {
	const mountinfo = `21 1 254:1 / / rw - ext4 /dev/vda1 rw
30 21 0:25 / /host rw,relatime master:1 - ext4 /dev/root rw
31 30 0:26 / /host/proc rw - proc proc rw
32 30 0:27 / /host/mnt/big\040disk rw - xfs /dev/sdb1 rw
33 30 0:27 /docker /host/var/lib/docker rw - xfs /dev/sdb1 rw
34 30 7:1 / /host/snap/core rw - squashfs /dev/loop1 ro
35 30 0:28 / /host/tank rw - zfs tank rw
36 30 0:29 / /host/mnt/nas rw - nfs4 nas:/srv rw
37 21 0:30 / /hosts rw - ext4 /dev/sdc1 rw
damaged`
	got := strings.Join(mountsBelow(strings.NewReader(mountinfo), "/host"), ",")
	if want := "/host,/host/mnt/big disk,/host/tank"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for _, disk := range disksBelow("/") {
		if disk.Size == 0 || disk.Free > disk.Size || !strings.HasPrefix(disk.Path, "/") {
			t.Errorf("got %+v", disk)
		}
	}
}

func TestADiskIsFull(t *testing.T) {
	const gigabyte = 1e9
	for _, test := range []struct {
		size, free, files, freeFiles uint64
		wasFull, wanted              bool
	}{
		{size: 40 * gigabyte, free: 5 * gigabyte, wanted: false},
		{size: 40 * gigabyte, free: 3 * gigabyte, wanted: true},
		// Enough for long.
		{size: 4000 * gigabyte, free: 200 * gigabyte, wanted: false},
		{size: 4000 * gigabyte, free: 9 * gigabyte, wanted: true},
		// It was full, and has little more room now.
		{size: 40 * gigabyte, free: 4.5 * gigabyte, wasFull: true, wanted: true},
		{size: 40 * gigabyte, free: 5 * gigabyte, wasFull: true, wanted: false},
		{size: 40 * gigabyte, free: 30 * gigabyte, files: 1000, freeFiles: 50, wanted: true},
		{size: 40 * gigabyte, free: 30 * gigabyte, files: 1000, freeFiles: 500, wanted: false},
	} {
		disk := Disk{Size: test.size, Free: test.free, Files: test.files, FreeFiles: test.freeFiles}
		if disk.markFull(test.wasFull); disk.Full != test.wanted {
			t.Errorf("%+v: got %t", test, disk.Full)
		}
	}
}

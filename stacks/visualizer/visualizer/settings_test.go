package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestSettingsOfReceivers(t *testing.T) {
	folder := t.TempDir()
	secret := func(name, content string) string {
		path := filepath.Join(folder, name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	hook, empty := secret("hook", "https://chat.example.org/hunter2\n"), secret("empty", "\n")
	for _, test := range []struct {
		name, settings string
		// wanted contains the names of the receivers, or the beginning of the error.
		wanted string
	}{
		{"none", "", ""},
		{"variables that are empty", "VISUALIZER_WEBHOOK_URL= VISUALIZER_SMTP_SERVER= VISUALIZER_ALARM_GRACE=", ""},
		{"a URL from a secret", "VISUALIZER_WEBHOOK_URL_FILE=" + hook, "webhook"},
		{"all", "VISUALIZER_WEBHOOK_URL=http://a/ VISUALIZER_NTFY_URL=https://:hunter2@b/swarm " +
			"VISUALIZER_SMTP_SERVER=c:587 VISUALIZER_MAIL_FROM=d@e VISUALIZER_MAIL_TO=f@g,h@i", "webhook, ntfy, mail"},

		{"no URL", "VISUALIZER_WEBHOOK_URL=hunter2", "VISUALIZER_WEBHOOK_URL: must be a URL"},
		{"a URL that can't be read", "VISUALIZER_WEBHOOK_URL=https://hunter2:%zz/", "VISUALIZER_WEBHOOK_URL: must be a URL"},
		{"a secret where its file belongs", "VISUALIZER_WEBHOOK_URL_FILE=https://hunter2",
			"VISUALIZER_WEBHOOK_URL_FILE: cannot read the file: no such file"},
		{"an empty secret", "VISUALIZER_NTFY_TOKEN_FILE=" + empty, "VISUALIZER_NTFY_TOKEN_FILE: the file is empty"},
		{"both ways", "VISUALIZER_WEBHOOK_URL=http://hunter2 VISUALIZER_WEBHOOK_URL_FILE=" + hook,
			"VISUALIZER_WEBHOOK_URL_FILE: set either this or VISUALIZER_WEBHOOK_URL"},
		{"no topic", "VISUALIZER_NTFY_URL=https://hunter2/", "VISUALIZER_NTFY_URL: must end with the name of a topic"},
		{"a token alone", "VISUALIZER_NTFY_TOKEN=hunter2", "VISUALIZER_NTFY_TOKEN: has no effect without VISUALIZER_NTFY_URL"},
		{"incomplete mail settings", "VISUALIZER_MAIL_TO=f@g",
			"VISUALIZER_SMTP_SERVER: must also be set, because VISUALIZER_MAIL_TO is"},
		{"a password without a user", "VISUALIZER_SMTP_SERVER=c:25 VISUALIZER_MAIL_FROM=d@e VISUALIZER_MAIL_TO=f@g " +
			"VISUALIZER_SMTP_PASSWORD=hunter2", "VISUALIZER_SMTP_USERNAME: must be set together with VISUALIZER_SMTP_PASSWORD"},
		{"a server without a port", "VISUALIZER_SMTP_SERVER=c VISUALIZER_MAIL_FROM=d@e VISUALIZER_MAIL_TO=f@g",
			"VISUALIZER_SMTP_SERVER: must be host:port"},
		{"no address", "VISUALIZER_SMTP_SERVER=c:25 VISUALIZER_MAIL_FROM=d@e VISUALIZER_MAIL_TO=hunter2",
			"VISUALIZER_MAIL_TO: must be one or more email addresses"},
		{"a number without a unit", "VISUALIZER_ALARM_GRACE=90", "VISUALIZER_ALARM_GRACE: must be a duration"},
	} {
		t.Run(test.name, func(t *testing.T) {
			values := map[string]string{}
			for _, setting := range strings.Fields(test.settings) {
				name, value, _ := strings.Cut(setting, "=")
				values[name] = value
			}
			settings, err := ReadSettings(func(name string) string { return values[name] })
			if err == nil {
				if got := namesOf(settings.Receivers); got != test.wanted || settings.Grace != DefaultGrace {
					t.Errorf("got %q after %s, want %q", got, settings.Grace, test.wanted)
				}
				return
			}
			if test.wanted == "" || !strings.HasPrefix(err.Error(), test.wanted) {
				t.Errorf("got %v, want %q", err, test.wanted)
			}
			if strings.Contains(err.Error(), "hunter2") || strings.Contains(err.Error(), "\n") {
				t.Errorf("the error contains a value, or several lines: %v", err)
			}
		})
	}
}

func TestTheGraceTimeAndTheReportsAreSettings(t *testing.T) {
	settings, err := ReadSettings(func(name string) string {
		return map[string]string{"VISUALIZER_ALARM_GRACE": "5m", "VISUALIZER_REPORTS": "tasks.node-report:8080"}[name]
	})
	if err != nil || settings.Grace != 5*time.Minute || settings.Reports != "tasks.node-report:8080" {
		t.Errorf("got %+v, %v", settings, err)
	}
}

package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"
)

// fakeReceiver is a local web server that records the requests that it gets.
type fakeReceiver struct {
	*httptest.Server

	mu       sync.Mutex
	status   int
	requests []*http.Request
	bodies   []string
}

func newFakeReceiver(t *testing.T) *fakeReceiver {
	t.Helper()
	receiver := &fakeReceiver{status: http.StatusOK}
	receiver.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		receiver.mu.Lock()
		defer receiver.mu.Unlock()
		receiver.requests = append(receiver.requests, r)
		receiver.bodies = append(receiver.bodies, string(body))
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(receiver.status)
	}))
	t.Cleanup(receiver.Close)
	return receiver
}

func (f *fakeReceiver) answer(status int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.status = status
}

func (f *fakeReceiver) received() ([]*http.Request, []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return append([]*http.Request{}, f.requests...), append([]string{}, f.bodies...)
}

func address(t *testing.T, text string) *url.URL {
	t.Helper()
	address, err := url.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return address
}

var (
	begun = AlarmEvent{Alarm: Alarm{Kind: "node", Name: "node3", Text: "node node3 is down: heartbeat failure"}, Since: noon}
	ended = AlarmEvent{Alarm: Alarm{Kind: "service", Name: "home_httpd", Text: "service home_httpd: 2 of 3 tasks run"},
		Since: noon, Until: &later}
	later = noon.Add(90 * time.Second)
)

func TestAWebhookGetsJSON(t *testing.T) {
	receiver := newFakeReceiver(t)
	webhook := Webhook{URL: address(t, receiver.URL+"/hook?token=hunter2")}
	if err := webhook.Send(context.Background(), NewMessage([]AlarmEvent{ended, begun})); err != nil {
		t.Fatal(err)
	}
	requests, bodies := receiver.received()
	if got := requests[0]; got.Method != http.MethodPost || got.URL.RawQuery != "token=hunter2" ||
		got.Header.Get("Content-Type") != "application/json" {
		t.Errorf("got %s %s %v", got.Method, got.URL, got.Header)
	}
	var message map[string]any
	if err := json.Unmarshal([]byte(bodies[0]), &message); err != nil {
		t.Fatal(err)
	}
	if message["title"] != "Swarm: node node3 is down: heartbeat failure" {
		t.Errorf("title: %v", message["title"])
	}
	want := "resolved: service home_httpd: 2 of 3 tasks run (for 1m30s since 2026-01-02 12:00:00 UTC)\n" +
		"node node3 is down: heartbeat failure (since 2026-01-02 12:00:00 UTC)"
	if message["text"] != want {
		t.Errorf("text: got %v, want %s", message["text"], want)
	}
	alarms := message["alarms"].([]any)
	if resolved := alarms[0].(map[string]any); resolved["kind"] != "service" ||
		resolved["until"] != "2026-01-02T12:01:30Z" {
		t.Errorf("resolved alarm: %v", resolved)
	}
	if _, hasEnd := alarms[1].(map[string]any)["until"]; hasEnd {
		t.Errorf("active alarm: %v", alarms[1])
	}
}

func TestNtfyGetsATitleAndAPriority(t *testing.T) {
	receiver := newFakeReceiver(t)
	topic := Ntfy{URL: address(t, receiver.URL+"/swarm"), Token: "tk_hunter2"}
	for _, message := range []Message{NewMessage([]AlarmEvent{begun}), NewMessage([]AlarmEvent{ended})} {
		if err := topic.Send(context.Background(), message); err != nil {
			t.Fatal(err)
		}
	}
	requests, bodies := receiver.received()
	header := requests[0].Header
	if requests[0].URL.Path != "/swarm" || header.Get("Authorization") != "Bearer tk_hunter2" ||
		header.Get("Title") != "Swarm: node node3 is down: heartbeat failure" || header.Get("Priority") != "high" {
		t.Errorf("got %s %v", requests[0].URL, header)
	}
	if !strings.HasPrefix(bodies[0], "node node3 is down") {
		t.Errorf("body: %s", bodies[0])
	}
	if got := requests[1].Header.Get("Priority"); got != "default" {
		t.Errorf("priority of a resolved alarm: %s", got)
	}
}

func TestALoginInTheURLIsSent(t *testing.T) {
	receiver := newFakeReceiver(t)
	topic := Ntfy{URL: address(t, strings.Replace(receiver.URL, "//", "//:tk_hunter2@", 1)+"/swarm")}
	if err := topic.Send(context.Background(), NewMessage([]AlarmEvent{begun})); err != nil {
		t.Fatal(err)
	}
	requests, _ := receiver.received()
	if _, password, _ := requests[0].BasicAuth(); password != "tk_hunter2" {
		t.Errorf("got %v", requests[0].Header)
	}
}

func TestALongTextIsCutBetweenLines(t *testing.T) {
	text := strings.Repeat(strings.Repeat("ä", 50)+"\n", 99) + "end"
	cut := cutLines(text, ntfyLimit)
	if len(cut) > ntfyLimit || !strings.HasSuffix(cut, "ä\n… and 60 more lines") {
		t.Errorf("%d bytes, ending in %q", len(cut), cut[len(cut)-40:])
	}
}

func TestMailHasTheAlarmAsItsSubject(t *testing.T) {
	server := newFakeSMTP(t, nil, false)
	sender := Mail{Server: server.address, Username: "swarm", Password: "hunter2",
		From: &mail.Address{Name: "Der Schwärm", Address: "swarm@example.org"},
		To:   []*mail.Address{{Address: "one@example.org"}, {Address: "two@example.org"}}}
	if err := sender.Send(context.Background(), NewMessage([]AlarmEvent{begun})); err != nil {
		t.Fatal(err)
	}
	commands, mails := server.received()
	for _, wanted := range []string{"AUTH PLAIN", "RCPT TO:<one@example.org>", "RCPT TO:<two@example.org>"} {
		if !strings.Contains(strings.Join(commands, "\n"), wanted) {
			t.Errorf("%s is missing from %q", wanted, commands)
		}
	}
	received, err := mail.ReadMessage(strings.NewReader(mails[0]))
	if err != nil {
		t.Fatal(err)
	}
	if got := received.Header.Get("Subject"); got != "Swarm: node node3 is down: heartbeat failure" {
		t.Errorf("subject: %s", got)
	}
	body, _ := io.ReadAll(received.Body)
	if !strings.HasPrefix(string(body), "node node3 is down: heartbeat failure (since") {
		t.Errorf("body: %s", body)
	}
}

func TestMailGoesOverTLS(t *testing.T) {
	// Only its certificate is needed, which is valid for 127.0.0.1.
	web := httptest.NewTLSServer(nil)
	defer web.Close()
	trusting := web.Client().Transport.(*http.Transport).TLSClientConfig
	for _, fromStart := range []bool{false, true} {
		server := newFakeSMTP(t, &tls.Config{Certificates: web.TLS.Certificates}, fromStart)
		sender := Mail{Server: server.address, TLSFromStart: fromStart, Username: "swarm", Password: "hunter2",
			From: &mail.Address{Address: "a@example.org"}, To: []*mail.Address{{Address: "b@example.org"}}}
		if err := sender.Send(context.Background(), NewMessage([]AlarmEvent{begun})); err == nil {
			t.Errorf("from the start: %t: a certificate of an unknown authority was accepted", fromStart)
		}
		sender.TLS = &tls.Config{RootCAs: trusting.RootCAs}
		if err := sender.Send(context.Background(), NewMessage([]AlarmEvent{begun})); err != nil {
			t.Errorf("from the start: %t: %v", fromStart, err)
		}
		if _, mails := server.received(); len(mails) != 1 {
			t.Errorf("from the start: %t: %d mails", fromStart, len(mails))
		}
	}
}

func TestErrorsOfReceiversContainNoSecretsAndSayIfARetryCanHelp(t *testing.T) {
	web, server := newFakeReceiver(t), newFakeSMTP(t, nil, false)
	gone := httptest.NewServer(nil)
	gone.Close()
	sender := Mail{Server: server.address, Username: "swarm", Password: "hunter2",
		From: &mail.Address{Address: "a@example.org"}, To: []*mail.Address{{Address: "b@example.org"}}}
	hook := Webhook{URL: address(t, web.URL+"/hunter2")}
	for _, test := range []struct {
		name      string
		prepare   func()
		receiver  Receiver
		permanent bool
		wanted    string
	}{
		{"a server that is down", func() {}, Webhook{URL: address(t, gone.URL+"/hunter2")}, false, "does not answer"},
		{"a server with an error", func() { web.answer(503) }, hook, false, "status 503"},
		{"too many messages", func() { web.answer(429) }, hook, false, "status 429"},
		{"a wrong token", func() { web.answer(403) }, hook, true, "status 403"},
		{"a redirect", func() { web.answer(302) }, hook, true, "a redirect"},
		{"a mail server that is busy", func() { server.answer("MAIL", "451 later") }, sender, false, "451 later"},
		{"a wrong password", func() { server.answer("AUTH", "535 not hunter2") }, sender, true, "535 at the login"},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.prepare()
			err := test.receiver.Send(context.Background(), NewMessage([]AlarmEvent{begun}))
			if err == nil || !strings.Contains(err.Error(), test.wanted) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("got %v", err)
			}
			if permanent := (permanentError{}); errors.As(err, &permanent) != test.permanent {
				t.Errorf("permanent: want %t, got %v", test.permanent, err)
			}
		})
	}
}

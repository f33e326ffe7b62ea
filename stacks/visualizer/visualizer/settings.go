package main

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/mail"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"
)

// DefaultGrace is three times as long as the longest problem that swarm solves by itself. With swarm's default
// settings, a node is down after 15 s without a heartbeat, a new leader is elected within 20 s, a failed task is
// restarted after 5 s, and a replaced task has 10 s to stop.
const DefaultGrace = time.Minute

// settings reads environment variables. Instead of NAME, NAME_FILE can be set to the path of a file with the value, for
// Docker secrets. Errors contain the name of the variable, but never its value: it may be a secret, even where a path
// is expected.
type settings struct {
	getenv func(string) string
	errs   []error
}

func (s *settings) reject(name, format string, values ...any) {
	s.errs = append(s.errs, fmt.Errorf("%s: %s", name, fmt.Sprintf(format, values...)))
}

// text returns the value, or "" if it isn't set, and the name of the variable that it comes from.
func (s *settings) text(name string) (value, from string) {
	value, from = s.getenv(name), name
	file := s.getenv(name + "_FILE")
	if file == "" {
		return value, from
	}
	from = name + "_FILE"
	if value != "" {
		s.reject(from, "set either this or %s", name)
		return "", from
	}
	content, err := os.ReadFile(file)
	var cause *fs.PathError
	if errors.As(err, &cause) {
		s.reject(from, "cannot read the file: %v", cause.Err)
	} else if value = strings.TrimRight(string(content), "\r\n"); value == "" {
		s.reject(from, "the file is empty")
	}
	return value, from
}

// url returns nil if the variable isn't set or is invalid. It also returns the name of the variable.
func (s *settings) url(name string) (*url.URL, string) {
	value, from := s.text(name)
	if value == "" {
		return nil, from
	}
	address, err := url.Parse(strings.TrimSpace(value))
	if err != nil || address.Hostname() == "" || (address.Scheme != "http" && address.Scheme != "https") {
		s.reject(from, "must be a URL that begins with http:// or https://")
		return nil, from
	}
	return address, from
}

func (s *settings) grace(name string) time.Duration {
	value, from := s.text(name)
	if value == "" {
		return DefaultGrace
	}
	grace, err := time.ParseDuration(value)
	if err != nil || grace < 0 || grace > 24*time.Hour {
		s.reject(from, "must be a duration from 0s to 24h, such as 90s or 5m")
	}
	return grace
}

func (s *settings) webhook() []Receiver {
	if address, _ := s.url("VISUALIZER_WEBHOOK_URL"); address != nil {
		return []Receiver{Webhook{URL: address}}
	}
	return nil
}

func (s *settings) ntfy() []Receiver {
	address, addressFrom := s.url("VISUALIZER_NTFY_URL")
	token, tokenFrom := s.text("VISUALIZER_NTFY_TOKEN")
	switch {
	case address == nil && token != "":
		s.reject(tokenFrom, "has no effect without VISUALIZER_NTFY_URL")
	case address == nil:
	case strings.Trim(address.Path, "/") == "":
		s.reject(addressFrom, "must end with the name of a topic, as in https://ntfy.example.org/swarm")
	case strings.ContainsAny(token, "\r\n"):
		s.reject(tokenFrom, "must be a single line")
	default:
		return []Receiver{Ntfy{URL: address, Token: token}}
	}
	return nil
}

func (s *settings) mail() []Receiver {
	const server, username, password, sender, addressees = "VISUALIZER_SMTP_SERVER", "VISUALIZER_SMTP_USERNAME",
		"VISUALIZER_SMTP_PASSWORD", "VISUALIZER_MAIL_FROM", "VISUALIZER_MAIL_TO"
	names := []string{server, username, password, sender, addressees}
	values, given := map[string]string{}, ""
	for _, name := range names {
		value, from := s.text(name)
		values[name] = value
		if value != "" && given == "" {
			given = from
		}
	}
	if given == "" {
		return nil
	}
	for _, name := range []string{server, sender, addressees} {
		if values[name] == "" {
			s.reject(name, "must also be set, because %s is", given)
		}
	}
	if (values[username] == "") != (values[password] == "") {
		s.reject(username, "must be set together with %s", password)
	}
	if len(s.errs) > 0 {
		return nil
	}
	result := Mail{Server: values[server], Username: values[username], Password: values[password]}
	host, port, err := net.SplitHostPort(result.Server)
	if err != nil || host == "" || port == "" {
		s.reject(server, "must be host:port, as in mail.example.org:587")
	}
	// Port 465 uses TLS from the start (RFC 8314, 7.3).
	result.TLSFromStart = port == "465"
	if result.From, err = mail.ParseAddress(values[sender]); err != nil {
		s.reject(sender, "must be an email address")
	}
	if result.To, err = mail.ParseAddressList(values[addressees]); err != nil {
		s.reject(addressees, "must be one or more email addresses, separated by commas")
	}
	return []Receiver{result}
}

// reports returns the address at which the nodes answer with their reports.
func (s *settings) reports(name string) string {
	value, from := s.text(name)
	if host, port, err := net.SplitHostPort(value); value != "" && (err != nil || host == "" || port == "") {
		s.reject(from, "must be host:port, as in tasks.node-report:8080")
	}
	return value
}

// Settings are those of the environment variables. By default, there are neither receivers nor reports.
type Settings struct {
	Receivers []Receiver
	Grace     time.Duration
	// Reports is host:port of the nodes' reports.
	Reports string
}

// ReadSettings reads all settings. The error is a single line.
func ReadSettings(getenv func(string) string) (Settings, error) {
	s := &settings{getenv: getenv}
	result := Settings{Grace: s.grace("VISUALIZER_ALARM_GRACE"), Reports: s.reports("VISUALIZER_REPORTS")}
	result.Receivers = slices.Concat(s.webhook(), s.ntfy(), s.mail())
	if len(s.errs) > 0 {
		return Settings{}, s.errs[0]
	}
	return result, nil
}

package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"net/smtp"
	"net/textproto"
	"os"
	"strings"
	"time"
)

// Mail sends each message to one or more addresses.
type Mail struct {
	// Server is host:port.
	Server string
	// TLSFromStart starts the connection with TLS. Otherwise, it switches to TLS if the server offers that (STARTTLS).
	TLSFromStart bool
	Username     string
	// Password is only sent over TLS, or to a server on this machine.
	Password string
	From     *mail.Address
	To       []*mail.Address
	// TLS is nil for the default settings.
	TLS *tls.Config
}

func (m Mail) Name() string { return "mail" }

func (m Mail) Send(ctx context.Context, message Message) error {
	client, err := m.connect(ctx)
	if err != nil {
		return fmt.Errorf("does not answer: %w", err)
	}
	defer client.Close()
	err = m.transfer(client, message)
	var answer *textproto.Error
	if !errors.As(err, &answer) {
		return err
	}
	err = fmt.Errorf("refuses the message: %d %s", answer.Code, answer.Msg)
	// RFC 5321: codes 5yz are permanent errors, 4yz temporary ones.
	if answer.Code >= 500 {
		return permanentError{err}
	}
	return err
}

func (m Mail) connect(ctx context.Context) (*smtp.Client, error) {
	host, _, err := net.SplitHostPort(m.Server)
	if err != nil {
		return nil, err
	}
	connection, err := (&net.Dialer{}).DialContext(ctx, "tcp", m.Server)
	if err != nil {
		return nil, err
	}
	// The package smtp doesn't support contexts.
	if deadline, ok := ctx.Deadline(); ok {
		_ = connection.SetDeadline(deadline)
	}
	if m.TLSFromStart {
		connection = tls.Client(connection, m.tls(host))
	}
	client, err := smtp.NewClient(connection, host)
	if err != nil {
		connection.Close()
	}
	return client, err
}

func (m Mail) tls(host string) *tls.Config {
	if m.TLS == nil {
		return &tls.Config{ServerName: host}
	}
	settings := m.TLS.Clone()
	settings.ServerName = host
	return settings
}

func (m Mail) transfer(client *smtp.Client, message Message) error {
	host, _, _ := net.SplitHostPort(m.Server)
	// By default, the client calls itself localhost, which some servers reject.
	if name, err := os.Hostname(); err == nil {
		if err := client.Hello(name); err != nil {
			return err
		}
	}
	if offered, _ := client.Extension("STARTTLS"); offered {
		if err := client.StartTLS(m.tls(host)); err != nil {
			return err
		}
	}
	if m.Username != "" {
		if err := client.Auth(smtp.PlainAuth("", m.Username, m.Password, host)); err != nil {
			return loginError(err)
		}
	}
	if err := client.Mail(m.From.Address); err != nil {
		return err
	}
	for _, to := range m.To {
		if err := client.Rcpt(to.Address); err != nil {
			return err
		}
	}
	body, err := client.Data()
	if err != nil {
		return err
	}
	if _, err := body.Write(m.encode(message, time.Now())); err != nil {
		return err
	}
	if err := body.Close(); err != nil {
		return err
	}
	// The server has accepted the message already, so an error doesn't matter.
	_ = client.Quit()
	return nil
}

func (m Mail) encode(message Message, now time.Time) []byte {
	to := []string{}
	for _, address := range m.To {
		to = append(to, address.String())
	}
	_, domain, _ := strings.Cut(m.From.Address, "@")
	var encoded bytes.Buffer
	for _, header := range [][2]string{
		{"From", m.From.String()},
		{"To", strings.Join(to, ", ")},
		{"Subject", mime.QEncoding.Encode("utf-8", message.Title)},
		{"Date", now.Format(time.RFC1123Z)},
		{"Message-ID", fmt.Sprintf("<%s@%s>", randomID(), domain)},
		// Prevents automatic replies, such as out-of-office messages (RFC 3834).
		{"Auto-Submitted", "auto-generated"},
		{"MIME-Version", "1.0"},
		{"Content-Type", "text/plain; charset=utf-8"},
		{"Content-Transfer-Encoding", "quoted-printable"},
	} {
		fmt.Fprintf(&encoded, "%s: %s\r\n", header[0], header[1])
	}
	encoded.WriteString("\r\n")
	text := quotedprintable.NewWriter(&encoded)
	_, _ = text.Write([]byte(message.Text + "\n"))
	_ = text.Close()
	return encoded.Bytes()
}

func randomID() string {
	id := make([]byte, 16)
	_, _ = rand.Read(id)
	return fmt.Sprintf("%x", id)
}

// loginError returns the error of a failed login without the server's text, which may contain the password in some
// encoding.
func loginError(err error) error {
	var answer *textproto.Error
	if errors.As(err, &answer) {
		return &textproto.Error{Code: answer.Code, Msg: "at the login"}
	}
	return fmt.Errorf("no login: %w", err)
}

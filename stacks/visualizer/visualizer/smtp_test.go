package main

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
)

// fakeSMTP is a local mail server that records the commands and mails that it gets.
type fakeSMTP struct {
	address string
	// tls is nil if the server doesn't offer STARTTLS.
	tls *tls.Config

	mu       sync.Mutex
	answers  map[string]string
	commands []string
	mails    []string
}

func newFakeSMTP(t *testing.T, settings *tls.Config, fromStart bool) *fakeSMTP {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	if fromStart {
		listener, settings = tls.NewListener(listener, settings), nil
	}
	server := &fakeSMTP{address: listener.Addr().String(), tls: settings, answers: map[string]string{}}
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			go server.serve(connection)
		}
	}()
	return server
}

// answer sets the server's answer to a command, such as AUTH.
func (f *fakeSMTP) answer(command, line string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.answers[command] = line
}

func (f *fakeSMTP) received() (commands, mails []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return append([]string{}, f.commands...), append([]string{}, f.mails...)
}

func (f *fakeSMTP) serve(connection net.Conn) {
	defer connection.Close()
	lines := bufio.NewScanner(connection)
	say := func(line string) { fmt.Fprintf(connection, "%s\r\n", line) }
	say("220 mail.test")
	secure := f.tls == nil
	for lines.Scan() {
		command, _, _ := strings.Cut(lines.Text(), " ")
		f.mu.Lock()
		f.commands = append(f.commands, lines.Text())
		answer, given := f.answers[command]
		f.mu.Unlock()
		switch {
		case given:
			say(answer)
		case command == "EHLO" && !secure:
			say("250-mail.test\r\n250 STARTTLS")
		case command == "STARTTLS":
			say("220 go on")
			connection, secure = tls.Server(connection, f.tls), true
			lines = bufio.NewScanner(connection)
		case command == "EHLO":
			say("250-mail.test\r\n250 AUTH PLAIN")
		case command == "AUTH":
			say("235 welcome")
		case command == "DATA":
			say("354 go on")
			mail := []string{}
			for lines.Scan() && lines.Text() != "." {
				mail = append(mail, lines.Text())
			}
			f.mu.Lock()
			f.mails = append(f.mails, strings.Join(mail, "\n"))
			f.mu.Unlock()
			say("250 taken")
		case command == "QUIT":
			say("221 bye")
			return
		default:
			say("250 ok")
		}
	}
}

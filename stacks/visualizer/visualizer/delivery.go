package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"
)

// Receiver sends messages to a webhook, an ntfy topic or mail addresses. Its errors are logged, so they must not
// contain secrets.
type Receiver interface {
	Name() string
	Send(ctx context.Context, message Message) error
}

// permanentError is an error that a retry can't solve, such as a wrong token.
type permanentError struct{ error }

// Retries configures when a message is sent again after an error.
type Retries struct {
	// First is the first pause; each further one is twice as long, up to Longest.
	First, Longest time.Duration
	// GiveUp is the age at which a message is dropped.
	GiveUp time.Duration
}

// DefaultRetries is long enough for a night without a connection, and costs one small request every five minutes.
var DefaultRetries = Retries{First: 5 * time.Second, Longest: 5 * time.Minute, GiveUp: 24 * time.Hour}

const (
	sendTimeout = 30 * time.Second
	// The maximum number of messages that wait for a receiver, far more than a day of alarms. Further ones are dropped
	// and logged.
	maxQueue = 100
)

// delivery sends messages to one receiver in their order, without delaying other receivers.
type delivery struct {
	receiver Receiver
	retries  Retries
	log      io.Writer
	queue    chan Message
}

func newDelivery(receiver Receiver, retries Retries, log io.Writer) *delivery {
	return &delivery{receiver: receiver, retries: retries, log: log, queue: make(chan Message, maxQueue)}
}

// enqueue never blocks.
func (d *delivery) enqueue(message Message) {
	select {
	case d.queue <- message:
	default:
		d.logf("%d messages are waiting already: dropped %q", maxQueue, message.Title)
	}
}

func (d *delivery) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case message := <-d.queue:
			d.deliver(ctx, message)
		}
	}
}

// deliver sends a message, with retries. It only logs the first error and the result.
func (d *delivery) deliver(ctx context.Context, message Message) {
	began, wait := time.Now(), d.retries.First
	for attempt := 1; ; attempt++ {
		err := d.send(ctx, message)
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			if attempt > 1 {
				d.logf("accepted %q at attempt %d", message.Title, attempt)
			}
			return
		}
		if permanent := (permanentError{}); errors.As(err, &permanent) || time.Since(began)+wait > d.retries.GiveUp {
			d.logf("%v: gave up %q after %d attempts", err, message.Title, attempt)
			return
		}
		if attempt == 1 {
			d.logf("%v: trying again for %s", err, d.retries.GiveUp)
		}
		pause(ctx, wait)
		wait = min(2*wait, d.retries.Longest)
	}
}

func (d *delivery) send(ctx context.Context, message Message) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	return d.receiver.Send(ctx, message)
}

func (d *delivery) logf(format string, values ...any) {
	fmt.Fprintf(d.log, "visualizer: %s: %s\n", d.receiver.Name(), fmt.Sprintf(format, values...))
}

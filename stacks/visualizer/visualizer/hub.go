package main

import (
	"bytes"
	"context"
	"sync"
)

// Hub distributes the snapshots of one watcher to all connected browsers. The watcher only runs while there are any.
type Hub struct {
	watch func(ctx context.Context, publish func([]byte) bool)

	mu       sync.Mutex
	browsers map[chan []byte]bool
	latest   []byte
	stop     context.CancelFunc
}

// NewHub returns a hub that runs watch while browsers are connected. watch must return when its context is cancelled.
func NewHub(watch func(ctx context.Context, publish func([]byte) bool)) *Hub {
	return &Hub{watch: watch, browsers: map[chan []byte]bool{}}
}

// Subscribe returns a channel that receives the latest snapshot and then each change, and a function that ends the
// subscription. A slow browser skips to the newest snapshot.
func (h *Hub) Subscribe() (<-chan []byte, func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	browser := make(chan []byte, 1)
	h.browsers[browser] = true
	if h.latest != nil {
		browser <- h.latest
	}
	if h.stop == nil {
		ctx, stop := context.WithCancel(context.Background())
		h.stop = stop
		go h.watch(ctx, func(snapshot []byte) bool { return h.publish(ctx, snapshot) })
	}
	return browser, func() { h.unsubscribe(browser) }
}

func (h *Hub) unsubscribe(browser chan []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.browsers, browser)
	if len(h.browsers) == 0 && h.stop != nil {
		h.stop()
		// Forget the latest snapshot, as it may be outdated when the next browser connects.
		h.stop, h.latest = nil, nil
	}
}

func (h *Hub) publish(ctx context.Context, snapshot []byte) (changed bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if ctx.Err() != nil || bytes.Equal(snapshot, h.latest) {
		return false
	}
	h.latest = snapshot
	for browser := range h.browsers {
		select {
		case <-browser:
		default:
		}
		browser <- snapshot
	}
	return true
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"
)

const (
	// Long enough for a busy machine; an engine that hangs never answers.
	answerTimeout = 10 * time.Second
	readTimeout   = 30 * time.Second
	maxErrorBody  = 8 << 10
)

// Engine is a client for the socket of a Docker engine. It only sends GET requests.
type Engine struct {
	socket string
	client *http.Client

	// version is the path prefix for the API version, such as "/v1.47"; "" while the version is unknown.
	version atomic.Value
}

// NewEngine returns a client for the Unix socket with this path. It doesn't connect yet.
func NewEngine(socket string) *Engine {
	transport := &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return (&net.Dialer{Timeout: answerTimeout}).DialContext(ctx, "unix", socket)
		},
		ResponseHeaderTimeout: answerTimeout,
		IdleConnTimeout:       time.Minute,
	}
	engine := &Engine{socket: socket, client: &http.Client{Transport: transport}}
	engine.version.Store("")
	return engine
}

// Read returns all nodes, services and tasks. Every error is a *Problem, unless ctx was cancelled.
func (e *Engine) Read(ctx context.Context) (Objects, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	var objects Objects
	var err error
	// Not in parallel: without quorum, the engine logs each failed request, so stop after the first one.
	if objects.Nodes, err = list[apiNode](ctx, e, "/nodes"); err != nil {
		return Objects{}, err
	}
	// Read tasks before services: if the service of a task is missing, it was removed, and isn't just new.
	if objects.Tasks, err = list[apiTask](ctx, e, "/tasks"); err != nil {
		return Objects{}, err
	}
	objects.Services, err = list[apiService](ctx, e, "/services")
	return objects, err
}

// Watch calls changed once it is connected, and then for each event of the engine that may mean a change of the swarm.
// It returns when the stream of events ends.
func (e *Engine) Watch(ctx context.Context, changed func()) error {
	// Every manager has events for changes of nodes and services. There are none for tasks: only the machine of a
	// container has events when it starts or dies. Events of health checks (exec_*) are irrelevant.
	filters := url.QueryEscape(`{"type":["node","service","container"],` +
		`"event":["create","update","remove","start","die"]}`)
	body, err := e.get(ctx, "/events?filters="+filters)
	if err != nil {
		return err
	}
	defer body.Close()
	changed()
	decoder := json.NewDecoder(body)
	for {
		var event struct{ Type string }
		if err := decoder.Decode(&event); err != nil {
			return e.failure(ctx, "GET /events", err)
		}
		changed()
	}
}

func list[T any](ctx context.Context, e *Engine, path string) ([]T, error) {
	body, err := e.get(ctx, path)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	all, err := decodeEach[T](body)
	if err != nil {
		return nil, e.failure(ctx, "GET "+path, err)
	}
	// The connection can only be reused if the body was read completely.
	_, _ = io.Copy(io.Discard, body)
	return all, nil
}

func (e *Engine) get(ctx context.Context, path string) (io.ReadCloser, error) {
	version, err := e.negotiate(ctx)
	if err != nil {
		return nil, err
	}
	response, err := e.request(ctx, version+path)
	if err != nil {
		return nil, err
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer response.Body.Close()
	e.version.Store("")
	var answer struct{ Message string }
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxErrorBody))
	if json.Unmarshal(text, &answer) != nil || answer.Message == "" {
		answer.Message = strings.TrimSpace(string(text))
	}
	withoutQuery, _, _ := strings.Cut(path, "?")
	return nil, engineRefused(withoutQuery, response.StatusCode, answer.Message)
}

// negotiate asks the engine for its newest API version. No fixed version works with all engines: Docker 29 supports
// none below 1.44, Docker 24 none above 1.43, and paths without a version are deprecated. After each error it asks
// again, as the engine may have been upgraded.
func (e *Engine) negotiate(ctx context.Context) (string, error) {
	if version := e.version.Load().(string); version != "" {
		return version, nil
	}
	response, err := e.request(ctx, "/_ping")
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	_, _ = io.Copy(io.Discard, io.LimitReader(response.Body, maxErrorBody))
	if response.StatusCode != http.StatusOK {
		return "", engineRefused("/_ping", response.StatusCode, response.Status)
	}
	version := response.Header.Get("Api-Version")
	if version == "" {
		return "", nil
	}
	e.version.Store("/v" + version)
	return "/v" + version, nil
}

func (e *Engine) request(ctx context.Context, path string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://docker"+path, nil)
	if err != nil {
		return nil, e.failure(ctx, fmt.Sprintf("GET %q", path), err)
	}
	response, err := e.client.Do(request)
	if err != nil {
		var outer *url.Error
		if errors.As(err, &outer) {
			err = outer.Err
		}
		withoutQuery, _, _ := strings.Cut(path, "?")
		return nil, e.failure(ctx, "GET "+withoutQuery, err)
	}
	return response, nil
}

// failure returns the error for a failed request. If ctx was cancelled, because all browsers have disconnected, this is
// not a problem of the engine.
func (e *Engine) failure(ctx context.Context, step string, cause error) error {
	if ctx.Err() == context.Canceled {
		return ctx.Err()
	}
	e.version.Store("")
	return engineUnreachable(e.socket, fmt.Errorf("%s: %w", step, cause))
}

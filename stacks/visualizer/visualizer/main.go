// Command visualizer shows a Docker Swarm live on one web page: its nodes, and their tasks by service and state.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	listen := flag.String("listen", setting("VISUALIZER_LISTEN", ":8080"), "address to serve on (VISUALIZER_LISTEN)")
	socket := flag.String("socket", setting("VISUALIZER_SOCKET", "/var/run/docker.sock"),
		"unix socket of a manager's Docker engine (VISUALIZER_SOCKET)")
	report := flag.String("report", "", "serve a report on the machine whose files are mounted at this path, instead of the page")
	test := flag.Bool("test-receivers", false, "send a test message to each alarm receiver, and exit")
	flag.Parse()
	settings, err := ReadSettings(os.Getenv)
	switch {
	case *report != "":
		err = serveReport(*listen, *report, os.Getenv("VISUALIZER_NODE"))
	case err != nil:
	case *test:
		err = testReceivers(settings.Receivers, os.Stdout)
	default:
		err = serve(*listen, *socket, settings)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "visualizer:", err)
		os.Exit(1)
	}
}

func setting(name, fallback string) string {
	if value := os.Getenv(name); value != "" {
		return value
	}
	return fallback
}

// serveReport answers the visualizer, which asks every node.
func serveReport(listen, root, node string) error {
	if node == "" {
		return errors.New("VISUALIZER_NODE must be the node's id, `{{.Node.ID}}` in a compose file")
	}
	ctx, stop := untilStopped()
	defer stop()
	return listenAndServe(ctx, listen, ReportHandler(root, node), "reporting on "+node)
}

func serve(listen, socket string, settings Settings) error {
	ctx, stop := untilStopped()
	defer stop()
	watcher := &Watcher{
		Engine:    NewEngine(socket),
		Intervals: DefaultIntervals,
		Reports:   Reports{Address: settings.Reports, Interval: DefaultReportInterval},
		Sites:     Sites{Port: httpsPort, Interval: DefaultReportInterval},
	}
	notifier := &Notifier{
		Watcher:   watcher,
		Tracker:   AlarmTracker{Grace: settings.Grace},
		Receivers: settings.Receivers,
		Interval:  DefaultInterval,
		Retries:   DefaultRetries,
		Log:       os.Stderr,
	}
	go watcher.Reports.Run(ctx)
	go watcher.Sites.Run(ctx)
	go notifier.Run(ctx)
	return listenAndServe(ctx, listen, NewHandler(watcher, NewHub(watcher.Run)), "reading "+socket)
}

// untilStopped returns a context that ends with a signal: process 1 of a container has no default signal handlers.
func untilStopped() (context.Context, context.CancelFunc) {
	return signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
}

func listenAndServe(ctx context.Context, listen string, handler http.Handler, purpose string) error {
	listener, err := net.Listen("tcp", listen)
	if err != nil {
		return fmt.Errorf("cannot serve on %s: %w. Choose another address with -listen", listen, err)
	}
	server := &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: 10 * time.Second,
		// Also ends the live streams, for which Shutdown would wait otherwise.
		BaseContext: func(net.Listener) context.Context { return ctx },
	}
	fmt.Printf("visualizer: serving on %s, %s\n", listener.Addr(), purpose)
	stopped := make(chan error, 1)
	go func() { stopped <- server.Serve(listener) }()
	select {
	case err := <-stopped:
		return err
	case <-ctx.Done():
	}
	ending, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	if err := server.Shutdown(ending); err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return nil
}

package main

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"
)

const day = 24 * time.Hour

// fakeProxy has a certificate of 90 days for each name, of which the given days are left.
type fakeProxy struct {
	*httptest.Server
	daysLeft sync.Map
}

func newFakeProxy(t *testing.T, daysLeft map[string]int) *fakeProxy {
	proxy := &fakeProxy{Server: httptest.NewUnstartedServer(http.NotFoundHandler())}
	for name, days := range daysLeft {
		proxy.daysLeft.Store(name, days)
	}
	proxy.TLS = &tls.Config{GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		days, found := proxy.daysLeft.Load(hello.ServerName)
		if !found {
			return nil, net.ErrClosed
		}
		return new(newCertificate(t, days.(int))), nil
	}}
	proxy.StartTLS()
	t.Cleanup(proxy.Close)
	return proxy
}

func TestCertificatesOfSitesRaiseAlarms(t *testing.T) {
	proxy := newFakeProxy(t, map[string]int{"shop.test": 3, "any-name.blog.test": -1, "wiki.test": 20})
	engine := newFakeEngine(t)
	serve := func(labels map[string]any) {
		engine.change(func(objects map[string]any) {
			spec := objects["services"].([]any)[0].(map[string]any)["Spec"].(map[string]any)
			spec["TaskTemplate"].(map[string]any)["ContainerSpec"].(map[string]any)["Labels"] = labels
		})
	}
	serve(map[string]any{
		routeLabel + "shop.test/": "shop_web:80", routeLabel + "shop.test/api/": "shop_api:80",
		routeLabel + "*.blog.test/": "blog_web:80", routeLabel + "wiki.test/": "wiki_web:80",
		routeLabel + "new.test/": "new_web:80", "password": "hunter2",
	})
	engine.change(func(objects map[string]any) {
		for _, object := range objects["nodes"].([]any) {
			node := object.(map[string]any)
			if node["Description"].(map[string]any)["Hostname"] == "node4" {
				node["Spec"].(map[string]any)["Labels"] = map[string]any{"pulumi-swarm.https": "proxy"}
				node["Status"].(map[string]any)["Addr"] = "127.0.0.1"
			}
		}
	})
	_, port, _ := net.SplitHostPort(proxy.Listener.Addr().String())
	watcher := &Watcher{Engine: NewEngine(engine.socket), Sites: Sites{Port: port}}
	read := func() (alarms []string) {
		snapshot, err := watcher.Read(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		for _, alarm := range snapshot.Alarms() {
			subject, _, _ := strings.Cut(alarm.Text, " ends at ")
			alarms = append(alarms, subject)
		}
		return alarms
	}
	expect := func(when string, wanted ...string) {
		t.Helper()
		read()
		watcher.Sites.Refresh(context.Background())
		if got := read(); strings.Join(got, "\n") != strings.Join(wanted, "\n") {
			t.Errorf("%s: got %q, want %q", when, got, wanted)
		}
	}
	const blog, shop = "node node4: the certificate of *.blog.test", "node node4: the certificate of shop.test"

	expect("at first", blog, shop)
	proxy.daysLeft.Store("shop.test", 89)
	expect("after a renewal", blog)
	proxy.Close()
	expect("while the proxy doesn't answer", blog)
	serve(map[string]any{routeLabel + "shop.test/": "shop_web:80"})
	expect("after the removal of the site")
}

func TestACertificateOfASiteEnds(t *testing.T) {
	now := time.Now()
	for _, test := range []struct {
		lifetime, left time.Duration
		wanted         bool
	}{
		{90 * day, 15 * day, false},
		{90 * day, 13 * day, true},
		{45 * day, 8 * day, false},
		{45 * day, 7 * day, true},
		{12 * time.Hour, 3 * time.Hour, false},
		{12 * time.Hour, time.Hour, true},
		{365 * day, 30 * day, false},
	} {
		end := now.Add(test.left)
		if got := isEnding(Certificate{From: end.Add(-test.lifetime), Until: end}, now); got != test.wanted {
			t.Errorf("%s left of %s: got %t", test.left, test.lifetime, got)
		}
	}
}

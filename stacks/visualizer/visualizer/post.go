package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strings"
)

// postClient doesn't follow redirects: a POST would become a GET without the message, and a token could be sent to
// another host.
var postClient = &http.Client{
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// Webhook sends each message as JSON.
type Webhook struct{ URL *url.URL }

func (w Webhook) Name() string { return "webhook" }

func (w Webhook) Send(ctx context.Context, message Message) error {
	body, err := json.Marshal(message)
	if err != nil {
		return permanentError{err}
	}
	return post(ctx, w.URL, body, map[string]string{"Content-Type": "application/json"})
}

// Ntfy sends each message as text with a title. See https://docs.ntfy.sh/publish/.
type Ntfy struct {
	// URL of the topic.
	URL *url.URL
	// Token is empty if the topic needs none, or if the URL contains a login.
	Token string
}

// ntfy turns longer messages into attachments.
const ntfyLimit = 4096

func (n Ntfy) Name() string { return "ntfy" }

func (n Ntfy) Send(ctx context.Context, message Message) error {
	headers := map[string]string{
		"Title":    mime.QEncoding.Encode("utf-8", message.Title),
		"Tags":     "heavy_check_mark",
		"Priority": "default",
	}
	if message.urgent() {
		headers["Tags"], headers["Priority"] = "warning", "high"
	}
	if n.Token != "" {
		headers["Authorization"] = "Bearer " + n.Token
	}
	return post(ctx, n.URL, []byte(cutLines(message.Text, ntfyLimit)), headers)
}

func post(ctx context.Context, to *url.URL, body []byte, headers map[string]string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, to.String(), bytes.NewReader(body))
	if err != nil {
		return permanentError{errors.New("its URL can't be used")}
	}
	request.Header.Set("User-Agent", "visualizer")
	for name, value := range headers {
		request.Header.Set(name, value)
	}
	response, err := postClient.Do(request)
	if err != nil {
		// The outer error contains the URL, which may contain a token.
		var outer *url.Error
		if errors.As(err, &outer) {
			err = outer.Err
		}
		return fmt.Errorf("does not answer: %w", err)
	}
	defer response.Body.Close()
	_, _ = io.Copy(io.Discard, io.LimitReader(response.Body, maxErrorBody))
	return statusError(response.StatusCode)
}

// statusError returns nil if the receiver accepted the message. The error doesn't contain the text of the answer, as a
// server may repeat the request in it, including secrets.
func statusError(status int) error {
	err := fmt.Errorf("answers with status %d", status)
	switch {
	case status < 300:
		return nil
	case status < 400:
		return permanentError{fmt.Errorf("%w, a redirect: set the URL to its target", err)}
	case status >= 500, status == http.StatusRequestTimeout, status == http.StatusTooEarly,
		status == http.StatusTooManyRequests:
		return err
	default:
		return permanentError{err}
	}
}

// cutLines shortens a text to limit bytes by replacing lines at its end with their number.
func cutLines(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	const room = len("\n… and 12345 more lines")
	lines := strings.Split(text, "\n")
	kept, length := 0, 0
	for kept < len(lines) && length+len(lines[kept])+1 <= limit-room {
		length += len(lines[kept]) + 1
		kept++
	}
	return strings.Join(append(lines[:kept:kept], fmt.Sprintf("… and %d more lines", len(lines)-kept)), "\n")
}

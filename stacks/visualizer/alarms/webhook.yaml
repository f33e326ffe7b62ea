# Makes the visualizer send alarms to a webhook. Use it after ../compose.yaml, see ../visualizer/README.md.
services:
  visualizer:
    environment:
      VISUALIZER_WEBHOOK_URL_FILE: /run/secrets/webhook-url
      # How long an alarm has to last before it is sent; if empty, one minute.
      VISUALIZER_ALARM_GRACE: ${VISUALIZER_ALARM_GRACE:-}
    secrets: [webhook-url]

secrets:
  webhook-url: {}

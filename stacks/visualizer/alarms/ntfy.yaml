# Makes the visualizer send alarms to an ntfy topic. Use it after ../compose.yaml, see ../visualizer/README.md.
services:
  visualizer:
    environment:
      VISUALIZER_NTFY_URL_FILE: /run/secrets/ntfy-url
      # How long an alarm has to last before it is sent; if empty, one minute.
      VISUALIZER_ALARM_GRACE: ${VISUALIZER_ALARM_GRACE:-}
    secrets: [ntfy-url]

secrets:
  ntfy-url: {}

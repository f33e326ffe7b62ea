# Makes the visualizer send alarms by mail. Use it after ../compose.yaml, see ../visualizer/README.md.
services:
  visualizer:
    environment:
      VISUALIZER_SMTP_SERVER: ${VISUALIZER_SMTP_SERVER}
      VISUALIZER_SMTP_USERNAME: ${VISUALIZER_SMTP_USERNAME}
      VISUALIZER_SMTP_PASSWORD_FILE: /run/secrets/smtp-password
      VISUALIZER_MAIL_FROM: ${VISUALIZER_MAIL_FROM}
      VISUALIZER_MAIL_TO: ${VISUALIZER_MAIL_TO}
      # How long an alarm has to last before it is sent; if empty, one minute.
      VISUALIZER_ALARM_GRACE: ${VISUALIZER_ALARM_GRACE:-}
    secrets: [smtp-password]

secrets:
  smtp-password: {}

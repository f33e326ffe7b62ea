#!/bin/sh
if count=$(sql 'INSERT INTO visits DEFAULT VALUES; SELECT count(*) FROM visits'); then
  printf 'Content-Type: text/plain\r\n\r\n%s, visitor %s\n' "$GREETING" "$count"
else
  printf 'Status: 503 Service Unavailable\r\n\r\n'
fi

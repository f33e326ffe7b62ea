FROM alpine:3
RUN apk add --no-cache busybox-extras postgresql-client

COPY sql /usr/local/bin/
COPY index.cgi /www/cgi-bin/
USER 65534
CMD ["httpd", "-f", "-p", "8080", "-h", "/www"]

# Builds an image that contains only the visualizer. To build it for PCs and ARM boards at once:
#   docker buildx build --platform linux/amd64,linux/arm64,linux/arm/v7 --tag <registry>/swarm/visualizer:1 --push .
# Without buildx, Docker sets none of the platform variables, and builds for the machine itself.
FROM --platform=${BUILDPLATFORM:-linux} golang:1.27-alpine AS build
ARG TARGETOS TARGETARCH TARGETVARIANT
WORKDIR /visualizer
COPY go.mod *.go ./
COPY page page
RUN CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH GOARM=${TARGETVARIANT#v} \
    go build -trimpath -ldflags '-s -w' -o /out/visualizer .

# No HEALTHCHECK: with one, tasks would be "starting" until the first check, for up to 30 seconds.
FROM scratch
COPY --from=build /out/visualizer /visualizer
# For alarm receivers with https, and mail servers with TLS.
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
EXPOSE 8080
ENTRYPOINT ["/visualizer"]

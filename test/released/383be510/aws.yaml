machines:
  kind: aws
  region: us-east-1
  zones: [a, b]
  sshFrom: [11.0.0.7/32]
  publish: [{ port: 80 }, { port: 8080 }, { port: 53, protocol: udp }]
  loadBalancer: true
  sharedFiles: true
  instanceTypes: { manager: m7g.large, worker: m7i.large }
hosts:
  nfs:
    mounts: [{ source: /, target: /mnt/share }]
nodes:
  - { name: manager1, role: manager }
  - { name: worker2, role: worker }
images:
  site:
    context: test/released/environments/image
    repository: registry.example.org/site
    platforms: { linux/arm64: manager1, linux/amd64: worker2 }
stacks:
  site: { compose: test/released/environments/web.yaml, images: { IMAGE: site } }

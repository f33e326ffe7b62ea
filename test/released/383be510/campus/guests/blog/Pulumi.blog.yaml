encryptionsalt: v1:lEzTk5cumKpJYqOjtem0Zg==:v1:4pb45op0j7iUSR7U:TDr4xLMSjebYp2uso7nkVNn6ZEe4Bw==
config:
  swarm:environment:
    target: swarm/e2e-campus
    ssh:
      privateKeyFile: id_ed25519
    stacks:
      blog:
        compose: test/released/383be510/campus/guests/blog/compose.yaml
        variables:
          VERSION: "3"
    https:
      sites:
        blog.localhost: blog_web:80

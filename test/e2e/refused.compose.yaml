# A file that swarm would run otherwise than it says.
services:
  web:
    image: registry.lab:5000/swarm/httpd:1
    mac_address: x

# What the images declare that aren't among the popular ones.
gallery:1: { Volumes: { /app/uploads: {} } }
audit:1: { Volumes: { /app/logs: {} } }

services:
  shop:
    build: image

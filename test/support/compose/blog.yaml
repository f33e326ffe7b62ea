services:
  front:
    image: front
    configs: [page]
configs:
  page: { file: ./blog.yaml }

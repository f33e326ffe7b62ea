# The stack of database.yaml under another name than shop, with the same volume.
services:
  db:
    extends: { file: database.yaml, service: db }

volumes:
  data: { name: shop_data }

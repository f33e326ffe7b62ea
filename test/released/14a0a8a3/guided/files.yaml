# What the services have written.
guided_database: { /var/lib/postgresql/data/table: rows }
guided_broker: { /var/lib/rabbitmq/mnesia/rabbit@broker/queue: messages }
guided_gallery: { /srv/pictures/cat: picture }

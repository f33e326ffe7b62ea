# What the services have written. A number after the name is that of a replica.
campus_database: { /var/lib/postgresql/data/table: rows }
campus_broker: { /var/lib/rabbitmq/mnesia/rabbit@broker/queue: messages }
campus_vault: { /data/vault: passwords }
campus_gallery.1: { /app/uploads/cat: first picture }
campus_gallery.2: { /app/uploads/dog: second picture }
campus_audit: { /app/logs/audit.log: logins }
campus_letters: { /letters/first: letter }
campus_reports: { /reports/january: report }
blog_database: { /var/lib/mysql/table: posts }
shop-pr-7_web: { /files/basket: trial }
shop-pr-7_vault: { /data/vault: trial passwords }

# What the services have written.
plain_database: { /var/lib/postgresql/data/table: rows }
plain_accounts: { /var/lib/mysql/table: accounts }
plain_broker: { /var/lib/rabbitmq/mnesia/rabbit@0123456789ab/queue: messages }
plain_vault: { /data/vault: passwords }
plain_reports: { /reports/january: report }

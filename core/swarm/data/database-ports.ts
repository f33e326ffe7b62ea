/** The default ports at which well-known databases speak a protocol of their own. */
const DATABASE_PORTS = {
  sqlServer: 1433,
  oracle: 1521,
  mysql: 3306,
  postgres: 5432,
  rabbitmq: 5672,
  redis: 6379,
  neo4j: 7687,
  cassandra: 9042,
  memcached: 11_211,
  mongodb: 27_017,
};

/** True for a port in a container at which a database answers, and a browser gets no page. */
export function isDatabasePort(port: number): boolean {
  return Object.values(DATABASE_PORTS).includes(port);
}

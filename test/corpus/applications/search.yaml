# Three nodes of a search engine, each a service of its own for a stable name.
x-node: &node
  image: example/search:8.14
  networks: [search]
  ulimits:
    memlock: { soft: -1, hard: -1 }
    nofile: { soft: 65536, hard: 65536 }
  cap_add: [IPC_LOCK]
services:
  search1:
    <<: *node
    hostname: search1
    environment:
      [
        'node.name=search1',
        'cluster.name=logs',
        'discovery.seed_hosts=search2,search3',
        bootstrap.memory_lock=true,
        'JAVA_OPTS=-Xms512m -Xmx512m',
      ]
    volumes: [data1:/usr/share/search/data]
    ports: ['9200:9200']
  search2:
    <<: *node
    hostname: search2
    environment: ['node.name=search2', 'cluster.name=logs', 'discovery.seed_hosts=search1,search3']
    volumes: [data2:/usr/share/search/data]
  search3:
    <<: *node
    hostname: search3
    environment: ['node.name=search3', 'cluster.name=logs', 'discovery.seed_hosts=search1,search2', 'EMPTY=']
    volumes: [data3:/usr/share/search/data]
volumes: { data1: { driver: local }, data2: { driver: local }, data3: { driver: local } }
networks: { search: {} }

/** Real applications, with compose files as people write them for docker compose. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { parseDocument } from 'yaml';
import { projectRoot } from '../plugin';
import { labImage } from './stack-trial';

export interface Application {
  services: Record<string, object>;
  /** The services for the swarm, if `add` asks for changes. */
  onSwarm?: Record<string, object>;
  /** Further files, by name. */
  files?: Record<string, string>;
  /** Arguments of curl that store the word `hello`. Default: it stores nothing. */
  write?: string;
  /** Arguments of curl that get an answer which matches. */
  read: [string, RegExp];
}

/** Returns the services in the section on Traefik of docs/https.md, with the lab's images, and on two nodes. */
function traefikRecipe(): Application['services'] {
  const page = readFileSync(path.join(projectRoot, 'docs/https.md'), 'utf8');
  const [, text = ''] = /## Traefik[^]*?```yaml\n([^]*?)```/.exec(page) ?? [];
  const onLab = text.replaceAll(/(?<=image: )(\w+):\S+/g, (_, name: string) => labImage(`${name}:1`));
  const file = parseDocument(onLab);
  file.setIn(['services', 'web', 'deploy', 'placement'], { constraints: ['node.role == worker'] });
  return (file.toJS() as Pick<Application, 'services'>).services;
}

const CATEGORIES = '--user admin:of-a-test 127.0.0.1:8081/v1/categories';

export const APPLICATIONS: Record<string, Application> = {
  // Miniflux exits until PostgreSQL answers. That takes a minute, and its check gives up after 15 s.
  feeds: {
    services: {
      web: {
        image: labImage('miniflux:1'),
        ports: ['8081:8080'],
        environment: {
          DATABASE_URL: 'postgres://postgres:of-a-test@db/feeds?sslmode=disable',
          RUN_MIGRATIONS: '1',
          CREATE_ADMIN: '1',
          ADMIN_USERNAME: 'admin',
          ADMIN_PASSWORD: 'of-a-test',
        },
      },
      db: {
        image: labImage('postgres:17'),
        environment: { POSTGRES_PASSWORD: 'of-a-test' },
        volumes: ['./database:/var/lib/postgresql/data', './init.sql:/docker-entrypoint-initdb.d/init.sql:ro'],
        healthcheck: { test: 'pg_isready --host 127.0.0.1', interval: '5s' },
      },
    },
    files: { 'init.sql': 'SELECT pg_sleep(60); CREATE DATABASE feeds;' },
    write: `${CATEGORIES} --data '{"title": "hello"}'`,
    read: [CATEGORIES, /hello/],
  },
  notices: {
    services: {
      web: {
        image: labImage('ntfy:1'),
        command: 'serve --cache-file /var/cache/ntfy/messages.db',
        user: '999:999',
        ports: ['8082:80'],
        volumes: ['./database:/var/cache/ntfy'],
      },
    },
    write: '127.0.0.1:8082/news --data hello',
    read: ["'127.0.0.1:8082/news/json?poll=1'", /hello/],
  },
  routes: {
    services: {
      proxy: {
        image: labImage('traefik:1'),
        command: '--entrypoints.web.address=:80 --providers.docker',
        ports: ['80:80'],
        volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro'],
      },
      web: { image: labImage('nginx:1'), labels: ['traefik.http.routers.shop.rule=Host(`shop.example.org`)'] },
    },
    onSwarm: traefikRecipe(),
    read: ["--header 'Host: shop.example.org' 127.0.0.1", /Welcome to nginx/],
  },
};

/** Entries for `stacks` in an environment file: those of the project, with images from the lab's registry. */
import { labImage as image } from './stack-trial';

const proxy = (tag: string): object => ({
  compose: 'stacks/webapp-proxy',
  variables: { WEBAPP_PROXY_IMAGE: image(tag) },
});

/**
 * Stacks that run on nodes with the label `function=production`, and the folders that they need, usually on shared
 * storage.
 */
export const production = {
  proxy,
  node: { labels: { function: 'production' } },
  folders: `
    mkdir -p /mnt/docker/webapp-proxy/conf /mnt/docker/data/stager/config /mnt/docker/data/stager/cron
    mkdir -p /mnt/docker/data/stager/ui/db /mnt/docker/data/stager/ui/log /mnt/docker/data/stager/ui/config
    mkdir -p /project/subject-1 /var/lib/sss/pipes /var/lib/sss/mc
    touch /mnt/docker/data/stager/config/stager.yaml
    echo 'server { listen 80; location / { return 200 "sites of the node\\n"; } }' >/mnt/docker/webapp-proxy/conf/site.conf`,
  stacks: {
    'webapp-proxy': proxy('nginx:1'),
    'data-stager': {
      compose: 'stacks/data-stager',
      variables: { DB_IMAGE: image('redis:7'), STAGER_IMAGE: image('demo:1'), STAGER_UI_IMAGE: image('demo:1') },
    },
  },
};

export const dataapp = (replicas: number): object => ({
  compose: 'stacks/dataapp',
  variables: { DATASERVICE_IMAGE: image('demo:1') },
  services: { dataservice: { replicas } },
});

/** Returns a stack with a global service and jobs. @param run a new value replaces the tasks of the service */
export const modes = (run: string): object => ({
  compose: 'test/matrix/stacks/modes.compose.yaml',
  variables: { RUN: run },
});

export const infinite = (replicas: number): object => ({
  compose: 'stacks/infinite',
  images: { INFINITE_IMAGE: 'infinite' },
  services: { infinite: { replicas } },
});

/**
 * Returns a command that builds an image from another one and a line of a Dockerfile, and pushes it to the registry.
 */
export const pushImage = (tag: string, from: string, line: string): string => `
  printf 'FROM ${image(from)}\\n${line}' |
    DOCKER_BUILDKIT=0 docker build -qt ${image(tag)} - && docker push -q ${image(tag)}`;

export const redis = (tag: string, replicas: number): object => ({
  compose: 'stacks/redis',
  variables: { REDIS_IMAGE: image(`redis:${tag}`), UPDATE_DELAY: '1s' },
  mounts: { 'redis:/data': 'source' },
  services: { redis: { replicas } },
});

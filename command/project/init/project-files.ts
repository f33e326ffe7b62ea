/** The texts of the files that `init` writes: Pulumi.yaml, the program, the environment file and an example stack. */
import { isIP } from 'node:net';
import * as path from 'node:path';
import { page } from '../../../core/command-line';
import { mayBePublic } from '../../../core/hosts/public-hosts';
import { checkAddress } from '../../../core/swarm/membership/rules';
import { yamlText } from '../../../core/swarm/takeover/harm';
import type { NewFile } from '../new-files';
import { PROGRAMS } from '../pulumi/program';
import { IGNORED } from './gitignore';

export const KINDS = ['existing', 'containers', 'virtualbox', 'aws'] as const;

export interface ProjectSettings {
  /** Name of the first environment. */
  environment: string;
  /** URL of a shared state; undefined for the project's folder. */
  backend?: string;
  /** Whether machines exist or are created. */
  kind: (typeof KINDS)[number];
  /** Addresses or names of existing machines. */
  managers: readonly string[];
  workers: readonly string[];
  /** Login user of the machines; undefined to leave it to ~/.ssh/config. */
  user?: string;
  /** File of the private key; undefined for the default. */
  key?: string;
  /** True if the user isn't root. */
  sudo: boolean;
  /** True to log in with this computer's `ssh`. */
  hasOpenSsh: boolean;
  /** Only for containers. */
  portOffset: number;
}

export interface ProjectFolder {
  /** Name of the Pulumi project. */
  project: string;
  /** Path of the npm package, relative to the project's folder. */
  packageFolder: string;
  /** True if package.json makes .js files ECMAScript modules. */
  isModule: boolean;
  /** True if the folder has no Pulumi.yaml yet. */
  isNew: boolean;
}

/** Returns the contents of a new project's files, by path. */
export function projectFiles(settings: ProjectSettings, folder: ProjectFolder): Record<string, string | NewFile> {
  return { ...projectFrame(settings, exampleSettings(settings), folder), [EXAMPLE.file]: EXAMPLE.text };
}

/**
 * Returns the files of a project without its stacks.
 * @param lines the indented YAML under `swarm:environment`
 */
export function projectFrame(
  settings: Pick<ProjectSettings, 'environment' | 'backend'>,
  lines: string,
  { project, packageFolder, isModule, isNew }: ProjectFolder,
): Record<string, string | NewFile> {
  return {
    'Pulumi.yaml': `name: ${project}
description: Docker Swarm clusters and their stacks, one environment per stack configuration
runtime:
  name: nodejs
  options:
    typescript: false
main: index.js
plugins:
  providers:
    - name: swarm
      path: .
${settings.backend === undefined ? '' : `backend:\n  url: ${JSON.stringify(settings.backend)}\n`}`,
    // Only a new project gets this script: an existing Pulumi.yaml may point to the provider in the package instead.
    ...(isNew && { 'pulumi-resource-swarm': { content: providerScript(packageFolder), mode: 0o755 } }),
    'index.js': isModule ? PROGRAMS.module : PROGRAMS.commonJs,
    [`Pulumi.${settings.environment}.yaml`]: environmentFile(settings.environment, lines, packageFolder),
    '.gitignore': IGNORED.map((line) => `${line}\n`).join(''),
  };
}

/** Returns the script by which Pulumi starts the package's provider. */
export function providerScript(packageFolder: string): string {
  return `#!/bin/sh
# Pulumi.yaml names this folder for the provider, as \`pulumi install\` fails on a folder that doesn't exist yet.
exec "\${0%/*}/${path.normalize(packageFolder)}/provider/pulumi-resource-swarm" "$@"
`;
}

const COMPOSE = `# An example: a web page on port 80 of every node.
services:
  web:
    image: nginx:stable-alpine
    ports:
      - '80:80'
    deploy:
      replicas: 2
`;

/** The stack that a new environment has. */
export const EXAMPLE = { stack: 'web', file: 'stacks/web/compose.yaml', text: COMPOSE };

const MACHINES: Readonly<Record<ProjectSettings['kind'], (settings: ProjectSettings) => string>> = {
  existing: existingMachines,
  containers: containerMachines,
  virtualbox: virtualBoxMachines,
  aws: awsMachines,
};

function environmentFile(environment: string, lines: string, packageFolder: string): string {
  const mainKey = lines.startsWith('    target:') ? 'target' : 'machines';
  return `# yaml-language-server: $schema=${packageFolder}/docs/environment.schema.json
# The environment \`${environment}\`: its ${mainKey} and stacks. All settings: ${page('environments.md')}
config:
  swarm:environment:
${lines}
`;
}

/** Returns the settings of a guest without stacks. @param key file of the private key; undefined for the default */
export function guestSettings(target: string, { key, temporary }: { key?: string; temporary?: boolean }): string {
  return [
    `    target: ${target} # the project and environment with the machines; it needs \`guests: true\``,
    ...(temporary ? ['    temporary: true # down also deletes its volumes and images'] : []),
    ...(key === undefined ? [] : ['    ssh:', `      privateKeyFile: ${yamlText(key)}`]),
  ].join('\n');
}

function exampleSettings(settings: ProjectSettings): string {
  return `${MACHINES[settings.kind](settings)}
    engine:
      source: # a machine without Docker gets the newest from Docker's own repository: ${page('docker.md')}
        kind: docker
        keepInstalled: true
    startFirst: true # a release starts the new task of a web service before it stops the old one: ${page('releases.md')}
    stacks:
      web:
        compose: stacks/web/compose.yaml`;
}

function existingMachines({ managers, workers, user, key, sudo, hasOpenSsh }: ProjectSettings): string {
  const names = nodeNamesFor([...managers, ...workers]);
  const nodes = [...managers, ...workers].map((at, index) => {
    const role = index < managers.length ? 'manager' : 'worker';
    // A private IP address becomes the node's `address`, and anything else its `host`, for which the preflight chooses
    // the address. Neither the loopback address of a tunnel nor a public address behind NAT is the machine's own.
    const setting = checkAddress(at, '').length === 0 && !mayBePublic(at) ? 'address' : 'host';
    return `      - name: ${names[index] ?? ''}\n        role: ${role}\n        ${setting}: ${at}`;
  });
  const login = [
    ...(hasOpenSsh ? ['client: openssh # this computer’s ssh, with your ~/.ssh/config, keys and agent'] : []),
    ...(user === undefined ? [] : [`user: ${user}`]),
    ...(sudo ? ['sudo: true'] : []),
    ...(key === undefined ? [] : [`privateKeyFile: ${yamlText(key)}`]),
    ...(hasOpenSsh || key !== undefined
      ? []
      : [
          `privateKeyFile: ~/.ssh/id_ed25519 # copy its public key to each machine: ssh-copy-id ${user ?? 'root'}@<address>`,
        ]),
  ];
  return `    machines:
      kind: existing # existing machines with Debian, Ubuntu, CentOS or similar
    ssh:
${login.map((line) => `      ${line}`).join('\n')}
    nodes:
${nodes.join('\n')}
${FIREWALL}`;
}

/**
 * The firewall for existing machines. It sets no `policy`, so that SSH and a machine's other programs stay as reachable
 * as they were.
 */
const FIREWALL = `    hosts:
      firewall: # ${page('security.md')}
        publishedPorts: closed # ports of services need a rule below; SSH and the machines' own programs don't
        allow:
          - port: 80 # open to everybody; to limit it, add from: [203.0.113.0/24]`;

/**
 * Names the nodes after their hosts, `web1` for web1.example.org, because a machine's host name is set to its node's
 * name. If a machine is given by IP address, or two names would be equal, all nodes are numbered: node1, node2, …
 */
function nodeNamesFor(addresses: readonly string[]): string[] {
  const labels = addresses.map((at) => (isIP(at) ? '' : (at.split('.')[0] ?? '')));
  const areDistinct = labels.every((label) => label !== '') && new Set(labels).size === labels.length;
  return areDistinct ? labels : addresses.map((_, index) => `node${index + 1}`);
}

function containerMachines({ portOffset }: ProjectSettings): string {
  return `    machines:
      kind: containers # on this computer's Docker engine: ${page('containers.md')}
      portOffset: ${portOffset} # ports open on 127.0.0.1: 80 at ${portOffset + 80}, 443 at ${portOffset + 443}
    nodes:
      - name: manager1
        role: manager
      - name: worker1
        role: worker
      - name: worker2
        role: worker`;
}

function virtualBoxMachines(): string {
  const nodes = ['manager1', 'worker1', 'worker2'].map(
    (name, index) =>
      `      - name: ${name}\n        role: ${name.replace(/\d/, '')}\n        address: 192.168.56.${11 + index}`,
  );
  return `    machines:
      kind: virtualbox # what this computer needs: ${page('virtualbox.md')}
      image:
        file: ~/Downloads/debian-13-generic-amd64.qcow2 # from https://cloud.debian.org/images/cloud/
    nodes:
${nodes.join('\n')}`;
}

/**
 * Nodes for AWS. The number at the end of a name selects the availability zone, so that managers are spread over zones.
 */
function awsMachines(): string {
  const nodes = ['manager1', 'manager2', 'manager3', 'worker1', 'worker2'];
  return `    machines:
      kind: aws
      region: eu-central-1
      sshFrom:
        - 203.0.113.7/32 # the public address of your own network
      publish:
        - port: 80
    nodes:
${nodes.map((name) => `      - name: ${name}\n        role: ${name.replace(/\d/, '')}`).join('\n')}`;
}

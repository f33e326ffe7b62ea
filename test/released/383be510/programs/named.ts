// "Further stacks" of docs/library.md, with arguments from a file, as the ports of simulated machines differ from run to run.
import { readFileSync } from 'node:fs';
import { ComposeStack, Environment } from 'pulumi-swarm';

const args = JSON.parse(readFileSync('args.json', 'utf8'));
const home = new Environment('home', args);
const compose = { services: { web: { image: 'nginx:stable-alpine', ports: ['80:80'] } } };
export const { endpoints } = new ComposeStack('web', { ...home.target, compose });

import { type Durations } from './plan';

/**
 * Estimated seconds for each test file, on two cores with another test running. Used for the first run on a computer;
 * later runs use their own measurements.
 */
export const DURATIONS: Durations = {
  alarms: 200,
  backup: 600,
  'backup-restic': 320,
  'backup-volumes': 480,
  bucket: 40,
  cluster: 270,
  commands: 180,
  database: 200,
  dev: 640,
  docker: 150,
  'docker-29': 700,
  'docker-29-upgrade': 300,
  'engine-roll': 560,
  events: 480,
  existing: 80,
  faults: 80,
  hosts: 90,
  lab: 120,
  'lab-swarm': 90,
  languages: 300,
  membership: 570,
  mtu: 240,
  nftables: 600,
  'no-checkpoints': 150,
  'node-images': 500,
  odroid: 1800,
  quorum: 220,
  power: 600,
  registry: 360,
  reliability: 330,
  simulation: 250,
  'stack-faults': 260,
  stacks: 520,
  storage: 280,
  update: 430,
  volumes: 900,
};

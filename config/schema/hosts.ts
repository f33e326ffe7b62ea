/** How the operating system of every host is set up, besides what a swarm needs. */
import * as z from 'zod';
import { dockerDisk } from './hosts/docker-disk';
import { entries } from './hosts/entries';
import { firewall } from './hosts/firewall';
import { kernelModules, sysctl } from './hosts/kernel';
import { network } from './hosts/network';
import { nfs } from './hosts/nfs';
import { openSwarmPorts } from './hosts/open-swarm-ports';
import { packages } from './hosts/packages';
import { sshKeys } from './hosts/ssh-keys';

export const hosts = z.strictObject({
  entries: entries.optional(),
  packages: packages.optional(),
  network: network.optional().meta({
    description:
      'Gives every existing machine the address of its node permanently, after preflight. Until then, the machine is reached ' +
      'at `host`. The network has to be managed by systemd-networkd, with or without netplan. A machine that cannot be reached ' +
      'at its new address within a minute restores its old settings. Default: addresses stay as they are.',
  }),
  sshKeys: sshKeys.optional(),
  sysctl: sysctl.optional(),
  kernelModules: kernelModules.optional(),
  nfs: nfs.optional(),
  firewall: firewall.optional(),
  openSwarmPorts: openSwarmPorts.optional(),
  dockerDisk: dockerDisk.optional(),
});

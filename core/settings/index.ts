/**
 * Every setting of the resources, defined once. From here come the schema that the provider serves, the arguments in
 * components/resources (`make reference`), the provider's types and defaults, and descriptions in environment files.
 */
import { backup, folderBackup, keep, stackBackup, volumeBackup } from './backup';
import { cluster, clusterSpec } from './cluster';
import { connection, firstContact, loginType, managerEndpoint, sshClient } from './connection';
import { type NamedType, type ResourceDefinition } from './definition';
import { engine, engineSource } from './engine';
import { guest, guestMachine } from './guest';
import * as host from './host';
import { limitsType } from './limits';
import { addressToCome, hostKey, keyPair, portCheck, preflight, preflightMachine, staticAddress } from './machines';
import { node, nodeAvailability, nodeRole, otherLabels } from './node';
import { nodeImage } from './node-image';
import { filteredPort, portFilter, portRules } from './port-filter';
import { buildOptions, promotedImage } from './promoted-image';
import { scheduler } from './scheduler';
import { script } from './script';
import {
  claim,
  composeLayer,
  envFileFormat,
  mountedFile,
  mountKind,
  registryLogin,
  serviceOverride,
  stack,
} from './stack';
import { volumePolicy } from './volumes';

export const resources: Readonly<Record<string, ResourceDefinition>> = {
  KeyPair: keyPair,
  StaticAddress: staticAddress,
  HostKey: hostKey,
  Preflight: preflight,
  Host: host.host,
  PortFilter: portFilter,
  Script: script,
  Engine: engine,
  Backup: backup,
  PromotedImage: promotedImage,
  NodeImage: nodeImage,
  Cluster: cluster,
  Node: node,
  Guest: guest,
  Claim: claim,
  Stack: stack,
  Scheduler: scheduler,
};

/** Every type that settings refer to. */
export const types: readonly NamedType[] = [
  host.dockerDisk,
  host.userKey,
  host.memberHost,
  host.allowedTraffic,
  host.hostFirewall,
  host.openSwarmPorts,
  host.nfsExport,
  host.nfsMount,
  host.nfsService,
  host.hostFolders,
  portRules,
  filteredPort,
  volumeBackup,
  stackBackup,
  folderBackup,
  keep,
  nodeRole,
  nodeAvailability,
  otherLabels,
  sshClient,
  connection,
  loginType,
  firstContact,
  managerEndpoint,
  portCheck,
  preflightMachine,
  addressToCome,
  guestMachine,
  limitsType,
  engineSource,
  composeLayer,
  serviceOverride,
  registryLogin,
  buildOptions,
  clusterSpec,
  volumePolicy,
  envFileFormat,
  mountKind,
  mountedFile,
];

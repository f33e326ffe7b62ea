import type * as pulumi from '@pulumi/pulumi';

/** Keys and addresses that only some environments have. */
// oxlint-disable-next-line typescript/consistent-type-definitions -- an interface wouldn't be accepted as a Record
export type EnvironmentAccess = {
  /** On AWS: the SSH key of all machines. Secret. */
  privateKey?: pulumi.Output<string>;
  /** On AWS: the content of a known_hosts file. */
  knownHosts?: pulumi.Output<string>;
  /** With `machines.loadBalancer`: its DNS name. */
  loadBalancer?: pulumi.Output<string>;
  /** With `machines.sharedFiles`: how to mount them. */
  sharedFiles?: { server: pulumi.Output<string>; path: string; options: string[] };
  /** With `cluster.autolock`: the key that managers need after a restart. Secret. */
  unlockKey?: pulumi.Output<string | undefined>;
  /** With sites. */
  https?: {
    /** Addresses or host names that DNS has to point at. */
    addresses: pulumi.Output<string[]>;
    /** The port at which clients reach the sites, unless it is 443. */
    port?: number;
    usesLetsEncrypt?: true;
    /** The certificate of the internal authority, PEM, if a site uses it. */
    rootCertificate?: pulumi.Output<string>;
  };
};

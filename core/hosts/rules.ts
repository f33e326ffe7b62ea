/** Rules for values in a host's settings, shared by the environment file and the provider. */
import { isIP } from 'node:net';
import { parseCidr } from '../ip-addresses';

export interface TextRule {
  isGood: (text: string) => boolean;
  /** The same rule as a regular expression, if there is one: editors get it with the schema. */
  pattern?: RegExp;
  /** Completes a sentence that starts with the path of the value. */
  error: string;
}

const like = (pattern: RegExp, error: string): TextRule => ({
  isGood: (text) => pattern.test(text),
  pattern,
  error,
});

export const oneLine: TextRule = { isGood: (text) => /^[^\n\r\0]+$/.test(text), error: 'must be one line' };

/** Package names of Debian (Policy, section 5.6.1) and RPM, without versions and options. */
export const packageName = like(
  /^[A-Za-z0-9][A-Za-z0-9+._-]*$/,
  'must be the name of a package, such as nfs-common: letters, digits, plus, dot, underscore and dash',
);

/**
 * Names separated by dots; a slash in a name stands for a dot, as in net.ipv4.conf.eth0/100.rp_filter (sysctl.d(5)).
 */
export const kernelParameter = like(
  /^[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+(\/[A-Za-z0-9_-]+)*)+$/,
  'must be a kernel parameter, such as vm.max_map_count',
);

export const parameterValue = like(/^\S[^\n]*$/, 'must be a number or one line of text');

export const kernelModule = like(/^[A-Za-z0-9_][A-Za-z0-9_-]*$/, 'must be the name of a kernel module, such as nbd');

/** Source: useradd(8), "CAVEATS". */
export const userName = like(
  /^[a-z_][a-z0-9_-]{0,31}$/,
  'must be a user on the machines: lowercase letters, digits, dashes and underscores',
);

export const device = like(/^\/dev\/[A-Za-z0-9._:/+-]+$/, 'must be a disk, such as /dev/sdb or /dev/disk/by-id/…');

/**
 * A folder on a host, such as `/srv/share`, without characters that are special to systemd, exports(5) or a shell. No
 * name in it starts with a dot, which rules out `..`.
 */
export const folder = like(
  /^(\/[A-Za-z0-9_@+-][A-Za-z0-9._@+-]*)+$/,
  'must be an absolute path of letters, digits and ._@+-, without a trailing slash',
);

/** A folder on an NFS server, including its root. */
export const exportedFolder = like(
  /^(\/|(\/[A-Za-z0-9_@+-][A-Za-z0-9._@+-]*)+)$/,
  'must be / or an absolute path of letters, digits and ._@+-, without a trailing slash',
);

/** A path relative to another folder. */
export const folderInside = like(
  /^[A-Za-z0-9_@+-][A-Za-z0-9._@+-]*(\/[A-Za-z0-9_@+-][A-Za-z0-9._@+-]*)*$/,
  'must be a path of letters, digits and ._@+-, without a leading or trailing slash',
);

export const serverName = like(/^[A-Za-z0-9][A-Za-z0-9.:-]*$/, 'must be a host name or an address');

/** An option of exports(5) or nfs(5). */
export const nfsOption = like(/^[A-Za-z0-9_.:=/@+-]+$/, 'must be one option, such as no_root_squash');

/** An address, or a network in CIDR form. An IPv6 address with a zone, such as `fe80::1%eth0`, is refused. */
export const network: TextRule = {
  isGood: (text) => (text.includes('/') ? parseCidr(text) !== undefined : isIP(text) !== 0 && !text.includes('%')),
  error: 'must be an address, or a network such as 10.0.0.0/24',
};

export const membersOrNetwork: TextRule = {
  isGood: (text) => text === 'members' || network.isGood(text),
  error: 'must be "members", an address, or a network such as 10.0.0.0/24',
};

export const portOrRange: TextRule = {
  isGood: (text) => {
    if (!/^\d{1,5}(-\d{1,5})?$/.test(text)) return false;
    const [first = 0, last] = text.split('-').map(Number);
    if (last === undefined) return first >= 1 && first <= 65535;
    return first >= 1 && first < last && last <= 65535;
  },
  error: 'must be a port, such as 80, or a range of ports, such as "8000-8010"',
};

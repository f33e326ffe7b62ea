/** Checks the kernel features that a swarm node needs. */
import { WITHOUT_ENCRYPTION } from '../encryption';
import { type MachineState, type PreflightFinding, type PreflightSettings } from './machine';

interface Need {
  /** Alternative sets of modules, or of options (in capitals) that have no module. One complete set is enough. */
  anyOf: string[][];
  /** What needs it, for messages. */
  why: string;
  /** Only needed for encrypted overlay networks. Default false. */
  encrypted?: boolean;
  /** The module that this option belongs to. If the module is missing, only the module is reported. */
  partOf?: string;
  /** Default: `error`. */
  severity?: PreflightFinding['severity'];
}

/** Sources: moby, contrib/check-config.sh, and the firewall rules of its libnetwork for bridges and services. */
const NEEDS: Need[] = [
  { anyOf: [['overlay']], why: "image layers (storage driver 'overlay2')" },
  { anyOf: [['POSIX_MQUEUE']], why: 'containers, which mount message queues' },
  { anyOf: [['bridge']], why: 'container networks' },
  { anyOf: [['br_netfilter']], why: 'published ports between containers of one machine' },
  { anyOf: [['veth']], why: 'container networks' },
  { anyOf: [['vxlan']], why: 'overlay networks between machines' },
  { anyOf: [['ip_vs']], why: 'the routing mesh and load balancing between replicas' },
  { anyOf: [['ip_vs_rr']], why: 'the routing mesh (round robin)' },
  { anyOf: [['IP_VS_NFCT']], why: 'the routing mesh (address translation)', partOf: 'ip_vs' },
  { anyOf: [['IP_VS_PROTO_TCP']], why: 'the routing mesh (TCP)', partOf: 'ip_vs' },
  { anyOf: [['IP_VS_PROTO_UDP']], why: 'the routing mesh (UDP)', partOf: 'ip_vs' },
  { anyOf: [['nf_conntrack']], why: 'the routing mesh' },
  {
    anyOf: [
      ['iptable_filter', 'iptable_nat', 'iptable_mangle'],
      ['nft_chain_nat', 'nft_compat'],
      // Its name before Linux 5.1.
      ['nft_chain_nat_ipv4', 'nft_compat'],
    ],
    why: 'published ports (iptables, legacy or nf_tables)',
  },
  { anyOf: [['xt_addrtype']], why: 'published ports' },
  { anyOf: [['xt_conntrack']], why: 'container networks (answers to requests)' },
  { anyOf: [['xt_nat']], why: 'published ports' },
  // The second was its name before Linux 5.2.
  { anyOf: [['xt_MASQUERADE'], ['ipt_MASQUERADE']], why: 'requests from containers to other machines' },
  { anyOf: [['xt_mark']], why: 'the routing mesh and load balancing between replicas' },
  { anyOf: [['xt_ipvs']], why: 'load balancing between replicas' },
  { anyOf: [['xt_REDIRECT']], why: 'the routing mesh (ports of containers)' },
  { anyOf: [['esp4']], why: 'encrypted overlay networks', encrypted: true },
  { anyOf: [['xfrm_user']], why: 'encrypted overlay networks', encrypted: true },
  { anyOf: [['xt_bpf'], ['xt_u32']], why: 'encrypted overlay networks', encrypted: true },
  {
    anyOf: [['xt_owner']],
    why: 'encrypted overlay networks from Docker 29.9 on',
    encrypted: true,
    severity: 'warning',
  },
];

/** Kernel options by module, unless the option is the module's name in capitals. */
const OPTIONS: Record<string, string> = {
  overlay: 'OVERLAY_FS',
  br_netfilter: 'BRIDGE_NETFILTER',
  iptable_filter: 'IP_NF_FILTER',
  iptable_nat: 'IP_NF_NAT',
  iptable_mangle: 'IP_NF_MANGLE',
  nft_chain_nat: 'NFT_NAT',
  esp4: 'INET_ESP',
  xt_addrtype: 'NETFILTER_XT_MATCH_ADDRTYPE',
  xt_conntrack: 'NETFILTER_XT_MATCH_CONNTRACK',
  xt_ipvs: 'NETFILTER_XT_MATCH_IPVS',
  xt_bpf: 'NETFILTER_XT_MATCH_BPF',
  xt_owner: 'NETFILTER_XT_MATCH_OWNER',
  xt_u32: 'NETFILTER_XT_MATCH_U32',
  xt_nat: 'NETFILTER_XT_NAT',
  xt_mark: 'NETFILTER_XT_MARK',
  xt_REDIRECT: 'NETFILTER_XT_TARGET_REDIRECT',
  xt_MASQUERADE: 'NETFILTER_XT_TARGET_MASQUERADE',
  ipt_MASQUERADE: 'IP_NF_TARGET_MASQUERADE',
};

/** A kernel feature to check. */
export interface Feature {
  /** Name of its module, or of its option if it has no module. */
  name: string;
  /** Undefined if it can only be built in. */
  module?: string;
  /** The kernel option for it. */
  option: string;
}

/** Lists the kernel features to check. */
export function neededFeatures(settings: PreflightSettings): Feature[] {
  const names = new Set(needsOf(settings).flatMap(({ anyOf }) => anyOf.flat()));
  return [...names].map((name) => {
    const option = OPTIONS[name] ?? name.toUpperCase();
    return { name, option, ...(isOption(name) ? {} : { module: name }) };
  });
}

/** Returns true for a kernel option. Unlike modules, options have no lowercase letters. */
function isOption(name: string): boolean {
  return name === name.toUpperCase();
}

function needsOf({ encryptedNetworks }: PreflightSettings): Need[] {
  return NEEDS.filter(({ encrypted }) => encryptedNetworks || !encrypted);
}

/** Returns a finding for each missing kernel feature. Ignores features whose state is unknown. */
export function kernelFindings(
  machine: string,
  { kernel, features, programs }: MachineState,
  settings: PreflightSettings,
): PreflightFinding[] {
  if (!features) return [];
  const isThere = (name: string): boolean => (features.get(name) ?? 'missing') !== 'missing';
  const missing = needsOf(settings).filter(({ anyOf, partOf }) => {
    const isMet = anyOf.some((set) => set.every(isThere));
    const isReportedAsItsModule = partOf !== undefined && !isThere(partOf);
    return !isMet && !isReportedAsItsModule;
  });
  return missing.map(({ anyOf, why, encrypted, severity = 'error' }) => {
    const fix = programs.has('dnf') && !anyOf.flat().every(isOption) ? FURTHER_MODULES : OTHER_KERNEL;
    return {
      subject: machine,
      severity,
      cause: `its kernel ${kernel} lacks ${anyOf.map((set) => set.join(' and ')).join(' or ')}`,
      why: `needed for ${why}`,
      fix: encrypted ? `${UNBLOCK}, or ${fix}; ${WITHOUT_ENCRYPTION}` : fix,
    };
  });
}

/** Some server images block the modules of IPsec. */
const UNBLOCK = 'remove any line in /etc/modprobe.d that blocks it';

const OTHER_KERNEL = 'boot a kernel that has it built in or as a module, such as the distribution’s own';

/**
 * RHEL 10 and its derivatives have xt_addrtype, nft_compat, xt_MASQUERADE and br_netfilter in a separate package, which
 * Docker's packages don't depend on. Sources: docker-ce-packaging, issue 1340; kops, pull request 18724.
 */
const FURTHER_MODULES = 'install the additional modules: dnf install kernel-modules-extra-$(uname -r)';

/**
 * Controllers without which containers run, but without enforcement of their limits.
 * Source: moby, pkg/sysinfo, which warns about them.
 */
const LIMITING_CONTROLLERS: Record<string, string> = {
  memory: 'memory limits and reservations of services have no effect',
  cpu: 'CPU limits of services have no effect',
  pids: 'limits on the number of processes have no effect',
};

/** Checks the control groups. */
export function controlGroupFindings(machine: string, { controlGroups }: MachineState): PreflightFinding[] {
  const lack = (
    severity: PreflightFinding['severity'],
    cause: string,
    why: string,
    fix: string,
  ): PreflightFinding[] => [{ subject: machine, severity, cause, why, fix }];
  const mount = 'mount them, as systemd does, or boot a kernel with CONFIG_CGROUPS';
  if (!controlGroups) return lack('error', 'there are no control groups', 'Docker does not start without them', mount);
  const { version, controllers } = controlGroups;
  // Version 2 has no such controller: BPF programs replace it.
  if (version === 1 && !controllers.has('devices')) {
    return lack('error', 'control groups lack devices', 'Docker does not start without it', mount);
  }
  return Object.entries(LIMITING_CONTROLLERS).flatMap(([name, why]) => {
    if (controllers.has(name)) return [];
    const boot = 'add cgroup_enable=memory to the kernel command line (cmdline.txt, boot.ini) and restart the machine';
    const fix = name === 'memory' ? boot : `boot a kernel that has the controller ${name}`;
    return lack('warning', `control groups lack ${name}`, why, fix);
  });
}

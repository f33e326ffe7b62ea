import * as fs from 'node:fs';
import { kernelModules, kernelParameters } from '../../../../provider/resources/host/kernel';
import { MachineRoot, SILENT_SUCCESS } from '../../../support/hosts/machine-root';

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  root.install(
    'modprobe',
    'case "$*" in --dry-run*flux) exit 1 ;; --dry-run*) exit 0 ;; esac; echo "$*" >>$LOG/loaded',
  );
});
afterEach(() => {
  root.remove();
});

const valueOf = (file: string) => ({ script: `cat ${file} >$LOG/value\n` });

describe('kernel parameters', () => {
  it('are set now and at every boot', () => {
    const set = kernelParameters({ 'net.ipv4.ip_default_ttl': 77 });
    expect(root.apply(set, valueOf('/proc/sys/net/ipv4/ip_default_ttl'))).toEqual(SILENT_SUCCESS);
    expect(root.log('value')).toEqual(['77']);
    expect(root.read('sysctl.d/zz-swarm-hosts.conf')).toMatch(/^#.*\nnet\.ipv4\.ip_default_ttl=77\n$/);
  });

  it('may have several words, and a dot in a part of their name', () => {
    const link = { script: 'ip link set lo name eth0.100\n' };
    const set = kernelParameters({
      'net.ipv4.ip_local_port_range': '1025 60000',
      'net.ipv4.conf.eth0/100.rp_filter': 2,
    });
    expect(root.apply(link, set, valueOf('/proc/sys/net/ipv4/ip_local_port_range'))).toEqual(SILENT_SUCCESS);
    expect(root.log('value')).toEqual(['1025\t60000']);
    expect(root.apply(link, set, valueOf('/proc/sys/net/ipv4/conf/eth0.100/rp_filter'))).toEqual(SILENT_SUCCESS);
    expect(root.log('value')).toEqual(['2']);
  });

  it('that are taken out are not set at the next boot', () => {
    root.apply(kernelParameters({ 'net.ipv4.ip_default_ttl': 77, 'net.ipv4.ip_forward': 1 }));
    root.apply(kernelParameters({ 'net.ipv4.ip_forward': 1 }));
    expect(root.read('sysctl.d/zz-swarm-hosts.conf')).not.toContain('ttl');
    root.apply(kernelParameters({}));
    expect(fs.existsSync(root.etc('sysctl.d/zz-swarm-hosts.conf'))).toBe(false);
  });

  it('win over all other files at the next boot', () => {
    for (const name of ['95-swarm-hosts', '99-sysctl', 'kubernetes'])
      root.write(`sysctl.d/${name}.conf`, 'vm.swappiness=1\n');
    root.apply(kernelParameters({ 'net.ipv4.ip_default_ttl': 77 }));
    const files = fs.readdirSync(root.etc('sysctl.d')).sort();
    expect(files).toEqual(['99-sysctl.conf', 'kubernetes.conf', 'zz-swarm-hosts.conf']);
  });

  it.each([
    ['that the kernel does not have', { 'vm.flux': 1 }, 'the kernel has no parameter vm.flux'],
    ['with a value it does not take', { 'net.ipv4.ip_default_ttl': 'high' }, 'rejects net.ipv4.ip_default_ttl = high'],
  ])('%s are an error that names the cause', (_, values, cause) => {
    const { status, stderr } = root.apply(kernelParameters(values));
    expect(status).toBe(1);
    expect(stderr).toMatch(/^node1: set the kernel parameters of hosts\.sysctl failed: /);
    expect(stderr).toContain(cause);
    expect(stderr.split('\n')[1]).toMatch(/^ {2}fix: correct /);
  });
});

describe('kernel modules', () => {
  it('are loaded now and at every boot', () => {
    expect(root.apply(kernelModules(['nbd', 'zram']))).toEqual(SILENT_SUCCESS);
    expect(root.log('loaded')).toEqual(['nbd', 'zram']);
    expect(root.read('modules-load.d/swarm-hosts.conf')).toMatch(/^#.*\nnbd\nzram\n$/);
  });

  it('that are taken out are not loaded at the next boot', () => {
    root.apply(kernelModules(['nbd']));
    root.apply(kernelModules([]));
    expect(fs.existsSync(root.etc('modules-load.d/swarm-hosts.conf'))).toBe(false);
  });

  it('that the kernel does not have are an error that says so', () => {
    const { status, stderr } = root.apply(kernelModules(['flux']));
    expect(status).toBe(1);
    expect(stderr).toBe(
      'node1: load the kernel modules of hosts.kernelModules failed: the kernel has no module flux\n' +
        '  fix: correct hosts.kernelModules, or install the kernel that has it\n',
    );
  });
});

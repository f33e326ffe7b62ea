/** When a swarm counts as lost. matrix/simulated/simulated-lost-server.test.ts has the commands. */
import { Agreements } from '../../../../core/agreements';
import { judgeLoss, type MachineProbe } from '../../../../core/swarm/data/restore/loss';
import { backupHealthOf, backupsTable } from '../../../../operations/health/backups';

const HOLDINGS = {
  environment: 'home',
  agreements: new Agreements('home'),
  data: ['a', 'b'],
  hasBackups: true,
  hasDockerDisk: false,
};
const outside = (...data: string[]): MachineProbe => ({ name: 'n', kind: 'no manager', data });
const OFF: MachineProbe = { name: 'n', kind: 'unreachable' };

it.each<[string, string | undefined, MachineProbe[], MachineProbe[]]>([
  ['no machine has a volume', 'everything', [outside('other')], [outside()]],
  ['a worker has a volume', 'swarm', [outside()], [outside('b')]],
  ['a worker is off', 'swarm', [outside()], [OFF]],
  ['one manager is off', undefined, [outside(), OFF], []],
  ['Docker is only stopped', undefined, [{ name: 'n', kind: 'unknown' }], []],
])('if %s, the loss is: %s', (_, kind, managers, workers) => {
  expect(judgeLoss(managers, workers, HOLDINGS)?.kind).toBe(kind);
});

it('a swarm without data is simply formed again', () => {
  expect(judgeLoss([outside()], [], { ...HOLDINGS, data: [] })?.message).toMatch(/form it again: .*--refresh$/);
});

it('without backups, the answer says so, and how to start empty', () => {
  expect(judgeLoss([outside()], [], { ...HOLDINGS, hasBackups: false })?.message).toContain(
    'home has no backups; to start empty: SWARM_ALLOW_EMPTY_VOLUMES=home setup/command restore home',
  );
});

it('a restored machine is not shown as if it had never had a backup', () => {
  expect(backupsTable([backupHealthOf('n1', '1\n2\nactive\nrestored\ncurrent\n')])).toContain('none since the restore');
});

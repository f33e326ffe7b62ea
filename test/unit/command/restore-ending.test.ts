import { restoreEnding } from '../../../command/data/restore-ending';
import { healthOf } from '../../support/provider/health';
import { aNode } from '../core/swarm/builders';

function endingWith(n2: Parameters<typeof aNode>[0], missingVolume?: string): string | undefined {
  const nodes = [aNode({ name: 'n1', role: 'manager' }), aNode({ ...n2, address: '10.0.0.2' })];
  const waiting = { name: 'shop_web', running: 0, desired: 1, nodes: [], problems: [], volumeNode: 'down' as const };
  const services = missingVolume === undefined ? [] : [{ ...waiting, missingVolume }];
  return restoreEnding('home', 'shop_data', { ...healthOf({ nodes, services: [], tasks: [] }), services }).verdict;
}

describe('the restore of a volume', () => {
  it('ends with the usual verdict if no node is down', () => {
    expect(endingWith({ name: 'n2' })).toBeUndefined();
  });

  it('says that it has succeeded while the dead node is in the file, and how to remove that node', () => {
    expect(endingWith({ name: 'n2', state: 'down' })).toBe(
      'shop_data is restored, and its services run\n  next: take n2 out of the environment file, and run: setup/command up home',
    );
    expect(endingWith({ name: 'n2', state: 'down', role: 'manager' })).toContain('keep the number of managers odd');
  });

  it('first leads to another volume of the dead node', () => {
    expect(endingWith({ name: 'n2', state: 'down' }, 'shop_uploads')).toMatch(
      /next: restore shop_uploads too: .* restore home --volume shop_uploads --node /,
    );
  });
});

/** `status` on the swarms that released versions have left (test/released), before any `up` of this version. */
import { declaredIn } from '../../../command/declared';
import { RunningEnvironment } from '../../../command/open';
import { Project } from '../../../command/project/project';
import { resourcesIn } from '../../../core/state/exported';
import { recordsAmong } from '../../../core/swarm/data/record';
import { lostRecords } from '../../../core/swarm/data/record-copies';
import { historiesAmong } from '../../../core/swarm/releases/history';
import { declaredServices } from '../../../operations/health/declared';
import { handChanges } from '../../../operations/health/hand-changes';
import { projectRoot } from '../../support/plugin';
import { readReleased, releasedEnvironments } from '../../support/released/fixtures';

it.each(releasedEnvironments())('finds no change by hand and no lost record in what %s left of %s', (release, name) => {
  const { state, swarm } = readReleased(release, name);
  const target = { project: new Project(projectRoot), environment: `e2e-${name}` };
  const running = new RunningEnvironment(target, resourcesIn(state), new AbortController().signal);
  const { stacks, recordCopies } = declaredIn(running);
  const networkNames = Object.fromEntries(swarm.networks.map(({ Id, Name }) => [Id, Name]));
  const histories = historiesAmong(swarm.configs);
  const withReleases = stacks.flatMap((stack) => declaredServices(stack, histories.get(stack.name), [], networkNames));
  const withStateOnly = stacks.flatMap((stack) => declaredServices(stack, undefined, [], networkNames));
  for (const services of [withReleases, withStateOnly]) {
    expect(services.some(({ released }) => released)).toBe(stacks.length > 0);
    for (const service of swarm.services) {
      const declared = services.find((one) => one.name === service.Spec.Name);
      expect(declared && handChanges(declared, service).changed).toBeUndefined();
    }
  }
  expect(lostRecords(swarm, recordsAmong(swarm.configs), recordCopies)).toEqual([]);
});

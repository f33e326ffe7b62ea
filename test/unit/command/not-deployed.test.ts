import { declaredIn } from '../../../command/declared';
import { RunningEnvironment } from '../../../command/open';
import { Project } from '../../../command/project/project';
import { projectRoot } from '../../support/plugin';

it.each([
  ['before the first up', 'pulumi:pulumi:Stack', 'home is not deployed yet'],
  ['after a refresh has found the swarm gone', 'swarm:index:Host', 'home has no nodes'],
])('status %s says so, and leads to up', (_, type, cause) => {
  const target = { project: new Project(projectRoot), environment: 'home' };
  const running = new RunningEnvironment(target, [{ urn: 'urn', type }], new AbortController().signal);
  expect(() => declaredIn(running)).toThrow(`${cause}\n  fix: setup/command up home`);
});

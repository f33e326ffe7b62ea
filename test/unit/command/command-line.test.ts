/** Messages name what a person has: the command and the pages of a clone, or those of the npm package. */
import fs from 'node:fs';
import { packageProblems } from '../../../config/package';
import { commandLine, page } from '../../../core/command-line';

const lab = { nodes: [{ machine: { kind: 'uml' } }] } as unknown as Parameters<typeof packageProblems>[0];

describe('in a clone', () => {
  it('commands begin with its script', () => {
    expect(commandLine('up')).toBe('setup/command up');
    expect(commandLine('up', 'home', '--refresh')).toBe('setup/command up home --refresh');
    expect(page('volumes.md')).toBe('docs/volumes.md');
  });

  it('there are machines of the lab', () => {
    expect(packageProblems(lab)).toEqual([]);
  });
});

describe('with the npm package', () => {
  beforeEach(() => {
    jest.spyOn(fs, 'existsSync').mockReturnValue(false);
  });

  it('commands are its own', () => {
    expect(commandLine('up')).toBe('npx pulumi-swarm up');
    expect(commandLine('up', 'home', '--refresh')).toBe('npx pulumi-swarm up home --refresh');
    expect(page('volumes.md')).toBe('node_modules/pulumi-swarm/docs/volumes.md');
  });

  it('VirtualBox machines are accepted', () => {
    const nodes = [{ machine: { kind: 'virtualbox' } }];
    expect(packageProblems({ nodes } as unknown as typeof lab)).toEqual([]);
  });

  it('machines of the lab are refused, with the place where they work', () => {
    const [problem] = packageProblems(lab);
    expect(problem).toMatchObject({ path: 'machines.kind', message: expect.stringContaining('a clone') as string });
  });
});

/** What the provider says of an edit, before any machine changes. */
import { describeRemovals } from '../../../command/deploy/removals';
import { withDeletableFiles } from '../../../core/state/shared-files';
import { checkEdit } from '../../../provider/run/check-edit';
import { type ExportedResource } from '../../../provider/run/stored-state';

const environment = 'environment';

describe('proxies on the first three nodes', () => {
  const node = (name: string, labels = {}, parent = environment): ExportedResource => {
    return { urn: name, type: 'swarm:index:Node', parent, inputs: { name, labels } };
  };
  const proxies = (parent?: string) =>
    ['b', 'c', 'd'].map((name) => node(name, { 'pulumi-swarm.https': 'proxy' }, parent));
  const refusal = (names: string, state = proxies()): string | undefined => {
    const all = names.split(' ');
    return checkEdit({ environment, proxies: { chosen: all.slice(0, 3), passedOver: all.slice(3) } }, state).refusal;
  };

  it('refuse a new node that would take one, with the line that keeps them', () => {
    expect(refusal('a b c d')).toMatch(/^a would take over the proxy from d, .*\n.*nodes: \[b, c, d\]$/);
  });

  it.each<[string, string, ExportedResource[]]>([
    ['a new node that comes later by name', 'b c d e', proxies()],
    ['a new node in place of a removed proxy', 'a b c e', [...proxies(), node('e')]],
    ['a new environment', 'a b c d', []],
    ['a new node together with the first site', 'a b c d', ['b', 'c', 'd'].map((name) => node(name))],
    ['the proxies of another environment', 'a b c d', proxies('other')],
  ])('have nothing against %s', (_, names, state) => {
    expect(refusal(names, state)).toBeUndefined();
  });
});

describe('shared files on AWS', () => {
  const stored = (type: string, retainOnDelete: boolean): ExportedResource => ({
    urn: `urn:pulumi:aws::swarm::swarm:machines:AwsSharedFiles$${type}::aws`,
    type,
    id: 'fs-1',
    parent: environment,
    outputs: { arn: 'arn:aws:elasticfilesystem:eu-west-1:1:file-system/fs-1' },
    retainOnDelete,
  });
  const files = stored('aws:efs/fileSystem:FileSystem', true);
  const asReleased = { ...files, retainOnDelete: false };
  const edits = [
    { region: 'eu-west-1', sharedFiles: false },
    { region: 'eu-west-2', sharedFiles: true },
  ];

  it.each(edits)('stay after the edit %j, which prints how to delete them', (aws) => {
    const { refusal, warning } = checkEdit({ environment, aws }, [files]);
    expect(refusal).toBeUndefined();
    expect(warning).toContain('aws efs delete-file-system --region eu-west-1 --file-system-id fs-1');
  });

  it.each(edits)('in a state of 0.5.0 refuse the edit %j, but not a run that keeps them', (aws) => {
    expect(checkEdit({ environment, aws }, [asReleased]).refusal).toContain('would delete the shared files (fs-1)');
    expect(checkEdit({ environment, aws: { region: 'eu-west-1', sharedFiles: true } }, [asReleased])).toEqual({});
  });

  it('are deleted by down, unless the program retains the whole environment', () => {
    const target = (isRetained: boolean) => stored('aws:efs/mountTarget:MountTarget', isRetained);
    const question = (state: ExportedResource[]) =>
      describeRemovals(withDeletableFiles(state), new Map([[files.urn, 'remove']]));
    expect(question([files, target(false)])).toContain('deleted with all data');
    expect(question([files, target(true)])).toContain('stay in AWS as fs-1');
  });
});

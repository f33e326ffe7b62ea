/** What `make down` removes besides what Pulumi destroys. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Clone } from '../../../support/command/clone';

const STATE = '.state/.pulumi/stacks/swarm/dev.json';

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
  clone.pulumi('case "$*" in *nowhere*) exit 7 ;; esac');
  clone.script('lab/lab', `echo "lab $*" >>'${clone.calls}'`);
  clone.environment('dev', 'machines: { kind: uml }');
  clone.deploy('dev');
});
afterEach(() => {
  clone.remove();
});

/** @returns its status, and what it has had done */
const down = (...options: string[]): [number | null, string[]] => {
  const { status } = clone.command(`down dev -- ${options.join(' ')}`);
  return [status, clone.takeCalls()];
};

describe('make down', () => {
  it('removes the lab and the state as well', () => {
    expect(down()).toEqual([0, ['destroy --stack dev --yes', 'lab down', 'stack rm dev --yes --preserve-config']]);
  });

  it('leaves a lab alone that another environment has its machines in', () => {
    clone.write('Pulumi.try.yaml', readFileSync(join(clone.root, 'Pulumi.dev.yaml'), 'utf8'));
    clone.bash(`mv ${STATE} ${STATE.replace('dev', 'try')}`);
    expect(down()).toEqual([0, []]);
  });

  it('tells the provider that the machines go, where they do', () => {
    clone.pulumi(`[ "$1" != destroy ] || echo "gone: $SWARM_MACHINES_GO" >>'${clone.calls}'`);
    expect(down()[1]).toContain('gone: dev');
    clone.environment('dev');
    expect(down()[1]).toContain('gone: ');
  });

  it('removes the lab and the state even if Pulumi fails, but keeps the state of other machines', () => {
    clone.pulumi('[ "$1" != destroy ] || exit 1');
    expect(down()).toEqual([
      0,
      ['destroy --stack dev --yes', 'lab down', 'stack rm dev --yes --preserve-config --force'],
    ]);
    clone.environment('dev', 'machines: { kind: virtualbox }');
    expect(down()).toEqual([1, ['destroy --stack dev --yes']]);
  });

  it('removes neither the lab nor the state after Ctrl-C', () => {
    clone.pulumi('kill -INT $PPID; sleep 1; exit 1');
    expect(down()).toEqual([130, ['destroy --stack dev --yes']]);
  });

  it('fails where Pulumi can’t say whether there is anything', () => {
    clone.pulumi('echo "error: no credentials" >&2; exit 255');
    const { status, stderr } = clone.bash('PULUMI_BACKEND_URL=s3://states setup/command down dev');
    expect([status, stderr]).toEqual([1, expect.stringContaining("can't find out whether environment dev exists")]);
    expect(stderr).toContain('no credentials');
  });

  it('does no more than its options say', () => {
    expect(down('--preview-only')).toEqual([0, ['destroy --stack dev --preview-only']]);
    expect(existsSync(join(clone.root, STATE))).toBe(true);
  });

  it('with options ends as Pulumi does', () => {
    expect(down('--target', 'nowhere')).toEqual([7, ['destroy --stack dev --yes --target nowhere']]);
  });

  it('with options leaves a lab alone that no state knows of', () => {
    clone.bash(`rm ${STATE}`);
    expect(down('--preview-only')).toEqual([0, []]);
  });
});

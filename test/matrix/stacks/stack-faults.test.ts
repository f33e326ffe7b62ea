/**
 * What goes wrong when stacks are deployed, on three lab machines that all are managers: each fault is told in one line
 * with its place, and what ran before goes on running. Each test goes on from where the one before has left the swarm.
 * @steps
 */
import { type EngineEvent } from '@pulumi/pulumi/automation';
import { Environment, messageIn, succeed, type RunOptions } from '../../support/environment';
import { type Outcome } from '../../support/pulumi/outcome';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';
import { Load, type LoadCount } from '../../support/probes/load';
import { lasting, missing } from '../../support/reliability';
import { FAILURES, FaultyStacks, IN_THE_WAY, REFUSALS } from '../../support/stacks/stack-faults';

/** How long swarm sends requests to the tasks of a machine that went without a word. */
const NOTICED_MS = 60_000;
const AGAIN =
  'urn:pulumi:e2e-stack-faults::swarm::swarm:index:Environment$swarm:stacks:ComposeStack$swarm:index:Stack::again';

describe('stacks on a running swarm', () => {
  const machines = LabMachines.withDocker('stf', '10.94.0');
  const stacks = new FaultyStacks();
  const said: string[] = [];
  let environment: Environment;
  /** Of somebody else, who has a state of their own for the same swarm. */
  let second: Environment;
  let load: Load;

  const config = (declared: object): object => {
    const labels = (number: number): object => (number === 3 ? { labels: { disk: 'ssd' } } : {});
    const nodes = [1, 2, 3].map((number) => machines.node(number, 'manager', labels(number)));
    return existingEnvironment(nodes, { stacks: declared });
  };
  const up = (options: RunOptions = {}): Promise<Outcome> =>
    environment.up({ ...options, onMessage: (message) => said.push(message) });
  const urls = (): string[] => [1, 2, 3].map((number) => `http://${machines.get(number).forward}:8080/`);
  const served = (file: string): Promise<string[]> => Promise.all(urls().map((url) => fetchText(`${url}${file}`)));
  const services = (from = 1): Promise<string[]> => machines.services(from);
  const owner = async (): Promise<string> =>
    (await machines.run(2, "docker service inspect web_app --format '{{json .Spec.TaskTemplate.ContainerSpec.Env}}'"))
      .join('')
      .replace(/.*OWNER=(\w+).*/, '$1');
  /** The tasks of services, by the names of these. */
  const tasksOf = async (names: string[]): Promise<string[]> =>
    (await machines.run(1, `docker service ps -q --filter desired-state=running ${names.join(' ')}`)).sort();

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2, 3);
    const both = { ...stacks.web('first', 'one'), ...stacks.others('good') };
    environment = await Environment.create('e2e-stack-faults', config(both));
    second = await Environment.create('e2e-stack-faults-second', config(stacks.web('second', 'two')), {
      SWARM_TAKE_FROM: 'swarm/e2e-stack-faults',
      SWARM_ALLOW_TAKEOVER: 'e2e-stack-faults-second',
    });
    succeed(await up());
    await machines.run(1, IN_THE_WAY);
    load = new Load(urls(), 200);
  });

  afterAll(async () => {
    await machines.end();
    stacks.end();
    environment.forget();
    second.forget();
  });

  it('report their progress by service and node', () => {
    expect(said).toContainEqual(
      expect.stringMatching(/^waiting for its services: \w+_app [01]\/[12] running, \d \w+ on node\d/),
    );
  });

  describe('each given a fault, in one run', () => {
    const kept = ['bind_app', 'refused_app', 'image_app', 'silent_app', 'back_app'];
    let outcome: Outcome;
    let untouched: string[];

    beforeAll(async () => {
      untouched = await tasksOf(['refused_app', 'other_web', 'byhand']);
      environment.configure(config({ ...stacks.web('first', 'two'), ...stacks.others('bad') }));
      outcome = await up({ replace: [AGAIN] });
    });

    it('fails without a stack trace', () => {
      expect(outcome.succeeded).toBe(false);
      expect(outcome.text).not.toMatch(/^\s+at .*\.[jt]s:\d+/m);
    });

    it.each(REFUSALS)('names %s before anything is changed', (_fault, message) => {
      const line = outcome.text.split('\n').find((one) => one.includes('stack refused: '));
      expect(outcome.text).toMatch(/stack refused: .*\n\s+while deploying it \(nothing was changed\)/);
      expect(line).toMatch(message);
    });

    it.each(FAILURES)('%s: names %s, and the fix', (stack, _fault, message) => {
      const lines = outcome.text.split('\n');
      // Pulumi's rows of progress have only the first line of an error; its diagnostics come last.
      const at = lines.findLastIndex((line) =>
        new RegExp(`stack ${stack}: |the release of ${stack} has failed`).test(line),
      );
      const [error = ''] = lines.slice(at).join('\n').split('\n\n');
      expect(error).toMatch(message);
      expect(error).toMatch(/^\s+fix: /m);
    });

    it.each(['image', 'silent', 'bind'])('%s: is refused before any change', (stack) => {
      expect(outcome.text).toMatch(
        new RegExp(`stack ${stack}: .*\\n\\s+while deploying it \\(no service was changed\\)`),
      );
    });

    it('leaves what ran before running, each with all its replicas', async () => {
      expect(await tasksOf(['refused_app', 'other_web', 'byhand'])).toEqual(untouched);
      const wanted = [
        ...kept.map((name) => `${name} ${name === 'back_app' ? '2/2' : '1/1'}`),
        ...['again_app 1/1', 'byhand 1/1', 'other_web 1/1', 'web_app 2/2'],
      ];
      const there = async (): Promise<string[]> =>
        missing(
          wanted,
          (await services()).filter((line) => !line.startsWith('loop')),
        );
      expect(await lasting(there)).toEqual([]);
      const specs = await machines.run(1, `docker service inspect ${kept.join(' ')} --format '{{json .Spec}}'`);
      expect(specs.join('\n')).not.toMatch(/nothing:1|silent:1|nowhere|can not go on/);
    });

    it('stops a job whose failing tasks would make swarm repeat each other', async () => {
      expect(outcome.text).toContain('the job loopjob_app is stopped');
      const containers = [1, 2, 3].map((node) => lasting(() => machines.run(node, 'docker ps -q -f name=loopjob')));
      expect(await Promise.all(containers)).toEqual([[], [], []]);
    });

    // In the same pass, or in the next if a fault has ended that one during the removal.
    it('creates a stack again that it has removed for a replacement', () => {
      const steps = outcome.done.filter((one) => one.endsWith('Stack again')).map((one) => one.split(' ')[0]);
      expect([steps[0], steps.at(-1)]).toEqual(['delete-replaced', expect.stringMatching(/^create/)]);
    });

    it('moves to new contents of a config and a secret, and keeps the old for a rollback', async () => {
      expect(await served('page.txt')).toEqual(['two', 'two', 'two']);
      expect(await served('word.txt')).toEqual(['two', 'two', 'two']);
      for (const kind of ['config', 'secret']) {
        expect(await machines.run(1, `docker ${kind} ls --filter name=web_ --quiet`)).toHaveLength(2);
      }
    });
  });

  describe('that two people deploy at once', () => {
    // Two states of one environment would share its file here, so two environments take the swarm from each other.
    beforeAll(() => {
      process.env.SWARM_TAKE_FROM = 'swarm/e2e-stack-faults-second';
    });

    it('are deployed once the faults are fixed; a second run in one state is refused, one with its own adopts the swarm', async () => {
      environment.configure(config({ ...stacks.web('first', 'two'), ...stacks.others('good') }));
      const runs = [up(), environment.up()];
      const [done, refused] = (await Promise.all(runs)).sort((one, other) => +other.succeeded - +one.succeeded);
      if (done) succeed(done);
      expect(refused?.text).toMatch(/the stack is currently locked by 1 lock/);
      expect(succeed(await second.up()).changes.create).toBeGreaterThan(10);
      expect(await services()).toContain('back_app 2/2');
    });

    it('refuse the run that comes second, and run what the other run wants', async () => {
      environment.configure(config({ ...stacks.web('one', 'three'), ...stacks.others('good') }));
      second.configure(config(stacks.web('other', 'four')));
      const runs = { one: up(), other: second.up() };
      const [one, other] = [await runs.one, await runs.other];
      const winners = [...(one.succeeded ? ['one'] : []), ...(other.succeeded ? ['other'] : [])];
      for (const { succeeded, text } of [one, other]) {
        if (!succeeded) expect(text).toMatch(/the swarm is being changed by another run: a deployment/);
      }
      expect(winners).toContain(await owner());
      expect(await services()).toContain('web_app 2/2');
    });

    it('have answered all the time', async () => {
      const { requests, failures } = await load.stop();
      expect(requests).toBeGreaterThan(100);
      expect(failures).toEqual([]);
    });
  });

  describe('whose manager dies in the middle of a deployment', () => {
    let count: LoadCount;
    let outcome: Outcome;
    let at: number;

    beforeAll(async () => {
      environment.configure(config({ ...stacks.web('third', 'five'), ...stacks.others('good') }));
      load = new Load(urls(), 200);
      let off: Promise<void> | undefined;
      const strike = (event: EngineEvent): boolean => {
        if (!off && messageIn(event).includes('changing the service web_app')) {
          at = Date.now();
          off = machines.off(1);
        }
        return false;
      };
      outcome = await environment.up({ refresh: true, interruptWhen: strike });
      await off;
      count = await load.stop();
    });

    it('are deployed through another one', async () => {
      succeed(outcome);
      expect(await owner()).toBe('third');
      const wanted = ['web_app 2/2', 'other_web 1/1', 'byhand 1/1', 'back_app 2/2'];
      const names = wanted.map((line) => line.split(' ')[0]);
      const there = async (): Promise<string[]> =>
        missing(
          wanted,
          (await services(2)).filter((line) => names.includes(line.split(' ')[0])),
        );
      expect(await lasting(there)).toEqual([]);
    });

    it('answer again as soon as swarm has noticed', () => {
      expect(count.failures.filter(({ begun }) => begun - at > NOTICED_MS || begun < at)).toEqual([]);
    });

    it('end up as their files say', async () => {
      delete process.env.SWARM_TAKE_FROM;
      expect(succeed(await environment.up()).operations).toEqual([]);
    });
  });
});

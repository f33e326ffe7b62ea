/** Machines that are in a swarm when preflight meets them; they are simulated. */
import { Agreements } from '../../../core/agreements';
import { Access } from '../../../operations/access/access';
import { type PreflightInputs, type PreflightMachine } from '../../../provider/resources/preflight/properties';
import { PreflightResource } from '../../../provider/resources/preflight/resource';
import { Run } from '../../../provider/run/run';
import { operation } from '../../support/provider/operation';
import { Lan } from '../../support/simulation/lan';
import { init } from '../../support/simulation/docker/membership';
import { Simulation } from '../../support/simulation/simulation';

describe('the manager of a swarm that was made by hand', () => {
  const simulation = new Simulation();
  const lan = new Lan(simulation);
  const access = new Access();
  const preflight = new PreflightResource(new Run(access));
  const context = operation(preflight.token, 'test');

  /** All machines. @param managers names of those that are to be managers */
  const inputsOf = (...managers: string[]): PreflightInputs => ({
    machines: lan.machines.map(({ name }): PreflightMachine => {
      return {
        name,
        role: managers.includes(name) ? 'manager' : 'worker',
        connection: { ...lan.connection(name), dialErrorLimit: 1 },
      };
    }),
  });

  beforeAll(async () => {
    const [first] = simulation.addMachines(3);
    if (first) init(simulation, first.prepare(), {});
    await lan.connect();
  });
  afterAll(async () => {
    await access.close();
    await lan.close();
  });

  it('is refused as a worker of other managers, which would form a second swarm', async () => {
    const refused = preflight.create(inputsOf('n2'), context);
    await expect(refused).rejects.toThrow(/found 1 error; no machine was changed[^]*n1 +error: it is a manager of an /);
  });

  it('is accepted as a manager, also beside others, and may become a worker later', async () => {
    await preflight.create(inputsOf('n1', 'n2', 'n3'), context);
    const inputs = inputsOf('n1');
    const { outputs } = await preflight.create(inputs, context);
    // With another port all machines are looked at anew.
    const news = { ...inputsOf('n2'), dataPathPort: 5789 };
    const later = await preflight.update({ id: 'preflight', inputs, outputs }, news, context);
    expect(later.found.n1).toMatchObject({ role: 'worker' });
  });

  it('still counts while it is unreachable, so that an added machine can’t start a second swarm', async () => {
    const inputs = { machines: inputsOf('n1').machines.slice(0, 2) };
    const { outputs } = await preflight.create(inputs, context);
    const [first, , third] = simulation.machines;
    if (third) init(simulation, third.prepare(), {});
    first?.setPower('off');
    const update = (agreements = context.agreements) =>
      preflight.update({ id: 'preflight', inputs, outputs }, inputsOf('n1'), { ...context, agreements });
    await expect(update()).rejects.toThrow(/n3: .* no manager confirms that this is the environment’s swarm/);
    const agreed = new Agreements('test', { SWARM_ALLOW_TAKEOVER: 'test' });
    expect(Object.keys((await update(agreed)).found)).toContain('n3');
  });

  it('is refused while its Docker is stopped, as nothing can be compared', async () => {
    const [first] = simulation.machines;
    first?.setPower('on');
    first?.setEngine('down');
    const refused = preflight.create({ machines: inputsOf('n1').machines.slice(0, 1) }, context);
    await expect(refused).rejects.toThrow(/n1: .* it belongs to a swarm, but its Docker is stopped/);
  });
});

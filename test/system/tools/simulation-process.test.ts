/** The benchmark runs the simulation outside of jest, where sources load differently. */
import { SimulationProcess } from '../../support/simulation/process';

it('the simulation starts in a process of its own, and answers', async () => {
  const simulation = await SimulationProcess.start(2);
  try {
    expect(simulation.machines).toHaveLength(2);
    expect(await simulation.account()).toEqual({ steps: 0, violations: [], connections: 0 });
  } finally {
    await simulation.stop();
  }
});

/** The compose file that is written from a running stack, as docker reads it. */
import { serviceSpecs } from '../../../../core/compose/swarm-spec';
import type { ServiceSpec } from '../../../../core/docker/types';
import { changeOf } from '../../../../core/swarm/releases/change';
import { dockerReads } from '../../../support/compose/docker-cli';
import { modelOf } from '../../../unit/core/compose/fixtures/read';
import { swarmOf, WITH_EVERYTHING, written } from '../../../unit/core/compose/fixtures/running';
import { shown } from '../../../unit/core/swarm/shown';

describe('the docker command', () => {
  it('reads the written file as it reads the original', () => {
    const { compose } = written(swarmOf(WITH_EVERYTHING));
    const variables = { WEB_A: '1', WEB_B: 'x $y' };
    const serviceIn = (text: string): ServiceSpec | undefined => {
      const model = modelOf(JSON.stringify(dockerReads(text, { variables })).replaceAll('$y', '$$$$y'));
      return serviceSpecs(model, 'home', { configs: {}, secrets: {} }).web;
    };
    const [original, again] = [serviceIn(WITH_EVERYTHING), serviceIn(compose.replaceAll('home_key', 'key'))];
    expect(original && again && changeOf(shown(original), again, { 'id-of-front': 'home_front' })).toBe('keep');
  });
});

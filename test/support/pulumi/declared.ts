/** What a preview on an empty state declares, without Pulumi's engine: the program on mocks, and the provider's checks. */
import { CheckRequest } from '@pulumi/pulumi/proto/provider_pb';
import { Struct } from 'google-protobuf/google/protobuf/struct_pb';
import { type PlannedResource, type Resources } from '../../../command/review/plan';
import { mapValues, isRecord } from '../../../core/records';
import { type PropertyMap, type Value } from '../../../core/state/values';
import { LIST_STACKS } from '../../../core/swarm/data/volumes/listed-stacks';
import { Environment, type EnvironmentArgs } from '../../../environment';
import { encode } from '../../../provider/protocol/encode';
import { type EngineLog } from '../../../provider/protocol/engine';
import { Operations } from '../../../provider/protocol/operations';
import { decode, UNKNOWN_SENTINEL, type PlainStruct } from '../../../provider/protocol/values';
import { provider } from '../../../provider/provider';
import { record, Secret, UNKNOWN } from '../record';

/** @throws Error if the program or the provider refuses the settings */
export async function declaredBy(settings: unknown, options?: { namePrefix: string }): Promise<Resources> {
  const definition = provider('', () => Promise.reject(new Error('nothing is imported')));
  const { registrations } = await record(() => new Environment('test', settings as EnvironmentArgs, options), {
    preview: true,
    lookups: (token, inputs) => {
      if (token === LIST_STACKS) void definition.functions?.[token]?.(inputs as PropertyMap);
      return {};
    },
  });
  const operations = new Operations(definition, { warn: () => undefined } as unknown as EngineLog);
  const resources = registrations
    .filter(({ inputs }) => Object.keys(inputs).length > 0)
    .map(({ id, inputs: given }): [string, PlannedResource] => {
      const [short = '', name = ''] = id.split(/ (.*)/);
      const own = definition.resources.find(({ token }) => token === `swarm:index:${short}`);
      const type = own?.token ?? short;
      const urn = `urn:pulumi:test::swarm::${type}::${name}`;
      const news = Struct.fromJavaScript(encoded(given) as PlainStruct);
      const checked = own && operations.check(new CheckRequest().setUrn(urn).setNews(news));
      const failures = checked?.getFailuresList().map((failure) => failure.getReason()) ?? [];
      if (failures.length > 0) throw new Error(failures.join('\n'));
      const { value, secretPaths } = decode(checked?.getInputs() ?? news);
      return [urn, { type, name, inputs: value, outputs: {}, secretPaths }];
    });
  return new Map(resources);
}

function encoded(value: unknown): unknown {
  if (value === UNKNOWN) return UNKNOWN_SENTINEL;
  if (value instanceof Secret)
    return encode({ secret: encoded(value.value) as Value }, new Set(['secret'])).toJavaScript().secret;
  if (Array.isArray(value)) return value.map(encoded);
  return isRecord(value) ? mapValues(value, encoded) : value;
}

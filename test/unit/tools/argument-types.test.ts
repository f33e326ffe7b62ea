/** The types that the npm package has for the arguments of `Environment` and `Application`. provider/package.test.ts compiles a program with them. */
import { applicationSchema } from '../../../config/schema/application';
import { interfacesOf } from '../../../tools/package/type-text';
import { argumentsJsonSchema, type JsonSchema } from '../../../tools/reference/schema';

const interfaces = interfacesOf(argumentsJsonSchema(), argumentsJsonSchema(applicationSchema));

it.each([
  ['EnvironmentArgs', 'nodes: readonly (NodeArgs)[];'],
  ['EnvironmentArgs', 'registries?: Readonly<Record<string, RegistryArgs>>;'],
  ['EnvironmentArgs', 'cluster?: EnvironmentClusterArgs;'],
  ['HostsArgs', 'firewall?: false | HostsFirewallArgs;'],
  ['MachinesAwsArgs', 'vpc?: MachinesAwsVpcArgs;'],
  ['StackServiceArgs', 'image?: string | Input<string> | StackServiceImageFromEnvironmentArgs;'],
  ['ApplicationSettingsArgs', 'stacks?: Readonly<Record<string, StackArgs>>;'],
  ['ApplicationSettingsArgs', 'https?: ApplicationHttpsArgs;'],
  ['ApplicationHttpsArgs', 'HttpsSiteArgs'],
])('%s has %s', (name, member) => {
  expect(interfaces.get(name)).toContain(member);
});

it('no hover text speaks of the subcommands that write an environment file', () => {
  const lines = [...interfaces.values()].flatMap((text) => text.split('\n'));
  expect(lines.filter((line) => /`(pulumi-swarm )?(init|add|secret set)\b/.test(line))).toEqual([]);
});

it('two different objects can’t share a name', () => {
  const object = (properties: Record<string, JsonSchema>): JsonSchema => ({ type: 'object', properties });
  const schema = object({ node: object({}), nodes: { type: 'array', items: object({ name: { type: 'string' } }) } });
  expect(() => interfacesOf(schema, object({}))).toThrow('two different settings would have the type NodeArgs');
});

import type { Command } from 'commander';
import { createProgram } from '../../../command/main';
import { targetOf } from '../../../command/target';
import { withEnvironmentName } from '../../../command/target-name';
import { separateRemoteCommand } from '../../../command/terminal/remote-command';
import { commandInFolder } from '../../support/command/command';

const { run, write, said } = commandInFolder();

beforeEach(() => {
  write('Pulumi.yaml', 'name: test\n');
  write('Pulumi.home.yaml', '');
  jest.replaceProperty(process, 'env', {});
});

function subcommands(parent: Command, path: string[] = []): [string, Command][] {
  return parent.commands.flatMap((command): [string, Command][] => {
    const names = [...path, command.name()];
    return [[names.join(' '), command], ...subcommands(command, names)];
  });
}

/** Returns the arguments that the subcommand gets, with the environment that it would use. */
function parsed(line: string): unknown[] {
  const program = createProgram();
  let values: unknown[] = [];
  for (const [, command] of subcommands(program)) {
    command.action(() => {
      values = command.registeredArguments.map((argument, at): unknown =>
        argument.name() === 'environment' ? targetOf(command.args[at]).environment : command.processedArgs[at],
      );
    });
  }
  program.parse(separateRemoteCommand(withEnvironmentName(program, line.trim().split(/ +/))), { from: 'user' });
  return values;
}

const withEnvironment = subcommands(createProgram()).filter(
  ([name, { registeredArguments }]) =>
    name !== 'init' && registeredArguments.some((one) => one.name() === 'environment'),
);

describe.each(withEnvironment)('%s', (name, { registeredArguments, options }) => {
  const line = (environment: string): string => {
    const operands = registeredArguments.map((argument) => {
      if (argument.name() === 'environment') return environment;
      return argument.required ? `${argument.variadic ? '--' : ''} word:1` : '';
    });
    return [name, ...options.filter(({ mandatory }) => mandatory).map(({ long }) => `${long} value`), ...operands].join(
      ' ',
    );
  };

  it('needs no name with one environment', () => {
    expect(parsed(line(''))).toEqual(parsed(line('home')));
    expect(parsed(line(''))).toContain('home');
  });

  it('needs the name with two environments', () => {
    write('Pulumi.office.yaml', '');
    expect(() => parsed(line(''))).toThrow('name one of them: home, office');
    expect(parsed(line('office'))).toContain('office');
  });
});

it.each([
  ['logs --tail 5 shop --follow', ['home', 'shop']],
  ['exec --user root shop_db -- psql -h home', ['home', 'shop_db', ['psql', '-h', 'home']]],
  ['ssh home1 -- uptime', ['home', 'home1', ['uptime']]],
  ['run --nodes home -- df -h', ['home', ['df', '-h']]],
  ['run -- sync;reboot', ['home', ['sync;reboot']]],
  ['docker -- --version', ['home', ['--version']]],
  ['logs home home', ['home', 'home']],
  ['logs hmoe shop', ['hmoe', 'shop']],
  ['ssh home home', ['home', 'home', []]],
  ['ssh home -- node1 uptime', ['home', 'node1', ['uptime']]],
  ['exec home home ls -l', ['home', 'home', ['ls', '-l']]],
  ['run -- home uptime', ['home', ['uptime']]],
])('%s has the arguments %j', (line, values) => {
  expect(parsed(line)).toEqual(values);
});

it.each(['run cloud uptime', 'run -- cloud uptime'])('%s means an environment that has a state and no file', (line) => {
  write('Pulumi.yaml', 'name: test\nbackend: { url: "file://states" }\n');
  write('states/.pulumi/stacks/test/cloud.json', '{}');
  expect(parsed(line)).toEqual(['cloud', ['uptime']]);
});

it.each(['rollback home', 'ssh home', 'run home', 'secret remove home'])('%s lacks an argument', async (line) => {
  expect([await run(...line.split(' ')), said[0]]).toEqual([2, expect.stringContaining('missing required argument')]);
});

it.each([
  ['run hmoe', 2],
  ['run staging reboot', 1],
  ['run staging -- reboot', 1],
  ['run -- hmoe reboot', 1],
  ['run -- staging sync;reboot', 1],
  ['docker staging ps', 1],
  ['ssh staging node1', 1],
  ['exec staging shop_db -- ls', 1],
])('%s runs nothing, as there is no such environment', async (line, status) => {
  expect([await run(...line.split(' ')), said]).toEqual([status, [expect.stringContaining('there is no environment')]]);
});

it('a command without the name and without -- is answered with both ways to write it', async () => {
  await run('exec', 'shop_db', 'psql');
  expect(said[0]).toMatch(/exec home <service> -- <command>\n.*exec <service> -- <command>$/);
});

it.each([
  'preview -- --config-path --config swarm:environment.stacks.shop.variables.A=hidden',
  'up home -- --config=swarm:environment=hidden',
  'up home -- --config-path -c swarm:environment["stacks"].shop=hidden',
  'down -- --config-path -c["swarm:environment"].confirm=hidden',
  'up -- --config other:key=1 -c=swarm:environment=hidden',
])('%s is refused, as Pulumi would wipe the environment file', async (line) => {
  expect([await run(...line.split(' ')), said]).toEqual([
    2,
    [expect.stringMatching(/would replace all[^]*fromEnvironment/)],
  ]);
  expect(said[0]).not.toContain('hidden');
});

it('passes --config on for other keys, and knows that a key without a namespace belongs to the project', () => {
  const options = ['--config', 'aws:profile=a', '--config-file=swarm:environment', '-c', 'environment.name=b'];
  expect(targetOf('home', options).options).toEqual(options);
  write('Pulumi.yaml', 'name: swarm\n');
  expect(() => targetOf('home', options)).toThrow('would replace all of swarm:environment');
});

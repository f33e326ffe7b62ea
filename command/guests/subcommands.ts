/** Lists the guests of a swarm, and removes a guest without its state. */
import type { Command } from 'commander';
import { usageError } from '../../core/errors';
import { historiesAmong, RELEASE_LABEL } from '../../core/swarm/releases/history';
import { printable } from '../../core/text/printable';
import { readGuestRecords } from '../../operations/guests/records';
import { removeGuest } from '../../operations/guests/remove';
import { guestsTable, type ListedGuest, listGuests } from '../../operations/health/guests';
import { type RunningEnvironment, withEnvironment } from '../open';
import { type CommandTarget, ENVIRONMENT_HELP, environmentCommand, targetOf } from '../target';
import { print, printError } from '../terminal/print';
import { interruption } from '../terminal/process';
import { confirm, yesOption } from '../terminal/question';

export function addGuests(program: Command): void {
  const guests = environmentCommand(program, 'guests', 'list the other Pulumi stacks that deploy to this swarm')
    .option('--json', 'print the list as JSON')
    .action(async (name: string | undefined, { json }: { json?: true }) => {
      const target = targetOf(name);
      const list = await withEnvironment(target, {}, readGuests);
      if (json) console.log(JSON.stringify(list, undefined, 2));
      else print(list.length > 0 ? guestsTable(list) : `${target.environment} has no guests`);
    });
  guests
    .command('remove')
    .description('remove a guest whose state is lost or abandoned; asks first')
    .argument('[environment]', ENVIRONMENT_HELP)
    .argument('<guest>', 'its project and environment, as in shop/pr-12')
    .addOption(yesOption())
    .action((name: string, guest: string, { yes }: { yes?: true }) => remove(targetOf(name), guest, !yes));
}

async function readGuests({ onManager, signal }: RunningEnvironment): Promise<ListedGuest[]> {
  const [records, releases] = await Promise.all([
    readGuestRecords({ onManager, signal }),
    onManager(({ api }) => api.configs({ label: [RELEASE_LABEL] }, { signal })),
  ]);
  return listGuests(records, historiesAmong(releases));
}

async function remove(target: CommandTarget, name: string, asks: boolean): Promise<void> {
  const { environment } = target;
  const guests = await withEnvironment(target, {}, readGuests);
  const guest = guests.find((one) => one.name === name);
  if (!guest) {
    const names = printable(guests.map((one) => one.name).join(', '));
    throw usageError(
      `${environment} has no guest '${name}'`,
      names === '' ? 'nothing is left to remove' : `use one of: ${names}`,
    );
  }
  if (asks) await confirm(environment, consequences(environment, guest));
  await withEnvironment(target, { signal: interruption() }, (running) =>
    running.withLock(`a removal of the guest ${name}`, () =>
      removeGuest(name, running, { ...running.quietly, info: print, warn: printError }),
    ),
  );
  print(`${name}: removed from ${environment}`);
}

function consequences(environment: string, guest: ListedGuest): string {
  return [
    `This removes a guest from ${environment}, with its services and sites:`,
    guestsTable([guest]).replace(/^/gm, '  '),
    guest.temporary ? 'It is temporary, so its built images and its volumes are deleted too.' : 'Its volumes stay.',
    'Its state stays in its own project.',
  ].join('\n');
}

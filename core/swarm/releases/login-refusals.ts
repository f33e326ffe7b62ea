/**
 * Refuses a release that changes a database's user or password in its variables, while the database itself doesn't
 * accept the new login. Before the release, {@link findLoginsToTry} lists the changed logins, the caller tries each in
 * the running database, and {@link ruleOnLogins} judges the answers.
 */
import { commandLine, page } from '../../command-line';
import type { ServiceSpec } from '../../docker/types';
import { withFix } from '../../errors';
import { quote } from '../../ssh/shell';
import { type Inventory, mountedData, workloadOf } from '../data/inventory';
import { startsEmpty } from '../data/judge';
import type { Notice, Ruling, StackData } from '../data/refusals';
import { serviceNamed } from '../snapshot';
import {
  type ChangedLogin,
  changedLogins,
  changesUser,
  describeChange,
  isRabbitFolder,
  type LoginSettings,
  type Setting,
} from './database-logins';
import { databaseFolders } from './set-up';
import type { WantedRelease } from './wanted';

/** The program in the database's container that has tried a login. */
export type DatabaseClient = 'psql' | 'mariadb' | 'mysql' | 'mongosh' | 'mongo' | 'rabbitmqctl';

export type LoginAnswer =
  { result: 'accepted' } | { result: 'denied'; client: DatabaseClient } | { result: 'unknown'; reason: string };

/** A changed login of a service. For a setting in a file, `value` is the name of the config or secret in the swarm. */
export interface LoginToTry extends ChangedLogin {
  service: string;
}

export type TriedLogin = LoginToTry & LoginAnswer;

/** Lists the changed logins of the databases that keep their data. */
export function findLoginsToTry({ plan, inventory }: StackData): LoginToTry[] {
  const logins: LoginToTry[] = [];
  for (const spec of plan.specs) {
    const running = serviceNamed(spec.Name, inventory);
    if (!running || startsEmpty(spec.Name, plan.losses) || !keepsLogins(spec, inventory)) continue;
    for (const login of changedLogins(settingsOf(running.Spec), settingsOf(spec)))
      logins.push({ ...login, service: spec.Name });
  }
  return logins;
}

/** True if a service has its users among its data. */
function keepsLogins(spec: ServiceSpec, inventory: Inventory): boolean {
  const mounted = mountedData(workloadOf(spec, inventory), inventory.record.policies);
  return databaseFolders(spec, inventory).length > 0 || mounted.some(({ path }) => isRabbitFolder(path));
}

/** Files are compared by the names of their configs and secrets in the swarm, as those change with the content. */
function settingsOf({ TaskTemplate: { ContainerSpec } }: ServiceSpec): LoginSettings {
  const { Env = [], Configs = [], Secrets = [] } = ContainerSpec ?? {};
  const variables = Env.map((line) => {
    const [name = '', ...value] = line.split('=');
    return [name, value.join('=')] as const;
  });
  const files = new Map<string, string>();
  for (const { File, ConfigName } of Configs) files.set(File?.Name ?? ConfigName, ConfigName);
  for (const { File, SecretName } of Secrets) files.set(File?.Name ?? SecretName, SecretName);
  return { variables: Object.fromEntries(variables), files };
}

/**
 * Refuses the release if a database has denied a new login, unless the user has agreed to that. A login that couldn't
 * be tried only gets a warning, as the release may be the repair of a database that doesn't start.
 */
export function ruleOnLogins(
  { attempted, agreements, environment, purpose }: WantedRelease,
  logins: readonly TriedLogin[],
): Ruling {
  const guide = page('backups.md#change-a-databases-password');
  const notices: Notice[] = [];
  for (const login of logins) {
    if (login.result !== 'unknown') continue;
    const text = `it is unknown whether ${login.service} accepts the new ${describeChange(login)}: ${login.reason}`;
    notices.push({ level: 'warn', text: withFix(text, `change it in the database too; see ${guide}`) });
  }
  const denied = logins.filter((login) => login.result === 'denied');
  if (denied.length === 0) return { notices };
  const cause = denied.map((login) => `${login.service} doesn’t accept the new ${describeChange(login)}`).join('; ');
  if (agreements.has('SWARM_ALLOW_OLD_PASSWORD'))
    return { notices: [...notices, { level: 'warn', text: `continuing as requested: ${cause}` }] };
  const { command, subject, step, outcome } = attempted;
  if (purpose.kind === 'rollback') {
    const names = denied.map((login) => `${login.service} doesn’t accept that release’s ${describeChange(login)}`);
    const keep = `to go back and keep today’s login, take the code back in your files, and run: ${commandLine('up', environment)}`;
    const anyway = `to roll back anyway: ${agreements.commandWith('SWARM_ALLOW_OLD_PASSWORD', command)}`;
    return { refusal: { subject, step, outcome, cause: names.join('; '), details: [anyway], fix: keep }, notices };
  }
  const details = [
    ...denied.flatMap((login) => describeFix(login, login.client, environment)),
    `clients with the old password then can’t connect until they are replaced; to avoid that, see ${guide}`,
    `to leave the database’s logins as they are: ${agreements.commandWith('SWARM_ALLOW_OLD_PASSWORD', command)}`,
  ];
  const fix = `change the login in the database, and at once run: ${command}`;
  const reason = 'a database only takes its logins from variables while its volume is empty';
  return { refusal: { subject, step, outcome, cause: `${cause}: ${reason}`, details, fix }, notices };
}

function describeFix(login: LoginToTry, client: DatabaseClient, environment: string): string[] {
  const change = describeChange(login);
  const { user, password } = login.before;
  if (user === undefined) return [`create the new ${change} in the database`];
  if (changesUser(login)) return [`create the new ${change} in the database, with the rights of the old user`];
  const { script, input } = passwordChange(user, password, client);
  const command = commandLine('exec', environment, login.service, '--', 'sh', '-c', quote(script));
  return [`to set the new ${change}: ${command}`, `  then enter ${input}`];
}

/**
 * Returns a script that logs in with the container's own settings, and what to type there. So the user needn't know the
 * old password, and no password is in the arguments of a process.
 */
function passwordChange(
  user: Setting | string,
  password: Setting | undefined,
  client: DatabaseClient,
): { script: string; input: string } {
  const name = typeof user === 'string' ? user : inShell(user);
  const old = password ? inShell(password) : '';
  if (client === 'rabbitmqctl') return { script: `rabbitmqctl change_password ${name}`, input: 'the new password' };
  if (client === 'mongosh') {
    const steps =
      'db.auth(process.env.NAME, process.env.OLD); db.changeUserPassword(process.env.NAME, passwordPrompt())';
    return { script: `NAME=${name} OLD=${old} mongosh --quiet admin --eval "${steps}"`, input: 'the new password' };
  }
  if (client === 'mongo') {
    // The shell of MongoDB 4 and earlier can't read variables, so it gets them in a pipe, on descriptor 3.
    const read = 'var [name, old] = cat(\\"/dev/fd/3\\").split(/\\n/)';
    const steps = `${read}; db.auth(name, old); db.changeUserPassword(name, passwordPrompt())`;
    const script = `exec 4<&0; printf "%s\\n" ${name} ${old} | mongo --quiet admin --eval "${steps}" 3<&0 <&4`;
    return { script, input: 'the new password' };
  }
  if (client === 'psql') {
    const script = `PGPASSWORD=${old} psql -U ${name} -d postgres -c "\\password"`;
    return { script, input: 'the new password' };
  }
  const script = `MYSQL_PWD=${old} ${client} -u ${name}`;
  // The images create two accounts for root. Other users may only change their password with SET PASSWORD.
  if (user === 'root')
    return { script, input: `ALTER USER IF EXISTS root IDENTIFIED BY '<new>', root@localhost IDENTIFIED BY '<new>';` };
  return { script, input: client === 'mariadb' ? `SET PASSWORD = PASSWORD('<new>');` : `SET PASSWORD = '<new>';` };
}

function inShell({ variable, isFile }: Setting): string {
  return isFile ? `"$(cat "$${variable}")"` : `"$${variable}"`;
}

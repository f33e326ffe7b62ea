/**
 * Finds the logins that differ between two versions of a database's service, such as a new `POSTGRES_PASSWORD`. The
 * images of PostgreSQL, MariaDB, MySQL, MongoDB and RabbitMQ only create logins on an empty volume. So an existing
 * database keeps the old password, while its clients use the new one.
 */
import { posix } from 'node:path';

export type DatabaseKind = 'postgres' | 'mysql' | 'mongodb' | 'rabbitmq';

/** One version of a service. */
export interface LoginSettings {
  variables: Readonly<Record<string, string>>;
  /** A text that changes with the content of each config and secret, by its target. */
  files: ReadonlyMap<string, string>;
}

/**
 * A user's name or a password, as a service passes it to its image: in a variable, or in a file that a variable names.
 */
export interface Setting {
  /** Such as `POSTGRES_PASSWORD` or `POSTGRES_PASSWORD_FILE`. */
  variable: string;
  /**
   * The value of the variable. For a file, its text in {@link LoginSettings.files}; undefined if it is a bind mount.
   */
  value: string | undefined;
  isFile: boolean;
}

interface Login {
  /** A plain string is the image's default user, such as `postgres` or `root`. */
  user: Setting | string;
  password: Setting;
}

export interface ChangedLogin {
  kind: DatabaseKind;
  /** Lacks the parts that the running version doesn't set. */
  before: Partial<Login>;
  after: Login;
}

interface LoginVariables {
  kind: DatabaseKind;
  /** The image takes the first variable that is set. */
  users: readonly string[];
  passwords: readonly string[];
  defaultUser?: string;
}

/**
 * Source: docker-entrypoint.sh of the official images; RabbitMQ reads its variables itself. Each variable also has a
 * form with `_FILE`, which RabbitMQ's image has dropped in 3.9.
 */
const LOGINS: readonly LoginVariables[] = [
  { kind: 'postgres', users: ['POSTGRES_USER'], passwords: ['POSTGRES_PASSWORD'], defaultUser: 'postgres' },
  { kind: 'mysql', users: ['MARIADB_USER', 'MYSQL_USER'], passwords: ['MARIADB_PASSWORD', 'MYSQL_PASSWORD'] },
  { kind: 'mysql', users: [], passwords: ['MARIADB_ROOT_PASSWORD', 'MYSQL_ROOT_PASSWORD'], defaultUser: 'root' },
  { kind: 'mongodb', users: ['MONGO_INITDB_ROOT_USERNAME'], passwords: ['MONGO_INITDB_ROOT_PASSWORD'] },
  { kind: 'rabbitmq', users: ['RABBITMQ_DEFAULT_USER'], passwords: ['RABBITMQ_DEFAULT_PASS'], defaultUser: 'guest' },
];

/** True for the folder in which RabbitMQ keeps its users. */
export function isRabbitFolder(path: string): boolean {
  return /^\/var\/lib\/rabbitmq(\/|$)/.test(path);
}

/** Lists the logins of the next version that are new, or have another user or password. */
export function changedLogins(old: LoginSettings, next: LoginSettings): ChangedLogin[] {
  const changed: ChangedLogin[] = [];
  for (const variables of LOGINS) {
    const { user, password } = loginIn(next, variables);
    if (user === undefined || !password) continue;
    const before = loginIn(old, variables);
    const login = { kind: variables.kind, before, after: { user, password } };
    if (changesUser(login) || !before.password || before.password.value !== password.value) changed.push(login);
  }
  return changed;
}

export function changesUser({ before, after }: ChangedLogin): boolean {
  const nameIn = ({ user }: Partial<Login>): string | undefined => (typeof user === 'string' ? user : user?.value);
  return before.user === undefined || nameIn(before) !== nameIn(after);
}

/**
 * Returns `POSTGRES_PASSWORD`, or `user for POSTGRES_PASSWORD`. Has no values, as the user's name may be secret too.
 */
export function describeChange(login: ChangedLogin): string {
  const { variable, isFile } = login.after.password;
  if (changesUser(login)) return `user for ${variable}`;
  return isFile ? `password in ${variable}` : variable;
}

function loginIn(settings: LoginSettings, { users, passwords, defaultUser }: LoginVariables): Partial<Login> {
  return { user: settingIn(settings, users) ?? defaultUser, password: settingIn(settings, passwords) };
}

function settingIn({ variables, files }: LoginSettings, names: readonly string[]): Setting | undefined {
  for (const name of names) {
    const [value, path] = [variables[name], variables[`${name}_FILE`]];
    if (value) return { variable: name, value, isFile: false };
    if (!path) continue;
    // The target of a secret may be relative to this folder.
    const file = [...files].find(([target]) => posix.resolve('/run/secrets', target) === posix.normalize(path));
    return { variable: `${name}_FILE`, value: file?.[1], isFile: true };
  }
  return undefined;
}

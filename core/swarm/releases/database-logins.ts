/**
 * Finds the logins that differ between two versions of a database's service, such as a new `POSTGRES_PASSWORD`. The
 * images of PostgreSQL, MariaDB and MySQL only create logins on an empty volume. So an existing database keeps the old
 * password, while its clients use the new one.
 */
import { posix } from 'node:path';

export type DatabaseKind = 'postgres' | 'mysql';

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
  before: Login;
  after: Login;
}

interface LoginVariables {
  kind: DatabaseKind;
  /** The image takes the first variable that is set. */
  users: readonly string[];
  passwords: readonly string[];
  defaultUser?: string;
}

/** Source: docker-entrypoint.sh of the official images. Each variable also has a form with `_FILE`. */
const LOGINS: readonly LoginVariables[] = [
  { kind: 'postgres', users: ['POSTGRES_USER'], passwords: ['POSTGRES_PASSWORD'], defaultUser: 'postgres' },
  { kind: 'mysql', users: ['MARIADB_USER', 'MYSQL_USER'], passwords: ['MARIADB_PASSWORD', 'MYSQL_PASSWORD'] },
  { kind: 'mysql', users: [], passwords: ['MARIADB_ROOT_PASSWORD', 'MYSQL_ROOT_PASSWORD'], defaultUser: 'root' },
];

/** Lists the logins that both versions have, with another user or password. */
export function changedLogins(old: LoginSettings, next: LoginSettings): ChangedLogin[] {
  const changed: ChangedLogin[] = [];
  for (const variables of LOGINS) {
    const [before, after] = [loginIn(old, variables), loginIn(next, variables)];
    if (!before || !after) continue;
    const login = { kind: variables.kind, before, after };
    if (changesUser(login) || before.password.value !== after.password.value) changed.push(login);
  }
  return changed;
}

export function changesUser({ before, after }: ChangedLogin): boolean {
  const nameIn = ({ user }: Login): string | undefined => (typeof user === 'string' ? user : user.value);
  return nameIn(before) !== nameIn(after);
}

/**
 * Returns `POSTGRES_PASSWORD`, or `user for POSTGRES_PASSWORD`. Has no values, as the user's name may be secret too.
 */
export function describeChange(login: ChangedLogin): string {
  const { variable, isFile } = login.after.password;
  if (changesUser(login)) return `user for ${variable}`;
  return isFile ? `password in ${variable}` : variable;
}

function loginIn(settings: LoginSettings, { users, passwords, defaultUser }: LoginVariables): Login | undefined {
  const user = settingIn(settings, users) ?? defaultUser;
  const password = settingIn(settings, passwords);
  return user !== undefined && password ? { user, password } : undefined;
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

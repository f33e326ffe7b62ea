import * as fs from 'node:fs';
import * as path from 'node:path';
import { StepError } from '../../../core/errors';
import { lastLines } from '../../../core/ssh/output';
import { quote } from '../../../core/ssh/shell';
import type { BackupMachine } from '../../../operations/backup/program';
import { parseSnapshots, type Restoration, restorationsOf, type Snapshot } from '../../../operations/backup/snapshots';
import { backupPart, type MachineSettings } from '../../../provider/resources/backup/settings';
import docker from './backup-docker.sh';
import { MachineRoot, type RunResult } from './machine-root';
import { needs } from '../needs';

needs('restic');

/** The volume shop_database, as the machine sees it. */
export const VOLUME = '/var/lib/docker/volumes/shop_database';

/**
 * The files of an empty repository, in base64. Its key has N=128 for scrypt; with one of `restic init`, every call of restic
 * takes half a second.
 */
const REPOSITORY = path.join(__dirname, 'backup-repository.json');

export const REPOSITORY_PASSWORD = `it's "secret" $HOME`;

/** A machine with real restic, a repository, and a volume in use. Its network has no route, and nothing but loopback. */
export class BackupRoot extends MachineRoot {
  readonly ssh: BackupMachine = {
    machine: 'node1',
    run: (step, command, options) => {
      const { status, stdout, stderr } = this.run(`${command} <<<${quote(String(options?.stdin ?? ''))}`);
      const cause = `${lastLines(stderr)} (exit code ${String(status)})`;
      return status === 0 ? Promise.resolve(stdout) : Promise.reject(new StepError({ subject: 'node1', step, cause }));
    },
  };

  /** Path of the real program. */
  readonly restic = this.shell('command -v restic');

  constructor() {
    super();
    this.install('systemctl', 'echo "$*" >>$LOG/systemctl');
    this.install('docker', docker);
    this.install(
      'curl',
      `case "$*" in
        *volumes/create) docker volume create $(tee $LOG/created | cut -d '"' -f 4) && echo 201 ;;
        *) cat >>$LOG/reports ;;
      esac`,
    );
    this.shell(`mkdir -p ${VOLUME}/_data /var/lib/repository/{keys,locks,data,index,snapshots}
      echo rows >${VOLUME}/_data/table
      echo shop_database.1.${'t'.repeat(25)} >${VOLUME}/user`);
    for (const [name, content] of Object.entries(
      JSON.parse(fs.readFileSync(REPOSITORY, 'utf8')) as Record<string, string>,
    )) {
      fs.writeFileSync(path.join(this.folder, 'lib/repository', name), content, 'base64');
    }
  }

  settings(more: Partial<MachineSettings> = {}): MachineSettings {
    return {
      name: 'node1',
      connection: { host: 'node1' },
      environment: 'home',
      repository: '/var/lib/repository',
      password: REPOSITORY_PASSWORD,
      volumes: { shop_database: {} },
      onFailure: 'http://127.0.0.1/failure',
      onSuccess: 'http://127.0.0.1/success',
      ...more,
    };
  }

  /** @param constants assignments that replace constants of the program */
  setUp(more?: Partial<MachineSettings>, constants?: string): void {
    expect(this.apply(...backupPart(this.settings(more)).setupScripts)).toMatchObject({ status: 0, stderr: '' });
    if (constants) fs.appendFileSync(this.etc('pulumi-swarm/backup/settings'), `${constants}\n`);
  }

  /** Makes the machine a worker, which leaves the deletion of old backups to a manager. */
  becomeWorker(): void {
    this.install('docker', `case "$*" in *ControlAvailable*) echo false worker; exit ;; esac\n${docker}`);
  }

  /**
   * Plays a service that writes while restic reads: runs a script after each read of a volume, before restic ends. It
   * doesn't run during a pause. Also adds each start of restic to the log of pauses.
   * @param before a script for each start of restic
   */
  writeDuringReads(script = `echo row >>${VOLUME}/_data/table`, before = ''): void {
    this.install(
      'restic',
      `echo $1 $(echo "$*" | grep -owE 'inventory|confirms|volume' | head -n 1) >>$LOG/pauses
      ${before}
      case "$*" in
        backup*--exclude-file*) echo $$ >$LOG/process; echo $PPID >$LOG/parent ;;
        backup*volume:*) ${this.restic} "$@"; status=$?; ${script}; exit $status ;;
      esac
      exec ${this.restic} "$@"`,
    );
  }

  /** Returns `pause` and `unpause` for each such call of Docker, with the lines that hooks have added. */
  pauses(): string[] {
    return this.log('pauses').filter((line) => !/^(backup|cat|unlock|snapshots|forget|tag|prune|dump)\b/.test(line));
  }

  program(words: string): RunResult {
    return this.run(`swarm-backup ${words}`);
  }

  /** Runs a script that must succeed. @returns its output */
  shell(script: string): string {
    const { status, stdout, stderr } = this.run(`set -e\n${script}`);
    if (status !== 0) throw new Error(`${script}\n${stdout}${stderr}`);
    return stdout.trim();
  }

  snapshots(): Snapshot[] {
    return parseSnapshots(this.shell('swarm-backup snapshots'));
  }

  /** Returns node1's newest backup of a volume or folder. */
  newest(name = 'shop_database'): Restoration {
    const found = restorationsOf('node1', this.snapshots()).find((one) => one.name === name);
    if (!found) throw new RangeError(`${name} has no backup`);
    return found;
  }
}

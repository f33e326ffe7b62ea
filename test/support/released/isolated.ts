/**
 * Runs Pulumi in a new network namespace, which has no route out, with the servers that it needs there.
 * Usage: `unshare --net node --import tsx isolated.ts pulumi [argument]...`
 */
import { execFileSync, spawn } from 'node:child_process';
import * as path from 'node:path';
import { keeperVariables } from '../pulumi/secrets-keeper';
import { serveStandIn } from './stand-in';

async function main([program = '', ...args]: string[]): Promise<void> {
  execFileSync('ip', ['link', 'set', 'lo', 'up']);
  const project = args[args.indexOf('--cwd') + 1] ?? '';
  const env = {
    ...process.env,
    ...(await keeperVariables()),
    STAND_IN_PORT: String(await serveStandIn()),
    // The program looks for the plugin `docker` there.
    PATH: [path.join(project, 'stand-ins'), process.env.PATH].join(path.delimiter),
    AWS_ACCESS_KEY_ID: 'dummy',
    AWS_SECRET_ACCESS_KEY: 'dummy',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  spawn(program, args, { env, stdio: 'inherit' }).once('exit', (code) => process.exit(code ?? 1));
}

void main(process.argv.slice(2));

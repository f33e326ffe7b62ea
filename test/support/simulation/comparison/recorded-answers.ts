/** What two real engines have answered, in a file: for comparing the simulation with them without a lab. */
import { readFileSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { type Interview } from './interview';

/** The tokens and keys in it are those of a swarm that is gone. */
const FILE = path.join(__dirname, '../../../golden/engine-answers.json');

/** One answer on each line, for reading the differences between two versions of Docker. */
export function recordAnswers({ answers, memory }: Interview): void {
  const lines = answers.map((answer) => JSON.stringify(answer)).join(',\n');
  writeFileSync(FILE, `{"memory":${JSON.stringify(memory)},"answers":[\n${lines}\n]}\n`);
}

export function recordedAnswers(): Interview {
  return JSON.parse(readFileSync(FILE, 'utf8')) as Interview;
}

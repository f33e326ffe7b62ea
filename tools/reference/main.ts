/**
 * `make reference`: writes all files that are generated from definitions, see files.ts.
 * With --check, it writes nothing, lists the files that are out of date, and then exits with status 1.
 */
import '../scripts-as-text';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { referenceFiles } from './files';

async function main(isCheck: boolean): Promise<void> {
  for (const [file, text] of Object.entries(await referenceFiles())) {
    if (!isCheck) writeFileSync(file, text);
    else if (!existsSync(file) || readFileSync(file, 'utf8') !== text) {
      process.stdout.write(`${relative('.', file)} is out of date: run make reference\n`);
      process.exitCode = 1;
    }
  }
}

void main(process.argv.includes('--check'));

import { spawnSync } from 'node:child_process';
import * as path from 'node:path';

it('the command refuses an old Node.js before it loads anything', () => {
  const command = path.join(__dirname, '../../../command/pulumi-swarm.js');
  const script = `Object.defineProperty(process.versions, 'node', { value: '20.19.0' }); require(${JSON.stringify(command)})`;
  expect(spawnSync(process.execPath, ['--eval', script], { encoding: 'utf8' })).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringMatching(
      /^error: this project needs Node.js 26 or later, but found 20.19.0\n {2}fix: /,
    ) as string,
  });
});

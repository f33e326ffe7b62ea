import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { freePortOffset } from '../../../command/project/init/port-offset';

it('each new environment on containers gets other ports', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'offsets-'));
  const offsets = ['one', 'two', 'three'].map((name) => {
    const offset = freePortOffset(folder);
    writeFileSync(path.join(folder, `Pulumi.${name}.yaml`), `machines: { portOffset: ${offset} }`);
    return offset;
  });
  rmSync(folder, { recursive: true });
  expect(offsets).toEqual([8000, 18_000, 28_000]);
});

/** Which options of `backup` a stack gets. */
import { stackBackup } from '../../../../config/stacks/backup';
import { modelOf } from '../../core/compose/fixtures/read';

const model = modelOf('services: {db: {image: db, volumes: ["rows:/rows"]}}\nvolumes: {rows: {name: rows}}');
const volumes = { rows: { pause: false }, shop_cache: false as const, blog_db: {} };

it('a stack gets the options of its own volumes', () => {
  expect(stackBackup('shop', { backup: { volumes } }, model, [])).toEqual({
    volumes: { rows: { pause: false } },
    excludedVolumes: ['shop_cache'],
  });
  expect(stackBackup('shop', { backup: { volumes: { blog_db: {} } } }, model, [])).toBeUndefined();
});

it('a temporary guest leaves all volumes out', () => {
  expect(stackBackup('shop', { temporary: true }, model, [])).toEqual({ excludesAll: true });
});

it("an environment's own stacks get none", () => {
  const backup = { repository: '/backups', volumes };
  expect(stackBackup('shop', { backup }, model, [])).toBeUndefined();
});

/** The stacks in the project's folder stacks/. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import * as path from 'node:path';
import { projectRoot } from '../plugin';

/** Returns the folder of a stack. */
export function shippedFolder(name: string): string {
  return path.join(projectRoot, 'stacks', name);
}

/** Returns the text of a stack's compose file. */
export function shippedCompose(name: string): string {
  return readFileSync(path.join(shippedFolder(name), 'compose.yaml'), 'utf8');
}

export const SHIPPED = readdirSync(path.join(projectRoot, 'stacks')).filter((name) =>
  existsSync(path.join(shippedFolder(name), 'compose.yaml')),
);

/** Values for all variables without a default. */
export const SHIPPED_VARIABLES = {
  HTTPD_IMAGE: 'web:1',
  VISUALIZER_IMAGE: 'web:1',
  STAGER_IMAGE: 'registry.lan:5000/stager:1.7.0',
  STAGER_UI_IMAGE: 'registry.lan:5000/stager-ui:1.1.0',
  WORDPRESS_IMAGE: 'registry.lan:5000/wordpress:1',
  DB_IMAGE: 'registry.lan:5000/wordpress-db:1',
  NFS_SERVER: '10.0.0.1',
  NFS_FOLDER: '/srv',
};

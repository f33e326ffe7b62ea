/**
 * Schemas for the folders, networks and options in the settings of NFS, the firewall and sites. Each accepts a text
 * that passes the rule of core/hosts/rules.ts that it is made from.
 */
import * as rules from '../../../core/hosts/rules';
import { textLike } from '../values';

export const folder = textLike(rules.folder);
export const exportedFolder = textLike(rules.exportedFolder);
export const folderInside = textLike(rules.folderInside);
export const network = textLike(rules.network);
export const membersOrNetwork = textLike(rules.membersOrNetwork);
export const option = textLike(rules.nfsOption);

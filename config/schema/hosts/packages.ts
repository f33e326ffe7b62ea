import * as z from 'zod';
import { packageName } from '../../../core/hosts/rules';
import { textLike } from './rule';

export const packages = z.array(textLike(packageName)).meta({
  description:
    'Packages to install with apt or dnf, under the names of the distribution. Packages that are removed from the list stay ' +
    'installed. Default: none.',
});

/** The schema of `limits` in an environment file: an optional number of seconds for each limit of the resources. */
import * as z from 'zod';
import { mapValues } from '../../core/records';
import { limitsType } from '../../core/settings/limits';
import { about } from './values';

export const limits = z.strictObject(
  mapValues(limitsType.properties, (limit) => z.int().min(1).optional().meta(about(limit))),
);
